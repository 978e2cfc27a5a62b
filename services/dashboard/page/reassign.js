// SPDX-License-Identifier: Apache-2.0
// The form that corrects an order's sellers.
import { button, field, input } from "./forms.js";
import { link, node, title } from "./parts.js";
import { payChanges, payNotes } from "./pay_changes.js";
import { payeeInput } from "./payee_input.js";
import { reviewForm } from "./review.js";
import { ask, path } from "./source.js";
import { teach, word } from "./words.js";

/**
 * @param {{payee_id?: string, weight?: number}} split
 * @param {number} index
 */
const sellerRow = ({ payee_id: value, weight = 1 }, index) => node("div", { class: "fields" },
	field("reassignSeller", payeeInput({ name: `seller${index}`, value })),
	input("reassignWeight", `weight${index}`, { type: "number", min: 1, required: "", value: weight }));

/** @param {string} id */
export async function reassign(id) {
	const { order } = await ask(path("orders", id));
	const rows = node("div", {}, (order.splits?.length ? order.splits : [{}]).map(sellerRow));
	return [title(word("reassignTitle", id)), reviewForm({
		route: "reassignments",
		fields: [node("p", {}, word("reassignAbout")), rows,
			button(word("reassignAdd"), { name: "add" }, () => rows.append(sellerRow({}, rows.children.length)))],
		request: (values) => ({ order_id: id, splits: [...rows.children]
			.map((_, index) => ({ payee_id: values[`seller${index}`], weight: Number(values[`weight${index}`]) }))
			.filter((split) => split.payee_id) }),
		report: (result) => [payChanges(result), payNotes(result)],
	}), node("p", {}, link(word("reassignBack"), "order", id))];
}

teach({
	reassignTitle: ["Sellers of order {0}", "订单 {0} 的销售人员"],
	reassignAbout: ["Sellers share the order in proportion to their weights. Clear an ID to remove that seller.",
		"销售人员按权重分配订单。清空编号即可移除该人员。"],
	reassignSeller: ["Seller ID (type a name to search)", "人员编号（可输入姓名搜索）"],
	reassignWeight: ["Weight", "权重"],
	reassignAdd: ["Add a seller", "添加销售人员"],
	reassignBack: ["Back to the order", "返回订单"],
});
