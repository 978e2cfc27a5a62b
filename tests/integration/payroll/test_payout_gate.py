#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""An open item that can change a payout stops it until it is corrected, decided or held."""
import json
import subprocess
import threading
from contextlib import contextmanager
from datetime import date, timedelta

from fixtures import ctl
from fixtures.approvals import Approvers, switch
from fixtures.assertions import expect, must_mention
from fixtures.month_end import post
from fixtures.pay_run_sales import settled
from fixtures.pay_runs import Runs, close
from fixtures.payroll_company import company, install, person, plan, sale
from rig import program
from rig.payouts import STOPPED, accepting, accepting_members, stopping, stopping_causes
from rig.stage import Stage, main, must
from rig.workers import tallyctl

RATE = 50000
DIFFERENT, USAGE = 65, 64
YEN = {"kind": "exchange_rate", "currency": "JPY", "rate": "0.0067"}
SELLERS = ("clean", "rate", "refund", "snapshot", "tax", "copy")
TIERS = [{"from_ppm": 0, "rate_ppm": 20000}, {"from_ppm": 1000000, "rate_ppm": 80000}]
RECORDS = [
    *company(payable_from="2026-03"), YEN, plan("sales", 1, RATE),
    *(person(name, 1) for name in SELLERS),
    plan("quota", 2, on="collected", window="month", mode="step_marginal", rows=[{"bands": TIERS}]),
    person("target", 2),
    plan("items", 3, on="units", lines="each", rows=[{"amount": 10_00}]), person("reserving", 3),
    {"kind": "team", "unit_id": "rivals"}, plan("unpaid", 4),
    person("first", 4, team_id="rivals"), person("second", 4, team_id="rivals"),
    {"kind": "contest", "contest_id": "best", "measure": "order_amount", "entrants": "payees",
     "unit_id": "rivals", "period": "month", "prizes": [1000_00], "valid_to": "2026-04-01"}]


def outcome(place, *words, status):
    done = tallyctl(place, *words, "--json", check=False)
    must(done.returncode == status, f"{words}: status {done.returncode}\n{done.stderr}")
    return json.loads(done.stdout)


def refusal(place, *words):
    """Returns the dry run of a payout that is refused in the same way."""
    preview = outcome(place, *words, "--dry-run", status=STOPPED)
    expect(stopping(outcome(place, *words, status=STOPPED)), stopping(preview))
    return preview


def changed(event, **data):
    return event | {"data": event["data"] | data}


def yen_sale(order_id, payee_id, day=ctl.DAY):
    return sale(order_id, payee_id, 1500000, day, currency="JPY", exchange_rate="150")


def send_mistakes(place):
    snapshot = ctl.created("snapshot", "snapshot", 100000_00, as_of="2026-03-02T10:00:00Z",
                           paid=100000_00) | {"time": "2025-06-10T10:00:00Z"}
    copy = ctl.paid("copy", "gateway", 50000_00) | {"source": "/gateway",
                                                    "time": f"{ctl.DAY}T09:00:20Z"}
    ctl.send(place, [
        *sale("clean", "clean", 1000_00), *yen_sale("rate", "rate"),
        *sale("refund", "refund", 100000_00),
        changed(ctl.refunded("refund", "p", "r", 100000_00), currency="EUR"), snapshot,
        *sale("tax", "tax", 119000_00, taxAmount=19000_00),
        ctl.created("copy", "copy", 100000_00), ctl.paid("copy", "shop", 50000_00), copy,
        *sale("target", "target", 100000_00),
        ctl.created("reserved", "reserving", 5000_00), ctl.paid("reserved", "deposit", 100_00),
        ctl.created("lost", "first", 90000_00), ctl.created("kept", "second", 40000_00),
        ctl.event("order.cancelled", "cancel", "lost", 11, reason="withdrawn")])


