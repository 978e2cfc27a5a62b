#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A month is closed: statements, payroll and adjustments, with real workers, broker and Redis.

The command is broken off at random moments and run again; late refunds go to the next month; verify
makes the same statements from the logs.
"""
from __future__ import annotations

import json
import random
import signal
import subprocess
import time

from fixtures import ctl, workbook
from rig import Place, kafka, program
from rig.payouts import accepting, previewed, stopping_causes
from rig.redis import Redis
from rig.stage import Stage, main, must, seed
from rig.workers import Fleet, tallyctl

USAGE, DATA, NOT_FOUND, TRY_AGAIN, REFUSED = 64, 65, 66, 75, 77
FEBRUARY, MARCH, APRIL = "2026-02", "2026-03", "2026-04"
ACCEPTED = accepting("no_taker", "refused:payee_unknown", "waiting")
PLAN = {
    "kind": "plan", "plan_id": "steps", "version": 1, "rows": [{"level": 2, "rate_ppm": 0}],
    "components": [{
        "component_id": "personal", "on": "collected", "window": "month", "mode": "step_marginal",
        "rows": [{"bands": [{"from": 0, "rate_ppm": 10000}, {"from": 100000, "rate_ppm": 20000}]}],
    }],
    "examples": [{"name": "two bands", "level": 2, "events": [
        {"on": "collected", "amount": 150000, "pays": 2000}]}],
}
OTHER = {"kind": "plan", "plan_id": "other", "version": 1, "rows": [{"level": 7, "rate_ppm": 1}]}
PEOPLE = [
    {**ctl.PEOPLE[0], "boards": {"measures": ["collected"], "periods": ["month"]}},
    {"kind": "contest", "contest_id": "best", "measure": "collected", "entrants": "payees",
     "period": "month", "prizes": [1000]},
    {"kind": "contest", "contest_id": "team", "measure": "collected", "entrants": "teams",
     "period": "month", "prizes": [350000]},
    {"kind": "person", "payee_id": "p-1", "team_id": "t-1", "level": 1,
     "name": "Ann, \"the\" first"},
    {"kind": "person", "payee_id": "p-2", "team_id": "t-1", "level": 2, "name": "=Bo"},
    {"kind": "person", "payee_id": "p-3", "team_id": "t-1", "level": 1, "name": "\u8521"},
    PLAN,
]


def statements(place: Place) -> dict[tuple[str, str], dict]:
    found = {}
    for record in kafka.read(place.brokers, place.topic("statements")):
        event = json.loads(record.value)
        if event["type"] != "statement.issued":
            continue
        data = event["data"]
        must((record.key, data["period"]) not in found, f"issued twice: {data}")
        found[record.key, data["period"]] = data
    return found


def must_refuse(place: Place, status: int, said: str, *words: str) -> None:
    done = tallyctl(place, *words, check=False)
    must(done.returncode == status and said in done.stderr,
         f"{words}: {done.returncode} {done.stdout}{done.stderr}")


def must_know_what_is_missing(place: Place) -> None:
    """Closed, but interrupted before all statements were issued."""
    closed = ctl.answer(place, "period", "list")["closed"]
    if closed and "statements" not in closed[0]:
        must_refuse(place, TRY_AGAIN, "run tallyctl period close", "payroll", MARCH)
        must_refuse(place, REFUSED, "run tallyctl period close", "period", "close", APRIL)
        must_refuse(place, REFUSED, "did not finish", "account", "hold", "p-1", "--reason", "x")


# contract: plans.close
def must_say_what_is_lacking(place: Place) -> None:
    """Refused, waiting, or without a taker: with its money, and before anything is closed."""
    foreseen = previewed(place, "period", "close", MARCH)
    must(stopping_causes(foreseen) == ["no_taker", "refused:payee_unknown", "waiting"],
         f"{foreseen}")
    must([foreseen[name] for name in ("closed", "statements", "settled")] == [False, 3, 6800],
         f"{foreseen}")
    must([(one["state"], one.get("amount")) for one in foreseen["lacking"]] ==
         [("refused", 700000), ("no_taker", 350000), ("waiting", 500)],
         f"{foreseen}")
    must_refuse(place, REFUSED, "not closed", "payroll", MARCH)
    must("--until" not in tallyctl(place, "items").stdout, "the hint outlasts the first close")


def must_begin_with_what_is_lacking(place: Place) -> None:
    """The close has accepted the waiting payment, but a waiting cancellation only warns."""
    ctl.send(place, [ctl.event("order.cancelled", "o-8-cancelled", "o-8", reason="withdrawn")])
    said = tallyctl(place, "period", "close", MARCH).stdout.splitlines()
    must("was closed before" in said[-1] and len(said) == 3, f"{said}")
    must(said[0] == "not in the statements of 2026-03:", f"{said}")
    must("order.cancelled of o-8 waits for order.created" in said[1], f"{said}")
    ctl.send_odd(place, "no event", "\x1b[2J")
    ctl.settle(place)
    listed = tallyctl(place, "items").stdout
    must("event of \\x1b[2J was refused: " in listed, listed)
    tallyctl(place, "items", "accept", "--cause", "refused:not_json", "--reason", "a test")


def break_off(place: Place, draw: random.Random) -> int:
    """Closes March, killed some times; how often."""
    killed = 0
    while True:
        closing = subprocess.Popen([program("tallyctl"), "period", "close", MARCH, *ACCEPTED],
                                   env=place.environment(), stdout=subprocess.PIPE,
                                   stderr=subprocess.PIPE, text=True)
        try:
            said = closing.communicate(timeout=draw.uniform(0.1, 3) if killed < 3 else None)
        except subprocess.TimeoutExpired:
            closing.send_signal(signal.SIGKILL)
            closing.communicate()
            killed += 1
            time.sleep(0.2)
            must_know_what_is_missing(place)
            continue
        must(closing.returncode == 0, f"{said}")
        must("3 statements, CNY 68.00 to pay out, 0.00 carried forward" in said[0], f"{said}")
        return killed


# contract: plans.adjustments
def must_adjust_a_month(place: Place) -> None:
    """For a month that is over, but not closed."""
    words = ("adjust", "p-3", "--reason", "a visit")
    must_refuse(place, REFUSED, "2026-02 is closed", *words, "9.00", "--month", FEBRUARY)
    must_refuse(place, REFUSED, "2099-01 has not begun", *words, "9.00", "--month", "2099-01")
    found = ctl.answer(place, *words, "9.00", "--month", MARCH, "--wait")
    must(found["posted_period"] == MARCH, f"{found}")
    said = tallyctl(place, *words, "--month", MARCH, "--wait", "--", "-9.00").stdout
    must("-9.00 is on the statement of 2026-03" in said, said)


# contract: plans.adjustments
def must_adjust_once(place: Place) -> None:
    """With an id of one's own a command can be repeated at any time."""
    words = ("adjust", "p-3", "1.00", "--reason", "found", "--id", "dispute 7")
    must("sent as adjustment dispute 7" in tallyctl(place, *words).stdout, "?")
    ctl.settle(place)
    must("was posted before" in tallyctl(place, *words).stdout, "sent again")
    must_refuse(place, REFUSED, "dispute 7 already exists with the amount 1.00: found",
                "adjust", "p-3", "2.00", "--reason", "found", "--id", "dispute 7")
    own = ctl.answer(place, "explain", f"pay:p-1:{MARCH}")["lines"][0]["commission_id"]
    disputed = ("adjust", "--reason", "found in error", "--commission", own)
    must_refuse(place, NOT_FOUND, "p-3 has no commission", *disputed, "p-3", "--", "-1.00")
    tallyctl(place, "adjust", "--reason", "found in error", "p-3", "--", "-1.00")
    tallyctl(place, *disputed, "p-1", "--", "-1.00")
    tallyctl(place, *disputed, "p-1", "--id", "back", "1.00")
    ctl.settle(place)


