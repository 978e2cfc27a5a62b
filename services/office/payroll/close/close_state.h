/* SPDX-License-Identifier: Apache-2.0 */
/* The state that the steps of a close share. Other folders use close.h. */
#ifndef TALLY_PAYROLL_CLOSE_STATE_H
#define TALLY_PAYROLL_CLOSE_STATE_H

#include "common/base/message_text.h"
#include "services/lib/query/snapshot.h"
#include "services/lib/replay/record_reader.h"
#include "services/office/pay/absent_facts.h"
#include "services/office/pay/close_preview.h"
#include "services/office/payroll/close/close.h"

struct period_iterator;

struct offline_statement {
	struct str key; /* This is the statement's Redis key. */
	struct statement_issued issued;
};

/* The records that a close without servers keeps, because its workers only write them. */
struct offline_records {
	struct id_map incomplete_orders; /* See incomplete_orders.h. */
	struct id_map statements;
	int32_t last_formula_day; /* See struct close_preview_request. */
};

struct closing {
	struct session *session;
	struct fleet consumer_groups[FLEETS_MOST];
	unsigned consumer_group_count;
	/* A run or a list of items borrows the session's snapshot, and a close reads its own. */
	struct reference_snapshot *snapshot, *own_snapshot;
	struct close_preview preview;
	struct offline_records *offline; /* This is NULL unless offline_close.h runs the close. */
	const struct payroll_advanced *run; /* See struct close_request. */
	const struct payout_limits *limits;
	bool follows_open_month; /* Only a run previews such a month. */
	struct str month;
	int32_t first_day;
	int64_t month_start_ms, month_end_ms;
	bool is_first;   /* No earlier month has statements. */
	bool only_items; /* No payout follows, so only the checks that find open items run. */
	struct item_acceptance accept;
	bool force;
	int64_t started_at_ms; /* This is wall-clock time. */
	bool check_failed;
	bool check_interrupted; /* A check failed for a temporary reason. */
	uint64_t servers;       /* closing_identify_servers() when the workers had caught up. */
	struct open_items items;
	struct id_map item_ids; /* This set keeps two checks from listing the same item. */
	unsigned change_count;  /* The snapshot's payout_change_count during the checks. */
	/* The orders were checked up to these offsets. The list is empty if that check failed. */
	struct int_list order_offsets;
	/* The check of the orders collects these members from the month's orders. */
	struct absent_facts facts;
	struct id_map credited_payees;
	struct id_map lacking_fields; /* Open items list the orders that lack these fields. */
	struct id_map late_windows;   /* A late order pays these, as "<closed month>:<payee>". */
	struct id_map margin_scopes;  /* Formulas read the margin of these scopes. */
	bool has_orders, lacks_contracts;
	int32_t first_target_day; /* See first_target_day(). */
	int64_t written_off_minor;
	int64_t lost_sales_minor;    /* The value of the orders that may have been reversed. */
	struct str damage;           /* If present, it describes damage in Kafka or Redis. */
	int64_t deadline_ms;         /* This is on the clock of progress_now_ms(). */
	struct period_closed record; /* It has the items that the close leaves undecided. */
	struct close_result *result;
};

/* An item of an id_map that adds up amounts. */
struct id_sum {
	struct str id;
	int64_t amount_minor;
};

/* The ID is copied. */
void id_sum_add(struct id_map *sums, struct str id, int64_t amount_minor);

/* Returns NULL if the installation does not have this worker. */
const struct fleet *closing_consumer_group(const struct closing *, const char *worker);
/* Reads the reference data again, and checks that the month can be closed. */
struct rc closing_read_reference(struct closing *);
/* Sets the month's time range and currency from the snapshot. */
void closing_resolve_month(struct closing *);
/* Lets a preview start from the workers' state, which is in memory for an offline close. */
struct rc closing_use_state(struct closing *, struct preview_options *);
/* Returns a reader of that state. */
struct record_reader closing_records(struct closing *);
/* Works like query_record() for the statement of an earlier month. */
const struct statement_issued *closing_query_statement(const struct closing *, struct query *,
                                                       struct str payee_id, int32_t first_day);
