#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The sample company: its last 90 days until now, made by `tallyctl gen` with their books.

make   writes the files into a folder: orders.tsv, orders.tsv.leads, their books, and company.json
       for `tallyctl publish`
load   sends the events, then publishes deadlines.json. Deadlines begin at an event's arrival, and
       these events all arrive at once: with deadlines in force everybody would be late. Then
       come the bounds and the last four weeks of the warehouse and the dealers.

usage: sample.py make|load --folder DIR [--brokers B --redis URL]
       environment: DEMO_ORDERS (40000), DEMO_LEADS (3000), DEMO_SEED (2026)
"""
from __future__ import annotations

import argparse
import json
import os
import subprocess
import sys
from datetime import datetime, timedelta
from pathlib import Path

HERE = Path(__file__).resolve().parent
sys.path[:0] = [str(HERE), str(HERE.parents[1] / "tests" / "integration")]
import incentives  # noqa: E402
from company import WALL  # noqa: E402
from rig import Place, program  # noqa: E402
from rig.workers import tallyctl  # noqa: E402

DAYS = incentives.DAYS
SETTLE_S = 300
WAREHOUSE_ORDERS = 600
DEADLINES = HERE / "deadlines.json"


def files(folder: Path) -> dict[str, Path]:
    """What goes into which topic; leads first, since orders name them."""
    return {"leads": folder / "orders.tsv.leads", "orders": folder / "orders.tsv",
            "campaigns": folder / "costs.tsv"}


def warehouse(folder: Path) -> Path:
    """Its events, of three topics."""
    return folder / "orders.tsv.balances"


def make(folder: Path) -> None:
    now = datetime.now(WALL)
    out = folder / "orders.tsv"
    done = subprocess.run(
        [program("tallyctl"), "gen", "--orders", os.environ.get("DEMO_ORDERS", "40000"),
         "--leads", os.environ.get("DEMO_LEADS", "3000"),
         "--balances", str(WAREHOUSE_ORDERS),
         "--seed", os.environ.get("DEMO_SEED", "2026"), "--days", str(DAYS),
         "--from", f"{now - timedelta(days=DAYS - 1):%Y-%m-%d}",
         "--until", now.isoformat(timespec="milliseconds"), "--out", str(out)],
        text=True, capture_output=True, check=False)
    if done.returncode:
        raise RuntimeError(done.stderr.strip())
    records = json.loads(Path(f"{out}.reference.json").read_text(encoding="utf-8"))
    records = [record for record in records
               if record["kind"] not in ("calendar", "deadline", "target")]
    sales = incentives.read(Path(f"{out}.expected.tsv"), "sales")
    leads = incentives.read(Path(f"{out}.leads.expected.tsv"), "leads")
    for record in records:
        if record["kind"] == "plan":
            record["components"] = [incentives.tier(sales)]
    records += [*incentives.targets(sales, leads, now), *incentives.CONTESTS]
    incentives.write_costs(folder / "costs.tsv", sales, now)
    (folder / "company.json").write_text(json.dumps(records, ensure_ascii=False, indent=0),
                                         encoding="utf-8")


def settle(place: Place) -> None:
    tallyctl(place, "lag", "--wait", "--timeout", str(SETTLE_S), timeout_s=SETTLE_S + 30)


def publish_deadlines(place: Place) -> None:
    tallyctl(place, "publish", "--wait", str(DEADLINES))


def load_warehouse(place: Place, folder: Path) -> None:
    """After all other orders, which it does not deliver."""
    tallyctl(place, "publish", "--wait", f"{warehouse(folder)}.reference.json")
    tallyctl(place, "send", str(warehouse(folder)))
    settle(place)


def load(place: Place, folder: Path) -> None:
    for topic, path in files(folder).items():
        subprocess.run([program("produce"), "--brokers", place.brokers,
                        "--topic", place.topic(topic), str(path)],
                       stdout=subprocess.DEVNULL, check=True)
    settle(place)
    publish_deadlines(place)
    load_warehouse(place, folder)


def main() -> int:
    parser = argparse.ArgumentParser(prog="sample.py")
    parser.add_argument("what", choices=("make", "load"))
    parser.add_argument("--folder", type=Path, required=True)
    parser.add_argument("--brokers", default="")
    parser.add_argument("--redis", default="", metavar="URL")
    options = parser.parse_args()
    try:
        if options.what == "make":
            make(options.folder)
        else:
            load(Place(options.brokers, options.redis, redis_prefix="tally:"), options.folder)
    except (RuntimeError, OSError, subprocess.SubprocessError) as error:
        print(f"sample.py: {error}", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
