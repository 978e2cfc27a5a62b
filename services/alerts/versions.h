/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What the logic versions of tally-alerts changed.
 *
 * Logs are kept for good, so their rules are, too: whatever a later version judges in another way
 * asks here, by name. Pure functions.
 */
#ifndef TALLY_ALERTS_VERSIONS_H
#define TALLY_ALERTS_VERSIONS_H

#include "common/runtime/worker.h"

/* ---- 2 ----------------------------------------------------------------------- */

/* An acknowledgement from before the alert began to fire, or its severity rose, is not about that.
 * Before, any counted that arrived while the alert was firing. */
static inline bool acknowledgements_can_be_late(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* What a rule's `off` ended fires again as soon as that is taken back. Before, with its next
 * signal. */
static inline bool off_can_be_taken_back(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

/* The alerts on stock, credit and money that is due. */
static inline bool knows_balances(const struct reference *ref)
{
	return ref->logic_version >= 2;
}

#endif
