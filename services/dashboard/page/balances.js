// SPDX-License-Identifier: Apache-2.0
// What a channel manager asks first, on one screen: what sells out this week, who owes money, and which
// partner breaks the rules.
import * as f from "./format.js";
import { asof } from "./freshness.js";
import { tabs } from "./lists.js";
import { sums, total } from "./overdue.js";
import { NEAR, breaks, notAll, partnerTable } from "./partners.js";
import { link, node, now, title } from "./parts.js";
import { ask, path } from "./source.js";
import { stockTable } from "./stock.js";
import { teach, word } from "./words.js";

const FIRST = 8; // rows of an answer; the others are a click away
const MOST = 1000; // rows of one request

const answer = (question, page, ...nodes) => node("section", { "aria-label": word(question) },
	node("h2", {}, link(word(question), page)), nodes);

// The first of so many rows as a table, whose file has the whole list; page: the view that has all of them.
const first = (rows, many, page, whole, table) => [
	table(rows.slice(0, Math.min(many, FIRST)), many > FIRST ? whole : null),
	many > FIRST ? node("p", {}, link(word("allOfThem", f.count(many)), page)) : null];

function sellsOut({ rows, total: watched, within_week: many }) {
	return answer("sellsOut", "stock", many ? first(rows, many, "stock", many > MOST ? "stock" : `stock?count=${many}`,
		(some, whole) => stockTable(word("lastsLess"), some, whole, true))
		: node("p", {}, word(watched ? "stockLasts" : "noStock")));
}

const partnersOf = (key, rows, columns) => first(rows, rows.length, "accounts", "partners",
	(some, whole) => partnerTable(key, word(`${key}Are`), some, columns, whole));

function owes(late, partners) {
	const owing = partners.filter((row) => row.overdue || row.used_ppm >= NEAR)
		.sort((a, b) => (b.overdue ?? 0) - (a.overdue ?? 0) || (b.used_ppm ?? 0) - (a.used_ppm ?? 0));
	return answer("whoOwes", "overdue", total(late),
		owing.length ? partnersOf("owing", owing, ["overdue", "days", "owed", "limit", "used"]) : null,
		first(late.owners, late.owners.length, "overdue", "overdue/company/all",
			(some, whole) => sums("payee", some, whole)));
}

function breaking(partners) {
	const rows = partners.filter(breaks);
	return answer("whoBreaks", "accounts", rows.length ? partnersOf("breaking", rows, ["breaches"])
		: node("p", {}, word("noBreaches")));
}

export async function balances() {
	const [stock, late, partners] = await Promise.all([ask(`${path("stock")}?count=${FIRST}`),
		ask(`${path("overdue", "company", "all")}?count=1`), ask(`${path("partners")}?count=${MOST}`), now()]);
	return [title(word("balances")), tabs("balances"), sellsOut(stock), owes(late, partners.rows), breaking(partners.rows),
		notAll({ complete: partners.complete && partners.total <= MOST }), asof(stock)].flat();
}

teach({
	sellsOut: ["What sells out this week?", "本周哪些产品会断货？"],
	lastsLess: ["Sold out, or less than 7 days of cover", "已售罄或可售天数不足 7 天"],
	stockLasts: ["Nothing: all stock lasts a week or more.", "没有：所有库存均可售 7 天以上。"],
	whoOwes: ["Who owes money?", "谁有欠款？"],
	owingAre: ["Partners with overdue orders, or at 80 % of their limit or more", "有逾期订单或额度使用率达 80% 的合作伙伴"],
	whoBreaks: ["Which partner breaks the rules?", "哪些合作伙伴违规？"],
	breakingAre: ["Open alerts on prices, regions and contracts", "价格、区域和合同方面的未结告警"],
	noBreaches: ["None at present.", "目前没有。"],
	allOfThem: ["Show all {0}", "查看全部 {0} 项"],
});
