#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""One source exports invoices, receipts, refunds and credit notes in files of their own."""
import re

from fixtures import ctl
from fixtures.imports import answer, run_scenarios, section, table
from rig.stage import main, must

INVOICES = "Invoice No,Invoice Date,Sales Rep,Amount"
RECEIPTS = "Receipt No,Receipt Date,Invoice No,Amount"
ORDERS = "order_id,time,payee_id,amount"
PAYMENTS, REFUNDS = "payment_id,order_id,time,amount", "refund_id,order_id,time,amount"
NOTES = f"{ORDERS},credited_order_id"
VOID = ("--missing", "void")


def must_lack(result, *wanted):
    found = [*(one["order_id"] for one in result["missing_orders"]),
             *re.findall(r"lack or exclude (?:credit note|\w+) (\S+)", result["stderr"])]
    must(sorted(found) == sorted(wanted), f"expected {wanted}: {result}")


def load(im, source, name, header, rows, pay, *flags):
    return im.applies(f"source = {source}\n" + section(name, header), pay, *flags,
                      data=table(header, *rows))


def a_bounced_receipt_is_found_in_the_covered_period(im):
    invoices = table(INVOICES, "I-1,2020-01-01,Ana,1000", "I-2,2020-01-02,Ben,8000",
                     "I-3,2020-01-03,Ana,3000")
    rows = ["R-1,2020-01-10,I-1,1000", "R-2,2020-01-12,I-2,8000", "R-3,2020-01-14,I-3,3000"]
    covers, kept = ("--covers", "2020-01"), table(RECEIPTS, rows[0], rows[2])
    im.applies(None, {}, *answer(), data=invoices)
    im.applies(None, {"Ana": 400, "Ben": 800}, *answer("document=payments"),
               data=table(RECEIPTS, *rows))
    must_lack(im.applies(None, {}, *covers, *VOID, data=invoices))
    must(not ctl.answer(im.place, "items")["items"], "a complete export has an open item")
    must_lack(im.applies(None, {}, *covers, data=kept), "R-2")
    must("I-2" in str(ctl.answer(im.place, "items")["items"]), "no item stops the payout")
    month, = im.run(None, *covers, *VOID, data=kept)["months"]
    must((month["file"]["collected"], month["stored"]["collected"]) == (400000, 1200000), month)
    month, = im.applies(None, {"Ben": -800}, *covers, *VOID, data=kept)["months"]
    must(month["file"] == month["stored"], month)
    must_lack(im.run(None, *covers, data=kept))


def a_single_receipt_is_an_update(im):
    im.applies(None, {}, data=table(INVOICES, "I-4,2020-02-01,Ana,1000", "I-5,2020-02-02,Ben,8000",
                                    "I-6,2020-02-03,Ana,3000"))
    im.applies(None, {"Ana": 300, "Ben": 800}, data=table(
        RECEIPTS, "R-4,2020-02-12,I-4,1000", "R-5,2020-02-12,I-5,8000", "R-6,2020-02-14,I-6,2000"))
    removal = table(RECEIPTS, "R-5,2020-02-12,I-5,0")
    for row in ("R-5,2020-02-12,I-5,0", "R-5,2020-02-12,I-5,7000", "R-7,2020-02-12,I-6,1000",
                "R-7,2020-02-14,I-6,500\nR-7,2020-02-14,I-5,500"):
        must_lack(im.run(None, data=table(RECEIPTS, row)))
    im.rejects(None, "stored R-6", data=table(RECEIPTS, "R-06,2020-02-14,I-6,2000"))
    must_lack(im.run(None, "--covers", "2020-02", data=removal), "R-4", "R-6")
    im.applies(None, {"Ben": -800}, *VOID, data=removal)


