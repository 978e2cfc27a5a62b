/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Finds dead letters that the producer has already corrected with another event.
 *
 * A dead letter is corrected if its order now contains the same event ID, payment_id or
 * refund_id, or if the rejected order or credit note now exists. A rejected credit is corrected
 * by a later version of it, an amendment by later values for all its fields, and an event with
 * `as_of` by a newer version of its record. For equal times, see tied_versions.h.
 *
 * An order_exists or payment_conflict is corrected only if the order has exactly the rejected
 * values. An id_conflict is corrected only if it is a version.
 */
#ifndef TALLY_CORRECTIONS_CORRECTED_H
#define TALLY_CORRECTIONS_CORRECTED_H

#include "services/office/corrections/dlq/dlq.h"

/* Sets `corrected` on the matching open entries. If Redis or Kafka is unavailable, this fails
 * with `must_be_known` and otherwise warns through session_notify(). */
struct rc dlq_mark_corrected(struct dlq *, bool must_be_known);
/* Does the same for the entries that are already chosen, and leaves them chosen. */
struct rc dlq_mark_chosen(struct dlq *, bool must_be_known);

/* The identifiers of a rejected event. */
struct order_fact {
	struct str type, payment_id, refund_id; /* Either ID can be absent. */
	uint64_t identity;
	struct str credit_id, milestone_id;
	int64_t time_ms;
	int64_t as_of_ms; /* This is 0 unless the event is a version. */
	int64_t as_of_us;
	uint64_t content;       /* This is known only if the event is a valid version. */
	struct str_list fields; /* The fields that an amendment sets or removes. */
};
/* Returns true if the order already contains the event's payment, refund or creation. */
struct order;
bool order_has(const struct order *, const struct order_fact *);

#endif
