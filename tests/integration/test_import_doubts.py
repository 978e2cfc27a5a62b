#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Disguised credit notes and deleted rows are noticed in every export, not only in the first."""
from __future__ import annotations

import re

from imports import pay_change, run_scenarios, section
from rig.stage import main, must

SALES = "Order,Date,Seller,Amount"
ORDERS = "order_id,time,payee_id,amount"
PAYMENTS = "payment_id,order_id,time,amount"
VOID, VOID_ALL = ("--missing", "void"), ("--missing", "void-all")


def table(*lines):
    return "\n".join(lines)


def reports(im, mapping, wanted, *lines):
    result = im.run(mapping, data=table(*lines))
    found = sorted(re.findall(r"lack or exclude (?:credit note|\w+) (\S+)", result["stderr"]))
    must(found == wanted, f"expected {wanted} from {lines}: {result['stderr']}")


def a_credit_number_appears_in_the_second_month(im):
    saved = im.run(None, data=table(SALES, "IN-1,2020-01-02,Bo,100"))["proposed_mapping"]
    data = table(SALES, "CRM-2,2020-02-02,Bo,100", "CN-1,2020-02-03,Bo,30")
    for mapping in (saved, saved.replace("{Order}", "erp-{Order}")):
        im.rejects(mapping, "row 3", "credit_numbers = CN", "sale_numbers = CN", data=data)
        for line, pay in (("credit_numbers = CN|CR", 7), ("sale_numbers = CN", 13)):
            result = im.run(mapping + line, data=data)
            must(pay_change(result) == {"Bo": pay} and "suggests" not in result["stderr"], line)
    older = saved.replace("doubts = stop", "")
    result = im.applies(older, {"Bo": 13}, data=data)
    must("CN-1 counts as a sale" in result["stderr"], f"{result}")
    im.applies(older + "credit_numbers = CN", {"Bo": -6}, data=data)
    must(not im.applies(older + "credit_numbers = CN", {}, data=data)["sent"], "it changed again")


def rows_beyond_the_sample_are_checked(im):
    header = f"{SALES},Status" + "".join(f",x{n}" for n in range(45))
    sample = [f"s{n},2020-03-02,Bo,1,Open" for n in range(1010)]
    im.rejects(None, "the number suggests", "s-back equals the cancelled sale s-void", data=table(
        header, *sample, "CN-9,2020-03-03,Bo,5,Open", "s-void,2020-03-03,Bo,8,Void",
        "s-back,2020-03-04,Bo,-8,Open"))


def a_later_export_reverses_a_cancelled_sale(im):
    header, sale = f"{SALES},Status", "r1,2020-04-02,Bo,100,Open"
    cancelled, credit = "r2,2020-04-03,Bo,30,Void", "r3,2020-05-03,Bo,-30,Open"
    excluding = ("[orders]\nwhere = {Status} is not void\norder_id = {Order}\ntime = {Date}\n"
                 "payee_id = {Seller}\namount = {Amount}")
    result = im.run(excluding, data=table(header, sale, cancelled, credit))
    must("r3 equals the cancelled sale r2" in result["stderr"], f"{result}")
    saved = im.applies(None, {"Bo": 10}, data=table(header, sale, cancelled))["proposed_mapping"]
    data = table(header, credit, "r4,2020-05-04,Bo,-100,Open")
    im.rejects(saved, "unrelated_numbers = r3", "reversal_numbers = r3", data=data)
    im.applies(saved + "reversal_numbers = r3", {"Bo": -10}, data=data)
    im.applies(saved + "unrelated_numbers = r3", {"Bo": -3}, data=data)
    im.rejects(saved, "r4 equals the cancelled sale r1",
               data=table(header, sale.replace("Open", "Void")))


