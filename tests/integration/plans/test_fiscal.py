#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The workers, tallyctl and the dashboard agree on a fiscal year that starts in February.

2024-Q4 is then November 2024 to January 2025, and spans two calendar years of targets.
"""
from fixtures import ctl
from fixtures.dashboard_client import Dashboard, kafka_down
from rig.stage import Stage, main, must
from rig.workers import PAYROLL, Fleet, tallyctl

REFUSED = 77
COMPANY = {**ctl.PEOPLE[0], "fiscal_year_start": 2,
           "boards": {"measures": ["collected"], "periods": ["month", "quarter"]}}
PLAN = {"kind": "plan", "plan_id": "base", "version": 2, "rows": [{"level": 1, "rate_ppm": 0}],
        "components": [{"component_id": "quota", "on": "collected", "window": "quarter",
                        "mode": "flat_retroactive", "rows": [{"bands": [
                            {"from_ppm": 0}, {"from_ppm": 1000000, "bonus": 77}]}]}]}
RULES = [
    {"kind": "target", "target_id": "payee:p-1", "rows": [
        {"measure": "net", "year": 2024, "months": [9000] * 10 + [100, 200]},
        {"measure": "net", "year": 2025, "months": [400] + [9000] * 11}]},
    {"kind": "contest", "contest_id": "deals", "measure": "collected", "entrants": "payees",
     "period": "quarter", "prizes": [500]},
]
SALES = {"2024-10-31": 1, "2024-11-01": 300, "2025-01-31": 400, "2025-02-01": 20}


def publish(stage, place, records, *flags):
    path = ctl.write(stage, "records.json", records)
    return tallyctl(place, "publish", str(path), *flags, check=False)


def check_settings_are_fixed(stage, place):
    later = {**COMPANY, "fiscal_year_start": 4, "valid_from": "2090-01-01"}
    moved = {**COMPANY, "timezone": "Europe/Berlin"}
    for company, flags, field in (
            ({**COMPANY, "fiscal_year_start": 4}, ["--force"], "fiscal_year_start"),
            (later, ["--dry-run"], "fiscal_year_start"), (ctl.PEOPLE[0], [], "fiscal_year_start"),
            (moved, ["--force"], "time zone"),
            (moved | {"valid_from": "2024-12-01"}, [], "time zone"),
            ({**COMPANY, "payable_from": "2020-01"}, [], "payable_from")):
        done = publish(stage, place, [company], *flags)
        must(done.returncode == REFUSED and field in done.stderr, f"{done}")
    for company, flags in (({**COMPANY, "name": "Acme"}, []),
                           (moved | {"valid_from": "2090-01-01"}, ["--dry-run"]),
                           ({**COMPANY, "payable_from": "2020-01"}, ["--force"])):
        done = publish(stage, place, [company], *flags)
        must(done.returncode == 0, f"{done}")


def check_cli(stage, place):
    must(ctl.figures(place, "payee", "p-1", "2024")["collected"] == 701, "the year's total")
    explained = ctl.answer(place, "explain", "sales:payee:p-1:2024-Q4")
    must(explained["redis_agrees"], f"{explained}")
    flat = {**ctl.PEOPLE[-1], "version": 3, "rows": [{"level": 1, "rate_ppm": 1000000}]}
    compared = ctl.answer(place, "what-if", str(ctl.write(stage, "flat.json", [flat])),
                          "--year", "2024")["payees"][0]
    must((compared["now"], compared["then"]) == (77, 701), f"{compared}")
    for month in ("2024-10", "2024-11", "2024-12", "2025-01"):
        tallyctl(place, "period", "close", month)
    ctl.settle(place)
    statement = ctl.answer(place, "statement", "p-1", "2025-01")["statement"]
    must(statement["payable"] == 577, f"{statement}")
    must("2024-Q4" in tallyctl(place, "statement", "p-1", "2025-01").stdout, "the window's name")
    tallyctl(place, "verify")


def check_dashboard(stage, place, kafka):
    dashboard = Dashboard(place, stage.logs, **({} if kafka else kafka_down())).start()
    try:
        must(dashboard.ready().json("live")["fiscal_year_start"] == 2, "the setting")
        compared = dashboard.json("compare", "payee", "p-1", "2024-Q4", "2024")
        spans = [(part["from"], part["through"], part["figures"]["collected"])
                 for part in (compared["period"], compared["with"])]
        must(spans == [("2024-11-01", "2025-01-31", 700), ("2024-02-01", "2025-01-31", 701)],
             f"{compared}")
        if kafka:
            ctl.eventually(lambda: [(row["target"], row["actual"]) for row in dashboard.json(
                "targets", "payee", "p-1", "2024-Q4")["rows"]] == [(700, 700)], "the target")
    finally:
        dashboard.kill()


def test():
    with Stage("fiscal") as stage:
        place = ctl.prepare(stage, partitions=1)
        with Fleet(place, stage.logs, workers=PAYROLL):
            for records in ([{**COMPANY, "fiscal_year_start": 7}, PLAN, *RULES], [COMPANY]):
                done = publish(stage, place, records, "--wait")
                must(done.returncode == 0, f"{done}")
            ctl.send(place, [{**event, "time": f"{day}T12:00:00Z"} for day, amount in SALES.items()
                             for event in (ctl.created(day, "p-1", amount),
                                           ctl.paid(day, "a", amount))])
            check_cli(stage, place)
            for kafka in (False, True):
                check_dashboard(stage, place, kafka)
            check_settings_are_fixed(stage, place)


if __name__ == "__main__":
    main(test)
