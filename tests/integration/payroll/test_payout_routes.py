#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs and closes pay the right amount or refuse, both with tallyctl and through the API."""
from fixtures import ctl
from fixtures.approvals import Approvers
from fixtures.assertions import expect, must_mention
from fixtures.payout_routes import close_month, run_month
from fixtures.payroll_company import company, install, person, plan, sale
from rig.payouts import STOPPED, previewed, stopping
from rig.stage import Stage, main
from rig.workers import tallyctl

MARCH = "2026-03"
REASON = ("--reason", "checked")
FLAT = {"kind": "product", "product_id": "flat", "name": "Flat"}
RECORDS = [
    *company(), FLAT, plan("sales", 1, 50000), plan("backdated", 2, 50000),
    plan("margin", 3, on="booked", basis="margin", rows=[{"rate_ppm": 200000}]),
    plan("category", 4, on="booked", rows=[{"category_id": "home", "rate_ppm": 10000}]),
    plan("project", 5, on="booked", rows=[{"project_id": "tower", "rate_ppm": 10000}]),
    plan("delivery", 6, on="booked", rows=[{"when": {"delivered": True}, "rate_ppm": 10000}]),
    plan("resale", 1, 10000) | {"for": "partners"},
    {"kind": "partner", "partner_id": "shop", "name": "Shop", "level": 1},
    person("voided", 1), person("adjusted", 1), person("backdated", 2), person("margin", 3),
    person("category", 4), person("project", 5), person("delivery", 6),
    person("leaver", 1, last_day="2026-03-30"),
    {"kind": "draw", "payee_id": "leaver", "amount": 3100_00, "recoverable": False,
     "valid_from": "2026-03-01"}]
LINES = [{"product_id": "flat", "quantity": 1, "unit_price": 10000_00}]


def publish(stage, place, *records):
    tallyctl(place, "publish", "--wait", str(ctl.write(stage, "change.json", list(records))))


def decide_first_items(place):
    """The items of a first close can be decided without naming its month."""
    ctl.send(place, [*sale("december", "project", 100_00, "2025-12-05"),
                     *sale("january", "adjusted", 100_00, "2026-01-05"),
                     *sale("february", "adjusted", 100_00, "2026-02-05"),
                     *sale("undelivered", "delivery", 100_00, "2026-02-05")])
    by_cause = ("items", "accept", "--cause", "skipped_period", *REASON)
    ctl.answer(place, "items", "accept", "--cause", "inapplicable_rule", *REASON, "--dry-run")
    preview = previewed(place, "period", "close", "2026-02")
    item, = stopping(preview)
    expect((item["kind"], item["subject"]), ("skipped_period", "2026-01"))
    expect({one["subject"] for one in preview["warnings"] if one["kind"] == "inapplicable_rule"},
           {"partner_id", "delivered_at"})
    must_mention(tallyctl(place, *by_cause, check=False).stderr, "add --until")
    tallyctl(place, "items", "accept", item["item_id"], *REASON)


def refuse_ambiguous_cause(place):
    for product_id, day in (("barn", "2025-10-05"), ("shed", "2025-11-05")):
        ctl.send(place, sale(product_id, "category", 10000_00, day,
                             lines=[LINES[0] | {"product_id": product_id}]))
    done = tallyctl(place, "items", "accept", "--cause", "missing_category", *REASON, check=False)
    expect(done.returncode, STOPPED)
    must_mention(done.stderr, "several months", "--until")


def send_sales(place):
    ctl.send(place, [
        *sale("backdated", "backdated", 100000_00), *sale("voided", "voided", 16000_00),
        *sale("margin", "margin", 10000_00, lines=LINES), *sale("hire", "hire", 40000_00),
        *sale("category", "category", 10000_00, lines=LINES), *sale("project", "project", 5000_00),
        *sale("delivery", "delivery", 100_00), *sale("history", "adjusted", 900_00, "2024-05-05")])
    adjust = ("adjust", "adjusted", "500", "--month", MARCH, *REASON)
    tallyctl(place, *adjust)
    expect(tallyctl(place, *adjust, check=False).returncode, STOPPED)
    tallyctl(place, "account", "hold", "voided", *REASON)


def check_march(stage, place, user):
    causes = ["inapplicable_rule", "missing_category", "missing_cost", "refused:payee_unknown"]
    expect(run_month(place, user, MARCH, "a"), causes)
    expect(close_month(place, user, MARCH), causes)
    publish(stage, place, person("hire", 1), FLAT | {"unit_cost": 6000_00, "category_id": "home"},
            plan("backdated", 2, 30000) | {"version": 2, "valid_from": "2026-03-01"})
    ctl.send(place, [ctl.event("order.amended", "fix", "project", 12, project_id="tower")])
    expect(run_month(place, user, MARCH, "a"),
           {"backdated": 3000_00, "margin": 800_00, "hire": 2000_00, "category": 100_00,
            "project": 50_00, "adjusted": 500_00, "leaver": 3000_00})
    expect(close_month(place, user, MARCH), {})


def check_april(place, user):
    """Held pay is not paid after its sale is voided, and rules that match nothing are silent."""
    ctl.send(place, [ctl.event("order.voided", "void", "voided", 12, reason="no sale"),
                     *sale("april", "delivery", 100_00, "2026-04-05")])
    tallyctl(place, "account", "release", "voided", *REASON)
    expect(previewed(place, "period", "close", "2026-04")["warnings"], [])
    expect(run_month(place, user, "2026-04", "b"), {})
    expect(close_month(place, user, "2026-04"), {})


def test():
    with Stage("payout-routes") as stage:
        place, fleet = install(stage, RECORDS)
        with fleet, Approvers(stage, place) as users:
            decide_first_items(place)
            refuse_ambiguous_cause(place)
            expect(close_month(place, users.fay, "2026-02"), {"adjusted": 5_00})
            send_sales(place)
            check_march(stage, place, users.fay)
            check_april(place, users.fay)


if __name__ == "__main__":
    main(test)
