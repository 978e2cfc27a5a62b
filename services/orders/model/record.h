/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The context in which an event is applied to an order, and lookups in the order's document.
 *
 * The event is passed as a "fact": a struct held, in which it can also wait for its order. New and
 * held events are therefore applied by the same code. Nothing here fails. Strings are borrowed from
 * the order and the event.
 */
#ifndef TALLY_ORDERS_RECORD_H
#define TALLY_ORDERS_RECORD_H

#include "common/domain/exchange.h"
#include "common/domain/goods.h"
#include "common/runtime/worker.h"
#include "events.h"
#include "services/shared/features.h"

/* The events that can follow order.created. Events with the same time are applied in this order. */
enum step {
	STEP_SUBSCRIPTION,
	STEP_CONTRACT,
	STEP_MORTGAGE,
	STEP_PAYMENT,
	STEP_CREDIT,
	STEP_REFUND,
	STEP_DELIVERY,
	STEP_FOLLOW_UP,
	STEP_CANCELLATION,
	STEP_REOPENING,
	STEP_AMENDMENT,
	STEP_REDATING,
	STEP_ORDER_VOID,
	STEP_VOID,
};
/* The event type must be one of the steps. */
enum step step_of(struct str type);
/* Returns true for the events of reservations, contracts, mortgages and deliveries. */
bool type_is_milestone(struct str type);

struct rules;

struct folding {
	const struct rules *rules; /* of the shard's logic version */
	struct order *order;
	struct str topic; /* the input topic */
	struct view *view;
	const struct reference *ref;
	struct effects *out;
	const void *data; /* the event's data, or NULL for a held event */
	int64_t now_ms;   /* the record's broker timestamp, or the timer's due time */
};

typedef struct verdict step_check(const struct folding *, const struct held *fact);
typedef void step_apply(const struct folding *, const struct held *fact);

struct order_payment *record_payment(const struct order *, struct str payment_id);
struct order_credit *record_credit(const struct order *, struct str credit_id);
/* Returns false if the order is cancelled, voided or fully returned. */
bool record_sale_stands(const struct order *);
bool record_lacks_cash(const struct order *);
/* Returns true if the order has versions and is voided. It need never have been created. */
bool record_is_deleted(const struct order *);
/* Returns true if the order is voided, but the void does not cover a payment with this time. A
 * correction covers the earlier payments, and a deletion with as_of covers none. */
bool record_orphans_payment(const struct order *, int64_t time_ms);
/* Returns true if an event has redated, voided or restored the order. */
bool record_was_moved(const struct order *before, const struct order *after);
/* Returns true if the time is strictly later than all payments and refunds. */
bool record_money_is_last(const struct order *, int64_t time_ms);

/* Deposits, contracts and mortgages can each occur several times. The order stores the total and
 * the latest time, and lists the individual events if there are several. */
struct milestone {
	struct str type;
	bool *has_at_ms, *has_total_minor;
	int64_t *at_ms, *total_minor;
};
struct milestone record_milestone(struct order *, enum step);
/* Returns true if the time is later than all milestones of the type. */
bool record_milestone_is_last(struct order *, enum step, int64_t time_ms);
/* Returns the time of the first milestone of the type, or 0 if there is none. */
int64_t record_first_ms(struct order *, enum step);
/* Returns true if versions have replaced the order's milestones of this type. */
bool milestones_have_versions(const struct order *, enum step);

/* Appends copies of the frozen terms to one of the order's lists. */
void record_keep_splits(const struct folding *, struct order_split_list *to,
                        const struct order_split *frozen, uint32_t count);
const struct order_split *record_split(const struct order_split_list *, struct str payee_id);
/* Compares the payees and their organizational units. */
bool record_same_seats(const struct order_split *, const struct order_split *);
/* Returns the units in which an order without sellers counts, or NULL. */
static inline struct area *record_area(const struct order *order)
{
	return order->splits.count ? NULL : order->area;
}
/* Looks up a new or unknown `area_id` at the time of the order. `anew` includes a known one,
 * whose units can be outdated if the order had sellers, because a transfer then skips it. */
void record_keep_area(const struct folding *, bool anew);
/* Compares the channel, partner, project, campaign, segment, coupon and area. */
bool record_same_scopes(const struct order *, const struct order *);

/* Compares the products, quantities and prices. */
bool record_same_lines(const struct order_line_list *, const struct order_line_list *);

static inline struct str record_text_at(const void *record, size_t offset)
{
	return *(const struct str *)(const void *)((const char *)record + offset);
}

static inline void record_set_text(void *record, size_t offset, struct str text)
{
	*(struct str *)(void *)((char *)record + offset) = text;
}

/* Returns the event's data, decoding it if the event was held. */
const void *record_event_data(const struct folding *, const struct held *fact,
                              const struct record_type *);
/* Returns true if the event follows the one with this time and ID. The ID breaks a tie. */
bool record_event_is_later(const struct held *fact, int64_t time_ms, struct str id);
/* Returns the event's position in the log, such as "orders/3/1234". */
struct str record_place(const struct folding *, const struct held *fact);

#endif
