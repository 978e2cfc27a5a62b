/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the logic versions of tally-leads changed.
 *
 * Logs are kept for good, so their rules are, too: whatever a later version judges in another way
 * asks here, by name. Pure functions.
 */
#ifndef TALLY_LEADS_VERSIONS_H
#define TALLY_LEADS_VERSIONS_H

#include "common/runtime/worker.h"

/* ---- 2 ----------------------------------------------------------------------- */

/* What an owner missed is no alert any more once the lead has gone on to somebody else. Before, it
 * stood until that one had taken the step, in the name of the first. */
static inline bool alerts_end_with_owner(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* A deadline that is met counts in the payee's units of its due instant. Before, in those of the
 * moment at which it was met. */
static inline bool deadlines_count_when_due(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* A partner whose record has ended may claim nowhere. Before, everywhere. */
static inline bool partners_can_end(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* Who signs up again after an opt-out may be contacted. Before, only once that opt-out was taken
 * back. */
static inline bool opt_in_beats_opt_out(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* Each campaign has the customers whom it may not contact. */
static inline bool campaigns_list_suppressed(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* The event survey.answered. */
static inline bool knows_surveys(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* The entries purchase and sale, of tally-orders. */
#define LEADS_PURCHASES 2
static inline bool knows_orders(const struct reference *ref)
{
	return ref->logic_version >= LEADS_PURCHASES;
}

#endif
