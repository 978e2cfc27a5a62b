// SPDX-License-Identifier: Apache-2.0
// The table in which a preview shows each person's pay before and after a change.
import * as f from "./format.js";
import { messageText } from "./messages.js";
import { called, node, table } from "./parts.js";
import { teach, word } from "./words.js";

const MAX_ROWS = 500;

/**
 * @typedef {{payee_id: string, name?: string, month: string, before: number, after: number,
 *   currency: string, earnings_change?: number, debt_change?: number}} PayChange
 * @typedef {{pay?: PayChange[], payouts?: PayChange[], pay_error?: string, payouts_error?: string,
 *   recalculate_since?: string}} PayPreview
 */

/** @param {PayChange} row */
const difference = (row) => row.after - row.before;

/**
 * @param {string} label
 * @param {(row: PayChange) => number} amount
 */
const amountColumn = (label, amount) =>
	({ head: word(label), number: true, cell: (/** @type {PayChange} */ row) => f.moneyIn(row.currency, amount(row)) });

/**
 * Earnings and debts need columns only if some payout does not simply follow the earnings.
 * @param {PayChange[]} [payouts]
 */
const detailColumns = (payouts = []) => (payouts.some((row) =>
	row.debt_change || row.earnings_change !== difference(row))
	? [amountColumn("payEarningsChange", (row) => row.earnings_change ?? 0),
		amountColumn("payDebtChange", (row) => row.debt_change ?? 0)] : []);

/** @param {PayPreview} result */
export function payChanges(result) {
	const rows = result.payouts ?? result.pay ?? [];
	const shown = [...rows].sort((a, b) => Math.abs(difference(b)) - Math.abs(difference(a))).slice(0, MAX_ROWS);
	return shown.length ? [table(word("payChanges"), [
		{ head: word("payee"), cell: (/** @type {PayChange} */ row) => called(row.payee_id, row.name) },
		{ head: word("month"), cell: (/** @type {PayChange} */ row) => f.monthName(row.month) },
		amountColumn("payBefore", (row) => row.before), amountColumn("payAfter", (row) => row.after),
		amountColumn("payDifference", difference), ...detailColumns(result.payouts)], shown),
	shown.length < rows.length ? node("p", { class: "hint" }, word("payLargest", MAX_ROWS)) : null] : null;
}

/** @param {PayPreview} result */
export const payNotes = (result) => [
	(result.payouts ?? result.pay)?.length === 0 && !result.pay_error ? node("p", {}, word("payUnchanged")) : null,
	result.recalculate_since ? node("p", { class: "notice" },
		word("payRecalculate", f.date(result.recalculate_since))) : null,
	result.payouts_error
		? node("p", { class: "warn" }, word("payWithoutDraws", messageText(result.payouts_error))) : null,
	result.pay_error ? node("p", { class: "warn" }, word("payUnknown", messageText(result.pay_error))) : null];

teach({
	payChanges: ["Changes in pay", "收入变动"],
	payBefore: ["Before", "变更前"],
	payAfter: ["After", "变更后"],
	payDifference: ["Difference", "差额"],
	payEarningsChange: ["Change in earnings", "应得收入变动"],
	payDebtChange: ["Change in debt", "欠款变动"],
	payWithoutDraws: ["Draws and debts could not be included: {0}", "未能计入预支、保底与欠款：{0}"],
	payLargest: ["Only the {0} largest changes are shown.", "仅显示变动最大的 {0} 项。"],
	payRecalculate: ["This includes recalculating the orders since {0}, which you confirm in the next step.",
		"以上结果包含对 {0} 起订单的重新计算，需在下一步确认。"],
	payUnchanged: ["The commission earned so far does not change.", "已产生的提成不变。"],
	payUnknown: ["The effect on pay could not be calculated: {0}", "无法试算对收入的影响：{0}"],
});
