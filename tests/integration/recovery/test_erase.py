#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""An erased and restored installation has no marker left, and pays the same as an untouched twin.

A backup can be restored only under its own topic prefix, so the twin is the original installation,
which continues after the backup. test_erase_files.py covers each field of each schema.
"""
from __future__ import annotations

import json
import re
from datetime import datetime, timezone

from fixtures import backup_files, ctl
from fixtures.small_site import Site
from rig import ROOT, kafka, offsets
from rig.payouts import accepting
from rig.redis import Redis
from rig.stage import Stage, main, must
from rig.workers import WORKERS, tallyctl

PHONE = "13800138000"
TEXT = f"Ann, Joanna and \u5f20\u4f1f on {PHONE}"
MARKERS = re.compile(rf"\bAnn\b|Quill|\u5f20\u4f1f|u5f20|{PHONE}")
TOKENS = re.compile(r"erased-[0-9a-f]{16}")
LISTED_ALERT_EVENTS = 64
MAPPING = f"""# Ask {TEXT}
[orders]
order_id = auto
time = {{Date}}
payee_id = {{Seller}}
amount = {{Amount}}
paid_at = {{Date}}
"""
SECTIONS = ("[orders]\norder_id = {ID}\namount = {Sum}\npayee_id = {Seller}",
            "[orders]\norder_id = b{ID}\namount = {Sum}\npayee_id = p-2\noverlays = sdr:{Seller}",
            "[activities]\nactivity_id = {ID}\nactivity = demo\npayee_id = {Seller}",
            "[visits]\nvisit_id = {ID}\npayee_id = {Seller}",
            "[deals]\nopportunity_id = d{ID}\namount = {Sum}\npayee_id = {Seller}")


def message(event_type, event_id, data):
    key = next(iter(data.values()))
    return kafka.Message(key, json.dumps({**ctl.event(event_type, event_id, key), "data": data,
                                          "note": TEXT}).encode(), (("author", "Ann"),))


def send(site, topic, messages):
    kafka.send(site.place.brokers, site.place.topic(topic), messages)


def examples(topic, *openings):
    """Sends the openings first, and then an example of every event that has an erasable field."""
    files = sorted((ROOT / "schemas" / topic).glob("*.json"))
    schemas = [json.loads(file.read_text()) for file in files]
    for schema in sorted(schemas, key=lambda one: one["title"] not in openings):
        texts = {name: TEXT for name, field in schema.get("properties", {}).items()
                 if field.get("x-erase") == "replace"}
        if texts or schema["title"] in openings:
            yield message(schema["title"], schema["title"], schema["examples"][0] | texts)


def send_events(site):
    orders = [event for order_id in ("o-1", "o-2") for event in (
        ctl.created(order_id, "p-1", 100000, note=TEXT), ctl.paid(order_id, "a", 60000),
        ctl.paid(order_id, "b", 40000))]
    orders += [ctl.event("payment.voided", "void", "o-2", 11, payment_id="b", reason=reason)
               for reason in (TEXT, TEXT, TEXT.replace("Ann", "ANN"))]
    # This refund is held and then rejected, so its dead letter is truncated.
    orders += [ctl.created("o-3", "p-2", 500),
               ctl.refunded("o-3", "a", "r", 900) | {"note": f"{TEXT} " * 400},
               ctl.paid("o-3", "a", 500), ctl.paid("o-1001", "pay-1", 100),
               ctl.created("o-1001", "p-2", 100)]
    ctl.send(site.place, orders, wait=False)
    send(site, "orders", [*examples("orders"),
                          kafka.Message("o-9", json.dumps([TEXT])[:-1].encode())])
    send(site, "credits", examples("credits"))
    send(site, "campaigns", examples("campaigns", "campaign.drafted", "campaign.submitted"))
    send(site, "leads", examples("leads", "lead.created", "opportunity.opened", "visit.registered",
                                 "registration.submitted"))
    ctl.settle(site.place)


def import_file(site, seller):
    file, mapping = site.stage.folder / f"{seller}.csv", site.stage.folder / "sales.mapping"
    file.write_text(f"Date,Seller,Amount\n{ctl.DAY},{seller},700\nTotal,,701\n")
    mapping.write_text(f"doubts = warn\nsource = s{len(seller)}\n{MAPPING}")
    return tallyctl(site.place, "import", str(file), "--mapping", str(mapping), "--yes",
                    check=False)


def import_section(site, section, *options):
    file, mapping = site.stage.folder / "Ann_Quill.csv", site.stage.folder / "section.mapping"
    file.write_text(f"ID,Sum,Date,Seller\nn-1,100,{ctl.DAY},Ann Quill\n")
    mapping.write_text(f"source = k{SECTIONS.index(section)}\n{section}\ntime = {{Date}}\n")
    return tallyctl(site.place, "import", str(file), "--mapping", str(mapping), "--yes", *options,
                    check=False)


def check_namesake_is_not_credited(site):
    done = import_section(site, SECTIONS[0], "--conflicts", "keep")
    must(done.returncode == 0 and "nothing to change" in done.stdout, f"{done}")
    site.run("publish", "--wait", ctl.write(site.stage, "namesake.json", [
        ctl.PEOPLE[-2] | {"payee_id": "p-9", "name": "Ann Quill"}]))
    for section in SECTIONS:
        done = import_section(site, section)
        must(done.returncode == 65 and "p-1, whose name was erased" in done.stderr, f"{done}")
        done = import_section(site, section, "--conflicts", "keep")
        must(done.returncode == 0 and "nothing to change" in done.stdout, f"{done}")
    done = import_section(site, SECTIONS[0], "--conflicts", "overwrite")
    must(done.returncode == 0 and "p-1 -> p-9" in done.stdout, f"{done}")


def publish_names(site, name):
    company, *_, team, person, plan = ctl.PEOPLE
    site.run("publish", "--wait", ctl.write(site.stage, "names.json", [
        company | {"name": TEXT, "display": {"names_in_redis": True}}, team | {"name": TEXT},
        person | {"name": name}, person | {"payee_id": "p-2", "name": "Joanna"},
        plan | {"version": 2, "valid_from": "2026-01-01", "components": [
            {"component_id": "sdr", "on": "booked", "role": "sdr", "rows": [{"rate_ppm": 10000}]},
            {"component_id": "demo", "on": "activity", "activity": "demo",
             "rows": [{"amount": 500}]}]},
        {"kind": "partner", "partner_id": "partner-1", "name": "\u5f20\u4f1f"},
        {"kind": "kpi", "kpi_id": "share", "name": TEXT, "period": "month"},
        *({"kind": kind, f"{kind}_id": "web", "name": TEXT}
          for kind in ("product", "channel", "project", "segment"))]))


def start_with_forgetful_alerts(site):
    """Logic version 2 discards old event IDs, whose digests an upgrade writes to the log."""
    for worker, topic, version in (("alerts", "signals", 2), ("orders", "orders", 10)):
        group = (site.place.brokers, f"{site.place.group_prefix}tallyworks-{worker}",
                 site.place.topic(topic))
        offsets.commit(*group, {
            partition: one._replace(
                metadata=re.sub(r"(first|logic)=\d+", rf"\1={version}", one.metadata))
            for partition, one in enumerate(offsets.fetch(*group, 2))})
    data = json.loads(next(examples("signals")).value)["data"]
    send(site, "signals", [message("signal.changed", f"s-{number}", data)
                           for number in range(LISTED_ALERT_EVENTS + 2)])


def upgrade_with_conflict(site):
    """The old rules ignore the second version, and open an item that its digest identifies."""
    versions = [ctl.event("payment.voided", "version", "o-7", 11, payment_id="a", reason=reason,
                          as_of=f"{ctl.DAY}T12:00:00Z") | {"dataschema": "urn:tallyworks:events:7"}
                for reason in ("Zed asked", "Zed insisted")]
    ctl.send(site.place, [ctl.created("o-7", "p-1", 500), ctl.paid("o-7", "a", 500), *versions],
             wait=False)
    ctl.settle(site.place)
    now = datetime.now(timezone.utc).isoformat(timespec="milliseconds")
    site.run("upgrade", "--yes", "--check-since", now)


def plant(site):
    upgrade_with_conflict(site)
    publish_names(site, "Ann")
    site.run("backup", site.backups)
    publish_names(site, "Ann Quill")
    send_events(site)
    for seller in "Ann Quill", "Joanna":
        done = import_file(site, seller)
        must(done.returncode == 0, f"{done}")
    for section in SECTIONS:
        done = import_section(site, section)
        must(done.returncode == 0, f"{done}")
    site.run("adjust", "p-1", "12.00", "--month", "2026-03", "--reason", TEXT)
    site.run("account", "hold", "p-2", "--reason", TEXT)
    site.run("dlq", "settle", "--key", "o-9", "--note", TEXT)
    site.run("items", "accept", *(item["item_id"] for item in site.run("items")["items"]),
             "--reason", TEXT)
    site.run("period", "close", "2026-03", "--expect-revenue", "1", "--accept-difference", TEXT)
    site.run("archive", "--older-than", "30d")
    ctl.settle(site.place)


def redis_content(site, pattern="*"):
    with Redis(site.place.redis_url) as redis:
        return redis.dump(pattern=site.place.redis_prefix + pattern)


def results(site):
    text = json.dumps([redis_content(site, "sales:*"), site.run("account"), site.run("items"),
                       *(site.run("statement", payee_id, "2026-03")
                         for payee_id in ("p-1", "p-2"))],
                      ensure_ascii=False, sort_keys=True)
    return TOKENS.sub("X", MARKERS.sub("X", text.replace("Ann Quill", "X")))


def continue_business(site, *causes):
    statuses = [import_file(site, seller).returncode for seller in ("Ann Quill", "Joanna")]
    ctl.send(site.place, [ctl.refunded(order_id, "a", f"late-{order_id}", 5000)
                          | {"time": "2026-04-02T08:00:00Z"}
                          for order_id in ("o-1", "o-2")], wait=False)
    send_events(site)
    site.run("period", "close", "2026-04",
             *accepting("refused:id_conflict", "refused:not_json", "refused:over_refund", *causes))
    statements = [json.loads(record.value)["data"]
                  for record in kafka.read(site.place.brokers, site.place.topic("statements"))
                  if b'"statement.issued"' in record.value]
    return statuses, {(one["payee_id"], one["period"], name): value for one in statements
                      for name, value in one.items() if isinstance(value, int)}


def decoded(record):
    parts = record.key, record.value, *(part for header in record.headers for part in header)
    return b" ".join(part or b"" for part in parts).decode()


def check_no_marker_remains(site):
    site.run("backup", site.stage.folder / "next")
    records = backup_files.read(site.stage.folder / "next")
    for text in *map(decoded, records), *map(str, redis_content(site).items()):
        must(not MARKERS.search(text), text)
    must("Joanna" in str(redis_content(site, "names:*")), "Joanna was erased")
    for kind in "tw-cut", "entities.recovered", "entities.archived", '"action":"erase"':
        must(any(kind in decoded(record) for record in records), f"no record has {kind}")


def check_recovered_digests(site):
    first = next(record for record in backup_files.read(site.stage.folder / "next")
                 if record.topic == site.place.topic("signals") and b'"s-0"' in record.value)
    send(site, "signals", [kafka.Message(first.key.decode(), first.value)])
    ctl.settle(site.place)
    must(not list(kafka.read(site.place.brokers, site.place.topic("signals.dlq"))),
         "an erased event conflicts with its own recovered digest")


def check_settled_conflict_is_kept(site, listed):
    listed.write_text("text\nZed\n")
    report = site.run("erase", site.backups, "--list", listed)
    must([one["matches"] for one in report["replaced"]] ==
         [one["matches"] for one in report["remaining"]] == [1], f"{report}")


def test() -> None:
    with Stage("erase") as stage:
        site, listed, erased = Site(stage), stage.folder / "list.csv", stage.folder / "erased"
        site.worker_names = list(WORKERS)
        start_with_forgetful_alerts(site)
        with site.workers() as fleet:
            fleet.settle()
            plant(site)
            before = results(site)
            site.run("backup", site.backups)
            statuses, twin_pay = continue_business(site)
        must(statuses == [0, 0] and any(key[1] == "2026-04" for key in twin_pay), f"{twin_pay}")
        site.destroy()
        check_settled_conflict_is_kept(site, listed)
        listed.write_text(f"payee_id,text\np-1,\npartner:partner-1,\n,{PHONE}\n")
        report = site.run("erase", site.backups, "--list", listed, "--into", erased, "--yes")
        must(report["complete"] and len(report["warnings"]) == 1, f"{report}")
        site.run("restore", erased)
        with site.workers() as fleet:
            fleet.settle()
            site.run("verify")
            check_no_marker_remains(site)
            after = results(site)
            must(after == before, f"{after}\ninstead of\n{before}")
            must(not ctl.order(site.place, "o-1"), "an unaffected order left the archive")
            check_recovered_digests(site)
            # The resent adjustment now differs from the stored one, whose reason was erased.
            statuses, pay = continue_business(site, "refused:already_exists")
            must(statuses == [65, 0] and pay == twin_pay, f"{statuses} {pay} instead of {twin_pay}")
            check_namesake_is_not_credited(site)


if __name__ == "__main__":
    main(test)
