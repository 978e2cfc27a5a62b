/* SPDX-License-Identifier: Apache-2.0 */
#include "services/office/import/mapping/mapping.h"

#include <strings.h>

#include "common/base/hash.h"
#include "services/lib/text/decimal.h"

#define LAST_FORMAT 9

#define FIELD_INFO(symbol, name, type) { name, VALUE_##type },
const struct import_field_info import_fields[FLD_COUNT] = { IMPORT_FIELDS(FIELD_INFO) };

#define SALE_FIELDS                                                                              \
	"time|payee_id|customer_key|customer_hash|channel_id|partner_id|campaign_id|project_id|" \
	"segment_id|coupon_id|discount_amount|overlays|credited_order_id|attributes.NAME|"       \
	"amount|currency|exchange_rate|tax_amount|shipping_amount|remainder_product|"            \
	"cancelled_at|credit_kind|share|lead_id|area_id|buyer_region_id|stock_location_id"

static const struct {
	const char *name, *required, *optional;
} section_kinds[SECTION_KINDS] = {
	{ "orders", "order_id",
	  SALE_FIELDS "|pay_by|paid_at|paid_amount|refunded|refunded_at|delivered_at|deliver_by"
	              "|followed_up_at|signed_at|unpaid_amount" },
	{ "credit_notes", "order_id", SALE_FIELDS },
	{ "lines", "order_id|product_id",
	  "quantity|unit_price|amount|discount_rate|discount_amount|category_id|cost|unit_cost"
	  "|tax_amount|tax_rate|gross_amount|returned_quantity|payee_id|kind|list_price" },
	{ "payments", "payment_id|time|amount", "order_id|customer_key|customer_hash|currency" },
	{ "refunds", "refund_id|order_id|time|amount", "payment_id|currency" },
	{ "credits", "credit_id|order_id|time",
	  "amount|tax_amount|shipping_amount|currency|credit_kind" },
	{ "credit_lines", "credit_id|product_id|amount", "tax_amount|returned_quantity" },
	{ "deals", "opportunity_id|time|payee_id",
	  "customer_key|customer_hash|amount|currency|stage|won_stages|lost_stages|closed_at"
	  "|segment_id|probability|expected_close|lead_id|campaign_id" },
	{ "costs", "cost_id|time|amount",
	  "currency|kind|campaign_id|channel_id|partner_id|project_id|unit_id|impressions|clicks"
	  "|signups|coupons_issued|coupon_id|ends" },
	{ "activities", "activity_id|activity|payee_id|time",
	  "quantity|channel_id|project_id|product_id" },
	{ "visits", "time",
	  "visit_id|customer_key|customer_hash|payee_id|consultant_id|channel_id|partner_id"
	  "|project_id|product_id|lead_id" },
	{ "leads", "lead_id|time",
	  "customer_key|customer_hash|payee_id|channel_id|partner_id|campaign_id|project_id"
	  "|segment_id|region_id|stage|qualified_stages|contacted_stages|lost_stages" },
	{ "kpis", "kpi_id|period|value", "scope|product_id" },
	{ "campaigns", "campaign_id|channels|starts|ends",
	  "name|category|approval|control_rate|attribution_days|capacity|budget|currency" },
	{ "experiments", "campaign_id|group|time",
	  "customer_key|customer_hash|control_groups|attribution_days" },
	{ "opt_outs", "", "customer_key|customer_hash|channel_id|time" },
	{ "people", "payee_id", "name|team_id|region_id|level|rating|valid_from|last_day" },
	{ "products", "product_id", "name|category_id|unit_cost|valid_from" },
	{ "lookup", "key|value", "" },
};

/* The first field of each pair has no effect without the second. */
static const enum import_field dependencies[][2] = {
	{ FLD_PAID_AMOUNT, FLD_PAID_AT },   { FLD_REFUNDED_AT, FLD_REFUNDED },
	{ FLD_CLOSED_AT, FLD_STAGE },       { FLD_REGION_ID, FLD_TEAM_ID },
	{ FLD_UNPAID_AMOUNT, FLD_PAID_AT }, { FLD_TAX_RATE, FLD_GROSS_AMOUNT },
	{ FLD_SHARE, FLD_PAYEE_ID },
};

