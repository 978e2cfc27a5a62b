# SPDX-License-Identifier: Apache-2.0
"""A proxy for a single Kafka broker that lets a test change the broker's responses.

The proxy replaces the broker's advertised address with its own, so clients cannot bypass it.
"""
from __future__ import annotations

from collections import defaultdict
from dataclasses import dataclass, field
from weakref import WeakKeyDictionary

from proxy import Link, Proxy

HOST = b"127.0.0.1"
PRODUCE, METADATA, END_TXN = 0, 3, 26  # API keys in Kafka's protocol


@dataclass(frozen=True)
class Request:
    api_key: int
    version: int
    frame: bytes


@dataclass
class Connection:
    partial_frames: dict[bool, bytes] = field(default_factory=lambda: defaultdict(bytes))
    requests: dict[bytes, Request] = field(default_factory=dict)  # by correlation ID


class KafkaProxy(Proxy):
    def __init__(self, brokers: str) -> None:
        port = int(brokers.rsplit(":", 1)[1])
        self.connections: WeakKeyDictionary[Link, Connection] = WeakKeyDictionary()
        super().__init__((HOST.decode(), port))
        self.broker_endpoint = HOST + port.to_bytes(4)
        self.own_endpoint = HOST + self.port.to_bytes(4)

    def respond(self, request: Request, response: bytes) -> bytes:
        """Returns the response that the client receives. Frames exclude their length prefix."""
        raise NotImplementedError

    def rewritten(self, link: Link, data: bytes, is_reply: bool) -> bytes:
        connection, passed = self.connections.setdefault(link, Connection()), b""
        rest = connection.partial_frames[is_reply] + data
        while len(rest) >= 4 and len(rest) >= (end := 4 + int.from_bytes(rest[:4])):
            frame, rest = rest[4:end], rest[end:]
            if is_reply:
                frame = self.respond(connection.requests.pop(frame[:4]),
                                     frame.replace(self.broker_endpoint, self.own_endpoint))
            else:
                connection.requests[frame[4:8]] = Request(int.from_bytes(frame[:2]),
                                                          int.from_bytes(frame[2:4]), frame)
            passed += len(frame).to_bytes(4) + frame
        connection.partial_frames[is_reply] = rest
        return passed
