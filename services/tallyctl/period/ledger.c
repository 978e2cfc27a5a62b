/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/period/ledger.h"

#include <stdlib.h>

#include "common/base/hash.h"
#include "common/host/connection.h"
#include "events.h"

static void add_id(struct ledger *l, struct roll *roll, struct str id)
{
	struct str *kept;

	if (table_find(&roll->known, hash64(id), table_same_text, &id))
		return;
	kept = arena_alloc(l->memory, sizeof(*kept));
	*kept = arena_str(l->memory, id);
	table_add(&roll->known, hash64(id), kept);
	ARENA_ROOM(l->memory, roll->items, roll->count, roll->room);
	roll->items[roll->count++] = *kept;
}

/* Only teams take part in contests and pools. */
static void add_unit(struct ledger *l, const struct message *m)
{
	struct envelope envelope;
	struct fault fault;

	if (envelope_decode(m, STR("reference"), 0, l->memory, &envelope, &fault) &&
	    str_eq(envelope.event.type, STR("unit.defined")) &&
	    envelope_data(&envelope, &unit_defined_type, l->memory, &fault) &&
	    str_eq(((const struct unit_defined *)envelope.event.data)->kind, STR("team")))
		add_id(l, &l->teams, ((const struct unit_defined *)envelope.event.data)->unit_id);
}

/* Partners are paid from a level on. */
static void add_partner(struct ledger *l, const struct message *m)
{
	struct envelope envelope;
	struct fault fault;
	struct str id[] = { STR("partner:"), str_of(NULL, 0) };

	if (!envelope_decode(m, STR("reference"), 0, l->memory, &envelope, &fault) ||
	    !str_eq(envelope.event.type, STR("partner.defined")) ||
	    !envelope_data(&envelope, &partner_defined_type, l->memory, &fault) ||
	    !((const struct partner_defined *)envelope.event.data)->has_level)
		return;
	id[1] = ((const struct partner_defined *)envelope.event.data)->partner_id;
	add_id(l, &l->payees, arena_join(l->memory, id, 2));
}

static struct closed_month *find_closed(const struct ledger *l, struct str month)
{
	for (unsigned i = 0; i < l->closed_count; i++)
		if (str_eq(l->closed[i].period, month))
			return &l->closed[i];
	return NULL;
}

/* The record comes again once the month has its statements. */
static void add_closed(struct ledger *l, const struct message *m)
{
	const struct period_closed *closed;
	struct closed_month *month;
	struct envelope envelope;
	struct fault fault;

	if (!envelope_decode(m, STR("reference"), 0, l->memory, &envelope, &fault) ||
	    !str_eq(envelope.event.type, STR("period.closed")) ||
	    !envelope_data(&envelope, &period_closed_type, l->memory, &fault))
		return;
	closed = envelope.event.data;
	month = find_closed(l, closed->period);
	if (!month) {
		ARENA_ROOM(l->memory, l->closed, l->closed_count, l->closed_room);
		month = &l->closed[l->closed_count++];
		*month = (struct closed_month){ arena_str(l->memory, closed->period),
			                        envelope.event.time_ms, -1 };
	}
	if (closed->has_statements)
		month->statements = closed->statements;
}

/* The message key names a record: "person:p-1". */
static void take_record(void *ledger, const struct message *m)
{
	struct ledger *l = ledger;

	reference_store_add(l->store, m);
	if (str_starts(m->key, STR("person:")))
		add_id(l, &l->payees, str_from(m->key, 7));
	else if (str_starts(m->key, STR("partner:")))
		add_partner(l, m);
	else if (str_starts(m->key, STR("unit:")))
		add_unit(l, m);
	else if (str_starts(m->key, STR("contest:")))
		add_id(l, &l->contests, str_from(m->key, 8));
	else if (str_starts(m->key, STR("period:")))
		add_closed(l, m);
	l->pools |= str_starts(m->key, STR("pool:"));
	if (str_starts(m->key, STR("contest:")) || str_starts(m->key, STR("pool:")))
		l->contests_end = m->offset + 1;
}

static int by_id(const void *a, const void *b)
{
	return str_cmp(*(const struct str *)a, *(const struct str *)b);
}

struct rc ledger_read(struct session *session, struct ledger *l)
{
	const char *topic = connection_topic(session->config, "reference", session->memory);
	struct topic_state state;
	int64_t next;

	*l = (struct ledger){ .memory = session->memory, .store = reference_store_new() };
	table_init(&l->payees.known);
	table_init(&l->teams.known);
	table_init(&l->contests.known);
	TRY(kafka_cluster_topic(session->cluster, topic, &state));
	if (!state.exists)
		return rc_fail(RC_NOT_FOUND, "topic %s does not exist: run tallyctl topics create",
		               topic);
	TRY(kafka_cluster_read(session->cluster, topic, 0, 0, take_record, l, &next));
	l->reference = (struct reference){ .store = l->store,
		                           .pin = reference_store_newest_end(l->store),
		                           .logic_version = 2 };
	if (l->payees.count)
		qsort(l->payees.items, l->payees.count, sizeof(struct str), by_id);
	return OK;
}

void ledger_release(struct ledger *l)
{
	if (!l->store)
		return;
	reference_store_free(l->store);
	table_release(&l->payees.known);
	table_release(&l->teams.known);
	table_release(&l->contests.known);
}

struct rc ledger_month(const char *word, int32_t *first_day)
{
	if (!word || !month_parse(str_from_c(word), first_day))
		return rc_fail(RC_USAGE, "%s: not a month such as 2026-03",
		               word ? word : "missing argument");
	return OK;
}

const struct closed_month *ledger_closed(const struct ledger *l, struct str month)
{
	return find_closed(l, month);
}

int64_t ledger_month_end_ms(const struct ledger *l, int32_t first_day)
{
	return zone_day_start(reference_zone(&l->reference, INT64_MAX),
	                      period_first_day(PERIOD_MONTH, first_day + 31));
}

struct str ledger_currency(const struct ledger *l, int32_t first_day)
{
	const struct company_defined *company =
		reference_company(&l->reference, ledger_month_end_ms(l, first_day) - 1);

	return company ? company->currency : STR("");
}
