#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Publishing retries rejected events and recalculates earlier sales, and a payout stops while a
difference may already have been settled by hand."""
from fixtures import ctl
from fixtures.assertions import expect
from fixtures.logic_versions import replay_as_older
from fixtures.payroll_company import company, install, person, plan, sale
from fixtures.unapplied_data import publish_unapplied
from rig.payouts import STOPPED, accepting
from rig.stage import Stage, main, must
from rig.workers import tallyctl

MARCH = "2026-03-01"


def rate(version, rate_ppm):
    return plan("flat", 1, rate_ppm) | {"version": version, "valid_from": MARCH}


def tiers(version, rate_ppm):
    bands = [{"from": 0, "rate_ppm": rate_ppm}, {"from": 50_000_00, "rate_ppm": 2 * rate_ppm}]
    return plan("tiers", 2, on="collected", window="month", mode="flat_retroactive",
                rows=[{"bands": bands}]) | {"version": version, "valid_from": MARCH}


def publish(stage, place, *records):
    file = ctl.write(stage, "late.json", list(records))
    return ctl.answer(place, "publish", str(file)).get("work", {})


def items(place):
    return sorted((item["kind"], item["subject"], item["amount"])
                  for item in ctl.answer(place, "items")["items"])


def close(place, month, *causes):
    """Returns the payouts."""
    tallyctl(place, "period", "close", month, *accepting(*causes))
    files = (tallyctl(place, "payroll", month, *flags, check=False).stdout
             for flags in ((), ("--partners",)))
    rows = [line.split(",") for file in files for line in file.splitlines()[1:]]
    return {row[0]: row[6] for row in rows if row[6] != "0.00"}


def must_stop(place, month):
    for command in (("period", "close", month), ("period", "close", month, "--dry-run")):
        expect(tallyctl(place, *command, check=False).returncode, STOPPED)


def adjust(place, payee_id, amount, month):
    tallyctl(place, "adjust", "--month", month, "--reason", f"By hand: {amount}", payee_id, "--",
             amount)
    ctl.settle(place)


# contract: publication.applied
def check_open_month(stage, place):
    """March gets a rate, a cost, a partner, a hire and a departure after its sales."""
    desk = [{"product_id": "desk", "quantity": 1, "unit_price": 10_000_00}]
    shared = [{"payee_id": payee, "weight": 1} for payee in ("eve", "fay")]
    ctl.send(place, [*sale("flat", "ann", 100_000_00), *sale("tiers", "tom", 60_000_00),
                     *sale("margin", "meg", 10_000_00, lines=desk, partner_id="acme"),
                     *sale("gone", "bob", 20_000_00), *sale("hire", "cy", 40_000_00),
                     *sale("shared", None, 2_000_00, splits=shared),
                     *sale("later", "dan", 1_000_00), *sale("settled", "cy", 7_00)])
    tallyctl(place, "dlq", "settle", "--key", "settled", "--note", "A test order")
    work = publish(stage, place, rate(2, 30_000), person("cy", 1, valid_from=MARCH),
                   {"kind": "product", "product_id": "desk", "unit_cost": 6_000_00},
                   {"kind": "partner", "partner_id": "acme", "level": 1}, person("eve", 1))
    expect((work["retried"], work["orders"], work["needs_decision"]), (1, 3, False))
    expect(publish(stage, place, person("fay", 1))["retried"], 1)
    work = publish(stage, place, person("bob", 1, last_day="2026-02-28"))
    must(work["needs_decision"], "no item")
    must(("ineligible_seller", "bob", 20_000_00) in items(place), f"{items(place)}")
    expect(tallyctl(place, "period", "close", "2026-03", *accepting("refused"),
                    check=False).returncode, STOPPED)
    ctl.send(place, [ctl.event("order.voided", f"void-{order_id}", order_id, reason="A mistake")
                     | {"time": f"{ctl.DAY}T10:00:00Z"} for order_id in ("gone", "settled")])
    expect(close(place, "2026-03", "refused"),
           {"ann": "3000.00", "tom": "7000.00", "meg": "800.00", "cy": "1200.00", "eve": "30.00",
            "fay": "30.00", "partner:acme": "1000.00"})
    expect(ctl.answer(place, "recalculate", "--since", MARCH, "--units")["other_terms"], 0)


# contract: publication.repriced
def check_typing_error(stage, place):
    """Tom's tiers paid 6,000 in March, and his guarantee added 1,000."""
    must(publish(stage, place, tiers(2, 500_000))["needs_decision"], "no item")
    expect([item for item in items(place) if item[0] == "repriced"],
           [("repriced", "tom", 54_000_00)])
    must_stop(place, "2026-04")
    must(not publish(stage, place, tiers(3, 50_000))["needs_decision"], "an item remains")
    expect(items(place), [])


def check_accepted_rejection(stage, place):
    expect(publish(stage, place, person("dan", 1))["retried"], 1)
    expect(items(place), [("repriced", "dan", 30_00)])
    expect(close(place, "2026-04", "repriced"), {"dan": "30.00"})