def unused_columns_gain_a_meaning(im):
    for heading, first, later in (("Discount", "", "10"), ("Discount", "0", "-10"),
                                  ("Status", "", "Void"), ("Returned", "", "Yes"),
                                  ("Ticket kind", "Sale", "Refund"),
                                  ("Voided On", "", "2020-06-03"),
                                  ("Type", "Hardware", "Credit Note")):
        data = table(f"{SALES},{heading}", "u1,2020-06-02,Bo,100,")
        saved = im.run(None, data=data + first)["proposed_mapping"]
        im.rejects(saved, heading, "expect", data=data + later)


def a_date_may_cancel_a_sale(im):
    im.rejects(None, "Can Voided On be ignored",
               data=table(f"{SALES},Voided On", "v1,2020-06-02,Bo,100,2020-06-03"))


def credit_letters_follow_a_prefix(im):
    first = table(SALES, "UK-SI-1,2020-06-02,Bo,100")
    saved = im.run(None, data=first)["proposed_mapping"]
    data = table(first, "UK-SI-RET-1,2020-06-03,Bo,25", "UK-SI-1-CN,2020-06-03,Bo,15")
    im.rejects(saved, "credit_numbers = UK-SI-RET", "credit_numbers = CN", data=data)
    result = im.run(saved + "credit_numbers = UK-SI-RET|CN", data=data)
    must(pay_change(result) == {"Bo": 6}, f"{result}")


def a_net_amount_is_not_the_tax(im):
    for net in ("Untaxed Amount", "Goods ex VAT"):
        header, row = f"Order,Date,Seller,Total,{net}", "n1,2020-06-02,Bo,120,100"
        im.rejects(None, f"Can {net} be ignored", data=table(header, row))
        result = im.run(None, data=table(f"{header},Tax", f"{row},20"))
        must(pay_change(result) == {"Bo": 10}, f"{result}")


def first_and_last_rows_are_deleted(im):
    im.load("orders", f"{ORDERS},paid_at", "open,2020-07-01,Ana,900,",
            "settled,2020-07-01,Ana,900,2020-07-01")
    for name, header, row, payee, pay in (
            ("payments", PAYMENTS, "open,{}", "Ana", 1),
            ("refunds", "refund_id,order_id,time,amount", "settled,{}", "Ana", -1),
            ("credits", "credit_id,order_id,time,amount", "r1,{}", "Bo", -1),
            ("orders", ORDERS, "{},Cy", "Cy", 1), ("credit_notes", ORDERS, "{},Cy", "Cy", -1)):
        mapping = f"source = {name}\n" + section(name, header)
        lines = [f"{name}{n},{row.format(f'2020-07-1{n}')},10" for n in range(6)]
        im.applies(mapping, {payee: 5 * pay}, data=table(header, *lines[:5]))
        for incremental in (lines[5:], lines[1:], lines[2:3]):
            reports(im, mapping, [], header, *incremental)
        kept = table(header, lines[1], lines[3])
        im.applies(mapping, {payee: -pay}, *VOID, data=kept)
        reports(im, mapping, [f"{name}0", f"{name}4"], kept)
        im.applies(mapping, {payee: -2 * pay}, *VOID_ALL, data=kept)
        reports(im, mapping, [], kept)
    im.rejects(f"missing = void-all\n{mapping}", "single import", data=kept)


def a_cumulative_export_loses_a_row(im):
    mapping = "source = cumulative\n" + section("payments", PAYMENTS)
    lines = [f"C-{n},open,2020-08-1{n},10" for n in range(4)]
    for count in (1, 2, 3):
        im.applies(mapping, {"Ana": 1}, data=table(PAYMENTS, *lines[:count]))
    reports(im, mapping, ["C-2"], PAYMENTS, *lines[:2])
    reports(im, mapping, ["C-0"], PAYMENTS, *lines[1:3])
    im.applies(mapping, {"Ana": 1}, data=table(PAYMENTS, *lines[1:]))
    for n in (4, 5):
        lines.append(f"C-{n},open,2020-08-1{n},10")
        result = im.applies(mapping, {"Ana": 1}, data=table(PAYMENTS, *lines[1:]))
        must("payment C-0" in result["stderr"], f"the warning has stopped: {result}")
    im.applies(mapping, {"Ana": -1}, *VOID_ALL, data=table(PAYMENTS, *lines[1:]))
    im.applies(None, {"Ana": 1}, "--undo", "--source", "cumulative")


