#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The same sales give the same statements, by whichever route they are delivered.

Each route starts from an empty installation and closes three months. Its payroll must agree with an
independent calculation, and its statements with those of the other routes. The plans and draws are
partly random. Six properties concern the close:

1. If no amount is late, the statements are the same wherever the closes fall (delayed_closes).
2. If some are late, a seller's payouts and final debt have the same total (late_events).
3. A mistake that is corrected before the close changes no prize (corrected_events).
4. Late reference data gives the same totals once its open items are posted, even with expired
   commission lines and archived orders (late_records).
5. Pay runs, holds and voids change only the dates on which cash is paid, and account entries are
   never earnings (pay_runs).
6. Formulas that read earlier windows and team totals give the same total pay despite late events,
   guarantees, leavers and pay runs (formulas).

usage: test_same_facts.py [ROUTE...]
"""
from __future__ import annotations

import copy
import csv
import json
import sys
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from datetime import date, timedelta
from decimal import Decimal
from functools import partial
from random import Random
from typing import NamedTuple

from fixtures import ctl, formula_facts, late_reference, pay_runs, tied_rivals, trader_exports
from fixtures.random_plans import RandomPlans
from rig import trader
from rig.payouts import accepting
from rig.redis import Redis
from rig.stage import Stage, main, must, seed, shared_servers
from rig.workers import PAYROLL, Fleet, tallyctl

MONTH_ENDS = (date(2026, 2, 28), date(2026, 3, 31), date(2026, 4, 30))
# The company trades on few days, so that an export after each of them stays cheap.
DAYS = [end.replace(day=day) for end in MONTH_ENDS for day in (1, 15, end.day)]
INVOICES = 60
CONCURRENT_SCENARIOS = 4  # A scenario mostly waits for Kafka.
AMOUNTS = ("payable", "settled", "carried")


class Facts(NamedTuple):
    seed: int
    plans: RandomPlans
    sales: list
    draws: dict


def earned_in(plans, sales, end):
    before = plans.earned(sales, end.replace(day=1) - timedelta(1))
    return {seller: total - before[seller] for seller, total in plans.earned(sales, end).items()}


def check_month(plans, sales, end, paid):
    for seller, earned in earned_in(plans, sales, end).items():
        must(paid.get(seller, 0) == earned,
             f"{end:%Y-%m} pays {seller} {paid.get(seller)}, not {earned}, "
             f"with the components {plans.components.get(seller)}")


def random_draws(random, plans, sales):
    """Returns draws that are close enough to each month's earnings for a late sale to matter."""
    return {(seller, end): {"kind": "draw", "payee_id": seller,
                            "amount": max(100_00, earned) * random.randint(60, 150) // 100,
                            "recoverable": random.random() < 0.25,
                            "valid_from": f"{end:%Y-%m}-01"}
            for end in MONTH_ENDS for seller, earned in earned_in(plans, sales, end).items()}


def check_without_servers(stage, plans, sales):
    records = ctl.write(stage, "company.json", ctl.PEOPLE + plans.reference("t-1", 2026))
    *files, flag, mapping = trader_exports.write(stage.folder, sales, date.min, date.max,
                                                 trader_exports.COLUMNS, plans.extra_rows())
    statements = ctl.answer(stage.place(), "what-if", str(records), flag, mapping,
                            *(f"--sales={name}" for name in files))["statements"]
    for end in MONTH_ENDS:
        check_month(plans, sales, end, {one["payee_id"]: one["payable"] for one in statements
                                        if one["period"] == f"{end:%Y-%m}"})


