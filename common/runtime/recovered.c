/* SPDX-License-Identifier: Apache-2.0 */
#include "common/runtime/recovered.h"

#include "common/runtime/batch.h"
#include "common/runtime/entity_view.h"
#include "events.h"

void effects_discard(struct effects *out, const struct entity *entity, struct str id,
                     const void *record)
{
	const struct batch_setting *setting = out->batch->setting;

	if (setting->on_discard)
		setting->on_discard(setting->on_discard_to, entity, id, record);
}

static void add_document(struct view *view, unsigned n,
                         const struct tallyworks_entities_recovered_document *document,
                         struct arena *scratch)
{
	const struct entity *entity = view->cells[n]->entity;
	void *record = arena_zalloc(scratch, entity->type->size);

	if (data_decode(entity->type, document->value, record, scratch))
		entity->add_recovered(view, n, record, document->sequence);
}

/* An entity without a name stands for a control record. */
void effects_recover(struct effects *out, const struct record_type *type, struct str key,
                     const void *control)
{
	effects_discard(out, &(struct entity){ .type = type }, key, control);
}

bool effects_are_recovered(const struct effects *out)
{
	return out->batch->setting->on_discard != NULL;
}

/* Once the worker writes these documents itself, its own copy is newer than a recovered one. */
static struct verdict on_recovered(const struct event *event, struct view *view,
                                   const struct reference *ref, struct effects *out)
{
	const struct tallyworks_entities_recovered *recovered = event->data;

	for (unsigned n = 0; n < view->count; n++) {
		struct cell *cell = view->cells[n];

		if (cell->entity->add_recovered)
			add_document(view, n, &recovered->documents.items[n], effects_arena(out));
		else if (!view_exists(view, n) || ref->logic_version < cell->entity->kept_since)
			cell_set_document(cell, recovered->documents.items[n].value,
			                  effects_arena(out));
	}
	return APPLY;
}

const struct input recovered_input = { "tallyworks.entities.recovered",
	                               &tallyworks_entities_recovered_type, NULL, on_recovered };

static bool read_key(struct str key, const struct intake_setting *s, struct reads *reads)
{
	for (const struct entity *const *e = s->worker->entities; *e; e++) {
		if (!(*e)->kept_since || !str_starts(key, (*e)->prefix))
			continue;
		reads_add(reads, *e, str_from(key, (*e)->prefix.len));
		return worker_partition(s->worker, key, s->partitions) == s->partition;
	}
	return false;
}

void recovered_decode(struct item *item, struct envelope *envelope, const struct intake_setting *s,
                      struct reads *reads)
{
	const struct tallyworks_entities_recovered *recovered;
	struct fault fault;

	if (!envelope_data(envelope, recovered_input.data, &reads->chunk->memory, &fault))
		return;
	recovered = envelope->event.data;
	for (uint32_t i = 0; i < recovered->documents.count; i++) {
		if (!read_key(recovered->documents.items[i].key, s, reads)) {
			reads->chunk->name_count = item->first_cell;
			return;
		}
	}
	item->kind = ITEM_EVENT;
	item->input = &recovered_input;
	item->event = envelope->event;
	item->event.has_time = false; /* The upgrade must not move the event-time watermark. */
	item->cell_count = recovered->documents.count;
}
