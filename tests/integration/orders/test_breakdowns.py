#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""A regional dashboard and a ledger, built from Redis and the topics, match the source data."""
import json
import sys
from dataclasses import replace
from datetime import datetime, timedelta, timezone
from pathlib import Path
from urllib.parse import quote

from fixtures import ctl
from fixtures.browser import Browser
from fixtures.dashboard_client import Dashboard, until
from rig import kafka
from rig.payouts import close_generated
from rig.redis import Redis
from rig.redis_cluster import RedisCluster, reader
from rig.stage import Stage, main, must, seed
from rig.users import User, sso_settings
from rig.workers import Fleet, tallyctl

sys.path.append(str(Path(__file__).resolve().parents[2] / "cases"))
import regional_sales as model  # noqa: E402

MONTH = model.MONTHS[0]
USERS = "login,payee_id,unit_id\nregional,,east\nfinance,ann,\n"
CONTEST = {"kind": "contest", "contest_id": "best", "unit_id": "dresden", "measure": "collected",
           "entrants": "payees", "period": "month", "prizes": [500]}
BOARDS = {"measures": ["signed", "leads", "collected", "commission"], "periods": ["month"],
          "kinds": ["city", "partner", "channel"]}
MEMBERS = {"payee": "all", "team": "teams", "city": "cities", "partner": "partners",
           "channel": "channels"}


def order(order_id, amount, day=f"{MONTH}-15", **more):
    return [event | {"time": f"{day}T08:00:00Z"} for event in
            (ctl.created(order_id, None, amount, **more), ctl.paid(order_id, "p", amount))]


class Site:
    def __init__(self, stage):
        self.stage, self.place = stage, stage.place()
        tallyctl(self.place, "topics", "create", "--partitions", "2", "--reference",
                 str(ctl.write(stage, "company.json", [*model.company(), CONTEST])))

    def publish(self, *records, check=True, **settings):
        file = ctl.write(self.stage, "change.json", [model.company(**settings)[0], *records])
        return tallyctl(self.place, "publish", "--wait", str(file), check=check)

    def send(self, events):
        tallyctl(self.place, "send", str(ctl.write(self.stage, "events.json", events)))
        ctl.settle(self.place)

    def hashes(self):
        prefix = self.place.redis_prefix
        with Redis(self.place.redis_url) as redis:
            keys = [*redis.keys(f"{prefix}sales:*"), *redis.keys(f"{prefix}leads:*")]
            return dict(zip((key.removeprefix(prefix) for key in keys), redis.hashes(keys)))

    def board(self, measure, members, month):
        key = f"{self.place.redis_prefix}board:{measure}:company:{members}:{month}"
        with Redis(self.place.redis_url) as redis:
            reply = redis.command("ZRANGE", key, 0, -1, "WITHSCORES")
        return dict(zip(reply[::2], map(int, reply[1::2])))

    def postings(self):
        return [json.loads(record.value)["data"]
                for record in kafka.read(self.place.brokers, self.place.topic("commissions"))]


def check_totals(site, sales):
    found, expected = model.stored(site.hashes()), sales.expected()
    must(found == expected, f"unexpected {found - expected}, missing {expected - found}")
    key = next(key for key, _ in expected if key.startswith("sales:channel+city:"))
    must(ctl.answer(site.place, "explain", key)["redis_agrees"], f"{key} is not explained")


def scores(hashes, measure, kind, month):
    prefix = f"{'leads' if measure == 'leads' else 'sales'}:{kind}:"
    return {key[len(prefix):-len(month) - 1]: int(fields[measure]) for key, fields in hashes.items()
            if key.startswith(prefix) and key.endswith(month) and measure in fields}


def check_boards(site):
    hashes = site.hashes()
    for measure in BOARDS["measures"]:
        for kind, members in MEMBERS.items():
            for month in model.MONTHS:
                found = site.board(measure, members, month)
                must(found == scores(hashes, measure, kind, month), f"{measure} {kind}: {found}")


