# SPDX-License-Identifier: Apache-2.0
"""The last month is closed, and everybody gets a statement. All of them must be as the books say.

One of them is followed: somebody who changed teams in mid-month and shares the first place of a
contest. After the close one of her customers gets money back, and a visit that was forgotten is
paid: both are on her next statement.
"""
from __future__ import annotations

import json
from collections import Counter
from datetime import datetime, timedelta
from typing import Any

import customers
from books import Books
from company import WALL
from incentives import CONTESTS, PRIZES
from market import Market
from names import localized
from report import heading, last_months, yuan
from rig import kafka
from rig.workers import tallyctl
from schemes import COLLECTED, Schemes

PAYEE, NAME, LEVEL = "p900", localized("Lucy Lin", "\u6797\u6653"), 2
TEAMS = ("shanghai-1", "hangzhou-1")
MOVE_DAY = 16
SALES = ((9, 4_680_000), (23, 7_350_000))  # day of the month, amount: one in each team
FORGOTTEN, REASON = 2_000, "Missing visit on the 12th"
AMOUNTS: list[int] = PRIZES["prizes"]


def shared_prizes(scores: dict[str, int]) -> Counter[str]:
    """Equals share the prizes of the places that they fill; odd fen go to the lower ids."""
    won: Counter[str] = Counter()
    place = 0
    for score in sorted(set(scores.values()), reverse=True):
        equals = sorted(payee_id for payee_id, own in scores.items() if own == score > 0)
        whole, odd = divmod(sum(AMOUNTS[place:place + len(equals)]), max(1, len(equals)))
        won.update({payee_id: whole + (i < odd) for i, payee_id in enumerate(equals)})
        place += len(equals)
    return +won


def statement_differences(found: dict[str, int], *earnings: dict[str, int]) -> list[str]:
    """Compares each payee's payable amount with the sum of the expected earnings."""
    wanted: Counter[str] = Counter()
    for part in earnings:
        wanted.update(part)  # Adding counters would drop payees whose refunds exceed their pay.
    return [f"statement of {payee_id}: {found.get(payee_id)}, not {wanted[payee_id]}"
            for payee_id in sorted(found.keys() | wanted.keys())
            if found.get(payee_id, 0) != wanted[payee_id]]


