# SPDX-License-Identifier: Apache-2.0
"""The accidents of an operator, and the cells that combine them with a topic.

Each function damages a real broker or Redis, and then undoes the setting that allowed the damage,
so that only the data can reveal it.
"""
from __future__ import annotations

import random
from collections.abc import Callable
from typing import NamedTuple

from fixtures import ctl
from rig import Place, compaction, offsets
from rig.redis import Redis
from rig.stage import must
from rig.workers import tallyctl

INPUTS = ("orders", "credits", "measures", "leads", "campaigns", "signals", "balances")
REFERENCE, REDIS, OFFSETS = "reference", "redis", "offsets"

INPUT_DIFFERS = "the input topic has lost or changed records"
REFERENCE_DIFFERS = "the reference topic has lost or changed records"


def compact(place: Place, topic: str) -> None:
    compaction.compact(place.brokers, place.topic(topic))


def truncate(place: Place, topic: str) -> None:
    """Deletes the older half of the topic, as a limited retention would."""
    end = offsets.ends(place.brokers, place.topic(topic), 1)[0]
    offsets.cut(place.brokers, place.topic(topic), {0: end // 2})


def recreate(place: Place, topic: str) -> None:
    name = place.topic(topic)
    offsets.delete_topics(place.brokers, [name])
    verified = tallyctl(place, "verify", check=False)
    must(verified.returncode > 0, f"verify does not miss {name}: {verified}")
    offsets.create_topic(place.brokers, name, 1, {"message.timestamp.type": "LogAppendTime"})


def expire_offsets(place: Place) -> None:
    """Deletes the committed offsets of all workers, as Kafka does after a long stop."""
    for row in ctl.answer(place, "lag")["partitions"]:
        offsets.delete(place.brokers, f"{place.group_prefix}tallyworks-{row['worker']}",
                       row["topic"], 1)


def add_partition(place: Place, topic: str) -> None:
    offsets.add_partitions(place.brokers, place.topic(topic), 2)


def evict(place: Place, draw: random.Random) -> None:
    """Makes Redis evict half of the entities, and leaves the unsafe policy in place.

    The checkpoints are spared, because losing one causes a rebuild in any case. A volatile policy
    selects the keys. No shard can record it as harmless, because Redis is full at the same time.
    """
    spared = tuple(place.redis_prefix + name for name in ("meta:", "store"))
    with Redis(place.redis_url) as redis:
        keys = sorted(key for key in redis.keys(f"{place.redis_prefix}*")
                      if not key.startswith(spared))
        for key in draw.sample(keys, len(keys) // 2):
            redis.command("EXPIRE", key, 3600)
        redis.command("CONFIG", "SET", "maxmemory-policy", "volatile-lru", "maxmemory", 1)
        ctl.eventually(lambda: "expires=0" in redis.command("INFO", "keyspace"), "no evictions")
        redis.command("CONFIG", "SET", "maxmemory", 0, "maxmemory-policy", "allkeys-lru")


def stop_evicting(place: Place) -> None:
    with Redis(place.redis_url) as redis:
        redis.command("CONFIG", "SET", "maxmemory-policy", "noeviction")


class TopicAccident(NamedTuple):
    happen: Callable[[Place, str], None]
    # The cause that the workers must name for an input topic and for `reference`. If there is none,
    # the workers are not affected, and the close must refuse instead.
    input_cause: str
    reference_cause: str | None


TOPIC_ACCIDENTS = {
    "compacted": TopicAccident(compact, INPUT_DIFFERS, REFERENCE_DIFFERS),
    "truncated": TopicAccident(truncate, "the log starts at", REFERENCE_DIFFERS),
    "recreated": TopicAccident(recreate, "the input topic was recreated", REFERENCE_DIFFERS),
    "partitions": TopicAccident(add_partition, "partitions, the shard was written with", None),
}
EVICTIONS = {
    "evicted": "The workers are stopped during the eviction.",
    "evicted_running": "The workers keep running.",
    "evicted_restarted": "The workers are running, and then they and Redis are restarted.",
    "evicted_truncated": "The log is too short for a rebuild.",
}


class Cell(NamedTuple):
    accident: str
    target: str

    @property
    def name(self) -> str:
        return "/".join(self)


CELLS = [*(Cell(name, REDIS) for name in EVICTIONS), Cell("expired", OFFSETS),
         *(Cell(name, topic) for name in TOPIC_ACCIDENTS for topic in (*INPUTS, REFERENCE))]
