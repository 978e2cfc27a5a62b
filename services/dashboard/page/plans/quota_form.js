// SPDX-License-Identifier: Apache-2.0
// Adapts the generated form to the quotas, targets or budgets of one scope, measure and year.
import { actionRow, disclosure, panel } from "../components/blocks.js";
import { node } from "../components/dom.js";
import { emptyState, hint } from "../components/layout.js";
import { link } from "../components/links.js";
import { get } from "../core/api.js";
import * as format from "../core/format.js";
import { aside, word } from "../core/words.js";
import { withClearDecimals } from "../forms/amounts.js";
import { button, failure, field, fieldRow, fill, option } from "../forms/forms.js";
import { publishForm } from "../forms/publish.js";
import { controls, labelText, recordFile } from "../setup/record_fields.js";
import { Fields } from "./plan_fields.js";
import { editorData, labelOf, loadEditor, measuresOf, usedValues } from "./plan_labels.js";
import { plansHeader } from "./plans.js";
import "../performance/labels.js";
import "./labels.js";

/**
 * @typedef {import("../setup/record_fields.js").Field} Field
 * @typedef {{kind?: string, id: string, quotas: Api<"EmployeeQuota">[], reference_version: number}} Scope
 * @typedef {Record<string, any>} SheetRow The cells of one measure and year, by column.
 */

