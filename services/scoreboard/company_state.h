/* SPDX-License-Identifier: Apache-2.0 */
/*
 * What readers of figures need to know of the company: its tree of units, time zone, currency and
 * latest business day.
 *
 * The shard of company:all keeps it, in the document `company:all`. It is looked up anew with the
 * first row after reference data were published or another day has begun, and written only where
 * something changed. Nothing fails.
 *
 * Known since logic version 3.
 */
#ifndef TALLY_SCOREBOARD_COMPANY_STATE_H
#define TALLY_SCOREBOARD_COMPANY_STATE_H

#include "services/scoreboard/row.h"

extern const struct entity company_entity;

void company_state_read(struct reads *);
/* The row is the company's. */
void company_state_keep(const struct row *, int64_t arrived_ms, struct view *,
                        const struct reference *);

#endif
