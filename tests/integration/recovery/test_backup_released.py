#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The stored state of each release survives a backup and a restore, and can then be upgraded.

A run takes one random archive, unless TALLY_TEST_ARCHIVES is `all` or lists some.
"""
from __future__ import annotations

import os
import sys
from pathlib import Path
from random import Random

from fixtures import ctl
from fixtures.backups import destroy_servers
from fixtures.frozen_releases import (
    Frozen, archives, check_four_months, check_itemized, check_payouts, without_new_workers)
from fixtures.stored_checks import upgrade
from rig import ROOT
from rig.stage import Stage, main, must, seed
from rig.workers import Fleet, tallyctl

sys.path.insert(0, str(ROOT / "tests" / "released"))
import four_months  # noqa: E402
import itemized  # noqa: E402
import payouts  # noqa: E402
from freeze import place_of  # noqa: E402


def must_wait_for_readers(fleet: Fleet) -> None:
    """A new worker starts only when the workers that read its output understand it."""
    log = fleet.named("leads")[0].log
    ctl.eventually(lambda: "tallyctl logic advance --worker" in log.read_text(),
                   "tally-leads does not say what it waits for")
    must("event=shard_running" not in log.read_text(), "tally-leads runs before its readers can")


def round_trip(archive: Path) -> None:
    stage = Stage("backup-released", own_redis=True, own_broker=True)
    frozen = Frozen(stage, archive)
    with stage:
        place, directory = place_of(stage), str(stage.folder / "backup")
        tallyctl(place, "backup", directory)
        destroy_servers(stage)
        tallyctl(place, "restore", directory)
        tallyctl(place, "topics", "create")
        fleet, new = (without_new_workers(place, stage.logs) if archive.name == "1.tar.xz" else
                      (Fleet(place, stage.logs), []))
        with fleet:
            frozen.send(place, len(frozen.rest))
            fleet.settle()
            frozen.must_be_exact(place, f"{archive.name}, restored")
            if new:
                fleet.members += [worker.start() for worker in new]
                must_wait_for_readers(fleet)
            upgrade(fleet)
            tallyctl(place, "verify")
        for company, check in ((itemized, check_itemized), (payouts, check_payouts)):
            written_by_release = stage.folder / f"{company.__name__}-backup"
            if written_by_release.exists():
                tallyctl(company.place_of(stage), "restore", str(written_by_release))
                check(stage)
        for folder in sorted(stage.folder.glob("history/*")):
            tallyctl(four_months.place_of(stage, folder.name), "restore", str(folder / "backup"))
            check_four_months(stage, folder)


def test() -> None:
    chosen = archives()
    if not os.environ.get("TALLY_TEST_ARCHIVES"):
        chosen = [Random(seed()).choice(chosen)]
    for archive in chosen:
        round_trip(archive)


if __name__ == "__main__":
    main(test)
