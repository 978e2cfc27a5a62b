/* SPDX-License-Identifier: Apache-2.0 */
#include "services/lib/import/history/source_memory.h"

#include "common/base/id_map.h"
#include "common/base/timestamp.h"
#include "common/base/uuid.h"
#include "common/host/connection.h"
#include "events.h"
#include "services/lib/admin/letter.h"
#include "services/lib/admin/outputs.h"
#include "services/lib/import/history/order_log.h"
#include "services/lib/import/model/record_kind.h"

#define SCRATCH_ARENA_BYTES 65536
/* The header stays on one line, for tools that print one record per line. */
#define ESCAPED "\n\r\t\\"
#define ESCAPE_LETTERS "nrt\\"
#define REVIEW_NOUN "import:review"
#define CONFIRMED "confirmed|" /* Release 0.6.0 takes this mark for a trait, and ignores it. */

/* The imports of release 0.4.0 have no start time, and count as one run. */
struct past_run {
	struct str id;
	struct str note; /* The header without its layout, if that matches. */
	int64_t started_ms;
	bool is_own, has_header, undone;
};

struct search {
	const struct worker *worker;
	struct str source, layout;
	struct id_map runs;
	struct past_run review; /* The latest review that was saved without events. */
	struct arena scratch;
};

struct str source_layout(const struct sheet_row *headings, struct arena *arena)
{
	struct uuid_text digest;
	struct buf text = { .arena = arena };

	for (unsigned i = 0; i < headings->count; i++)
		buf_printf(&text, "%.*s\n", STR_ARG(headings->cells[i].text));
	digest = uuid_v5(tally_uuid_namespace, buf_str(&text));
	return arena_printf(arena, "%.13s", digest.text);
}

struct str source_memory_encode(const struct source_memory *memory,
                                const struct sheet_row *headings, struct arena *arena)
{
	const char *origin = memory->is_inherited ? "inherited" : "proposed";
	struct str note =
		arena_printf(arena, "%s\n%.*s\n%s%.*s\n%.*s", memory->is_custom ? "custom" : origin,
	                     STR_ARG(memory->answers), memory->is_confirmed ? CONFIRMED : "",
	                     STR_ARG(memory->traits), STR_ARG(memory->mapping));
	struct buf out = { .arena = arena };

	buf_printf(&out, "%s ", source_layout(headings, arena).ptr);
	for (size_t i = 0; i < note.len; i++) {
		size_t escape = str_find(STR(ESCAPED), note.ptr[i]);

		if (escape < strlen(ESCAPED))
			buf_printf(&out, "\\%c", ESCAPE_LETTERS[escape]);
		else
			buf_put_char(&out, note.ptr[i]);
	}
	return buf_str(&out);
}

static struct str unescape(struct str text, struct arena *arena)
{
	struct buf out = { .arena = arena };

	while (text.len) {
		buf_put(&out, str_split(&text, '\\'));
		if (text.len)
			buf_put_char(&out, ESCAPED[str_find(STR(ESCAPE_LETTERS), text.ptr[0])]);
		text = str_from(text, 1);
	}
	return buf_str(&out);
}

static void decode(struct str note, struct source_memory *out)
{
	struct str origin = str_split(&note, '\n');

	out->is_custom = str_eq_c(origin, "custom");
	out->is_inherited = str_eq_c(origin, "inherited");
	out->answers = str_split(&note, '\n');
	out->traits = str_split(&note, '\n');
	out->is_confirmed = str_starts(out->traits, STR(CONFIRMED));
	out->traits = str_from(out->traits, out->is_confirmed ? strlen(CONFIRMED) : 0);
	out->mapping = note;
}

static bool is_from_source(struct search *search, const struct message *message)
{
	struct event event;

	arena_clear(&search->scratch);
	return message_mentions(message, "/import") &&
	       import_log_decode(search->worker, message, &search->scratch, &event) &&
	       str_eq(event.source, search->source);
}