static const struct {
	const char *name, *values;
} policies[IMPORT_POLICIES] = {
	[POLICY_CONFLICTS] = { "conflicts", "stop|keep|overwrite" },
	[POLICY_MISSING] = { "missing", "warn|keep|void|stop-excluded|void-all" },
	[POLICY_EXPORTS] = { "exports", "unknown|complete|partial" },
	[POLICY_ORDER_DATE] = { "order_date", "one-month|earliest" },
	[POLICY_QUANTITIES] = { "quantities", "unknown|sold|stock" },
	[POLICY_PRICES] = { "prices", "unknown|net" },
	[POLICY_TOTAL_ROWS] = { "total_rows", "check|ignore" },
	[POLICY_SHIPPING] = { "shipping", "net|like-lines" },
	[POLICY_DOUBTS] = { "doubts", "warn|stop" },
	[POLICY_REPEATED] = { "repeated", "line|order|total" },
	[POLICY_OLD_LEADS] = { "old_leads", "warn|history|live" },
	[POLICY_REMAINDER] = { "remainder", "revenue|surcharge" },
};

static const char *const number_lists[NUMBER_LISTS] = { "credit_numbers", "sale_numbers",
	                                                "reversal_numbers", "unrelated_numbers" };

/* A phrase that ends in a space is followed by values. The first matching phrase applies. */
static const struct {
	const char *phrase;
	enum filter_test test;
	bool negated;
} filter_phrases[] = {
	{ "is empty", FILTER_EMPTY, false },
	{ "is not empty", FILTER_EMPTY, true },
	{ "is positive", FILTER_POSITIVE, false },
	{ "is not positive", FILTER_POSITIVE, true },
	{ "is negative", FILTER_NEGATIVE, false },
	{ "is not negative", FILTER_NEGATIVE, true },
	{ "is not ", FILTER_EQUALS, true },
	{ "is ", FILTER_EQUALS, false },
	{ "starts with ", FILTER_PREFIX, false },
	{ "does not start with ", FILTER_PREFIX, true },
	{ "contains ", FILTER_CONTAINS, false },
	{ "does not contain ", FILTER_CONTAINS, true },
	{ "matches ", FILTER_PATTERN, false },
	{ "does not match ", FILTER_PATTERN, true },
	{ "has an amount", FILTER_AMOUNT, false },
	{ "has no amount", FILTER_AMOUNT, true },
	{ "has the digest ", FILTER_DIGEST, false },
};

enum import_field import_field_find(struct str name)
{
	enum import_field field = 0;

	while (field < FLD_COUNT && !str_eq_c(name, import_fields[field].name))
		field++;
	return field;
}

enum section_kind section_kind_find(struct str name)
{
	enum section_kind kind = 0;

	while (kind < SECTION_KINDS && !str_eq_c(name, section_kinds[kind].name))
		kind++;
	return kind;
}

struct str section_line(const struct section *section, enum import_field field, struct arena *arena)
{
	struct buf line = { .arena = arena };

	buf_printf(&line, "%s = ", import_fields[field].name);
	for (const struct template_part *part = section->fields[field]; part; part = part->next)
		if (part->lookup)
			buf_printf(&line, "{%.*s -> %.*s}", STR_ARG(part->text),
			           STR_ARG(part->lookup->lookup_name));
		else
			buf_printf(&line, part->is_placeholder ? "{%.*s}" : "%.*s",
			           STR_ARG(part->text));
	return arena_printf(arena, "%.*s", STR_ARG(buf_str(&line)));
}

static bool cost_id_contains(const struct section *section, enum import_field field)
{
	for (const struct template_part *part = section->fields[FLD_COST_ID];
	     part && section->fields[field]; part = part->next)
		if (part->is_placeholder && str_eq(part->text, section->fields[field]->text))
			return true;
	return false;
}

bool section_derives_cost_ids(const struct section *section)
{
	return cost_id_contains(section, FLD_TIME);
}

bool section_is_advertising(const struct section *section)
{
	return cost_id_contains(section, FLD_CAMPAIGN_ID) &&
	       (section->fields[FLD_IMPRESSIONS] || section->fields[FLD_CLICKS]);
}

