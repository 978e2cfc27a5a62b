#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""How long it takes to close a month of many people.

Everybody has sold something in it, contests rank them all, and other events keep coming.

usage: months.py [--people 100000] [--events 200000]     on a broker and a Redis of its own
"""
from __future__ import annotations

import argparse
import json
import shutil
import tempfile
import time
from pathlib import Path
from typing import Any, Callable, Iterator

import job
import reference
import steady
from rig import Place
from rig.redis import Redis
from rig.servers import Broker, RedisServer
from rig.workers import Fleet, cpu_s, tallyctl
from work import Ladder

MONTH, DAY = "2025-12", "2025-12-10T08:00:00Z"  # before the ladder's events
CONTESTS, TEAMS, RATE = 10, 1000, 1000
MEASURES = ("collected", "order_amount", "commission", "net", "signed_amount")
LEAD_S = 5
WINDOW_S = 8  # without closing, to compare
SETTLE_S = 1800

NewPlace = Callable[[str], Place]  # empty topics, an empty Redis


def publish(place: Place, folder: Path, records: list[dict]) -> None:
    file = folder / "reference.json"
    file.write_text(json.dumps(records))
    tallyctl(place, "topics", "create", "--partitions", "8", "--reference", str(file),
             timeout_s=SETTLE_S)


class Months:
    def __init__(self, new_place: NewPlace, folder: Path, ladder: Ladder) -> None:
        self.new_place, self.folder, self.ladder = new_place, folder, ladder

    def company(self, people: int) -> list[dict]:
        records = reference.records(self.ladder.people)
        records[0]["boards"] = {"measures": list(MEASURES), "periods": ["month"]}
        records += [{"kind": "team", "unit_id": f"M{n}"} for n in range(TEAMS)]
        records += [{"kind": "person", "payee_id": f"m{n}", "team_id": f"M{n % TEAMS}", "level": 1}
                    for n in range(people)]
        records += [{"kind": "contest", "contest_id": f"contest-{n}",
                     "measure": MEASURES[n % len(MEASURES)],
                     "entrants": "payees" if n < CONTESTS - 2 else "teams", "period": "month",
                     "prizes": [100_000, 50_000, 20_000]} for n in range(CONTESTS)]
        return records

    def sales(self, people: int) -> Iterator[str]:
        for n in range(people):
            order_id = f"m-{n}"
            money: dict[str, Any] = {"amount": 10_000 + n, "currency": "CNY"}
            sold: dict[str, Any] = {"channel_id": "web",
                                    "splits": [{"payee_id": f"m{n}", "weight": 1}]}
            for kind, data in (("order.created", {**money, **sold}),
                               ("payment.collected", {**money, "payment_id": "a"})):
                event = {"specversion": "1.0", "id": f"{kind}-{n}", "source": "/bench",
                         "type": kind, "time": DAY, "data": {"order_id": order_id, **data}}
                yield f"{order_id}\t{json.dumps(event, separators=(',', ':'))}\n"

    def close(self, people: int) -> dict[str, object]:
        place = self.new_place("close")
        publish(place, self.folder, self.company(people))
        file = self.folder / "sales.tsv"
        with open(file, "w", encoding="ascii") as out:
            out.writelines(self.sales(people))
        job.produce(place, file)
        with Fleet(place, self.folder / "logs" / "close") as fleet:
            fleet.settle(SETTLE_S)
            stream = steady.Stream(place, self.ladder.events_file, RATE, 50, self.folder)
            try:
                time.sleep(LEAD_S)
                quiet = steady.watch(WINDOW_S, {})
                from_s, before = time.time(), [cpu_s(worker.pid) for worker in fleet.members]
                said = tallyctl(place, "period", "close", MONTH, "--timeout", str(SETTLE_S),
                                "--json", timeout_s=SETTLE_S + 10).stdout
                window = steady.Window(from_s, time.time() - from_s, {
                    f"{worker.name}": cpu_s(worker.pid) - used
                    for worker, used in zip(fleet.members, before)})
                stream.end()
                fleet.settle(SETTLE_S)
                time.sleep(0.5)  # the last commissions reach the reader
                stream.give_waits([quiet, window])
            finally:
                stream.kill()
        with Redis(place.redis_url) as redis:
            decided = [redis.command("GET", f"{place.redis_prefix}contest:contest-{n}:{MONTH}")
                       for n in range(CONTESTS)]
        if json.loads(said)["statements"] != people or not all(decided):
            raise RuntimeError(f"not closed as it should be: {said}{decided}")
        return {"people": people, "contests": CONTESTS, "seconds": window.seconds,
                "cpu_s": window.cpu_s, "latency": steady.latency([window]),
                "before": steady.latency([quiet])}


def lines(close: dict[str, Any]) -> list[str]:
    latency = close["latency"]
    return [f"a month of {close['people']:,} people and {close['contests']} contests is "
            f"closed in {close['seconds']:.1f} s; meanwhile a commission takes p50 "
            f"{latency['p50_ms']} ms, p99 {latency['p99_ms']} ms at {RATE:,} events/s "
            f"(before: {close['before']['p50_ms']} and {close['before']['p99_ms']} ms)"]


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench/months.py")
    parser.add_argument("--people", type=int, default=100_000)
    parser.add_argument("--events", type=int, default=200_000)
    options = parser.parse_args()
    scratch = Path(tempfile.mkdtemp(prefix="tally-months-"))
    broker, redis = Broker(scratch / "broker"), RedisServer(scratch / "redis")

    def new_place(name: str) -> Place:
        with Redis(redis.url) as connection:
            connection.command("FLUSHALL")
        return Place(broker.address, redis.url, f"{name}.", "", f"{name}.")

    try:
        broker.start()
        redis.start()
        found = Months(new_place, scratch, Ladder(options.events)).close(options.people)
        print(json.dumps(found), *lines(found), sep="\n")
    finally:
        redis.stop()
        broker.stop()
        shutil.rmtree(scratch, ignore_errors=True)
    return 0


if __name__ == "__main__":
    raise SystemExit(main())
