# SPDX-License-Identifier: Apache-2.0
"""Streams for the workers that orders leave idle. No oracle knows what they come to: `tallyctl
verify` folds the logs that a cell leaves behind and compares.
"""
from __future__ import annotations

import json
from datetime import datetime, timedelta, timezone
from pathlib import Path
from typing import Any, Callable, Iterator

Event = tuple[str, dict[str, Any]]  # type and data
DAY = timedelta(days=1)
PRODUCTS = 40


def leads(number: int) -> Iterator[Event]:
    """A customer with a lead that somebody works on."""
    lead = {"customer_key": f"n-{number}", "lead_id": "l"}
    yield "lead.created", {**lead, "channel_id": "web"}
    yield "lead.contacted", lead
    yield "lead.closed", {**lead, "reason": "busy"}


def campaigns(number: int) -> Iterator[Event]:
    """A campaign that asks whether it may write to some customers; leads answers."""
    name, now = {"campaign_id": f"n-{number}"}, datetime.now(timezone.utc)
    yield "campaign.drafted", {**name, "category": "promotion", "channels": ["sms"],
                               "approval": "none", "starts": (now - DAY).isoformat(),
                               "ends": (now + DAY).isoformat()}
    yield "campaign.submitted", name
    yield "campaign.started", name
    for customer in range(5):
        yield "contact.requested", {**name, "channel_id": "sms", "contact_id": f"c-{customer}",
                                    "customer_key": f"k-{number}-{customer}"}


def alerts(number: int) -> Iterator[Event]:
    """Something that is wrong, gets worse, and is over."""
    for level in ("warning", "critical", "none"):
        yield "signal.changed", {
            "alert_key": f"stock_low/n-{number}", "name": "stock_low", "level": level,
            "labels": [{"name": "product_id", "value": f"n-{number}"}]}


def balances(number: int) -> Iterator[Event]:
    """A shop's stock of a product is counted, goes below 0, and is filled again."""
    stock = {"balance_id": f"product:n-{number % PRODUCTS}", "location_id": f"shop-{number}"}
    yield "balance.counted", {**stock, "amount": 5}
    for amount in (-7, 10):
        yield "balance.moved", {**stock, "amount": amount}


# By worker: what has to be published before its stream.
NEEDED = {"balances": [{"kind": "product", "product_id": f"n-{number}", "reorder_days": 7}
                       for number in range(PRODUCTS)]}
# By worker: the topic, what each of its keys is called, and what happens to one.
STREAMS: dict[str, tuple[str, str, Callable[[int], Iterator[Event]]]] = {
    "leads": ("leads", "customer_key", leads),
    "campaigns": ("campaigns", "campaign_id", campaigns),
    "alerts": ("signals", "alert_key", alerts),
    "balances": ("balances", "balance_id", balances),
}


class Stream:
    """So many events of a worker or a few more, a tenth of them twice."""

    def __init__(self, worker: str, path: Path, count: int) -> None:
        _, key_name, story = STREAMS[worker]
        lines: list[str] = []
        number, now = 0, datetime.now(timezone.utc).isoformat()
        while len(lines) < count:
            for kind, data in story(number):
                key = data[key_name]
                event = {"specversion": "1.0", "id": f"{key}-{len(lines)}", "source": "/faults",
                         "type": kind, "subject": key, "time": now, "data": data}
                lines += [f"{key}\t{json.dumps(event)}\n"] * (2 if len(lines) % 10 == 0 else 1)
            number += 1
        path.write_text("".join(lines))
        self.events_file = path


def topic_of(worker: str) -> str:
    return STREAMS[worker][0] if worker in STREAMS else "orders"
