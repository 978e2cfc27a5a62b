#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A company that has been selling for a while begins to count its customers.

Until then it needs neither tally-leads nor tally-balances for its commissions. `tallyctl
recalculate --customers` tells the orders from before, once, changes no pay and raises no alert.
Orders that come afterwards are counted and judged by themselves.
"""
from __future__ import annotations

import json

from fixtures import ctl
from fixtures.logic_versions import make_older
from rig import Place
from rig.redis import Redis
from rig.stage import Stage, main, must
from rig.workers import Fleet, tallyctl

USAGE, REFUSED = 64, 77
COMPANY = {**ctl.PEOPLE[0], "customers": True}
# The old orders would be below this floor.
SOFA = {"kind": "product", "product_id": "sofa", "name": "Sofa", "floors": [{"floor": 2000}]}
CLAIM = {"specversion": "1.0", "id": "claim", "source": "/test", "type": "registration.submitted",
         "time": f"{ctl.DAY}T08:00:00Z",
         "data": {"customer_key": "c-1", "registration_id": "r-1", "partner_id": "d-1",
                  "category": "home"}}


def bought(order_id: str, customer_key: str, **more: object) -> list[dict]:
    lines = [{"product_id": "sofa", "quantity": 1, "unit_price": 1000}]
    return [ctl.created(order_id, "p-1", 1000, customer_key=customer_key, lines=lines, **more),
            ctl.paid(order_id, "a", 1000)]


def numbers(place: Place, key: str) -> dict[str, int]:
    with Redis(place.redis_url) as redis:
        return {name: int(value)
                for name, value in next(redis.hashes([place.redis_prefix + key])).items()}


def payable(place: Place) -> int:
    return numbers(place, f"pay:p-1:{ctl.DAY[:7]}").get("payable", 0)


def customers(place: Place, scope: str = "company:all") -> tuple[int, int]:
    found = numbers(place, f"leads:{scope}:{ctl.DAY}")
    return found.get("new_customers", 0), found.get("repeat_orders", 0)


def alerts(place: Place) -> set[str]:
    """Also those that are only pending; without their week."""
    with Redis(place.redis_url) as redis:
        prefix = f"{place.redis_prefix}alert:"
        return {key.removeprefix(prefix).partition("/20")[0] for key in redis.keys(f"{prefix}*")}


def must_fire(place: Place, *keys: str) -> None:
    with Redis(place.redis_url) as redis:
        firing = redis.command("ZRANGE", f"{place.redis_prefix}alerts:firing", 0, -1)
    must(set(firing) == set(keys), f"{firing} fire instead of {keys}")


def send_lead_event(place: Place, kind: str, **data: str) -> None:
    event = {**CLAIM, "id": kind, "type": kind,
             "data": {"customer_key": "c-2", "lead_id": "l-1", **data}}
    ctl.send_odd(place, json.dumps(event), key="c-2", topic="leads")
    ctl.settle(place)


def must_refuse(place: Place, status: int, said: str, *words: str) -> None:
    done = tallyctl(place, "recalculate", "--customers", *words, check=False)
    must(done.returncode == status and said in done.stderr, f"{done}")


# contract: watched.unasked
def must_pay_without_the_others(place: Place) -> None:
    ctl.send(place, bought("o-1", "c-1") + bought("o-2", "c-1") + bought("o-3", "c-2")
             + [ctl.refunded("o-3", "a", "r", 1000)])
    ctl.eventually(lambda: payable(place) == 40 and ctl.order(place, "o-3").get("refunded"),
                   "no commissions under logic version 3")
    tallyctl(place, "logic", "advance", "--worker", "orders", "--to", str(ctl.LOGIC), "--wait")
    ctl.send(place, bought("o-4", "c-3"))
    ctl.eventually(lambda: payable(place) == 60, "no commissions under logic version 4")


# contract: customers.earlier
def must_tell_earlier_orders(stage: Stage, place: Place) -> None:
    must_refuse(place, USAGE, "--units", "--units")
    ctl.settle(place)
    tallyctl(place, "upgrade", "--yes")
    must_refuse(place, REFUSED, '"customers": true')
    tallyctl(place, "publish", str(ctl.write(stage, "later.json", [COMPANY, SOFA])), "--wait")
    ctl.send_odd(place, json.dumps(CLAIM), key="c-1", topic="leads")
    said = tallyctl(place, "recalculate", "--customers").stdout
    ctl.settle(place)
    must("3 are purchases" in said and "--yes" in said and customers(place) == (0, 0), said)
    answer = ctl.answer(place, "recalculate", "--customers", "--yes")
    must(answer == {"orders": 4, "uncounted": 3, "recalculated": True}, f"{answer}")
    ctl.settle(place)
    for scope in ("company:all", "channel:web", "payee:p-1", "team:t-1"):
        must(customers(place, scope) == (2, 1), f"{scope}: {customers(place, scope)}")
    must(payable(place) == 60 and not alerts(place), f"{payable(place)} {alerts(place)}")
    answer = ctl.answer(place, "recalculate", "--customers", "--yes")
    must(answer == {"orders": 4, "uncounted": 0, "recalculated": False}, f"again: {answer}")


# contract: customers.first, customers.conflict, watched.overdue
def must_follow_later_orders(place: Place) -> None:
    ctl.send(place, bought("o-5", "c-1", partner_id="d-2") + [
        ctl.refunded("o-4", "a", "r", 1000), ctl.created("o-6", "p-1", 500, pay_by=ctl.DAY)])
    must(customers(place) == (1, 2), f"{customers(place)}")
    must(alerts(place) == {"order_conflict/o-5", "price_floor/partner/d-2/sofa",
                           "order_overdue/o-6"}, f"{alerts(place)}")
    tallyctl(place, "verify")


# contract: customers.checked, leads.exhausted
def must_alert_with_default_settings() -> None:
    with Stage("default-alerts") as stage:
        place = ctl.prepare(stage)
        needed, leads = Fleet(place, stage.logs), Fleet(place, stage.logs)
        needed.members = [one for one in needed.members if one.name != "leads"]
        leads.members = [one for one in leads.members if one.name == "leads"]
        with needed:
            ctl.send(place, bought("o-1", "c-1", partner_id="d-2"))
            ctl.settle(place)
            tallyctl(place, "period", "close", ctl.DAY[:7], "--timeout", "30")
            stage.say("a partner's order does not make tally-leads necessary")
            with leads:
                queue = [{"kind": "rota", "rota_id": "sales", "members": ["p-1"]},
                         {"kind": "routing", "routing_id": "all", "rows": [{"rota_id": "sales"}]}]
                tallyctl(place, "publish", str(ctl.write(stage, "queue.json", queue)), "--wait")
                send_lead_event(place, "lead.created", channel_id="web")
                send_lead_event(place, "lead.returned", reason="busy")
                ctl.send_odd(place, json.dumps(CLAIM), key="c-1", topic="leads")
                ctl.send(place, bought("o-2", "c-1", partner_id="d-2")
                         + bought("o-3", "c-1", partner_id="d-1"))
                must_fire(place, "order_conflict/o-2", "lead_sla/l-1/assign")
                must(customers(place) == (0, 0), f"purchases are counted: {customers(place)}")
                send_lead_event(place, "lead.assigned", payee_id="p-1")
                must_fire(place, "order_conflict/o-2")


def test() -> None:
    must_alert_with_default_settings()
    with Stage("customers") as stage:
        place = ctl.prepare(stage)
        make_older(place, version=3)
        make_older(place, "leads", "leads", 1)
        needed, others = Fleet(place, stage.logs), Fleet(place, stage.logs)
        needed.members = [one for one in needed.members if one.name in ("orders", "commissions")]
        others.members = [one for one in others.members if not needed.named(one.name)]
        with needed:
            must_pay_without_the_others(place)
            stage.say("commissions are paid without tally-leads and tally-balances")
            with others:
                must_tell_earlier_orders(stage, place)
                stage.say("earlier orders are counted")
                must_follow_later_orders(place)


if __name__ == "__main__":
    main(test)
