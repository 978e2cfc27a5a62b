/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/corrections/open_items/unmatched_transfers.h"

#include <inttypes.h>

#include "common/base/message_text.h"
#include "services/lib/replay/id_set.h"
#include "services/lib/text/json_text.h"
#include "services/office/corrections/dlq/dlq.h"
#include "services/shared/fold.h"
#include "services/workers.h"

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
		if (event_voids_transfer(held, transfer) ||
		    str_eq_c(held->type, order_voided_type.name))
			return true;
	return false;
}

bool transfer_can_affect_pay(struct cash_rules rules, const struct held *transfer)
{
	return rules.counts_cash ||
	       (rules.counts_credits && str_eq_c(transfer->type, payment_refunded_type.name));
}

/* The item has no payees, because nobody knows whose order was meant. */
void unmatched_transfer_add(struct unmatched_transfers *unmatched, struct str order_id,
                            const struct held *transfer, struct str message)
{
	const struct item_search *search = unmatched->search;
	struct arena *arena = search->session->memory;
	int32_t day = business_day(&search->snapshot->reference, transfer->time_ms);
	bool is_domestic = str_eq(transfer->currency, search->found->currency);
	struct open_item item = {
		.kind = "waiting",
		.key = arena_printf(arena, "%.*s\n%.*s\n%.*s\n%" PRId64 "\n%" PRId64,
		                    STR_ARG(order_id), STR_ARG(transfer->payment_id),
		                    STR_ARG(transfer->refund_id), transfer->time_ms,
		                    transfer->amount_minor),
		.subject = arena_str(arena, order_id),
		.month = period_in_arena(PERIOD_MONTH, day, arena),
		.message = message_printf(arena,
		                          "%.*s: send the order, or void this transfer and send it "
		                          "with the right order_id",
		                          STR_ARG(message)),
		.amount_minor = is_domestic ? transfer->amount_minor : 0,
		.only_informs = !transfer_can_affect_pay(unmatched->rules, transfer),
		.last_activity_ms = transfer->time_ms,
	};

	LIST_APPEND(arena, item.order_ids, item.subject);
	if (transfer->time_ms < search->until_ms)
		ARENA_APPEND(arena, *unmatched, item);
}

static bool is_ours(const struct dlq_entry *entry)
{
	return entry->ours;
}

static struct rc note_creation(void *self, const struct dlq_record *record)
{
	struct envelope envelope;

	if (dead_letter_decode(record->letter, record->scratch, &envelope) &&
	    str_eq_c(envelope.event.type, order_created_type.name))
		id_set_add(self, json_text_at(envelope.data, "order_id"));
	return OK;
}

/* Settled dead letters count too, so this reads the whole topic. */
static struct rc find_rejected_orders(struct session *session, const struct fleet *orders,
                                      struct id_map *order_ids)
{
	struct dlq_filter all = dlq_filter_all();
	SCOPED_DLQ(dlq, session, orders);

	TRY(dlq_read(&dlq, &all, false));
	return dlq_choose(&dlq, is_ours) ? dlq_visit_all(&dlq, note_creation, order_ids) : OK;
}

struct rc unmatched_transfers_report(const struct unmatched_transfers *unmatched)
{
	struct session *session = unmatched->search->session;
	SCOPED_ARENA(scratch, 16384);
	struct id_map rejected = ID_MAP(struct str, &scratch);
	struct fleet orders;

	if (unmatched->count && !session->in_memory) {
		TRY(session_fleet(session, &orders_worker, &orders));
		TRY(find_rejected_orders(session, &orders, &rejected));
	}
	FOR_EACH (const struct open_item, item, *unmatched)
		if (!id_map_find(&rejected, item->subject))
			open_item_add(unmatched->search, *item);
	return OK;
}
