/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lists the rejected events that could affect pay, as one item per topic, reason and month. A
 * decision stores the offsets of the dead-letter topic, so it covers only the earlier rejections.
 * A transfer that expired without its order remains the item of unmatched_transfers.h.
 *
 * Memory and errors follow the conventions in session.h.
 */
#ifndef TALLY_CORRECTIONS_REJECTED_ITEMS_H
#define TALLY_CORRECTIONS_REJECTED_ITEMS_H

#include "services/lib/session/open_item.h"
#include "services/office/corrections/dlq/dlq.h"

extern const struct item_provider rejected_items;

/* Finds whether finance has accepted the item that lists this dead letter. */
struct rc rejection_is_accepted(struct session *, const struct reference_snapshot *,
                                const struct dlq_record *, bool *out);

#endif
