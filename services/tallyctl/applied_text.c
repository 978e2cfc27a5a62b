/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/applied_text.h"

#include <inttypes.h>

static void put_count(struct buf *out, const char *what, int64_t count)
{
	if (count)
		buf_printf(out, "%s%s: %" PRId64, out->len ? "; " : "", what, count);
}

struct str apply_result_text(const struct apply_result *result, struct arena *arena)
{
	struct buf text = { .arena = arena };

	put_count(&text, "retried events", result->retried);
	put_count(&text, "recalculated orders", result->orders);
	put_count(&text, "recalculated activities and visits", result->activities);
	put_count(&text, "leads, costs and other records given other units or rates",
	          result->moved);
	put_count(&text, "recalculated closed windows", result->closed_windows);
	if (result->needs_decision)
		buf_printf(&text, "%sopen items stop payouts: see tallyctl items",
		           text.len ? "; " : "");
	return text.len ? buf_str(&text) : str_of(NULL, 0);
}
