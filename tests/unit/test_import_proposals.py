#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""An unfamiliar export pays correctly, or stops with a question or the cause."""
from __future__ import annotations

import sys
from pathlib import Path
from random import Random

sys.path.insert(0, str(Path(__file__).resolve().parent.parent / "integration"))

from fixtures.imports import pay_change, table
from fixtures.offline_imports import run_offline
from rig.stage import must

H, BO = "Order,Date,Seller", "2020-03-02,Bo"
SALES = f"{H},Amount"
SHOP = ("Name,Created at,Employee,Currency,Paid at,Cancelled at,Lineitem quantity,Financial Status,"
        "Shipping,Taxes,Total,Refunded Amount,Outstanding Balance,Lineitem name,Lineitem price,"
        "Lineitem discount\n#1,2020-03-02,Ana,USD,,,1,")

RECOGNIZED = [
    (f"{H},Amount,Status\n1,{BO},100,Shipped\n2,{BO},200,Quote\n3,{BO},400,Returned", {"Bo": 10}),
    (f"{H},Amount,Returned\n1,{BO},100,No\n2,{BO},200,Yes", {"Bo": 10}),
    (f"{H},Item,Amount,Status\n1,{BO},a,100,Shipped\n1,{BO},b,20,Cancelled", {"Bo": 10}),
    (f"{H},Type,Amount\n1,{BO},Invoice,100\n2,{BO},Credit Note,30", {"Bo": 7}),
    (f"{H},Type,Card,Amount\n1,{BO},Hardware,Debit,100\n2,{BO},Service,Credit,30", {"Bo": 13}),
    (f"{H},Item,VAT,Total\n1,{BO},a,20,120\n1,{BO},b,0,50", {"Bo": 15}),
    (f"{H},Qty,Price,GST 10%,Amount\n1,{BO},2,50,10,110", {"Bo": 10}),
    (f"{H},Qty,Price,Discount,Amount\n1,{BO},2,50,0.1,90", {"Bo": 9}),
    (f"{H},Qty,Price,Disc %\n1,{BO},2,50,30", {"Bo": 7}),
    (f"{H},Amount,Refund Amount\n1,{BO},100,40\n2,{BO},100,0", {"Bo": 16}),
    (f"{H},Amount,Refund Amount\n1,{BO},100,40\n2,{BO},-30,0.00", {"Bo": 3}),
    (f"{H},Amount [BRL]\n1,{BO},R$ 500.00", {"Bo": 10}),
    (f"{H},Amount\n1,4-Mar-20,\uff42o  LEE.,100\n,,Bo Total,100\n,,Grand Total,100",
     {"Bo": 10}),
    (f"{H},Item,Amount\n1,{BO},a,100\n,,,b,20", {"Bo": 12}),
    (f"{H},Item,Amount\n1,{BO},a,70\n1,2020-03-02,Cy,b,30", {"Bo": 7, "Cy": 3}),
    (f"{H},Item,Qty,Price,Contract Date\n1,2020-03-02,Una,a,3,10,2020-03-04", {"Una": 15}),
    (f"{H},Qty,Price,Net_val\n1,{BO},2,50,100\n1,{BO},2,50,100", {"Bo": 20}),
    (f"{H},Amount,Refund Amount,Status\n1,{BO},100,40,Refunded\n2,{BO},200,,Refunded", {"Bo": 6}),
    (f"{H},Amount,Status\n1,{BO},100,Refunded\nR1,{BO},-100,Refunded\n2,{BO},50,Paid", {"Bo": 5}),
    (f"{H},Amount,Payment Reference,Credit Card No,Store\n1,{BO},100,P-1,4111,CR-1", {"Bo": 10}),
    (SHOP + "paid,12,22,132,0,0,Lamp,120,0", {"Ana": 10}),
    (SHOP + "partially_paid,0,0,120,10,20,Lamp,120,0", {"Ana": 9}),
    (SHOP + "paid,0,0,150,0,0,Lamp,120,20\n#1,2020-03-02,,,,,1,,,,,,,Gift Card,50,0", {"Ana": 10}),
    ("id,Created (UTC),Captured,Status,Converted Amount,Converted Amount Refunded,"
     "Converted Currency,seller (metadata)\nc,2020-03-02,true,Refunded,108,109,usd,Ana", {}),
]

