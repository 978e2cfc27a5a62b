#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A contest by commission counts the pay that the close posts after it has decided the contest."""
import ctl
from rig.stage import Stage, main, must
from rig.workers import PAYROLL, Fleet, tallyctl
from test_corrected_prizes import decided_ranks, quota_of

MONTHS = ("2026-02", "2026-03")
SCORE = {"on": "score", "measure": "kpi_service", "rows": [{"amount": 10_00}]}
EMPLOYED = {"requires": "employed", "rows": [{"rate_ppm": 200000}]}
TIERS = [{"from_ppm": 0, "rate_ppm": 10000}, {"from_ppm": 1000000, "rate_ppm": 50000}]
QUOTA = {"mode": "flat_retroactive", "quota": "quota_net", "rows": [{"bands": TIERS}]}
RULES = {"scored": [SCORE], "leaver": [EMPLOYED], "stayer": [EMPLOYED], "both": [SCORE, QUOTA]}
CONTESTS = {"month": {}, "quarter": {"period": "quarter"}, "teams": {"entrants": "teams"}}
# Everybody sells 1,000.00 in March, and scores 30 points in each month.
RANKS = {("month", "2026-03"): [("both", 350_00), ("scored", 300_00), ("stayer", 200_00)],
         ("quarter", "2026-Q1"): [("both", 650_00), ("scored", 600_00), ("stayer", 200_00)],
         ("teams", "2026-03"): [("t", 850_00)]}


def person(name, **fields):
    return {"kind": "person", "payee_id": name, "team_id": "t",
            "level": list(RULES).index(name) + 1, **fields}


def company():
    yield ctl.PEOPLE[0]
    yield {"kind": "team", "unit_id": "t", "manager_id": "stayer"}
    yield {"kind": "kpi", "kpi_id": "service", "period": "month"}
    for level, (name, rules) in enumerate(RULES.items(), 1):
        yield person(name, valid_to="2026-03-20") if name == "stayer" else person(name)
        yield {"kind": "plan", "format": 6, "plan_id": name, "version": 1,
               "rows": [{"level": level, "rate_ppm": 0}],
               "components": [{"component_id": f"{name}-{number}", "on": "booked",
                               "window": "month", **rule} for number, rule in enumerate(rules)]}
    for name, fields in CONTESTS.items():
        yield {"kind": "contest", "contest_id": name, "measure": "commission", "period": "month",
               "entrants": "payees", "prizes": [100_00, 50_00], **fields}


def events():
    for name in RULES:
        yield ctl.created(name, name, 1000_00) | {"time": "2026-03-10T12:00:00Z"}
        for month in MONTHS:
            yield {"specversion": "1.0", "id": f"{name}-{month}", "source": "/test",
                   "type": "kpi.reported", "time": "2026-04-01T00:00:00Z",
                   "data": {"kpi_id": "service", "scope": f"payee:{name}", "period": month,
                            "value_micros": 30_000_000}}


def test():
    corrections = [person("leaver", valid_to="2026-03-20"), person("stayer"),
                   quota_of("both", 500_00)]
    with Stage("closing-pay-contests") as stage:
        place = stage.place()
        tallyctl(place, "topics", "create", "--partitions", "1", "--reference",
                 str(ctl.write(stage, "company.json", list(company()))))
        with Fleet(place, stage.logs, workers=(*PAYROLL, "campaigns")):
            tallyctl(place, "send", str(ctl.write(stage, "events.json", list(events()))))
            ctl.settle(place)
            corrected = str(ctl.write(stage, "corrections.json", corrections))
            tallyctl(place, "publish", corrected)
            for month in MONTHS:
                preview = ctl.answer(place, "period", "close", month, "--dry-run")
                closed = ctl.answer(place, "period", "close", month)
                must(closed["digest"] == preview["digest"], f"{preview} became {closed}")
        ranks = {key: decided_ranks(place, *key) for key in RANKS}
        must(ranks == RANKS, f"{ranks}")
        plans = ctl.write(stage, "plans.json", [one for one in company() if one["kind"] == "plan"])
        replay = ctl.answer(place, "what-if", str(plans), "--month", "2026-03")["payees"]
        paid = {one["payee_id"]: one["paid_then"] for one in replay if one["paid_then"]}
        must(paid == {"both": 550_00, "scored": 400_00, "stayer": 300_00}, f"{replay}")


if __name__ == "__main__":
    main(test)
