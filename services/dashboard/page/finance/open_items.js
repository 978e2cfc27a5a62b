// SPDX-License-Identifier: Apache-2.0
// The open items of all kinds. Finance corrects their causes, settles them singly or by cause, or
// holds their payees.
import { actionRow, badge, bulletList, panel, paragraph } from "../components/blocks.js";
import { node } from "../components/dom.js";
import { hint } from "../components/layout.js";
import { link } from "../components/links.js";
import { get } from "../core/api.js";
import * as format from "../core/format.js";
import { messageText } from "../core/messages.js";
import { aside, colon, comma, word } from "../core/words.js";
import { button, checkbox, fieldRow, fill, input, perform } from "../forms/forms.js";
import { remedyLink } from "../forms/message_list.js";
import { confirmAndHold, confirmAndSettle, payeesToHold, totalText } from "./item_decisions.js";
import { accountLink } from "./payout_columns.js";
import "./labels.js";

/**
 * @typedef {Api<"CloseIssue">} Item
 * @typedef {object} ItemContext
 * @property {string} [month] The last month of the payout, if the items belong to one.
 * @property {() => unknown} [onChange] This is called after a decision or a hold.
 * @property {import("./item_decisions.js").PayoutAcceptance} [acceptance]
 */

const MAX_LISTED = 50; // This many items of each cause are listed.
const MAX_PAYEES = 10; // This many payees of each item are listed.

// The pages on which these kinds are corrected. Any other kind needs corrected sales.
const CORRECTION_PAGES = {
	ambiguous_plan: "plans",
	before_go_live: "company",
	deferred_formula: "plans",
	formula_error: "plans",
	formula_not_recalculated: "corrections",
	guarantee_not_recalculated: "month-end",
	inapplicable_rule: "plans",
	ineligible_seller: "staff",
	missing_category: "uploads",
	missing_cost: "uploads",
	missing_target: "quotas",
	no_taker: "staff",
	not_recalculated: "corrections",
	restarted_window: "plans",
	unknown_partner: "uploads",
};
const REFERENCE_DATA_PAGES = ["staff", "plans", "quotas", "uploads"];
const ACCOUNT_KINDS = [
	"leaver_balance",
	"leaver_payment",
	"pay_after_waiver",
	"payment_undone_twice",
];

// ---- an item ----

/**
 * @param {Item} item
 * @param {ItemContext} context
 */
function statusBadge(item, { month }) {
	if (item.blocks)
		return node("span", { class: "badge stops" }, word(month ? "itemStopsThis" : "itemStops"));
	if (item.held) return badge(word("itemHeld"));
	if (item.accepted) return badge(word("itemAccepted"));
	return badge(word(month ? "itemPassesThis" : "itemPasses"));
}

/** @param {Item} item */
function payeeLine({ payees = [] }) {
	if (payees.length === 0) return null;
	const links = payees
		.slice(0, MAX_PAYEES)
		.map((payee, index) => [index > 0 ? comma() : null, accountLink(payee)]);
	const omitted = payees.length - MAX_PAYEES;
	const omittedNote = omitted > 0 ? word("itemMorePayees", format.count(omitted)) : null;
	return hint(word("itemPayees"), colon(), links, omittedNote);
}

/**
 * @param {Item} item
 * @param {ItemContext} context
 */
function itemDescription(item, context) {
	const amount = item.amount ? node("b", {}, `${totalText([item])} `) : null;
	const details = item.details.map((line) => hint(messageText(line)));
	const status = statusBadge(item, context);
	return [status, " ", amount, messageText(item.message), details, payeeLine(item)];
}

/**
 * The recalculation must start at the earliest month of all items.
 * @param {Item[]} items
 */
function recalculationLink(items) {
	const [earliestMonth = ""] = items
		.map((item) => item.month)
		.filter(Boolean)
		.sort();
	const scope = items[0].kind === "not_recalculated" ? "units" : "";
	return link(word("remedy.corrections"), "corrections", earliestMonth, scope);
}

// A repriced item does not record which kind of published data caused it.
function referenceDataLinks() {
	return REFERENCE_DATA_PAGES.map((page, index) => [
		index > 0 ? " · " : null,
		link(word(`remedy.${page}`), page),
	]);
}

/** @param {Item[]} items These have the same cause. */
function correctionLink(items) {
	const [{ kind, subject, message }] = items;
	if (kind === "skipped_period")
		return link(word("closeOpenMonth", format.monthName(subject)), "month-end", subject);
	if (ACCOUNT_KINDS.includes(kind)) return link(word("accountsTitle"), "payee-accounts");
	if (kind === "repriced") return referenceDataLinks();
	const page = CORRECTION_PAGES[kind];
	if (page === "corrections") return recalculationLink(items);
	if (page) return link(word(`remedy.${page}`), page);
	return remedyLink(message) ?? link(word("remedy.uploads"), "uploads", "sales");
}

/** @param {Item[]} items A difference that can be posted is already calculated from corrected data. */
function correctionLine(items) {
	if (items[0].decisions.includes("post")) return null;
	return paragraph(word("itemsCorrect"), colon(), correctionLink(items));
}

// ---- the items of one cause ----

