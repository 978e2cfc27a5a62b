#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the programs of release 0.9.0 beside the current ones, which convert its Redis keys.

A rolling update under load must end exact without a rebuild. The release's workers must halt on the
converted keys, both documented rollbacks must work, and a conversion must not need the log.

usage: mixed_fleet.py REVISION
environment: TALLY_TEST_BIN, TALLY_TEST_OLD_BIN (the release's programs, which are built if it is
             unset), TALLY_TEST_BROKERS (an existing broker)
"""
from __future__ import annotations

import os
import signal
import subprocess
import sys
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path[:0] = [str(ROOT / "tests/integration"), str(ROOT / "tests/ladder"), str(ROOT / "bench")]
import against  # noqa: E402
import reference  # noqa: E402
from fixtures import ctl, ladder as ladders, old_layout  # noqa: E402
from fixtures.environment import Log  # noqa: E402
from fixtures.stored_checks import business_keys  # noqa: E402
from rig import lists, offsets  # noqa: E402
from rig.redis import Redis  # noqa: E402
from rig.stage import Stage, main, must  # noqa: E402
from rig.workers import PAYROLL, Fleet, Worker, tallyctl  # noqa: E402

EVENTS, RATE, PARTITIONS = 6000, 100, 4
REFUSED = 77
CONVERTERS = {"orders": "orders", "commissions": "credits"}  # The value is the input topic.


class Site:
    def __init__(self, stage: Stage, released: Path) -> None:
        self.stage, self.released, self.place = stage, released, stage.place()
        self.redis, self.prefix = Redis(self.place.redis_url), self.place.redis_prefix
        self.work = ladders.Ladder(EVENTS)
        self.fleets = 0
        people = reference.write(self.work.people, stage.folder / "reference.json")
        self.must_run("topics", "create", "--partitions", str(PARTITIONS), "--reference",
                      str(people))

    def run(self, *words: str) -> subprocess.CompletedProcess[str]:
        """Runs the release's tallyctl."""
        return subprocess.run([self.released / "tallyctl", *words], env=self.place.environment(),
                              text=True, capture_output=True, timeout=180, check=False)

    def must_run(self, *words: str) -> None:
        done = self.run(*words)
        must(done.returncode == 0, f"{done}")

    def fleet(self, programs: Path | None, each: int = 1) -> Fleet:
        self.fleets += 1
        fleet = Fleet(self.place, self.stage.logs / str(self.fleets), each, settings=ctl.SOON,
                      workers=PAYROLL)
        for worker in fleet.members:
            worker.programs = programs
        return fleet

    def meta_keys(self) -> list[str]:
        return [f"{self.prefix}meta:{topic}:{partition}" for topic in CONVERTERS.values()
                for partition in range(PARTITIONS)]

    def converted_shards(self, worker: str) -> int:
        return sum(self.redis.command("HEXISTS", key, "layout") for key in self.meta_keys()
                   if f":meta:{CONVERTERS[worker]}:" in key)

    @contextmanager
    def without_wipes(self) -> Iterator[None]:
        """A rebuild would remove these keys, which the log does not explain."""
        keys = [self.prefix + name for n in range(8 * PARTITIONS)
                for name in (f"archived:sentinel-{n}", f"statement:sentinel-{n}:2026-03")]
        list(self.redis.many(("SET", key, 1) for key in keys))
        yield
        must(self.redis.command("UNLINK", *keys) == len(keys), "a shard was rebuilt")

    def must_be_exact(self, when: str) -> None:
        expected = self.work.expected()
        expected.upgraded = True
        report = ladders.check.check(expected, self.place)
        must(report.ok, f"{when}: {report.text()}")
        must(not old_layout.retired_keys(self.redis, self.prefix), f"{when}: old keys remain")
        self.stage.say(f"{when}: exact")


def replace_one_by_one(site: Site, fleet: Fleet, name: str) -> None:
    """The second old process is suspended during the conversion, and then gets converted shards."""
    first, second = fleet.named(name)
    must(first.drain() == 0, first.log_tail())
    first.programs = None
    first.start()
    ctl.eventually(lambda: site.converted_shards(name), f"tally-{name} converts nothing")
    old_log = Log(second)
    second.signal(signal.SIGSTOP)
    ctl.eventually(lambda: site.converted_shards(name) == PARTITIONS,
                   f"tally-{name} does not take over")
    second.signal(signal.SIGCONT)
    old_log.must_say("shard_refused", "start a newer build")
    second.kill()
    second.programs = None
    second.start()


