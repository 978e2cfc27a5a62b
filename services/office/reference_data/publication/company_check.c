/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/reference_data/publication/company_check.h"

#include "common/base/timestamp.h"
#include "common/domain/kind_pair.h"
#include "common/reference/closing.h"
#include "events.h"
#include "services/lib/query/shards.h"
#include "services/lib/query/snapshot.h"
#include "services/lib/sheets/office_words.h"
#include "services/office/reference_data/records/funnel_check.h"
#include "services/workers.h"

#define SCAN_RECORDS 1000
#define MAX_COMBINATIONS 10000
/* An event can be dated up to a day after its arrival, and may have arrived just before. */
#define NOTICE_DAYS 3

static void note_event(void *found, const struct message *message)
{
	*(bool *)found |= !message_header(message, STR("tw-control"));
}

/* Reads in steps, because a partition that has events usually has one near its start. */
static struct rc find_event(struct session *session, const struct fleet *consumer_group,
                            bool *found)
{
	struct log_span *spans;

	TRY(session_spans(session, consumer_group, &spans));
	for (int32_t p = 0; p < consumer_group->partitions; p++) {
		*found |= spans[p].start > 0; /* Deleted records may have been events. */
		for (int64_t at = 0; !*found && at < spans[p].end; at += SCAN_RECORDS) {
			struct log_span step = { at, MIN(at + SCAN_RECORDS, spans[p].end) };

			TRY(session_read_through(session, consumer_group->topic, p, step,
			                         note_event, found));
		}
	}
	return OK;
}

/* Targets cause signals without any event. Orders sent before the company existed were rejected. */
static struct rc has_events(struct session *session, bool has_company, bool *found)
{
	struct fleet consumer_groups[FLEETS_MOST];
	unsigned count;

	*found = false;
	TRY(session_fleets(session, NULL, consumer_groups, &count));
	for (unsigned i = 0; i < count && !*found; i++) {
		const char *topic = consumer_groups[i].worker->topic;

		if (strcmp(topic, "signals") != 0 && (has_company || strcmp(topic, "orders") != 0))
			TRY(find_event(session, &consumer_groups[i], found));
	}
	return OK;
}

struct rc installation_has_events(struct session *session, bool *found)
{
	struct fleet orders;

	*found = false;
	TRY(session_fleet(session, &orders_worker, &orders));
	TRY(find_event(session, &orders, found));
	return *found ? OK : has_events(session, false, found);
}

struct rc installation_is_empty(const struct reference_set *set, bool *is_empty)
{
	bool found = catalog_known(set->catalog, "company", STR("all")) != NULL;

	if (!found)
		TRY(has_events(set->session, true, &found));
	*is_empty = !found;
	return OK;
}

static int start_month(const struct definition *definition)
{
	const struct company_defined *company = definition ? definition->record : NULL;

	return company && company->has_fiscal_year_start ? (int)company->fiscal_year_start : 1;
}

static int32_t payable_day(const struct definition *definition)
{
	const struct company_defined *company = definition ? definition->record : NULL;
	int32_t day;

	return company && company->payable_from.ptr && month_parse(company->payable_from, &day)
	               ? day
	               : INT32_MIN;
}

/* The totals of such a window cannot separate the sales before the day from the later ones. */
static struct rc check_window_start(struct session *session,
                                    const struct reference_snapshot *snapshot,
                                    enum period_kind kind, int32_t day)
{
	struct fiscal_year fiscal = reference_fiscal_year(&snapshot->reference);
	struct period_name period = fiscal_period_of(fiscal, kind, day);
	struct period_name stored =
		period_of(PERIOD_MONTH, fiscal_period_end(fiscal, kind, day) - 1);
	const struct str_list *payees = &snapshot->participants.payees;
	struct query q = session_query(session);
	const struct totals **totals =
		arena_alloc(q.arena, payees->count * sizeof(struct totals *));

	if (fiscal_period_first_day(fiscal, kind, day) == day)
		return OK;
	for (uint32_t i = 0; i < payees->count; i++)
		totals[i] = QUERY_RECORD(&q, totals,
		                         KEY(KEY_TOTALS, payees->items[i], period_str(&stored)));
	TRY(query_run_complete(&q, &commissions_worker, ALL_SHARDS));
	for (uint32_t i = 0; i < payees->count; i++)
		if (FIND_BY(totals[i]->windows, period, period_str(&period)))
			return rc_fail(
				RC_REFUSED,
				"payable_from cannot move into %s, which already has pay: choose "
				"the first month of that period or of a later one",
				period.text);
	return OK;
}

