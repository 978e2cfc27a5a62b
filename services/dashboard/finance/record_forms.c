/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/forms: the fields and the current and future records of one kind of reference data. The
 * dashboard builds its form from them, so a new field needs only a label.
 */
#include "services/dashboard/messages/response_messages.h"
#include "services/dashboard/views/view.h"
#include "services/lib/text/currency.h"
#include "services/lib/text/kind.h"
#include "services/office/record_tables/score_unit.h"

#define PERCENT_PLACES 4

/* An amount is entered as text, and is read like a cell of a reference sheet. */
static bool is_amount(const struct kind *kind, const struct field *field)
{
	return field->money || str_ends(field->name, STR("_ppm")) ||
	       threshold_is_measured(kind->defined_type, field);
}

/* ---- fields ---- */

static void put_choices(struct view *v, const struct kind *kind, const struct str *choice)
{
	json_put_open(&v->json, "choices", '[');
	for (; choice->ptr; choice++) {
		json_open(&v->json, '{');
		json_put_str(&v->json, "value", *choice);
		json_put_label(&v->json, kind->word, *choice, v->arena);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
}

static void put_fields(struct view *v, const struct kind *kind, const struct record_type *type)
{
	static const char *const types[FIELD_VALUE + 1] = {
		[FIELD_INT] = "integer",   [FIELD_BOOL] = "boolean",  [FIELD_STRING] = "text",
		[FIELD_TIME] = "date",     [FIELD_DATE] = "date",     [FIELD_LIST] = "list",
		[FIELD_STRINGS] = "texts", [FIELD_INTS] = "integers",
	};

	json_put_open(&v->json, "fields", '[');
	for (const struct field *f = type->fields; f < type->fields + type->field_count; f++) {
		if (str_eq(f->name, STR("unset_months")))
			continue; /* A form leaves these months empty. */
		json_open(&v->json, '{');
		json_put_str(&v->json, "name", f->name);
		json_put_label(&v->json, kind->word, f->name, v->arena);
		json_put_text(&v->json, "type", is_amount(kind, f) ? "amount" : types[f->kind]);
		json_put_bool(&v->json, "required", f->required);
		if (f->choices)
			put_choices(v, kind, f->choices);
		if (f->kind == FIELD_LIST)
			put_fields(v, kind, f->type);
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
}

/* ---- records ---- */

static void put_amount(struct view *v, const struct kind *kind, const struct field *field,
                       const void *record)
{
	int64_t value = record_int(kind->defined_type, record, field->name.ptr, INT64_MIN);
	struct str currency = snapshot_currency(v->snapshot, snapshot_today(v->snapshot));
	struct score_unit unit = { SCORE_PERCENT, PERCENT_PLACES };

	if (field->money)
		unit = (struct score_unit){ SCORE_AMOUNT, (int)currency_decimals(currency) };
	else if (threshold_is_measured(kind->defined_type, field))
		unit = threshold_unit(field, threshold_measure(kind->defined_type, record),
		                      currency);
	if (value != INT64_MIN)
		json_put_str(&v->json, field->name.ptr, score_unit_text(unit, value, v->arena));
}

static void put_record(void *self, const void *record)
{
	struct view *v = self;
	const struct kind *kind = kind_find(v->route->kind);
	const struct record_type *type = kind->defined_type;

	json_open(&v->json, '{');
	json_name(&v->json, "record");
	view_record(v, type, record);
	json_put_open(&v->json, "amounts", '{');
	for (unsigned i = 0; i < type->field_count; i++)
		if (is_amount(kind, &type->fields[i]))
			put_amount(v, kind, &type->fields[i], record);
	json_close(&v->json, '}');
	json_close(&v->json, '}');
}

struct rc view_record_form(struct view *v)
{
	const struct kind *kind = kind_find(v->route->kind);

	json_put_i64(&v->json, "reference_version", v->reference->pin);
	put_fields(v, kind, kind->defined_type);
	json_put_open(&v->json, "rows", '[');
	/* Every seller can have targets, so /api/v1/quotas returns them for one scope at a time. */
	if (kind->defined_type != &target_defined_type)
		reference_each_from(v->reference, kind->defined_type, v->now_ms, put_record, v);
	json_close(&v->json, ']');
	return OK;
}
