/* SPDX-License-Identifier: Apache-2.0 */
#include "services/campaigns/approval_deadline.h"

#include "services/shared/countdown.h"
#include "services/shared/fold.h"
#include "services/shared/features.h"

const struct output campaigns_signals = { SIGNALS_OUTPUT, .since = CAMPAIGNS_APPROVAL_DEADLINES };

void approval_deadline_update(const struct event *event, int64_t now_ms, struct view *view,
                              const struct reference *ref, struct effects *out)
{
	struct campaign *campaign = view_at(view, 0);
	bool pending = str_eq(campaign->status, STR("submitted")) ||
	               str_eq(campaign->status, STR("city_approved"));
	struct countdown_context ctx = {
		.alert = STR("approval_sla"),
		.label = { STR("campaign_id"), campaign->campaign_id },
		.index = STR("pending:approvals"),
		.cause = event_place(event, out),
		.now_ms = now_ms,
		.view = view,
		.out = out,
		.signals = &campaigns_signals,
	};

	countdown_set(&ctx, &campaign->approval_deadline,
	              pending ? countdown_for_step(ref, STR("approve"), campaign->since_ms)
	                      : NO_COUNTDOWN);
}

int64_t approval_deadline_next_ms(const void *campaign)
{
	return countdown_next_ms(((const struct campaign *)campaign)->approval_deadline);
}

struct verdict approval_deadline_on_timer(const struct event *event, struct view *view,
                                          const struct reference *ref, struct effects *out)
{
	const struct tallyworks_timer_due *timer = event->data;
	const struct campaign *campaign = view_at(view, 0);

	if (!countdown_is_due(campaign->approval_deadline, timer->due_ms))
		return SKIP("nothing is due");
	approval_deadline_update(event, timer->due_ms, view, ref, out);
	return APPLY;
}
