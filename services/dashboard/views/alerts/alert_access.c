/* SPDX-License-Identifier: Apache-2.0 */
#include "services/dashboard/views/alerts/alert_access.h"

#include "services/dashboard/views/access.h"
#include "services/lib/query/alert_labels.h"

static bool hides_value(const struct view *v, struct str kind, struct str measure,
                        const struct str_list *denominators)
{
	for (uint32_t i = 0; i < denominators->count; i++)
		if (access_hides(v, denominators->items[i]))
			return true;
	return access_hides(v, measure) || access_hides_score(v, kind, measure);
}

/* Rules with the same name, scope and period share one alert, so any of them may set its value. */
static bool matches_hidden_rule(const struct view *v, const struct firing_alert *alert)
{
	const struct rule_defined *rule;
	unsigned cursor = 0;

	if (!alert->scope_kind.ptr)
		return false;
	while ((rule = reference_next_rule(v->reference, v->now_ms, &cursor)) != NULL)
		if (alert_matches_rule(alert->record.name, &alert->record.labels, rule) &&
		    hides_value(v, alert->scope_kind, rule->measure, &rule->of))
			return true;
	return false;
}

static bool active_grant_shows(const struct view *v, const struct firing_alert *alert)
{
	return !hides_value(v, alert->scope_kind, alert->measure.name,
	                    &alert->measure.denominators) &&
	       !matches_hidden_rule(v, alert) &&
	       !access_hides(v, firing_alert_label(alert, "ranked_by")) &&
	       (!alert->scope_kind.ptr ||
	        access_sees_last(v, alert->scope_kind, alert->scope_id)) &&
	       (!alert->subject_id.ptr || access_names(v, alert->subject_kind, alert->subject_id));
}

static bool grant_owns(const struct web_pass *grant, const struct firing_alert *alert)
{
	return alert->owner.payee_id.ptr ? ownership_includes(&alert->owner, grant->kind, grant->id)
	                                 : firing_alert_in_scope(alert, grant->kind, grant->id);
}

/* A manager's own list includes alerts about the manager's units, which another grant covers. */
bool alert_is_readable(const struct view *v, const struct firing_alert *alert)
{
	for (unsigned i = 0; v->pass && i < v->caller->grant_count; i++) {
		struct view with_grant = *v;

		with_grant.pass = &v->caller->grants[i];
		/* The grant for one's own pay must not reveal pay in other people's alerts. */
		if (with_grant.pass != v->pass && with_grant.pass->pay &&
		    !grant_owns(with_grant.pass, alert))
			continue;
		access_select(&with_grant, alert->scope_kind, alert->scope_id,
		              firing_alert_label(alert, "period"));
		if (active_grant_shows(&with_grant, alert))
			return true;
	}
	return !v->pass;
}

bool alert_accepts_response(const struct view *v, const struct firing_alert *alert)
{
	if (!(v->caller->roles & ROLES_RESPOND))
		return false;
	if (v->caller->roles & ROLE_MARKETING && str_eq_c(alert->scope_kind, "campaign"))
		return alert_is_readable(v, alert);
	for (unsigned i = 0; v->pass && i < v->caller->grant_count; i++) {
		const struct web_pass *grant = &v->caller->grants[i];

		/* The company grant belongs to the analyst role, which is read-only. */
		if (!str_eq_c(grant->kind, "company") && grant_owns(grant, alert))
			return alert_is_readable(v, alert);
	}
	return !v->pass;
}