QUESTIONS = [
    (f"{H},Amount,Status\n1,{BO},100,Paid\n2,{BO},50,Parked", "status.Parked=no", {"Bo": 10}),
    (f"{H},Amount,Type\n1,{BO},100,Invoice\n1,{BO},-40,Payment", "type.Payment=no", {"Bo": 10}),
    (f"{H},Amount,Status\n1,{BO},100,Paid\n2,{BO},-50,Parked", "status.Parked=no", {"Bo": 10}),
    (f"{H},Amount,Type,Doc Status\n1,{BO},100,Invoice,Open\n2,{BO},30,Credit Note,VO",
     "docstatus.VO=no", {"Bo": 10}),
    (f"{H},Amount,Type\n1,{BO},100,Order\n2,{BO},100,Invoice", "type.Order=no", {"Bo": 10}),
    (f"{H},Amount\nIN-1,{BO},100\nCN-1,{BO},30", "credit_numbers=yes", {"Bo": 7}),
    (f"{H},Amount\nIN-1,{BO},100\nCN-1,{BO},30", "credit_numbers=no", {"Bo": 13}),
    (f"{H},Amount,Status\n1,{BO},100,Open\n2,{BO},30,Void\n3,{BO},-30,Open", "reversals=no",
     {"Bo": 10}),
    (f"{H},Amount,Status\n1,{BO},100,Refunded\nR1,{BO},-30,Refunded", "refunded.Refunded=yes",
     {"Bo": 7}),
    (f"{H},Amount,Status\n1,{BO},100,Refunded\nR1,{BO},-30,Refunded", "refunded.Refunded=no",
     {"Bo": -3}),
    (f"{H},Amount,Credit Note No\n1,{BO},100,7", "credited=none", {"Bo": -10}),
    (f"{H},Amount,Credit Note No\n1,{BO},100,\n1,{BO},30,7", "is_sale.creditnoteno=exclude",
     {"Bo": 10}),
    (f"{H},Qty,Price,Sale_amt\n1,{BO},2,50,100\n2,{BO},4,50,150", "amount=saleamt", {"Bo": 25}),
    (f"{H},Amount,Credit\n1,{BO},100,30", "unused.credit=yes", {"Bo": 10}),
    (f"{H},Amount,Status\n1,{BO},100,Open\n2,{BO},30,Void\n3,{BO},-30,Open", "reversals=yes",
     {"Bo": 7}),
    (f"{H},Amount,Sign\n1,{BO},100,+\n2,{BO},-30,-", "unused.sign=yes", {"Bo": 7}),
    (f"{H},Amount,Type" + "".join(f"\n{n},{BO},10,T{n}" for n in range(30)), "unused.type=yes",
     {"Bo": 30}),
    (f"{H},Amount,Type\n1,{BO},100,Bottle\n2,{BO},50,Draft", "type.Draft=yes", {"Bo": 15}),
    (f"{H},Subtotal,Tax,Total\n1,{BO},90,20,120", "amount=total", {"Bo": 10}),
    (f"{H},Amount,Tax\n1,{BO},120,20", "tax_amount=yes", {"Bo": 10}),
    (f"{H},VAT %,Total\n1,{BO},20,120\n2,{BO},5,210", "tax_amount=yes", {"Bo": 30}),
    (f"{H},Amount,Status,Payment Status\n1,{BO},100,Packed,Failed", "paymentstatus.Failed=yes",
     {"Bo": 10}),
    (f"{H},Qty,Price,Rebate,Amount\n1,{BO},2,50,10,100", "discount=amount", {"Bo": 9}),
    (f"{H},Amount,Chargebacks\n1,{BO},100,30", "unused.chargebacks=refund", {"Bo": 7}),
    (f"Order,Date,Advisor,Amount\n1,{BO},100", "seller=advisor", {"Bo": 10}),
    (f"{H},Amount\n1,{BO},100\n2,2020-03-03,,50", "empty_seller=above", {"Bo": 15}),
    (f"{H},Rep 2,Amount\n1,{BO},Cy,100\n2,{BO},,100", "share.rep2=yes", {"Bo": 15, "Cy": 5}),
    (f"{H},Amount\n1,14/03/20,Bo,100", "dates=day-first", {"Bo": 10}),
    (",Num,Date,Amount\nBo,,,\n,1,2020-03-02,100\nTotal Bo,,,100\nCy,,,\n,2,2020-03-02,50\n"
     "Total Cy,,,50", "seller=group", {"Bo": 10, "Cy": 5}),
]


