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
SIDES = ("before", "after")  # A lead precedes or follows the transfer.
# A lead is reopened for its owner before the upgrade (early or twice), after it (late), or both.
HISTORIES = ("never", "early", "twice", "late", "both")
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
    send(stage, place, "leads", *(lead(f"{key}-{history}") for history in HISTORIES))


def on_day(days, hour, kind, key, **data):
    key, value = event(kind, key, hour, lead_id=key, **data)
    day = date.fromisoformat(ctl.DAY) + timedelta(days=days)
    # Logic version 8 reopens a lead only for an event that declares format 8.
    return key, value | {"id": f"{kind}/{day}", "time": f"{day}T{hour:02}:00:00Z",
                         "dataschema": "urn:tallyworks:events:8"}


def reopen(stage, place, days, *histories):
    for key in (f"{side}-{history}" for side in SIDES for history in histories):
        send(stage, place, "leads", on_day(days - 1, 10, "lead.closed", key, reason="late"),
             on_day(days, 9, "lead.assigned", key, payee_id="ann"))
    ctl.settle(place)


def check_old_leads():
    with Stage("recovered_leads") as stage:
        place = transfer_between(stage, send_leads)
        make_older(place, "leads", "leads", 5)
        with Fleet(place, stage.logs, settings=ctl.SOON):
            must(totals(place, "old") == totals(place, "new") == {"leads_assigned": len(HISTORIES)},
                 "the cities differ")
            tallyctl(place, "logic", "advance", "--worker", "leads", "--to", "8", "--wait")
            reopen(stage, place, 1, "early", "twice", "both")
            reopen(stage, place, 2, "twice")
            tallyctl(place, "logic", "advance", "--worker", "leads", "--to", "9", "--wait")
            reopen(stage, place, 3, "late", "both")
            send(stage, place, "leads",
                 *(on_day(3, 12, "lead.voided", f"{side}-{history}", reason="test")
                   for side in SIDES for history in HISTORIES))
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