def check_adjustment(stage, place):
    """Finance has paid the difference between 3% and 4% by hand, and then publishes the rate."""
    desks = [{"product_id": "desk", "quantity": 10, "unit_price": 10_000_00}]
    ctl.send(place, sale("may", "ann", 100_000_00, "2026-05-04", lines=desks, partner_id="acme"))
    adjust(place, "ann", "1000", "2026-05")
    publish(stage, place, rate(3, 40_000) | {"valid_from": "2026-05-01"})
    expect([(item["kind"], item["amount"], item["details"])
            for item in ctl.answer(place, "items")["items"]],
           [("repriced", 1_000_00, ["Adjustment of 1,000.00 in 2026-05: By hand: 1000"])])
    must_stop(place, "2026-05")
    adjust(place, "ann", "-1000", "2026-05")
    expect(close(place, "2026-05", "repriced"), {"ann": "4000.00", "partner:acme": "10000.00"})
    expect(items(place), [])


def check_formula_pay(stage):
    """A formula posts nothing until the close, but its difference needs the same review."""
    def formula(version, percent):
        rows = [{"formula": f"{percent}% * MAX(0, TOTAL - 100)"}]
        return plan("curve", 1, on="collected", window="month", rows=rows) | {
            "version": version, "valid_from": MARCH}

    place, fleet = install(stage, [*company(), formula(1, 5), person("ann", 1)])
    with fleet:
        ctl.send(place, [*sale("a", "ann", 1_100_00), *sale("c", "cy", 2_100_00)])
        tallyctl(place, "items", "accept", "--cause", "refused", "--reason", "Paid by hand")
        ctl.send(place, sale("d", "dan", 3_100_00, "2026-04-02"))
        expect(publish(stage, place, person("cy", 1), person("dan", 1))["needs_decision"], True)
        expect(items(place), [("repriced", "cy", 100_00)])
        tallyctl(place, "items", "accept", "--cause", "repriced", "--reason", "Not paid yet")
        adjust(place, "ann", "10", "2026-03")
        publish(stage, place, formula(2, 6))
        must(("repriced", "ann", 10_00) in items(place), f"{items(place)}")


def check_new_installation(stage):
    margin = plan("margin", 3, on="collected", basis="margin", rows=[{"rate_ppm": 200_000}])
    place, fleet = install(stage, [
        *company(), person("ann", 1), person("bob", 1), person("tom", 2), person("meg", 3),
        plan("flat", 1, 50_000), tiers(1, 50_000), margin,
        plan("dealers", 1, 100_000) | {"for": "partners"},
        {"kind": "draw", "payee_id": "tom", "amount": 7_000_00, "recoverable": False,
         "valid_from": MARCH, "valid_to": "2026-04-01"}])
    expect(publish(stage, place, person("early", 1)), {})  # No worker is needed yet.
    with fleet:
        check_open_month(stage, place)
        check_typing_error(stage, place)
        check_accepted_rejection(stage, place)
        check_adjustment(stage, place)


# contract: publication.upgrade
def check_upgrade(stage):
    """The earlier release did not apply a backdated rate to Ann, or an undated promotion to Bob.
    Dan's stored terms are also outdated, but no plan pays for his activity."""
    calls = {"kind": "plan", "plan_id": "calls", "version": 1,
             "rows": [{"level": 5, "rate_ppm": 0}],
             "components": [{"component_id": "calls", "on": "activity", "activity": "call",
                             "rows": [{"amount": 10_00}]}]}
    referral = {"specversion": "1.0", "id": "r", "source": "/crm", "type": "activity.recorded",
                "time": f"{ctl.DAY}T09:00:00Z",
                "data": {"payee_id": "dan", "activity": "referral", "activity_id": "r"}}
    place, fleet = install(stage, [*company(), person("ann", 1), person("bob", 2),
                                   person("dan", 1), calls,
                                   plan("flat", 1, 50_000), plan("junior", 2, 50_000),
                                   plan("senior", 3, 80_000)])
    with fleet:
        ctl.send(place, [*sale("a", "ann", 100_000_00), *sale("b", "bob", 100_000_00)])
        tallyctl(place, "send", "--wait", str(ctl.write(stage, "referral.json", [referral])))
        publish_unapplied(stage, place, rate(2, 30_000), person("bob", 3))
        replay_as_older(fleet, "orders", "orders", ctl.LOGIC - 1)
        tallyctl(place, "upgrade", "--yes")
        outdated = [("not_recalculated", "ann", -2_000_00), ("not_recalculated", "bob", 3_000_00)]
        expect(items(place), outdated)
        work = publish(stage, place, person("cy", 1), plan("other", 4, 10_000))
        expect((work["orders"], items(place)), (0, outdated))
        must_stop(place, "2026-03")
        tallyctl(place, "recalculate", "--since", MARCH, "--payee", "ann", "--yes")
        expect(items(place), outdated[1:])
        tallyctl(place, "items", "accept", "--cause", "not_recalculated", "--reason", "Agreed")
        expect(items(place), [])
        publish(stage, place, plan("senior", 3, 90_000) | {"version": 2, "valid_from": MARCH})
        expect(items(place), [("repriced", "bob", 4_000_00)])
        expect(close(place, "2026-03", "repriced"), {"ann": "3000.00", "bob": "9000.00"})


def test():
    for check in (check_new_installation, check_formula_pay, check_upgrade):
        with Stage(check.__name__.replace("check_", "applied-").replace("_", "-")) as stage:
            check(stage)


if __name__ == "__main__":
    main(test)