def ordinary_files_need_no_help(im):
    for data, wanted in RECOGNIZED:
        im.pays(None, wanted, data=data)


def doubtful_lines_cause_warnings(im):
    first = f"{H},Item,Qty,Price\n1,{BO},a,1,70\n1,2020-03-02,"
    for rest, warning in (("Bo,a,1,70", "identical rows"), ("Cy,b,1,30", "share the whole order")):
        must(warning in im.run(None, data=first + rest)["stderr"], f"no warning for {rest}")


def doubts_become_questions(im):
    for data, answer, wanted in QUESTIONS:
        draft = im.rejects(None, "draft", data=data)
        must([one["id"] for one in draft["questions"]] == [answer.split("=")[0]], f"{draft}")
        im.rejects(draft["proposed_mapping"], "draft", data=data)
        im.pays(None, wanted, "--answer", answer, data=data)


def unfamiliar_document_codes_become_questions(im):
    for heading, sale, credit in (("Type", "RV", "DG"), ("Invoice Type Code", "380", "381"),
                                  ("Transaction Type", "Lasku", "Hyvitys"), ("Side", "Cr", "Dr"),
                                  ("Invoice Subtype", "STD", "CRD"),
                                  ("Belegart,D/C Ind.", "F2,H", "G2,S")):
        data = f"{H},Amount,{heading}\n1,{BO},100,{sale}\n2,{BO},30,{credit}"
        ids = [one["id"] for one in im.rejects(None, "draft", data=data)["questions"]]
        answers = ",".join(f"{one}={'credit' if n % 2 else 'yes'}" for n, one in enumerate(ids))
        saved = im.pays(None, {"Bo": 7}, "--answer", answers, data=data)["proposed_mapping"]
    im.rejects(saved, "S1", "expect", data=data.replace("G2", "S1"))
    im.pays(None, {"Bo": 7}, "--answer", answers,
            data=f"{H},Amount,{heading},Applied To\n1,{BO},100,{sale},\n2,{BO},30,{credit},1")


def any_number_of_a_credit_makes_the_kind_a_question(im):
    for heading, number in (("Return No", "7"), ("Credit #", "7"), ("Refund ID", "7"),
                            ("Credit Memo Reference", "7"), ("Voucher", "CN-7"), ("RMA", "RMA-7")):
        data = f"{SALES},{heading}\n1,{BO},100,{number}"
        draft = im.rejects(None, "draft", data=data)
        must([one["id"] for one in draft["questions"]] == ["document"], f"{draft}")
        im.pays(None, {"Bo": 10}, "--answer", "document=sales", data=data)
        result = im.pays(None, {"Bo": -10}, "--answer", "document=credit_notes,credited=none",
                         data=data)
        must(f"order_id = {{{heading}}}" in result["proposed_mapping"], f"{result}")