def growth_reveals_a_lost_first_day(im):
    mapping = "source = growing\n" + section("orders", ORDERS)
    lines = [f"g{n},2020-10-{n:02},Cy,100" for n in range(1, 21)]
    im.applies(mapping, {"Cy": 40}, data=table(ORDERS, *lines[:4]))
    reports(im, mapping, ["g1"], ORDERS, *lines[1:])
    im.applies(mapping, {"Cy": 10}, data=table(ORDERS, *lines[1:5]))
    reports(im, mapping, [], ORDERS, *lines[2:6])
    result = im.applies(mapping, {"Cy": 10}, data=table(ORDERS, *lines[1:6]))
    must("order g1" in result["stderr"], f"{result}")
    im.applies(mapping, {"Cy": -10}, *VOID_ALL, data=table(ORDERS, *lines[1:6]))


def a_cancelled_sale_is_partly_reversed(im):
    header = f"{ORDERS},customer_key,cancelled_at"
    mapping = "source = partly\ndoubts = stop\n" + section("orders", header)
    im.applies(mapping, {}, data=table(header, "p1,2020-11-02,Bo,500,k1,2020-11-03"))
    data = table(header, "p2,2020-11-04,Bo,-200,k1,", "p3,2020-11-04,Bo,-200,k2,",
                 "p4,2020-11-04,Bo,-600,k1,", "p5,2020-11-01,Bo,-100,k1,")
    for line, wanted, pay in (("", ["p2"], -110), ("reversal_numbers = p2", [], -90),
                              ("unrelated_numbers = p2", [], -110)):
        result = im.run(mapping + line, data=data)
        found = re.findall(r"(\S+) may reverse part of the cancelled sale p1", result["stderr"])
        must(found == wanted and pay_change(result) == {"Bo": pay}, f"{line}: {result}")


def a_sale_is_reassigned_or_replaced(im):
    mapping = "source = named\n" + section("orders", ORDERS)
    for row, pay, wanted in (
            ("01-10,Bo,100", {"Bo": 10}, []),
            ("01-11,Bo,100", {}, []),
            ("01-11,Cy,100", {"Bo": -10, "Cy": 10}, ['moves from "Bo" to "Cy"']),
            ("01-20,Cy,300", {"Cy": 20}, ["replaces the stored order of 2020-01-11"]),
            ("02-20,Cy,300", {}, ["replaces the stored order of 2020-01-20"])):
        result = im.applies(mapping, pay, data=table(ORDERS, f"Renewal,2020-{row}"))
        found = re.findall(r"(?:moves from|replaces the stored)[^;]*", result["stderr"])
        must(found == wanted, f"{row}: {result}")


def an_export_changes_its_tax_convention(im):
    orders = section("orders", ORDERS)
    lines = section("orders", "order_id,time,payee_id") + section(
        "lines", "order_id", "product_id = desk\ntax_amount = {Tax}")
    net_prices = f"prices = net\n{orders}tax_amount = {{Tax}}"
    for price in (100, 120):
        answer = ("--answer", "tax_amount=yes") if price == 120 else ()
        result = im.run(None, *answer, data=table(
            "Order,Date,Seller,Product,Qty,Unit Price,Tax,Total",
            f"t0,2020-12-02,Bo,desk,1,{price},20,120"))
        must(("prices = net" in result["proposed_mapping"]) == (price == 100), f"{result}")
    for mapping, headings, cells, right, wrong, verb in (
            (orders, "Subtotal", "100", 100, 120, "include"),
            (orders, "Total", "120", 100, 120, "include"),
            (orders, "Total", "\uff11\uff12\uff10", 100, 120, "include"),
            (orders, "Shipping,Discount,Total", "5,-20,105", 100, 120, "include"),
            (orders, "Total Price,Grand Total", "100,120", 100, 120, "include"),
            (orders + "tax_amount = {Tax}", "Total", "120", 120, 100, "exclude"),
            (net_prices, "Subtotal", "100", 120, 100, "exclude"),
            (net_prices, "Price", "100", 120, 100, "exclude"),
            (net_prices, "Net Price", "100", 120, 100, "exclude"),
            (net_prices, "Qty,Price,Shipping,Discount", "4,30,5,20", 125, 105, "exclude"),
            (lines + "amount = {amount}", "Qty,Price", "4,25", 100, 120, "include"),
            (lines + "gross_amount = {amount}", "Total", "120", 120, 100, "exclude")):
        result = im.run(mapping, data=table(f"{ORDERS},Tax,{headings}", *(
            f"t{n},2020-12-02,Bo,{amount},20,{cells}"
            for n, amount in enumerate((right, wrong, wrong)))))
        found = re.findall(r'row (\d): "amount" appears to (\w+) tax', result["stderr"])
        must(found == [("3", verb)], f"{mapping}: {result}")


