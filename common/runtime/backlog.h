/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Records that nobody waits for, since many more stand behind them.
 *
 * A worker that keeps up with the one before it has no backlog of its own, and would commit and
 * flush as if each figure were awaited. So blocks that come of a backlog alone carry the header
 * tw-backlog, and their reader takes its time, too. That changes when results are visible, never
 * what they are: a replay may decide otherwise.
 */
#ifndef TALLY_RUNTIME_BACKLOG_H
#define TALLY_RUNTIME_BACKLOG_H

#include "common/runtime/ports.h"

#define BACKLOG_HEADER "tw-backlog"

/* Are all these records of a backlog: their own partition's, or that of a worker before? */
bool backlog_has(const struct taken *, int32_t partitions);

#endif
