#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""What archiving costs, with the product's own processes: its speed, how late other payments are
meanwhile, how much later a payment for an archived order is than one for an order in Redis, and
what an order takes in Redis before and after.

A company has very many old orders, each paid by half. The rest of some is paid before they are
archived and of others afterwards, at the same rate and drawn from all of them: so each late payment
needs an archive record of its own. Times are from the payment to its commission. Nothing else
should run on the machine; `make build` first.
"""
from __future__ import annotations

import argparse
import json
import random
import signal
import sys
import time
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Iterable

import job
import steady
from deadlines import spread
from recalculated import FIRST, SETTLE_S, sold
from rig import Place
from rig.redis import Redis
from rig.servers import Broker
from rig.stage import Stage
from rig.workers import Fleet, tallyctl

OTHER_RATE = 500    # events a second beside the archiving, half of them payments
SLOWEST = 2000      # orders a second, for which there are enough of those
LATE_RATE = 50      # payments a second for old orders
SPARE_S = 3         # of a stream, before its window and behind it
HALF = 5000         # of an order's amount
PEOPLE = {f"P{n}": {"level": 1, "team_id": "T1", "city_id": "C1", "region_id": "R1"}
          for n in range(100)}


def payment(order_id: str, payment_id: str, at: datetime) -> str:
    data = {"order_id": order_id, "payment_id": payment_id, "amount": HALF, "currency": "CNY"}
    event = {"specversion": "1.0", "id": f"{order_id}-{payment_id}", "source": "/bench",
             "type": "payment.collected", "time": at.isoformat(), "data": data}
    return f"{order_id}\t{json.dumps(event, separators=(',', ':'))}\n"


def old_id(n: int) -> str:
    return f"old-{n:07}"


def half_paid(n: int) -> list[str]:
    placed = FIRST + timedelta(seconds=n)
    return [next(sold(old_id(n), f"P{n % len(PEOPLE)}", 2 * HALF, placed)),
            payment(old_id(n), "first", placed)]


def late_words(window: steady.Window) -> str:
    waits = spread(window.waits_ms)
    return f"p50 {waits['p50_ms']} ms, p99 {waits['p99_ms']} ms, max {waits['max_ms']} ms"


class Archiving:
    """All workers, on empty topics."""

    def __init__(self, place: Place, folder: Path, seconds: int) -> None:
        self.place, self.folder, self.seconds = place, folder, seconds
        self.fleet = Fleet(place, folder / "logs")

    def write(self, lines: Iterable[str]) -> Path:
        file = self.folder / "events.tsv"
        with open(file, "w", encoding="ascii") as out:
            out.writelines(lines)
        return file

    def stream(self, lines: Iterable[str], rate: int) -> steady.Stream:
        return steady.Stream(self.place, self.write(lines), rate, 5, self.folder)

    def window(self) -> steady.Window:
        """Of a stream that has just begun."""
        time.sleep(SPARE_S)
        window = steady.Window(time.time(), self.seconds, {})
        time.sleep(self.seconds)
        return window

    def finish(self, stream: steady.Stream, windows: list[steady.Window]) -> None:
        stream.end()
        self.fleet.settle(SETTLE_S)
        stream.give_waits(windows)

    def pay_late(self, numbers: list[int]) -> steady.Window:
        now = datetime.now(timezone.utc)
        stream = self.stream((payment(old_id(n), "rest", now) for n in numbers), LATE_RATE)
        try:
            window = self.window()
            self.finish(stream, [window])
        finally:
            stream.kill()
        return window

    def archive(self, orders: int, words: list[str]) -> tuple[int, steady.Window, steady.Window]:
        """How many were archived; the windows before and meanwhile."""
        count = OTHER_RATE * (self.seconds + 10 * SPARE_S + orders // SLOWEST) // 2
        now = datetime.now(timezone.utc)
        stream = self.stream((line for n in range(count) for line in sold(
            f"new-{n}", f"P{n % len(PEOPLE)}", HALF, now)), OTHER_RATE)
        try:
            quiet, from_s = self.window(), time.time()
            done = tallyctl(self.place, "archive", "--older-than", "30d", "--json", *words,
                            timeout_s=SETTLE_S)
            beside = steady.Window(from_s, time.time() - from_s, {})
            self.finish(stream, [quiet, beside])
        finally:
            stream.kill()
        return int(json.loads(done.stdout)["archived"]), quiet, beside

    def memory(self, kind: str, numbers: list[int]) -> int:
        """Bytes of one such key."""
        with Redis(self.place.redis_url) as redis:
            return sum(redis.many(("MEMORY", "USAGE", f"{self.place.redis_prefix}{kind}:"
                                   f"{old_id(n)}") for n in numbers)) // len(numbers)

    def run(self, orders: int, words: list[str]) -> list[str]:
        late = LATE_RATE * (self.seconds + 2 * SPARE_S)
        drawn = random.Random(1).sample(range(orders), 2 * late)
        with self.fleet:
            job.produce(self.place,
                        self.write(line for n in range(orders) for line in half_paid(n)))
            self.fleet.settle(SETTLE_S)
            in_redis, before = self.pay_late(drawn[:late]), self.memory("order", drawn[late:])
            count, quiet, beside = self.archive(orders, words)
            after = self.memory("archived", drawn[late:])
            archived = self.pay_late(drawn[late:])
        return [f"archived {count:,} orders in {beside.seconds:.1f} s: "
                f"{count / beside.seconds:,.0f} a second",
                f"other payments before: {late_words(quiet)}",
                f"other payments meanwhile: {late_words(beside)}",
                f"payments for old orders in Redis: {late_words(in_redis)}",
                f"payments for archived orders: {late_words(archived)}",
                f"an order in Redis: {before} bytes, archived {after}"]


def main() -> int:
    parser = argparse.ArgumentParser(prog="bench/archive.py", description=(
        "Measures tallyctl archive beside live workers, and late events of archived orders."))
    parser.add_argument("--orders", type=int, default=1_000_000, help="old ones (1000000)")
    parser.add_argument("--seconds", type=int, default=20, help="of a window (20)")
    parser.add_argument("--rate", help="of tallyctl archive (its default)")
    options = parser.parse_args()
    if options.orders < 2 * LATE_RATE * (options.seconds + 2 * SPARE_S):
        parser.error("too few orders for the late payments of so many seconds")
    signal.signal(signal.SIGTERM, lambda *_: sys.exit(143))  # the servers end with us
    stage = Stage("bench-archive")
    if isinstance(stage.broker, Broker):
        stage.broker.environment["BROKER_JVM"] = "-XX:TieredStopAtLevel=4"  # as in operation
    with stage:
        place = stage.place()
        job.prepare(place, PEOPLE, stage.folder)
        print(*Archiving(place, stage.folder, options.seconds).run(
            options.orders, ["--rate", options.rate] if options.rate else []), sep="\n")
    return 0


if __name__ == "__main__":
    sys.exit(main())
