// SPDX-License-Identifier: Apache-2.0
// The form for the monthly quotas of a person, team or partner.
import * as f from "./format.js";
import { button, failure, field, fill, input, select } from "./forms.js";
import { emptyState, link, node } from "./parts.js";
import { choicesOf, labelOf, loadEditor, usedValues } from "./plan_labels.js";
import { plansHeader } from "./plans.js";
import { csvFile, publishForm } from "./publish.js";
import { ask, path } from "./source.js";
import { aside, teach, word } from "./words.js";

const MONTHS = ["jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec"];
const KINDS = ["payee", "team", "partner"];

// In a file, 40,000 is ambiguous, but both of the dashboard's languages group thousands with commas.
const ungrouped = (text) =>
	(/^[1-9]\d{0,2}(,\d{3})+(\.\d+)?$/.test(text.trim()) ? text.replaceAll(",", "") : text);

const measureName = (measure) => labelOf(`quota.${measure}`) ?? labelOf(`target_pay.${measure}`) ?? word(measure);

/**
 * @param {{kind?: string, id: string, quotas: {measure: string, year: number, months: string[]}[]}} scope
 * @param {string} today
 */
export async function quotaForm({ kind = "payee", id, quotas }, today) {
	const editor = await loadEditor();
	const measures = new Set([...quotas.map((row) => row.measure),
		...(kind === "team" ? [] : [...editor.quota_measures, ...usedValues("target_pay")]),
		...choicesOf("contest/measure").map(([measure]) => measure)]);
	const selection = node("div", { class: "fields" },
		field("quotaFormMeasure", select("measure", [...measures].map((measure) => [measure, measureName(measure)]))),
		input("quotaFormYear", "year", { type: "number", required: "", value: today.slice(0, 4) }));
	const [form, output] = publishForm([selection, node("p", { class: "hint" }, word("quotaFormHint", f.unit())),
		node("div", { class: "fields quota" }, MONTHS.map((name, index) =>
			input(f.shortMonth(f.monthAway("2000-01", index)), name, { required: "", inputmode: "decimal" }))),
		button(word("quotaFormCopy"), { name: "copy" }, () => setMonths(MONTHS.map(() => form.elements.jan.value)))],
	(values) => [csvFile("quota", [{ target_id: `${kind}:${id}`, ...values,
		...Object.fromEntries(MONTHS.map((name) => [name, ungrouped(values[name])])) }])],
	({ measure, year, ...months }) => {
		quotas.unshift({ measure, year: Number(year), months: Object.values(months) });
	});

	/** @param {string[]} [values] */
	function setMonths(values) {
		MONTHS.forEach((name, index) => (form.elements[name].value = values?.[index] ?? "0"));
		form.dispatchEvent(new Event("input"));
	}

	const showPublished = () => setMonths(quotas.find((row) => row.measure === form.elements.measure.value
		&& row.year === Number(form.elements.year.value))?.months);
	selection.addEventListener("input", showPublished);
	showPublished();
	return [form, output];
}

export async function quotas() {
	const { scopes, today } = await loadEditor(), content = node("div");
	const menu = node("select", { name: "scope" }, KINDS.filter((kind) => scopes[kind].length).map((kind) =>
		node("optgroup", { label: word(kind) }, scopes[kind].map(({ id, name = id }) =>
			node("option", { value: `${kind}:${id}` }, name, name === id ? null : aside(id))))));

	async function show() {
		const [chosen, kind, id] = /(.*?):(.*)/.exec(menu.value);
		fill(content);
		const form = await ask(path("quotas", kind, id)).then((scope) => quotaForm({ ...scope, kind, id }, today))
			.catch(failure);
		if (chosen === menu.value)
			fill(content, form);
	}

	if (!menu.length)
		return [plansHeader("quota"), emptyState(word("quotaFormNobody"))];
	menu.addEventListener("change", show);
	await show();
	return [plansHeader("quota"), node("div", { class: "fields" }, field("quotaFormScope", menu)), content,
		node("p", { class: "acts" }, link(word("quotaFormPeople"), "staff"), " · ",
			link(word("quotaFormUpload"), "uploads"))];
}

teach({
	quotaFormScope: ["Quota of", "目标对象"],
	quotaFormNobody: ["Add people before you set quotas.", "请先添加人员，再设置目标。"],
	quotaFormPeople: ["All people", "全部人员"],
	quotaFormUpload: ["Upload a list of quotas", "上传目标表"],
	quotaFormMeasure: ["Measure", "指标"],
	quotaFormYear: ["Calendar year", "自然年"],
	quotaFormHint: ["Amounts are in {0}. Enter 0 for a month without a quota.", "金额单位：{0}。没有目标的月份请填 0。"],
	quotaFormCopy: ["Copy January to all months", "将一月复制到各月"],
});
