// SPDX-License-Identifier: Apache-2.0
// Open alerts beside figures: how many of which kind want somebody. The list itself is in todo.js.
import * as f from "./format.js";
import { link, node, to } from "./parts.js";
import { ask, path, shows } from "./source.js";
import { colon, has, word } from "./words.js";

const BRIEF = 4; // kinds that are named

export const nameOf = (key) => (has(`all_${key}`) ? word(`all_${key}`) : f.plain(key));

// Beside figures: how many of which kind want somebody in a scope; counts: those of the company, which
// tell whether to ask at all.
export async function worst(counts, kind, id) {
	const some = shows().people && Object.values(counts ?? {}).some(Boolean);
	const answer = some ? await ask(`${path("alerts", kind, id)}?count=1`) : null, open = new Map();
	for (const { name, severity, total, acknowledged } of answer?.groups ?? [])
		if (total > acknowledged) // the most urgent group of a kind comes first
			open.set(name, { severity, ...open.get(name), many: (open.get(name)?.many ?? 0) + total - acknowledged });
	if (!open.size)
		return null;
	return node("section", { class: "wanted" }, node("h2", {}, link(word("firing"), "alerts", kind, id), " ",
		node("small", {}, f.count(answer.total - answer.acknowledged))), node("ul", {}, [...open].slice(0, BRIEF)
		.map(([name, { severity, many }]) => node("li", { class: severity }, node("a", {
			href: to("alerts", kind, id, name) }, nameOf(name), colon(), node("b", {}, f.count(many)))))));
}