bool section_always_assumes(const struct section *section, const struct filter *filter)
{
	for (const struct filter *above = section->filters; above < filter; above++)
		if (!above->expected)
			return false;
	return filter->test == FILTER_HAS_COLUMN;
}

static struct str trim(struct str text)
{
	while (text.len && strchr(" \t\r", text.ptr[0]))
		text = str_from(text, 1);
	while (text.len && strchr(" \t\r", text.ptr[text.len - 1]))
		text.len--;
	return text;
}

struct str list_next(struct str *rest, char separator)
{
	return trim(str_split(rest, separator));
}

bool list_matches(struct str list, struct str text, bool as_prefix)
{
	/* Every cell is compared with the `empty` list, and most differ in their first character. */
	if (!list.len || !text.len ||
	    (!memchr(list.ptr, text.ptr[0], list.len) &&
	     !memchr(list.ptr, text.ptr[0] ^ ('a' - 'A'), list.len)))
		return false;
	FOR_EACH_LISTED (item, list, '|')
		if (item.len && (as_prefix ? item.len <= text.len : item.len == text.len) &&
		    strncasecmp(item.ptr, text.ptr, item.len) == 0)
			return true;
	return false;
}

bool list_occurs_in(struct str list, struct str text)
{
	for (; text.len; text = str_from(text, 1))
		if (list_matches(list, text, true))
			return true;
	return false;
}

/* ---- templates and filters ---- */

static const struct section *find_lookup(const struct mapping *mapping, struct str name)
{
	for (unsigned i = 0; name.len && i + 1 < mapping->section_count; i++)
		if (str_eq(mapping->sections[i].lookup_name, name))
			return &mapping->sections[i];
	return NULL;
}

static struct rc parse_placeholder(struct mapping *mapping, struct template_part *part,
                                   struct arena *arena)
{
	size_t arrow = str_find(part->text, '>');
	unsigned count = 0;

	if (arrow > 0 && arrow < part->text.len && part->text.ptr[arrow - 1] == '-') {
		struct str name = trim(str_from(part->text, arrow + 1));

		part->lookup = find_lookup(mapping, name);
		if (!part->lookup)
			return rc_fail(RC_DATA, "define [lookup %.*s] above this section",
			               STR_ARG(name));
		part->text = trim(str_of(part->text.ptr, arrow - 1));
	}
	part->optional = str_ends(part->text, STR("|"));
	part->text.len -= part->optional;
	for (struct str rest = part->text; rest.ptr;)
		if (!list_next(&rest, '|').len || ++count > MAPPING_MAX_FALLBACKS)
			return rc_fail(RC_DATA, "braces must contain 1 to %d column headings",
			               MAPPING_MAX_FALLBACKS);
	part->number = mapping->placeholder_count;
	ARENA_APPEND_N(arena, mapping->placeholders, mapping->placeholder_count,
	               mapping->placeholder_capacity, part->text);
	return OK;
}

static struct rc parse_template(struct mapping *mapping, struct str text, struct arena *arena,
                                struct template_part **out)
{
	while (text.len) {
		struct template_part *part = arena_zalloc(arena, sizeof(*part));

		*out = part;
		out = &part->next;
		part->is_placeholder = str_find(text, '{') == 0;
		if (!part->is_placeholder) {
			part->text = str_of(text.ptr, str_find(text, '{'));
			text = str_from(text, part->text.len);
			if (str_find(part->text, '}') < part->text.len)
				return rc_fail(RC_DATA, "an opening { is missing");
			if (str_starts(trim(part->text), STR("# ")))
				return rc_fail(RC_DATA, "put the comment on a line of its own");
			continue;
		}
		part->text = trim(str_from(str_split(&text, '}'), 1));
		if (!text.ptr)
			return rc_fail(RC_DATA, "a closing } is missing");
		TRY(parse_placeholder(mapping, part, arena));
	}
	return OK;
}

static struct rc parse_assumption(struct mapping *mapping, struct section *section, struct str text,
                                  struct arena *arena)
{
	size_t start = str_find(text, '{');
	struct str words = str_of(text.ptr, start), link = STR(" if there is no ");
	struct filter filter = { .test = FILTER_HAS_COLUMN, .expected = true };

