#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A rejected version is corrected by a resent one with the same `as_of`, but never by a replay."""
import json
from itertools import count, product

from fixtures import ctl
from fixtures.assertions import expect
from fixtures.payroll_company import CLOSE, company, install, person, plan
from rig import kafka
from rig.payouts import previewed, stopping_causes
from rig.progress import await_running_workers
from rig.stage import Stage, main
from rig.workers import PAYROLL, Fleet

EVENT_IDS = count()
OLDER, NEWEST = "2026-03-06T10:00:00.000100Z", "2026-03-06T10:00:00.000200Z"
MONEY = {"currency": "CNY"}
VISIT = {"visit_id": "v", "payee_id": "ann", "channel_id": "web", "status": "valid",
         "arrived_at": f"{ctl.DAY}T09:00:00Z"}
# Each kind has its topic, key field, constant data, and a field with two valid values.
AMOUNTS, CHANNELS = ("amount", 100, 200), ("channel_id", "web", "shop")
KINDS = {
    "order.created": ("orders", "order_id", MONEY | {"channel_id": "web"}, AMOUNTS),
    "payment.collected": ("orders", "order_id", MONEY | {"payment_id": "p"}, AMOUNTS),
    "payment.refunded": ("orders", "order_id",
                         MONEY | {"payment_id": "first", "refund_id": "r"}, AMOUNTS),
    "contract.signed": ("orders", "order_id", MONEY | {"milestone_id": "k"}, AMOUNTS),
    "lead.created": ("leads", "customer_key", {"lead_id": "l", "payee_id": "ann"}, CHANNELS),
    "visit.registered": ("leads", "customer_key", VISIT, CHANNELS),
    "opportunity.opened": ("leads", "customer_key",
                           MONEY | {"opportunity_id": "d", "payee_id": "ann"}, AMOUNTS),
    "activity.recorded": ("credits", "payee_id", {"activity": "call", "activity_id": "a"},
                          ("quantity", 1, 2)),
    "cost.booked": ("campaigns", "cost_id", MONEY, AMOUNTS),
}
# "a" and "b" are valid contents, "old" is an older version, and "bad" is rejected. A digit names
# an event ID that is reused. The value tells whether the rejection is corrected.
STORIES = {
    "bad a": True, "bad1 a1": True, "old bad a": True, "a bad b": True, "bad a a": True,
    "bad": False, "old bad old": False, "a bad": False, "a bad a": False, "a1 bad a1": False,
    "a1 bad1": False, "a bad b a": False,
}
CASES = {f"k{number}": case for number, case in enumerate(product(KINDS, STORIES))}


def version(kind, key, step):
    _, key_field, data, (field, first, second) = KINDS[kind]
    name = step.rstrip("1")
    value = {"a": first, "old": first, "b": second, "bad": [0.5]}[name]
    return {"specversion": "1.0", "source": "/test", "type": kind, "time": f"{ctl.DAY}T09:00:00Z",
            "id": f"{key}-{next(EVENT_IDS)}" if name == step else f"{key}-reused",
            "data": data | {key_field: key, field: value,
                            "as_of": OLDER if name == "old" else NEWEST}}


def story(kind, key, steps):
    needs_order = KINDS[kind][0] == "orders" and kind != "order.created"
    sale = [ctl.created(key, "ann", 1000), ctl.paid(key, "first", 500)] if needs_order else []
    return [*sale, *(version(kind, key, step) for step in steps.split())]


def send(place, topic, keyed_events, partition=None):
    kafka.send(place.brokers, place.topic(topic),
               [kafka.Message(key, json.dumps(event).encode(), partition=partition)
                for key, event in keyed_events])
    await_running_workers(place)


def corrected_keys(place):
    records = ctl.answer(place, "dlq", "show", "--max", "1000")["records"]
    return {record["key"]: bool(record.get("corrected")) for record in records}


def check_close(place):
    def causes():
        return stopping_causes(previewed(place, *CLOSE))

    ctl.send(place, story("payment.collected", "sale", "bad"))
    expect(len(causes()), 1)
    ctl.send(place, [version("payment.collected", "sale", "a")])
    expect(causes(), [])


def check_stories(place):
    for topic in {kind[0] for kind in KINDS.values()}:
        send(place, topic, [(key, event) for key, (kind, steps) in CASES.items()
                            if KINDS[kind][0] == topic for event in story(kind, key, steps)])
    found = corrected_keys(place)
    expect([case for key, case in CASES.items() if found[key] != STORIES[case[1]]], [])


def check_misplaced_events(place):
    """A valid event is forwarded, whereas an invalid one is rejected where it arrived."""
    for partition in range(ctl.PARTITIONS):
        new, same = f"new{partition}", f"same{partition}"
        ctl.send(place, [version("order.created", same, "a")])
        send(place, "orders", [(key, version("order.created", key, "bad")) for key in (new, same)],
             partition)
        ctl.send(place, [version("order.created", key, "a") for key in (new, same)])
        found = corrected_keys(place)
        expect((found[new], found[same]), (True, False))


def check_unnamed_payment(place):
    payment = version("payment.collected", "unnamed", "a")
    del payment["data"]["payment_id"]
    ctl.send(place, [payment, version("order.created", "unnamed", "a")])
    expect(corrected_keys(place)["unnamed"], False)


def test():
    with Stage("resent-versions") as stage:
        callers = [key for key, (kind, _) in CASES.items() if kind == "activity.recorded"]
        place, _ = install(stage, [
            *company(), plan("calls", 1, 50000, on="activity", activity="call",
                             rows=[{"amount": 100}]),
            *(person(name, 1) for name in ("ann", *callers))])
        with Fleet(place, stage.logs, workers=(*PAYROLL, "leads", "campaigns")):
            check_close(place)
            check_stories(place)
            check_misplaced_events(place)
            check_unnamed_payment(place)


if __name__ == "__main__":
    main(test)
