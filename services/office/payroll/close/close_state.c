/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/payroll/close/close_state.h"

#include "common/reference/pay_rules.h"
#include "services/lib/replay/id_set.h"
#include "services/lib/replay/stored_state.h"
#include "services/lib/session/letter.h"
#include "services/lib/session/progress.h"
#include "services/office/corrections/open_items/closed_months.h"
#include "services/office/integrity/halt_reason.h"

void id_sum_add(struct id_map *sums, struct str id, int64_t amount_minor)
{
	((struct id_sum *)id_map_intern(sums, id))->amount_minor += amount_minor;
}

const struct fleet *closing_consumer_group(const struct closing *c, const char *worker)
{
	for (unsigned i = 0; i < c->consumer_group_count; i++)
		if (strcmp(c->consumer_groups[i].worker->name, worker) == 0)
			return &c->consumer_groups[i];
	return NULL;
}

struct close_issue *closing_add_issue(struct closing *c, enum close_issue_kind kind,
                                      struct str subject, int64_t amount_minor)
{
	struct close_issues *list =
		close_issue_definitions[kind].is_unpaid ? &c->result->unpaid : &c->result->warnings;

	ARENA_ROOM(c->session->memory, list->items, list->count, list->capacity);
	list->items[list->count] =
		(struct close_issue){ .kind = kind,
		                      .subject = arena_str(c->session->memory, subject),
		                      .has_amount = amount_minor != 0,
		                      .amount_minor = amount_minor,
		                      .currency = c->result->currency };
	return &list->items[list->count++];
}

static int compare_issues(const void *a, const void *b)
{
	const struct close_issue *x = a, *y = b;

	ORDER_DESCENDING(x->amount_minor, y->amount_minor);
	return str_cmp(x->message, y->message);
}

struct open_item *closing_add_item(struct closing *c, enum close_issue_kind kind,
                                   struct open_item item)
{
	struct arena *arena = c->session->memory;
	struct item_search search = { c->session, c->snapshot, c->month_end_ms, item.provider,
		                      &c->items };
	struct open_item *added;

	item.kind = close_issue_definitions[kind].name;
	item.month = item.month.ptr ? item.month : c->month;
	if (close_issue_definitions[kind].ended_only && !c->offline &&
	    str_eq(item.month, c->month) && c->started_at_ms < c->month_end_ms)
		return NULL;
	if (!item.key.ptr)
		item.key = arena_printf(arena, "%.*s\n%.*s", STR_ARG(item.subject),
		                        STR_ARG(item.month));
	added = open_item_add(&search, item);
	if (!added || id_set_add(&c->item_ids, added->id))
		return added;
	c->items.count--;
	return NULL;
}

static void add_new_items(struct closing *c, const struct open_items *found)
{
	FOR_EACH (const struct open_item, item, *found)
		if (id_set_add(&c->item_ids, item->id))
			ARENA_APPEND(c->session->memory, c->items, *item);
}

struct rc closing_add_open_items(struct closing *c)
{
	struct open_items found = open_items_find(c->session, c->snapshot,
	                                          c->only_items ? INT64_MAX : c->month_end_ms);

	add_new_items(c, &found);
	return found.error.ptr ? rc_fail(found.failure.code, "%.*s", STR_ARG(found.error)) : OK;
}

struct rc closing_add_closed_month_items(struct closing *c, struct preview *next_close)
{
	struct str currency = snapshot_currency(c->snapshot, snapshot_today(c->snapshot));
	struct open_items found = { .currency = arena_str(c->session->memory, currency) };
	struct item_search search = { c->session, c->snapshot, INT64_MAX, &closed_month_items,
		                      &found };
	struct rc rc = closed_months_find(&search, next_close);

	c->items.compared = found.compared;
	add_new_items(c, &found);
	return rc;
}

void closing_finish_issues(struct closing *c)
{
	FOR_EACH (const struct open_item, item, c->items) {
		struct close_issue *issue = closing_add_issue(c, close_issue_kind_of(item),
		                                              item->subject, item->amount_minor);

		issue->message = item->message;
		issue->item = item;
	}
	SORT(c->result->unpaid, compare_issues);
	SORT(c->result->warnings, compare_issues);
}

struct str closing_window_key(const struct closing *c, struct str payee_id, struct str component_id,
                              struct str period)
{
	return arena_printf(c->session->memory, "%.*s\n%.*s\n%.*s", STR_ARG(payee_id),
	                    STR_ARG(component_id), STR_ARG(period));
}

int64_t closing_start_ms(const struct closing *c)
{
	const struct reference_snapshot *snapshot = c->snapshot;
	int32_t day = MAX(reference_payable_day(&snapshot->reference),
	                  snapshot->closed_count ? snapshot->closed[0].first_day : c->first_day);

	return day == INT32_MIN ? INT64_MIN : snapshot_day_start_ms(snapshot, day);
}