def must_miss_none(place: Place) -> None:
    """A payroll that lacks a statement would look whole."""
    key, meta = f"{place.redis_prefix}statement:p-1:{MARCH}", f"{place.redis_prefix}meta:credits:0"
    with Redis(place.redis_url) as redis:
        kept = redis.command("GET", key)
        redis.command("DEL", key)
        must_refuse(place, TRY_AGAIN, "Redis has 2 of 3 statements", "payroll", MARCH)
        must_refuse(place, TRY_AGAIN, "Redis has 2 of 3 statements", "statement", "p-1", MARCH)
        redis.command("SET", key, kept)
        redis.command("HSET", meta, "rebuilding", "1")
        must_refuse(place, TRY_AGAIN, "not complete", "payroll", MARCH)
        must_refuse(place, TRY_AGAIN, "not complete", "period", "close", MARCH, "--timeout", "1")
        for partition in range(ctl.PARTITIONS):
            redis.command("HSET", meta[:-1] + str(partition), "rebuilding", "1")
        must_refuse(place, TRY_AGAIN, "not complete in Redis", "statement", "p-3", MARCH)
        for partition in range(ctl.PARTITIONS):
            redis.command("HSET", meta[:-1] + str(partition), "rebuilding", "0")


def close_while_publishing(stage: Stage, place: Place, fleet: Fleet) -> None:
    """Of a contest that is published while its month is being closed no prize is lost."""
    late = {**PEOPLE[1], "contest_id": "late", "prizes": [700], "valid_from": "2026-04-01"}
    workers = [worker for worker in fleet.members if worker.name == "scoreboard"]
    for worker in workers:
        worker.signal(signal.SIGSTOP)
    with subprocess.Popen([program("tallyctl"), "period", "close", APRIL, *ACCEPTED],
                          env=place.environment(), stdout=subprocess.DEVNULL) as closing:
        time.sleep(1.5)
        tallyctl(place, "publish", str(ctl.write(stage, "late.json", [late])))
        for worker in workers:
            worker.signal(signal.SIGCONT)
        must(closing.wait(120) == 0, "April is not closed")
    lines = ctl.answer(place, "statement", "p-2", APRIL)["statement"]["lines"]
    must([(line["component_id"], line["amount"]) for line in lines] ==
         [("best", 1000), ("late", 700), ("personal", 500)], f"{lines}")