def other_rows_do_not_change_the_result_of_a_refund(im):
    """Ana earns on payments and Bo on bookings. A story is a sale's status and its refund."""
    stories = (("Completed", 0), ("Refunded", 0), ("Completed", 20), ("Refunded", 30))
    random = Random(1)
    for _ in range(30):
        rows, wanted, seller = [], 0, random.choice(("Ana", "Bo"))
        for number, (status, refund) in enumerate(random.choices(stories, k=random.randint(2, 5))):
            amount = 100 * random.randint(1, 3)
            rows.append(f"{number},2020-03-02,{seller},{amount},{status},2020-03-02")
            if refund:
                rows.append(f"{number},2020-03-09,{seller},-{refund},Refunded,")
            wanted += amount - refund if refund or status == "Completed" else 0
        random.shuffle(rows)
        im.pays(None, {seller: wanted / 10} if wanted else {},
                data=table(f"{SALES},Status,Paid On", *rows))


def only_won_deals_earn_commission(im):
    def export(headings, first, second):
        return (f"Id,Created,Close Date,Owner,Amount,{headings}\n"
                f"1,2020-01-06,{BO},100,{first}\n2,2020-01-06,{BO},50,{second}")

    draft = im.run_once(None, data=export("Stage", "Won", "Demo"))
    must([one["id"] for one in draft["questions"]] == ["won_deals"], f"{draft}")
    for answer, data in (
        (None, export("Stage,Status", "Won,Won", "Demo,Open")),
        (None, export("Stage,IsDeleted", "Won,false", "Won,true")),
        (None, export("Stage,Lost Date", "Won,", "Demo,") + "\n3,2020-01-06,,Bo,9,Lost,2020-02-03"),
        ("outcome=status", export("Stage,Status", "Demo,Won", "Won,Lost")),
        ("won.1=yes", export("Stage,Is Won", "Onboarding,1", "Demo,0")),
        ("won.1=yes", export("Stage,Probability", "Rollout,100", "Demo,1")),
        ("won.1=yes", export("Stage,Probability", "Rollout,1", "Demo,0.2")),
        ("won.1=yes", export("Stage,Forecast Category", "Rollout,Closed", "Demo,Commit")),
        ("archived=no", export("Stage,Archived", "Won,false", "Won,true")),
        ("won_date=wonon",
         export("Stage,Won On", "Won,2020-03-09", "Demo,").replace("03-02", "02-20")),
        ("won_amount=actualvalue", export("Stage,Actual Value", "Won,70", "Won,30")),
        ("deals=yes", export("Funnel", "Closed Won", "Demo")),
        ("deals=yes", export("Status", "Won", "Open")),
        ("deals=yes", export("Sales Phase", "Closed Won", "Demo")),
        ("deals=yes", export("Won", "TRUE", "FALSE")),
        ("closed_at=date", f"Deal ID,Date,Owner,Amount,Stage\n1,{BO},100,Won"),
        ("deal_total=yes",
         export("Stage,Item", "Won,a", "Demo,a") + f"\n1,2020-01-06,{BO},100,Won,b"),
        ("time=closedate", export("Status", "Won", "Lost")),
    ):
        if answer:
            im.rejects(None, "draft", data=data)
        flags = ("--answer", answer) if answer else ()
        result = im.pays(None, {"Bo": 10}, *flags, data=data)
        must([row["month"] for row in result["pay"]] == ["2020-03"], f"{result}")


def ambiguous_deals_stop_the_import(im):
    data = f"Title,Created,Close Date,Owner,Amount,Stage\nUpgrade,2020-01-06,{BO},100,Won - new"
    flags = ("--answer", "opportunity_id=title,won.1=yes")
    saved = im.pays(None, {"Bo": 10}, *flags, data=data)["proposed_mapping"]
    im.rejects(saved, "Won - upsell", "expect", data=data.replace("new", "upsell"))
    draft = im.run(None, *flags, status=65,
                   data=data + "\nUpgrade,2020-01-08,2020-03-05,Bo,100,Won - new")
    must([one["id"] for one in draft["questions"]] == ["same_deal"], f"{draft}")


