#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Cash that a deletion or move leaves behind stops the payout, until the item's advice is followed.

The events of each step arrive in a random order, which must not change the open items.
"""
import json
import os
import random
import uuid

from fixtures import ctl
from fixtures.assertions import expect
from fixtures.pay_run_sales import settled
from fixtures.pay_runs import close
from fixtures.payroll_company import company, install, person, plan
from rig.payouts import previewed, stopping
from rig.stage import Stage, main
from rig.workers import tallyctl

SEED = int(os.environ.get("TALLY_SEED") or random.randrange(1 << 32))
RECORDS = [*company(payable_from="2026-03"), plan("sales", 1, 100000),
           *(person(name, 1) for name in ("ann", "bob", "cy", "dan", "eve"))]


def at(day):
    return f"2026-{day}T10:00:00Z"


def event(kind, order_id, day, as_of, **data):
    """An as_of of None makes the event an ordinary one."""
    stamp = {"as_of": at(as_of)} if as_of else {}
    return ctl.event(kind, str(uuid.uuid4()), order_id, **stamp, **data) | {"time": at(day)}


def order(order_id, seller, day="03-02", as_of=None):
    return event("order.created", order_id, day, as_of or day, channel_id="web", amount=100_00,
                 currency="CNY", splits=[{"payee_id": seller, "weight": 1}])


def payment(order_id, name, as_of="03-05", day="03-05", amount=100_00):
    return event("payment.collected", order_id, day, as_of, payment_id=f"pay-{name}",
                 amount=amount, currency="CNY")


def refund(order_id, name, as_of="03-07", day="03-07", amount=40_00):
    return event("payment.refunded", order_id, day, as_of, payment_id=f"pay-{name}",
                 refund_id=f"ref-{name}", amount=amount, currency="CNY")


def void(order_id, name, as_of="03-10", **more):
    return event("payment.voided", order_id, as_of or "03-10", as_of, payment_id=f"pay-{name}",
                 reason="mistake", **more)


def delete(order_id, as_of="03-10"):
    return event("order.voided", order_id, "03-02", as_of)


def contract(order_id, name, as_of="03-03", **more):
    return event("contract.signed", order_id, "03-03", as_of, milestone_id=name, amount=100_00,
                 currency="CNY", **more)


def send(place, *events):
    ctl.send(place, random.sample(events, len(events)))


def expect_stops(place, month, *wanted):
    items = stopping(previewed(place, "period", "close", month))
    expect(sorted((one["kind"], one["subject"]) for one in items), sorted(wanted))
    return {one["subject"]: one for one in items}


def send_cash_that_needs_no_decision(place):
    send(place,
         order("both", "eve"), payment("both", "a"), refund("both", "a"),
         order("plain", "eve"), payment("plain", "b", None), refund("plain", "b", None),
         order("corrected", "eve"), payment("corrected", "c"), refund("corrected", "c"),
         order("gone", "eve"), payment("gone", "d"), refund("gone", "d"),
         event("order.voided", "gone", "03-10", None, reason="a test"),
         event("order.created", "total", "03-02", "03-05", channel_id="web", amount=100_00,
               currency="CNY", paid=100_00), delete("total"),
         order("returned", "eve"), delete("returned"), payment("returned", "e", "03-20", "03-20"),
         refund("returned", "e", "03-21", "03-21", 100_00),
         order("from", "eve"), payment("from", "f"), refund("from", "f"), void("from", "f"),
         order("to", "eve"), payment("to", "f", "03-10"), refund("to", "f", "03-10"),
         delete("unseen"), payment("unseen", "g"), refund("unseen", "g", amount=100_00))
    send(place, void("both", "a"), void("both", "a", refund_id="ref-a"), void("plain", "b", None),
         void("corrected", "c", None))
    expect_stops(place, "2026-03")


def check_refunds_of_removed_payments(place):
    """The order `old` precedes the first month, so only its removed cash belongs to March."""
    send(place,
         order("old", "ann", "02-02"), payment("old", "h"), refund("old", "h"), void("old", "h"),
         order("new", "bob"), payment("new", "h", "03-10"),
         order("alone", "ann"), payment("alone", "i"), refund("alone", "i"), void("alone", "i"),
         order("event", "ann"), payment("event", "j", None), refund("event", "j", None),
         order("merged", "ann"), payment("merged", "k"), refund("merged", "k"), delete("merged"),
         order("kept", "bob"), payment("kept", "k", "03-10"))
    send(place, void("event", "j", None), order("event-2", "bob"), payment("event-2", "j", None))
    items = expect_stops(place, "2026-03", *(("refund_orphaned", name)
                                             for name in ("old", "alone", "event", "merged")))
    expect({one["payee_id"] for one in items["old"]["payees"]}, {"ann", "bob"})
    expect((items["old"]["amount"], "counts in order new" in items["old"]["message"]),
           (40_00, True))
    send(place, refund("new", "h", "03-11"), void("alone", "i", refund_id="ref-i"),
         refund("event-2", "j", None), refund("kept", "k", "03-11"))
    expect_stops(place, "2026-03")


def check_refunds_after_voids(place):
    """The refunds of `early` and `after` differ only in their dates. Both arrive after the void."""
    send(place, order("early-2", "dan"), payment("early-2", "l", None),
         *(one for name, key in (("early", "l"), ("after", "n"), ("covered", "o"))
           for one in (order(name, "dan"), payment(name, key, None), void(name, key, None))))
    send(place, refund("early", "l", None), refund("after", "n", None, "03-12"),
         refund("covered", "o", None))
    expect_stops(place, "2026-03", ("refund_orphaned", "early"), ("refund_orphaned", "after"))
    send(place, refund("early-2", "l", None), void("after", "n", None, refund_id="ref-n"))
    expect_stops(place, "2026-03")


def check_move_under_new_id(place):
    send(place, order("id-1", "dan"), payment("id-1", "p", None, amount=90_00),
         refund("id-1", "p", None), void("id-1", "p", None),
         order("id-2", "dan"), payment("id-2", "q", None, amount=90_00))
    item = expect_stops(place, "2026-03", ("refund_orphaned", "id-1"))["id-1"]
    expect("Order id-2 has a payment" in item["message"], True)
    send(place, refund("id-2", "q", None))
    expect_stops(place, "2026-03")


def check_refunded_double_payment(place):
    """Each of three equal payments arrives first in one order, and s is refunded."""
    names = ("twice-rst", "twice-str", "twice-trs")
    for name in names:
        payments = [payment(name, name + key, None) for key in name[-3:]]
        ctl.send(place, [order(name, "dan"), *payments])
        send(place, refund(name, name + "s", None, amount=100_00))
    expect_stops(place, "2026-03", *(("payment_duplicated", name) for name in names))
    send(place, *(refund(name, name + "r", None, amount=100_00) for name in names))
    expect_stops(place, "2026-03")


def check_payments_of_deleted_orders(place):
    late, early = ("late", "restored", "never-sent"), ("deposit", "unsent-deposit")
    names = late + early
    send(place, *(order(name, "ann") for name in ("late", "restored", "deposit")),
         *map(delete, names), *(payment(name, name, "03-25", "03-25") for name in late),
         *(payment(name, name, None) for name in early))
    items = expect_stops(place, "2026-03", *(("payment_orphaned", name) for name in names))
    expect({one["amount"] for one in items.values()}, {100_00})
    listed = ctl.answer(place, "items")["items"]
    expect(sorted(one["subject"] for one in listed if one["blocks"]), sorted(names))
    send(place, order("right", "ann"), payment("right", "late", "03-26", "03-25"),
         order("restored", "ann", as_of="03-26"), void("never-sent", "never-sent", "03-26"),
         *(void(name, name, None) for name in early))
    expect_stops(place, "2026-03")


def imported(*events):
    return [one | {"source": "/import"} for one in events]


def check_live_cash_after_an_import(place):
    """An import removes one payment and two orders, of which only `undone` has no live cash."""
    names = ("removed", "dropped", "undone")
    ctl.send(place, imported(
        *(event("order.created", name, "03-02", None, channel_id="web", amount=100_00,
                currency="CNY", splits=[{"payee_id": "ann", "weight": 1}]) for name in names),
        payment("removed", "removed", None), payment("undone", "undone", None),
        void("removed", "removed", None),
        *(event("order.voided", name, "03-02", None, reason="import") for name in names[1:])))
    expect_stops(place, "2026-03")
    send(place, refund("removed", "removed", None, "03-12"), payment("dropped", "dropped", None))
    expect_stops(place, "2026-03", ("refund_orphaned", "removed"), ("payment_orphaned", "dropped"))
    send(place, void("removed", "removed", None, refund_id="ref-removed"),
         void("dropped", "dropped", None))
    expect_stops(place, "2026-03")


def check_payment_in_two_orders(place):
    """Both sources also split one payment, and `/till` has no other orders."""
    def paid(source, order_id, name, amount=100_00):
        return [one | {"source": source}
                for one in (order(order_id, "ann"), payment(order_id, name, None, amount=amount))]

    sales = {"till-1": ("/till", "t"), "till-2": ("/till", "t"), "bank-1": ("/bank", "u"),
             "till-3": ("/till", "x", 60_00), "till-4": ("/till", "x", 40_00),
             "bank-2": ("/bank", "u"), "part-1": ("/bank", "v", 60_00),
             "part-2": ("/bank", "v", 40_00), **{f"own-{n}": ("/bank", f"w{n}") for n in range(16)}}
    send(place, *(one for name, (source, *rest) in sales.items()
                  for one in paid(source, name, *rest)))
    expect_stops(place, "2026-03", ("payment_duplicated", "bank-1"),
                 ("payment_duplicated", "till-1"))
    send(place, *(event("order.voided", name, "03-10", None, reason="a test") | {"source": source}
                  for name, (source, *_) in sales.items()))
    expect_stops(place, "2026-03")


def check_renumbered_order(place):
    send(place, order("m-1", "cy"), order("m-2", "cy", as_of="03-10"),
         *(one for name in ("m-1", "m-2") for one in (contract(name, "k-m"), payment(name, "m"))))
    item = expect_stops(place, "2026-03", ("record_duplicated", "k-m"))["k-m"]
    expect([json.loads(line) for line in item["details"]], [{"order_id": "m-1"}])
    send(place, contract("m-1", "k-m", "03-12", deleted=True))
    item = expect_stops(place, "2026-03", ("payment_duplicated", "m-1"))["m-1"]
    expect([json.loads(line) for line in item["details"]], [{"order_id": "m-1"}])
    send(place, delete("m-1", "03-13"))
    expect_stops(place, "2026-03")


def check_tied_contracts(place):
    send(place, *(one for name in ("t-1", "t-2")
                  for one in (order(name, "cy"), contract(name, "k-t"))))
    expect(expect_stops(place, "2026-03", ("record_duplicated", "k-t"))["k-t"]["details"], [])
    send(place, contract("t-2", "k-t", "03-12"))
    [deletion] = expect_stops(place, "2026-03", ("record_duplicated", "k-t"))["k-t"]["details"]
    expect(json.loads(deletion)["order_id"], "t-1")
    send(place, contract("t-1", "k-t", "03-12", deleted=True))


def check_move_after_close(place):
    """An old order whose refund counts elsewhere changes, and a held item outlasts a close."""
    send(place, order("from", "eve", as_of="04-02"), void("kept", "k", "04-03"),
         order("april", "cy", "04-01"), payment("april", "k", "04-03"))
    wanted = [("refund_orphaned", "kept")]
    expect_stops(place, "2026-04", *wanted)
    for payee_id in ("bob", "cy"):
        tallyctl(place, "account", "hold", payee_id, "--reason", "refund")
    close(place, "2026-04")
    tallyctl(place, "account", "release", "cy", "--reason", "agreed")
    expect_stops(place, "2026-05", *wanted)
    send(place, refund("april", "k", "05-02"))
    expect_stops(place, "2026-05")


def test():
    print(f"TALLY_SEED={SEED}")
    random.seed(SEED)
    with Stage("stranded-cash") as stage:
        place, fleet = install(stage, RECORDS)
        with fleet:
            send_cash_that_needs_no_decision(place)
            check_refunds_of_removed_payments(place)
            check_refunds_after_voids(place)
            check_move_under_new_id(place)
            check_refunded_double_payment(place)
            check_payments_of_deleted_orders(place)
            check_live_cash_after_an_import(place)
            check_payment_in_two_orders(place)
            check_renumbered_order(place)
            check_tied_contracts(place)
            expect(settled(close(place, "2026-03")),
                   {"ann": 20_00, "bob": 18_00, "cy": 10_00, "dan": 41_00, "eve": 6_00})
            check_move_after_close(place)


if __name__ == "__main__":
    main(test)