def must_close_nothing(place: Place) -> None:
    """Nobody earned anything: there is no statement, and none is missing."""
    must("add --until MONTH" in tallyctl(place, "items").stdout, "the list looks complete")
    said = tallyctl(place, "period", "close", FEBRUARY).stdout
    must("0 statements" in said, said)
    said = tallyctl(place, "payroll", FEBRUARY).stdout
    must(len(said.splitlines()) == 1, said)


# contract: plans.close
def must_close(stage: Stage, place: Place) -> None:
    draw = random.Random(seed())
    must_close_nothing(place)
    must_refuse(place, REFUSED, "not closed", "payroll", MARCH)
    month = time.strftime("%Y-%m", time.gmtime())
    said = tallyctl(place, "adjust", "p-3", "8.00", "--reason", "missed in February",
                    "--wait").stdout
    must(f"8.00 is on the statement of {month}" in said, said)
    must_adjust_a_month(place)
    must_adjust_once(place)
    must_say_what_is_lacking(place)
    killed = break_off(place, draw)
    must(set(statements(place)) == {("p-1", MARCH), ("p-2", MARCH), ("p-4", MARCH)},
         f"{statements(place)}")
    must(ctl.answer(place, "period", "list")["closed"][0]["statements"] == 3, "not listed")
    must_begin_with_what_is_lacking(place)
    must_refuse(place, REFUSED, "is closed", "period", "close", MARCH, "--dry-run")
    must_refuse(place, REFUSED, "next month to close is 2026-04", "period", "close", "2026-06")
    must_refuse(place, REFUSED, "is closed", "period", "close", FEBRUARY)
    must_refuse(place, USAGE, "not a month", "period", "close", "March")
    must_refuse(place, REFUSED, "2026-01 has no statements", "payroll", "2026-01")
    stage.say(f"closed after {killed} kills")


# contract: plans.payroll
def must_pay(stage: Stage, place: Place) -> None:
    lines = tallyctl(place, "payroll", MARCH).stdout.splitlines()
    must(lines == [
        "\ufeffpayee_id,name,period,currency,payable,brought,settled,carried",
        'p-1,"Ann, ""the"" first",2026-03,CNY,20.00,0.00,20.00,0.00',
        "p-2,'=Bo,2026-03,CNY,30.00,0.00,30.00,0.00",
        "p-4,,2026-03,CNY,18.00,0.00,18.00,0.00"], f"{lines}")
    file = stage.folder / "payroll.xlsx"
    said = tallyctl(place, "payroll", MARCH, "--xlsx", str(file)).stdout
    must("3 statements, CNY 68.00 to pay" in said, said)
    sheets = workbook.read(file)
    must(sheets[MARCH] == [
        ["payee", "name", "team", "month", "currency", "to pay", "commission on own sales",
         "best", "personal", "total", "brought forward", "carried forward"],
        ["p-1", 'Ann, "the" first', "t-1", MARCH, "CNY", 20, 20, 0, 0, 20, 0, 0],
        ["p-2", "=Bo", "t-1", MARCH, "CNY", 30, 0, 10, 20, 30, 0, 0],
        ["p-4", None, "t-1", MARCH, "CNY", 18, 18, 0, 0, 18, 0, 0],
        ["total", None, None, None, None, 68, 38, 10, 20, 68, 0, 0]], f"{sheets[MARCH]}")
    must(sheets["lines"][2] == ["p-2", "=Bo", "best", MARCH, 10], f"{sheets['lines']}")