def tax_is_checked_under_other_headings(im):
    im.rejects(None, "Does Total include Tax", data=table(
        "Order,Date,Seller,Price,Tax,Total", "h1,2020-12-02,Bo,100,20,200"))
    for columns in ("Qty,Unit Price,Tax 10%", "Qty,Unit Price,GST", "Qty,Net Price,VAT",
                    "Qty,Unit Price ex VAT,VAT", "ItemQuantity,ItemRate,Item Tax Amount"):
        def export(total, columns=columns):
            return table(f"Order,Date,Seller,{columns},Total", f"h1,2020-12-02,Bo,2,100,20,{total}")

        # The file is ambiguous if its total equals the price, so the proposal must ask.
        im.rejects(None, "Does Total include", data=export(200))
        net = im.run(None, "--answer", "tax_amount=no", data=export(200))
        answer = ("--answer", "tax_amount=yes") if columns.startswith("Item") else ()
        gross = im.run(None, *answer, data=export(220))
        for result, changed, verb in ((net, 220, "include"), (gross, 200, "exclude")):
            must(pay_change(result) == {"Bo": 20} and "appears" not in result["stderr"], columns)
            later = im.run(result["proposed_mapping"], data=export(changed))
            must(f"appears to {verb} tax" in later["stderr"], f"{columns}: {later}")


def stored_tax_is_reported_until_the_mapping_clears_it(im):
    orders = "source = retaxed\n" + section("orders", ORDERS)
    gross, net = (table(f"{ORDERS},Price,Tax", f"retaxed,2020-12-02,Bo,{total},200,20")
                  for total in (220, 200))
    im.applies(orders + "tax_amount = {Tax}", {"Bo": 20}, data=gross)
    # Without a price or a tax column, only the stored order shows the change.
    result = im.run(orders + "tax_amount = {Tax}",
                    data=table(f"{ORDERS},Tax", "retaxed,2020-12-02,Bo,200,20"))
    must("set tax_amount = 0" in result["stderr"], f"{result}")
    result = im.run(orders, data=table(ORDERS, "retaxed,2020-12-02,Bo,200"))
    must("stored tax_amount is still deducted" in result["stderr"], f"{result}")
    for change in ({"Bo": -2}, {}):
        result = im.applies(orders, change, data=net)
        must("set tax_amount = 0" in result["stderr"], f"{result}")
    result = im.applies(orders + "tax_amount = 0", {"Bo": 2}, data=net)
    must("tax" not in result["stderr"], f"{result}")
    result = im.run(orders, data=table(f"{ORDERS},Tax", "retaxed,2020-12-02,Bo,220,20"))
    must("appears to include tax" in result["stderr"], f"{result}")


def a_cost_is_not_a_net_price(im):
    result = im.run(section("orders", ORDERS),
                    data=table(f"{ORDERS},Cost,VAT", "c1,2020-12-02,Bo,100,80,20"))
    must(pay_change(result) == {"Bo": 10} and "appears" not in result["stderr"], f"{result}")


