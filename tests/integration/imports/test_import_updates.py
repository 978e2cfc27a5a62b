#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Files that add to earlier imports raise no doubt, but a complete export reveals a deletion."""
import re
from collections import Counter
from datetime import date, timedelta
from random import Random

from fixtures import ctl
from fixtures.imports import asks, run_scenarios, section, table
from rig.stage import main, must, seed

ORDERS = "order_id,time,payee_id,amount,paid_at"
SALES = "Order No,Order Date,Sales Rep,Amount,Paid On"


def must_have_no_doubt(im, result):
    items = ctl.answer(im.place, "items")["items"]
    must(not re.search("lack|review", result["stderr"]) and not items,
         f"{result['stderr']} {items}")


def must_lack(result, *order_ids):
    found = [*(one["order_id"] for one in result["missing_orders"]),
             *re.findall(r"lack or exclude \w+ (\S+)", result["stderr"])]
    must(sorted(found) == sorted(order_ids), f"expected {order_ids}: {result}")


def single_rows_lack_nothing(im):
    rows = [f"{n},2020-01-03,Bo,{n}00," for n in (1, 2, 3)]
    im.applies(None, {"Bo": 60}, data=table(SALES, *rows))
    for row, pay in (("4,2020-01-03,Bo,700,", 70), ("2,2020-01-03,Bo,250,", 5)):
        must_have_no_doubt(im, im.applies(None, {"Bo": pay}, data=table(SALES, row)))
    result = im.run(None, data=table(SALES, f"INV-{rows[2]}"))
    must_lack(result, "3")
    must("new order INV-3" in result["stderr"], result["stderr"])
    must_lack(im.run(None, "--covers", "2020-01", data=table(SALES, rows[0])), "2", "3", "4")


def linked_credit_notes_need_only_their_link(im):
    header = "Credit Note No,Order No,Date,Amount"
    data = table(header, "CN-1,1,2020-01-08,20")
    asks(im, "credited", data=data)
    must_have_no_doubt(im, im.applies(None, {"Bo": -2}, "--answer", "credited=orderno", data=data))
    data = table(header, "CN-2,3,2020-02-08,30")
    must_have_no_doubt(im, im.applies(None, {"Bo": -3}, data=data))
    unlinked = im.run(None, data=table(header, "CN-3,,2020-02-09,40"))["stderr"]
    must("not been reviewed: seller=none" in unlinked, unlinked)
    im.rejects(None, "unknown", data=table(header, "CN-3,unknown,2020-02-09,40"))
    header = "Credit Note No,Applied To,Date,Amount"
    data = table(header, "CN-4,3,2020-03-08,10")
    must_have_no_doubt(im, im.applies(None, {"Bo": -1}, data=data))


def random_updates_lack_nothing(im):
    """Each month's file has the orders that were created or paid in it, and is imported twice."""
    random, mapping = Random(seed()), "source = updates\n" + section("orders", ORDERS)
    orders = []
    for number in range(60):
        day = date(2020, 4, 1) + timedelta(2 * number)
        orders.append((f"u{number}", day, day + timedelta(random.choice((0, 5, 20, 40, 400)))))

    def export(selected, month):
        return table(ORDERS, *(
            f"{name},{day},Ana,{100 + day.toordinal() % 997},"
            f"{paid if (paid.year, paid.month) <= (2020, month) else ''}"
            for name, day, paid in selected))

    for month in range(4, 8):
        known = [order for order in orders if order[1].month <= month]
        if month > 4:
            deleted = random.choice([order for order in known[1:] if order[1].month < month])
            must_lack(im.run(mapping, data=export([one for one in known if one != deleted], month)),
                      deleted[0])
        update = export([order for order in known
                         if f"2020-{month:02}" in (f"{day:%Y-%m}" for day in order[1:])], month)
        for _ in range(2):
            must_have_no_doubt(im, im.run(mapping, "--yes", data=update))


def random_deletions_are_found_in_separate_files(im):
    """One source has a file for each kind. Each row changes its payee's pay by a known amount."""
    random, covers = Random(seed()), ("--covers", "2020-09")

    def rows(template, payee, pay, count=5):
        return {template.format(n=n, day=f"2020-09-{random.randint(2, 28):02}"): (payee, pay)
                for n in range(count)}

    files = {
        ("orders", "order_id,time,payee_id,amount"):
            rows("a{n},2020-09-01,Ana,900", "Ana", 0) | rows("b{n},2020-09-01,Bo,900", "Bo", 90),
        ("payments", "payment_id,order_id,time,amount"):
            rows("p{n},a{n},2020-09-01,500", "Ana", 50) | rows("q{n},a{n},{day},100", "Ana", 10),
        ("refunds", "refund_id,order_id,time,amount,payment_id"):
            rows("r{n},a{n},{day},30,p{n}", "Ana", -3),
        ("credit_notes", "order_id,time,payee_id,amount,credited_order_id"):
            rows("c{n},{day},Bo,20,b{n}", "Bo", -2) | rows("d{n},{day},Bo,40,", "Bo", -4, 2),
    }

    def arguments(key):
        return "source = separate\n" + section(*key), {"data": table(key[1], *files[key])}

    for key in files:
        mapping, data = arguments(key)
        im.run(mapping, "--yes", **data)
    for key in random.sample(2 * list(files), 2 * len(files)):
        deletable = [row for row in files[key] if row[0] in "qrcd"]
        deleted = random.sample(deletable, min(len(deletable), random.randint(1, 2)))
        wanted = Counter()
        for row in deleted:
            payee, pay = files[key].pop(row)
            wanted[payee] -= pay
        mapping, data = arguments(key)
        must_lack(im.run(mapping, *covers, **data), *(row.split(",")[0] for row in deleted))
        im.applies(mapping, dict(wanted), *covers, "--missing", "void", **data)


def test():
    run_scenarios("import-updates", ("orders", "commissions", "scoreboard"), (
        single_rows_lack_nothing,
        linked_credit_notes_need_only_their_link,
        random_updates_lack_nothing,
        random_deletions_are_found_in_separate_files,
    ))


if __name__ == "__main__":
    main(test)
