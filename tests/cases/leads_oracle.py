# SPDX-License-Identifier: Apache-2.0
"""docs/reference/rules/leads.md once more, in plain Python: what one customer's events come to.

Nothing here is shared with the product. An event is a dict with type, id, source, ms and data; its
handler answers "" (applied), "skipped", "waits" or the code of a refusal.
"""
from __future__ import annotations

from collections import Counter, defaultdict
from datetime import datetime, timedelta
from fractions import Fraction

from random_company import PARENTS, Company, ms_of, text

MINUTE, DAY = 60000, 86400000
FUNNEL = ("leads", "leads_qualified", "leads_contacted", "leads_visited", "leads_subscribed",
          "leads_signed", "leads_paid")
PASSED = {"subscribed": 4, "signed": 5, "paid": 6}
NAMED = ("channel_id", "partner_id", "campaign_id", "project_id", "segment_id")
FORECAST = ("stage", "probability_ppm", "expected_close")


class Firm(Company):
    """The company with what is published for leads."""

    def __init__(self, settings: dict) -> None:
        super().__init__()
        self.deadlines = settings["deadlines"]      # step -> {"minutes": n} or {"days": n}
        self.calendar = settings["calendar"]        # weekdays, from, to, hours, exceptions
        self.routing = settings["routing"]          # [{rota_id, channel_id?}]
        self.rotas = settings["rotas"]              # rota_id -> [payee_id]
        self.protection = settings["protection"]    # category -> days, extension_days, own_days
        self.regions = settings["regions"]          # partner_id -> [region_id]
        self.leaves = settings["leaves"]            # when p6 does

    def in_force(self, payee: str, ms: int) -> bool:
        return ms < self.leaves if payee == "p6" else payee != "p4" or ms >= self.hired

    def units(self, payee: str, ms: int) -> list[tuple[str, str]]:
        """Of then; of who has left, the last."""
        if payee == "p4" and ms < self.hired:
            return []
        moved = payee == "p1" and ms >= self.moves
        team = f"t{(int(payee[1]) + moved) % 3}"
        return [("team", team), ("city", PARENTS[team]), ("region", "r0")]

    def is_open(self, day) -> bool:
        return self.calendar["exceptions"].get(day.isoformat(),
                                               day.isoweekday() in self.calendar["weekdays"])

    def after(self, ms: int, step: str, percent: int) -> int:
        """So many percent of the step's time after the instant."""
        length = self.deadlines[step]
        if "days" in length:
            return ms + length["days"] * DAY * percent // 100
        left, day = length["minutes"] * MINUTE * percent // 100, self.day(ms)
        while True:
            if self.is_open(day):
                midnight = datetime(day.year, day.month, day.day, tzinfo=self.zone)
                for span in self.calendar.get("hours", [self.calendar]):
                    opens, closes = (ms_of(midnight + timedelta(minutes=span[edge]))
                                     for edge in ("from", "to"))
                    begins = max(ms, opens)
                    if begins < closes and left <= closes - begins:
                        return begins + left
                    left -= max(0, closes - begins)
            day += timedelta(days=1)


class Told:
    """What must have gone out."""

    def __init__(self) -> None:
        self.figures: dict = defaultdict(Counter)
        self.entries: list[tuple[str, dict]] = []
        self.rulings: list[dict] = []
        self.refused: list[tuple[dict, str]] = []
        self.skipped = 0


class Clocks:
    """The deadlines of one lead or complaint."""

    def __init__(self, customer: Customer, alert: str, thing: dict) -> None:
        self.customer, self.alert, self.thing = customer, alert, thing
        self.running: dict[str, list] = {}  # step -> its next instants: warning, end
        self.levels: dict[str, str] = {}    # step -> what was signalled last

    def signal(self, step: str, level: str) -> None:
        self.customer.told.entries.append(("signal", {
            "alert_key": f"{self.alert}/{self.thing['id']}/{step}", "level": level,
            "time": text(self.customer.now), "payee_id": self.thing.get("payee_id")}))

    def count(self, due: int, outcome: str) -> None:
        self.customer.count(self.thing, due, {outcome: 1}, self.thing.get("payee_id"))

    def start(self, step: str) -> None:
        self.running.pop(step, None)
        if step in self.customer.firm.deadlines:
            self.running[step] = [self.customer.firm.after(self.customer.now, step, percent)
                                  for percent in (80, 100)]

    def raise_alert(self, step: str) -> None:
        """The alert is critical from now on. A running deadline needs no warning any more."""
        if step in self.running:
            self.running[step] = self.running[step][-1:]
        if self.levels.get(step) != "critical":
            self.levels[step] = "critical"
            self.signal(step, "critical")

    def met(self, step: str) -> None:
        instants = self.running.pop(step, None)
        if instants and step != "follow":
            self.count(instants[-1], "sla_met")
        if self.levels.pop(step, None):
            self.signal(step, "none")

    def stop(self, *steps: str) -> None:
        for step in steps:
            self.running.pop(step, None)
            if self.levels.pop(step, None):
                self.signal(step, "none")

    def end(self) -> None:
        for step in self.levels:
            self.signal(step, "none")
        self.running, self.levels = {}, {}

    def ring(self, step: str) -> bool:
        """The next instant of the step is now. Is it missed?"""
        self.running[step].pop(0)
        missed = not self.running[step]
        self.levels[step] = "critical" if missed else "warning"
        self.signal(step, self.levels[step])
        if missed:
            del self.running[step]
            if step != "follow":
                self.count(self.customer.now, "sla_missed")
        return missed


