/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the checks of an event handler in sequence, as TRY() does for calls that can fail. */
#ifndef TALLY_SHARED_VERDICT_H
#define TALLY_SHARED_VERDICT_H

#include "common/runtime/worker.h"

/* Returns the check's verdict from the calling function, unless that verdict is APPLY. */
#define TRY_VERDICT(check)                          \
	do {                                        \
		struct verdict verdict_ = (check);  \
		if (verdict_.kind != VERDICT_APPLY) \
			return verdict_;            \
	} while (0)

#endif
