#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""After an operator's accident, every command names the true cause, none advises a step that
destroys the last correct state, and the documented way back gives the exact pay.

The fault tests cover the workers' reactions.
"""
from __future__ import annotations

import json
import os
import subprocess
from copy import copy
from dataclasses import replace

from fixtures import ctl
from fixtures.environment import Log, said
from fixtures.small_site import COMMISSION, MONTH, REFUSED, Site
from rig import compaction, free_port, kafka, offsets, program
from rig.payouts import accepting
from rig.redis import Redis
from rig.stage import Stage, main, must
from rig.workers import Worker, tallyctl

SALES = range(20)
DATA, NOT_FOUND, TRY_AGAIN = 65, 66, 75
KEEP_REDIS = "Keep Redis"
DAMAGED_BACKUP = "restore an earlier backup"
MISMATCH = "does not match the outputs of the workers"
HARMFUL_ADVICE = ("empty Redis and", "an empty Redis", "tallyctl repair", "publish one first")


def must_name(site, cause, *arguments, status=REFUSED):
    done = tallyctl(site.place, *map(str, arguments), check=False)
    text = done.stdout + done.stderr.replace("tallyctl repair: ", "")
    must(done.returncode == status and cause in text and KEEP_REDIS in text, f"{done}")
    must(not any(advice in text for advice in HARMFUL_ADVICE), f"harmful advice: {done}")
    return text


def must_diagnose(site, cause):
    text = must_name(site, cause, "doctor", "--stall-timeout", "1")
    must(text.split("\nhistory ")[1].count(cause) == 1, f"the cause is repeated: {text}")


def sale_file(site):
    return ctl.write(site.stage, "sale.json", [ctl.created("o-new", "p-1", 100000)])


def person_file(site):
    return ctl.write(site.stage, "person.json", [{**ctl.PEOPLE[4], "payee_id": "p-2"}])


def site_with_backup(stage):
    site = Site(stage)
    with site.workers():
        site.sell(SALES)
    site.run("backup", site.backups)
    return site


def recreate(site, name):
    topic = site.place.topic(name)
    offsets.delete_topics(site.place.brokers, [topic])
    tallyctl(site.place, "topics", "create", "--partitions", "2", check=False)
    offsets.await_partitions(site.place.brokers, topic, 1 if name == "reference" else 2)


def must_recover(site):
    """Follows "Recover from damaged history" in backup-and-restore.md."""
    site.run("backup", site.backups, "--verify")
    site.place = replace(site.place, redis_prefix=f"{site.place.redis_prefix[:-1]}-new:")
    site.delete_topics()
    site.run("restore", site.backups)
    with site.workers():
        site.sell(range(len(SALES) + 5))
        site.must_pass("history", "shards", "outputs")
        closed = site.run("period", "close", MONTH)
    must("check_error" not in closed, f"the restore causes a warning: {closed}")
    paid = site.total("statements", "payable")
    must(paid == (len(SALES) + 5) * COMMISSION, f"{paid} was paid")
    site.run("backup", site.backups)


def compact(site, *names):
    compaction.compact(site.place.brokers, *map(site.place.topic, names))


def compacted_input(stage):
    site, cause = Site(stage), "orders has lost or changed records"
    site.run("backup", site.backups)
    with site.workers():
        site.sell(SALES)
    compact(site, "orders", "credits")
    must_diagnose(site, cause)
    # The last record of `credits` is gone, as if Kafka had been restored from an older snapshot.
    must_name(site, "credits has lost or changed records", "repair", "--yes")
    must_name(site, cause, "verify", "--worker", "orders", status=DATA)
    must_name(site, cause, "backup", site.backups)
    elsewhere = stage.folder / "damaged"
    must_name(site, cause, "backup", elsewhere)
    must_name(site, cause, "backup", elsewhere, "--full", status=0)
    site.run("backup", elsewhere)
    site.must_refuse("cannot rebuild Redis", "backup", elsewhere, "--verify", status=DATA)
    must_recover(site)


def recreated_reference(stage):
    site, cause = site_with_backup(stage), "the reference topic has lost or changed records"
    recreate(site, "reference")
    for refilled in (False, True):
        if refilled:  # Another program fills the offsets that the shards refer to.
            kafka.send(site.place.brokers, site.place.topic("reference"),
                       [kafka.Message("other", b"{}")] * 20)
        must_name(site, cause, "publish", person_file(site))
        must_name(site, cause, "period", "close", MONTH)
    must_diagnose(site, cause)
    must_name(site, cause, "backup", site.backups)
    must_name(site, cause, "verify")
    must_name(site, cause, "repair", "--yes")
    must_recover(site)


def recreated_input(stage):
    site, cause = site_with_backup(stage), "credits was recreated"
    recreate(site, "credits")
    must_diagnose(site, cause)
    for command in (["repair", "--yes"], ["verify"], ["period", "close", MONTH],
                    ["topics", "create", "--partitions", "2"]):
        must_name(site, cause, *command)
    site.must_refuse("it was recreated", "backup", site.backups)
    for flags in (["--full"], []):
        site.run("backup", site.backups, *flags)
        site.must_refuse(f"{DAMAGED_BACKUP}, such as --number 1", "backup", site.backups,
                         "--verify", status=DATA)
    listed = site.run("backup", site.backups, "--list")["backups"]
    must([bool(one["problem"]) for one in listed] == [False, True, True], f"{listed}")


def must_mark(site, folder, *flags, warning="balances was recreated"):
    text = tallyctl(site.place, "backup", str(folder), *flags).stderr
    misleading = ("tallyctl repair", "CreateTime", "power failure")
    must(warning in text and not any(advice in text for advice in misleading),
         f"backup {flags} says: {text}")
    site.must_refuse(DAMAGED_BACKUP, "backup", folder, "--status", status=DATA)
    site.must_refuse(DAMAGED_BACKUP, "backup", folder, "--verify", status=DATA)


def stock_event(kind, amount, location="shop", hour=8):
    return {"specversion": "1.0", "id": f"{kind}-{location}", "source": "/stock",
            "type": f"balance.{kind}", "time": f"{ctl.DAY}T{hour:02}:00:00Z",
            "data": {"balance_id": "product:sofa", "location_id": location, "amount": amount}}


def site_with_stock(stage, events):
    site = Site(stage)
    site.worker_names += ["balances", "alerts"]
    product = {"kind": "product", "product_id": "sofa", "reorder_days": 5}
    with site.workers():
        site.run("publish", ctl.write(stage, "product.json", [product]))
        ctl.settle(site.place)
        site.run("send", ctl.write(stage, "stock.json", events))
        ctl.settle(site.place)
    return site


def refill(site, name, key, events):
    recreate(site, name)
    kafka.send(site.place.brokers, site.place.topic(name),
               [kafka.Message(event["data"][key], json.dumps(event).encode()) for event in events])
    site.empty_redis()


def refilled_input(stage):
    """Only the outputs show this damage, because Redis is empty and no backup exists."""
    site = Site(stage)
    with site.workers():
        site.sell(SALES)
    refill(site, "orders", "order_id",
           [ctl.created(f"o-{number}", "p-1", 100000) for number in range(100, 300)])
    must_mark(site, site.backups, warning=f"orders {MISMATCH}")
    must_mark(site, site.backups, warning=f"{DAMAGED_BACKUP} from another directory")
    site.must_refuse("cannot be repaired", "repair", "--yes")


def refilled_input_without_new_outputs(stage):
    """The replay misses no output, but Kafka has outputs that the replay does not produce."""
    site = site_with_stock(stage, [stock_event("counted", 5),
                                   stock_event("moved", -7, hour=9)])
    refill(site, "balances", "balance_id",
           [stock_event("counted", 5, f"shop-{number}") for number in range(30)])
    must_mark(site, site.backups, warning=f"balances {MISMATCH}")
    site.must_refuse("its topics were recreated", "repair", "--yes")


def replace_redis(site):
    """Returns a view of the site that has an unused Redis prefix."""
    view = copy(site)
    view.place = replace(site.place, redis_prefix=f"new-{site.place.redis_prefix}")
    return view


def lose_offsets(site, worker):
    offsets.delete(site.place.brokers, f"{site.place.group_prefix}tallyworks-{worker}",
                   site.place.topic(worker), 2)


def recreated_internal_topic(stage):
    """The scoreboard has published nothing, so only the writers of its input show the loss."""
    site = Site(stage)
    with site.workers():
        site.sell(SALES)
    recreate(site, "measures")
    must_mark(replace_redis(site), site.backups, warning=f"measures {MISMATCH}")
    lose_offsets(site, "orders")
    must_name(site, "measures was recreated", "repair", "--yes")


def expired_outputs(stage):
    """Follows "Lost committed offsets" in runbook.md."""
    site = Site(stage)
    with site.workers():
        site.sell(SALES)
        ctl.send_odd(site.place, "no event", partition=0)
        ctl.settle(site.place)
    rejected = site.place.topic("orders.dlq")
    offsets.cut(site.place.brokers, rejected, offsets.topic_ends(site.place.brokers, rejected))
    lose_offsets(site, "orders")
    site.must_refuse("If retention has deleted them", "repair", "--yes")
    site = replace_redis(site)
    site.run("repair", "--yes")
    with site.workers():
        site.sell(SALES)
        site.run("period", "close", MONTH, *accepting("refused:not_json"))
    must(site.total("statements", "payable") == len(SALES) * COMMISSION, "the pay is wrong")


def recreated_input_without_outputs(stage):
    """Only Redis and the earlier backups show this damage, and a backup must work without Redis."""
    site = site_with_stock(stage, [stock_event("counted", 5)])
    site.run("backup", site.backups)
    recreate(site, "balances")
    with_redis, first, second = site.place, stage.folder / "first", stage.folder / "second"
    must_mark(site, first)

    site.place = replace(with_redis, redis_url=f"unix://{stage.folder}/none")
    site.must_refuse("it was recreated", "backup", site.backups)
    must_mark(site, site.backups, "--full")
    for flags in (["--full"], []):
        must_mark(site, site.backups, *flags, warning=DAMAGED_BACKUP)
    for flags in ([], ["--verify"]):  # Nothing shows the damage to a backup in a new directory.
        site.must_refuse("unless the topic was recreated", "backup", second, *flags, status=0)

    site.place = with_redis
    must_mark(site, second)
    site.destroy()
    done = tallyctl(site.place, "restore", str(second))
    must(DAMAGED_BACKUP in done.stderr and "Start the workers" not in done.stdout, f"{done}")


def deleted_inputs(stage):
    """The first missing input is named, and orders is missed even without its dead letters."""
    site, advice = site_with_backup(stage), "If it was deleted, keep Redis and restore a backup"
    with site.workers():
        site.run("period", "close", "2026-02")  # A pay run needs a closed month.
    for name in ("balances", "orders", "orders.dlq"):
        offsets.delete_topics(site.place.brokers, [site.place.topic(name)])
        for command in (["verify"], ["period", "close", MONTH], ["backup", site.backups, "--full"],
                        ["payroll", "run", "weekly", "--month", MONTH]):
            site.must_refuse(f"{name.removesuffix('.dlq')}. {advice}", *command, status=NOT_FOUND)
    site.must_refuse(advice, "send", sale_file(site), status=NOT_FOUND)
    site.must_refuse(advice, "topics", "check")
    must_recover(site)


def stale_copy(stage):
    """Commands read a copy of Redis from before a close, while the workers use the original."""
    site = site_with_backup(stage)
    prefix, stale = site.place.redis_prefix, f"stale-{site.place.redis_prefix}"
    with Redis(site.place.redis_url) as redis:
        for key in redis.keys(f"{prefix}*"):
            redis.command("COPY", key, stale + key.removeprefix(prefix))
    with site.workers():
        site.run("period", "close", MONTH)
        ctl.settle(site.place)
        site.place = replace(site.place, redis_prefix=stale)
        site.must_refuse("has 0 of 1 statements", "statement", "p-1", MONTH, status=TRY_AGAIN)
        site.must_refuse("check that redis.url", "doctor", "--stall-timeout", "1")


def added_partitions(stage):
    site, cause = site_with_backup(stage), "has 4 partitions, but its shards were written with 2"
    topic = site.place.topic("orders")
    offsets.add_partitions(site.place.brokers, topic, 4)
    must_diagnose(site, cause)
    for command in (["repair", "--yes"], ["verify"], ["period", "close", MONTH]):
        must_name(site, cause, *command)
    site.place = replace(site.place, redis_url=f"unix://{stage.folder}/absent.sock")
    must_name(site, cause, "send", sale_file(site))
    must_name(site, cause, "backup", site.backups)
    must(not any(b"o-new" in (record.value or b"")
                 for record in kafka.read(site.place.brokers, topic)), "the event was sent")


def truncated_input(stage):
    """A current Redis stays usable, but doctor fails because it is now the only copy."""
    site = site_with_backup(stage)
    offsets.cut(site.place.brokers, site.place.topic("orders"), {0: 3})
    with site.workers():
        site.run("period", "close", MONTH)
    must(site.total("statements", "payable") == len(SALES) * COMMISSION, "the pay is wrong")
    site.run("backup", site.backups)
    errors = site.doctor()["history"]["errors"]
    must(len(errors) == 1 and "keep a copy of Redis" in errors[0], f"{errors}")


def expired_backlog(stage):
    site = Site(stage)
    ctl.send(site.place, [ctl.created(f"o-{number}", "p-1", 100000) for number in SALES])
    offsets.cut(site.place.brokers, site.place.topic("orders"), {0: 3})
    for command in (["period", "close", MONTH], ["lag", "--wait"]):
        site.must_refuse("partition 0: the log starts at 3", *command, "--timeout", "1",
                         status=TRY_AGAIN)


def deleted_keys(stage):
    """No counter shows the loss, so the workers take the resent orders for new ones."""
    site, cause = site_with_backup(stage), "3 commissions were posted twice"
    with Redis(site.place.redis_url) as redis:
        redis.command("DEL", *(f"{site.place.redis_prefix}order:o-{number}" for number in range(3)))
    with site.workers():
        site.sell(SALES)
        site.must_refuse(cause, "period", "close", MONTH)
    site.must_refuse(cause, "doctor", "--stall-timeout", "1")
    site.must_refuse(cause, "backup", site.backups)
    must_recover(site)


def unsafe_settings(worker):
    return {line.split('resource="')[1].split('"}')[0].replace('",setting="', " ")
            for line in said(worker, "/metrics").splitlines()
            if line.startswith("tallyworks_unsafe_setting_state") and line.endswith(" 1")}


def evicted_keys(stage):
    site = site_with_backup(stage)
    orders, reference = site.place.topic("orders"), site.place.topic("reference")
    offsets.set_config(site.place.brokers, orders, "retention.ms", "604800000")
    offsets.set_config(site.place.brokers, reference, "retention.bytes", "1000000000")
    worker = Worker("orders", 2, site.place, stage.logs,
                    {"http.address": f"127.0.0.1:{free_port()}"})
    log = Log(worker.start())
    with Redis(site.place.redis_url) as redis:
        try:
            log.must_say("setting_unsafe", "retention.ms", "retention.bytes")
            expected = {f"{orders} retention.ms", f"{reference} retention.bytes"}
            ctl.eventually(lambda: unsafe_settings(worker) == expected, "no metric for the topics")
            redis.command("CONFIG", "SET", "maxmemory-policy", "allkeys-lru")
            ctl.eventually(lambda: "redis maxmemory-policy" in unsafe_settings(worker),
                           "no metric for Redis")
        finally:
            worker.drain()
        # Only a key with an expiry can be evicted under this policy.
        redis.command("EXPIRE", f"{site.place.redis_prefix}order:o-1", "86400")
        redis.command("CONFIG", "SET", "maxmemory-policy", "volatile-lru", "maxmemory", "1")
        ctl.eventually(lambda: not ctl.order(site.place, "o-1"), "the order was not evicted")
        redis.command("CONFIG", "SET", "maxmemory", "0", "maxmemory-policy", "noeviction")
    must("Redis has evicted keys" in json.dumps(site.doctor()["history"]), "doctor sees nothing")
    site.must_refuse("Redis has evicted keys", "period", "close", MONTH, status=TRY_AGAIN)
    site.run("period", "close", MONTH, "--dry-run", "--force")
    duplicate = ctl.write(stage, "duplicate.json", [ctl.created("o-1", "p-1", 100000)])
    with subprocess.Popen([program("tallyctl"), "send", "--wait", duplicate], text=True,
                          env=os.environ | site.place.environment(), stdout=subprocess.PIPE,
                          stderr=subprocess.PIPE) as sender:
        must("waiting for tally-orders" in sender.stderr.readline(), "send did not wait")
        with site.workers():
            outcome, _ = sender.communicate()
    must("0 applied" in outcome and "1 ignored" in outcome, f"the duplicate counted: {outcome}")
    with site.workers():
        ctl.eventually(lambda: not site.doctor()["history"]["errors"], "Redis was not rebuilt")
        site.sell(SALES)
        site.run("period", "close", MONTH)
    must(site.total("statements", "payable") == len(SALES) * COMMISSION, "the pay is wrong")


def test():
    with Stage("damage-guards", own_redis=True) as stage:
        for accident in (added_partitions, recreated_input, recreated_input_without_outputs,
                         refilled_input, refilled_input_without_new_outputs,
                         recreated_internal_topic, expired_outputs, recreated_reference,
                         truncated_input, deleted_inputs, stale_copy, expired_backlog,
                         compacted_input, deleted_keys, evicted_keys):
            accident(stage)
            stage.say(accident.__name__)


if __name__ == "__main__":
    main(test)
