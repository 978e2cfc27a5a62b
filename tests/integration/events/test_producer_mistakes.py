#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A Kafka producer's misspelled fields and binary encodings are accepted or reported."""
from __future__ import annotations

import json
import re
import urllib.request
from typing import Any

from fixtures import ctl
from rig import Place, free_port
from rig.payouts import previewed
from rig.redis import Redis
from rig.stage import Stage, main, must
from rig.workers import PAYROLL, Fleet, tallyctl

SOURCE = '/shop "east"'
AVRO = b"\0\0\0\0\x01\x06o-9\x9e\x1f\x06CNY"


def send_misspelled(place: Place, numbers: range, source: str = SOURCE) -> None:
    ctl.send(place, [ctl.created(f"o-{n}", "p-1", 100, taxAmount=10, customerKey="c")
                     | {"source": source.format(n)} for n in numbers])


def counts(messages: list[str]) -> dict[str, int]:
    pattern = rf"source {SOURCE} lack the field (\w+),.*events: (\d+)"
    return {name: int(count) for name, count in re.findall(pattern, "\n".join(messages))}


def items(place: Place) -> list[dict[str, Any]]:
    return list(ctl.answer(place, "items", "--cause", "ignored_field")["items"])


def metric(port: int) -> dict[str, int]:
    with urllib.request.urlopen(f"http://127.0.0.1:{port}/metrics") as response:
        samples = re.findall(r'fields_ignored_total\{worker="orders",source="/shop \\"east\\"",'
                             r'field="(\w+)"\} (\d+)', response.read().decode())
    return {name: int(count) for name, count in samples}


def expect_reported(place: Place, port: int, expected: dict[str, int]) -> None:
    # A worker serves its previous snapshot if its main loop does not respond within 250 ms.
    ctl.eventually(lambda: metric(port).get("tax_amount", 0) >= expected["tax_amount"],
                   "the metric lacks some events")
    close = previewed(place, "period", "close", ctl.DAY[:7])
    found = {"close": counts([warning["message"] for warning in close["warnings"]]),
             "doctor": counts([tallyctl(place, "doctor").stdout]),
             "metric": metric(port)}
    must(all(one == expected for one in found.values()), f"expected {expected}, found {found}")


def check_ignored_fields(stage: Stage, place: Place, fleet: Fleet, port: int) -> None:
    send_misspelled(place, range(6))
    fleet.settle()
    expect_reported(place, port, {"tax_amount": 6, "customer_key": 6})
    (own,) = (item for item in items(place) if "field customer_key" in item["message"])
    must("the similar name customerKey" in own["message"] and ", for o-" in own["message"],
         f"{own}")
    tallyctl(place, "items", "accept", own["item_id"], "--reason", "It is our own field.")
    ctl.publish_person(stage, place, "p-2")  # This makes the worker read the decision at once.
    with Redis(place.redis_url) as redis:
        redis.command("DEL", *redis.keys(f"{place.redis_prefix}meta:orders:*"))
    fleet.settle()  # The metric would count a batch twice if the rebuild interrupted it.
    send_misspelled(place, range(6, 8))
    fleet.settle()
    expect_reported(place, port, {"tax_amount": 8})


def check_advice(place: Place, fleet: Fleet) -> None:
    """Amending the order with the correct name, as the item advises, applies the field."""
    amendment = ctl.event("order.amended", "fix", "o-0", 9, amount=100, tax_amount=10,
                          currency="CNY")
    ctl.send(place, [amendment | {"source": SOURCE}])
    fleet.settle()
    must(ctl.order(place, "o-0")["tax_amount"] == 10, f"{ctl.order(place, 'o-0')}")
    (item,) = items(place)
    must(counts([item["message"]]) == {"tax_amount": 8}, f"a correct event was counted: {item}")


def check_many_sources(place: Place, fleet: Fleet) -> None:
    send_misspelled(place, range(100, 400), "/{}" + "\u5e97" * 100)
    fleet.settle()
    sources = {item["subject"] for item in items(place)}
    must("*" in sources and len(sources) == 64, f"the sources are not limited: {sources}")
    tallyctl(place, "verify")


def check_binary_encodings(place: Place, fleet: Fleet) -> None:
    ctl.send_odd(place, json.dumps(ctl.created("key", "p-1", 100)), key="\x06key")
    ctl.send_odd(place, AVRO)
    ctl.send_odd(place, b"\n\x03o-9", headers={"content-type": "application/cloudevents+protobuf"})
    fleet.settle()
    with Redis(place.redis_url) as redis:
        must(redis.command("EXISTS", f"{place.redis_prefix}order:key"), "the Avro key was rejected")
    shown = tallyctl(place, "dlq", "show").stdout
    must(shown.count("Avro or Protobuf") == 2, shown)
    must("Avro" in tallyctl(place, "dlq", "list").stdout, "the summary does not name Avro")


def test() -> None:
    with Stage("producer-mistakes") as stage:
        place, port = ctl.prepare(stage, partitions=2), free_port()
        fleet = Fleet(place, stage.logs, workers=(*PAYROLL, "alerts"))
        fleet.named("orders")[0].settings["http.address"] = f"127.0.0.1:{port}"
        with fleet:
            check_ignored_fields(stage, place, fleet, port)
            check_advice(place, fleet)
            check_many_sources(place, fleet)
            check_binary_encodings(place, fleet)


if __name__ == "__main__":
    main(test)