class Installation:
    def __init__(self, stage, facts, random):
        self.stage, self.folder, self.place = stage, stage.folder, stage.place()
        self.plans, self.sales, self.draws = facts.plans, facts.sales, facts.draws
        self.random = random
        self.payrolls, self.on_time, self.prizes = [], True, {}
        # Each scored seller lacks a KPI in one month, and equal instalments can coincide. A route
        # adds the causes of its own mistakes.
        self.accepted = ["missing_score", "payment_duplicated"]
        self.import_options = []
        records = ctl.write(stage, "company.json",
                            [*ctl.PEOPLE, *self.plans.reference("t-1", 2026), *self.draws.values()])
        tallyctl(self.place, "topics", "create", "--partitions", "2", "--reference", str(records))

    @contextmanager
    def running(self, *more_workers):
        workers = (*PAYROLL, "campaigns", *more_workers)
        with Fleet(self.place, self.stage.logs, workers=workers):
            self.load([], extra_rows=self.plans.extra_rows())
            yield

    def send(self, events):
        ctl.send(self.place, events)

    def load(self, invoices, since=date.min, through=date.max, sections=trader_exports.COLUMNS,
             extra_rows=()):
        arguments = trader_exports.write(self.folder, invoices, since, through, sections,
                                         extra_rows)
        if arguments:
            tallyctl(self.place, "import", *arguments, *self.import_options, "--yes")

    def hold_contests(self, with_mistakes):
        ranking = self.random.sample(tied_rivals.RIVALS, len(tied_rivals.RIVALS))
        records = ctl.write(self.stage, "rivals.json", tied_rivals.REFERENCE)
        tallyctl(self.place, "publish", str(records), "--wait")
        ctl.send(self.place, list(tied_rivals.events(ranking, MONTH_ENDS[0], with_mistakes)))
        self.prizes = tied_rivals.prizes(ranking)

    def close(self, *month_ends):
        for end in month_ends:
            tallyctl(self.place, "period", "close", f"{end:%Y-%m}", *accepting(*self.accepted))
            text = tallyctl(self.place, "payroll", f"{end:%Y-%m}").stdout.removeprefix("\ufeff")
            self.payrolls.append({row["payee_id"]: {name: int(Decimal(row[name]) * 100)
                                                    for name in AMOUNTS}
                                  for row in csv.DictReader(text.splitlines())})
            if self.on_time:
                check_month(self.plans, self.sales, end,
                            {payee: row["payable"] for payee, row in self.payrolls[-1].items()})

    def check_totals(self):
        """Compares all payouts and the final debt with those of a company where nothing is late."""
        earnings = {end: earned_in(self.plans, self.sales, end) for end in MONTH_ENDS}
        for seller in trader.PLANS:
            expected = debt = 0
            for end in MONTH_ENDS:
                draw, total = self.draws[seller, end], earnings[end][seller] + debt
                expected += max(draw["amount"], total)
                debt = min(0, total - draw["amount"] * draw["recoverable"])
            rows = [payroll[seller] for payroll in self.payrolls]
            paid = sum(row["settled"] for row in rows) + rows[-1]["carried"]
            must(paid == expected + debt, f"{seller} gets {paid}, not {expected + debt}: {rows}")
        won = {rival: self.payrolls[0][rival]["payable"] for rival in self.prizes}
        must(won == self.prizes, f"the prizes are {won}, not {self.prizes}")

    def statements(self):
        keys = [f"{self.place.redis_prefix}statement:{seller}:{end:%Y-%m}"
                for seller in trader.PLANS for end in MONTH_ENDS]
        with Redis(self.place.redis_url) as redis:
            return [json.loads(text) for text in redis.many(("GET", key) for key in keys)]


def with_mistake(random, invoice):
    """Returns a copy with one wrong fact. No event moves to a later day."""
    wrong = copy.deepcopy(invoice)
    mistake = random.choice(("seller", "price", "date", "payment", "credit"))
    if mistake == "price":
        product, quantity, price = wrong.lines[-1]
        wrong.lines[-1] = product, quantity, price * 100
    elif mistake == "date":
        wrong.day = random.choice([day for day in DAYS if day <= invoice.day])
    elif mistake == "payment" and wrong.payments and not wrong.refund_day:
        wrong.payments[0] = wrong.day, wrong.payments[0][1] // 2
    elif mistake == "credit" and wrong.credit and not wrong.refund_day:
        wrong.credit = trader.Credit(wrong.day, 10_00, 0)
    else:
        wrong.sellers = [random.choice(list(trader.PLANS))]
    return wrong


