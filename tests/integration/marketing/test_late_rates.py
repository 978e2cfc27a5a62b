#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Costs and opportunities follow the exchange rates, whenever those are published or corrected."""
import random
import uuid
from collections import Counter

from fixtures import ctl
from fixtures.assertions import expect
from rig.redis import Redis
from rig.stage import Stage, main, seed
from rig.workers import Fleet, tallyctl

MONTHS = ("2026-03", "2026-04", "2026-05")
FIGURES = ("spend", "ad_spend", "won_amount", "pipeline_amount", "pipeline_weighted")


def rate(month, value):
    return {"kind": "exchange_rate", "currency": "USD", "rate": str(value),
            "valid_from": f"{month}-01"}


def event(kind, month, **data):
    return {"specversion": "1.0", "id": str(uuid.uuid4()), "source": "/crm", "type": kind,
            "time": f"{month}-10T09:00:00Z", "data": {"currency": "USD", **data}}


def random_record(name):
    """Returns its events, and its amounts by figure, counting month and month of the rate."""
    month, later = sorted(random.choices(MONTHS, k=2))
    amount = random.randrange(1, 1000) * 100
    version = random.choice(({}, {"as_of": f"{later}-20T00:00:00Z"}))
    deal = {"customer_key": random.choice("ab"), "opportunity_id": name, "amount": amount}
    opened = event("opportunity.opened", month, **deal, **version, payee_id="p-1",
                   expected_close=f"{later}-25", probability_ppm=500_000)
    won = event("opportunity.won", later, **deal) | {"time": f"{later}-21T09:00:00Z"}
    cost = event("cost.booked", later, cost_id=name, amount=amount, day=f"{month}-10", clicks=1,
                 **version)
    return random.choice((
        ([cost], {("spend", month, month): amount, ("ad_spend", month, month): amount}),
        ([opened, won], {("won_amount", later, later): amount}),
        ([opened], {("pipeline_amount", later, month): amount,
                    ("pipeline_weighted", later, month): amount // 2})))


def expected(amounts, rates):
    totals = Counter()
    for (figure, month, rate_month), amount in amounts.items():
        totals[figure, month] += amount * rates[max(one for one in rates if one <= rate_month)]
    return totals


def stored(place):
    ctl.settle(place)
    keys = [(family, month) for family in ("sales", "leads") for month in MONTHS]
    with Redis(place.redis_url) as redis:
        hashes = list(redis.hashes([f"{place.redis_prefix}{family}:company:all:{month}"
                                    for family, month in keys]))
    return Counter({(figure, month): int(value) for (_, month), found in zip(keys, hashes)
                    for figure, value in found.items() if figure in FIGURES})


def test():
    random.seed(seed())
    with Stage("late-rates") as stage:
        place, rates, amounts = stage.place(), {MONTHS[0]: 7}, Counter()
        tallyctl(place, "topics", "create", "--partitions", "1", "--reference",
                 str(ctl.write(stage, "company.json", [*ctl.PEOPLE, rate(MONTHS[0], 7)])))
        with Fleet(place, stage.logs, settings=ctl.SOON):
            for step, month in enumerate(random.sample(MONTHS * 2, 4)):
                events = []
                for number in range(15):
                    sent, added = random_record(f"r-{step}-{number}")
                    events += sent
                    amounts.update(added)
                tallyctl(place, "send", str(ctl.write(stage, "events.json", events)))
                rates[month] = 8 + step
                tallyctl(place, "publish", "--wait",
                         str(ctl.write(stage, "rate.json", [rate(month, rates[month])])))
                expect(stored(place), expected(amounts, rates))
            tallyctl(place, "verify")


if __name__ == "__main__":
    main(test)
