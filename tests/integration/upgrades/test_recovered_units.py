#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The upgrade recovers the units of counts that 0.9.0 stored without them.

A transfer is backdated between two equal sets of records, under the old rules. After the upgrade,
corrections and a recalculation must leave all counts in the new city, and none in the old city.
Voiding a lead from before logic version 6 must subtract its assignment where it was counted.
"""
import json
from datetime import date, timedelta

from fixtures import ctl
from fixtures.logic_versions import make_older
from rig.redis import Redis
from rig.stage import Stage, main, must
from rig.workers import Fleet, tallyctl

WORKERS = ("leads", "campaigns")
CITIES = [{"kind": "city", "unit_id": city} for city in ("old", "new")]
TEAM = {"kind": "team", "unit_id": "movers", "parent_id": "old"}
PERSON = {"kind": "person", "payee_id": "ann", "team_id": "movers", "level": 1}
NEXT_DAY = date.fromisoformat(ctl.DAY) + timedelta(days=1)
VERSION = {"as_of": f"{ctl.DAY}T12:00:00Z"}


def event(kind, key, hour=9, **data):
    field = "cost_id" if kind == "cost.booked" else "customer_key"
    return key, {"specversion": "1.0", "id": f"{kind}/{hour}/{len(data)}", "source": "/crm",
                 "type": kind, "time": f"{ctl.DAY}T{hour:02}:00:00Z", "data": {field: key, **data}}


def visit(key, **more):
    return event("visit.registered", key, visit_id=key, channel_id="web", payee_id="ann", **more)


def cost(key, amount, **more):
    return event("cost.booked", key, amount=amount, currency="CNY", unit_id="movers", **more)


def send(stage, place, topic, *events):
    path = stage.folder / "events.tsv"
    path.write_text("".join(f"{key}\t{json.dumps(value)}\n" for key, value in events))
    ctl.produce(place, path, topic)


def send_records(stage, place, key):
    send(stage, place, "leads", visit(key), event("survey.answered", key, payee_id="ann", mark=4),
         event("complaint.opened", key, complaint_id="c", payee_id="ann", **{"class": "late"}),
         event("complaint.resolved", key, 11, complaint_id="c"))
    send(stage, place, "campaigns", cost(key, 100))


def totals(place, city):
    ctl.settle(place)
    with Redis(place.redis_url) as redis:
        sales, leads = redis.hashes([f"{place.redis_prefix}{family}:city:{city}:{ctl.DAY}"
                                     for family in ("sales", "leads")])
    return {name: int(value) for name, value in (sales | leads).items() if int(value)}


def transfer_between(stage, send_set):
    """Returns an installation with one set of records before the transfer, and one after it."""
    place = stage.place()
    tallyctl(place, "topics", "create", "--partitions", str(ctl.PARTITIONS), "--reference",
             str(ctl.write(stage, "company.json", [*ctl.PEOPLE, *CITIES, TEAM, PERSON])))
    send_set(stage, place, "before")
    # No worker runs yet, so the publication moves no records, as in 0.9.0.
    transfer = TEAM | {"parent_id": "new", "valid_from": "2026-01-01"}
    tallyctl(place, "publish", "--timeout", "1", str(ctl.write(stage, "move.json", [transfer])),
             check=False)
    send_set(stage, place, "after")
    return place


def lead(key, **more):
    return event("lead.created", key, lead_id=key, channel_id="web", payee_id="ann", **more)


def send_leads(stage, place, key):
    send(stage, place, "leads", lead(key), lead(f"{key}-reopened"))


def check_old_leads():
    with Stage("recovered_leads") as stage:
        place = transfer_between(stage, send_leads)
        make_older(place, "leads", "leads", 5)
        with Fleet(place, stage.logs, settings=ctl.SOON):
            must(totals(place, "old") == totals(place, "new") == {"leads_assigned": 2},
                 "the cities differ")
            tallyctl(place, "logic", "advance", "--worker", "leads", "--to", "9", "--wait")
            for key in ("before-reopened", "after-reopened"):
                again = event("lead.assigned", key, lead_id=key, payee_id="ann")
                again[1]["time"] = f"{NEXT_DAY}T09:00:00Z"
                send(stage, place, "leads",
                     event("lead.closed", key, 10, lead_id=key, reason="late"), again)
            for key in ("before", "after", "before-reopened", "after-reopened"):
                voided = event("lead.voided", key, lead_id=key, reason="test")
                voided[1]["time"] = f"{NEXT_DAY}T12:00:00Z"
                send(stage, place, "leads", voided)
            found = totals(place, "old"), totals(place, "new")
            must(found == ({}, {}), f"voided: {found}")
            tallyctl(place, "verify")


def check_records():
    with Stage("recovered_units") as stage:
        place = transfer_between(stage, send_records)
        for worker in WORKERS:
            make_older(place, worker, worker, 8)
        with Fleet(place, stage.logs, settings=ctl.SOON):
            one_set = {"visits_registered": 1, "answers": 1, "marks": 4, "complaints": 1,
                       "complaints_resolved": 1, "spend": 100}
            must(totals(place, "old") == totals(place, "new") == one_set, "the cities differ")
            for worker in WORKERS:
                tallyctl(place, "logic", "advance", "--worker", worker, "--to", "9", "--wait")
            must(totals(place, "old") == one_set, "the upgrade has changed totals")

            for key in ("before", "after"):
                send(stage, place, "leads", visit(key, deleted=True, **VERSION),
                     event("complaint.resolved", key, 10, complaint_id="c"))
                send(stage, place, "campaigns", cost(key, 70, **VERSION))
            found = totals(place, "old")
            must(found == {"answers": 1, "marks": 4, "complaints": 1}, f"corrected: {found}")

            tallyctl(place, "recalculate", "--yes")
            found = totals(place, "old"), totals(place, "new")
            must(found == ({}, {"answers": 2, "marks": 8, "complaints": 2, "complaints_resolved": 2,
                                "spend": 140}), f"recalculated: {found}")
            tallyctl(place, "verify")


# contract: breakdowns.transfers
def test():
    check_records()
    check_old_leads()


if __name__ == "__main__":
    main(test)
