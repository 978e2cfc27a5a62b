/* SPDX-License-Identifier: Apache-2.0 */
#include "services/tallyctl/gen/gen_books.h"

#include <inttypes.h>
#include <stdio.h>

#include "common/base/must.h"
#include "common/base/timestamp.h"

#define NAME(constant, name) name
static const char *const names[GEN_FIGURES] = { GEN_SALES(NAME), GEN_PAY(NAME), GEN_FUNNEL(NAME),
	                                        GEN_CONTACTS(NAME) };
#undef NAME

/* The first of each family, and behind the last. */
static const enum gen_figure firsts[GEN_FAMILIES + 1] = { GEN_ORDERS, GEN_LEADS,
	                                                  GEN_CONTACTS_ALLOWED, GEN_FIGURES };

static size_t width(enum gen_family family)
{
	return (size_t)(firsts[family + 1] - firsts[family]);
}

void gen_books_init(struct gen_books *b, int32_t first_day, unsigned days)
{
	*b = (struct gen_books){ .first_day = first_day, .days = days };
	arena_init(&b->memory, 1 << 20);
}

void gen_books_release(struct gen_books *b)
{
	arena_release(&b->memory);
	buf_release(&b->orders.lines);
	buf_release(&b->leads.lines);
	buf_release(&b->campaigns.lines);
}

/* ---- keeping ---------------------------------------------------------------- */

unsigned gen_books_scope(struct gen_books *b, const char *kind, struct str id)
{
	ARENA_ROOM(&b->memory, b->scopes, b->count, b->room);
	b->scopes[b->count] =
		(struct gen_scope){ .kind = str_from_c(kind), .id = arena_str(&b->memory, id) };
	return b->count++;
}

unsigned gen_books_seat(struct gen_books *b, struct str payee_id, struct str unit)
{
	unsigned scope = gen_books_scope(b, "seat", payee_id);

	b->scopes[scope].unit = arena_str(&b->memory, unit);
	return scope;
}

void gen_books_add(struct gen_books *b, unsigned scope, unsigned day, enum gen_figure figure,
                   int64_t value)
{
	enum gen_family family = figure < firsts[GEN_OF_LEADS]       ? GEN_OF_ORDERS
	                         : figure < firsts[GEN_OF_CAMPAIGNS] ? GEN_OF_LEADS
	                                                             : GEN_OF_CAMPAIGNS;
	int64_t **days = &b->scopes[scope].days[family];

	must(scope < b->count && day < b->days);
	if (!*days)
		*days = arena_zalloc(&b->memory, b->days * width(family) * sizeof(**days));
	(*days)[day * width(family) + (size_t)(figure - firsts[family])] += value;
}

/* ---- arithmetic --------------------------------------------------------------- */

void gen_shares(int64_t whole, const int64_t *weights, unsigned count, int64_t *shares)
{
	bool topped[GEN_SPLITS_MOST] = { false };
	int64_t sum = 0, left = whole;

	for (unsigned i = 0; i < count; i++)
		sum += weights[i];
	for (unsigned i = 0; i < count; i++) {
		shares[i] = whole * weights[i] / sum;
		left -= shares[i];
	}
	for (; count && left > 0; left--) {
		unsigned most = count;

		for (unsigned i = 0; i < count; i++)
			if (!topped[i] && (most == count ||
			                   whole * weights[i] % sum > whole * weights[most] % sum))
				most = i;
		topped[most] = true;
		shares[most]++;
	}
}

int64_t gen_commission(int64_t amount, int64_t rate_ppm)
{
	int64_t whole = amount * rate_ppm / 1000000, rest = amount * rate_ppm % 1000000;

	if (rest > 500000 || (rest == 500000 && whole % 2 == 1))
		whole++;
	return whole;
}

/* ---- writing ------------------------------------------------------------------ */

/* "2026-03-05", "2026-03", "2026-Q1", "2026" */
enum span { SPAN_DAY, SPAN_MONTH, SPAN_QUARTER, SPAN_YEAR, SPANS };

struct span_name {
	char text[12];
};

static struct span_name span_of(enum span span, int32_t day)
{
	static const size_t lengths[SPANS] = { 10, 7, 4, 4 };
	struct span_name name = { "" };
	char date[10];
	int month;

	date_format(day, date);
	memcpy(name.text, date, lengths[span]);
	if (span == SPAN_QUARTER) {
		month = (date[5] - '0') * 10 + date[6] - '0';
		name.text[4] = '-';
		name.text[5] = 'Q';
		name.text[6] = (char)('1' + (month - 1) / 3);
	}
	return name;
}

