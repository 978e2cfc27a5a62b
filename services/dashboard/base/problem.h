/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Error responses (RFC 9457), and the stable codes by which clients recognize and translate them.
 */
#ifndef TALLY_DASHBOARD_PROBLEM_H
#define TALLY_DASHBOARD_PROBLEM_H

#include "common/base/arena.h"
#include "common/host/json.h"

struct problem {
	int status;        /* This is 0 if there is no problem. */
	const char *title; /* This must be a string literal. */
	struct str detail;
	int64_t since_ms; /* The wall-clock time at which an outage began, or 0. */
	struct str sign_in_url, sign_out_url; /* These can be set when authentication fails. */
};

/* Formats the detail into the arena, and truncates it if necessary. Returns false, so that a
 * failed check can return the result. */
bool problem_set(struct problem *, struct arena *, int status, const char *title,
                 const char *format, ...) __attribute__((format(printf, 5, 6)));
/* Does the same for status 400. */
bool problem_invalid(struct problem *, struct arena *, const char *detail);
/* Writes the problem's members. A title that has no code of its own gets the code "other". */
void problem_put(struct json *, const struct problem *);

#endif