class Customer:
    def __init__(self, key: str, firm: Firm, told: Told) -> None:
        self.key, self.firm, self.told = key, firm, told
        self.leads: dict[str, dict] = {}
        self.claims: dict[str, dict] = {}
        self.visits: dict[str, dict] = {}
        self.sales: dict[str, dict] = {}
        self.complaints: dict[str, dict] = {}
        self.known: dict[tuple, dict] = {}
        self.waiting: list[tuple[dict, int]] = []  # with its arrival
        self.now = 0
        self.own: int | None = None
        self.exists = False

    # ---- every event ------------------------------------------------------------------------

    def take(self, event: dict, arrival: int) -> None:
        self.pass_time(arrival)
        self.now = arrival
        name = event["source"], event["id"]
        content = {part: event[part] for part in ("type", "ms", "data")}
        if name in self.known:
            told_again = event["type"] == "lead.progressed"  # by an order that was corrected
            same = told_again or self.known[name] == content
            return self.verdict(event, "skipped" if same else "id_conflict")
        verdict = self.apply(event)
        if verdict in ("", "waits") or (verdict == "skipped" and self.exists):
            self.known[name] = content
        if verdict == "waits":
            self.waiting.append((event, arrival))
            self.waiting.sort(key=lambda one: (one[0]["ms"], one[0]["id"]))
        elif verdict:
            return self.verdict(event, verdict)
        self.exists = True
        self.apply_waiting()

    def apply(self, event: dict) -> str:
        return getattr(self, event["type"].replace(".", "_"))(event["data"], event["ms"])

    def verdict(self, event: dict, verdict: str) -> None:
        if verdict == "skipped":
            self.told.skipped += 1
        else:
            self.told.refused.append((event, verdict))

    def apply_waiting(self) -> None:
        applied = True
        while applied:
            applied = False
            for one in self.waiting:
                verdict = self.apply(one[0])
                if verdict != "waits":
                    self.let_go(one, verdict)
                    applied = True
                    break

    def let_go(self, one: tuple[dict, int], verdict: str) -> None:
        self.waiting.remove(one)
        event, _ = one
        if verdict not in ("", "skipped"):
            del self.known[event["source"], event["id"]]
            self.told.refused.append((event, verdict))

    def pass_time(self, until: int) -> None:
        while True:
            due = [(clocks.running[step][0], clocks, step)
                   for thing in (*self.leads.values(), *self.complaints.values())
                   for clocks in [thing["clocks"]] for step in clocks.running]
            due += [(claim["until"], claim, None) for claim in self.claims.values()
                    if claim["state"] == "protected"]
            due += [(one[1] + 30 * DAY, one, None) for one in self.waiting]
            due += [(self.close_due(sale), sale, "close") for sale in self.sales.values()
                    if self.close_due(sale) and not sale["alerted"]]
            due = [one for one in due if one[0] <= until]
            if not due:
                return
            self.now, what, step = min(due, key=lambda one: one[0])
            if step == "close":
                self.signal_overdue(what)
            elif step:
                missed = what.ring(step)
                if missed and step in ("accept", "follow") and what.thing.get("by_rota"):
                    self.go_back(what.thing, self.now)
            elif isinstance(what, dict):
                what["state"] = "expired"
                self.rule(what, "expired", until=self.now)
            else:  # A deadline may have changed the lead since the event was last tried.
                verdict = self.apply(what[0])
                self.let_go(what, "opening_missing" if verdict == "waits" else verdict)

    def count(self, named: dict, ms: int, figures: dict, payee: str | None = None,
              day=None) -> None:
        scopes = [("company", "all")] + [(name[:-3], named[name]) for name in NAMED
                                         if named.get(name)]
        if payee:
            scopes += [("payee", payee), *self.firm.units(payee, ms)]
        for scope in scopes:
            self.told.figures[scope, day or self.firm.day(ms)].update(figures)

    def things(self, kind: str) -> dict[str, dict]:
        """Those that events of this type are about."""
        return {"lead": self.leads, "registration": self.claims, "visit": self.visits,
                "opportunity": self.sales, "complaint": self.complaints}[kind.split(".")[0]]

    def unknown(self, payee: str | None, ms: int) -> bool:
        return payee is not None and not self.firm.in_force(payee, ms)

    def open(self, things: dict, name: str, data: dict, state: str) -> dict:
        things[data[name]] = {**data, "id": data[name], "opening": data, "state": state}
        return things[data[name]]

    def opened(self, thing: dict, data: dict) -> str:
        return "skipped" if thing["opening"] == data else "already_exists"

    # ---- leads --------------------------------------------------------------------------------

    def reach(self, lead: dict, step: int) -> None:
        self.count_funnel(lead, -1)
        lead["steps"].add(step)
        self.count_funnel(lead, 1)

    def count_funnel(self, lead: dict, sign: int) -> None:
        ms, payee = lead.get("first", (lead["created"], None))
        steps = lead["steps"]
        if PASSED["subscribed"] in steps and PASSED["signed"] not in steps:
            steps = steps - {PASSED["paid"]}  # The payment is a deposit.
        furthest = max(steps, default=-1)
        counted = steps if furthest == 2 else range(furthest + 1)
        self.count(lead, ms, {FUNNEL[step]: sign for step in counted}, payee,
                   self.firm.day(lead["created"]))

    def count_assignment(self, lead: dict, payee: str, ms: int) -> None:
        self.count(lead, ms, {"leads_assigned": 1}, payee)
        lead.setdefault("assignments", []).append((ms, payee))
        if "first" not in lead or ms < lead["first"][0] != lead["created"]:
            self.count_funnel(lead, -1)
            lead["first"] = ms, payee
            self.count_funnel(lead, 1)

    def repetition(self, lead: dict, payee: str, ms: int) -> int | None:
        """Returns the time of the counted assignment that only repeats this earlier one."""
        first_ms, first_owner = lead.get("first", (0, None))
        if ms < first_ms:
            return first_ms if first_owner == payee and first_ms != lead["created"] else None
        if lead["payee_id"] != payee or not lead.get("returned", 0) <= ms < lead["assigned"]:
            return None
        day = self.firm.day
        later = [at for at, owner in lead["assignments"]
                 if day(at) > day(ms) or (day(at), owner) == (day(ms), payee)]
        return lead["assigned"] if len(later) == 1 else None

    def count_late_assignment(self, lead: dict, payee: str, ms: int) -> None:
        if repeated := self.repetition(lead, payee, ms):
            lead["assignments"].remove((repeated, payee))
            self.count(lead, repeated, {"leads_assigned": -1}, payee)
            if (lead["payee_id"], lead.get("assigned")) == (payee, repeated):
                lead["assigned"] = ms
                if lead.get("contacted", 0) < repeated:
                    self.apply_known_contact(lead)
        if repeated or "first" not in lead or ms < lead["first"][0] != lead["created"]:
            self.count_assignment(lead, payee, ms)

    def lead_created(self, data: dict, ms: int) -> str:
        if data["lead_id"] in self.leads:
            return self.opened(self.leads[data["lead_id"]], data)
        if self.unknown(data.get("payee_id"), ms):
            return "payee_unknown"
        lead = self.open(self.leads, "lead_id", data, "open")
        lead.update(created=ms, steps=set(), number=0, had=[], by_rota=False)
        lead["clocks"] = Clocks(self, "lead_sla", lead)
        if "partner_id" not in data:
            self.own = self.now
        self.reach(lead, 0)
        if "payee_id" in data:
            self.give(lead, data["payee_id"], ms, False)
        else:
            self.offer(lead)
        for visit in self.visits.values():
            if visit.get("lead_id") == lead["id"]:
                self.attach(visit, lead)
        return ""

    def offer(self, lead: dict) -> None:
        lead.update(state="open", payee_id=None, by_rota=False)
        lead["clocks"].start("assign")
        self.ask(lead)
        self.apply_known_contact(lead)

    def ask(self, lead: dict) -> None:
        rota = next((row["rota_id"] for row in self.firm.routing
                     if all(lead.get(name) == row[name] for name in row if name != "rota_id")),
                    None)
        if rota:
            candidates = set(self.firm.rotas.get(rota, ())) - set(lead["had"])
            if not any(self.firm.in_force(payee, self.now) for payee in candidates):
                lead["clocks"].raise_alert("assign")
            lead.update(number=lead["number"] + 1, rota_id=rota)
            self.told.entries.append(("turn", {
                "rota_id": rota, "lead_id": lead["id"], "number": lead["number"],
                "had": list(lead["had"]), "time": text(self.now), "customer_key": self.key}))

    def give(self, lead: dict, payee: str, ms: int, by_rota: bool) -> None:
        lead["clocks"].stop("accept", "touch", "follow")
        lead.update(state="assigned", payee_id=payee, by_rota=by_rota, assigned=ms)
        if payee not in lead["had"]:
            lead["had"].append(payee)
        self.count_assignment(lead, payee, ms)
        lead["clocks"].met("assign")
        lead["clocks"].start("accept")
        lead["clocks"].start("touch")
        self.apply_known_contact(lead)

    def owner_changed(self, lead: dict) -> int:
        if lead["payee_id"]:
            return 0 if lead["assigned"] == lead["created"] else lead["assigned"]
        return max(lead.get("returned", 0), lead.get("reassigned", 0))

    def apply_known_contact(self, lead: dict) -> None:
        if lead.get("contacted", -1) >= self.owner_changed(lead):
            self.lead_contacted({"lead_id": lead["id"]}, lead["contacted"])

    def go_back(self, lead: dict, ms: int) -> None:
        lead["returned"] = ms
        self.count(lead, ms, {"leads_returned": 1}, lead["payee_id"])
        lead["clocks"].stop("accept", "touch", "follow")
        self.offer(lead)

    def answered(self, lead: dict | None, data: dict, ms: int) -> str:
        if not lead or lead["state"] != "open" or (lead["number"], lead.get("rota_id")) != (
                data["number"], data["rota_id"]):
            return "skipped"
        if self.firm.in_force(data["payee_id"], self.now):
            self.give(lead, data["payee_id"], ms, True)
            return ""
        if data["payee_id"] not in lead["had"]:
            lead["had"].append(data["payee_id"])
        self.count(lead, ms, {"leads_returned": 1}, data["payee_id"])
        self.ask(lead)
        return ""

    def lead_assigned(self, data: dict, ms: int) -> str:
        lead = self.leads.get(data["lead_id"])
        if "number" in data:
            return self.answered(lead, data, ms)
        if not lead:
            return "waits"
        was_closed = lead.get("closed", ms) < ms < lead.get("won", ms + 1)
        verdict = (self.reopen if was_closed else self.assign)(lead, data, ms)
        if verdict in ("", "skipped"):
            lead["worked"] = max(lead.get("worked", 0), ms)
        return verdict

    def reopen(self, lead: dict, data: dict, ms: int) -> str:
        if self.unknown(data["payee_id"], ms):
            return "payee_unknown"
        del lead["closed"]
        if lead["state"] == "won":
            return self.assign(lead, data, ms)
        lead["state"] = "assigned" if lead["payee_id"] else "open"
        if self.assign(lead, data, ms) == "":
            return ""
        if lead["payee_id"]:
            lead.update(assigned=ms, by_rota=False)
            lead["clocks"].start("accept")
            lead["clocks"].start("touch")
            self.apply_known_contact(lead)
        else:
            self.offer(lead)
        return ""

    def is_superseded(self, lead: dict, ms: int) -> bool:
        is_manual = lead["payee_id"] and not lead["by_rota"] and lead["assigned"] != lead["created"]
        return ms < lead.get("reassigned", 0) or bool(is_manual and ms < lead["assigned"])

    def assign(self, lead: dict, data: dict, ms: int) -> str:
        superseded, ended = self.is_superseded(lead, ms), lead["state"] in ("won", "closed")
        same_owner = lead["payee_id"] == data["payee_id"]
        if not same_owner and ended and ms >= (lead.get("closed") or lead["won"]):
            return "wrong_state"
        if not same_owner and self.unknown(data["payee_id"], ms):
            return "payee_unknown"
        lead["reassigned"] = max(lead.get("reassigned", 0), ms)
        if same_owner or superseded:
            self.count_late_assignment(lead, data["payee_id"], ms)
            return "skipped"
        if ended:
            lead.update(payee_id=data["payee_id"], assigned=ms, by_rota=False)
            if data["payee_id"] not in lead["had"]:
                lead["had"].append(data["payee_id"])
            self.count_assignment(lead, data["payee_id"], ms)
        else:
            self.give(lead, data["payee_id"], ms, False)
        return ""

    def lead_qualified(self, data: dict, ms: int) -> str:
        if data["lead_id"] not in self.leads:
            return "waits"
        self.reach(self.leads[data["lead_id"]], 1)
        return ""

    def is_worked(self, lead: dict) -> bool:
        return (lead.get("accepted", 0) >= lead["assigned"]
                or lead.get("contacted", -1) >= self.owner_changed(lead))

    def lead_accepted(self, data: dict, ms: int) -> str:
        lead = self.leads.get(data["lead_id"])
        if not lead:
            return "waits"
        if lead["state"] == "closed":
            return "wrong_state"
        if lead["payee_id"] != data["payee_id"]:
            changed = max(lead.get(name, 0) for name in ("assigned", "returned", "reassigned"))
            return "wrong_state" if changed > ms else "waits"
        if lead["state"] == "won" and not self.is_worked(lead):
            lead["accepted"] = max(ms, lead.get("accepted", 0))
        if lead["state"] in ("working", "won"):
            return "skipped"
        if self.unknown(data["payee_id"], ms):
            return "payee_unknown"
        lead.update(state="working", accepted=max(ms, lead.get("accepted", 0)))
        lead["clocks"].met("accept")
        return ""

    def lead_contacted(self, data: dict, ms: int) -> str:
        lead = self.leads.get(data["lead_id"])
        if not lead:
            return "waits"
        lead["contacted"] = max(lead.get("contacted", 0), ms)
        self.reach(lead, 2)
        if not lead["by_rota"] and ms < self.owner_changed(lead):
            return ""
        if lead["state"] == "assigned":
            lead["state"] = "working"
        lead["clocks"].met("accept")
        lead["clocks"].met("touch")
        self.follow(lead)
        return ""

    def follow(self, lead: dict) -> None:
        if lead["state"] not in ("won", "closed"):
            lead["clocks"].met("follow")
            lead["clocks"].start("follow")

    def lead_returned(self, data: dict, ms: int) -> str:
        lead = self.leads.get(data["lead_id"])
        if not lead:
            return "waits"
        if self.is_superseded(lead, ms):
            return "skipped"
        if lead["state"] in ("won", "closed"):
            return "wrong_state"
        lead["reassigned"] = ms
        if lead["state"] == "open":
            return "skipped"
        self.go_back(lead, ms)
        return ""

    def lead_closed(self, data: dict, ms: int) -> str:
        lead = self.leads.get(data["lead_id"])
        if not lead:
            return "waits"
        if ms < lead.get("worked", 0):
            return "skipped"
        if lead["state"] in ("closed", "won"):  # The closure applies if the win is reversed.
            lead["closed"] = max(lead.get("closed", 0), ms)
            return "skipped"
        lead.update(state="closed", closed=ms)
        lead["clocks"].end()
        return ""

    def lead_progressed(self, data: dict, ms: int) -> str:
        if data["lead_id"] not in self.leads:
            return "waits"
        self.reach(self.leads[data["lead_id"]], PASSED[data["step"]])
        self.win(self.leads[data["lead_id"]], ms)
        return ""

    def win(self, lead: dict, ms: int) -> None:
        lead.setdefault("won", ms)
        lead["state"] = "won"
        lead["clocks"].end()

    def review_win(self, lead: dict) -> None:
        won = [sale for sale in self.sales.values()
               if sale.get("lead_id") == lead["id"] and sale["state"] == "won"]
        if won:
            self.win(lead, won[0]["decided"])
        elif lead["state"] == "won" and max(lead["steps"]) < PASSED["subscribed"]:
            del lead["won"]
            if "closed" in lead or not lead["payee_id"]:
                lead["state"] = "closed" if "closed" in lead else "open"
            else:
                lead["state"] = "working" if self.is_worked(lead) else "assigned"

    # ---- claims -------------------------------------------------------------------------------

    def rule(self, claim: dict, ruling: str, reason: str | None = None,
             until: int | None = None) -> None:
        claim["rulings"] = claim.get("rulings", 0) + 1
        self.told.rulings.append({
            "registration_id": claim["id"], "number": claim["rulings"], "ruling": ruling,
            "partner_id": claim["partner_id"], "category": claim["category"], "reason": reason,
            "protected_until": None if until is None else text(until)})

    def registration_submitted(self, data: dict, ms: int) -> str:
        if data["registration_id"] in self.claims:
            return self.opened(self.claims[data["registration_id"]], data)
        days, _, own_days = self.firm.protection.get(data["category"], (7, 7, 30))
        partner, regions = data["partner_id"], self.firm.regions.get(data["partner_id"])
        holder = next((claim for claim in self.claims.values() if claim["state"] == "protected"
                       and claim["category"] == data["category"]), None)
        reason, until = None, None
        if regions is not None and data.get("region_id") not in regions:
            reason = "territory"
        elif holder:
            reason = "duplicate" if holder["partner_id"] == partner else "protected"
            until = holder["until"]
        elif self.own is not None and self.now < self.own + own_days * DAY:
            reason, until = "own_customer", self.own + own_days * DAY
        else:
            until = self.now + days * DAY
        claim = self.open(self.claims, "registration_id", data,
                          "refused" if reason else "protected")
        claim.update(until=until, extended=False)
        self.rule(claim, "refused" if reason else "granted", reason, until)
        self.count({"partner_id": partner}, ms,
                   {"registrations": 1, "registrations_granted": int(not reason)})
        return ""

    def registration_extended(self, data: dict, ms: int) -> str:
        claim = self.claims.get(data["registration_id"])
        if not claim:
            return "waits"
        days = self.firm.protection.get(claim["category"], (7, 7, 30))[1]
        if claim["state"] != "protected":
            self.rule(claim, "refused", "not_protected")
        elif claim["extended"] or not days:
            self.rule(claim, "refused", "no_extension", claim["until"])
        else:
            claim.update(extended=True, until=claim["until"] + days * DAY)
            self.rule(claim, "extended", until=claim["until"])
        return ""

    def registration_voided(self, data: dict, ms: int) -> str:
        claim = self.claims.get(data["registration_id"])
        if not claim:
            return "waits"
        if claim["state"] != "protected":
            return "skipped"
        claim["state"] = "void"
        self.rule(claim, "void")
        return ""

    # ---- visits -------------------------------------------------------------------------------

    def visit_registered(self, data: dict, ms: int) -> str:
        if data["visit_id"] in self.visits:
            return self.opened(self.visits[data["visit_id"]], data)
        if self.unknown(data.get("payee_id"), ms):
            return "payee_unknown"
        visit = self.open(self.visits, "visit_id", data, "registered")
        visit.update(time=None, counts=None, registered=ms, named=self.inherited(visit))
        self.count(visit["named"], ms, {"visits_registered": 1}, data.get("payee_id"))
        if "partner_id" in data or "lead_id" not in data or data["lead_id"] in self.leads:
            self.check_claims(visit)
        return ""

    def inherited(self, visit: dict) -> dict:
        lead = self.leads.get(visit.get("lead_id"), {})
        return {name: visit.get(name) or lead.get(name) for name in NAMED}

    def check_claims(self, visit: dict) -> None:
        if not visit["named"]["partner_id"]:
            self.own = self.now
        claimants = {claim["partner_id"] for claim in self.claims.values()
                     if claim["state"] == "protected"}
        if claimants and visit["named"]["partner_id"] not in claimants:
            self.told.entries.append(("signal", {
                "alert_key": f"claim_conflict/{visit['id']}", "level": "warning", "once": True,
                "time": text(self.now), "payee_id": visit.get("payee_id")}))

    def attach(self, visit: dict, lead: dict) -> None:
        """The lead has arrived after its visit. Only another project needs a reversal of pay."""
        before, named, payee = visit["named"], self.inherited(visit), visit.get("payee_id")
        for scopes, sign in ((before, -1), (named, 1)):
            self.count(scopes, visit["registered"], {"visits_registered": sign}, payee)
            if visit["counts"]:
                self.count(scopes, visit["time"], {"visits_valid": sign}, payee)
        if visit["counts"] and named["project_id"] != before["project_id"]:
            self.tell_activity(visit, 0)
        visit["named"] = named
        if visit["counts"] and named != before:
            self.tell_activity(visit, 1)
        if "partner_id" not in visit:
            self.check_claims(visit)
        if "validated" in visit:
            self.reach(lead, 3)

    def visit_assigned(self, data: dict, ms: int) -> str:
        visit = self.visits.get(data["visit_id"])
        if not visit:
            return "waits"
        if visit["state"] == "void":
            return "skipped"
        if self.unknown(data["payee_id"], ms):
            return "payee_unknown"
        if ms < visit.get("reassigned", 0):
            return "skipped"
        visit["reassigned"] = ms
        self.count(visit["named"], ms, {"visits_assigned": 1}, visit.get("payee_id"))
        if visit["counts"]:
            self.count_consultant_area(visit, -1)
        visit["consultant"] = data["payee_id"]
        if visit["counts"]:
            self.count_consultant_area(visit, 1)
        return ""

    def backdate(self, visit: dict, **times: int) -> str:
        if visit["counts"]:
            visit["counts"] = False
            self.tell_visit(visit, -1)
        visit.update(times)
        visit["time"] = min(visit["time"], *times.values())
        self.count_visits()
        return ""

    def visit_arrived(self, data: dict, ms: int) -> str:
        visit = self.visits.get(data["visit_id"])
        if not visit:
            return "waits"
        if visit["state"] == "void":
            return "skipped" if ms < visit["voided"] else "wrong_state"
        if visit["state"] != "registered":
            return self.backdate(visit, arrived=ms) if ms < visit["time"] else "skipped"
        visit.update(state="arrived", time=ms, arrived=ms)
        if visit.get("lead_id") in self.leads:
            self.follow(self.leads[visit["lead_id"]])
        return ""

    def visit_validated(self, data: dict, ms: int) -> str:
        visit = self.visits.get(data["visit_id"])
        if not visit:
            return "waits"
        if visit["state"] == "valid":
            return self.backdate(visit, validated=ms) if ms < visit["validated"] else "skipped"
        if visit["state"] != "void":
            visit["state"] = "valid"
        elif ms >= visit["voided"]:
            return "wrong_state"
        visit.update(validated=ms, time=ms if visit["time"] is None else min(ms, visit["time"]))
        if visit.get("lead_id") in self.leads:
            self.reach(self.leads[visit["lead_id"]], 3)
        self.count_visits()
        return ""

    def visit_voided(self, data: dict, ms: int) -> str:
        visit = self.visits.get(data["visit_id"])
        if not visit:
            return "waits"
        if visit["state"] == "void":
            return "skipped"
        visit.update(state="void", voided=ms)
        self.count_visits()
        return ""

    def count_visits(self) -> None:
        """Of each day's valid visits the first to be validated counts, and no other."""
        first: dict = {}
        for visit in self.visits.values():
            if visit["state"] == "valid":
                day = self.firm.day(visit["time"])
                first[day] = min(first.get(day, visit), visit,
                                 key=lambda one: (one["validated"], one["id"]))
        for visit in self.visits.values():
            counts = any(visit is one for one in first.values())
            if counts != bool(visit["counts"]):
                visit["counts"] = counts
                self.tell_visit(visit, 1 if counts else -1)

    def count_consultant_area(self, visit: dict, change: int) -> None:
        if "consultant" not in visit or visit.get("payee_id"):
            return
        for scope in self.firm.units(visit["consultant"], visit["time"]):
            if scope[0] != "team":
                self.told.figures[scope, self.firm.day(visit["time"])].update(visits_valid=change)

    def tell_visit(self, visit: dict, change: int) -> None:
        payee, ms = visit.get("payee_id"), visit["time"]
        self.count(visit["named"], ms, {"visits_valid": change}, payee)
        self.count_consultant_area(visit, change)
        self.tell_activity(visit, max(change, 0))

    def tell_activity(self, visit: dict, quantity: int) -> None:
        payee, ms = visit.get("payee_id"), visit["time"]
        seat = self.firm.seat(payee, ms) if payee and self.firm.in_force(payee, ms) else None
        if seat:
            self.told.entries.append(("activity", {
                **seat, "payee_id": payee, "activity": "visit", "activity_id": visit["id"],
                "quantity": quantity, "time": text(ms), "channel_id": visit["channel_id"],
                "day": self.firm.day(ms).isoformat(), "partner_id": visit["named"]["partner_id"],
                "project_id": visit["named"]["project_id"],
                "campaign_id": visit["named"]["campaign_id"]}))

    # ---- opportunities and complaints ---------------------------------------------------------

    def count_sale(self, sale: dict, sign: int) -> None:
        """Adds or subtracts everything that the opportunity contributes in its present state."""
        lead, payee = self.leads.get(sale.get("lead_id"), {}), sale["payee_id"]
        named = {**lead, "segment_id": sale.get("segment_id") or lead.get("segment_id")}
        self.count(named, sale["opened"], {"opportunities": sign}, payee)
        if sale["state"] == "won":
            self.count(named, sale["decided"],
                       {"won": sign, "won_amount": sign * sale["won_amount"]}, payee)
        elif sale["state"] == "lost":
            self.count(named, sale["decided"], {"lost": sign}, payee)
        elif sale.get("expected_close"):
            weighted = round(Fraction(sale["amount"] * (sale.get("probability_ppm") or 0), 10 ** 6))
            self.count(named, max(sale["opened"], sale["amended"]),
                       {"pipeline": sign, "pipeline_amount": sign * sale["amount"],
                        "pipeline_weighted": sign * weighted},
                       payee, datetime.fromisoformat(sale["expected_close"]).date())

    def close_due(self, sale: dict) -> int:
        if sale["state"] != "open" or not sale.get("expected_close"):
            return 0
        day = datetime.fromisoformat(sale["expected_close"]).replace(tzinfo=self.firm.zone)
        return ms_of(day + timedelta(days=1))

    def signal_overdue(self, sale: dict) -> None:
        alerted = sale["payee_id"] if 0 < self.close_due(sale) <= self.now else None
        if alerted != sale["alerted"]:
            sale["alerted"] = alerted
            self.told.entries.append(("signal", {
                "alert_key": f"opportunity_overdue/{sale['id']}", "time": text(self.now),
                "level": "warning" if alerted else "none", "payee_id": sale["payee_id"]}))

    def change_sale(self, sale: dict, **changes: object) -> str:
        self.count_sale(sale, -1)
        sale.update(changes)
        self.count_sale(sale, 1)
        self.signal_overdue(sale)
        if "lead_id" in sale:
            self.review_win(self.leads[sale["lead_id"]])
        return ""

    def opportunity_opened(self, data: dict, ms: int) -> str:
        if data["opportunity_id"] in self.sales:
            return self.opened(self.sales[data["opportunity_id"]], data)
        if "lead_id" in data and data["lead_id"] not in self.leads:
            return "waits"
        if self.unknown(data["payee_id"], ms):
            return "payee_unknown"
        if data["currency"] != "CNY":
            return "currency_unsupported"
        sale = self.open(self.sales, "opportunity_id", data, "open")
        sale.update(opened=ms, amended=0, decided=0, times={}, alerted=None)
        self.count_sale(sale, 1)
        self.signal_overdue(sale)
        return ""

    def decide(self, sale: dict, ms: int, **outcome: object) -> str:
        if ms < sale["decided"]:
            return "skipped"
        same = outcome.items() <= sale.items() and (
            self.firm.day(ms) == self.firm.day(sale["decided"]))
        self.change_sale(sale, decided=ms, **outcome)
        return "skipped" if same else ""

    def opportunity_won(self, data: dict, ms: int) -> str:
        sale = self.sales.get(data["opportunity_id"])
        if not sale:
            return "waits"
        amended = ms < sale["times"].get("won_amount", 0)
        if data["currency"] != "CNY" and ms >= sale["decided"] and not amended:
            return "currency_unsupported"
        if (sale["state"], sale["decided"]) == ("won", ms) and data["amount"] != sale["won_amount"]:
            return "already_exists"
        return self.decide(sale, ms, state="won",
                           won_amount=sale["won_amount"] if amended else data["amount"])

    def opportunity_lost(self, data: dict, ms: int) -> str:
        sale = self.sales.get(data["opportunity_id"])
        return self.decide(sale, ms, state="lost") if sale else "waits"

    def opportunity_reopened(self, data: dict, ms: int) -> str:
        sale = self.sales.get(data["opportunity_id"])
        if not sale:
            return "waits"
        if sale["state"] == "open":
            return "wrong_state"
        if ms < sale["decided"]:
            return "skipped"
        sale["times"].pop("won_amount", None)
        return self.change_sale(sale, state="open", decided=0)

    def opportunity_amended(self, data: dict, ms: int) -> str:
        sale, removed = self.sales.get(data["opportunity_id"]), data.get("removed", [])
        changes = {name: data[name] for name in
                   ("payee_id", "amount", "won_amount", "segment_id", *FORECAST) if name in data}
        if changes.keys() & removed:
            return "bad_field"
        if not changes and not removed:
            return "missing_field"
        if not sale:
            return "waits"
        if data.get("payee_id") != sale["payee_id"] and self.unknown(data.get("payee_id"), ms):
            return "payee_unknown"
        if ms < sale["decided"]:
            changes.pop("won_amount", None)
        if "won_amount" in changes and sale["state"] != "won":
            return "waits"
        changes = {name: value for name, value in (changes | dict.fromkeys(removed)).items()
                   if ms >= sale["times"].get(name, 0)}
        if not changes:
            return "skipped"
        sale["times"].update(dict.fromkeys(changes, ms))
        return self.change_sale(sale, amended=max(ms, sale["amended"]), **changes)

    def complaint_opened(self, data: dict, ms: int) -> str:
        if data["complaint_id"] in self.complaints:
            return self.opened(self.complaints[data["complaint_id"]], data)
        if self.unknown(data.get("payee_id"), ms):
            return "payee_unknown"
        complaint = self.open(self.complaints, "complaint_id", data, "open")
        complaint["clocks"] = Clocks(self, "complaint_sla", complaint)
        self.count(data, ms, {"complaints": 1}, data.get("payee_id"))
        complaint["clocks"].start("reply")
        complaint["clocks"].start("resolve")
        return ""

    def complaint_replied(self, data: dict, ms: int) -> str:
        complaint = self.complaints.get(data["complaint_id"])
        if not complaint:
            return "waits"
        if complaint["state"] != "open":
            return "skipped"
        complaint["clocks"].met("reply")
        return ""

    def complaint_resolved(self, data: dict, ms: int) -> str:
        complaint = self.complaints.get(data["complaint_id"])
        if not complaint:
            return "waits"
        if complaint["state"] != "open":
            if ms >= complaint["resolved"]:
                return "skipped"
            self.count(complaint, complaint["resolved"], {"complaints_resolved": -1},
                       complaint.get("payee_id"))
        complaint.update(state="resolved", resolved=ms)
        self.count(complaint, ms, {"complaints_resolved": 1}, complaint.get("payee_id"))
        complaint["clocks"].met("reply")
        complaint["clocks"].met("resolve")
        return ""

    # ---- what Redis has -----------------------------------------------------------------------

    def document(self) -> dict:
        return {
            "leads": [{"lead_id": lead["id"], "state": lead["state"],
                       "payee_id": lead["payee_id"], "created": text(lead["created"])}
                      for lead in self.leads.values()] or None,
            "registrations": [{"registration_id": claim["id"], "state": claim["state"]}
                              for claim in self.claims.values()] or None,
            "visits": [{"visit_id": visit["id"], "state": visit["state"]}
                       for visit in self.visits.values()] or None,
            "opportunities": [{"opportunity_id": sale["id"], "state": sale["state"],
                               **{name: sale.get(name) for name in FORECAST}}
                              for sale in self.sales.values()] or None,
            "complaints": [{"complaint_id": complaint["id"], "state": complaint["state"]}
                           for complaint in self.complaints.values()] or None}

