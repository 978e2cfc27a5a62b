// SPDX-License-Identifier: Apache-2.0
// What the lists of stock, overdue orders, accounts and scorecards share: their tabs and their pages.
import * as f from "./format.js";
import { link, node, to } from "./parts.js";
import { shows, uses } from "./source.js";
import { teach, word } from "./words.js";

export const PAGE = 200; // rows

// The views side by side; here: the one that is shown.
export const tabs = (here) => (shows().company ? node("div", { class: "tabs" }, ["balances", "stock", "overdue",
	"accounts", ...(uses("scores") ? ["scorecards"] : [])].map((name) => node("a", { href: to(name),
	"aria-current": name === here ? "true" : null }, word(name === "balances" ? "atAGlance" : name)))) : null);

// Where a list has more than is shown: how much, and the link to what follows.
export function further({ from, rows, total }, ...parts) {
	return rows.length < total ? node("p", {}, word("shownOf", f.count(rows.length), f.count(total)), " ",
		from + PAGE <= total ? link(word("more"), ...parts, from + PAGE) : null) : null;
}

// A column of numbers; a dash where a row has none.
export const numbers = (head, of, told = f.count) => ({ head: word(head), number: true, optional: true, sort: of,
	cell: (row) => (of(row) === undefined ? "\u2013" : told(of(row), row)) });

teach({
	atAGlance: ["At a glance", "概览"],
	accounts: ["Partners' accounts", "伙伴账户"],
});
