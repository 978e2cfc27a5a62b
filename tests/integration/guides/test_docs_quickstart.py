#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the quickstart, the leads guide, the README's examples, a restart and a restore."""
import base64
import json
import os
import re
import shutil
import subprocess
import tempfile
from datetime import UTC, datetime
from pathlib import Path

from fixtures.ctl import eventually
from fixtures.demo_ports import HTTP_PORTS, must_need_credentials
from fixtures.guide_steps import WRITE, Shell, blocks_of, write_file
from rig import ROOT, free_port, programs
from rig.stage import main, must
from rig.users import Client

EXAMPLE = re.compile(r"<!-- example: (\S+) -->")
DASHBOARD_OFFSET = 6


def contains(actual, shown):
    if not isinstance(shown, dict):
        return actual == shown
    return all(contains(actual.get(name), value) for name, value in shown.items())


def follow(shell, folder, blocks):
    """Returns the number of outputs that were compared. A JSON output may omit fields."""
    printed, compared = "", 0
    for block in blocks:
        if write := WRITE.match(block.before):
            write_file(folder, write[1], block.text)
        elif example := EXAMPLE.match(block.before):
            must((ROOT / example[1]).read_text() == block.text, f"{example[1]} differs")
        elif block.language == "sh":
            printed = shell.run(block.text)
        else:
            must(contains(json.loads(printed), json.loads(block.text))
                 if block.language == "json" else f"\n{printed}".endswith(f"\n{block.text}"),
                 f"the page shows\n{block.text}but the output was\n{printed}")
            compared += 1
    return compared


def check_dashboard(port, token):
    payroll = Client(port, {"Authorization": f"Bearer {token}"}).ready().json("payroll/2026-03")
    must(payroll["settled"] == 7500, f"the dashboard's payroll is {payroll}")


def check_whole_product(shell, folder, port):
    """Events over HTTP, acknowledgements, rejected events, links and hashing need no settings."""
    user, producer = (Client(port, {"Authorization": f"Bearer {(folder / name).read_text()}"})
                      for name in ("token", "event.token"))
    event = {"specversion": "1.0", "id": "shop-1", "source": "/shop", "type": "signal.changed",
             "time": datetime.now(UTC).isoformat(timespec="seconds"),
             "data": {"alert_key": "shop_closed/7", "name": "shop_closed", "level": "warning",
                      "labels": [{"name": "shop", "value": "7"}]}}
    status, _, body = producer.post("events", event, Content_Type="application/cloudevents+json")
    must(status < 300, f"the event is refused: {body}")

    def statuses():
        return [row["status"] for row in user.json("alerts/company/all?name=shop_closed")["rows"]]

    eventually(statuses, "the alert does not fire")
    user.post("signals", {"type": "alert.acknowledged", "alert_key": "shop_closed/7", "by": "ann"})
    eventually(lambda: statuses() == ["acknowledged"], "the alert is not acknowledged")

    shell.run("echo not JSON | kcat -P -b $TALLY_BROKERS -t signals\n")
    eventually(lambda: (health := user.json("health"))["refused_recent"] and health["refused"] == 1,
               "the status page does not count the rejected event")
    link = re.search(rf":{port}/#.*token=(\S+)", shell.run("tallyctl link payee ann\n"))
    must(link and Client(port, {"Authorization": f"Bearer {link[1]}"}).json("")["user"], "no link")
    leads = base64.b64encode(b"Lead ID,Created Date,Email\nW-1,2026-03-10,e@example.com\n").decode()
    review = user.post("uploads/sales", {"files": [{"name": "leads.csv", "content": leads}],
                                         "dry_run": True, "review": True})[2]
    must(b"hash.email" in review, f"an upload cannot hash customers: {review}")


def check_dead_worker(shell, tree):
    """`make start` fails if a worker exits, even though the other workers have no lag."""
    (tree / "broken").mkdir()
    for path in programs().resolve().glob("tally*"):
        (tree / "broken" / path.name).symlink_to(
            shutil.which("false") if path.name == "tally-balances" else path)
    printed = shell.run('kill -KILL "$(cat local/balances/pid)"\n'
                        'TALLY_TEST_BIN=$PWD/broken make start 2>&1 || echo failed\n')
    must("tally-balances has stopped" in printed and printed.endswith("failed\n"), printed)


