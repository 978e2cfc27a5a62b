/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Converts opportunities and costs into the company's currency at the published exchange rate.
 *
 * Their documents store the converted amount, so that it can be reversed exactly when the rate is
 * corrected. The result borrows its strings from the arguments.
 */
#ifndef TALLY_SERVICES_CONVERSION_H
#define TALLY_SERVICES_CONVERSION_H

#include "common/runtime/worker.h"
#include "events.h"

struct conversion {
	struct str currency; /* The company's currency, which is absent if there is no company. */
	int64_t rate_at_ms;
};

struct converted_amount {
	int64_t amount_minor;
	bool is_foreign;
	struct stated_amount original; /* This is empty unless the amount is foreign. */
};

typedef struct verdict conversion_fn(const struct reference *, struct conversion,
                                     struct stated_amount, struct converted_amount *out);

static inline bool stated_amount_eq(struct stated_amount a, struct stated_amount b)
{
	return a.amount_minor == b.amount_minor && str_eq(a.currency, b.currency);
}

/* Returns an absent string if the company is not published at that time. */
struct str company_currency_at(const struct reference *, int64_t at_ms);
/* Rejects the event if no rate applies, or if the converted amount is out of range. */
conversion_fn conversion_apply;
/* Returns the amount at the published rate, or `stored_minor` if it cannot be converted. */
int64_t conversion_repeat(const struct reference *, struct conversion, struct stated_amount,
                          int64_t stored_minor);
/* Returns a stored cost with the amount and currency that its event stated. */
struct cost cost_as_stated(struct cost);

static inline bool cost_is_zero(const struct cost *cost)
{
	return !cost->amount_minor && !cost->impressions && !cost->clicks && !cost->signups &&
	       !cost->coupons_issued;
}

#endif
