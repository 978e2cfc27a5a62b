/* SPDX-License-Identifier: Apache-2.0 */
#include "services/shared/conversion.h"

#include "common/domain/exchange.h"

struct str company_currency_at(const struct reference *ref, int64_t at_ms)
{
	const struct company_defined *company = reference_company(ref, at_ms);

	return company ? company->currency : str_of(NULL, 0);
}

struct verdict conversion_apply(const struct reference *ref, struct conversion conversion,
                                struct stated_amount stated, struct converted_amount *out)
{
	struct order_exchange exchange = { .currency = conversion.currency };

	*out = (struct converted_amount){ .amount_minor = stated.amount_minor };
	if (str_eq(stated.currency, conversion.currency))
		return APPLY;
	exchange.rate = reference_exchange_rate(ref, stated.currency, conversion.rate_at_ms);
	if (!exchange.currency.ptr || !exchange.rate.ptr)
		return REJECT(REASON_CURRENCY_UNSUPPORTED, "/data/currency");
	out->is_foreign = true;
	out->original = stated;
	return exchange_convert(&exchange, stated, &out->amount_minor)
	               ? APPLY
	               : REJECT(REASON_BAD_MONEY, "/data/amount");
}

int64_t conversion_repeat(const struct reference *ref, struct conversion conversion,
                          struct stated_amount stated, int64_t stored_minor)
{
	struct converted_amount converted;

	return conversion_apply(ref, conversion, stated, &converted).kind == VERDICT_APPLY
	               ? converted.amount_minor
	               : stored_minor;
}

struct cost cost_as_stated(struct cost cost)
{
	cost.internal = NULL;
	cost.has_pin = false;
	if (cost.has_original) {
		cost.amount_minor = cost.original.amount_minor;
		cost.currency = cost.original.currency;
		cost.has_original = false;
	}
	return cost;
}
