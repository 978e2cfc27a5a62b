#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A year of a customer's leads that nobody thought of, against the contract written down once more.

Streams are made up from a seed and played by run_cases: events in any order of arrival, twice, with
other content under a known id, refused and sent again; rotas answer late or not at all; deadlines,
claims and what waits run out meanwhile. leads_oracle.py says what must come of them.
"""
from __future__ import annotations

import json
import os
import random
from datetime import datetime, timedelta, timezone

from case_runner import play
from leads_oracle import DAY, FORECAST, MINUTE, Customer, Firm, Told
from random_company import at, ms_of, periods, text

CASES, EVENTS, FIGURES = 6, 50, 80
BEGIN = ms_of(datetime(2024, 12, 20, tzinfo=timezone.utc))
END = BEGIN + 600 * DAY  # until then the company's time zone is published
STAFF = [f"p{n}" for n in range(7)]
GAPS = (MINUTE, MINUTE, 3 * MINUTE, 20 * MINUTE, 20 * MINUTE, 90 * MINUTE, DAY // 3, 2 * DAY,
        9 * DAY, 40 * DAY)


def some_firm() -> Firm:
    holidays = {(at(BEGIN) + timedelta(days=random.randrange(300))).date().isoformat():
                random.random() < 0.5 for _ in range(12)}
    deadlines = {"assign": {"minutes": 5}, "accept": {"minutes": 31}, "touch": {"minutes": 127},
                 "follow": {"days": random.choice((3, 15))}, "reply": {"minutes": 487},
                 "resolve": {"days": 11}}
    return Firm({
        "deadlines": {step: length for step, length in deadlines.items()
                      if random.random() < (0.5 if step == "assign" else 0.9)},
        "calendar": {"weekdays": random.choice(([1, 2, 3, 4, 5], [1, 2, 3, 4, 5, 6], [2, 7])),
                     "from": random.choice((540, 600)), "to": random.choice((1020, 1440)),
                     "exceptions": holidays,
                     **random.choice(({}, {"hours": [{"from": 540, "to": 725},
                                                     {"from": 780, "to": 1080}]}))},
        "routing": random.choice(([], [{"rota_id": "all"}],
                                  [{"rota_id": "shop", "channel_id": "shop"},
                                   {"rota_id": "spring", "campaign_id": "spring"}])),
        "rotas": {rota_id: random.choice((STAFF, ["p4", "p6"], ["p6"], random.sample(STAFF, 2)))
                  for rota_id in ("all", "shop", "spring") if random.random() < 0.85},
        "protection": {"office": (random.choice((1, 20)), random.choice((0, 5)),
                                  random.choice((1, 60)))},
        "regions": {"A": ["north", "east"]},
        "leaves": BEGIN + random.randrange(200) * DAY})


def givens(firm: Firm) -> list[str]:
    calendar = {**firm.calendar, "exceptions": [
        {"date": day, "open": is_open} for day, is_open in firm.calendar["exceptions"].items()]}
    records = [("calendar", "all", calendar),
               ("person", "p6", {"team_id": "t0", "level": 1, "valid_to": text(firm.leaves)}),
               *(("deadline", step, length) for step, length in firm.deadlines.items()),
               *(("rota", name, {"members": members}) for name, members in firm.rotas.items()),
               *(("partner", name, {"region_ids": ids}) for name, ids in firm.regions.items()),
               *(("protection", name, dict(zip(("days", "extension_days", "own_days"), days)))
                 for name, days in firm.protection.items())]
    if firm.routing:
        records.append(("routing", "all", {"rows": firm.routing}))
    return firm.givens() + [f"given {kind} {name} {json.dumps(data)}"
                            for kind, name, data in records]


# ---- events -------------------------------------------------------------------------------------

def maybe(chance: float, **fields: object) -> dict:
    return fields if random.random() < chance else {}


def some_payee() -> str:
    return random.choice(STAFF)


def answer(told: Told) -> dict | None:
    """What a rota says to one of its latest requests."""
    turns = [turn for kind, turn in told.entries if kind == "turn"][-3:]
    if not turns:
        return None
    turn = random.choice(turns)
    payees = [payee for payee in STAFF if payee not in turn["had"]] or STAFF
    return {"type": "lead.assigned", "data": {
        "lead_id": turn["lead_id"], "payee_id": random.choice(payees),
        "rota_id": turn["rota_id"], "number": turn["number"]}}


def some_forecast(chance: float, now_ms: int) -> dict:
    close = at(max(now_ms, BEGIN) + random.randrange(-5, 40) * DAY).date()
    return {**maybe(chance, stage=random.choice(("Discovery", "Proposal"))),
            **maybe(chance, probability_ppm=random.choice((0, 333333, 500000, 10 ** 6))),
            **maybe(chance, expected_close=close.isoformat()),
            **maybe(0.3, segment_id=random.choice(("retail", "public")))}


def some_data(kind: str, customer: Customer) -> dict:
    noun, deed = kind.split(".")
    name = f"{noun}_id"
    data: dict = {name: f"{noun[0]}{random.randrange(3)}"}
    lead = customer.leads.get(data[name], {})
    if kind in ("lead.created", "visit.registered"):
        data |= {"channel_id": random.choice(("shop", "web")), **maybe(0.3, partner_id="A"),
                 **maybe(0.3, project_id="tower"), **maybe(0.5, payee_id=some_payee())}
    if kind == "lead.created":
        data |= {**maybe(0.4, campaign_id="spring"), **maybe(0.2, region_id="north"),
                 **maybe(0.5, segment_id="retail")}
    if kind == "visit.registered":
        data |= maybe(0.6, lead_id=f"l{random.randrange(4)}")
    if kind in ("lead.assigned", "visit.assigned"):
        data["payee_id"] = some_payee()
    if kind == "lead.accepted":
        data["payee_id"] = lead.get("payee_id") or some_payee()
    if kind == "lead.progressed":
        data |= {"order_id": "o-1", "step": random.choice(("subscribed", "signed", "paid"))}
    if kind == "registration.submitted":
        data |= {"partner_id": random.choice("AB"), "category": random.choice(("home", "office")),
                 **maybe(0.6, region_id=random.choice(("north", "south")))}
    if kind == "opportunity.opened":
        data |= {**maybe(0.5, lead_id=f"l{random.randrange(4)}"), "payee_id": some_payee(),
                 **some_forecast(0.8, customer.now)}
    if kind == "opportunity.amended":
        data |= {**some_forecast(0.4, customer.now), **maybe(0.3, payee_id=some_payee()),
                 **maybe(0.3, amount=random.randrange(1000), currency="CNY"),
                 **maybe(0.15, won_amount=random.randrange(1000), currency="CNY"),
                 **maybe(0.2, removed=[random.choice(("segment_id", *FORECAST))])}
    if kind in ("opportunity.opened", "opportunity.won"):
        data |= {"amount": random.choice((0, 7, 10 ** 15)),
                 "currency": "EUR" if random.random() < 0.1 else "CNY"}
    if kind == "complaint.opened":
        data |= {"class": "noise", **maybe(0.5, payee_id=some_payee()),
                 **maybe(0.5, channel_id="shop")}
    if deed in ("returned", "closed", "voided", "lost"):
        data["reason"] = "said so"
    return data


OPENINGS = {"lead": "lead.created", "registration": "registration.submitted",
            "visit": "visit.registered", "opportunity": "opportunity.opened",
            "complaint": "complaint.opened"}
KINDS = [kind for kind, weight in {
    "lead.created": 4, "lead.qualified": 1, "lead.assigned": 2, "lead.accepted": 4,
    "lead.contacted": 4, "lead.returned": 2, "lead.progressed": 1, "lead.closed": 1,
    "registration.submitted": 3, "registration.extended": 2, "registration.voided": 1,
    "visit.registered": 4, "visit.assigned": 1, "visit.arrived": 3, "visit.validated": 4,
    "visit.voided": 2, "opportunity.opened": 2, "opportunity.won": 2, "opportunity.lost": 1,
    "opportunity.amended": 5, "opportunity.reopened": 2,
    "complaint.opened": 2, "complaint.replied": 1, "complaint.resolved": 1,
}.items() for _ in range(weight)]


def some_event(number: int, arrival: int, sent: list[dict], customer: Customer) -> dict:
    refused = [event for event, _ in customer.told.refused]
    if sent and random.random() < 0.15:
        return random.choice(refused if refused and random.random() < 0.7 else sent)
    event = answer(customer.told) if random.random() < 0.3 else None
    if not event:
        kind = random.choice(KINDS)
        if not customer.things(kind) and random.random() < 0.9:
            kind = OPENINGS[kind.split(".")[0]]
        event = {"type": kind, "data": some_data(kind, customer)}
    late = random.choice((0, 1000, MINUTE, DAY // 2, 3 * DAY, 30 * DAY, -DAY // 2))
    event |= {"id": f"e{number}", "source": "/crm", "ms": arrival - late}
    event["data"] = {"customer_key": customer.key, **event["data"]}
    if sent and random.random() < 0.05:
        event["id"], event["source"] = random.choice(sent)["id"], random.choice(("/crm", "/call"))
    return event


# ---- a case -------------------------------------------------------------------------------------

def inactive_leads(customer: Customer) -> dict[str, int]:
    members = []
    for lead_id, lead in customer.leads.items():
        if lead["state"] in ("won", "closed"):
            owner, region = lead.get("payee_id") or "", lead.get("region_id")
            suffix = f"/{region}" if region and not owner else ""
            members.append(f"/{owner}/{lead_id}/{customer.key}/{lead['state'][0]}{suffix}")
    return dict.fromkeys(members, 1)


def thens(customer: Customer, told: Told) -> list[str]:
    summed: dict = {}
    for (scope, day), figures in told.figures.items():
        for period in periods(day):
            into = summed.setdefault((*scope, period), {})
            for name, number in figures.items():
                into[name] = into.get(name, 0) + number
    lines = [f"then figures {kind} {name} {period} "
             f"{json.dumps({key: n for key, n in figures.items() if n})}"
             for (kind, name, period), figures in summed.items()]
    lines = random.sample(lines, min(len(lines), FIGURES))
    lines += [f"then entry {kind} {json.dumps(entry)}" for kind, entry in told.entries]
    lines += [f"then event ruling.made {ruling['partner_id']} {json.dumps(ruling)}"
              for ruling in told.rulings]
    lines += [f"then refused {event['id']} {reason}" for event, reason in told.refused]
    lines.append(f"then hash inactive:leads {json.dumps(inactive_leads(customer))}")
    if customer.exists:
        lines.append(f"then document prospect:{customer.key} {json.dumps(customer.document())}")
    return lines + [f"then entries {len(told.entries)}", f"then events {len(told.rulings)}",
                    f"then skipped {told.skipped}"]


def is_clear(told: Told) -> bool:
    """run_cases takes neighbours in the DLQ that are equal for one."""
    return all(a[0] != b[0] for a, b in zip(told.refused, told.refused[1:]))


def case_of(number: int) -> str:
    while True:
        firm, told, arrival = some_firm(), Told(), BEGIN
        customer = Customer("k-1", firm, told)
        sent: list[dict] = []
        # The model has neither reopened leads nor dated contacts; see test_lead_arrival.py.
        lines = [f"case {number}", *givens(firm)]
        for n in range(EVENTS):
            arrival += (random.choice(GAPS) if arrival < END else MINUTE) + random.randrange(1000)
            event = some_event(n, arrival, sent, customer)
            sent.append(event)
            customer.take(event, arrival)
            lines.append(f"when {event['type']} {customer.key} at {text(event['ms'])} "
                         f"id {event['id']} source {event['source']} arrives {text(arrival)} "
                         f"{json.dumps(event['data'])}")
        customer.pass_time(arrival + 31 * DAY)  # then nothing waits
        lines.append(f"when time passes to {text(arrival + 31 * DAY)}")
        if is_clear(told):
            return "\n".join(lines + thens(customer, told))


def crowded_case() -> str:
    """Opportunities become overdue even after they have moved out of the customer's document."""
    firm, told = some_firm(), Told()
    customer = Customer("k-1", firm, told)
    lines = ["case more opportunities than the document lists", *givens(firm)]
    opening = {"payee_id": "p0", "amount": 7, "currency": "CNY", "expected_close": "2025-01-10"}
    events = [("opportunity.opened", n, opening) for n in range(67)]
    events += [("opportunity.amended", 0, {"expected_close": "2025-01-20"}),
               ("opportunity.lost", 1, {"reason": "price"})]
    for n, (kind, number, fields) in enumerate(events):
        ms, data = BEGIN + n * MINUTE, {"opportunity_id": f"o{number}", **fields}
        customer.take({"type": kind, "id": n, "source": "/crm", "ms": ms, "data": data}, ms)
        lines.append(f"when {kind} k-1 at {text(ms)} {json.dumps(data)}")
    customer.pass_time(BEGIN + 60 * DAY)
    lines.append(f"when time passes to {text(BEGIN + 60 * DAY)}")
    return "\n".join(lines + [line for line in thens(customer, told)
                              if not line.startswith("then document")])


def main() -> int:
    seed = int(os.environ.get("TALLY_SEED") or random.randrange(1 << 32))
    print(f"seed {seed} (TALLY_SEED)", flush=True)
    random.seed(seed)
    return play("leads", [case_of(number) for number in range(CASES)] + [crowded_case()])


if __name__ == "__main__":
    raise SystemExit(main())