def check_refusals(site):
    pairs = model.company()[0]["breakdowns"][:3]
    tomorrow = f"{datetime.now(timezone.utc) + timedelta(days=1):%F}"
    many = [{"kind": kind, f"{kind}_id": f"n-{n}"} for kind in ("project", "segment")
            for n in range(101)]
    for pair, records, text in (
            ({"kinds": ["city", "channel"]}, [], "not a valid pair"),
            ({"kinds": ["region", "city"]}, [], "not a valid pair"),
            ({"kinds": ["channel", "city"]}, [], "listed twice"),
            ({"kinds": ["channel", "team"]}, [], "set its from date"),
            ({"kinds": ["channel", "team"], "from": tomorrow}, [], "set its from date"),
            ({"kinds": ["project", "segment"], "from": "2099-01-01"}, many, "10201 combinations")):
        done = site.publish(*records, check=False, boards=BOARDS, breakdowns=[*pairs, pair])
        must(done.returncode and text in done.stderr, f"{pair}: {done}")


def check_added_pair(site):
    """The agency's order is older than the pair, so its new seller must not reach the pair."""
    first_day = f"{datetime.now(timezone.utc) + timedelta(days=4):%F}"
    pairs = [*model.company()[0]["breakdowns"], {"kinds": ["channel", "team"], "from": first_day}]
    del pairs[2]
    site.publish(boards=BOARDS, breakdowns=pairs)
    amended = ctl.event("order.amended", "seller", "agency",
                        splits=[{"payee_id": "cy", "weight": 1}])
    site.send([amended | {"time": f"{MONTH}-16T08:00:00Z"}])
    must(not [key for key in site.hashes() if "channel+team" in key], "the pair has a hash")


def check_dashboard(site, finance, manager):
    hashes = site.hashes()
    until(lambda: "board_kinds" in finance.json("live"), "the leaderboards are not listed")
    for user, kind, scope, by, pair in ((manager, "city", "ber:lin", "channel", "channel+city"),
                                        (manager, "region", "east", "project", "project+region"),
                                        (finance, "channel", "50%:off", "city", "channel+city")):
        path = f"parts/{kind}/{quote(scope, safe='')}/{by}/{MONTH}"
        rows = user.json(path)["rows"]
        own = 0 if pair.startswith(kind) else 1
        expected = {ids for ids in scores(hashes, "orders", pair, MONTH)
                    if ids.split(":")[own] == model.scope_id(scope)}
        for row in rows:
            ids = model.scope_id(*((scope, row["id"]) if own == 0 else (row["id"], scope)))
            stored, shown = hashes[f"sales:{pair}:{ids}:{MONTH}"], row["figures"]
            must(shown.get("order_amount", 0) == int(stored.get("order_amount", 0)), f"{row}")
            must(user is finance or "commission" not in shown, f"{row} reveals pay")
            expected.discard(ids)
        must(not expected, f"{path} lacks {expected}")
    for path in (f"parts/city/bonn/channel/{MONTH}", f"parts/channel/web/city/{MONTH}",
                 f"boards/signed/company/cities/{MONTH}"):
        must(manager.get(path)[0] == 403, f"the manager can read {path}")
    must(manager.json("orders/agency")["order"]["area_id"] == "dresden", "the order is hidden")
    listed = manager.json(f"parts/city/dresden/order/{MONTH}")
    must("agency" in [row["id"] for row in listed["rows"]], f"{listed}")
    ranks = finance.json(f"boards/collected/company/cities/{MONTH}")["rows"]
    expected = sorted(scores(hashes, "collected", "city", MONTH).items(),
                      key=lambda entry: (-entry[1], entry[0]))
    must([(row["id"], row["score"]) for row in ranks] == expected, f"{ranks}")


def check_pages(site, user):
    base = f"http://127.0.0.1:{user.port}/#"
    with Browser(site.stage.folder, site.stage.logs) as browser:
        browser.command("Network.enable")
        browser.command("Network.setExtraHTTPHeaders", headers=user.headers)
        browser.open(f"{base}/split/city/dresden/{MONTH}/order_amount")
        browser.click("By channel")
        browser.sees("web", "Total")
        browser.open(f"{base}/board/signed/company/all/{MONTH}")
        browser.click("Cities")
        browser.sees(*site.board("signed", "cities", MONTH), "ranked")
        errors = [line for line in browser.complaints() if not line.startswith("network")]
        must(not errors, f"{errors}")


