/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Checks an input that has no committed offsets, and therefore no digest, against the outputs.
 *
 * The checks replay whole inputs, do not use Redis and change nothing. Workers may be running.
 * Memory belongs to the session's arena. A mismatch is a result, not a failure; failures are those
 * of the cluster and of temporary files.
 */
#ifndef TALLY_TALLYCTL_INPUT_MATCH_H
#define TALLY_TALLYCTL_INPUT_MATCH_H

#include "services/lib/session/session.h"

/* Sets `matches` to false if tallyctl repair, which must follow a restore, would refuse a shard. */
struct rc input_match_reader(struct session *, const struct fleet *reader, bool *matches);
/* Sets `matches` to false if the topic lacks outputs that the writer has published to it. */
struct rc input_match_writer(struct session *, const struct fleet *writer, const char *topic,
                             bool *matches);

#endif