	TRY(parse_template(mapping, str_from(text, start), arena, &filter.subject));
	if (!filter.subject || filter.subject->next || !str_ends(words, link))
		return rc_fail(
			RC_DATA,
			"write an assumption such as \"prices exclude tax if there is no {Tax}\"");
	filter.subject->optional = true;
	filter.advice = str_of(words.ptr, words.len - link.len);
	section->filters[section->filter_count++] = filter;
	return OK;
}

static struct rc parse_filter(struct mapping *mapping, struct section *section, struct str text,
                              bool expected, struct arena *arena)
{
	size_t end = str_find(text, '}') + 1;
	struct str condition = trim(str_from(text, end));

	for (size_t i = 0; i < ARRAY_LENGTH(filter_phrases); i++) {
		struct str phrase = str_from_c(filter_phrases[i].phrase);
		struct filter *filter = &section->filters[section->filter_count];

		if (str_ends(phrase, STR(" ")) ? !str_starts(condition, phrase)
		                               : !str_eq(condition, phrase))
			continue;
		*filter = (struct filter){ .test = filter_phrases[i].test,
			                   .negated = filter_phrases[i].negated,
			                   .expected = expected,
			                   .values = str_from(condition, phrase.len) };
		section->filter_count++;
		return parse_template(mapping, str_of(text.ptr, end), arena, &filter->subject);
	}
	return rc_fail(RC_DATA, "write a condition such as \"{Status} is paid|shipped\", "
	                        "\"{ID} starts with C\" or \"{Amount} is positive\"");
}

/* Parses a `where`, `expect`, `assume` or `known` line. */
static struct rc parse_condition(struct mapping *mapping, struct section *section, struct str key,
                                 struct str text, struct arena *arena)
{
	struct filter *filter = &section->filters[section->filter_count];

	if (section->filter_count == MAPPING_MAX_FILTERS)
		return rc_fail(RC_DATA, "a section can have at most %d where lines",
		               MAPPING_MAX_FILTERS);
	if (str_eq_c(key, "assume"))
		return parse_assumption(mapping, section, text, arena);
	TRY(parse_filter(mapping, section, text, !str_eq_c(key, "where"), arena));
	if (!str_eq_c(key, "known"))
		return OK;
	if (filter->test != FILTER_EQUALS || filter->negated)
		return rc_fail(RC_DATA,
		               "write the known values as in \"{Status} is paid|shipped\"");
	filter->test = FILTER_KNOWN;
	return OK;
}

struct str value_digest(struct str text, struct arena *arena)
{
	return arena_printf(arena, "~%06x", (unsigned)hash64(text) & 0xffffff);
}

bool value_is_known(struct str list, struct str text, struct arena *arena)
{
	return list_matches(list, text, false) ||
	       list_matches(list, value_digest(text, arena), false);
}

struct str cell_digest(struct str text, struct arena *arena)
{
	return arena_printf(arena, "%016llx", (unsigned long long)hash64(text));
}

/* ---- lines ---- */

static struct rc parse_title(struct mapping *mapping, struct str line)
{
	struct str rest = trim(str_of(line.ptr + 1, line.len - 2)), name = list_next(&rest, ' ');
	enum section_kind kind = section_kind_find(name);

	if (kind == SECTION_KINDS || (kind == SECTION_LOOKUP) != (rest.len > 0))
		return rc_fail(
			RC_DATA,
			"unknown section %.*s: use orders, credit_notes, lines, payments, "
			"refunds, credits, credit_lines, deals, costs, activities, kpis, "
			"visits, leads, campaigns, experiments, opt_outs, people, products or "
			"lookup NAME",
			STR_ARG(line));
	if (mapping->section_count == MAPPING_MAX_SECTIONS)
		return rc_fail(RC_DATA, "a mapping can have at most %d sections",
		               MAPPING_MAX_SECTIONS);
	mapping->sections[mapping->section_count++] =
		(struct section){ .kind = kind, .title = line, .lookup_name = trim(rest) };
	if (find_lookup(mapping, trim(rest)))
		return rc_fail(RC_DATA, "%.*s is defined twice", STR_ARG(line));
	return OK;
}

static struct rc set_once(struct str *setting, struct str key, struct str value)
{
	if (setting->ptr)
		return rc_fail(RC_DATA, "%.*s is set twice", STR_ARG(key));
	*setting = value;
	return OK;
}