def rolling_update_is_exact(site: Site) -> list[tuple[str, str]]:
    """Returns a backup of Redis from before the update."""
    with (site.fleet(site.released, each=2) as fleet,
          ladders.Sending(site.place, site.work, RATE) as sending):
        ctl.eventually(lambda: len(site.redis.keys(f"{site.prefix}lines:*")) > 100, "no lines")
        backup = take_backup(site)
        with site.without_wipes():
            for name in CONVERTERS:
                replace_one_by_one(site, fleet, name)
            for worker in fleet.named("scoreboard"):
                worker.drain()
                worker.programs = None
                worker.start()
            sending.finish()
            fleet.settle()
        site.must_be_exact("after a rolling update")
        tallyctl(site.place, "verify")
    return backup


def take_backup(site: Site) -> list[tuple[str, str]]:
    script = """local found = {}
                for _, key in ipairs(redis.call('KEYS', ARGV[1])) do
                    found[#found + 1] = {key, redis.call('DUMP', key)}
                end
                return found"""
    return [(key, value) for key, value in site.redis.command("EVAL", script, 0, f"{site.prefix}*")]


def must_halt(worker: Worker) -> None:
    ctl.eventually(lambda: worker.log.read_text().count("start a newer build") >= PARTITIONS,
                   f"tally-{worker.name} does not halt")
    must("shard_running" not in worker.log.read_text(), f"tally-{worker.name} runs")


def release_refuses_converted_keys(site: Site) -> None:
    """Its actual close checks no version, so the upgrade steps require a new tallyctl."""
    before = business_keys(site.place)
    *_, payee, month = site.redis.keys(f"{site.prefix}{lists.LINES}*")[0].split(":")
    with site.fleet(site.released) as fleet:
        for worker in (fleet.named(name)[0] for name in CONVERTERS):
            must_halt(worker)
        for words in (("period", "close", month, "--dry-run"), ("statement", payee, month)):
            done = site.run(*words)
            must(done.returncode == REFUSED and "newer than this program" in done.stderr, f"{done}")
    must(business_keys(site.place) == before, "the release changed converted keys")


def roll_back_and_convert(site: Site, when: str) -> None:
    with site.fleet(site.released):
        site.must_run("lag", "--wait", "--timeout", "120")
        site.must_run("verify")
    with site.without_wipes(), site.fleet(None) as fleet:
        fleet.settle()
    site.must_be_exact(when)


def restore_backup(site: Site, backup: list[tuple[str, str]]) -> None:
    site.redis.command("UNLINK", *site.redis.keys(f"{site.prefix}*"))
    list(site.redis.many(("RESTORE", key, 0, value) for key, value in backup))


def truncated_log_is_not_needed(site: Site, backup: list[tuple[str, str]]) -> None:
    expected = business_keys(site.place)
    restore_backup(site, backup)
    with site.fleet(site.released):
        site.must_run("lag", "--wait", "--timeout", "120")
    for topic in map(site.place.topic, CONVERTERS.values()):
        offsets.cut(site.place.brokers, topic, offsets.topic_ends(site.place.brokers, topic))
    with site.fleet(None) as fleet:
        fleet.settle()
    must(business_keys(site.place) == expected, "a conversion without the log changed keys")


def waiting_names_a_forgotten_process(site: Site) -> None:
    with site.fleet(site.released) as fleet:
        must_halt(fleet.named("orders")[0])
        ctl.send(site.place, [ctl.created("late", "nobody", 100)], wait=False)
        done = tallyctl(site.place, "lag", "--wait", "--timeout", "3600", check=False)
        must(done.returncode == REFUSED and "is too old for partition" in done.stderr, f"{done}")


def test() -> None:
    must(len(sys.argv) == 2, "usage: mixed_fleet.py REVISION")
    released = Path(os.environ.get("TALLY_TEST_OLD_BIN") or against.build(sys.argv[1]))
    with Stage("mixed", own_redis=True) as stage:
        site = Site(stage, released.resolve())
        backup = rolling_update_is_exact(site)
        release_refuses_converted_keys(site)
        site.redis.command("UNLINK", *site.meta_keys())
        roll_back_and_convert(site, "after a rebuild by the release")
        restore_backup(site, backup)
        roll_back_and_convert(site, "after a restore of Redis")
        truncated_log_is_not_needed(site, backup)
        waiting_names_a_forgotten_process(site)


if __name__ == "__main__":
    main(test)
