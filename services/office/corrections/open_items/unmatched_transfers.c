/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/open_items/unmatched_transfers.h"

#include <inttypes.h>

#include "common/base/message_text.h"
#include "services/shared/fold.h"

bool event_is_transfer(const struct held *event)
{
	return str_eq_c(event->type, payment_collected_type.name) ||
	       str_eq_c(event->type, payment_refunded_type.name);
}

bool event_voids_transfer(const struct held *event, const struct held *transfer)
{
	return str_eq_c(event->type, payment_voided_type.name) &&
	       str_eq(event->payment_id, transfer->payment_id) &&
	       (!event->refund_id.len || str_eq(event->refund_id, transfer->refund_id));
}

bool order_voids_transfer(const struct order *order, const struct held *transfer)
{
	FOR_EACH (const struct held, held, order->internal.held)
		if (event_voids_transfer(held, transfer))
			return true;
	return false;
}

bool transfer_can_affect_pay(struct cash_rules rules, const struct held *transfer)
{
	return rules.counts_cash ||
	       (rules.counts_credits && str_eq_c(transfer->type, payment_refunded_type.name));
}

/* The item has no payees, because nobody knows whose order was meant. */
void unmatched_transfer_add(struct item_search *search, struct cash_rules rules,
                            struct str order_id, const struct held *transfer, struct str message)
{
	struct arena *arena = search->session->memory;
	int32_t day = business_day(&search->snapshot->reference, transfer->time_ms);
	bool is_domestic = str_eq(transfer->currency, search->found->currency);
	struct open_item item = {
		.kind = "waiting",
		.key = arena_printf(arena, "%.*s\n%.*s\n%.*s\n%" PRId64 "\n%" PRId64,
		                    STR_ARG(order_id), STR_ARG(transfer->payment_id),
		                    STR_ARG(transfer->refund_id), transfer->time_ms,
		                    transfer->amount_minor),
		.subject = order_id,
		.month = period_in_arena(PERIOD_MONTH, day, arena),
		.message = message_printf(arena,
		                          "%.*s: send the order, or void this transfer and send it "
		                          "with the right order_id",
		                          STR_ARG(message)),
		.amount_minor = is_domestic ? transfer->amount_minor : 0,
		.only_informs = !transfer_can_affect_pay(rules, transfer),
		.last_activity_ms = transfer->time_ms,
	};

	LIST_APPEND(arena, item.order_ids, arena_str(arena, order_id));
	if (transfer->time_ms < search->until_ms)
		open_item_add(search, item);
}