class Payday:
    def __init__(self, market: Market, books: Books, leads: Books) -> None:
        self.market, self.place = market, market.place
        self.first_day = last_months(2)[0].replace(hour=12, minute=0, second=0, microsecond=0)
        self.month, self.now = f"{self.first_day:%Y-%m}", f"{datetime.now(WALL):%Y-%m}"
        self.pay = {key.split(":")[1]: figures["payable"] for key, figures in books.figures.items()
                    if key.startswith("pay:") and key.endswith(self.month)}
        self.visits = dict(leads.scores[f"board:visits_valid:company:all:{self.month}"])
        self.collected = dict(books.scores[f"board:collected:company:all:{self.month}"])
        self.orders = [market.new_id("D") for _ in SALES]
        self.problems: list[str] = []
        self.schemes = Schemes(market, self.first_day)
        self.said = ""
        self.statement_count = 0

    def day(self, number: int) -> datetime:
        return self.first_day + timedelta(days=number - 1)

    def expect(self, what: str, found: object, wanted: object) -> None:
        if found != wanted:
            self.problems.append(f"{what}: {found}, not {wanted}")

    # ---- what happens ------------------------------------------------------------------------

    def happen(self) -> None:
        self.hire()
        for order_id, (day, amount) in zip(self.orders, SALES):
            self.sell(order_id, self.day(day), amount)
        self.visits[PAYEE] = max(self.visits.values(), default=1)
        for number in range(self.visits[PAYEE]):
            self.bring(self.day(1 + number % 28))
        self.schemes.happen()
        self.market.settle()
        self.said = tallyctl(self.place, "period", "close", self.month,
                             "--accept", "refused", "--accept", "payment_duplicated",
                             "--accept", "waiting",
                             "--reason", "The demo sends invalid events on purpose",
                             timeout_s=330).stdout
        order_id, (_, amount) = self.orders[1], SALES[1]
        self.market.send("orders", "payment.refunded", order_id, order_id=order_id,
                         payment_id=f"{order_id}-p", refund_id=f"{order_id}-r", amount=amount,
                         currency=customers.CURRENCY)
        tallyctl(self.place, "adjust", PAYEE, yuan(FORGOTTEN), "--reason", REASON)

    def hire(self) -> None:
        person: dict[str, Any] = {"kind": "person", "payee_id": PAYEE, "name": NAME, "level": LEVEL}
        moved = f"{self.day(MOVE_DAY):%Y-%m-%d}"
        records = [{**person, "team_id": TEAMS[0], "valid_to": moved},
                   {**person, "team_id": TEAMS[1], "valid_from": moved}]
        self.market.company.people[PAYEE] = records
        self.market.publish(records)

    def sell(self, order_id: str, day: datetime, amount: int) -> None:
        money: dict[str, Any] = {"amount": amount, "currency": customers.CURRENCY}
        for kind, data in (
                ("order.created", {"channel_id": "store", **money,
                                   "splits": [{"payee_id": PAYEE, "weight": 1}]}),
                ("contract.signed", money),
                ("payment.collected", {"payment_id": f"{order_id}-p", **money})):
            self.market.send_late(day, "orders", kind, order_id, order_id=order_id, **data)

    def bring(self, day: datetime) -> None:
        customer = self.market.new_id("k")
        visit: dict[str, Any] = {"customer_key": customer, "visit_id": f"{customer}-v"}
        self.market.send_late(day, "leads", "visit.registered", customer, **visit,
                              channel_id="store", payee_id=PAYEE)
        for step in ("visit.arrived", "visit.validated"):
            self.market.send_late(day, "leads", step, customer, **visit)

    # ---- what came of it ---------------------------------------------------------------------

    def commissions(self) -> list[int]:
        """Of each sale, by hand."""
        rates = [self.market.company.rate_ppm(PAYEE, f"{self.day(day):%Y-%m-%d}")
                 for day, _ in SALES]
        return [round(amount * rate / 1_000_000) for (_, amount), rate in zip(SALES, rates)]

    def prizes(self) -> Counter[str]:
        collected = {**self.collected, **COLLECTED, PAYEE: sum(amount for _, amount in SALES)}
        return shared_prizes(self.visits) + shared_prizes(collected)

    def compare_statements(self) -> int:
        found = {}
        for record in kafka.read(self.place.brokers, self.place.topic("statements")):
            event = json.loads(record.value or b"{}")
            if event["type"] == "statement.issued":
                found[event["data"]["payee_id"]] = event["data"]["payable"]
        self.problems += statement_differences(found, self.pay, {PAYEE: sum(self.commissions())},
                                               self.prizes(), self.schemes.earned())
        return len(found)

    def compare_teams(self) -> None:
        """Each sale counts for the team of its day."""
        for team_id, (_, amount) in zip(TEAMS, SALES):
            key = f"{self.place.redis_prefix}board:collected:team:{team_id}:{self.month}"
            score = self.market.redis.command("ZSCORE", key, PAYEE)
            self.expect(f"{PAYEE} in {team_id}", int(score or 0), amount)

    def compare_next(self) -> None:
        said = json.loads(tallyctl(self.place, "statement", PAYEE, self.now, "--json").stdout)
        lines = {(line["component_id"], line["earned_period"]): line["amount"]
                 for line in said["statement"]["lines"]}
        self.expect(f"{PAYEE} in {self.now}", lines, {
            ("base", self.month): -self.commissions()[1], ("adjustment", self.now): FORGOTTEN})

    def tell(self) -> list[str]:
        """Prints it; returns what is not as it should be."""
        heading(f"Closing {self.first_day:%B %Y}")
        self.statement_count = self.compare_statements()
        self.compare_teams()
        self.compare_next()
        teams = [self.market.company.teams[team_id] for team_id in TEAMS]
        print(self.said, end="")
        print(f"  {self.statement_count} statements: {len(self.problems)} differences")
        print(f"{NAME} moved from {teams[0]} to {teams[1]} on the {MOVE_DAY}th, and shares "
              f"first place in {CONTESTS[0]['contest_id']}:")
        print(tallyctl(self.place, "statement", PAYEE, self.month).stdout, end="")
        print("Her next statement includes a refund and an adjustment:")
        print(tallyctl(self.place, "statement", PAYEE, self.now).stdout, end="")
        return self.problems + self.schemes.tell(self.prizes())