/* Waits until the worker has processed its current input, and sent the outputs for it. */
struct rc closing_wait(struct closing *, const char *worker);
/* Returns a number that changes with each outage, restart or failover. Redis may then have older
 * data, so the caller must wait for the workers and read again. */
struct rc closing_identify_servers(const struct closing *, uint64_t *out);
/* Adds an issue with an amount in the company's currency. The subject is copied. */
struct close_issue *closing_add_issue(struct closing *, enum close_issue_kind, struct str subject,
                                      int64_t amount_minor);
#define ADD_ISSUE(c, kind, subject, amount_minor, ...)                \
	(closing_add_issue(c, kind, subject, amount_minor)->message = \
	         message_printf((c)->session->memory, __VA_ARGS__))
/* Adds an open item of this kind, unless it is settled, and returns it as open_item_add() does. The
 * month defaults to that of the close, and the key to the subject and the month. */
struct open_item *closing_add_item(struct closing *, enum close_issue_kind, struct open_item);
/* Returns the key of an item about one window of a payee. */
struct str closing_window_key(const struct closing *, struct str payee_id, struct str component_id,
                              struct str period);
/* Returns the beginning of the first month whose pay is due. */
int64_t closing_start_ms(const struct closing *);
/* Together, these add the items of all providers. The preview is optional. */
struct rc closing_add_open_items(struct closing *);
struct rc closing_add_closed_month_items(struct closing *, struct preview *next_close);
/* Adds the open items to the issues, once no more are added, and sorts the issues. */
void closing_finish_issues(struct closing *);
/* Returns the ID with its name, such as "t-7 (North)". */
const char *closing_label(const struct closing *, struct str kind, struct str id);

/* These checks examine the previewed statements. The list ends with NULL. */
typedef struct rc closing_check_fn(struct closing *);
extern closing_check_fn *const closing_preview_checks[];

/* Decides prizes and pools, closes the month and issues its statements (commit.c). */
struct rc closing_commit(struct closing *);
/* Lists the issues that the preview reveals (warnings.c). */
struct rc closing_find_warnings(struct closing *);
/* Lists missing targets and scores (plan_inputs.c). */
struct rc closing_check_plan_inputs(struct closing *);
/* This step of closing_check_plan_inputs() reads only the preview's scores. */
void closing_check_scores(struct closing *);
/* Lists the issues of the preview's pools and prizes (warnings.c). */
struct rc closing_check_awards(struct closing *, struct reference);
/* Lists the overrides that nobody earns, because a manager has left (override_checks.c). */
struct rc closing_check_overrides(struct closing *);
/* Lists the issues that only the stored orders reveal (order_checks.c). */
struct rc closing_check_orders(struct closing *);
/* The check of the orders calls this for each open order (formula_returns.c). */
void closing_check_formula_return(struct closing *, const struct order *, struct arena *scratch);
/* Lists the pay that a first close leaves in other months (first_close.c). */
struct rc closing_check_first(struct closing *);
/* Lists the prizes that lack a recipient or rest on lost sales (prize_checks.c). */
struct rc closing_check_prizes(struct closing *, const struct reference *, struct str contest_id,
                               const struct period_iterator *);
/* Lists unusual pay and the rules that could not apply (result_checks.c). */
struct rc closing_check_results(struct closing *);
/* This step of closing_check_results() lists the contests whose recounts are incomplete. */
void closing_check_recounts(struct closing *);
/* This step of closing_check_results() is in unusual_pay.c. */
struct rc closing_check_unusual_pay(struct closing *);

/* These read the ledger's totals from the request, compare the month with them, and describe the
 * comparison in the audit trail (reconciliation.c). */
struct rc closing_parse_ledger(struct closing *, const struct close_request *);
struct rc closing_reconcile(struct closing *, bool preview);
void closing_audit_ledger(const struct closing *);
/* Divides the month's totals among their sources (sources.c). */
void closing_find_sources(struct closing *);

/* Lists the issues of window formulas (formula_checks.c). */
struct rc closing_check_formulas(struct closing *);
/* This step of closing_check_formulas() needs reference data in which the month is closed
 * (formula_differences.c). */
struct rc closing_check_formula_terms(struct closing *, struct reference closed);

#endif
