/* SPDX-License-Identifier: Apache-2.0 */
#include "common/runtime/backlog.h"

#include "common/codec/message.h"

#define DEEP_OFFSETS 32768 /* of the topic, if all partitions are as far behind: about a second */

bool backlog_has(const struct taken *taken, int32_t partitions)
{
	if (taken->untaken * partitions >= DEEP_OFFSETS)
		return true;
	for (unsigned i = 0; i < taken->count; i++)
		if (!message_header(&taken->messages[i], STR(BACKLOG_HEADER)))
			return false;
	return true;
}