def converted_amounts_are_not_converted_again(im):
    sale = f"{H},Currency,Amount (USD)\n1,{BO},BRL,100"
    deal = ("Id,Stage,Created,Close Date,Owner,Currency,Amount (converted),Shown In\n"
            f"1,Won,2020-01-06,{BO},BRL,100,USD")
    for data, answer, pay in ((sale, "converted", 10), (sale, "currency", 2),
                              (deal, "converted", 10), (deal, "shownin", 10)):
        draft = im.rejects(None, "draft", data=data)
        must([one["id"] for one in draft["questions"]] == ["amount_currency"], f"{draft}")
        im.pays(None, {"Bo": pay}, "--answer", f"amount_currency={answer}", data=data)
    saved = im.pays(None, {"Bo": 10}, data=sale.replace("BRL", "USD"))["proposed_mapping"]
    im.pays(saved, {"Bo": 10}, data=sale)


def rows_beyond_the_sample_are_checked(im):
    header = f"{SALES},Status" + "".join(f",x{n}" for n in range(45))
    sample = [f"s{n},2020-03-02,Bo,1,Open" for n in range(1010)]
    im.rejects(None, "the number suggests", "s-back equals the cancelled sale s-void", data=table(
        header, *sample, "CN-9,2020-03-03,Bo,5,Open", "s-void,2020-03-03,Bo,8,Void",
        "s-back,2020-03-04,Bo,-8,Open"))


def unused_columns_gain_a_meaning(im):
    for heading, first, later in (("Ticket kind", "Sale", "Refund"),
                                  ("Type", "Hardware", "Credit Note")):
        data = table(f"{SALES},{heading}", "u1,2020-06-02,Bo,100,")
        saved = im.run(None, data=data + first)["proposed_mapping"]
        must(f'"{heading}" has a value' in im.run(saved, data=data + later)["stderr"], saved)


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
        must(pay_change(net) == pay_change(gross) == {"Bo": 20}, columns)


def a_campaign_list_may_be_empty(im):
    result = im.run(None, data="Campaign,Start Date,End Date,Channels\n", status=None)
    must("[campaigns]" in result["proposed_mapping"] and "no rows to import" in result["stderr"],
         f"{result}")


def receipts_for_invoices_are_payments(im):
    for data, *wanted in (
            ("Receipt No,Receipt Date,Invoice No,Amount\nR1,2020-03-09,I1,100",
             "[payments]", "payment_id = {Receipt No}", "order_id = {Invoice No}"),
            ("Receipt #,Invoice Date,Receipt Date,Invoice,Amount\nR1,2020-03-02,2020-03-09,I1,100",
             "[payments]", "time = {Receipt Date}"),
            ("Receipt No,Date,Order No,Employee,Amount\nR1,2020-03-09,I1,Bo,100", "[orders]"),
            ("Receipt No,Date,Amount\nR1,2020-03-09,100", "[orders]")):
        mapping = im.run(None, data=data, status=None)["proposed_mapping"]
        must(all(line in mapping for line in wanted), f"{data}: {mapping}")


if __name__ == "__main__":
    sys.exit(run_offline((
        ordinary_files_need_no_help,
        doubtful_lines_cause_warnings,
        doubts_become_questions,
        unfamiliar_document_codes_become_questions,
        any_number_of_a_credit_makes_the_kind_a_question,
        other_rows_do_not_change_the_result_of_a_refund,
        only_won_deals_earn_commission,
        ambiguous_deals_stop_the_import,
        converted_amounts_are_not_converted_again,
        rows_beyond_the_sample_are_checked,
        unused_columns_gain_a_meaning,
        a_date_may_cancel_a_sale,
        credit_letters_follow_a_prefix,
        a_net_amount_is_not_the_tax,
        tax_is_checked_under_other_headings,
        a_campaign_list_may_be_empty,
        receipts_for_invoices_are_payments,
    )))
