#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A transfer without its order stops payouts if it can change pay, even after it has expired."""
import json
import re

from fixtures import ctl
from fixtures.assertions import expect, must_mention
from fixtures.payroll_company import CLOSE, company, install, person, plan, sale
from rig import kafka
from rig.payouts import REASON, accepting, previewed, stopping, stopping_causes
from rig.stage import Stage, main
from rig.workers import tallyctl

OLD_ORDERS = 1500


def expire(place, *events):
    """Writes the dead letters that tally-orders would write after 30 days."""
    headers = (("tw-reason", "order_missing"), ("tw-path", "/data/order_id"),
               ("__dlq.errors.topic", place.topic("orders")), ("__dlq.errors.partition", "0"),
               ("__dlq.errors.offset", "0"))
    kafka.send(place.brokers, place.topic("orders.dlq"),
               [kafka.Message(one["subject"], json.dumps(one).encode(), headers) for one in events])


def order_of(item):
    return re.search(r"payment\.\w+ of (\S+)", json.dumps(item))[1]


def stops(place):
    return sorted((item["cause"], order_of(item)) for item in stopping(previewed(place, *CLOSE)))


def void(order_id):
    return ctl.event("payment.voided", f"{order_id}-void", order_id, payment_id="p", reason="typo")


def dated(day, event):
    return event | {"time": f"{day}T09:00:00Z"}


def check_mistyped_order(place):
    ctl.send(place, [ctl.created("x1", "ann", 1000_00), ctl.paid("x-1", "p", 1000_00),
                     dated("2026-02-05", ctl.paid("earlier", "p", 1)),
                     dated("2026-04-05", ctl.paid("later", "p", 1))])
    expire(place, dated("2026-02-05", ctl.paid("expired-earlier", "p", 1)))
    item, = stopping(previewed(place, *CLOSE))
    expect((item["cause"], order_of(item), item["amount"]), ("waiting", "x-1", 1000_00))
    must_mention(tallyctl(place, "items").stdout, "right order_id")
    ctl.send(place, [void("x-1"), ctl.paid("x1", "p", 1000_00)])
    expect(stops(place), [])


def check_expiry(place):
    accepted = ctl.paid("accepted", "p", 5)
    ctl.send(place, [accepted, void("void-waits")])
    item, = stopping(previewed(place, *CLOSE))
    tallyctl(place, "items", "accept", item["item_id"], "--reason", REASON)
    expire(place, accepted, void("both-expired"),
           *(ctl.paid(name, "p", 5) for name in ("open", "arrives", "void-waits", "both-expired")))
    expect(stops(place), [("waiting", "arrives"), ("waiting", "open")])
    ctl.send(place, [ctl.created("arrives", "ann", 5)])
    expect(stops(place), [("refused:order_missing", "arrives"), ("waiting", "open")])
    tallyctl(place, "dlq", "settle", "--topic", "orders", "--key", "arrives", "--note", REASON)


def check_one_decision(place):
    payments = [ctl.paid(f"old-{number}", "p", 100) for number in range(OLD_ORDERS)]
    ctl.send(place, payments[::2])
    expire(place, *payments[1::2])
    expect(stopping_causes(previewed(place, *CLOSE)), ["waiting"])
    expect(ctl.answer(place, *CLOSE, *accepting("waiting"))["settled"], 50_00)
    april = stopping(previewed(place, "period", "close", "2026-04"))
    expect([order_of(item) for item in april], ["later"])


def check_other_rules(stage):
    """Each publication adds a rule that depends on more of the transfers."""
    calls = plan("calls", 1, on="activity", activity="call", rows=[{"amount": 100}])
    place, fleet = install(stage, [*company(payable_from="2026-03"), calls, person("ann", 1)])

    def subjects_after(record):
        tallyctl(place, "publish", "--wait", str(ctl.write(stage, "rule.json", [record])))
        return [subject for _, subject in stops(place)]

    with fleet:
        ctl.send(place, [*sale("sale", "ann", 100), ctl.paid("paid", "p", 5),
                         ctl.refunded("refunded", "p", "r", 5)])
        expire(place, ctl.paid("old-paid", "p", 5), ctl.refunded("old-refunded", "p", "r", 5))
        expect(stops(place), [])
        expect(subjects_after(plan("booked", 2, on="booked", rows=[{"rate_ppm": 10000}])),
               ["old-refunded", "refunded"])
        expect(subjects_after({"kind": "contest", "contest_id": "cash", "measure": "collected",
                               "entrants": "payees", "period": "month", "prizes": [100]}),
               ["old-paid", "old-refunded", "paid", "refunded"])


def test():
    with Stage("unknown-orders") as stage:
        place, fleet = install(
            stage, [*company(payable_from="2026-03"), plan("sales", 1, 50000), person("ann", 1)])
        with fleet:
            check_mistyped_order(place)
            check_expiry(place)
            check_one_decision(place)
        check_other_rules(stage)


if __name__ == "__main__":
    main(test)
