#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Streams of orders that nobody thought of, against the contract written down once more.

Cases are made up from a seed in the language of this folder, with what a model in plain integers
says must come of them, and played by run_cases. Times lie at the company's midnights, where months,
years and offsets end; amounts and weights at the ends of their ranges; ids are used twice, under
other sources and with other content; events are refused and come again.
"""
from __future__ import annotations

import json
import os
import random
from collections import defaultdict
from datetime import datetime, timezone

from case_runner import play, run_cases
from random_company import PEOPLE, Company, ms_of, periods, text

CASES, EVENTS, FIGURES = 25, 26, 60
LIVES = 50  # of a process that dies after each event
MOST = 10 ** 15  # minor units
FROZEN = ("payee_id", "team_id", "city_id", "region_id", "level", "plan_version")
MILESTONES = {"subscription.made": "subscribed", "contract.signed": "signed",
              "mortgage.granted": "mortgaged"}
TURN = ["subscription.made", "contract.signed", "mortgage.granted", "payment.collected",
        "payment.refunded", "order.delivered", "order.cancelled", "order.reopened",
        "order.amended", "payment.voided"]  # of one instant
WAS = ("team_id", "city_id", "region_id", "level", "plan_version", "net_before", "net_after")


def shares(amount: int, weights: list[int]) -> list[int]:
    """Largest remainder, ties to the earlier."""
    whole = sum(weights)
    out = [amount * weight // whole for weight in weights]
    rest = sorted(range(len(weights)), key=lambda n: (-(amount * weights[n] % whole), n))
    for n in rest[:amount - sum(out)]:
        out[n] += 1
    return out


def commission_on(amount: int, rate_ppm: int) -> int:
    whole, rest = divmod(amount * rate_ppm, 10 ** 6)
    return whole + (rest * 2 > 10 ** 6 or (rest * 2 == 10 ** 6 and whole % 2 == 1))


def pays_the_same(old: dict, new: dict) -> bool:
    """A correction is omitted if it only shifts the running totals, and the pay stays the same."""
    def effect(credit: dict) -> dict:
        before, after, rate = credit["net_before"], credit["net_after"], 10000 * credit["level"]
        return {**credit, "net_before": 0, "net_after": after - before,
                "pay": commission_on(after, rate) - commission_on(before, rate)}

    return effect(old) == effect(new)


class Order:
    """One order by the sentences of the contract: what it knows, and what that comes to."""

    def __init__(self, company: Company, books: "Books") -> None:
        self.company, self.books = company, books
        self.ids: dict[tuple, tuple] = {}
        self.made: dict | None = None
        self.created = 0
        self.fields: dict[str, tuple] = {}  # name -> (amended?, time, event id), value
        self.terms: dict[str, dict] = {}  # of everybody who was ever in the order
        self.held: list[dict] = []
        self.payments: dict[str, dict] = {}
        self.refunds: dict[tuple, dict] = {}
        self.voided: dict[tuple, dict] = {}
        self.orphaned: dict[tuple, dict] = {}  # the refunds of voided payments
        self.steps: dict[str, list] = defaultdict(list)
        self.delivered: dict | None = None
        self.cancelled: set[int] = set()
        self.reopened = 0

    def take(self, event: dict) -> None:
        identity = event["source"], event["id"]
        content = event["type"], event["ms"], json.dumps(event["data"])
        if event["data"].get("amount", 0) > MOST:
            self.books.verdict(event, "bad_money")
            return
        if identity in self.ids:
            same = self.ids[identity] == content
            self.books.verdict(event, "skipped" if same else "id_conflict")
            return
        if event["type"] == "order.created":
            verdict = self.judge_order(event)
        else:
            verdict = self.judge(event) if self.is_ready(event) else "held"
        if verdict not in ("", "held"):
            self.books.verdict(event, verdict)
            return
        self.ids[identity] = content
        if verdict == "held":
            self.held.append(event)
            return
        self.apply(event)
        while ready := [one for one in self.held if self.is_ready(one)]:
            one = min(ready, key=lambda e: (e["ms"], TURN.index(e["type"]), e["id"]))
            self.held.remove(one)
            verdict = self.judge(one)
            if not verdict:
                self.apply(one)
                continue
            del self.ids[one["source"], one["id"]]
            if verdict != "skipped":
                self.books.verdict(one, verdict)

    def is_ready(self, event: dict) -> bool:
        data = event["data"]
        if self.made is None or event["type"] not in ("payment.refunded", "payment.voided"):
            return self.made is not None
        payment, refund = data["payment_id"], data.get("refund_id")
        if event["type"] == "payment.refunded" or refund is None:
            return payment in self.payments or (payment, None) in self.voided
        return (payment, refund) in self.refunds | self.orphaned | self.voided

    def held_foreign_refunds(self) -> list[dict]:
        """The worker may reject these without waiting for their payments."""
        return [one for one in self.held
                if self.made is not None and one["data"].get("currency", "CNY") != "CNY"]

    def reject_held(self, event: dict) -> None:
        self.held.remove(event)
        del self.ids[event["source"], event["id"]]
        self.books.verdict(event, "currency_mismatch")

    def judge_people(self, splits: list[dict]) -> str:
        for split in splits:
            if split["payee_id"] in self.terms:
                continue
            seat = self.company.seat(split["payee_id"], self.created)
            if not seat:
                return "payee_unknown" if seat is None else "plan_unknown"
        return ""

    def judge_order(self, event: dict) -> str:
        if self.made:
            content = event["type"], event["ms"], json.dumps(event["data"])
            return "skipped" if content in self.ids.values() else "order_exists"
        if event["data"]["currency"] != "CNY":
            return "currency_unsupported"
        self.created = event["ms"]
        return self.judge_people(event["data"].get("splits", []))

    def judge(self, event: dict) -> str:
        data, kind = event["data"], event["type"]
        if kind == "order.delivered":
            old = self.delivered
            return "skipped" if old and (old["ms"], old["on_time"], old["correct"]) <= (
                event["ms"], data["on_time"], data["correct"]) else ""
        if kind == "order.cancelled":
            known = event["ms"] <= self.reopened or event["ms"] in self.cancelled
            return "skipped" if known else ""
        if kind == "order.reopened":
            return "skipped" if event["ms"] <= self.reopened else ""
        if kind == "payment.voided":
            key = data["payment_id"], data.get("refund_id")
            return "skipped" if key in self.voided else ""
        if data.get("currency", "CNY") != "CNY" and kind == "order.amended":
            return "currency_mismatch"
        if kind == "order.amended":
            return self.judge_people(data.get("splits", []))
        return self.judge_money(kind, data, event["ms"])

    def reuses_voided_id(self, key: tuple, ms: int) -> bool:
        old = self.voided.get(key)
        return bool(old) and ms != old["ms"] and (ms > old["voided_ms"] or (
            old["ms"] != self.created and abs(old["ms"] - ms) >= 24 * 3600 * 1000))

    def judge_money(self, kind: str, data: dict, ms: int) -> str:
        euros = data["currency"] != "CNY"
        key = data.get("payment_id"), data.get("refund_id")
        stored = (self.payments.get(key[0]) if kind == "payment.collected"
                  else (self.refunds | self.orphaned).get(key))
        if stored and abs(stored["ms"] - ms) >= 24 * 3600 * 1000:
            return "payment_conflict"
        if known := stored or self.voided.get(key):
            if known["amount"] != data["amount"] or euros or self.reuses_voided_id(key, ms):
                return "payment_conflict"
            earlier = stored and self.company.day(ms) < self.company.day(stored["ms"])
            return "" if earlier else "skipped"
        if euros:
            return "currency_mismatch"
        if kind in MILESTONES:
            if (ms, data["amount"]) in self.steps[kind]:
                return "skipped"
            whole = sum(amount for _, amount in self.steps[kind])
            return "order_limit" if whole + data["amount"] > MOST else ""
        if kind == "payment.refunded" and key[0] not in self.payments:
            return ""
        if kind == "payment.refunded":
            left = self.payments[key[0]]["amount"] - sum(
                one["amount"] for (payment, _), one in self.refunds.items() if payment == key[0])
            return "over_refund" if data["amount"] > left else ""
        whole = sum(one["amount"] for one in self.payments.values())
        return "order_limit" if whole + data["amount"] > MOST else ""

    def apply(self, event: dict) -> None:
        """Sends the credits that differ; figures are told by what the order comes to at last."""
        before = self.credits()
        self.change(event)
        after = self.credits()
        own = None
        if event["type"] in ("payment.collected", "payment.refunded"):
            own = event["data"]["payment_id"], event["data"].get("refund_id")
        cause = {"source": event["source"], "source_event_id": event["id"]}
        corrected = {"corrected": self.company.day(event["ms"]).isoformat()}
        for key in sorted({*before, *after}, key=str):
            old, new = before.get(key), after.get(key)
            was = {name: old[name] for name in WAS} if old else None
            if old == new or (old and new and pays_the_same(old, new)):
                continue
            if new is None:
                self.books.credits.append({**old, **cause, **corrected, "was": was,
                                           "withdrawn": True})
            elif key[0] == own and not any(known[0] == own for known in before):
                self.books.credits.append({**new, **cause})
            else:
                self.books.credits.append({**new, **cause, **corrected, "was": was})

    def change(self, event: dict) -> None:
        data, kind, ms = event["data"], event["type"], event["ms"]
        key = data.get("payment_id"), data.get("refund_id")
        if kind in ("order.created", "order.amended"):
            stamp = kind == "order.amended", ms, event["id"]
            if kind == "order.created":
                self.made = data
            for name in ("amount", "splits"):
                if name in data and self.fields.get(name, ((False,), 0))[0] < stamp:
                    self.fields[name] = stamp, data[name]
            for split in data.get("splits", []):
                if self.fields["splits"][0] == stamp:
                    self.terms.setdefault(split["payee_id"],
                                          self.company.seat(split["payee_id"], self.created))
        elif kind in MILESTONES:
            self.steps[kind].append((ms, data["amount"]))
        elif kind == "order.delivered":
            self.delivered = {**data, "ms": ms}
        elif kind == "order.cancelled":
            self.cancelled.add(ms)
        elif kind == "order.reopened":
            self.reopened = ms
        elif kind == "payment.collected":
            self.payments[key[0]] = {**data, "ms": ms}
        elif kind == "payment.refunded":
            (self.refunds if key[0] in self.payments else self.orphaned)[key] = {**data, "ms": ms}
        elif key[1]:
            refunds = self.refunds if key in self.refunds else self.orphaned
            self.voided[key] = {**refunds.pop(key), "voided_ms": ms}
        else:
            self.voided[key] = {**self.payments.pop(key[0]), "voided_ms": ms}
            self.orphaned |= {one: lost for one, lost in self.refunds.items() if one[0] == key[0]}
            self.refunds = {one: kept for one, kept in self.refunds.items() if one[0] != key[0]}

    # What all that comes to, whatever order it was told in

    def splits(self) -> list[dict]:
        return self.fields.get("splits", ((), []))[1]

    def parts(self, amount: int) -> list[int]:
        return shares(amount, [one["weight"] for one in self.splits()]) if self.splits() else []

    def money(self) -> list[tuple]:
        """By time, a refund never before its payment; at one instant payments first, then by id."""
        out = [(one["ms"], 0, "", key, one) for key, one in self.payments.items()]
        out += [(max(one["ms"], self.payments[key[0]]["ms"]), 1, key[1], key[0], one)
                for key, one in self.refunds.items()]
        return sorted(out, key=lambda one: one[:4])

    def counted(self):
        """Yields each event's effect on the counted total, for every month with payments.

        After a refund, overpayments of later months can start to count. A month other than the
        event's own is identified by the time of its first payment.
        """
        amount, total, first, cash, counts = self.fields["amount"][1], 0, {}, {}, {}
        for _, refund, refund_id, payment_id, one in self.money():
            paid = self.payments[payment_id]["ms"]
            own = first.setdefault(f"{self.company.day(paid):%Y-%m}", paid)
            cash[own] = cash.get(own, 0) + (-one["amount"] if refund else one["amount"])
            left = amount
            for month, net in cash.items():
                before, part = total, min(net, left)
                total += part - counts.get(month, 0)
                counts[month], left = part, left - part
                yield refund, refund_id, payment_id, one, month != own and month, before, total

    def credits(self) -> dict[tuple, dict]:
        """(payment and refund, payee) -> what is credited for it."""
        out: dict[tuple, dict] = {}
        if not self.made:
            return out
        for refund, refund_id, payment_id, one, other_month, before, after in self.counted():
            for split, a, b in zip(self.splits(), self.parts(before), self.parts(after)):
                if other_month and a == b:
                    continue
                payee = split["payee_id"]
                seat = {"payee_id": payee, **self.terms[payee]}
                times = one["ms"], self.payments[payment_id]["ms"]
                times = max(times), other_month or times[1]
                out[(payment_id, refund_id or None), payee, other_month, times] = {
                    **({"id_suffix": f"-{self.company.day(other_month):%Y-%m}{refund_id}"}
                       if other_month else {}),
                    **{name: seat[name] for name in FROZEN}, "net_before": a, "net_after": b,
                    "refund": bool(refund), "day": self.company.day(one["ms"]).isoformat(),
                    "time": text(one["ms"]), "payment_id": payment_id,
                    **({"refund_id": refund_id} if refund else {})}
        return out

    def stands(self) -> int | None:
        """The first cancellation after the last reopening."""
        return min((ms for ms in self.cancelled if ms > self.reopened), default=None)

    def tell_all(self) -> None:
        """All figures of the order."""
        if not self.made:
            return
        amount, net, cancelled = self.fields["amount"][1], 0, self.stands()
        self.tell(self.created, {"orders": 1}, "order_amount", 0, amount)
        for kind, steps in self.steps.items():
            whole = 0
            for ms, part in sorted(steps):
                self.tell(ms, {MILESTONES[kind]: 1}, MILESTONES[kind] + "_amount", whole,
                          whole + part)
                whole += part
        if self.delivered:
            self.tell(self.delivered["ms"], {
                "delivered": 1, "delivered_on_time": int(self.delivered["on_time"]),
                "delivered_correct": int(self.delivered["correct"])})
        if cancelled is not None:
            self.tell(cancelled, {"cancelled": 1}, "cancelled_amount", 0, amount)
        for _, refund, _, _, one in self.money():
            then = net + (-one["amount"] if refund else one["amount"])
            self.tell(one["ms"], {}, "refunded" if refund else "collected", net, then,
                      -1 if refund else 1)
            net = then

    def tell(self, ms: int, counts: dict, money: str = "", before: int = 0, after: int = 0,
             sign: int = 1) -> None:
        """To everyone whom it concerns; counts once to each."""
        old, new = self.parts(before), self.parts(after)
        day, books = self.company.day(ms), self.books
        amounts = {("company", "all"): after - before, ("channel", "web"): after - before}
        for split, a, b in zip(self.splits(), old, new):
            seat = self.terms[split["payee_id"]]
            scopes = [("payee", split["payee_id"])] + [
                (kind, seat[f"{kind}_id"]) for kind in ("team", "city", "region")]
            for scope in scopes:
                amounts[scope] = amounts.get(scope, 0) + b - a
        for scope, amount in amounts.items():
            for name, number in {**counts, **({money: sign * amount} if money else {})}.items():
                books.figures[scope, day][name] += number

    def document(self) -> dict:
        listed = sorted((ms, kind, amount) for kind, steps in self.steps.items()
                        if len(steps) > 1 for ms, amount in steps)
        collected = sum(one["amount"] for one in self.payments.values())
        refunded = sum(one["amount"] for one in self.refunds.values())
        above = collected - refunded - self.fields["amount"][1] if self.made else 0
        return {"collected": collected, "refunded": refunded,
                "overpaid": above if above > 0 else None,
                "status": "held" if not self.made else
                "cancelled" if self.stands() is not None else "open",
                "milestones": [{"type": kind, "amount": amount, "time": text(ms)}
                               for ms, kind, amount in listed] or None}


class Books:
    """What must have gone out."""

    def __init__(self) -> None:
        self.figures: dict = defaultdict(lambda: defaultdict(int))
        self.credits: list[dict] = []
        self.refused: list[tuple[dict, str]] = []
        self.skipped = 0

    def verdict(self, event: dict, verdict: str) -> None:
        if verdict == "skipped":
            self.skipped += 1
        else:
            self.refused.append((event, verdict))

    def thens(self) -> list[str]:
        summed: dict = defaultdict(lambda: defaultdict(int))
        for (scope, day), figures in self.figures.items():
            for period in periods(day):
                for name, number in figures.items():
                    summed[scope, period][name] += number
        lines = [f"then figures {kind} {name} {period} "
                 f"{json.dumps({key: n for key, n in figures.items() if n})}"
                 for ((kind, name), period), figures in summed.items()]
        lines = random.sample(lines, min(len(lines), FIGURES))
        lines += [f"then credit {credit['payee_id']} {json.dumps(credit)}"
                  for credit in self.credits][:FIGURES]
        lines += [f"then refused {event['id']} {reason}" for event, reason in self.refused]
        return lines + [f"then credits {len(self.credits)}", f"then skipped {self.skipped}"]


# ---- streams ----------------------------------------------------------------------------

def some_amount(most: int) -> int:
    """Mostly one of which several go into the order."""
    if random.random() < 0.1:
        return random.choice((most + 1, MOST))
    return random.choice((1, 2, 7, most, most // 2, most // 3, most // 7, most // 9)) or 1


def some_data(kind: str, amount: int) -> dict:
    currency = "EUR" if random.random() < 0.04 else "CNY"
    if kind in ("order.created", "order.amended"):
        people = random.sample(PEOPLE, random.randint(0, 6))
        splits = [{"payee_id": payee, "weight": random.choice((1, 1, 2, 3, 999999, 10 ** 6))}
                  for payee in people]
        if kind == "order.amended" and splits and random.random() < 0.5:
            return {"splits": splits, "currency": currency}
        return {"channel_id": "web", "amount": amount, "currency": currency,
                **({"splits": splits} if splits else {})}
    if kind == "order.delivered":
        return {"on_time": random.random() < 0.5, "correct": random.random() < 0.5}
    if kind in ("order.cancelled", "order.reopened"):
        return {"reason": "changed mind"}
    if kind == "payment.voided":
        refund = {"refund_id": f"ref{random.randrange(6)}"} if random.random() < 0.5 else {}
        return {"payment_id": f"pay{random.randrange(5)}", **refund, "reason": "by mistake"}
    data = {"amount": some_amount(amount), "currency": currency}
    if kind.startswith("payment."):
        data["payment_id"] = f"pay{random.randrange(5)}"
    if kind == "payment.refunded":
        data["refund_id"] = f"ref{random.randrange(6)}"
    return data


def some_events(company: Company) -> list[dict]:
    events: list[dict] = []
    amounts = {f"o{n}": random.choice((0, 1, 5, 100, MOST, random.randint(1, MOST)))
               for n in range(2)}
    kinds = [*["payment.collected"] * 6, *["payment.refunded"] * 5, *TURN]
    made = {random.randrange(12): order for order in amounts}
    for number in range(random.randint(12, EVENTS)):
        order = made.get(number) or random.choice(list(amounts))
        old = random.choice(events) if events else None
        if old and number not in made and random.random() < 0.12:
            events.append(old)
            continue
        kind = "order.created" if number in made else random.choice(kinds)
        event = {"type": kind, "order": order, "ms": random.choice(company.instants),
                 "id": f"e{number}", "source": "/shop", "data": some_data(kind, amounts[order])}
        if old and random.random() < 0.1:
            event["id"], event["source"] = old["id"], random.choice(("/shop", "/other"))
        events.append(event)
    return events


def line_of(event: dict, arrives: int) -> str:
    return (f"when {event['type']} {event['order']} at {text(event['ms'])} id {event['id']} "
            f"source {event['source']} arrives {text(arrives)} {json.dumps(event['data'])}")


def outcomes(company: Company, events: list[dict],
             choices: tuple[bool, ...] = ()) -> list[tuple[dict[str, Order], Books]]:
    """Every permitted result. Each choice says whether a foreign refund is rejected at once."""
    books, remaining = Books(), list(choices)
    orders = {f"o{n}": Order(company, books) for n in range(2)}
    for event in events:
        order, known = orders[event["order"]], len(books.credits)
        decided = order.held_foreign_refunds()
        order.take(event)
        for refund in order.held_foreign_refunds():
            if refund in decided:
                continue
            if not remaining:
                return [outcome for choice in (False, True)
                        for outcome in outcomes(company, events, (*choices, choice))]
            if remaining.pop(0):
                order.reject_held(refund)
        for credit in books.credits[known:]:
            credit["order_id"] = event["order"]
    return [(orders, books)]


def case_of(number: int) -> tuple[str, list[dict]]:
    """One whose refusals can be told apart: run_cases takes neighbours that are equal for one."""
    while True:
        company = Company()
        events = some_events(company)
        permitted = outcomes(company, events)
        if all(a[0] != b[0] for _, books in permitted
               for a, b in zip(books.refused, books.refused[1:])):
            break
    usual, *others = (written(number, company, events, *outcome) for outcome in permitted)
    return next((case for case in others if run_cases("orders", [case[0]]).returncode == 0), usual)


def written(number: int, company: Company, events: list[dict], orders: dict[str, Order],
            books: Books) -> tuple[str, list[dict]]:
    arrives = ms_of(datetime(2027, 1, 1, tzinfo=timezone.utc))
    lines = [f"case {number}", *company.givens()]
    lines += [line_of(event, arrives + n * 60000) for n, event in enumerate(events)]
    for order in orders.values():
        order.tell_all()
    lines += [f"then order {name} {json.dumps(order.document())}" for name, order in orders.items()
              if order.ids]
    return "\n".join(lines + books.thens()), books.credits


def commissions_of(number: int, credits: list[dict]) -> str:
    """What the credits of a case earn under rates of all sizes, but for those of corrections."""
    rates = {(version, level): random.choice((0, 1, 25000, 333333, 500000, 10 ** 6))
             for version in (1, 2) for level in (1, 2, 3)}
    lines = [f"case {number}"]
    lines += [f"given plan base {json.dumps({'version': version, 'rows': rows})}"
              for version in (1, 2) for rows in [[
                  {"level": level, "rate_ppm": rates[version, level]} for level in (1, 2, 3)]]]
    known, pay, thens = [], defaultdict(lambda: defaultdict(int)), []
    for credit in [one for one in credits if "corrected" not in one][:LIVES]:
        known.append(credit)
        rate = rates[credit["plan_version"], credit["level"]]
        old, new = (commission_on(credit[name], rate) for name in ("net_before", "net_after"))
        month = credit["day"][:7]
        word, sign = ("clawed_back", -1) if credit["refund"] else ("accrued", 1)
        lines.append(f"when credit {credit['payee_id']} at {credit['time']} {json.dumps(credit)}")
        thens.append(f"then commission {credit['payee_id']} {word} " + json.dumps(
            {"basis": credit["net_after"] - credit["net_before"], "amount": new - old,
             "rate_ppm": rate, "cumulative_before": old, "cumulative_after": new,
             "earned_period": month}))
        pay[credit["payee_id"], month][word] += sign * (new - old)
        pay[credit["payee_id"], month]["payable"] += new - old
    thens += [f"then pay {payee} {month} {json.dumps(figures)}"
              for (payee, month), figures in pay.items()]
    return "\n".join(lines + thens + [f"then commissions {len(known)}"])


def main() -> int:
    seed = int(os.environ.get("TALLY_SEED") or random.randrange(1 << 32))
    print(f"seed {seed} (TALLY_SEED)", flush=True)
    random.seed(seed)
    orders, credits = zip(*(case_of(number) for number in range(CASES)))
    status = play("orders", list(orders))
    return status or play("commissions", [commissions_of(number, of_case) for number, of_case in
                                          enumerate(credits)])


if __name__ == "__main__":
    raise SystemExit(main())