def must_state(stage: Stage, place: Place) -> None:
    file = stage.folder / "statement.xlsx"
    tallyctl(place, "statement", "p-2", MARCH, "--xlsx", str(file))
    rows = workbook.read(file)[MARCH]
    must([row[:6] for row in rows] == [
        ["payee", "name", "for", "earned in", "amount", "currency"],
        ["p-2", "=Bo", "best, place 1", MARCH, 10, "CNY"],
        ["p-2", "=Bo", "personal, 2026-03: 1,500.00", MARCH, 20, "CNY"],
        ["p-2", "=Bo", "total", None, 30, "CNY"],
        ["p-2", "=Bo", "paid out", None, 30, "CNY"]], f"{rows}")
    must(rows[2][6] == "1 % of 1,000.00 = 10.00 (from 0.00); 2 % of 500.00 = 10.00 (from 1,000.00)",
         f"{rows}")


# contract: plans.close
def must_carry(stage: Stage, place: Place, fleet: Fleet) -> None:
    """What is refunded afterwards is taken off the next month; its own stays as it was."""
    ctl.send(place, [ctl.refunded("o-1", "y", "r", 50000)] + [
        {**one, "time": "2026-04-05T09:00:00Z"}
        for one in (ctl.created("o-5", "p-2", 50000), ctl.paid("o-5", "y", 50000))])
    tallyctl(place, "lag", "--wait")
    said = tallyctl(place, "statement", "p-1", MARCH).stdout
    must("20.00" in said and "not closed" not in said, said)
    close_while_publishing(stage, place, fleet)
    april = ctl.answer(place, "statement", "p-1", APRIL)["statement"]
    must(april["lines"] == [{"component_id": "base", "earned_period": MARCH, "amount": -1000}] and
         april["carried"] == -1000 and april["settled"] == 0, f"{april}")
    said = tallyctl(place, "statement", "p-1", APRIL).stdout
    must("carried forward to the next statement" in said, said)


def must_refuse_plans(stage: Stage, place: Place) -> None:
    gone = {"kind": "plan", "plan_id": "steps", "withdrawn": True}
    for status, said, records in (
            (DATA, "a withdrawn plan pays nobody", [gone]),
            (NOT_FOUND, "no published plan other", [OTHER]),
            (DATA, "appears twice", [{**PLAN, "version": 2, "valid_from": "2026-04-01"},
                                   {**PLAN, "version": 3, "valid_from": "2099-01-01"}]),
            (DATA, "there is no plan", [PEOPLE[2]])):
        must_refuse(place, status, said, "what-if", str(ctl.write(stage, "bad.json", records)),
                    "--month", MARCH)


def must_explain(place: Place) -> None:
    """A month's total decides what a payment earns; a bonus is no order's."""
    lines = ctl.answer(place, "explain", f"pay:p-2:{MARCH}")["lines"]
    said = tallyctl(place, "explain", lines[0]["commission_id"]).stdout
    must("personal: 20.00 CNY for p-2" in said and "1,500.00 counted" in said, said)
    month = time.strftime("%Y-%m")
    bonus = next(one for one in ctl.answer(place, "explain", f"pay:p-3:{month}")["bonuses"]
                 if one["amount"] == 800)
    said = tallyctl(place, "explain", bonus["bonus_id"]).stdout
    must("adjustment: 8.00 CNY for p-3" in said and "missed in February" in said, said)


# contract: plans.what_if
def must_compare(stage: Stage, place: Place) -> None:
    """Every version of the plan is replaced; nobody else's pay changes."""
    other = {**PLAN, "version": 2, "components": [
        {**PLAN["components"][0], "cap": 1500}], "examples": []}
    del other["examples"]
    found = ctl.answer(place, "what-if", str(ctl.write(stage, "other.json", [other])), "--month",
                       MARCH)["payees"]
    rows = [[one.get(name) for name in ("payee_id", "name", "now", "then", "difference",
                                        "paid_now", "paid_then")] for one in found]
    must(rows == [["p-1", 'Ann, "the" first', 1000, 1000, 0, 2000, 2000],
                  ["p-2", "=Bo", 3000, 2500, -500, 3000, 2500],
                  ["p-3", "\u8521", 0, 0, 0, 0, 0],
                  ["p-4", None, 1800, 1800, 0, 1800, 1800]], f"{rows}")
    found = ctl.answer(place, "what-if", str(stage.folder / "other.json"), "--year", MARCH[:4])
    year = next(one for one in found["payees"] if one["payee_id"] == "p-2")
    must([year[name] for name in ("now", "then", "paid_now", "paid_then")] ==
         [5200, 4700, 5200, 4700], f"April pays as before: {year}")
    must_refuse(place, USAGE, "write a year such as 2026", "what-if", "x", "--year", MARCH)