struct rc mapping_set_policy(struct mapping *mapping, enum import_policy policy, struct str value)
{
	int index = str_word_index(str_from_c(policies[policy].values), '|', value);

	if (index < 0)
		return rc_fail(RC_DATA, "%s cannot be \"%.*s\": use %s", policies[policy].name,
		               STR_ARG(value), policies[policy].values);
	mapping->policies[policy] = (unsigned)index;
	mapping->is_stated[policy] = true;
	return OK;
}

bool mapping_tolerates(const struct mapping *mapping, enum import_policy policy)
{
	return mapping->is_lenient && !mapping->is_stated[policy];
}

void mapping_relax(struct mapping *mapping)
{
	mapping->is_lenient = true;
	mapping->policies[POLICY_DOUBTS] = DOUBTS_WARN;
	mapping->policies[POLICY_MISSING] = MISSING_WARN;
	mapping->is_stated[POLICY_MISSING] = false;
}

static struct rc parse_title_condition(struct mapping *mapping, struct str key, struct str value)
{
	struct str phrase = STR(MAPPING_TITLE_CONDITION);

	if (!str_starts(value, phrase))
		return rc_fail(RC_DATA, "move this line into a section, or write \"expect = no "
		                        "title or footer contains TEXT\"");
	return set_once(&mapping->unexpected_titles, key, str_from(value, phrase.len));
}

/* A declared format has no effect. */
static struct rc check_format(struct str value)
{
	int64_t format;

	if (str_to_i64(value, &format) && format >= 1 && format <= LAST_FORMAT)
		return OK;
	return rc_fail(RC_DATA, "format cannot be \"%.*s\": remove the line", STR_ARG(value));
}

static struct rc parse_setting(struct mapping *mapping, struct str key, struct str value)
{
	if (str_eq_c(key, "format"))
		return check_format(value);
	if (str_eq_c(key, "missing") && str_eq_c(value, "void-all"))
		return rc_fail(RC_DATA,
		               "void-all could erase the records that a later export filters out: "
		               "pass --missing void-all for a single import instead");
	for (enum import_policy policy = 0; policy < IMPORT_POLICIES; policy++)
		if (str_eq_c(key, policies[policy].name))
			return mapping_set_policy(mapping, policy, value);
	if (str_eq_c(key, "expect"))
		return parse_title_condition(mapping, key, value);
	if (str_eq_c(key, "otherwise"))
		return mapping->unexpected_titles.len
		               ? set_once(&mapping->title_advice, key, value)
		               : rc_fail(RC_DATA, "an otherwise line must follow an expect line");
	if (str_eq_c(key, "fill_down"))
		return set_once(&mapping->fill_down, key, value);
	if (str_eq_c(key, "group_column"))
		return set_once(&mapping->group_column, key, value);
	if (str_eq_c(key, "dates"))
		return date_order_read(value.ptr, &mapping->dates);
	if (str_eq_c(key, "decimal"))
		return decimal_separator_read(value.ptr, &mapping->decimal_separator);
	if (str_eq_c(key, "source"))
		return set_once(&mapping->source, key, value);
	if (str_eq_c(key, "empty"))
		return set_once(&mapping->empty, key, value);
	if (str_eq_c(key, "timezone"))
		return set_once(&mapping->timezone, key, value);
	if (!str_eq_c(key, "encoding"))
		return rc_fail(
			RC_DATA,
			"unknown setting \"%.*s\": use source, empty, dates, decimal, "
			"timezone, encoding, fill_down, group_column, conflicts, missing, exports, "
			"order_date, quantities, prices, total_rows, shipping, doubts, reviewed, "
			"repeated, old_leads, remainder, not_consent, seller_aliases, "
			"credit_numbers, sale_numbers, reversal_numbers or "
			"unrelated_numbers, or start a section such as [orders]",
			STR_ARG(key));
	mapping->encoding = value.ptr;
	return OK;
}

static struct rc parse_attribute(struct mapping *mapping, struct section *section, struct str name,
                                 struct str value, struct arena *arena)
{
	struct mapped_attribute **link = &section->attributes;