static struct rc check_postponement(const struct reference_set *set, int32_t from_day, int32_t day)
{
	const struct reference_snapshot *snapshot;
	int32_t open_day;

	if (day < from_day)
		return rc_fail(
			RC_REFUSED,
			"payable_from cannot be removed or moved to an earlier month after the "
			"first event, because the earlier sales were never posted: keep the "
			"published value, and pay those sales with adjustments");
	if (!set->document.force)
		return rc_fail(
			RC_REFUSED,
			"payable_from would be postponed after the first event, so the earlier "
			"months would never be paid: keep the published value, or pass --force");
	TRY(session_snapshot(set->session, &snapshot));
	open_day = reference_open_day(&snapshot->reference);
	if (open_day > from_day && day > reference_start_day(&snapshot->reference))
		return rc_fail(
			RC_REFUSED,
			"payable_from cannot be postponed beyond %s, which has been paid",
			period_of(PERIOD_MONTH, reference_start_day(&snapshot->reference)).text);
	TRY(check_window_start(set->session, snapshot, PERIOD_YEAR, day));
	return check_window_start(set->session, snapshot, PERIOD_QUARTER, day);
}

static struct rc check_change(const struct reference_set *set, const struct definition *before,
                              const struct definition *after)
{
	bool year_changes = start_month(before) != start_month(after), found;

	if (!year_changes && payable_day(before) == payable_day(after))
		return OK;
	TRY(has_events(set->session, before != NULL, &found));
	if (!found)
		return OK;
	if (year_changes)
		return rc_fail(RC_REFUSED,
		               "fiscal_year_start cannot change from %d to %d after the first "
		               "event, because stored quarters and years would be wrong: keep it "
		               "at %d, or send the events to a new installation",
		               start_month(before), start_month(after), start_month(before));
	return check_postponement(set, payable_day(before), payable_day(after));
}

static bool is_same_zone(const struct company_defined *a, const struct company_defined *b)
{
	if (str_eq(a->timezone, b->timezone))
		return true;
	if (a->first_offset_s != b->first_offset_s || a->transitions.count != b->transitions.count)
		return false;
	for (uint32_t i = 0; i < a->transitions.count; i++)
		if (a->transitions.items[i].at_ms != b->transitions.items[i].at_ms ||
		    a->transitions.items[i].offset_s != b->transitions.items[i].offset_s)
			return false;
	return true;
}

/* A correction must reverse an amount on the business day on which it was counted. */
static struct rc check_zone(const struct reference_set *set, const struct definition *d)
{
	int32_t earliest_day =
		zone_history_day(catalog_zones(set->catalog), set->now_ms) + NOTICE_DAYS;
	const struct definition *before = catalog_before(set->catalog, d->kind, d->id, d->from_ms);
	const struct definition *after = catalog_near(set->catalog, d->kind, d->id, d->from_ms);
	const struct company_defined *published = before ? before->record : NULL;
	bool found;

	if (!before || !after || is_same_zone(published, after->record) ||
	    d->from_ms >= (earliest_day - 1) * MS_PER_DAY)
		return OK;
	TRY(has_events(set->session, true, &found));
	if (!found)
		return OK;
	return rc_fail(RC_REFUSED,
	               "the time zone cannot change for the events that were already sent, which "
	               "count on the days of %.*s: set valid_from to %s or later, or send the "
	               "events to a new installation",
	               STR_ARG(published->timezone), period_of(PERIOD_DAY, earliest_day).text);
}

/* Compares the funnels at the time from which the record applies, or now if that is later. */
static struct rc check_funnel(struct reference_set *set, const struct definition *d)
{
	int64_t at_ms = MIN(MAX(d->from_ms, set->now_ms), d->to_ms - 1);
	const struct definition *before = catalog_before(set->catalog, d->kind, d->id, at_ms);
	struct fleet consumer_group;
	bool has_leads = false;

	if (!before ||
	    !funnel_report_change(set->catalog, before->record, d->withdrawn ? NULL : d->record,
	                          d->where, &set->findings) ||
	    d->from_ms >= set->now_ms)
		return OK;
	TRY(session_fleet(set->session, &leads_worker, &consumer_group));
	TRY(find_event(set->session, &consumer_group, &has_leads));
	if (has_leads)
		findings_warning(&set->findings, d->where,
		                 "the new funnel applies only to leads that arrive from now on: to "
		                 "recount a stored lead, void it and create it again");
	return OK;
}

