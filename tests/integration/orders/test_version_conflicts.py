#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""The tools show conflicts between versions, and the correction that each message names works."""
import json
from typing import Any

from fixtures import ctl
from fixtures.imports import Importer, run_scenarios, section
from fixtures.versioned_orders import (
    MAPPING, at, event, expect_cash, expect_items, export, payment, refund, send, version)
from rig.stage import main, must
from rig.workers import PAYROLL, tallyctl

REUSED = {"id": "reused"}


def send_file(im: Importer, *events: dict[str, Any]) -> str:
    path = im.folder / "events.json"
    path.write_text(json.dumps(events))
    done = tallyctl(im.place, "send", str(path), "--wait", check=False)
    ctl.settle(im.place)
    return str(done.stdout + done.stderr)


def close_preview(im: Importer) -> str:
    return str(tallyctl(im.place, "period", "close", "2020-03", "--dry-run", "--json",
                        check=False).stdout)


def cost(day: str, amount: int) -> dict[str, Any]:
    return {"specversion": "1.0", "id": "ad",
            "source": "/ads", "type": "cost.booked", "time": at("03-05"),
            "data": {"cost_id": "ad", "amount": amount, "currency": "USD", "as_of": at(day)}}


def ties_are_listed_until_a_newer_version_arrives(im: Importer) -> None:
    send(im, version("tie", "03-05", paid=20000), version("tie", "03-05", paid=0),
         *(version("same", "03-05", paid=paid) | REUSED for paid in (0, 20000)),
         version("cash", "03-05"),
         *(payment("cash", "03-05", amount, as_of=at("03-05")) | REUSED for amount in (10, 20)))
    send_file(im, cost("03-05", 10))
    outcome = send_file(im, cost("03-05", 20))
    must("id_conflict" in outcome, outcome)
    expect_items(im, tie=("total_tied", "paid total"), same=("refused", "id_conflict"))
    expect_cash(im, same=(0, 0), cash=(10, 0))
    send_file(im, version("tie", "03-06", paid=20000), version("same", "03-06", paid=20000),
              payment("cash", "03-05", 20, as_of=at("03-06")), cost("03-06", 20))
    expect_items(im)
    expect_cash(im, tie=(20000, 0), same=(20000, 0), cash=(20, 0))


def after(day: str) -> str:
    return f"2020-{day}T10:00:00.000Z"


def doubled_cash_names_its_correction(im: Importer) -> None:
    late = "2020-03-05T10:00:00.400Z"
    im.applies(MAPPING, {"Ana": 30},
               data=export(("day", 80, 0), ("near", 80, 0), ("back", 80, 20), ("plain", 80, 0)))
    send(im, version("day", "03-05", paid=0), payment("near", "03-06", 8000, as_of=at("03-06")),
         refund("back", "03-10", 2000), version("clocks", "03-05", paid=4000, paid_at=at("03-05")),
         payment("clocks", "03-05", 4000, as_of=late) | {"time": late, "source": "/gateway"},
         payment("plain", "03-06", 8000),
         version("moved", "03-05"), payment("moved", "03-05", 5000),
         payment("moved", "03-06", 5000), refund("moved", "03-10", 2000),
         event("payment.refunded", "moved", "03-10", payment_id="03-06", refund_id="03-10",
               amount=2000, as_of=at("03-11")))
    expect_items(im, day=("total_overridden", "later day"),
                 near=("transfer_added", f"paid total and an as_of after {after('03-06')}"),
                 back=("transfer_added", f"refunded total and an as_of after {after('03-10')}"),
                 plain=("transfer_added", "payment.voided with payment_id 03-06"),
                 clocks=("transfer_added", f"paid total and an as_of after {late}"),
                 moved=("refund_repeated", "payment.voided"))
    restated = version("clocks", "03-05", paid=4000, paid_at=at("03-05"))
    restated["data"]["as_of"] = "2020-03-05T10:00:01Z"
    send(im, version("day", "03-06", paid=0), restated,
         version("near", "03-12", paid=8000), version("back", "03-12", refunded=2000),
         event("payment.voided", "plain", "03-12", payment_id="03-06", reason="duplicate"),
         event("payment.voided", "moved", "03-12", payment_id="03-05", refund_id="03-10",
               reason="duplicate"))
    # The corrections must survive the next versions of the transfers.
    send(im, payment("near", "03-06", 8000, as_of=at("03-13")),
         refund("back", "03-10", 2000, at("03-13")))
    expect_items(im)
    expect_cash(im, day=(0, 0), near=(8000, 0), back=(8000, 2000), clocks=(4000, 0),
                moved=(10000, 2000), plain=(8000, 0))


def a_held_refund_states_its_cause_and_a_chargeback_is_capped(im: Importer) -> None:
    chargeback = refund("dispute", "03-20", 20000)
    outcome = send_file(im, version("dispute", "03-05"), payment("dispute", "03-05", 20000),
                        refund("dispute", "03-10", 4000), chargeback)
    for text in (outcome, close_preview(im)):
        must("exceeds the unrefunded part of payment 03-05" in text, text)
    chargeback["data"]["still_owed"] = True
    send(im, chargeback | {"id": "capped"})
    expect_cash(im, dispute=(20000, 20000))


def a_rejected_conflict_is_open_until_a_newer_version_arrives(im: Importer) -> None:
    def expect_open(wanted: bool) -> None:
        report = tallyctl(im.place, "doctor", check=False).stdout
        must((".orders: 1 refused records are open" in report) == wanted, report)
        preview = close_preview(im)
        must(("id_conflict" in preview) == wanted, preview)

    send(im, *(version("strict", "03-05", paid=paid) | REUSED for paid in (0, 20000)))
    expect_open(True)
    send(im, version("strict", "03-06", paid=20000))
    expect_open(False)


def an_undo_restores_the_applied_version_of_an_order(im: Importer) -> None:
    retried = version("retried", "03-05", "Ben", paid=20000)
    send(im, *(version("conflict", "03-05", seller, paid=20000) | REUSED
               for seller in ("nobody", "Ana", "Ben")),
         retried, version("retried", "03-05", paid=20000), retried)
    im.applies(section("orders", "order_id,payee_id"), {"Ana": -40, "Ben": 40},
               data="order_id,payee_id\nconflict,Ben\nretried,Ben")
    im.applies(None, {"Ana": 40, "Ben": -40}, "--undo")


def an_undo_restores_the_applied_version_of_a_cost(im: Importer) -> None:
    deletion = {"data": {"cost_id": "ad", "as_of": at("03-08"), "deleted": True}}
    for events, spend in (([cost("03-07", 30), cost("03-07", 40)], 30),
                          ([cost("03-08", 0) | deletion], 0)):
        for one in events:
            send_file(im, one)
        im.run(section("costs", "cost_id,time,amount"), "--yes", "--conflicts", "overwrite",
               data="cost_id,time,amount\nad,2020-03-05,9")
        im.expect("sales:company:all:2020", spend=900)
        im.run(None, "--yes", "--undo")
        im.expect("sales:company:all:2020", spend=spend)


if __name__ == "__main__":
    main(lambda: run_scenarios("version-conflicts", [*PAYROLL, "campaigns"], [
        ties_are_listed_until_a_newer_version_arrives, doubled_cash_names_its_correction,
        a_held_refund_states_its_cause_and_a_chargeback_is_capped,
        a_rejected_conflict_is_open_until_a_newer_version_arrives,
        an_undo_restores_the_applied_version_of_an_order,
        an_undo_restores_the_applied_version_of_a_cost]))
