#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Brokers that are there and of no use: idle workers say so, and go on by themselves.

A broker that has just started may answer that there are no brokers. Real ones do so for moments
that no test can wait for, so a proxy takes the brokers out of the answers for some seconds. Clients
keep the brokers that they know (deploy/setup/librdkafka/no-brokers.patch); new ones have to wait.
"""
from __future__ import annotations

import sys
import time
from collections import defaultdict
from dataclasses import dataclass, field, replace
from pathlib import Path
from weakref import WeakKeyDictionary

import ctl
from environment import Company, run_all, said
from rig import free_port
from rig.stage import Stage, main, must

sys.path[:0] = [str(Path(__file__).resolve().parents[1] / "faults")]
from proxy import Link, Proxy  # noqa: E402

METADATA, FIRST_COMPACT = 3, 9  # the request, and its first version of the form read here
HOST = b"127.0.0.1"
FORGOTTEN_S = 10.0
ASKED_BY_ALL = 20  # answers without brokers, of which each client has had one


@dataclass
class Talk:
    """One connection: what did not make up a whole frame yet, and the metadata asked for."""
    rests: dict[bool, bytes] = field(default_factory=lambda: defaultdict(bytes))
    asked: set[bytes] = field(default_factory=set)


def without_brokers(reply: bytes) -> bytes:
    """The number of brokers stands behind the correlation id, no tags and the throttling time."""
    end = 10
    for _ in range(reply[9] - 1):
        end += 4                    # id
        end += reply[end] + 4       # host, with its length + 1 before it; port
        end += max(reply[end], 1)   # rack, or that there is none
        end += 1                    # no tags
    return reply[:9] + b"\x01" + reply[end:]


class Forgetful(Proxy):
    """Before the only broker, whose address it gives out as its own."""

    def __init__(self, brokers: str) -> None:
        port = int(brokers.rsplit(":", 1)[1])
        self.forgets, self.forgotten = False, 0
        self.talks: WeakKeyDictionary[Link, Talk] = WeakKeyDictionary()
        super().__init__(("127.0.0.1", port))
        self.behind, self.before = (HOST + number.to_bytes(4) for number in (port, self.port))

    def rewritten(self, link: Link, data: bytes, is_reply: bool) -> bytes:
        talk, passed = self.talks.setdefault(link, Talk()), b""
        rest = talk.rests[is_reply] + data
        while len(rest) >= 4 and len(rest) >= (end := 4 + int.from_bytes(rest[:4])):
            frame, rest = rest[4:end], rest[end:]
            frame = self.reply(talk, frame) if is_reply else self.request(talk, frame)
            passed += len(frame).to_bytes(4) + frame
        talk.rests[is_reply] = rest
        return passed

    def request(self, talk: Talk, frame: bytes) -> bytes:
        if int.from_bytes(frame[:2]) == METADATA:
            assert int.from_bytes(frame[2:4]) >= FIRST_COMPACT
            talk.asked.add(frame[4:8])
        return frame

    def reply(self, talk: Talk, frame: bytes) -> bytes:
        if frame[:4] in talk.asked:
            talk.asked.remove(frame[:4])
            if self.forgets:
                self.forgotten += 1
                return without_brokers(frame)
        return frame.replace(self.behind, self.before)


def brokers_forgotten(stage: Stage) -> None:
    """Told of no brokers while nothing comes in: not ready, and with brokers again all goes on."""
    company = Company(stage)
    with Forgetful(company.place.brokers) as proxy:
        fleet = company.fleet()
        orders = fleet.named("orders")[0]
        orders.settings["http.address"] = f"127.0.0.1:{free_port()}"
        for worker in fleet.members:
            worker.place = replace(company.place, brokers=proxy.address)
        with fleet:
            company.must_go_on("through the proxy")
            proxy.forgets = True
            proxy.cut()
            ctl.eventually(lambda: "[-]group failed: no broker responds" in said(
                orders, "/readyz?verbose"), "ready without brokers")
            must('tallyworks_link_state{worker="orders",link="group"} 0'
                 in said(orders, "/metrics"), "no metric tells of it")
            time.sleep(FORGOTTEN_S)
            proxy.forgets = False
            company.must_go_on("with brokers again")
            ctl.eventually(lambda: said(orders, "/readyz").strip() == "ok", "not ready again")
            must(not any(fleet.drain().values()), "not drained")


def brokers_kept(stage: Stage) -> None:
    """Told of no brokers while the connections stand: transactions go on over them."""
    company = Company(stage)
    with Forgetful(company.place.brokers) as proxy:
        fleet = company.fleet()
        orders = fleet.named("orders")[0]
        orders.settings["kafka.topic.metadata.refresh.interval.ms"] = "200"
        orders.settings["kafka.metadata.max.age.ms"] = "600000"
        orders.place = replace(company.place, brokers=proxy.address)
        with fleet:
            company.must_go_on("through the proxy")
            proxy.forgets = True
            ctl.eventually(lambda: proxy.forgotten >= ASKED_BY_ALL, "the clients ask no more")
            company.must_go_on("while no broker is named")


def test() -> None:
    run_all("env-brokers", (brokers_kept, brokers_forgotten))


if __name__ == "__main__":
    main(test)