def a_renumbered_receipt_without_an_order_is_noticed(im):
    header = "payment_id,customer_key,time,amount"
    load(im, "bank", "orders", f"{ORDERS},customer_key",
         ["k1,2020-07-01,Ana,100,k", "k2,2020-07-02,Ana,900,k"], {})
    load(im, "bank", "payments", header, ["K-1,k,2020-07-05,100"], {"Ana": 10})
    for row, *wanted in (("K-01,k,2020-07-05,100", "K-1"), ("K-2,k,2020-07-05,300",)):
        must_lack(im.run("source = bank\n" + section("payments", header), data=table(header, row)),
                  *wanted)


def single_refunds_and_credits_are_updates(im):
    load(im, "single", "orders", f"{ORDERS},paid_at",
         ["s1,2020-03-01,Ana,900,2020-03-01", "s2,2020-03-01,Bo,900,"], {"Ana": 90, "Bo": 90})
    for name, header, row, payee in (
            ("refunds", REFUNDS, "F-{},s1,2020-03-05,{}", "Ana"),
            ("credits", "credit_id,order_id,time,amount", "C-{},s2,2020-03-05,{}", "Bo"),
            ("credit_notes", NOTES, "N-{},2020-03-06,Bo,{},s2", "Bo")):
        for number in (1, 2, 3):
            for pay in ({payee: -number}, {}):
                must_lack(load(im, "single", name, header, [row.format(number, 10 * number)], pay))
        load(im, "single", name, header, [row.format(2, 0)], {payee: 2}, *VOID)


def negative_receipts_belong_to_the_receipts(im):
    covers = ("--covers", "2020-04", *VOID)
    receipt, returned = "P-1,n1,2020-04-05,800", "P-2,n1,2020-04-06,-100"
    refunds = ["F-1,n1,2020-04-07,50", "F-2,n1,2020-04-08,20"]
    load(im, "signs", "orders", ORDERS, ["n1,2020-04-01,Ana,900"], {})
    load(im, "signs", "payments", PAYMENTS, [receipt, returned], {"Ana": 70})
    load(im, "signs", "refunds", REFUNDS, refunds, {"Ana": -7}, *covers)
    receipt = receipt.replace("800", "900")  # The correction sends all three refunds again.
    load(im, "signs", "payments", PAYMENTS, [receipt, returned], {"Ana": 10}, *covers)
    must_lack(load(im, "signs", "payments", PAYMENTS, [receipt, returned], {}, *covers[:2]))
    load(im, "signs", "refunds", REFUNDS, refunds[:1], {"Ana": 2}, *covers)
    load(im, "signs", "payments", PAYMENTS, [receipt], {"Ana": 10}, *covers)


def one_of_two_files_returns(im):
    covers = ("--covers", "2020-05", *VOID)
    notes = [f"jn{n},2020-05-1{n},Bo,10," for n in range(3)]
    im.applies("source = joint\n" + section("orders", ORDERS, "file = sales*")
               + section("credit_notes", NOTES, "file = notes*"), {"Bo": 87},
               sales=table(ORDERS, "j1,2020-05-01,Bo,900"), notes=table(NOTES, *notes))
    load(im, "joint", "credit_notes", NOTES, notes, {}, *covers)
    load(im, "joint", "credit_notes", NOTES, ["jn4,2020-05-20,Bo,50,j1"], {"Bo": -2}, *covers)


def a_kept_order_does_not_hide_its_receipt(im):
    mapping = ("source = both\n" + section("orders", ORDERS, "file = sales*")
               + section("payments", PAYMENTS, "file = bank*"))
    sales = ["b1,2020-06-01,Ana,100", "b2,2020-06-02,Ana,200"]
    bank = ["B-1,b1,2020-06-03,100", "B-2,b2,2020-06-04,200"]
    im.applies(mapping, {"Ana": 30}, sales=table(ORDERS, *sales), bank=table(PAYMENTS, *bank))
    must_lack(im.run(mapping, "--covers", "2020-06", sales=table(ORDERS, sales[0]),
                     bank=table(PAYMENTS, bank[0])), "b2", "B-2")


