# SPDX-License-Identifier: Apache-2.0
"""What a Redis Cluster costs: the ladder's backlog on three masters and on one Redis, at once.

What counts is the CPU time of workers and Redis. The broker does the same for both, and is left
out. The last turn's result on the cluster is compared with the oracle.
"""
from __future__ import annotations

import statistics
from dataclasses import replace
from pathlib import Path
from typing import Callable

import check
import job
from rig import Place
from rig.redis import Redis
from rig.redis_cluster import RedisCluster
from rig.servers import RedisServer
from rig.workers import Fleet, cpu_s
from work import Ladder

MASTERS = 3
SETTLE_S = 1800


def more(places: list[Place], redis_pids: list[list[int]], logs: Path,
         ladder: Ladder) -> dict[str, float]:
    """By how much the second place's CPU time is more than the first one's."""
    def servers_cpu_s() -> list[float]:
        return [sum(map(cpu_s, pids)) for pids in redis_pids]

    for place in places:
        job.produce(place, ladder.events_file)
    before = servers_cpu_s()
    runs = job.run_together([Fleet(place, logs / place.topic_prefix) for place in places],
                            ladder.count, SETTLE_S)
    redis = [now - then for now, then in zip(servers_cpu_s(), before, strict=True)]
    workers = [sum(usage.cpu_s for usage in run.workers) for run in runs]
    return {"workers": workers[1] / workers[0] - 1, "redis": redis[1] / redis[0] - 1,
            "both": (workers[1] + redis[1]) / (workers[0] + redis[0]) - 1}


def compare(new_place: Callable[[str], Place], single: RedisServer, scratch: Path, ladder: Ladder,
            turns: int) -> dict[str, float]:
    cluster, found = RedisCluster(scratch / "masters", MASTERS), []
    try:
        cluster.start()
        for turn in range(turns):
            for node in cluster.nodes:
                with Redis(node.url) as redis:
                    redis.command("FLUSHALL")
            spread = replace(new_place(f"cluster{turn}"), redis_url=cluster.nodes[0].url,
                             redis_mode="cluster")
            found.append(more([new_place(f"single{turn}"), spread],
                              [[single.pid], [node.pid for node in cluster.nodes]],
                              scratch / "logs", ladder))
        exact = check.check(ladder.expected(), spread).ok
    finally:
        cluster.stop()
    return {"exact": exact,
            **{whose: statistics.median(one[whose] for one in found) for whose in found[0]}}


def lines(found: dict[str, float]) -> list[str]:
    return [f"on a Redis Cluster of {MASTERS} masters: {found['both']:+.0%} CPU of workers and "
            f"Redis (workers {found['workers']:+.0%}, Redis {found['redis']:+.0%})"]
