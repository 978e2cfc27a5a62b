#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A missing month's target or a departed manager is reported if, and only if, pay depends on it.
No server is started."""
import json
import os
import re
import subprocess
import tempfile
import unittest
from pathlib import Path

TALLYCTL = Path(os.environ["TALLY_TEST_BIN"]).resolve() / "tallyctl"
ANN = "payee_id,team_id,level\nann,east,1\n"
EAST = "kind,unit_id\nteam,east\n"
QUARTER = ("2026-10-10", "2026-11-10", "2026-12-10")


def warnings(kind, *records, days=QUARTER, amount=8000):
    sales = "Invoice No,Invoice Date,Sales Rep,Amount\n" + "".join(
        f"{n},{day},ann,{amount}.00\n" for n, day in enumerate(days, 1))
    files = {f"records{n}": text for n, text in enumerate(records)}
    with tempfile.TemporaryDirectory() as folder:
        for name, text in {**files, "sales": sales}.items():
            Path(folder, name).write_text(text)
        done = subprocess.run([TALLYCTL, "what-if", *files, "--sales=sales", "--json"], cwd=folder,
                              text=True, capture_output=True, check=False)
    assert done.returncode == 0, done.stderr
    return "\n".join(one for one in json.loads(done.stdout)["warnings"] if f"({kind})" in one)


def tiers(quota="quota_sales", paid=""):
    return "plan_id,version,level,component,on,window,paid,mode,quota,from,rate,bonus\n" + "".join(
        f"p,1,1,bonus,booked,quarter,{paid},flat_retroactive,{quota},{tier}\n"
        for tier in ("0%,0%,", "100%,0%,1500"))


def formula(text):
    return ("plan_id,version,level,component,on,window,formula\n"
            f'p,1,1,bonus,formula,quarter,"{text}"\n')


def quotas(cells, measure="quota_sales", scope="payee:ann", months="oct,nov,dec"):
    return f"target_id,measure,year,{months}\n{scope},{measure},2026,{cells}\n"


class Targets(unittest.TestCase):
    def check(self, expected, plan, *targets, people=ANN, **sales):
        text = warnings("missing_target", plan, EAST, people, *targets, **sales)
        self.assertEqual(re.findall(r"is missing for (.*?), so", text)[:1], expected, text)
        self.assertEqual(bool(text), bool(expected), text)

    def test_an_empty_cell_or_a_missing_column_is_reported(self):
        self.check(["2026-12"], tiers(), quotas("10000,10000,"))
        self.check(["2026-11"], tiers(), quotas("10000,,10000"))
        self.check(["2026-11, 2026-12"], tiers(), quotas("10000", months="oct"))
        self.check(["2026-12"], tiers(""), quotas("10000,10000,", "order_amount"))

    def test_monthly_pay_needs_the_later_months(self):
        self.check(["2026-12"], tiers(paid="monthly"), quotas("1000,1000,"), days=QUARTER[:1])

    def test_a_fiscal_quarter_needs_the_next_year(self):
        company = "company_id,timezone,currency,fiscal_year_start\nall,UTC,USD,9\n"
        self.check(["2027-01, 2027-02"], tiers(""), company,
                   quotas("10000", "order_amount", months="dec"),
                   days=("2026-12-10", "2026-12-11"))

    def test_an_explicit_zero_is_a_target(self):
        self.check([], tiers(), quotas("10000,10000,0"))
        self.check([], tiers(), quotas("0,0,20000"))

    def test_a_tier_that_is_missed_anyway_needs_no_decision(self):
        self.check([], tiers(), quotas("10000,10000,"), amount=1000)

    def test_months_without_employment_need_no_target(self):
        people = "payee_id,team_id,level,valid_from,last_day\nann,east,1,"
        self.check([], tiers(), quotas("5000,5000,"), people=people + ",2026-11-30\n",
                   days=QUARTER[:2])
        self.check([], tiers(), quotas(",5000,5000"), people=people + "2026-11-01,\n",
                   days=QUARTER[1:])

    def test_months_before_the_starting_month_need_a_target_for_their_sales(self):
        company = "company_id,timezone,currency,payable_from\nall,UTC,USD,2026-11\n"
        self.check([], tiers(), company, quotas(",5000,5000"), days=QUARTER[1:])
        self.check(["2026-10"], tiers(), company, quotas(",10000,10000"))
        self.check(["2026-10"], formula("IF(ACTUAL(revenue, team) >= TARGET(revenue, team), 9, 0)"),
                   company, quotas(",10000,10000", "revenue", "team:east"))

    def test_a_formula_needs_the_targets_of_its_units(self):
        plan = formula("IF(ACTUAL(revenue, team) >= TARGET(revenue, team), 1500, 0)")
        self.check(["2026-12"], plan, quotas("10000,10000,", "revenue", "team:east"))
        self.check([], plan, quotas("10000,10000,0", "revenue", "team:east"))
        self.check([], plan, quotas("10000,10000,", "revenue", "team:east"), amount=1000)

    def test_a_sales_formula_needs_the_payees_targets(self):
        plan = ("plan_id,version,level,component,on,window,formula\n"
                'p,1,1,bonus,booked,quarter,"IF(TOTAL >= TARGET(quota_sales), 1500, 0)"\n')
        self.check(["2026-12"], plan, quotas("10000,10000,"))
        self.check([], plan, quotas("10000,10000,0"))


class Managers(unittest.TestCase):
    def reported(self, *managers, level=3, last_day="2026-10-31", days=QUARTER[:2]):
        plan = ("plan_id,version,level,component,on,credit,rate\n"
                "p,1,1,commission,booked,,5%\np,1,3,override,booked,indirect,1%\n")
        people = ("payee_id,team_id,level,last_day\n"
                  f"ann,east,1,\nned,east,3,\nmia,east,{level},{last_day}\n")
        teams = "kind,unit_id,manager_id,valid_from\n" + "".join(
            f"team,east,{row}\n" for row in managers)
        return warnings("no_taker", plan, teams, people, days=days)

    def test_sales_after_the_last_day_are_reported(self):
        self.assertRegex(self.reported("mia,"), "^2026-11: .*after 2026-10-31.* mia.*2026-11-01")
        self.assertIn("after 2026-11-09", self.reported("mia,", last_day="2026-11-09"))

    def test_a_late_successor_leaves_a_gap(self):
        self.assertIn("from 2026-11-01", self.reported("mia,", "ned,2026-11-11"))

    def test_a_successor_or_no_manager_settles_it(self):
        self.assertEqual(self.reported("mia,", "ned,2026-11-01"), "")
        self.assertEqual(self.reported("mia,", ",2026-11-01"), "")
        self.assertEqual(self.reported(","), "")

    def test_no_later_sales_need_no_decision(self):
        self.assertEqual(self.reported("mia,", last_day="2026-11-10"), "")

    def test_a_manager_without_an_override_needs_no_decision(self):
        self.assertEqual(self.reported("mia,", level=1), "")


if __name__ == "__main__":
    unittest.main()