def headings_alone_cover_a_period(im):
    covers = ("--covers", "2020-08")
    sales, receipts = table(INVOICES), table(RECEIPTS)
    im.applies(None, {}, data=table(INVOICES, "I-8,2020-08-01,Ana,1000"))
    im.applies(None, {"Ana": 100}, data=table(RECEIPTS, "R-8,2020-08-05,I-8,1000"))
    must_lack(im.applies(None, {}, data=receipts))
    must_lack(im.applies(None, {}, *covers, data=receipts), "R-8")
    im.applies(None, {"Ana": -100}, *covers, *VOID, data=receipts)
    must("I-8" not in str(ctl.answer(im.place, "items")["items"]), "the void left an item")
    must_lack(im.applies(None, {}, *covers, *VOID, data=sales), "I-8")
    must("I-8" in str(ctl.answer(im.place, "items")["items"]), "no item stops the payout")


def live_events_follow_a_corrected_receipt(im):
    load(im, "mixed", "orders", ORDERS, [f"x{n},2020-09-01,Ana,900" for n in (1, 2)], {})
    for amount, pay in ((800, 160), (900, 20)):
        load(im, "mixed", "payments", PAYMENTS,
             [f"X-{n},x{n},2020-09-05,{amount}" for n in (1, 2)], {"Ana": pay})
    before = im.pay().total()
    im.correct("payment.refunded", "x1", payment_id="X-1", refund_id="back", amount=300_00,
               currency="USD")
    im.correct("payment.voided", "x2", payment_id="X-2", reason="bounced")
    must(im.pay().total() - before == -120_00, f"{before}, {im.pay()}")
    complete = ("--covers", "2020-09", *VOID)
    rows = ["X-1,x1,2020-09-06,900", "X-2,x2,2020-09-05,900"]
    for kept in (rows, rows, rows[:1]):  # The new date sends the live refund again.
        must_lack(load(im, "mixed", "payments", PAYMENTS, kept, {}, *complete))


def a_missing_receipt_of_another_source_settles(im):
    covers, row = ("--covers", "2020-10"), "Y-1,y1,2020-10-05,900"
    load(im, "ledger", "orders", ORDERS, ["y1,2020-10-01,Ana,900"], {})
    load(im, "till", "payments", PAYMENTS, [row], {"Ana": 90})
    for flags, pay, is_open in (((), {}, True), (VOID, {"Ana": -90}, False)):
        load(im, "till", "payments", PAYMENTS, [], pay, *covers, *flags)
        must(("y1" in str(ctl.answer(im.place, "items")["items"])) == is_open, flags)
    ctl.send(im.place, [ctl.event("payment.collected", "y1-live", "y1", payment_id="Y-1",
                                  amount=900_00, currency="USD")])
    must("payment_conflict" in str(ctl.answer(im.place, "items")["items"]), "the cash is ignored")
    load(im, "till", "payments", PAYMENTS, [row, "Y-2,y1,2020-10-09,0"], {"Ana": 90})


def the_stop_for_stored_orders_names_payments(im):
    for data in (table("Voucher No,Date,Invoice No,Sales Rep,Amount", "V-1,2020-01-20,I-1,Ana,400"),
                 table("Date,Invoice No,Seller,Amount", "2020-01-20,I-1,Ana,400")):
        result = im.run(None, "--yes", *answer(), status=65, data=data)
        must("document=payments" in result["stderr"], result["stderr"])


def test():
    run_scenarios("import-receipts", ("orders", "commissions", "scoreboard"), (
        a_bounced_receipt_is_found_in_the_covered_period,
        a_single_receipt_is_an_update,
        a_renumbered_receipt_without_an_order_is_noticed,
        single_refunds_and_credits_are_updates,
        negative_receipts_belong_to_the_receipts,
        one_of_two_files_returns,
        a_kept_order_does_not_hide_its_receipt,
        headings_alone_cover_a_period,
        live_events_follow_a_corrected_receipt,
        a_missing_receipt_of_another_source_settles,
        the_stop_for_stored_orders_names_payments,
    ))


if __name__ == "__main__":
    main(test)
