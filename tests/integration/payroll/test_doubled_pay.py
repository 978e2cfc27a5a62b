#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Mistakes that no single event reveals stop the payout, but similar correct data does not."""
from fixtures import ctl
from fixtures.assertions import expect
from fixtures.pay_run_sales import settled
from fixtures.pay_runs import close
from fixtures.payroll_company import company, install, person, plan, sale
from rig.payouts import accepting, previewed, stopping
from rig.stage import Stage, main
from rig.workers import tallyctl

RECORDS = [
    *company(payable_from="2026-03"), plan("sales", 1, 100000),
    *(person(name, 1) for name in ("ann", "bob", "eve", "7")), person("p-9", 1, name="Acme Ltd"),
    plan("items", 2, on="units", lines="each", rows=[{"amount": 10_00}]), person("ida", 2),
    plan("partners", 1, 50000) | {"for": "partners"},
    {"kind": "partner", "partner_id": "acme", "name": "ACME Ltd", "level": 1},
    {"kind": "partner", "partner_id": "7", "level": 1},
    {"kind": "exchange_rate", "currency": "EUR", "rate": "1.08"},
    {"kind": "exchange_rate", "currency": "CHF", "rate": "1.12",
     "valid_from": "2026-01-01"},
    {"kind": "exchange_rate", "currency": "CHF", "rate": "0.89", "valid_from": "2026-05-01"}]


def stops(place, month):
    return sorted((one["kind"], one["subject"], one["amount"])
                  for one in stopping(previewed(place, "period", "close", month)))


def version(order_id, payment_id, day, amount=100_00):
    event = ctl.paid(order_id, payment_id, amount)
    return event | {"data": event["data"] | {"as_of": f"2026-{day}T12:00:00Z"}}


def deletion(order_id, payment_id, day):
    return ctl.event("payment.voided", f"delete-{order_id}", order_id, payment_id=payment_id,
                     as_of=f"2026-{day}T13:00:00Z")


def send_correct_data(place):
    """One transfer pays two orders, IDs are reused, a rate moves, and two numbers coincide."""
    ctl.send(place, [
        *(ctl.created(f"o-{number}", "eve", 100_00) for number in range(7)),
        version("o-0", "bank-1", "03-05"), version("o-1", "bank-1", "03-05"),
        version("o-2", "1", "03-05"), version("o-3", "1", "03-06"),
        version("o-4", "deposit", "03-05"), version("o-5", "deposit", "03-06"),
        version("o-6", "deposit", "03-07", 50_00),
        *sale("moving", "eve", 100_00, currency="EUR", exchange_rate="1.25"),
        *sale("numbered", "7", 100_00, partner_id="7")])
    expect(stops(place, "2026-03"), [])


def check_mistakes(place):
    ctl.send(place, [
        ctl.created("first", "ann", 100_00), ctl.created("second", "bob", 100_00),
        version("first", "bank-2", "03-05"), version("second", "bank-2", "03-09"),
        *sale("resold", "p-9", 1000_00, partner_id="acme"), *sale("car", "ida", 5000_00),
        *sale("inverted", "ann", 1000_00, currency="EUR", exchange_rate="0.926")])
    expect(stops(place, "2026-03"),
           [("exchange_rate", "EUR", 926_00), ("partner_as_seller", "acme", 1000_00),
            ("payment_duplicated", "first", 100_00), ("unsigned_order", "ida", 10_00)])
    ctl.send(place, [
        deletion("first", "bank-2", "03-09"),
        ctl.event("order.amended", "resold-fix", "resold", 12, removed=["splits"]),
        ctl.event("order.amended", "inverted-fix", "inverted", 12, exchange_rate="1.08"),
        ctl.event("contract.signed", "car-fix", "car", 12, amount=5000_00, currency="CNY")])
    expect(settled(close(place, "2026-03")),
           {"ann": 108_00, "bob": 10_00, "eve": 77_50, "ida": 10_00, "7": 10_00})
    expect(ctl.answer(place, "statement", "partner:acme", "2026-03")["statement"]["settled"], 50_00)