def check_ledger(site):
    close_generated(site.place, MONTH)
    ctl.settle(site.place)
    postings = site.postings()
    prizes = [(one["payee_id"], one["city_id"], one.get("channel_id")) for one in postings
              if one.get("kind") == "prize"]
    must(prizes == [("cy", "dresden", None)], f"the prizes are {prizes}")
    booked, stored = model.ledger(postings), model.commissions(site.hashes())
    for totals in (booked, stored):  # This pair was removed before the last correction.
        for key in [key for key in totals if "channel+partner" in key]:
            del totals[key]
    must(booked == stored, f"the ledger differs in {booked.items() ^ stored.items()}")


def marketing_event(kind, **data):
    return {"specversion": "1.0", "id": f"{kind}/{'/'.join(map(str, data.values()))}",
            "source": "/crm", "type": kind, "time": f"{MONTH}-15T08:00:00Z", "data": data}


def unit_total(site, scope, measure):
    family = "leads" if measure == "leads" else "sales"
    return int(site.hashes().get(f"{family}:{scope}:{MONTH}", {}).get(measure, 0))


def check_moved_city(site):
    """A backdated publication moves the records that have only an area or a unit."""
    def totals(scope):
        return [unit_total(site, scope, measure) for measure in ("order_amount", "leads", "spend")]

    def publish_city(region):
        site.publish({"kind": "city", "unit_id": "atlantis", "parent_id": region,
                      "valid_from": f"{MONTH}-01"}, boards=BOARDS)
        ctl.settle(site.place)
        return [[now - then for now, then in zip(totals(scope), start)]
                for scope, start in before.items()]

    def items():
        return tallyctl(site.place, "items", check=False).stdout

    site.send([marketing_event("lead.created", customer_key="secret", lead_id="stray",
                               channel_id="web", area_id="atlantis"),
               marketing_event("cost.booked", cost_id="fair", amount=70, currency="CNY",
                               unit_id="atlantis")])
    listed = " ".join(items().split())
    must('"atlantis" (order_id lost)' in listed and '"atlantis" (lead_id stray)' in listed
         and "secret" not in listed, f"the unknown area is reported as {listed}")
    before = {scope: totals(scope) for scope in ("city:atlantis", "region:east", "region:west")}
    moved, none = [5_00, 1, 70], [0, 0, 0]
    must(publish_city("east") == [moved, moved, none], "the new city lacks its records")
    must("area_id" not in items(), "the published area is still reported")
    must(publish_city("west") == [moved, none, moved], "records have stayed in the old region")


def check_unprocessed_cost(site, campaigns):
    """The cost waits for a stopped worker while its city moves back to the east."""
    def spend():
        return [unit_total(site, f"region:{region}", "spend") for region in ("east", "west")]

    east, west = spend()
    campaigns.drain()
    cost = marketing_event("cost.booked", cost_id="poster", amount=5, currency="CNY",
                           unit_id="atlantis")
    tallyctl(site.place, "send", str(ctl.write(site.stage, "cost.json", [cost])))
    city = {"kind": "city", "unit_id": "atlantis", "parent_id": "east", "valid_from": f"{MONTH}-01"}
    tallyctl(site.place, "publish", str(ctl.write(site.stage, "city.json", [city])))
    campaigns.start()
    ctl.settle(site.place)
    must(spend() == [east + 75, west - 70], f"{spend()} after {east} and {west}")


def check_transferred_owner(site):
    """Eve has no orders, and her customer has more leads than its document can list."""
    def publish_eve(team_id, **start):
        record = {"kind": "person", "payee_id": "eve", "team_id": team_id, "level": 1, **start}
        done = site.publish(record, boards=BOARDS)
        ctl.settle(site.place)
        return unit_total(site, "team:t-eve", "leads"), done.stdout + done.stderr

    site.publish({"kind": "team", "unit_id": "t-eve", "parent_id": "bonn"}, boards=BOARDS)
    publish_eve("t-eve")
    site.send([marketing_event("lead.created", customer_key="chain", lead_id=f"shop-{n}",
                               channel_id="web", payee_id="eve") for n in range(600)])
    must(publish_eve("t-cy")[0] == 600, "an undated transfer has moved past leads")
    count, report = publish_eve("t-dan", valid_from=f"{MONTH}-01")
    must(count == 0 and "units or rates: 600" in report, f"{count} leads have stayed: {report}")
    left = ctl.answer(site.place, "recalculate", "--since", f"{MONTH}-01", "--units")
    must("moved" not in left, f"records are still misplaced: {left}")