/** @type {Map<string, string>} Every new preview redraws the forms, which keep their typed reasons. */
const reasonsByCause = new Map();
addEventListener("hashchange", () => reasonsByCause.clear());

class CauseForm {
	#items;
	#context;
	#fieldset;
	#output = node("div");
	#reason = input("itemsReason", "item_reason", { required: "" });
	#acceptFurther = checkbox("itemsAcceptFurther", "accept_further");

	/**
	 * @param {Item[]} items These have the same cause.
	 * @param {ItemContext} context
	 */
	constructor(items, context) {
		const [{ kind, cause }] = items;
		this.#items = items;
		this.#context = context;
		const reasonControl = this.#reason.control;
		reasonControl.value = reasonsByCause.get(cause) ?? "";
		reasonControl.addEventListener("input", () =>
			reasonsByCause.set(cause, reasonControl.value),
		);
		this.#acceptFurther.hidden = kind !== "refused" || !context.acceptance;
		this.#fieldset = node(
			"fieldset",
			{ "data-cause": cause },
			node("h3", {}, word(`close_${kind}`) + aside(format.count(items.length))),
			this.#list(),
			correctionLine(items),
			fieldRow(this.#reason),
			this.#acceptFurther,
			this.#buttons(items),
		);
		this.elements = [this.#fieldset, this.#output];
	}

	// A single item has no buttons in the list, because the buttons of its cause apply to it.
	#list() {
		const items = this.#items;
		const entries = items
			.slice(0, MAX_LISTED)
			.map((item) => [
				itemDescription(item, this.#context),
				items.length > 1 ? this.#buttons([item]) : null,
			]);
		const limitNote = items.length > MAX_LISTED ? hint(word("itemsFirst", MAX_LISTED)) : null;
		return [bulletList(entries), limitNote];
	}

	/**
	 * Offers the choices that all these items allow.
	 * @param {Item[]} items Either one item, or all items of the cause.
	 */
	#buttons(items) {
		const label = (key) => (items.length === 1 ? word(key) : word("itemsAll", word(key)));
		const isShared = (decision) => items.every((item) => item.decisions.includes(decision));
		const buttons = items[0].decisions.filter(isShared).map((decision) => {
			const settle = (reason) => this.#settle(items, decision, reason);
			return button(label(`item_${decision}`), { name: decision }, () => this.#act(settle));
		});
		if (payeesToHold(items).length > 0) {
			const hold = (reason) => confirmAndHold(items, reason);
			buttons.push(button(label("itemHold"), { name: "hold" }, () => this.#act(hold)));
		}
		return actionRow(buttons);
	}

	/**
	 * @param {Item[]} items
	 * @param {any} decision
	 * @param {string} reason
	 */
	async #settle(items, decision, reason) {
		const [{ item_id: itemId, cause }] = items;
		const selection = items.length === 1 ? { item_id: itemId } : { cause };
		const request = { ...selection, until: this.#context.month, decision, reason };
		if (!(await confirmAndSettle(request))) return false;
		if (this.#acceptFurther.querySelector("input").checked)
			this.#context.acceptance.add(cause, reason);
		return true;
	}

	/** @param {(reason: string) => Promise<boolean>} action Returns whether it changed anything. */
	#act(action) {
		const { control } = this.#reason;
		if (!control.reportValidity()) return;
		perform(this.#fieldset, this.#output, async () => {
			if (!(await action(control.value.trim()))) return;
			reasonsByCause.delete(this.#items[0].cause);
			await this.#context.onChange();
		});
	}
}

// ---- the panel ----

function itemsPanel(...content) {
	return panel(
		{ id: "open-items", heading: word("itemsHeading") },
		hint(word("itemsAbout")),
		content,
	);
}

/**
 * The items that stop a payout come first.
 * @param {Item[]} items
 */
function groupByCause(items) {
	const sortedItems = [...items].sort((a, b) => Number(b.blocks) - Number(a.blocks));
	const causes = [...new Set(sortedItems.map((item) => item.cause))];
	return causes.map((cause) => sortedItems.filter((item) => item.cause === cause));
}

/**
 * Shows open items, if there are any.
 * @param {Item[]} items
 * @param {ItemContext} [context] By default, a change refreshes only this section.
 */
export function openItems(items, context = {}) {
	const element = node("div");
	if (items.length === 0) return element;
	const formContext = { onChange: () => loadItemsInto(element), ...context };
	const forms = groupByCause(items).map((group) => new CauseForm(group, formContext).elements);
	element.append(itemsPanel(forms));
	return element;
}

/** @param {HTMLElement} element */
async function loadItemsInto(element) {
	const { items } = await get("items");
	if (items.length > 0) fill(element, openItems(items));
	else fill(element, itemsPanel(paragraph(word("itemsNone"))));
}

// Finding the items can take as long as a preview, so a month without a preview lists them only on
// request.
export function openItemsOnRequest() {
	const fieldset = node("fieldset");
	const output = node("div");
	const element = node("div", {}, itemsPanel(fieldset, output));
	const showItems = () => perform(fieldset, output, () => loadItemsInto(element));
	fieldset.append(button(word("itemsShow"), { name: "items" }, showItems));
	return element;
}
