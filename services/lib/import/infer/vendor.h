/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Proposes the built-in mapping of a vendor's format. The fields that the format lacks, such as
 * the seller, are added from the file's other columns. Any other change needs a general proposal.
 */
#ifndef TALLY_IMPORT_VENDOR_H
#define TALLY_IMPORT_VENDOR_H

#include "services/lib/import/infer/draft.h"

#define ASSUMPTION_PREFIX "assume." /* This starts the ID of a question about a missing column. */

/* Returns false, and writes nothing, if no format applies. */
bool vendor_propose(struct draft *);

#endif
