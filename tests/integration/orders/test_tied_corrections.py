#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Ambiguous corrections stop payouts, and rejected events that were corrected do not."""
from typing import Any

from fixtures.imports import Importer, run_scenarios
from fixtures.versioned_orders import at, event, expect_items, payment, refund, send
from rig.stage import main, must
from rig.workers import PAYROLL, tallyctl


def created(order_id: str, amount: int = 20000, **data: Any) -> dict[str, Any]:
    return event("order.created", order_id, "03-05", channel_id="direct", amount=amount,
                 splits=[{"payee_id": "Ana", "weight": 1}], **data)


def amended(order_id: str, day: str, **data: Any) -> dict[str, Any]:
    return event("order.amended", order_id, day, **data)


def credited(order_id: str, day: str, amount: int | str) -> dict[str, Any]:
    return event("order.credited", order_id, day, credit_id="c", amount=amount)


def expect_close(im: Importer, status: int) -> None:
    done = tallyctl(im.place, "period", "close", "2020-03", "--dry-run", check=False)
    must(done.returncode == status, f"{done}")


def tied_corrections_stop_payouts_until_a_later_one_arrives(im: Importer) -> None:
    amounts = [("evt_9", 900), ("evt_10", 9000)]
    for name, step in (("forward", 1), ("backward", -1)):
        send(im, created(name), created(f"credit_{name}"),
             *(amended(name, "03-06", amount=amount) | {"id": event_id}
               for event_id, amount in amounts[::step]),
             *(credited(f"credit_{name}", "03-06", amount) | {"id": event_id}
               for event_id, amount in amounts[::step]))
    expect_items(im, forward=("version_conflict", "different values for amount"),
                 backward=("version_conflict", "different values for amount"),
                 credit_forward=("version_conflict", "versions of credit c"),
                 credit_backward=("version_conflict", "versions of credit c"))
    expect_close(im, 77)
    send(im, amended("forward", "03-07", amount=9000), credited("credit_forward", "03-07", 9000),
         credited("credit_backward", "03-07", 9000))
    expect_items(im, backward=("version_conflict", "accept this item"))
    tallyctl(im.place, "items", "accept", "--cause", "version_conflict", "--reason", "900 is right")
    expect_close(im, 0)


def corrected_rejections_need_no_decision(im: Importer) -> None:
    send(im, created("again"), amended("again", "03-06", amount=100), created("again"),
         created("pay"), payment("pay", "03-05", 7), payment("pay", "03-05", 700),
         created("ref"), payment("ref", "03-05", 800),
         *(event("payment.refunded", "ref", "03-10", payment_id="03-05", refund_id="03-10",
                 amount=amount) for amount in (2, 200)),
         created("tax", 108, tax_amount=8), amended("tax", "03-06", amount=216),
         created("part"), amended("part", "03-06", amount="1", channel_id="web"),
         created("note"), credited("note", "03-06", "30"))
    send(im, payment("pay", "03-05", 700, as_of=at("03-06")), refund("ref", "03-10", 200),
         amended("tax", "03-06", amount=216, tax_amount=16), credited("note", "03-06", 30),
         amended("part", "03-07", amount=1))
    expect_items(im, part=("refused", "order.amended"))
    send(im, amended("part", "03-07", channel_id="web"))
    expect_items(im)
    expect_close(im, 0)


def uncorrected_rejections_stay_open(im: Importer) -> None:
    send(im, created("other"), created("other", tax_amount=5),
         created("due"), payment("due", "03-05", 7), payment("due", "03-05", 700),
         payment("due", "03-05", 70, as_of=at("03-06")),
         created("vat", 108, tax_amount=8), amended("vat", "03-06", amount=216, tax_amount=16),
         amended("vat", "03-06", amount=324),
         created("cut"), credited("cut", "03-06", 30), credited("cut", "03-06", "40"))
    expect_items(im, other=("refused", "order_exists"), due=("refused", "payment_conflict"),
                 vat=("refused", "order.amended"), cut=("refused", "order.credited"))
    tallyctl(im.place, "items", "accept", "--cause", "refused", "--reason", "checked")


if __name__ == "__main__":
    main(lambda: run_scenarios("tied-corrections", PAYROLL, [
        tied_corrections_stop_payouts_until_a_later_one_arrives,
        corrected_rejections_need_no_decision, uncorrected_rejections_stay_open]))