def a_journal_has_a_series_of_refunds(im):
    mapping = "source = journals\ndoubts = stop\n" + section("orders", ORDERS)
    rows = ["SHOP/1,2020-12-02,Bo,500", "RENT/1,2020-12-02,Bo,100", "RSHOP/4,2020-12-03,Bo,200"]
    for line, step, wanted, pay in (("", 1, ["RSHOP"], 80), ("", -1, ["RSHOP"], 80),
                                    ("sale_numbers = RSHOP", 1, [], 80),
                                    ("credit_numbers = RSHOP", 1, [], 40)):
        result = im.run(mapping + line, data=table(ORDERS, *rows[::step]))
        found = re.findall(r"the series (\w+) counts as sales", result["stderr"])
        must(found == wanted and pay_change(result) == {"Bo": pay}, f"{line}: {result}")


def a_later_export_adds_a_won_stage(im):
    header = "opportunity_id,time,payee_id,stage,probability"
    mapping = section("deals", header) + "won_stages = Signed\n"
    data = table(header, "d1,2020-12-02,Bo,Live,100%", "d2,2020-12-02,Bo,Demo,90%")
    result = im.run(mapping, data=data)
    must(re.findall(r'the open stage "(\w+)"', result["stderr"]) == ["Live"], f"{result}")
    im.rejects(mapping + "expect = {stage} is Signed|Demo", "won_stages", data=data)


def an_instalment_resembles_the_deposit(im):
    header, order = f"{ORDERS},paid_at,paid_amount", "half,2020-08-01,Ana,1000,2020-08-02"
    im.applies(section("orders", header), {"Ana": 50}, data=table(header, f"{order},500"))
    result = im.applies(section("payments", PAYMENTS), {},
                        data=table(PAYMENTS, "H-2,half,2020-08-05,500"))
    must("new total paid" in result["stderr"], f"{result}")
    im.applies(section("orders", header), {"Ana": 50}, data=table(header, f"{order},1000"))


def a_file_of_orders_loses_a_payment(im):
    header = f"{ORDERS},payment_id,day,paid"
    mapping = "source = joined\n" + section("orders", ORDERS) + section(
        "payments", "payment_id,order_id",
        "where = {paid} is not empty\ntime = {day}\namount = {paid}")
    lines = [f"j1,2020-09-01,Ben,900,J-{n},2020-09-1{n},100" for n in range(4)]
    im.applies(mapping, {"Ben": 30}, data=table(header, *lines[:3]))
    for n in range(3):
        reports(im, mapping, [f"J-{n}"], header, *lines[:n], *lines[n + 1:3])
    reports(im, mapping, [], header, lines[3])
    reports(im, mapping, [], header, "j2,2020-09-02,Ben,900,J-9,2020-09-11,100")
    im.applies(mapping, {}, *VOID, data=table(header, *lines[:2]))
    im.applies(mapping, {"Ben": -10}, *VOID_ALL, data=table(header, *lines[:2]))
    reports(im, mapping, ["J-0", "J-1"], header, "j1,2020-09-01,Ben,900,,,")


def test():
    run_scenarios("import-doubts", ("orders", "commissions"), (
        a_credit_number_appears_in_the_second_month,
        rows_beyond_the_sample_are_checked,
        a_later_export_reverses_a_cancelled_sale,
        unused_columns_gain_a_meaning,
        a_date_may_cancel_a_sale,
        credit_letters_follow_a_prefix,
        a_net_amount_is_not_the_tax,
        first_and_last_rows_are_deleted,
        a_cumulative_export_loses_a_row,
        an_instalment_resembles_the_deposit,
        a_file_of_orders_loses_a_payment,
        growth_reveals_a_lost_first_day,
        a_cancelled_sale_is_partly_reversed,
        a_sale_is_reassigned_or_replaced,
        an_export_changes_its_tax_convention,
        tax_is_checked_under_other_headings,
        stored_tax_is_reported_until_the_mapping_clears_it,
        a_cost_is_not_a_net_price,
        a_journal_has_a_series_of_refunds,
        a_later_export_adds_a_won_stage,
    ))


if __name__ == "__main__":
    main(test)
