/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Decides whether a backup continues the repository's latest series or starts a new one.
 *
 * A new series starts automatically if the old files are damaged, or if the cluster was restored
 * from this repository. Any other mismatch fails with RC_REFUSED, so that an empty or damaged log
 * never silently becomes the latest backup. Memory belongs to the session's arena.
 */
#ifndef TALLY_TALLYCTL_SERIES_H
#define TALLY_TALLYCTL_SERIES_H

#include "services/lib/session/session.h"
#include "services/tallyctl/backup/repository.h"

/* Sets the number, predecessor and starting offsets of a manifest that already lists its topics.
 * `roles` has one item for each topic. `full` starts a new series unconditionally. A problem with
 * the outputs that does not stop the backup is stored in `warning`. */
struct rc series_prepare(struct session *, const struct repository *, const enum topic_role *roles,
                         bool full, struct manifest *, struct str *warning);
/* Compares the inputs with the evidence in the manifest. Call this after the records were copied,
 * so that it covers any damage that the copy could contain. */
struct rc series_check_inputs(struct session *, const struct repository *, bool full,
                              struct manifest *);

#endif