def check_lost_hash_key(shell):
    printed = shell.run("mv local/hash.key saved.key\nmake start 2>&1 || echo failed\n"
                        "ls local/hash.key 2>/dev/null || mv saved.key local/hash.key\n")
    must("hash.key is missing" in printed and printed.endswith("failed\n"), printed)


def read_blocks(name, ports):
    page = (ROOT / "docs" / name).read_text()
    return blocks_of(re.sub("|".join(ports), lambda port: ports[port[0]], page))


def follow_readme(shell, folder, quickstart):
    start, *sections = (ROOT / "README.md").read_text().split("\n## ")[1:6]
    commands = "".join(block.text for block in quickstart if block.language == "sh")
    must(blocks_of(start)[0].text.splitlines() == commands.splitlines()[:4],
         "the README must begin with the quickstart's four commands")
    must(follow(shell, folder, blocks_of("\n".join(sections))) == 3,
         "the README must show a commission, a total and an alert")
    log = folder / "orders-2.log"
    eventually(lambda: log.exists() and "event=shard_running" in log.read_text(),
               "the added worker received no partition")
    shell.run("kill $! && wait\n")


def must_be_stopped(tree):
    running = subprocess.run(["pgrep", "--list-full", "--full", f"{tree}/local/"], text=True,
                             capture_output=True, check=False).stdout
    must(not running, f"make down left these processes:\n{running}")


def restart(shell, tree, block, dashboard_port):
    """While the installation is stopped, the demo's data and the build are deleted."""
    stop, start = block.text.splitlines(keepends=True)
    shell.run(stop)
    must_be_stopped(tree)
    shell.run("deploy/demo/down.sh --wipe\nmake clean\n")
    printed = shell.run(start)
    link = re.search(rf":{dashboard_port}/#/setup&token=(\w+)\n", printed)
    must(link and " source local/env\n" in printed, printed)
    order = json.loads(shell.run("tallyctl explain o-1 --json\n"))["order"]
    collected = shell.run(
        "redis-cli -u $TALLY_REDIS_URL --raw HGET tally:sales:team:north:2026-03 collected\n")
    must(order and collected == "300000\n", f"the restart changed the sale: {order}, {collected}")
    check_dashboard(dashboard_port, link[1])


def test():
    ports = {port: str(free_port()) for port in ("19792", "19779")}
    http_port = free_port(HTTP_PORTS)
    settings = {"DEMO_BROKER_PORT": ports["19792"], "DEMO_REDIS_PORT": ports["19779"],
                "DEMO_HTTP_PORT": str(http_port), "TALLY_TEST_BIN": str(programs().resolve()),
                # The test must never reach the user's own folders.
                **dict.fromkeys(("START_DIR", "TRY_DIR", "TALLY_DEMO_DIR", "MAKEFLAGS"), "")}
    *steps, stop_and_start, cleanup = read_blocks("getting-started/quickstart.md", ports)
    restore = [block for block in read_blocks("operations/backup-and-restore.md", ports)
               if block.before == "<!-- step: practise -->"]
    with tempfile.TemporaryDirectory(prefix="tally-quickstart-") as name:
        tree = Path(name)
        for entry in ("Makefile", "deploy"):
            (tree / entry).symlink_to(ROOT / entry)
        shell = Shell(tree, settings)
        try:
            shell.run("trap 'jobs -p | xargs -r kill -KILL' EXIT\n")
            must(follow(shell, tree, steps) == 3, "the quickstart must show three outputs")
            restart(shell, tree, stop_and_start, http_port + DASHBOARD_OFFSET)
            must(follow(shell, tree, read_blocks("guides/leads.md", ports)) == 2,
                 "the leads guide must show two outputs")
            follow_readme(shell, tree, steps)
            must(follow(shell, tree, restore) == 1, "the restore must show the statement")
            must_need_credentials(tree / "local", settings)
            check_whole_product(shell, tree / "local", http_port + DASHBOARD_OFFSET)
            check_lost_hash_key(shell)
            check_dead_worker(shell, tree)
            shell.run(cleanup.text)
            must_be_stopped(tree)
        finally:
            shell.close()
            subprocess.run(["make", "down"], cwd=tree, env=os.environ | settings, check=False)


if __name__ == "__main__":
    main(test)