	for (unsigned count = 1; *link; link = &(*link)->next) {
		if (str_eq((*link)->name, name))
			return rc_fail(RC_DATA, "attributes.%.*s is set twice", STR_ARG(name));
		if (++count > MAX_ATTRIBUTE_NAMES)
			return rc_fail(RC_DATA, "a section can have at most %d attributes",
			               MAX_ATTRIBUTE_NAMES);
	}
	*link = arena_zalloc(arena, sizeof(**link));
	(*link)->name = name;
	return parse_template(mapping, value, arena, &(*link)->value);
}

static struct rc parse_advice(struct section *section, struct str key, struct str value)
{
	if (!section->filter_count || !section->filters[section->filter_count - 1].expected)
		return rc_fail(RC_DATA, "an otherwise line must follow an expect line");
	return set_once(&section->filters[section->filter_count - 1].advice, key, value);
}

static struct rc parse_field(struct mapping *mapping, struct str key, struct str value,
                             struct arena *arena)
{
	struct section *section = &mapping->sections[mapping->section_count - 1];
	struct str allowed = arena_printf(arena, "%s|%s", section_kinds[section->kind].required,
	                                  section_kinds[section->kind].optional);
	enum import_field field = import_field_find(key);

	if (str_eq_c(key, "where") || str_eq_c(key, "expect") || str_eq_c(key, "assume") ||
	    str_eq_c(key, "known"))
		return parse_condition(mapping, section, key, value, arena);
	if (str_eq_c(key, "otherwise"))
		return parse_advice(section, key, value);
	if (str_eq_c(key, "file"))
		return set_once(&section->file, key, value);
	if (str_eq_c(key, "sheet"))
		return set_once(&section->sheet, key, value);
	if (section->kind == SECTION_LINES)
		allowed = arena_printf(arena, "%s|shipping_amount", allowed.ptr);
	if (attribute_name(key).ptr && list_matches(allowed, STR("attributes.NAME"), false))
		return parse_attribute(mapping, section, attribute_name(key), value, arena);
	if (field == FLD_COUNT || !list_matches(allowed, key, false))
		return rc_fail(RC_DATA, "%.*s has no field \"%.*s\": use %s",
		               STR_ARG(section->title), STR_ARG(key), allowed.ptr);
	if (section->fields[field])
		return rc_fail(RC_DATA, "%.*s is set twice", STR_ARG(key));
	if (field == FLD_ORDER_ID && str_eq_c(value, "auto"))
		section->generates_id = true;
	else if (field <= FLD_COST_ID && field != FLD_PAYMENT_ID &&
	         str_find(value, '{') == value.len)
		return rc_fail(RC_DATA, "%.*s needs a column: write {%s}", STR_ARG(key), value.ptr);
	return parse_template(mapping, value, arena, &section->fields[field]);
}

/* Returns a setting that can be repeated anywhere in the mapping, or NULL. */
static struct str *find_list(struct mapping *mapping, struct str key)
{
	for (enum number_list list = 0; list < NUMBER_LISTS; list++)
		if (str_eq_c(key, number_lists[list]))
			return &mapping->numbers[list];
	if (str_eq_c(key, "seller_aliases"))
		return &mapping->seller_aliases;
	if (str_eq_c(key, "identified_by"))
		return &mapping->identified_by;
	if (str_eq_c(key, "not_consent"))
		return &mapping->not_consent;
	return str_eq_c(key, "reviewed") ? &mapping->reviewed : NULL;
}

static struct rc parse_line(struct mapping *mapping, struct str line, struct arena *arena)
{
	struct str key, value, *list;

	if (!line.len || line.ptr[0] == '#' || line.ptr[0] == ';')
		return OK;
	if (line.ptr[0] == '[' && str_ends(line, STR("]")))
		return parse_title(mapping, line);
	key = list_next(&line, '=');
	value = arena_printf(arena, "%.*s", STR_ARG(trim(line)));
	if (!value.len)
		return rc_fail(RC_DATA, "expected NAME = VALUE or [SECTION], but found \"%.*s\"",
		               STR_ARG(key));
	if (str_eq_c(key, "unanswered"))
		return rc_fail(RC_DATA, "this mapping is a draft: apply one of the choices above "
		                        "this line, and then delete the line");
	list = find_list(mapping, key);
	if (list) {
		*list = list->len ? arena_printf(arena, "%s|%s", list->ptr, value.ptr) : value;
		return OK;
	}
	return mapping->section_count ? parse_field(mapping, key, value, arena)
	                              : parse_setting(mapping, key, value);
}