def corrections(wrong, invoice):
    """Yields the events that turn the wrong invoice into the true one, dated after all months."""
    def correction(kind, **data):
        data.pop("order_id", None)
        return invoice.event(kind, kind, date(2026, 5, 4), 1, **data)

    for sent, true in zip(wrong.events(), invoice.events()):
        data = true["data"]
        if sent == true:
            continue
        if true["type"] == "payment.collected":
            yield correction("payment.voided", payment_id=data["payment_id"], reason="mistake")
            yield {**true, "id": f"{true['id']}-2", "data": {**data, "payment_id": "corrected"}}
        elif true["type"] == "order.credited":
            yield correction("order.credited", issued_at=true["time"], **data)
        elif sent["time"] != true["time"]:
            yield correction("order.redated", ordered_at=true["time"])
        else:
            yield correction("order.amended", **data)


def clean_events(company):
    company.hold_contests(with_mistakes=False)
    for end in MONTH_ENDS:
        company.send([event for event in trader.events(company.sales)
                      if event["time"].startswith(f"{end:%Y-%m}")])
        company.close(end)


def close_between(company, first_open_month):
    """Sends each event while the chosen month is the first open one, but never before its order's
    earlier events. The function receives the index of the event's own month."""
    batches = [[] for _ in MONTH_ENDS]
    for invoice in company.sales:
        batch = 0
        for event in trader.events([invoice]):
            own = int(event["time"][5:7]) - MONTH_ENDS[0].month
            batch = max(batch, first_open_month(own))
            batches[batch].append(event)
    for end, events in zip(MONTH_ENDS, batches):
        company.send(events)
        company.close(end)


def delayed_closes(company):
    close_between(company, lambda own: max(0, own - company.random.choice((0, 1, 1, 1, 2))))


def late_events(company):
    company.on_time = False
    close_between(company, lambda own: company.random.randrange(len(MONTH_ENDS)))