/* Scopes need not be published, so those with sales count too if Redis can be read. */
static int64_t count_scopes(const struct reference_set *set, struct str kind)
{
	struct query q = session_query(set->session);
	const struct redis_answer *with_sales =
		query_range(&q, KEY(KEY_SALES_SCOPES, kind, STR("all")), 0, MAX_COMBINATIONS + 1,
	                    RANGE_ASCENDING);
	const struct kind *records = kind_find(kind);
	int64_t published = 0;

	FOR_EACH_KNOWN (unit, set->catalog, "unit")
		published += str_eq(((const struct unit_defined *)unit->record)->kind, kind);
	if (records)
		FOR_EACH_KNOWN (d, set->catalog, records->word)
			published++;
	return rc_ok(query_run(&q)) ? MAX(published, (int64_t)with_sales->count) : published;
}

static bool has_breakdown(const struct definition *definition, const struct kind_pair *pair)
{
	const struct company_defined *company = definition ? definition->record : NULL;
	struct kind_pair listed;

	for (uint32_t i = 0; company && i < company->breakdowns.count; i++)
		if (kind_pair_parse(&company->breakdowns.items[i], &listed) &&
		    str_eq(listed.kind, pair->kind) && listed.from_day == pair->from_day)
			return true;
	return false;
}

/* A correction must never subtract an amount that the pair has not counted. */
static struct rc check_new_breakdown(const struct reference_set *set, const struct kind_pair *pair,
                                     bool has_company)
{
	int32_t earliest_day =
		zone_history_day(catalog_zones(set->catalog), set->now_ms) + NOTICE_DAYS;
	int64_t combinations = count_scopes(set, dimension_name(pair->first)) *
	                       count_scopes(set, dimension_name(pair->second));
	bool found = false;

	if (combinations > MAX_COMBINATIONS)
		return rc_fail(
			RC_REFUSED,
			"the breakdown %.*s would have up to %lld combinations, but the limit "
			"is %d: choose kinds with fewer IDs",
			STR_ARG(pair->kind), (long long)combinations, MAX_COMBINATIONS);
	if (pair->from_day < earliest_day)
		TRY(has_events(set->session, has_company, &found));
	if (found)
		return rc_fail(RC_REFUSED,
		               "the breakdown %.*s cannot include the events that were already "
		               "sent: set its from date to %s or later",
		               STR_ARG(pair->kind), period_of(PERIOD_DAY, earliest_day).text);
	return OK;
}

static struct rc check_breakdowns(const struct reference_set *set, const struct definition *before,
                                  const struct definition *after)
{
	const struct company_defined *company = after ? after->record : NULL;
	struct kind_pair pair;

	for (uint32_t i = 0; company && i < company->breakdowns.count; i++)
		if (kind_pair_parse(&company->breakdowns.items[i], &pair) &&
		    !has_breakdown(before, &pair))
			TRY(check_new_breakdown(set, &pair, before != NULL));
	return OK;
}

/* Orders in any other currency are rejected, so a typing error would reject them all. */
static struct rc check_first_record(const struct definition *d)
{
	const struct company_defined *company = d->record;

	if (!office_word(STR("currency_codes"), company->currency))
		return rc_fail(RC_DATA,
		               "the company's currency %.*s is unknown: use an ISO 4217 code, such "
		               "as USD, EUR or CNY",
		               STR_ARG(company->currency));
	return OK;
}

struct rc company_check(struct reference_set *set)
{
	const int64_t latest_ms = INT64_MAX - 1;

	FOR_EACH_N (const struct definition, d, set->document.definitions, set->document.count) {
		if (d->kind->defined_type != &company_defined_type || d->unchanged)
			continue;
		if (!d->withdrawn && !catalog_before(set->catalog, d->kind, d->id, latest_ms))
			TRY(check_first_record(d));
		TRY(check_change(
			set, catalog_before(set->catalog, d->kind, d->id, latest_ms),
			d->withdrawn ? catalog_near(set->catalog, d->kind, d->id, latest_ms) : d));
		TRY(check_zone(set, d));
		TRY(check_funnel(set, d));
		TRY(check_breakdowns(set, catalog_before(set->catalog, d->kind, d->id, latest_ms),
		                     catalog_near(set->catalog, d->kind, d->id, latest_ms)));
	}
	return OK;
}
