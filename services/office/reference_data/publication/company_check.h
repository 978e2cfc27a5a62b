/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Protects the company settings that stored results depend on.
 *
 * Aggregates and plan windows are stored under the names of fiscal periods, so fiscal_year_start
 * cannot change after the first event. payable_from can then only be postponed, and a new breakdown
 * or time zone must start in the future. A changed funnel is allowed, but its consequences are
 * added to the set's warnings.
 */
#ifndef TALLY_REFERENCE_DATA_COMPANY_CHECK_H
#define TALLY_REFERENCE_DATA_COMPANY_CHECK_H

#include "services/office/reference_data/publication/reference_set.h"

/* Checks the decoded document of the set. Returns RC_REFUSED for a forbidden change. */
struct rc company_check(struct reference_set *);
/* An empty installation has neither a company nor events. Call this before the set is checked. */
struct rc installation_is_empty(const struct reference_set *, bool *is_empty);
/* Finds whether any worker has received an event. */
struct rc installation_has_events(struct session *, bool *found);

#endif
