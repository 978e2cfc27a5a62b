#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A lost K is found again in the outputs: nothing is put out twice, nothing is left out.

The groups of orders and commissions lose their offsets while the workers are down, first with Redis
as it was, then with an empty one, then one group is moved back by hand. Each time the shards are
refused in words that name repair; after it they go on, outputs are numbered without a gap or a
double, and the figures are exact.
"""
from __future__ import annotations

import json
import re
from collections import defaultdict
from collections.abc import Iterable

from confluent_kafka import Producer

from fixtures import ctl
from fixtures.logic_versions import make_older
from rig import Place, kafka, offsets
from rig.redis import Redis
from rig.stage import Stage, main, must
from rig.workers import Fleet, Worker, tallyctl

ROUND = 60  # orders
AMOUNT, PAID = 1000, 300
REFUSED, USAGE = 77, 64
TRANSACTION_TIMEOUT_MS = 45000
REPAIRED = ("orders", "commissions")
INPUTS = {"orders": "orders", "commissions": "credits", "scoreboard": "measures",
          "alerts": "signals", "leads": "leads", "campaigns": "campaigns", "balances": "balances"}
OUTPUTS = ("credits", "measures", "commissions", "orders.dlq", "credits.dlq")


class Run:
    """What was sent so far, and must be in the figures."""

    def __init__(self, stage: Stage) -> None:
        self.stage, self.place, self.orders, self.bad = stage, ctl.prepare(stage), 0, 0

    def send(self) -> None:
        events = [ctl.created(f"bad-{self.bad}", "p-1", "x")]
        for number in range(self.orders, self.orders + ROUND):
            order_id = f"o-{number}"
            events += [ctl.created(order_id, "p-1", AMOUNT), ctl.paid(order_id, "a", PAID)]
        self.orders, self.bad = self.orders + ROUND, self.bad + 1
        ctl.send(self.place, events, wait=False)

    def fleet(self) -> Fleet:
        return Fleet(self.place, self.stage.logs, settings=ctl.SOON)

    def must_be_exact(self, when: str) -> None:
        payee = ctl.figures(self.place, "payee", "p-1")
        wanted = {"orders": self.orders, "order_amount": self.orders * AMOUNT,
                  "revenue": self.orders * AMOUNT,
                  "collected": self.orders * PAID, "commission": self.orders * PAID // 50}
        must(payee == wanted, f"{when}: the figures are {payee}, not {wanted}")
        must_be_numbered(self.place, when)
        refused = sum(1 for _ in kafka.read(self.place.brokers, self.place.topic("orders.dlq")))
        must(refused == self.bad, f"{when}: {refused} refused, not {self.bad}")
        self.stage.say(f"{when}: exact, numbered without a gap")

    def group(self, worker: str) -> str:
        return f"{self.place.group_prefix}tallyworks-{worker}"

    def cursors(self, worker: str) -> list[offsets.Committed]:
        return offsets.fetch(self.place.brokers, self.group(worker),
                             self.place.topic(INPUTS[worker]), ctl.PARTITIONS)

    def lose(self, workers: Iterable[str] = REPAIRED) -> None:
        for worker in workers:
            offsets.delete(self.place.brokers, self.group(worker), self.place.topic(INPUTS[worker]),
                           ctl.PARTITIONS)
            must(all(one.offset < 0 for one in self.cursors(worker)), "the offsets are still there")


def must_be_numbered(place: Place, when: str) -> None:
    """tw-seq of each producing shard: 1, 2, 3, ... each once."""
    found: dict[str, list[int]] = defaultdict(list)
    for topic in OUTPUTS:
        for record in kafka.read(place.brokers, place.topic(topic), with_values=False):
            if record.header("tw-control"):
                continue
            source, number = record.header("tw-src"), record.header("tw-seq")
            must(source and number, f"{when}: a record of {topic} without its source")
            found[source.rsplit("/", 1)[0]].append(int(number))
    for shard, numbers in found.items():
        must(sorted(numbers) == list(range(1, len(numbers) + 1)),
             f"{when}: the outputs of {shard} are numbered {sorted(numbers)}")
    must(len(found) > ctl.PARTITIONS, f"{when}: outputs of {sorted(found)}")


def must_refuse_to_run(run: Run, said: str) -> None:
    """The workers' words name the way out, and repair does not work beside them."""
    with run.fleet() as fleet:
        log = fleet.named("orders")[0].log
        before = log.stat().st_size if log.exists() else 0
        ctl.eventually(lambda: said in log.read_text()[before:], f"no word of \"{said}\" in {log}")
        must("tallyctl repair" in log.read_text()[before:], "repair is not named")
        # Each worker without offsets waits outside its group first, from its own start on.
        ctl.eventually(lambda: "commissions: left alone" in tallyctl(
            run.place, "repair", check=False).stdout, "commissions does not join")
        done = tallyctl(run.place, "repair", "--yes", check=False)
        must(done.returncode == REFUSED and "orders" in done.stderr and
             "orders: left alone" in done.stdout and "repaired" not in done.stdout,
             f"repaired beside workers: {done.returncode} {done.stdout}{done.stderr}")