static void on_record(void *self, const struct message *message)
{
	struct str note = header_text(message, STR(IMPORT_MEMORY_HEADER));
	struct run_header header = order_log_run(message);
	struct str id = str_of((const char *)&header.started_ms, sizeof(header.started_ms));
	struct search *search = self;
	struct past_run *run = id_map_intern(&search->runs, id);

	if (!run->started_ms && !run->is_own) {
		run->started_ms = header.started_ms;
		run->is_own = is_from_source(search, message);
	}
	run->undone |= str_eq_c(header.kind, RUN_UNDO);
	if (!note.len || !run->is_own || run->has_header)
		return;
	run->has_header = true;
	if (str_eq(str_split(&note, ' '), search->layout))
		run->note = unescape(note, search->runs.arena);
}

struct rc source_memory_save(struct session *session, struct str event_source, struct str header)
{
	struct str layout = str_split(&header, ' ');

	return letter_send_reference(session, REVIEW_NOUN, event_source, &mapping_saved_type,
	                             &(struct mapping_saved){ .name = layout, .mapping = header });
}

static void on_review(void *self, const struct message *message)
{
	const struct str prefix = STR(REVIEW_NOUN ":");
	const struct mapping_saved *saved;
	struct search *search = self;
	struct envelope envelope;
	struct fault fault;

	arena_clear(&search->scratch);
	if (!str_starts(message->key, prefix) ||
	    !str_eq(str_from(message->key, prefix.len), search->source) ||
	    !envelope_decode(message, STR("reference"), 0, &search->scratch, &envelope, &fault) ||
	    !envelope_data(&envelope, &mapping_saved_type, &search->scratch, &fault))
		return;
	saved = envelope.event.data;
	if (!str_eq(saved->name, search->layout))
		return;
	search->review.note = unescape(saved->mapping, search->runs.arena);
	search->review.started_ms = envelope.event.time_ms;
}

static struct rc search_since(struct session *session, unsigned kinds, int64_t since_ms,
                              struct search *search, struct source_memory *out)
{
	struct fleet reference = {
		.topic = connection_topic(session->config, "reference", session->memory),
		.partitions = 1,
	};
	const struct past_run *latest = &search->review;

	search->runs = ID_MAP(struct past_run, session->memory);
	for (enum record_kind kind = 0; kind <= RECORD_LAST_STORED; kind++) {
		struct rc rc = OK;

		search->worker = import_worker(kind);
		if (kinds & 1U << kind)
			rc = import_log_read(session, search->worker, since_ms, on_record, search);
		if (rc.code != RC_NOT_FOUND)
			TRY(rc);
	}
	if (session->snapshot) /* Otherwise, the topics do not exist. */
		TRY(order_log_read(session, &reference, since_ms, on_review, search));
	out->has_imports = search->review.note.len > 0;
	out->is_inherited = false;
	FOR_EACH_IN_MAP (const struct past_run, run, search->runs) {
		out->has_imports |= run->is_own;
		out->is_inherited |= run->is_own && !run->has_header;
		if (run->note.len && !run->undone && run->started_ms >= latest->started_ms)
			latest = run;
	}
	if (latest->note.len)
		decode(latest->note, out);
	return OK;
}

struct rc source_memory_find(struct session *session, unsigned kinds, struct str event_source,
                             const struct sheet_row *headings, struct source_memory *out)
{
	/* Daily and monthly imports find their predecessors without reading whole topics. */
	int64_t now_ms = letter_now_ms();
	const int64_t starts_ms[] = { now_ms - 2 * MS_PER_DAY, now_ms - 40 * MS_PER_DAY, 0 };
	struct search search = { .source = event_source,
		                 .layout = source_layout(headings, session->memory) };
	struct rc rc = OK;

	*out = (struct source_memory){ .has_imports = false };
	if (session->in_memory)
		return OK;
	arena_init(&search.scratch, SCRATCH_ARENA_BYTES);
	for (size_t i = 0; i < ARRAY_LENGTH(starts_ms) && rc_ok(rc) && !out->mapping.len; i++)
		rc = search_since(session, kinds, starts_ms[i], &search, out);
	arena_release(&search.scratch);
	return rc;
}
