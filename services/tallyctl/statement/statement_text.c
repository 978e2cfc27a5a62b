/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/statement/statement_text.h"

#include "services/commissions/paying.h"
#include "services/lib/pay/payroll_file.h"
#include "services/lib/pay/statement.h"
#include "services/lib/table/currency.h"
#include "services/lib/table/visible.h"

static struct str line_label(const struct window_format *format,
                             const struct statement_issued_line *line,
                             const struct totals_window *window)
{
	struct str period, label;

	if (line->guarantee)
		return guarantee_line_label(line->guarantee, format->currency, format->arena);
	if (!window || (!window->period.ptr && !window->has_target_minor))
		return component_label(line->component_id);
	label = window_describe(format, window);
	period = window->period.ptr ? window->period : line->earned_period;
	return arena_printf(format->arena, "%.*s, %.*s: %s%.*s", STR_ARG(line->component_id),
	                    STR_ARG(period), window->due_minor == line->amount_minor ? "" : "now ",
	                    STR_ARG(label));
}

struct statement_row statement_line_row(const struct window_format *format,
                                        const struct statement_issued_line *line,
                                        const struct totals_window *window)
{
	return (struct statement_row){ line->amount_minor, line_label(format, line, window),
		                       line->earned_period };
}

static struct statement_row total_row(int64_t amount_minor, const char *label)
{
	return (struct statement_row){ amount_minor, str_from_c(label), STR("") };
}

unsigned statement_totals(const struct reference *ref, const struct statement_issued *s,
                          struct statement_row out[STATEMENT_MAX_TOTALS])
{
	int32_t first_day;
	const struct draw_defined *draw = month_parse(s->period, &first_day)
	                                          ? statement_draw(ref, s->payee_id, first_day)
	                                          : NULL;
	unsigned count = 0;

	out[count++] = total_row(s->payable_minor, "total");
	if (s->brought_minor)
		out[count++] =
			total_row(s->brought_minor, "brought forward from the last statement");
	if (s->has_draw_minor)
		out[count++] =
			total_row(s->draw_minor,
		                  draw && draw->recoverable ? "draw, to be paid back" : "draw");
	if (s->advanced_minor)
		out[count++] = total_row(-s->advanced_minor, "paid in advance");
	out[count++] = total_row(s->settled_minor, "paid out");
	if (s->carried_minor)
		out[count++] = total_row(s->carried_minor, "carried forward to the next statement");
	if (s->balance_minor)
		out[count++] = total_row(-s->balance_minor, "advances left for the next statement");
	return count;
}

/* The amount comes first because labels vary in width. */
static void put_rows(const struct statement_issued *s, const struct statement_row *rows,
                     unsigned count, struct arena *arena, struct buf *out)
{
	for (unsigned i = 0; i < count; i++) {
		buf_printf(out, "  %15.*s  ",
		           STR_ARG(amount_text(arena, rows[i].amount_minor, s->currency)));
		visible_put(out, rows[i].label, VISIBLE_LINE);
		if (rows[i].earned_period.len && !str_eq(rows[i].earned_period, s->period))
			buf_printf(out, ", earned in %.*s", STR_ARG(rows[i].earned_period));
		buf_put_char(out, '\n');
	}
}

void statement_put_advances(const struct statement_issued *s, struct arena *arena, struct buf *out)
{
	FOR_EACH (const struct statement_issued_advance, advance, s->advances)
		buf_printf(out, "  run %.*s advanced %.*s, of which this statement deducts %.*s\n",
		           STR_ARG(advance->run_id),
		           STR_ARG(amount_text(arena, advance->amount_minor, s->currency)),
		           STR_ARG(amount_text(arena, advance->deducted_minor, s->currency)));
}

void statement_put_text(const struct window_format *format, const struct statement_issued *s,
                        const char *status, const struct statement_row *rows, unsigned count,
                        struct buf *out)
{
	struct str name = reference_name(&format->reference, STR("payee"), s->payee_id);
	struct statement_row totals[STATEMENT_MAX_TOTALS];

	visible_put(out, s->payee_id, VISIBLE_LINE);
	if (name.ptr) {
		buf_put_lit(out, "  ");
		visible_put(out, name, VISIBLE_LINE);
	}
	buf_printf(out, "  %.*s  %.*s%s\n", STR_ARG(s->period), STR_ARG(s->currency), status);
	put_rows(s, rows, count, format->arena, out);
	put_rows(s, totals, statement_totals(&format->reference, s, totals), format->arena, out);
	statement_put_advances(s, format->arena, out);
	if (s->outside_minor && s->has_draw_minor)
		buf_printf(out, "  %.*s of the total is outside the draw\n",
		           STR_ARG(amount_text(format->arena, s->outside_minor, s->currency)));
	if (s->guarantee)
		buf_printf(out, "  with late amounts counted in their own months, %.*s\n",
		           STR_ARG(guarantee_describe(s->guarantee, s->currency, format->arena)));
}