def repair(run: Run, wanted: int) -> None:
    """First only in words."""
    before = {worker: run.cursors(worker) for worker in REPAIRED}
    done = tallyctl(run.place, "repair")
    must(f"{wanted} to repair" in done.stdout and "--yes" in done.stdout, done.stdout)
    must(before == {worker: run.cursors(worker) for worker in REPAIRED}, "a dry run changed K")
    beside = Worker("scoreboard", 9, run.place, run.stage.logs, ctl.SOON).start()
    ctl.eventually(lambda: "scoreboard: left alone" in tallyctl(
        run.place, "repair", check=False).stdout, "the scoreboard does not join")
    done = tallyctl(run.place, "repair", "--yes", "--json", check=False)
    beside.drain()
    answer = json.loads(done.stdout)
    must(done.returncode == 0, f"a healthy worker has failed the repair: {done}")
    must(answer["to_set"] == wanted and answer["done"] and not answer["refused"], f"{answer}")
    again = tallyctl(run.place, "repair").stdout
    must("nothing to repair" in again, f"not idempotent:\n{again}")


def must_be_as_before(run: Run, worker: str, before: list[offsets.Committed]) -> None:
    """All that K's metadata said is known again; K is not beyond what it was. The evidence is
    excluded, because it can only be recovered from Redis."""
    for lost, found in zip(before, run.cursors(worker)):
        must(found.metadata.split(" input=")[0] == lost.metadata.split(" input=")[0],
             f"{worker}: {lost.metadata} became {found.metadata}")
        must(0 <= found.offset <= lost.offset, f"{worker}: K {lost.offset} became {found.offset}")


# contract: ctl.repair
def lose_and_repair(run: Run, redis: Redis, empty: bool) -> None:
    when = "K and Redis lost" if empty else "K lost"
    before = {worker: run.cursors(worker) for worker in REPAIRED}
    run.lose()
    if empty:
        redis.command("FLUSHALL")
    must_refuse_to_run(run, "no committed offset here")
    done = tallyctl(run.place, "topics", "create", "--partitions", str(ctl.PARTITIONS), check=False)
    must(done.returncode == REFUSED and "tallyctl repair" in done.stderr,
         f"topics create began lost shards anew: {done.stdout}{done.stderr}")
    repair(run, 2 * ctl.PARTITIONS)
    for worker in REPAIRED:
        must_be_as_before(run, worker, before[worker])
    must(empty or run.cursors("orders") == before["orders"], "the evidence in Redis was not used")
    with run.fleet():
        run.send()
        ctl.settle(run.place)
    run.must_be_exact(when)


def lose_all(run: Run, redis: Redis) -> None:
    """As on another cluster: also of workers that have put nothing out yet."""
    before = {worker: run.cursors(worker) for worker in INPUTS}
    run.lose(INPUTS)
    redis.command("FLUSHALL")
    done = tallyctl(run.place, "repair", "--yes")
    must(f"{len(INPUTS) * ctl.PARTITIONS} repaired" in done.stdout, done.stdout)
    for worker in INPUTS:
        must_be_as_before(run, worker, before[worker])
    with run.fleet():
        run.send()
        ctl.settle(run.place)
    run.must_be_exact("K of all workers and Redis lost")


