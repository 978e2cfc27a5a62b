/* SPDX-License-Identifier: Apache-2.0 */
#include "services/orders/model/ties.h"

#include "services/orders/model/rules.h"

bool field_is_tied(const struct folding *f, struct str field, const struct order *stated,
                   int64_t time_ms)
{
	const struct order_amendment *last = amendment_last(f->order, field);

	return last && f->rules->times_tie(last->time_ms, time_ms) &&
	       field_digest(f->order, field) != field_digest(stated, field);
}

void tie_add(const struct folding *f, struct str kind, struct str subject, int64_t time_ms)
{
	struct order_amendment_list *entries = &f->order->internal.amendments;

	FOR_EACH (struct order_amendment, entry, *entries)
		if (str_eq(entry->field, kind) && str_eq(entry->id, subject)) {
			entry->time_ms = time_ms;
			return;
		}
	*VIEW_PUSH(f->view, 0, entries) =
		(struct order_amendment){ .field = kind,
		                          .id = view_keep(f->view, 0, subject),
		                          .time_ms = time_ms,
		                          .has_source = true,
		                          .source = SOURCE_UNKNOWN };
}

static bool is_superseded(const struct order *order, const struct order_amendment *tie)
{
	if (str_eq(tie->field, TIED_FIELD))
		return amendment_last(order, tie->id)->time_ms > tie->time_ms;
	const struct order_credit *credit = record_credit(order, tie->id);

	return (str_eq(tie->field, TIED_CREDIT) ? credit->time_ms : credit->dated_ms) >
	       tie->time_ms;
}

/* A later version settles a tie if it states the value that applies. */
static bool is_confirmed(const struct order *order, const struct order_amendment *tie)
{
	const struct order_version *version = order->internal.version;

	if (!version || version->latest.as_of_ms <= tie->time_ms || !str_eq(tie->field, TIED_FIELD))
		return false;
	const struct order_amendment *last = amendment_last(order, tie->id);

	return last->has_stated && last->stated == field_digest(order, tie->id);
}

bool ties_remove_settled(struct order *order)
{
	struct order_amendment_list *entries = &order->internal.amendments;
	bool had_tie = false;

	for (uint32_t i = entries->count; i-- > 0;) {
		struct order_amendment *entry = &entries->items[i];

		if (!amendment_is_tie(entry))
			continue;
		had_tie = true;
		if (is_superseded(order, entry) || is_confirmed(order, entry))
			memmove(entry, entry + 1, (--entries->count - i) * sizeof(*entry));
	}
	return had_tie;
}
