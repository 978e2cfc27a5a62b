/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Protects the corrections of an order from the versions that another source sends.
 *
 * Each corrected field remembers the correction's source and a digest of the value in the latest
 * version. Nothing here fails. The rules are in docs/reference/rules/versions.md.
 */
#ifndef TALLY_ORDERS_CORRECTIONS_H
#define TALLY_ORDERS_CORRECTIONS_H

#include "services/orders/model/record.h"

/* The fields whose value is a plain string, with their offsets in the three structs. */
#define TEXT_FIELDS 11
extern const struct text_field {
	struct str name;
	size_t created, amended, order;
} order_text_fields[TEXT_FIELDS];
struct order_amendment *amendment_last(const struct order *, struct str field);

/* A source is stored as its digest, or as one of these values. A correction that has lost its
 * protection has SOURCE_RELEASED. */
enum { SOURCE_UNKNOWN, SOURCE_IMPORT, SOURCE_RELEASED };
int64_t source_digest(struct str source);

/* Returns true if a correction takes precedence over a version. */
bool correction_wins(int64_t source, int64_t time_ms, const struct held *version);
/* Returns true if the order's latest version has replaced this correction from its own source. */
bool correction_is_outdated(const struct order *, enum step, const struct held *fact);
/* Stores the source of a correction. Call this before the field changes. */
void correction_sign(const struct folding *, struct order_amendment *, const struct held *fact);
/* Returns true if the latest version disagrees with a protected correction. */
bool correction_is_disputed(const struct order *, const struct order_amendment *);

/* Fields are named as in order.amended, or are "ordered_at", "cancelled_at" or "voided". */
int64_t field_digest(const struct order *, struct str field);
/* Returns a digest of all the fields that a correction can set. */
uint64_t fields_digest(const struct order *);
/* Returns true if a version must leave the field as it is. `stated` has the version's values. */
bool field_is_protected(const struct order *, struct str field, const struct order *stated,
                        const struct held *version);
/* Remembers a version's value, and ends the protection if the version overrides or confirms it. */
void field_note_version(const struct order *, struct str field, const struct order *stated,
                        const struct held *version);

/* The kinds of struct order_doubt, which are also the kinds of the close's open items. */
#define DOUBT_REPLACED STR("transfer_replaced")
#define DOUBT_ADDED STR("transfer_added")
#define DOUBT_OVERPAID STR("transfer_overpaid")
#define DOUBT_CHANGED STR("transfer_changed")
#define DOUBT_VOIDED STR("transfer_void_disputed")
#define DOUBT_LOWERED STR("total_lowered")
#define DOUBT_TIED STR("total_tied")
#define DOUBT_OVERRIDDEN STR("total_overridden")
#define DOUBT_CHARGEBACK STR("chargeback_reduced")
#define DOUBT_DUPLICATED STR("payment_duplicated")
#define DOUBT_REPEATED STR("refund_repeated")
#define DOUBT_EXCESS STR("refund_not_covered")
#define DOUBT_UNDATED STR("payment_date_assumed")

/* Updates the sorted sets from which the close reads its open items. */
void disputes_index(const struct folding *);

#define TIE_PREFIX "tied_" /* See ties.h. */

static inline bool amendment_is_tie(const struct order_amendment *entry)
{
	return str_starts(entry->field, STR(TIE_PREFIX));
}

/* Returns true if the entry is a tie that needs a decision. */
static inline bool tie_is_open(const struct order *order, const struct order_amendment *entry)
{
	return amendment_is_tie(entry) && !order->has_voided_at_ms;
}

static inline bool is_live_source(int64_t source)
{
	return source != SOURCE_IMPORT;
}

#endif
