#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Pairs and areas equal an independent calculation, and pay events add up to each scope's pay.

TALLY_SEED selects the first company, and TALLY_STORIES the number of companies.
"""
import json
import os
import unittest
from itertools import batched
from random import Random, randrange

import developer_quarter
import regional_sales as model
import regional_transfers
from story_runner import EVENT_TOPICS, Step, play, publish

FIRST = int(os.environ.get("TALLY_SEED") or randrange(10**9))
SEEDS = range(FIRST, FIRST + int(os.environ.get("TALLY_STORIES") or 30))
LOSES_SELLERS = 292211198  # An order loses its sellers after its area has moved.
ACTIONS = {topic: action for action, topic in EVENT_TOPICS.items()}


def step_of(event):
    cost_id = event["data"].get("cost_id")
    topic, key = ("campaigns", cost_id) if cost_id else developer_quarter.route_of(event)
    return Step(ACTIONS[topic], key, json.dumps(event))


def transfer_stories(seed):
    """The first story learns of each transfer at a random moment, and the second beforehand.

    The third is like the first, but applies no transfer to earlier events.
    """
    random, records = Random(seed), model.company()
    if seed % 2:  # Visits earn nothing.
        for plan in records[-2:]:
            del plan["components"]
    events = model.Sales(seed, 3, costs=True).shuffled() + regional_transfers.events(random, 6)
    steps = [step_of(event) for event in events]
    transfers = [publish(regional_transfers.transfer(random)) for _ in range(6)]
    late = list(steps)
    places = sorted(random.choices(range(len(steps) + 1), k=len(transfers) - 1)) + [len(steps)]
    for place, transfer in reversed(list(zip(places, transfers))):
        late[place:place] = [transfer, Step("apply")]
    flush = Step("retry")  # Nothing was rejected, so this only lets the workers finish.
    unapplied = [flush if step.action == "apply" else step for step in late]
    return [[publish(*records), *one] for one in (late, [*transfers, *steps, flush], unapplied)]


def story(records, events):
    """The first month is closed while its corrections are still arriving."""
    steps = [step_of(event) for event in events]
    steps.insert(len(steps) // 2, Step("close", model.MONTHS[0]))
    return [publish(*records), *steps, Step("close", model.MONTHS[1])]


class Breakdowns(unittest.TestCase):
    maxDiff = None

    def check_sums(self, outcome, seed):
        repeat = f"Repeat with TALLY_SEED={seed} TALLY_STORIES=1"
        self.assertEqual(outcome.errors, [], repeat)
        self.assertEqual(model.ledger(outcome.postings), model.commissions(outcome.totals), repeat)

    def check_ledger(self, outcome, seed):
        self.check_sums(outcome, seed)
        ids = [one.get("commission_id") or one.get("bonus_id") or one["reallocation_id"]
               for one in outcome.postings]
        self.assertEqual(len(ids), len(set(ids)), seed)

    # contract: breakdowns.pairs, breakdowns.area, breakdowns.pay_events
    def test_corrected_records_count_in_their_final_scopes(self):
        companies = [model.Sales(seed, 6, costs=True) for seed in SEEDS]
        outcomes = play([story(model.company(), one.shuffled()) for one in companies],
                        postings=True)
        for seed, sales, outcome in zip(SEEDS, companies, outcomes):
            self.check_ledger(outcome, seed)
            self.assertEqual(dict(model.stored(outcome.totals)), dict(sales.expected()), seed)

    # contract: breakdowns.transfers
    def test_backdated_transfers_give_the_totals_of_transfers_that_were_known(self):
        seeds = [*SEEDS, LOSES_SELLERS]
        outcomes = play([one for seed in seeds for one in transfer_stories(seed)], postings=True)
        for seed, (late, known, unapplied) in zip(seeds, batched(outcomes, 3, strict=True)):
            self.check_sums(late, seed)  # In a story, all recalculations have one event ID.
            self.check_ledger(known, seed)
            found, expected = (regional_transfers.unit_totals(one.totals) for one in (late, known))
            self.assertEqual(sorted(found.items() ^ expected.items()), [], seed)
            self.assertEqual(regional_transfers.history(late.totals),
                             regional_transfers.history(unapplied.totals), seed)
            self.assertEqual([(key, fields) for key, fields in late.totals.items()
                              if key.startswith("leads:") and min(map(int, fields.values())) < 0],
                             [], seed)

    def test_the_pay_of_visits_and_activities_follows_their_scopes(self):
        stories = []
        for seed in SEEDS:
            company, *records = developer_quarter.company(seed % 2)
            company["breakdowns"] = [{"kinds": pair} for pair in model.PAIRS]
            stories.append(story([company, *records], developer_quarter.Quarter(seed).shuffled()))
        for seed, outcome in zip(SEEDS, play(stories, postings=True)):
            self.check_ledger(outcome, seed)


if __name__ == "__main__":
    unittest.main()