static struct rc check_section(const struct section *section)
{
	/* A line's discount is subtracted from its price. An order's is already in its amount. */
	enum import_field price = section->kind == SECTION_LINES ? FLD_UNIT_PRICE : FLD_AMOUNT;
	bool has_price = section->fields[price] ||
	                 (section->fields[FLD_GROSS_AMOUNT] && !section->fields[FLD_AMOUNT]);

	FOR_EACH_LISTED (name, str_from_c(section_kinds[section->kind].required), '|') {
		enum import_field field = import_field_find(name);

		if (field < FLD_COUNT && !section->fields[field])
			return rc_fail(RC_DATA, "%.*s is required", STR_ARG(name));
	}
	for (size_t i = 0; i < ARRAY_LENGTH(dependencies); i++)
		if (section->fields[dependencies[i][0]] && !section->fields[dependencies[i][1]] &&
		    section->kind != SECTION_LEADS)
			return rc_fail(RC_DATA, "%s requires %s",
			               import_fields[dependencies[i][0]].name,
			               import_fields[dependencies[i][1]].name);
	if (section->fields[FLD_GROSS_AMOUNT] &&
	    !section->fields[FLD_TAX_AMOUNT] == !section->fields[FLD_TAX_RATE])
		return rc_fail(RC_DATA,
		               "gross_amount requires tax_amount or tax_rate, but not both");
	if (section->kind == SECTION_VISITS && !section->fields[FLD_VISIT_ID] &&
	    !section->fields[FLD_CUSTOMER_KEY] && !section->fields[FLD_CUSTOMER_HASH])
		return rc_fail(RC_DATA, "visit_id, customer_key or customer_hash is required");
	if (section->kind == SECTION_OPT_OUTS && !section->fields[FLD_CUSTOMER_KEY] &&
	    !section->fields[FLD_CUSTOMER_HASH])
		return rc_fail(RC_DATA, "%s is required", "customer_key");
	for (enum import_field field = FLD_DISCOUNT_RATE; field <= FLD_DISCOUNT_AMOUNT; field++)
		if (section->fields[field] && !has_price)
			return rc_fail(RC_DATA, "%s requires %s", import_fields[field].name,
			               import_fields[price].name);
	return OK;
}

/* A line ends with LF, CRLF or CR. */
static struct str next_line(struct str *rest)
{
	struct str line = str_of(rest->ptr, str_find(*rest, '\n'));

	return list_next(rest, str_find(line, '\r') + 1 < line.len ? '\r' : '\n');
}

struct rc mapping_parse(const char *name, struct str text, struct arena *arena, struct mapping *out)
{
	memset(out, 0, sizeof(*out));
	if (!str_is_utf8(text))
		return rc_fail(RC_DATA, "%s: save the mapping as UTF-8", name);
	text = str_without_prefix(text, STR("\xef\xbb\xbf"));
	out->policies[POLICY_DOUBTS] = DOUBTS_STOP;
	for (unsigned line = 1; text.ptr; line++)
		TRY(rc_within(parse_line(out, next_line(&text), arena), "%s:%u", name, line));
	out->is_lenient = out->policies[POLICY_DOUBTS] == DOUBTS_WARN;
	if (!out->section_count)
		return rc_fail(RC_DATA, "%s: the mapping needs a section such as [orders]", name);
	for (unsigned i = 0; i < out->section_count; i++)
		TRY(rc_within(check_section(&out->sections[i]), "%s: %.*s", name,
		              STR_ARG(out->sections[i].title)));
	return OK;
}

bool is_import_source(struct str source)
{
	return str_eq_c(source, "/import") || str_starts(source, STR("/import/"));
}

struct str import_source(struct str name, struct arena *arena)
{
	return name.len ? arena_printf(arena, "/import/%.*s", STR_ARG(name)) : STR("/import");
}

struct str import_builtin_mapping(struct str name)
{
	const struct embedded_text *mapping = builtin_mappings;

	while (mapping->name && !str_eq_c(name, mapping->name))
		mapping++;
	return str_from_c(mapping->text);
}