const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const WEEKS = Array.from({ length: 53 }, (_, index) => `w${index + 1}`);
const FIRST_YEAR = 2000;
const LAST_YEAR = 2099;
const NEGATIVE_AMOUNT = /[-\u2212(].*[1-9]|[1-9].*-\s*$/;
// A sheet of targets has a column for each item of these lists.
const PERIOD_COLUMNS = { months: MONTHS, weeks: WEEKS };
const SCOPE_KINDS = [
	"payee",
	"team",
	"city",
	"region",
	"company",
	"partner",
	"campaign",
	"channel",
	"project",
	"product",
	"segment",
];

/** @param {string} measure */
function measureName(measure) {
	const planLabel = labelOf(`quota.${measure}`) ?? labelOf(`target_pay.${measure}`);
	return planLabel ?? word(measure === "spend" ? "quotaFormBudget" : measure);
}

/**
 * Offers the scope's published measures first, and then those that plans use, if it can be paid.
 * @param {Scope} scope
 */
function measureChoices({ kind, quotas }) {
	const measures = quotas.map((quota) => quota.measure);
	if (kind === "payee" || kind === "partner")
		measures.push(...editorData.quota_measures, ...usedValues("target_pay"));
	measures.push(...measuresOf(kind));
	return [...new Set(measures)].map((value) => ({ value, label: measureName(value) }));
}

/**
 * @param {string} listName Either "months" or "weeks".
 * @param {number} index
 */
function periodLabel(listName, index) {
	if (listName === "weeks") return word("quotaFormWeek", index + 1);
	const anyJanuary = "2000-01"; // The label omits the year.
	return format.shortMonth(format.monthAway(anyJanuary, index));
}

/**
 * Defines a field for each month or week.
 * @param {Field} list
 * @returns {Field[]}
 */
function periodFields(list) {
	return PERIOD_COLUMNS[list.name].map((name, index) => ({
		name,
		type: "amount",
		label: periodLabel(list.name, index),
		options: { inputmode: "decimal" },
	}));
}

/**
 * Spreads a quota's lists over the columns of a sheet. A missing value becomes undefined.
 * @param {Record<string, any>} quota
 * @returns {SheetRow}
 */
function toSheetRow(quota) {
	const row = { measure: quota.measure, year: quota.year };
	for (const [listName, columns] of Object.entries(PERIOD_COLUMNS)) {
		for (const [index, column] of columns.entries()) {
			row[column] = withClearDecimals(quota[listName]?.[index]);
		}
	}
	for (const month of quota.unset_months ?? []) row[MONTHS[month - 1]] = undefined;
	return row;
}

/**
 * The server would describe these errors by their position in the record, which the form does not show.
 * @param {SheetRow} row
 * @param {Field[]} periods
 */
function checkLimits(row, periods) {
	if (row.year < FIRST_YEAR || row.year > LAST_YEAR) {
		throw new Error(word("targetYearInvalid", word("quotaFormYear"), FIRST_YEAR, LAST_YEAR));
	}
	const negative = periods.find((field) => NEGATIVE_AMOUNT.test(row[field.name] ?? ""));
	if (negative) throw new Error(word("targetNegative", negative.label));
}

// These controls are named after the sheet's columns.
class Cells extends Fields {
	/** @param {string} key */
	name(key) {
		return key;
	}
}

/**
 * The optional list, which is that of the weeks, starts collapsed.
 * @param {Cells} cells
 * @param {Field} list
 */
function periodControls(cells, list) {
	const inputs = controls(cells, periodFields(list));
	return list.required ? inputs : disclosure(labelText(list), inputs);
}

// Edits the values of one scope, for the measure and year that the user selects.
class QuotaEditor {
	#idField;
	#selectorFields;
	#periodLists;
	#cells;
	#publishedRows;
	#periods = node("div", { class: "quota" });

	/**
	 * @param {Scope} scope
	 * @param {number} year The year that is selected first.
	 * @param {any[]} targetFields The fields of a target record: its ID, and the list of its rows.
	 */
	constructor(scope, year, [idField, { fields: rowFields }]) {
		const overrides = {
			measure: { choices: measureChoices(scope) },
			year: { label: word("quotaFormYear") },
		};
		const selectors = rowFields.filter((field) => !(field.name in PERIOD_COLUMNS));
		this.#idField = idField;
		this.#selectorFields = selectors.map((field) => ({ ...field, ...overrides[field.name] }));
		this.#periodLists = rowFields.filter((field) => field.name in PERIOD_COLUMNS);
		this.#cells = new Cells({ [idField.name]: `${scope.kind}:${scope.id}`, year });
		this.#publishedRows = scope.quotas.map(toSheetRow);
	}

	draw() {
		const selectors = controls(this.#cells, this.#selectorFields);
		const showPublished = () => this.#show(this.#publishedRow());
		selectors.addEventListener("input", showPublished);
		selectors.addEventListener("redraw", showPublished);
		showPublished();
		const copyButton = button(word("quotaFormCopy"), { name: "copy" }, () =>
			this.#copyJanuary(),
		);
		const content = panel(
			{},
			selectors,
			hint(word("quotaFormHint", format.unit())),
			this.#periods,
			copyButton,
		);
		return node("div", { class: "editor" }, content);
	}

	// Weeks are sent only if they have changed, because most targets have none.
	toFile() {
		const row = this.#cells.value;
		const published = this.#publishedRow();
		const hasChanged = (field) => row[field.name] !== published[field.name];
		const periods = this.#periodLists.flatMap((list) =>
			list.required ? periodFields(list) : periodFields(list).filter(hasChanged),
		);
		checkLimits(row, periods);
		return recordFile("quota", [this.#idField, ...this.#selectorFields, ...periods], row);
	}

	markAsPublished() {
		this.#publishedRows.unshift({ ...this.#cells.value });
	}

	// Returns the published values of the selected measure and year, or an empty row.
	#publishedRow() {
		const { measure, year } = this.#cells.value;
		const published = this.#publishedRows.find(
			(row) => row.measure === measure && row.year === year,
		);
		return published ?? toSheetRow({ measure, year });
	}

	#copyJanuary() {
		const { jan } = this.#cells.value;
		this.#show(Object.fromEntries(MONTHS.map((month) => [month, jan])));
	}

	/** @param {SheetRow} values */
	#show(values) {
		Object.assign(this.#cells.value, values);
		const lists = this.#periodLists.map((list) => periodControls(this.#cells, list));
		fill(this.#periods, lists);
		this.#periods.dispatchEvent(new Event("input", { bubbles: true }));
	}
}

/**
 * @param {Scope} scope
 * @param {string} today
 */
export async function quotaForm(scope, today) {
	const [{ fields }] = await Promise.all([get("forms/{kind}", { kind: "target" }), loadEditor()]);
	const editor = new QuotaEditor({ kind: "payee", ...scope }, Number(today.slice(0, 4)), fields);
	return publishForm(
		editor.draw(),
		() => [editor.toFile()],
		() => editor.markAsPublished(),
		{ basis: scope },
	);
}

// ---- the page ----

// Returns the current day, and the scopes that can have targets by kind.
async function loadScopes() {
	const [editor, campaigns] = await Promise.all([
		loadEditor(),
		get("campaigns", {}, { count: 1000 }),
	]);
	const hasCompany = Boolean(editor.timezone); // Only a published company has a time zone.
	const company = hasCompany ? [{ id: "all", name: word("company") }] : [];
	return { today: editor.today, scopes: { ...editor.scopes, company, campaign: campaigns.rows } };
}

/**
 * @param {string} kind
 * @param {{id: string, name?: string}} scope
 */
function scopeOption(kind, { id, name = id }) {
	const idNote = name === id || kind === "company" ? null : aside(id);
	return option(`${kind}:${id}`, name, idNote);
}

/** @param {Record<string, {id: string, name?: string}[]>} scopes */
function scopeMenu(scopes) {
	const groups = SCOPE_KINDS.filter((kind) => scopes[kind].length > 0).map((kind) => {
		const options = scopes[kind].map((scope) => scopeOption(kind, scope));
		return node("optgroup", { label: word(kind) }, options);
	});
	return node("select", { name: "scope" }, groups);
}

/**
 * Returns the form for a scope, or the error that prevented loading it.
 * @param {string} scopeKey The scope in the form "KIND:ID".
 * @param {string} today
 */
async function loadQuotaForm(scopeKey, today) {
	const [kind, id] = scopeKey.split(/:(.*)/);
	try {
		const response = await get("quotas/{kind}/{id}", { kind, id });
		return await quotaForm({ ...response, kind, id }, today);
	} catch (error) {
		return failure(error);
	}
}

export async function quotas() {
	const { today, scopes } = await loadScopes();
	const menu = scopeMenu(scopes);
	if (menu.length === 0) return [plansHeader("quota"), emptyState(word("quotaFormNobody"))];
	const content = node("div");

	// The previous scope's form is disabled until the next one has loaded.
	async function showSelectedScope() {
		const scopeKey = menu.value;
		content.querySelector("fieldset")?.setAttribute("disabled", "");
		const form = await loadQuotaForm(scopeKey, today);
		if (scopeKey === menu.value) fill(content, form);
	}

	menu.addEventListener("change", showSelectedScope);
	await showSelectedScope();
	const links = actionRow(
		link(word("quotaFormPeople"), "staff"),
		" · ",
		link(word("quotaFormUpload"), "uploads"),
	);
	return [plansHeader("quota"), fieldRow(field("quotaFormScope", menu)), content, links];
}