def check_mistakes_stop_payouts(place, user):
    preview = refusal(place, "period", "close", "2026-03")
    causes = stopping_causes(preview)
    expect([cause.split(":")[0] for cause in causes],
           ["exchange_rate", "ignored_field", "missing_target", "payment_date_assumed",
            "payment_duplicated", "prize_on_lost_sale", "refused"])
    must(all(one["kind"] != "unsigned_order" for one in preview["warnings"]), f"{preview}")
    expect(stopping_causes(refusal(place, "payroll", "run", "a", "--month", "2026-03")),
           [cause for cause in causes if cause != "prize_on_lost_sale"])
    expect({one["item_id"] for one in ctl.answer(place, "items")["items"] if one["blocks"]},
           {one["item_id"] for one in stopping(preview)})
    text = tallyctl(place, "period", "close", "2026-03", check=False).stdout
    must_mention(text, "Cause: exchange_rate", "Payees: rate", "--accept CAUSE", "account hold")
    for path, request in (("closes", {"month": "2026-03"}),
                          ("payruns", {"run_id": "a", "month": "2026-03"})):
        answer = post(user, path, request | {"dry_run": True})
        must_mention(answer["blocked_by"], "exchange_rate")
        problem = post(user, path, request | {"dry_run": False, "digest": answer["digest"]}, 409)
        expect(stopping_causes(problem), stopping_causes(answer))
    expect(ctl.answer(place, "payroll", "runs")["rows"], [])


def correct_mistakes(stage, place):
    target = {"kind": "target", "target_id": "payee:target",
              "rows": [{"measure": "net", "year": 2026, "months": [50000_00] * 12}]}
    tallyctl(place, "publish", "--wait", str(ctl.write(stage, "target.json", [target])))
    ctl.send(place, [
        ctl.event("order.amended", "rate-fix", "rate", 12, exchange_rate="0.0067"),
        ctl.event("order.amended", "tax-fix", "tax", 12, amount=119000_00, currency="CNY",
                  tax_amount=19000_00),
        ctl.refunded("refund", "p", "r", 100000_00) | {"id": "refund-fix"},
        ctl.event("order.voided", "snapshot-fix", "snapshot", 12, reason="history"),
        ctl.event("order.voided", "lost-fix", "lost", 12, reason="withdrawn"),
        ctl.event("payment.voided", "copy-fix", "copy", 12, payment_id="gateway", reason="copy")
        | {"source": "/gateway"}])


def check_corrected_pay(place):
    march = ("period", "close", "2026-03")
    expect(stopping_causes(refusal(place, *march)), ["ignored_field"])
    expect(tallyctl(place, *march, "--accept", "ignored_field", check=False).returncode, USAGE)
    decision = ("items", "accept", "--cause", "ignored_field", "--cause", "exchange_rate")
    expect(len(ctl.answer(place, *decision, "--until", "2026-03", "--reason", "x")["items"]), 1)
    outcome(place, *march, "--dry-run", "--expect-revenue", "1.00", status=DIFFERENT)
    outcome(place, *march, "--dry-run", status=0)
    expect(settled(close(place, "2026-03")),
           {"clean": 50_00, "rate": 502_50, "tax": 5000_00, "copy": 2500_00, "target": 5000_00,
            "second": 1000_00})


def hold(place, action, payee_id):
    tallyctl(place, "account", action, payee_id, "--reason", "disputed")


def check_late_orders_and_holds(place):
    april, may, june = (("period", "close", f"2026-0{month}") for month in (4, 5, 6))
    ctl.send(place, [*yen_sale("late", "rate"), *sale("april", "clean", 2000_00, "2026-04-05")])
    item, = stopping(refusal(place, *april))
    expect((item["kind"], item["month"], item["payees"]),
           ("exchange_rate", "2026-03", [{"payee_id": "rate", "on_hold": False}]))
    hold(place, "hold", "rate")
    expect(settled(close(place, "2026-04")), {"clean": 100_00})
    expect(settled(close(place, "2026-05")), {})
    hold(place, "release", "rate")
    for payout in (june, ("payroll", "run", "b", "--month", "2026-06")):
        expect([one["item_id"] for one in stopping(refusal(place, *payout))], [item["item_id"]])
    ctl.send(place, [ctl.event("order.amended", "late-fix", "late", 12, exchange_rate="0.0067"),
                     ctl.refunded("clean", "unknown", "r", 1000_00)])
    expect(stopping_causes(refusal(place, *june)), ["waiting"])
    must(outcome(place, *june, *accepting("waiting"), status=0)["closed"], "June stays open")
    expect(settled(close(place, "2026-06")), {"rate": 502_50})
    must_mention(tallyctl(place, "audit", "--json").stdout, "Decision: accept, items: 1")
    expect(stopping(outcome(place, "period", "close", "2026-07", "--dry-run", status=0)), [])
    must_mention(tallyctl(place, *may, check=False).stderr, "is closed")


