/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Recognizes a halted shard from its offsets in Kafka and Redis, without contacting its worker.
 */
#ifndef TALLY_INTEGRITY_HALT_REASON_H
#define TALLY_INTEGRITY_HALT_REASON_H

#include "services/lib/session/progress.h"

/* Returns the cause and its remedy, in the arena, or an empty text if the offsets are valid. */
struct str halt_reason(const struct progress_row *, struct arena *);
/* Fails with RC_REFUSED and the cause if a shard has halted. */
struct rc halt_refuse(const struct progress *, struct arena *);
/* Does the same for a shard whose process is too old to read it. Call progress_owners() first. */
struct rc halt_refuse_outdated(const struct progress *);
/* Returns a timeout that names the cause if a shard has halted, or else OK. Waiting longer cannot
 * help such a shard, so callers prefer this result to that of their wait. */
struct rc halt_explain_timeout(const struct progress *, struct arena *);

#endif
