/* SPDX-License-Identifier: Apache-2.0 */
#include "services/notify/protocols/digest.h"

#include "common/base/id_map.h"
#include "common/base/sort.h"

/* Every message starts with this word, so that it can serve as a DingTalk keyword. */
#define PREFIX "Tallyworks "
#define MAX_DETAILED_ALERTS 10
#define RESERVED_FOR_COUNTS_BYTES 512

struct alert_ref {
	const struct notification *notification;
};

struct heading_count {
	struct str heading;
	int64_t count;
};

static int urgency(const struct alert_ref *ref)
{
	return ref->notification->resolved ? -1 : (int)alert_severity_of(&ref->notification->alert);
}

static int compare_urgency(const void *a, const void *b)
{
	return urgency(b) - urgency(a);
}

static struct str full_text(const struct notification_batch *batch, const struct notification *n)
{
	struct str heading = notification_heading(n, batch->destination->language, batch->arena);

	return arena_join(batch->arena, (struct str[]){ heading, n->details }, 2);
}

static void put_counts(const struct notification_batch *batch, const struct alert_ref *alerts,
                       unsigned count, struct buf *out)
{
	enum language language = batch->destination->language;
	struct id_map map = ID_MAP(struct heading_count, batch->arena);

	for (unsigned i = 0; i < count; i++) {
		struct str heading =
			notification_heading(alerts[i].notification, language, batch->arena);
		struct heading_count *group = id_map_get(&map, heading);

		group->count++;
	}
	buf_put_lit(out, "\n\n");
	buf_put(out, PHRASE(language, batch->arena, "omitted", text_of_count(count, batch->arena)));
	FOR_EACH_IN_MAP (const struct heading_count, group, map)
		phrase_put_field(out, language, group->heading,
		                 text_of_count(group->count, batch->arena));
}

static void put_alerts(const struct notification_batch *batch, struct alert_ref *alerts,
                       unsigned count, size_t max_bytes, struct buf *out)
{
	unsigned shown = 0;

	sort_stable(alerts, count, sizeof(*alerts), compare_urgency, batch->arena);
	for (; shown < count && shown < MAX_DETAILED_ALERTS; shown++) {
		struct str text = full_text(batch, alerts[shown].notification);

		if (out->len + text.len + RESERVED_FOR_COUNTS_BYTES > max_bytes)
			break;
		buf_put_lit(out, "\n\n");
		buf_put(out, text);
	}
	if (shown < count)
		put_counts(batch, alerts + shown, count - shown, out);
	buf_put_char(out, '\n');
}

struct str digest_body(const struct notification_batch *batch, size_t max_bytes, unsigned *count)
{
	enum language language = batch->destination->language;
	struct str footer = batch->first->link, text;
	struct arena *arena = batch->arena;
	unsigned capacity = 0, resolved = 0;
	struct alert_ref *alerts = NULL;
	struct buf out = { .arena = arena };

	*count = 0;
	for (const struct notification *n = batch->first; n; n = notification_next_alert(n)) {
		ARENA_ROOM(arena, alerts, *count, capacity);
		alerts[(*count)++].notification = n;
		resolved += n->resolved;
	}
	buf_put_lit(&out, PREFIX);
	if (*count > 1 || (batch->redacted && batch->first->kind == NOTIFICATION_ALERT))
		buf_put(&out,
		        PHRASE(language, arena, "digest", text_of_count(*count - resolved, arena),
		               text_of_count(resolved, arena)));
	if (batch->redacted) {
		footer = phrase(language, "filtered");
	} else if (*count > 1) {
		footer = arena_printf(arena, "%s/#/alerts", batch->destination->dashboard_url);
		put_alerts(batch, alerts, *count, max_bytes - footer.len, &out);
	} else {
		buf_put(&out, full_text(batch, batch->first));
	}
	text = text_truncate(buf_str(&out), max_bytes - footer.len - 1, arena);
	return arena_join(arena, (struct str[]){ text, STR("\n"), footer }, 3);
}