const char *closing_label(const struct closing *c, struct str kind, struct str id)
{
	return snapshot_label(c->snapshot, kind, id, c->session->memory);
}

/* Months are closed in order. The first close also closes all earlier months. */
static struct rc check_order(struct closing *c)
{
	int32_t open_day = reference_open_day(&c->snapshot->reference);
	int32_t previous_day = period_first_day(PERIOD_MONTH, c->first_day - 1);
	const struct month_closure *previous = snapshot_closed_month(c->snapshot, previous_day);
	struct period_name month = period_of(PERIOD_MONTH, previous_day);

	c->follows_open_month = c->run && open_day == previous_day;
	c->is_first = !previous && !c->follows_open_month;
	c->result->closed_before = open_day == period_end(PERIOD_MONTH, c->first_day);
	c->result->closed = c->result->closed_before;
	if (previous && open_day == c->first_day && previous->statements < 0)
		return rc_fail(RC_REFUSED,
		               "the previous close did not finish: run tallyctl period close %.*s",
		               STR_ARG(period_str(&month)));
	if (open_day == INT32_MIN || open_day == c->first_day || c->result->closed ||
	    c->follows_open_month)
		return OK;
	month = period_of(PERIOD_MONTH, open_day);
	return rc_fail(RC_REFUSED, "%.*s %s: the next month to close is %.*s", STR_ARG(c->month),
	               open_day > c->first_day ? "is closed" : "cannot be closed yet",
	               STR_ARG(period_str(&month)));
}

void closing_resolve_month(struct closing *c)
{
	c->month_start_ms = snapshot_day_start_ms(c->snapshot, c->first_day);
	c->month_end_ms = reference_month_end_ms(&c->snapshot->reference, c->first_day);
	c->result->currency =
		arena_str(c->session->memory, snapshot_currency(c->snapshot, c->first_day));
}

struct rc closing_read_reference(struct closing *c)
{
	struct session *session = c->session;

	snapshot_free(c->own_snapshot);
	c->snapshot = c->own_snapshot = NULL;
	if (!c->run && !c->only_items)
		TRY(snapshot_read(session->cluster, session->reference_topic, &c->own_snapshot));
	c->snapshot = c->own_snapshot ? c->own_snapshot : session->snapshot;
	closing_resolve_month(c);
	if (!c->result->currency.len)
		return rc_fail(RC_REFUSED, "there is no company: publish one first");
	TRY(check_order(c));
	if (!c->run && letter_now_ms() < c->month_end_ms)
		return rc_fail(RC_REFUSED, "%.*s is not over", STR_ARG(c->month));
	return OK;
}

struct rc closing_use_state(struct closing *c, struct preview_options *settings)
{
	if (!c->offline)
		return stored_state_use(c->session, settings);
	settings->store = preview_options_of(c->preview.workers)->store;
	settings->now_ms = letter_now_ms();
	settings->base = (struct preview_base){ c->preview.workers, true };
	return OK;
}

struct record_reader closing_records(struct closing *c)
{
	if (c->offline)
		return (struct record_reader){ .changes = c->preview.workers };
	return (struct record_reader){ .stored = { c->session->reader,
		                                   .orders = stored_state_of(c->session) } };
}

const struct statement_issued *closing_query_statement(const struct closing *c, struct query *q,
                                                       struct str payee_id, int32_t first_day)
{
	struct key_spec key =
		KEY(KEY_STATEMENT, payee_id, period_in_arena(PERIOD_MONTH, first_day, q->arena));
	const struct offline_statement *kept =
		c->offline ? id_map_find(&c->offline->statements, key_name(key, q->arena)) : NULL;

	return kept ? &kept->issued : QUERY_RECORD(q, statement_issued, key);
}

struct rc closing_identify_servers(const struct closing *c, uint64_t *out)
{
	TRY(redis_admin_identify(c->session->redis, out));
	*out += c->session->kafka_retry.timeouts + c->session->redis_retry.failures;
	return OK;
}

struct rc closing_wait(struct closing *c, const char *worker)
{
	const struct fleet *consumer_group = closing_consumer_group(c, worker);
	struct progress progress;
	bool unused = true;
	struct rc rc;

	if (consumer_group)
		TRY(progress_is_unused(c->session, consumer_group, &unused));
	rc = unused ? OK : progress_reach_state(c->session, consumer_group, c->deadline_ms);
	if (rc.code == RC_TRY_AGAIN) {
		TRY(progress_look(c->session, consumer_group, 1, c->session->memory, &progress));
		TRY(halt_explain_timeout(&progress, c->session->memory));
	}
	return rc;
}
