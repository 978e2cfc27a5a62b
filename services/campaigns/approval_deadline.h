/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The deadline for approving a submitted campaign. View 0 is the campaign, and nothing here fails.
 *
 * Source of the rules: docs/reference/rules/deadlines.md.
 */
#ifndef TALLY_CAMPAIGNS_APPROVAL_DEADLINE_H
#define TALLY_CAMPAIGNS_APPROVAL_DEADLINE_H

#include "common/runtime/worker.h"

extern const struct output campaigns_signals;

/* Starts, restarts or ends the deadline after a change of status. */
void approval_deadline_update(const struct event *, int64_t now_ms, struct view *,
                              const struct reference *, struct effects *);
int64_t approval_deadline_next_ms(const void *campaign);
fold_fn approval_deadline_on_timer;

#endif