SELLING = [
    {"kind": "partner", "partner_id": "d-1", "name": "Reseller one", "level": 1},
    {"kind": "plan", "plan_id": "resellers", "version": 1, "for": "partners",
     "rows": [{"level": 1, "rate_ppm": 50000}], "components": [{
         "component_id": "rebate", "on": "collected", "window": "quarter",
         "rows": [{"rate_ppm": 10000}]}]},
    {"kind": "person", "payee_id": "p-5", "team_id": "t-1", "level": 9, "name": "Cy"},
    {"kind": "plan", "plan_id": "promoters", "version": 1, "rows": [{"level": 9, "rate_ppm": 0}],
     "components": [{"component_id": "brought", "on": "units", "lines": "first", "role": "promoter",
                     "rows": [{"amount": 5000}]}]},
    {"kind": "draw", "payee_id": "p-5", "amount": 8000, "recoverable": True,
     "valid_from": "2026-06-01"},
]


# contract: plans.partners, plans.roles, plans.draws, plans.quarters
def must_pay_everybody(stage: Stage, place: Place) -> None:
    """Who brought the buyer, and a reseller with a quarterly rebate; statements say why."""
    tallyctl(place, "publish", str(ctl.write(stage, "selling.json", SELLING)), "--wait")
    ctl.send(place, [{**one, "time": "2026-06-05T09:00:00Z"} for one in (
        ctl.created("o-20", "p-1", 100000, partner_id="d-1",
                    overlays=[{"payee_id": "p-5", "role": "promoter"}]),
        ctl.event("contract.signed", "o-20-signed", "o-20", amount=100000, currency="CNY"),
        ctl.paid("o-20", "y", 100000))])
    for month in ("2026-05", "2026-06"):
        tallyctl(place, "period", "close", month, *ACCEPTED)
    said = tallyctl(place, "payroll", "2026-06", "--partners").stdout.splitlines()
    must(said[1:] == ["partner:d-1,Reseller one,2026-06,CNY,60.00,0.00,60.00,0.00"], f"{said}")
    said = tallyctl(place, "payroll", "2026-06").stdout.splitlines()
    must(said[0].endswith(",carried,draw") and
         "p-5,Cy,2026-06,CNY,50.00,0.00,80.00,-30.00,30.00" in said, f"{said}")
    said = tallyctl(place, "statement", "partner:d-1", "2026-06").stdout
    must("10.00  rebate, 2026-Q2: 1 % of 1,000.00\n" in said, said)
    said = tallyctl(place, "statement", "p-5", "2026-06").stdout
    must("30.00  draw, to be paid back\n" in said, said)


def test() -> None:
    with Stage("period") as stage:
        place = ctl.prepare(stage)
        with Fleet(place, stage.logs, settings=ctl.SOON) as fleet:
            tallyctl(place, "publish", str(ctl.write(stage, "plans.json", PEOPLE)), "--wait")
            ctl.publish_person(stage, place, "p-4")
            ctl.send(place, [
                one for order, payee, amount in (("o-1", "p-1", 100000), ("o-2", "p-2", 150000),
                                                 ("o-3", "p-4", 90000))
                for one in (ctl.created(order, payee, amount), ctl.paid(order, "y", amount))] + [
                    ctl.created("o-7", "p-9", 700000), ctl.paid("o-8", "y", 500)])
            fleet.settle()
            must_close(stage, place)
            must_pay(stage, place)
            must_state(stage, place)
            must("closed without a statement" in tallyctl(place, "statement", "p-3", MARCH).stdout,
                 "nothing was earned, but the month is called open")
            must_miss_none(place)
            must_carry(stage, place, fleet)
            must_compare(stage, place)
            must_refuse_plans(stage, place)
            must_explain(place)
            must_pay_everybody(stage, place)
            done = tallyctl(place, "verify", check=False)
            must(done.returncode == 0, done.stdout + done.stderr)


if __name__ == "__main__":
    main(test)