def move_back(run: Run) -> None:
    """As a hand does: the offset is another, the metadata are gone."""
    topic, cursors = run.place.topic("orders"), run.cursors("orders")
    moved = {p: offsets.Committed(one.offset // 2, "") for p, one in enumerate(cursors)}
    offsets.commit(run.place.brokers, run.group("orders"), topic, moved)
    must_refuse_to_run(run, "no metadata of this worker")
    repair(run, ctl.PARTITIONS)
    must_be_as_before(run, "orders", cursors)
    # With our metadata, below what is out: only the outputs show it.
    moved = {p: offsets.Committed(one.offset - 2, re.sub(r"seq=\d+", "seq=1", one.metadata))
             for p, one in enumerate(run.cursors("orders"))}
    offsets.commit(run.place.brokers, run.group("orders"), topic, moved)
    repair(run, ctl.PARTITIONS)
    must_be_as_before(run, "orders", cursors)
    with run.fleet():
        run.send()
        ctl.settle(run.place)
    run.must_be_exact("K moved back")


def abandon_transaction(place: Place, topics: list[str]) -> None:
    """Writes an uncommitted output to each partition, as a worker does before it crashes.

    A suspended worker would be unreliable here, because any process that takes over one of its
    shards aborts its transaction.
    """
    producer = Producer({"bootstrap.servers": place.brokers,
                         "transactional.id": f"{place.group_prefix}crashed",
                         "transaction.timeout.ms": TRANSACTION_TIMEOUT_MS})
    partitions = kafka.topics(place.brokers)
    headers = {"tw-src": f"{place.topic('orders')}/0/1000000", "tw-seq": "1000000"}
    producer.init_transactions(60)
    producer.begin_transaction()
    for topic in topics:
        for partition in range(partitions[topic]):
            producer.produce(topic, b"[]", partition=partition, headers=headers)
    must(producer.flush(60) == 0, "the uncommitted outputs were not delivered")


def has_processed_orders(place: Place) -> bool:
    return not any(row["lag"] for row in ctl.answer(place, "lag")["partitions"]
                   if row["worker"] == "orders")


def hidden_offsets(place: Place, topic: str) -> int:
    """Returns the largest number of offsets that an open transaction hides in one partition."""
    log = (place.brokers, topic, ctl.PARTITIONS)
    return max(end - stable
               for end, stable in zip(offsets.ends(*log), offsets.ends(*log, stable=True)))


def lose_behind_an_open_transaction(run: Run) -> None:
    """Repair waits until the broker aborts a transaction that hides committed outputs."""
    place = run.place
    credits = place.topic("credits")
    with run.fleet() as fleet:
        run.send()
        ctl.settle(place)  # The workers' startup must not count towards the transaction timeout.
        abandon_transaction(place, [credits, place.topic("measures")])
        run.send()
        ctl.eventually(lambda: has_processed_orders(place), "the orders were not processed")
        fleet.drain()
    before = run.cursors("orders")
    run.lose(["orders"])
    must(hidden_offsets(place, credits) > 1, "the transaction hides no committed outputs")
    tallyctl(place, "repair", "--worker", "orders", "--yes", "--set",
             f"transaction.timeout.ms={TRANSACTION_TIMEOUT_MS}")
    must(hidden_offsets(place, credits) == 0, "repair did not wait for the open transaction")
    must_be_as_before(run, "orders", before)
    with run.fleet():
        ctl.settle(place)
    run.must_be_exact("K lost, what was committed last hidden")


def lose_with_a_short_log(run: Run) -> None:
    """Where the log begins above 0 nobody knows where a shard began: the operator says it."""
    place = run.place
    before = run.cursors("orders")
    offsets.cut(place.brokers, place.topic("orders"),
                {p: one.offset // 2 for p, one in enumerate(before)})
    offsets.delete(place.brokers, run.group("orders"), place.topic("orders"), ctl.PARTITIONS)
    done = tallyctl(place, "repair", "--worker", "orders", "--yes", check=False)
    must(done.returncode == REFUSED and "--origin" in done.stdout, f"{done}")
    must(all(one.offset < 0 for one in run.cursors("orders")), "set without an origin")
    answer = ctl.answer(place, "repair", "--worker", "orders", "--origin", "0", "--yes")
    must(answer["to_set"] == ctl.PARTITIONS and not answer["refused"], f"{answer}")
    must(all("origin=0 " in one.metadata for one in run.cursors("orders")), "not that origin")
    done = tallyctl(place, "repair", "--partition", "99", check=False)
    must(done.returncode == USAGE and "99" in done.stderr, f"--partition 99: {done}")
    with run.fleet():
        run.send()
        ctl.settle(place)
    run.must_be_exact("K lost, the log cut short")


def must_not_repair_nothing(stage: Stage) -> Place:
    place = ctl.prepare(stage)
    for worker, topic in INPUTS.items():
        offsets.delete(place.brokers, f"{place.group_prefix}tallyworks-{worker}",
                       place.topic(topic), ctl.PARTITIONS)
    done = tallyctl(place, "repair", "--worker", "orders", "--yes", check=False)
    must(done.returncode == REFUSED and "topics create" in done.stdout, f"{done}")
    return place


def must_not_judge_by_others(run: Run, other: Place) -> None:
    """What another installation has in Redis says nothing of this one's shards."""
    done = tallyctl(run.place, "repair", "--worker", "orders", "--redis-prefix", other.redis_prefix,
                    check=False)
    must(done.returncode == REFUSED and "used by another installation" in done.stdout and
         other.group_prefix in done.stdout, f"{done}")


def must_refuse_shifted_offsets(run: Run) -> None:
    """A record-by-record copy drops the transaction markers, so later records move up."""
    place = run.place
    topic = place.topic("orders")
    records = list(kafka.read(place.brokers, topic))
    offsets.delete_topics(place.brokers, [topic])
    tallyctl(place, "topics", "create", check=False)
    kafka.send(place.brokers, topic, [
        kafka.Message(one.key or None, one.value,
                      (("tw-control", "1"),) if one.header("tw-control") else (), one.partition)
        for one in records])
    run.send()  # The log grows past the offsets that the outputs name.
    run.lose(["commissions"])
    done = tallyctl(place, "repair", "--yes", "--redis-prefix", "empty:", check=False)
    must(done.returncode == REFUSED and "missing or different" in done.stdout and
         "copied without their offsets" in done.stdout, f"{done}")
    must(all(one.offset < 0 for worker in REPAIRED for one in run.cursors(worker)),
         "some shards were repaired although others were refused")


def first_round(run: Run) -> Run:
    with run.fleet():
        ctl.publish_person(run.stage, run.place, "p-2")  # a marker: pins of the beginning differ
        run.send()
        ctl.settle(run.place)
    return run


def must_prove_an_old_log(run: Run) -> None:
    """Without Redis, the proof must find the logic version and allow for expired outputs."""
    place = run.place
    make_older(place, version=4)
    with run.fleet():
        run.send()
        ctl.settle(place)
    before = {worker: run.cursors(worker) for worker in REPAIRED}
    topic = place.topic("commissions")
    ends = offsets.ends(place.brokers, topic, ctl.PARTITIONS)
    offsets.cut(place.brokers, topic, {p: end // 2 for p, end in enumerate(ends)})
    run.lose()
    tallyctl(place, "repair", "--yes", "--redis-prefix", "empty:")
    for worker in REPAIRED:
        must_be_as_before(run, worker, before[worker])


def test() -> None:
    with Stage("repair", own_redis=True) as stage:
        other = must_not_repair_nothing(stage)
        run = Run(stage)
        must_not_judge_by_others(run, other)
        must_prove_an_old_log(Run(stage))
        must_refuse_shifted_offsets(first_round(Run(stage)))
        first_round(run).must_be_exact("before")
        with Redis(run.place.redis_url) as redis:
            lose_and_repair(run, redis, empty=False)
            lose_and_repair(run, redis, empty=True)
            lose_all(run, redis)
        move_back(run)
        lose_behind_an_open_transaction(run)
        lose_with_a_short_log(run)


if __name__ == "__main__":
    main(test)
