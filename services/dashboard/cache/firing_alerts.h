/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The cache of all firing alerts (see cache.h). Above the limit, it keeps the most recent alerts.
 */
#ifndef TALLY_DASHBOARD_FIRING_ALERTS_H
#define TALLY_DASHBOARD_FIRING_ALERTS_H

#include "services/lib/query/alert_labels.h"
#include "services/lib/query/ownership.h"

#define MAX_FIRING_ALERTS 5000

enum severity { SEVERITY_CRITICAL, SEVERITY_WARNING, SEVERITY_INFO, SEVERITIES };
extern const char *const severity_names[SEVERITIES];

struct firing_alert {
	struct alert record;
	enum severity severity;
	enum severity level; /* This is SEVERITIES if the condition has ended. */
	bool acknowledged;
	/* These are the recipient and the recipient's units, or else the units of the scope. */
	struct ownership owner;
	struct str scope_kind, scope_id;     /* The scope that the labels name, if any. */
	struct str subject_kind, subject_id; /* The order, lead or other record to link to. */
	struct alert_measure measure;
};

struct firing_alerts {
	/* Unacknowledged alerts come first, then the most severe, then the oldest. */
	struct firing_alert *items;
	unsigned count;
	bool complete;
};

/* Returns the value of a label, or an absent text. */
struct str firing_alert_label(const struct firing_alert *, const char *name);
bool firing_alert_in_scope(const struct firing_alert *, struct str kind, struct str id);
struct web_alerts;
/* Counts the alerts by name and severity for /metrics. Returns the number of series. */
unsigned firing_alerts_count(const struct firing_alerts *, struct arena *, struct web_alerts **out);

#endif