def check_held_target(stage, place):
    """A missing target also outlasts the close that its payee's hold permits."""
    tallyctl(place, "publish", "--wait", str(ctl.write(stage, "new.json", [person("new", 2)])))
    ctl.send(place, sale("new", "new", 1000_00, "2026-07-05"))
    item, = stopping(refusal(place, "period", "close", "2026-07"))
    hold(place, "hold", "new")
    close(place, "2026-07")
    hold(place, "release", "new")
    later, = stopping(refusal(place, "period", "close", "2026-08"))
    expect((later["kind"], later["item_id"]), ("missing_target", item["item_id"]))
    tallyctl(place, "items", "accept", item["item_id"], "--reason", "no quota yet")
    expect(settled(close(place, "2026-08")), {"new": 20_00})


def check_pool_recipients(stage, place):
    pool = [{"kind": "team", "unit_id": "t", "manager_id": "clean", "valid_from": "2026-09-01"},
            {"kind": "pool", "pool_id": "all", "bands": [{"from_ppm": 0, "rate_ppm": 10000}],
             "valid_from": "2026-09-01"}]
    tallyctl(place, "publish", "--wait", str(ctl.write(stage, "pool.json", pool)))
    ctl.send(place, yen_sale("pooled", "rate", "2026-09-05"))
    hold(place, "hold", "rate")
    item, = stopping(refusal(place, "period", "close", "2026-09"))
    expect({one["payee_id"]: one["on_hold"] for one in item["payees"]},
           {"rate": True, "clean": False})


def check_imports(stage):
    """A new status and a deleted row each leave a sale that may not be one."""
    place, fleet = install(stage, [*company(), plan("sales", 1, RATE), person("ann", 1)])
    path = stage.folder / "sales.csv"
    rows = ["1001,2026-03-04,ann,20000.00,2026-03-05,Completed",
            "1002,2026-03-10,ann,60000.00,2026-03-11,Completed",
            "1003,2026-03-16,ann,60000.00,2026-03-16,Reversed by bank"]

    def load(lines, *options):
        path.write_text("\n".join(["Order No,Order Date,Sales Rep,Amount,Paid On,Status", *lines]))
        tallyctl(place, "import", str(path), "--yes", *options)

    with fleet:
        load([*rows[:2], ""], "--answer", "review=yes")
        load([rows[0], rows[2], ""], "--covers", "2026-03")
        close(place, "2026-02")
        causes = stopping_causes(refusal(place, "period", "close", "2026-03"))
        expect([cause.split(":")[1] for cause in causes], ["assumed_answer", "missing_orders"])
        ctl.send(place, [ctl.event("order.voided", f"void-{order_id}", order_id, reason="no sale")
                         | {"time": "2026-03-20T00:00:00Z"} for order_id in ("1002", "1003")])
        expect(settled(close(place, "2026-03")), {"ann": 1000_00})
        # The item lists only a sample of these orders, of which one precedes June.
        days = ["2026-05-20" if number == 1500 else "2026-06-04" for number in range(2000)]
        rows = [f"{2000 + n},{day},ann,10.00,{day},Disputed" for n, day in enumerate(days)]
        load([*rows, ""], "--missing", "keep")
        close(place, "2026-04")
        cause, = stopping_causes(refusal(place, "period", "close", "2026-05"))
        must_mention(cause, "assumed_answer")


def check_import_conflicts(stage):
    """A conflict stops the months before its order only if it involves a date."""
    place, fleet = install(stage, [*company(), plan("sales", 1, RATE), person("ann", 1)])
    path = stage.folder / "conflicts.csv"

    def load(*rows, options=()):
        path.write_text("\n".join(["Order No,Order Date,Sales Rep,Amount", *rows, ""]))
        tallyctl(place, "import", str(path), "--yes", "--missing", "keep", *options)

    def must_stop(month, kind):
        cause = f"/import:{kind}"
        expect(stopping_causes(refusal(place, "period", "close", month)), [cause])
        tallyctl(place, "items", "accept", "--cause", cause, "--reason", "checked")

    def amend(order_id):
        return ctl.event("order.amended", f"fix-{order_id}", order_id, amount=150_00,
                         currency="CNY") | {"time": "2026-06-20T00:00:00Z"}

    with fleet:
        load("a,2026-03-04,ann,100.00", "b,2026-06-04,ann,100.00", "c,2026-06-04,ann,100.00",
             "d,2026-03-05,ann,900.00", options=("--answer", "review=yes"))
        ctl.send(place, [amend("a"), amend("b"),
                         ctl.event("order.redated", "move", "c", ordered_at="2026-06-10T00:00:00Z")
                         | {"time": "2026-06-20T00:00:00Z"}])
        load("a,2026-03-04,ann,120.00")
        close(place, "2026-02")
        must_stop("2026-03", "kept_values")
        load("b,2026-06-04,ann,120.00", "c,2026-03-09,ann,100.00")  # Only c's date differs.
        must_stop("2026-03", "kept_values")
        load("d,2026-06-05,ann,900.00")  # This may be another sale, which replaces March's.
        must_stop("2026-03", "replaced_values")
        close(place, "2026-03")