def check_move_after_close(place):
    ctl.send(place, [version("first", "bank-2", "04-09") | {"id": "moved-back"}])
    expect(stops(place, "2026-04"), [("payment_duplicated", "first", 100_00)])
    ctl.send(place, [version("first", "bank-2", "04-10", 90_00) | {"id": "reduced"}])
    expect([item[:2] for item in stops(place, "2026-04")], [("payment_duplicated", "first")])
    ctl.send(place, [version("first", "bank-2", "04-11") | {"id": "restored"},
                     deletion("second", "bank-2", "04-09")])
    expect(settled(close(place, "2026-04")), {"ann": 10_00})


def check_published_rate(place):
    ctl.send(place, sale("francs", "ann", 1000_00, "2026-05-05", "CHF"))
    expect(stops(place, "2026-05"), [("exchange_rate", "CHF", 890_00)])


def paid_order(source, order_id, payment_id, day, amount=100_00, **more):
    order, payment = sale(order_id, "eve", amount, f"2026-{day}")
    return [order, payment | {"source": source,
                              "data": payment["data"] | {"payment_id": payment_id, **more}}]


def paid_orders(source, month, payment_id="t-{}"):
    return [event for number in range(40) for event in paid_order(
        source, f"{source[1:]}-{month}-{number}", payment_id.format(f"{month}{number}"),
        f"{month}-05")]


def check_sources_with_unique_ids(place):
    """The bank's IDs identify one order. The shop numbers within orders, and the ERP splits."""
    ctl.send(place, [
        *paid_orders("/bank", "06"), *paid_orders("/shop", "06", "payment-1"),
        *paid_orders("/erp", "06"), *paid_order("/erp", "part", "t-060", "06-05", 30_00),
        *paid_order("/erp", "half", "t-061", "06-05")])
    # Equal halves cannot be distinguished from a payment that was sent twice.
    expect(stops(place, "2026-06"), [("payment_duplicated", "erp-06-1", 100_00)])
    tallyctl(place, "items", "accept", "--cause", "payment_duplicated", "--until", "2026-06",
             "--reason", "a split")
    ctl.send(place, [
        *paid_order("/bank", "a-same", "t-060", "06-05"),
        *paid_order("/bank", "a-redated", "t-061", "06-09"),
        *paid_order("/bank", "a-reduced", "t-062", "06-05", 90_00, as_of="2026-06-09T00:00:00Z")])
    expect([item[:2] for item in stops(place, "2026-06")],
           [("payment_duplicated", name) for name in ("a-redated", "a-reduced", "a-same")])
    ctl.send(place, [
        ctl.event("payment.voided", f"void-{number}", f"bank-06-{number}", reason="moved",
                  payment_id=f"t-06{number}")
        | {"source": "/bank", "time": "2026-06-10T00:00:00Z"} for number in range(3)])
    close(place, "2026-06")
    ctl.send(place, paid_orders("/bank", "07") + paid_order("/bank", "a-late", "t-063", "06-05"))
    expect(stops(place, "2026-07"), [("payment_duplicated", "a-late", 100_00)])
    tallyctl(place, "account", "hold", "eve", "--reason", "disputed")
    close(place, "2026-07")
    tallyctl(place, "account", "release", "eve", "--reason", "agreed")
    expect(stops(place, "2026-08"), [("payment_duplicated", "a-late", 100_00)])


def test():
    with Stage("doubled-pay") as stage:
        place, fleet = install(stage, RECORDS)
        with fleet:
            send_correct_data(place)
            check_mistakes(place)
            check_move_after_close(place)
            check_published_rate(place)
            close(place, "2026-05", *accepting("exchange_rate"))
            check_sources_with_unique_ids(place)


if __name__ == "__main__":
    main(test)