/* Who stands on which board: payees in the company and in their units, teams among teams. */
static void put_score(const struct gen_scope *s, enum span span, const struct span_name *name,
                      const char *figure, int64_t score, struct buf *out)
{
	char unit[160] = "company:all";

	if ((span != SPAN_MONTH && span != SPAN_QUARTER) || !score)
		return;
	if (str_eq(s->kind, STR("team")))
		snprintf(unit, sizeof(unit), "company:teams");
	else if (s->unit.ptr)
		snprintf(unit, sizeof(unit), "%.*s", STR_ARG(s->unit));
	else if (!str_eq(s->kind, STR("payee")))
		return;
	buf_printf(out, "score\tboard:%s:%s:%s\t%.*s\t%" PRId64 "\n", figure, unit, name->text,
	           STR_ARG(s->id), score);
}

static void put_figure(const char *family, const struct gen_scope *s, const struct span_name *name,
                       enum gen_figure figure, int64_t value, struct buf *out)
{
	if (value)
		buf_printf(out, "figure\t%s:%.*s:%.*s:%s\t%s\t%" PRId64 "\n", family,
		           STR_ARG(s->kind), STR_ARG(s->id), name->text, names[figure], value);
}

static void put_pay(const struct gen_scope *s, const struct span_name *name, const int64_t *sums,
                    struct buf *out)
{
	const struct {
		const char *name;
		int64_t value;
	} figures[] = { { names[GEN_ACCRUED], sums[GEN_ACCRUED] },
		        { names[GEN_CLAWED_BACK], sums[GEN_CLAWED_BACK] },
		        { "payable", sums[GEN_ACCRUED] - sums[GEN_CLAWED_BACK] } };

	for (size_t i = 0; i < sizeof(figures) / sizeof(figures[0]); i++)
		if (figures[i].value)
			buf_printf(out, "figure\tpay:%.*s:%s\t%s\t%" PRId64 "\n", STR_ARG(s->id),
			           name->text, figures[i].name, figures[i].value);
}

/* sums: of all figures, those of other families are 0. */
static void put_span(const struct gen_scope *s, enum span span, const struct span_name *name,
                     const int64_t *sums, struct buf *out)
{
	static const enum gen_figure ranked[] = { GEN_COLLECTED, GEN_COMMISSION, GEN_VISITS_VALID };

	for (enum gen_figure f = GEN_ORDERS; f < GEN_FIGURES && !s->unit.ptr; f++)
		if (f != GEN_ACCRUED && f != GEN_CLAWED_BACK)
			put_figure(f < GEN_LEADS || f == GEN_SPEND ? "sales"
			           : f < GEN_CONTACTS_ALLOWED      ? "leads"
			                                           : "contacts",
			           s, name, f, sums[f], out);
	if (span == SPAN_MONTH)
		put_pay(s, name, sums, out);
	for (size_t i = 0; i < sizeof(ranked) / sizeof(ranked[0]); i++)
		put_score(s, span, name, names[ranked[i]], sums[ranked[i]], out);
}

static void put_days(const struct gen_books *b, const struct gen_scope *s, enum gen_family family,
                     enum span span, struct buf *out)
{
	const int64_t *day_at = s->days[family];
	int64_t sums[GEN_FIGURES] = { 0 };

	for (unsigned day = 0; day < b->days; day++, day_at += width(family)) {
		struct span_name name = span_of(span, b->first_day + (int32_t)day);
		struct span_name next = span_of(span, b->first_day + (int32_t)day + 1);

		for (unsigned f = 0; f < width(family); f++)
			sums[firsts[family] + f] += day_at[f];
		if (day + 1 < b->days && strcmp(name.text, next.text) == 0)
			continue;
		put_span(s, span, &name, sums, out);
		memset(sums, 0, sizeof(sums));
	}
}

void gen_books_write(const struct gen_books *b, enum gen_family family, struct buf *out)
{
	const struct gen_notes *notes = family == GEN_OF_ORDERS  ? &b->orders
	                                : family == GEN_OF_LEADS ? &b->leads
	                                                         : &b->campaigns;

	for (unsigned i = 0; i < b->count; i++)
		for (enum span span = SPAN_DAY; span < SPANS && b->scopes[i].days[family]; span++)
			put_days(b, &b->scopes[i], family, span, out);
	buf_put(out, buf_str(&notes->lines));
	buf_printf(out, "repeated\t%" PRIu64 "\n", notes->repeated);
}
