#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A month without a target and a departed manager stop a close until they are corrected."""
from fixtures.assertions import expect
from fixtures.awards_company import PLAN, Company, person, sale, team
from rig.payouts import accepting, previewed, stopping
from rig.stage import Stage, main, must
from rig.workers import PAYROLL, Fleet, tallyctl

BONUS = {"component_id": "bonus", "on": "booked", "window": "quarter", "mode": "flat_retroactive",
         "quota": "quota_sales", "rows": [{"bands": [
             {"from_ppm": 0, "rate_ppm": 0},
             {"from_ppm": 1_000_000, "rate_ppm": 0, "bonus": 1_500_00}]}]}
OVERRIDE = {"component_id": "override", "on": "booked", "window": "deal", "credit": "indirect",
            "rows": [{"rate_ppm": 10_000}]}
RECORDS = [
    team("east", manager_id="mia"), team("west", manager_id="max"),
    person("ann", "east", level=2), person("bo", "west"), person("ned", "east", level=3),
    person("mia", "east", level=3, last_day="2026-01-20"),
    person("max", "west", level=3, last_day="2026-01-20"),
    *(PLAN | {"plan_id": one["component_id"], "rows": [{"level": level, "rate_ppm": 0}],
              "components": [one]} for level, one in ((2, BONUS), (3, OVERRIDE)))]


def stops(company, month):
    preview = previewed(company.place, "period", "close", f"2026-{month}")
    return sorted(one.get("kind") or one["state"] for one in stopping(preview)
                  if one.get("kind") != "repriced")


def publish_quotas(company, months, cells):
    path = company.stage.logs / "quotas.csv"
    path.write_text(f"target_id,measure,year,{months}\npayee:ann,quota_sales,2026,{cells}\n")
    tallyctl(company.place, "publish", str(path))


def check_managers(company):
    company.send(*sale("a1", "ann", 8_000_00, "01-20"))
    company.close("01")
    company.send(*sale("a2", "ann", 8_000_00, "02-10"))
    expect(stops(company, "02"), ["no_taker"])
    company.publish(team("east", manager_id="ned", valid_from="2026-01-21"))
    expect(stops(company, "02"), [])
    company.send(*sale("late", "bo", 1_000_00, "01-21"))
    expect(stops(company, "02"), ["no_taker"])
    company.close("02", *accepting("no_taker", "repriced"))
    company.must_pay("02", ned=80_00)
    company.send(*sale("b2", "bo", 1_000_00, "03-10"))


def check_targets(company):
    company.send(*sale("a3", "ann", 8_000_00, "03-10"))
    expect(stops(company, "03"), ["missing_target"])
    publish_quotas(company, "jan,apr", "9000,0")
    expect(stops(company, "03"), ["missing_target"])
    publish_quotas(company, "mar", "0")
    expect(stops(company, "03"), [])
    publish_quotas(company, "feb,mar", "10000,")
    expect(stops(company, "03"), ["missing_target"])
    exported = tallyctl(company.place, "reference", "targets", "--csv").stdout
    must("9000.00,10000.00,,0.00,," in exported, f"the export loses the empty cells: {exported}")
    publish_quotas(company, "mar", "10000")
    company.close("03", *accepting("repriced"))
    company.must_pay("03", ned=80_00)


def test():
    with Stage("missing-terms") as stage:
        company = Company(stage, *RECORDS)
        with Fleet(company.place, stage.logs, workers=PAYROLL):
            publish_quotas(company, "jan,feb,mar", "10000,10000,")
            check_managers(company)
            check_targets(company)


if __name__ == "__main__":
    main(test)
