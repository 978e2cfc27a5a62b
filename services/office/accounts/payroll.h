/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The statements of all payees for one month.
 *
 * A payroll with missing statements looks just like a complete one, so these functions return all
 * statements or fail. Results live in the query's arena.
 */
#ifndef TALLY_ACCOUNTS_PAYROLL_H
#define TALLY_ACCOUNTS_PAYROLL_H

#include "common/host/json.h"
#include "services/lib/query/query.h"
#include "services/lib/query/snapshot.h"

/* The sums of the statements' fields of the same names. */
struct payout_balances {
	int64_t deferred_minor, balance_minor, owed_minor;
	int64_t included_minor; /* The earlier pay that negative `deferred` amounts include. */
	bool any;               /* A statement has one of the fields. */
};

void payout_balances_add(struct payout_balances *, const struct statement_issued *);
/* Adds the sums that are not 0 to an open object. */
void payout_balances_put_json(const struct payout_balances *, struct json *);

struct payroll {
	const struct statement_issued **statements; /* They are sorted by payee ID. */
	unsigned count;
	int64_t settled_minor;        /* The total to pay. */
	bool has_draws, has_advances; /* The `advanced` column always follows a `draw` column. */
	struct payout_balances balances;
	bool csv_has_balances; /* The CSV file has all optional columns. */
};

/* Adds a statement and its sums. The array must have capacity for it. */
void payroll_append(struct payroll *, const struct statement_issued *);
/* Keeps the statements of either employees or partners. */
void payroll_select(struct payroll *, bool partners);

/* Parses a month that a user entered, such as "2026-03". Fails with RC_USAGE. */
struct rc month_argument(const char *text, int32_t *first_day);

/* Reads the statements issued so far. Fails with RC_TRY_AGAIN while Redis is being rebuilt. */
struct rc payroll_read_issued(struct query *, const struct reference_snapshot *, int32_t first_day,
                              struct payroll *out);
/* Fails with RC_REFUSED if the month has no payroll, and with RC_TRY_AGAIN if its close has started
 * but not finished. */
struct rc payroll_check_closed(const struct reference_snapshot *, int32_t first_day);
/* Fails with RC_REFUSED if the latest close has not issued all statements. */
struct rc payroll_check_no_close(const struct reference_snapshot *);
/* Reports whether a close has started whose end is not in the snapshot. Redis is consulted because
 * the close may have started after the snapshot was read. */
bool payroll_is_closing(const struct query *, const struct reference_snapshot *, int32_t first_day);
/* Reads a closed month's statements. It fails like payroll_read_issued() and
 * payroll_check_closed(), and with RC_TRY_AGAIN if Redis has fewer than the close recorded. */
struct rc payroll_read_all(struct query *, const struct reference_snapshot *, int32_t first_day,
                           struct payroll *out);
/* Fails with RC_TRY_AGAIN if Redis lacks statements that a close has issued. Only after this check
 * does a missing statement mean that nothing was paid. */
struct rc payroll_check_complete(struct query *, const struct reference_snapshot *,
                                 int32_t first_day);

/* Returns a person's team at that time or, after they have left, their last team. */
struct str payroll_team(const struct reference *, struct str payee_id, int64_t at_ms);

#endif