def shuffled_events(company):
    events = trader.events(company.sales)
    events += company.random.sample(events, len(events) // 10)
    company.random.shuffle(events)
    company.send(events)
    company.close(*MONTH_ENDS)


def corrected_events(company):
    company.hold_contests(with_mistakes=True)
    wrong = [with_mistake(company.random, invoice) for invoice in company.sales]
    spurious = trader.random_invoice(company.random, "spurious", DAYS)
    company.send(trader.events([*wrong, spurious]))
    company.send([spurious.event("void", "order.voided", date(2026, 5, 4), 1, reason="a test"),
                  *(event for pair in zip(wrong, company.sales) for event in corrections(*pair))])
    company.close(*MONTH_ENDS)


def one_export(company):
    company.load(company.sales)
    company.close(*MONTH_ENDS)


def daily_overlapping_exports(company):
    for day in DAYS:
        company.load(company.sales, day - timedelta(company.random.randint(1, 35)), day)
        if day in MONTH_ENDS:
            company.close(day)


def split_and_repeated_exports(company):
    """A random part of a period looks like a complete export from which rows were deleted."""
    company.import_options = ["--missing", "keep"]
    loaded = []
    for sections in trader_exports.GROUPS:
        shuffled = company.random.sample(company.sales, INVOICES)
        cut = company.random.randrange(INVOICES)
        parts = [(shuffled[:cut], sections), (shuffled[cut:], sections)]
        loaded += parts
        for invoices, names in [*parts, company.random.choice(loaded)]:
            company.load(invoices, sections=names)
    company.close(*MONTH_ENDS)


def corrected_exports(company):
    """Every month's first export has mistakes, also in the rows of closed months."""
    company.accepted.append("/import/erp:replaced_values")
    company.import_options = ["--conflicts", "overwrite"]  # The true file can repeat.
    for end in MONTH_ENDS:
        known = [invoice for invoice in company.sales if invoice.day <= end]
        company.load([with_mistake(company.random, invoice) for invoice in known])
        company.load(known)
        company.close(end)


def corrected_exports_and_live_refunds(company):
    """The refunds name payments that an export has corrected, and so renamed."""
    company.import_options = ["--conflicts", "overwrite"]
    sections = [name for name in trader_exports.COLUMNS if name != "refunds"]
    wrong = copy.deepcopy(company.sales)
    for invoice in wrong:
        invoice.payments = [(day, amount - company.random.choice((0, 1_00, 2_00)))
                            for day, amount in invoice.payments]
    company.load(wrong, sections=sections)
    company.load(company.sales, sections=sections)
    refunds = [one for one in trader.events(company.sales) if one["type"] == "payment.refunded"]
    company.send(refunds * 2)
    company.close(*MONTH_ENDS)


ROUTES = (clean_events, delayed_closes, late_events, shuffled_events, corrected_events, one_export,
          daily_overlapping_exports, split_and_repeated_exports, corrected_exports,
          corrected_exports_and_live_refunds)


def follow_route(stage, facts, route):
    """Returns the statements, unless some amounts were late."""
    company = Installation(stage, facts, Random(f"{facts.seed} {route.__name__}"))
    with company.running():
        route(company)
    company.check_totals()
    return company.statements() if company.on_time else None


def pay_with_runs(stage, facts, with_runs):
    """Returns all cash paid, less the balance and the entries."""
    company = Installation(stage, facts, Random(facts.seed))
    with company.running():
        return pay_runs.trade(company, DAYS, with_runs)


def pay_with_late_records(stage, facts, route):
    company = Installation(stage, facts, Random(f"{facts.seed} {route}"))
    records = late_reference.corrections(company, Random(facts.seed), MONTH_ENDS)
    with company.running("alerts"):
        return late_reference.total_pay(company, records, MONTH_ENDS, **route)


def pay_formulas(stage, facts, is_late):
    return formula_facts.pay(stage, Random(facts.seed), is_late)


# Each scenario has a name, a group in which all results must agree, a function and its argument.
# The longest ones come first.
SCENARIOS = (
    *(("pay_runs", "runs", pay_with_runs, with_runs) for with_runs in (True, False)),
    *(("late_records", "records", pay_with_late_records, route)
      for route in ({}, {"late": True}, {"late": True, "archived": True})),
    *((route.__name__, "routes", follow_route, route) for route in ROUTES),
    *(("formulas", "formulas", pay_formulas, is_late) for is_late in (False, True)))


def play(facts, scenario):
    name, _, function, argument = scenario
    with Stage(f"same-facts-{name}") as stage:
        result = function(stage, facts, argument)
        stage.say(name)
    return result


def test() -> None:
    number = seed()
    sales = trader.invoices(Random(number), INVOICES, DAYS)
    plans = RandomPlans(Random(number), MONTH_ENDS)
    facts = Facts(number, plans, sales, random_draws(Random(number), plans, sales))
    scenarios = [one for one in SCENARIOS if not sys.argv[1:] or one[0] in sys.argv]
    first_results = {}
    with shared_servers("same-facts") as stage, ThreadPoolExecutor(CONCURRENT_SCENARIOS) as pool:
        check_without_servers(stage, plans, sales)
        for (name, group, *_), result in zip(scenarios, pool.map(partial(play, facts), scenarios)):
            if result is None:
                continue
            first = first_results.setdefault(group, result)
            if group == "runs" and result is not first:
                pay_runs.check_agreement(first, result)
            else:
                must(result == first, f"the results of {name} differ:\n{result}\n{first}")


if __name__ == "__main__":
    main(test)