def check_recent_transfer(site):
    """Events are dated after a transfer that starts soon, if their source's clock is fast."""
    now = datetime.now(timezone.utc)
    later = now + timedelta(hours=1)
    rated = {"channel_id": "web", "payee_id": "eve"}
    site.send([event | {"time": f"{later:%FT%TZ}"} for event in (
        marketing_event("lead.created", customer_key="chain", lead_id="early", **rated),
        marketing_event("survey.answered", customer_key="guest", mark=7, **rated))])
    version = marketing_event("lead.created", customer_key="ahead", lead_id="ahead", **rated,
                              as_of=f"{now:%FT%TZ}", assigned_at=f"{later:%FT%TZ}")
    site.send([version | {"time": f"{now:%FT%TZ}"}])
    site.publish({"kind": "person", "payee_id": "eve", "team_id": "t-eve", "level": 1,
                  "valid_from": f"{now + timedelta(minutes=30):%FT%TZ}"}, boards=BOARDS)
    ctl.settle(site.place)
    found = site.hashes().get(f"leads:team:t-eve:{later:%Y-%m}")
    must(found == {"leads": "2", "answers": "1", "marks": "7"}, f"the new team has {found}")
    left = ctl.answer(site.place, "recalculate", "--since", f"{MONTH}-01", "--units")
    must("moved" not in left, f"records are still misplaced: {left}")


def check_rebuild_in_cluster(site):
    def totals(place):
        with reader(place) as redis:
            found = redis.dump((), f"{place.redis_prefix}*")
        return {key: value for key, value in found.items() if key.removeprefix(
            place.redis_prefix).startswith(("sales:", "leads:", "scopes.", "board:"))}

    with RedisCluster(site.stage.folder / "cluster") as nodes:
        cluster = replace(site.place, redis_url=nodes.url, redis_mode="cluster")
        with Fleet(cluster, site.stage.logs / "cluster", settings=ctl.SOON) as fleet:
            fleet.settle()
        must(totals(cluster) == totals(site.place), "the rebuilt totals differ")
        tallyctl(cluster, "verify")


def test():
    sales = model.Sales(seed(), 12, costs=True)
    with Stage("breakdowns") as stage:
        site = Site(stage)
        with Fleet(site.place, stage.logs, settings=ctl.SOON) as fleet:
            site.send(sales.shuffled())
            check_totals(site, sales)
            site.publish(boards=BOARDS | {"measures": ["signed"], "kinds": ["city"]})
            site.publish(boards=BOARDS)
            check_boards(site)
            # Without this contract, some seeds would leave the cities' leaderboard empty.
            contract = ctl.event("contract.signed", "contract", "agency", amount=700_00,
                                 currency="CNY") | {"time": f"{MONTH}-15T08:00:00Z"}
            site.send([*order("agency", 700_00, area_id="dresden", partner_id="north"), contract,
                       *order("lost", 5_00, area_id="atlantis")])
            check_moved_city(site)
            check_unprocessed_cost(site, fleet.named("campaigns")[0])
            check_transferred_owner(site)
            check_recent_transfer(site)
            dashboard = Dashboard(site.place, stage.logs, **sso_settings(stage.folder, USERS))
            fleet.members.append(dashboard.start())
            finance = User(dashboard.ready("/readyz").port, "finance", "finance").ready()
            check_dashboard(site, finance, User(dashboard.port, "regional", "manager"))
            check_pages(site, finance)
            check_refusals(site)
            check_added_pair(site)
            check_ledger(site)
            check_boards(site)
            tallyctl(site.place, "verify")
        check_rebuild_in_cluster(site)


if __name__ == "__main__":
    main(test)
