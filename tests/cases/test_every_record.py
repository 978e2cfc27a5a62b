#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Shuffled and repeated versions give the totals and pay of the final rows.

TALLY_SEED selects the first quarter, and TALLY_STORIES the number of quarters.
"""
import json
import os
import unittest
from itertools import count, permutations
from random import randrange

from developer_quarter import (DEPARTURE, MONTHS, Quarter, at, company, expected_pay,
                               expected_signed_net, paid, route_of)
from story_runner import EVENT_TOPICS, Step, play, publish

SEED = int(os.environ.get("TALLY_SEED") or randrange(10**9))
QUARTERS = int(os.environ.get("TALLY_STORIES") or 60)
# These steps are history: an earlier version can have reached them.
HISTORY = ("leads_qualified", "leads_contacted")
EVENT_NUMBERS = count()
ACTIONS = {topic: action for action, topic in EVENT_TOPICS.items()}


def step_of(event):
    topic, key = route_of(event)
    return Step(ACTIONS[topic], key, json.dumps(event))


def story(events, tiers=False, close_after=None):
    """July can be closed while its corrections are still arriving."""
    steps = [step_of(event) for event in events]
    steps.insert(len(steps) if close_after is None else close_after, Step("close", MONTHS[0]))
    return [publish(*company(tiers)), *steps, *(Step("close", month) for month in MONTHS[1:])]


def totals_of(outcome, ignored=()):
    return {(key, name): value for key, fields in outcome.totals.items()
            for name, value in fields.items()
            if value and name not in ignored and not name.endswith("_at")}


def event(kind, day, **data):
    return {"specversion": "1.0", "id": f"e{next(EVENT_NUMBERS)}", "source": "/sales",
            "type": kind, "time": at(day), "data": data}


def order(order_id, day, amount, **more):
    return event("order.created", day, order_id=order_id, channel_id="field", amount=amount,
                 currency="CNY", **more)


def money(kind, order_id, day, amount, **more):
    return event(kind, day, order_id=order_id, amount=amount, currency="CNY", **more)


class EveryRecord(unittest.TestCase):
    maxDiff = None

    def play_all(self, stories):
        outcomes = play(stories)
        self.assertEqual([outcome.errors for outcome in outcomes], [[]] * len(stories))
        return outcomes

    # contract: versions.every_record
    def test_versions_give_the_results_of_the_final_rows(self):
        quarters = {seed: Quarter(seed) for seed in range(SEED, SEED + QUARTERS)}
        finals = play([story(one.final(), seed % 2) for seed, one in quarters.items()])
        shuffles = play([story(one.shuffled(), seed % 2, one.count // 2)
                         for seed, one in quarters.items()])
        for (seed, quarter), final, shuffled in zip(quarters.items(), finals, shuffles):
            repeat = f"Repeat with TALLY_SEED={seed} TALLY_STORIES=1"
            self.assertEqual(final.errors + shuffled.errors, [], repeat)
            self.assertEqual(paid(final.statements), expected_pay(quarter.final(), seed % 2),
                             repeat)
            self.assertEqual(paid(shuffled.statements), paid(final.statements), repeat)
            self.assertEqual(totals_of(shuffled, HISTORY), totals_of(final, HISTORY), repeat)
            signed = {tuple(key.split(":")[2:]): value
                      for (key, name), value in totals_of(final).items()
                      if name == "signed_net" and key.startswith("sales:payee:")
                      and key.endswith(MONTHS)}
            self.assertEqual(signed, expected_signed_net(quarter.final()), repeat)
            self.assertNotIn((f"leads:payee:dan:{DEPARTURE[:7]}", "visits_valid"),
                             totals_of(final), repeat)

    def test_a_visit_and_its_lead_give_the_same_results_in_any_order(self):
        visit = {"customer_key": "c", "visit_id": "v"}
        events = [event("lead.created", "2026-07-01", customer_key="c", lead_id="l",
                        channel_id="web", campaign_id="fair", project_id="tower",
                        partner_id="north"),
                  event("visit.registered", "2026-07-02", channel_id="field", payee_id="ann",
                        lead_id="l", **visit),
                  event("visit.validated", "2026-07-02", **visit)]
        first, *others = self.play_all([story(one) for one in permutations(events)])
        self.assertEqual(paid(first.statements), {("ann", "2026-07", "visit"): 20_00})
        self.assertEqual(first.totals["sales:campaign:fair:2026-07"]["commission"], 20_00)
        self.assertEqual(first.totals["leads:campaign:fair:2026-07"]["leads_visited"], 1)
        for other in others:
            self.assertEqual(totals_of(other), totals_of(first))
            self.assertEqual(paid(other.statements), paid(first.statements))

    def test_a_new_campaign_of_the_lead_moves_the_commission_but_no_pay(self):
        lead = {"customer_key": "c", "lead_id": "l"}
        (outcome,) = self.play_all([story([
            event("lead.created", "2026-07-01", channel_id="web", campaign_id="fair", **lead),
            event("visit.registered", "2026-07-02", channel_id="field", payee_id="ann",
                  partner_id="north", visit_id="v", **lead),
            event("visit.validated", "2026-07-02", customer_key="c", visit_id="v"),
            event("lead.created", "2026-07-01", channel_id="web", campaign_id="spring",
                  as_of=at("2026-08-05"), **lead)], close_after=3)])
        totals = totals_of(outcome)
        self.assertEqual(totals["sales:campaign:spring:2026-07", "commission"], 120_00)
        self.assertNotIn(("sales:campaign:fair:2026-07", "commission"), totals)
        self.assertEqual({one["period"] for one in outcome.statements if one["lines"]}, {"2026-07"})

    def test_each_copy_of_a_moved_visit_is_paid_and_reversed_separately(self):
        def version(key, day, **data):
            return event("visit.registered", "2026-07-02", customer_key=key, visit_id="v",
                         as_of=at(day), **data)

        valid = {"channel_id": "field", "payee_id": "ann", "status": "valid",
                 "arrived_at": at("2026-07-02")}
        events = [version("old", "2026-07-02", **valid), version("new", "2026-07-03", **valid),
                  version("old", "2026-07-03", deleted=True)]
        both, *moved = self.play_all([story(events[:2]), *map(story, permutations(events))])
        self.assertEqual(paid(both.statements), {("ann", "2026-07", "visit"): 40_00})
        for outcome in moved:
            self.assertEqual(paid(outcome.statements), {("ann", "2026-07", "visit"): 20_00})

    def test_two_stored_copies_of_a_contract_and_one_version_count_once(self):
        contract = money("contract.signed", "o", "2026-07-09", 70)
        events = [order("o", "2026-07-01", 100), contract, contract | {"id": "copy"},
                  money("contract.signed", "o", "2026-07-09", 70, milestone_id="k",
                        as_of=at("2026-07-10"))]
        for outcome in self.play_all([story(one) for one in permutations(events)]):
            totals = outcome.totals["sales:company:all:2026-07"]
            self.assertEqual((totals["signed"], totals["signed_amount"]), (1, 70))

    def test_a_deposit_is_not_a_contract_in_any_order(self):
        events = [event("lead.created", "2026-07-01", customer_key="c", lead_id="l",
                        channel_id="web"),
                  order("o", "2026-07-05", 100, customer_key="c", lead_id="l"),
                  money("subscription.made", "o", "2026-07-05", 5),
                  money("payment.collected", "o", "2026-07-05", 5, payment_id="deposit")]
        signed = money("contract.signed", "o", "2026-07-09", 100)
        refund = money("payment.refunded", "o", "2026-07-20", 5, payment_id="deposit",
                       refund_id="r")
        cancelled = event("order.cancelled", "2026-07-20", order_id="o", reason="loan")
        expected = [*((one, (1, 0, 0)) for one in permutations(events)),
                    ([*events, signed], (1, 1, 1)), ([*events, signed, refund], (1, 1, 0)),
                    ([*events, signed, refund, cancelled], (0, 0, 0))]
        outcomes = self.play_all([story(one) for one, _ in expected])
        for (_, steps), outcome in zip(expected, outcomes):
            totals = outcome.totals["leads:company:all:2026-07"]
            self.assertEqual(tuple(totals.get(f"leads_{step}", 0)
                                   for step in ("subscribed", "signed", "paid")), steps)

    def test_a_sale_is_rated_in_the_month_of_its_contract(self):
        (outcome,) = self.play_all([story([
            order("early", "2026-07-28", 2_000_000_00, partner_id="north"),
            money("contract.signed", "early", "2026-08-04", 2_000_000_00),
            order("later", "2026-08-02", 2_000_000_00, partner_id="north"),
            money("contract.signed", "later", "2026-08-09", 2_000_000_00)], tiers=True)])
        self.assertEqual(paid(outcome.statements),
                         {("partner:north", "2026-08", "contracts"): 100_000_00})


if __name__ == "__main__":
    unittest.main()
