/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks the lines above and below a report's table, which can reveal that its rows do not mean
 * what the mapping presupposes. A text that the mapping rules out causes only a warning, because
 * earlier releases accepted such reports.
 */
#ifndef TALLY_IMPORT_TITLES_H
#define TALLY_IMPORT_TITLES_H

#include "services/lib/import/read/input.h"

struct rc titles_check(struct import_input *, struct source *);

#endif