@contextmanager
def arriving_junk(place):
    stop = threading.Event()

    def send():
        while not stop.wait(0.2):
            ctl.send_odd(place, '{"specversion":"1.0","id":"cut', "junk")

    ctl.send_odd(place, '{"specversion":"1.0","id":"cut', "junk")
    ctl.settle(place)
    sender = threading.Thread(target=send)
    sender.start()
    try:
        yield
    finally:
        stop.set()
        sender.join()


def check_junk(stage):
    """Junk could be a late event of any month, so it also stops the close of an earlier one."""
    today = date.today()
    month, last_month = f"{today:%Y-%m}", f"{today.replace(day=1) - timedelta(1):%Y-%m}"
    place, fleet = install(stage, [*company(), plan("sales", 1, RATE), person("ann", 1)])
    junk = "refused:not_json"
    with fleet, Approvers(stage, place) as users, arriving_junk(place):
        closing = ("period", "close", last_month)
        expect(stopping_causes(outcome(place, *closing, status=STOPPED)), [junk])
        outcome(place, *closing, *accepting(junk), status=0)
        ctl.send(place, [one | {"time": f"{month}-01T00:00:00Z"} for one in sale("a", "ann", 200)])
        run = ("payroll", "run", "a", *accepting(junk))
        expect(stopping_causes(outcome(place, *run[:3], status=STOPPED)), [junk])
        digest = outcome(place, *run, "--dry-run", status=0)["digest"]
        expect(outcome(place, *run, "--confirm", digest, status=0)["amount"], 10)
        ctl.send(place, [one | {"time": f"{month}-01T00:00:00Z"} for one in sale("b", "ann", 400)])
        switch(place, "on")
        expect(stopping_causes(post(users.fay, "proposals", {"run_id": "b"}, 409)), [junk])
        proposal = users.propose(run_id="b", **accepting_members(junk))
        changes = [change["kind"] for row in users.review(proposal)["review"]["rows"]
                   if row["group"] == "items" for change in row["changes"]]
        expect(changes, ["item_accept"])
        expect(users.approve(proposal)["run"]["amount"], 20)
        switch(place, "off")
        check_junk_in_close(stage, place, month, junk)


def check_junk_in_close(stage, place, month, junk):
    next_month = date.today().replace(day=1) + timedelta(32)
    environment = Runs(stage, place).environment(f"{next_month:%Y-%m}-02")

    def run(*words):
        command = [program("tallyctl"), "period", "close", month, "--json", *words]
        return subprocess.run(command, env=environment, text=True, capture_output=True, check=False)

    expect(stopping_causes(json.loads(run().stdout)), [junk])
    digest = json.loads(run(*accepting(junk), "--dry-run").stdout)["digest"]
    done = run(*accepting(junk), "--confirm", digest)
    must(done.returncode == 0 and json.loads(done.stdout)["closed"], done.stderr)


def test():
    with Stage("payout-gate") as stage:
        place, fleet = install(stage, RECORDS)
        with fleet:
            close(place, "2026-02")
            send_mistakes(place)
            with Approvers(stage, place) as users:
                check_mistakes_stop_payouts(place, users.fay)
            correct_mistakes(stage, place)
            check_corrected_pay(place)
            check_late_orders_and_holds(place)
            check_held_target(stage, place)
            check_pool_recipients(stage, place)
        check_imports(stage)
        check_import_conflicts(stage)
        check_junk(stage)


if __name__ == "__main__":
    main(test)
