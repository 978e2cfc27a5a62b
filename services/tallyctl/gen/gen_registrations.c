/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Generates the deal registrations of `tallyctl gen --leads`. The rules are implemented again here,
 * so that a bug in the worker does not also appear in the expected results.
 *
 * Source of the rules: docs/reference/rules/leads.md, "Deal registrations".
 */

#include "common/base/timestamp.h"
#include "services/tallyctl/gen/gen_leads.h"

#define DEALER (GEN_CHANNELS - 1) /* the channel of partners */
#define EASTERN 0                 /* this partner may register in one region only */

struct registrations {
	struct gen_customer *customer;
	int holder;       /* the partner who has the protection, or NOBODY */
	const char *held; /* the holder's registration ID */
	unsigned rulings; /* the number of decisions on it */
	bool extended, own_customer;
};

static void expect_decision(const struct registrations *c, const char *id, unsigned number,
                            const char *ruling, const char *reason)
{
	gen_customer_expect(c->customer, "ruling",
	                    TEXT(c->customer, "%s\t%u\t%s\t%s", id, number, ruling, reason));
}

static const char *refusal_reason(const struct registrations *c, int partner, const char *region)
{
	if (partner == EASTERN && strcmp(region, "east") != 0)
		return "territory";
	if (c->holder == partner)
		return "duplicate";
	if (c->holder != NOBODY)
		return "protected";
	return c->own_customer ? "own_customer" : NULL;
}

static void submit(struct registrations *c, int partner, const char *region, int64_t at_ms)
{
	struct gen_customer *customer = c->customer;
	const struct gen_company *company = customer->g->company;
	struct gen_scope_set scope_set = { { company->all, company->partners[partner] }, 2 };
	const char *reason = refusal_reason(c, partner, region), *id;

	if (gen_is_over(customer->g, at_ms))
		return;
	id = TEXT(customer, "%s-r%u", customer->key, ++customer->registrations).ptr;
	gen_customer_send(customer, "registration.submitted", at_ms,
	                  TEXT(customer,
	                       "\"registration_id\":\"%s\",\"partner_id\":\"%s\","
	                       "\"category\":\"home\",\"region_id\":\"%s\"",
	                       id, gen_partners[partner].id, region));
	gen_customer_count(customer, &scope_set, NOBODY, at_ms, GEN_REGISTRATIONS, 1);
	expect_decision(c, id, 1, reason ? "refused" : "granted", reason ? reason : "-");
	if (reason) {
		gen_expect_item(customer, "registrations", id, "refused");
		return;
	}
	gen_customer_count(customer, &scope_set, NOBODY, at_ms, GEN_REGISTRATIONS_GRANTED, 1);
	c->holder = partner;
	c->held = id;
	c->rulings = 1;
	c->extended = false;
}

static void extend(struct registrations *c, int64_t at_ms)
{
	if (c->holder == NOBODY || gen_is_over(c->customer->g, at_ms))
		return;
	gen_customer_send(c->customer, "registration.extended", at_ms,
	                  TEXT(c->customer, "\"registration_id\":\"%s\"", c->held));
	expect_decision(c, c->held, ++c->rulings, c->extended ? "refused" : "extended",
	                c->extended ? "no_extension" : "-");
	c->extended = true;
}

static void expect_final_state(struct registrations *c, const char *state)
{
	if (c->holder != NOBODY)
		gen_expect_item(c->customer, "registrations", c->held, state);
	c->holder = NOBODY;
}

static void void_registration(struct registrations *c, int64_t at_ms)
{
	if (c->holder == NOBODY || gen_is_over(c->customer->g, at_ms))
		return;
	gen_customer_send(
		c->customer, "registration.voided", at_ms,
		TEXT(c->customer, "\"registration_id\":\"%s\",\"reason\":\"agreed\"", c->held));
	expect_decision(c, c->held, ++c->rulings, "void", "-");
	expect_final_state(c, "void");
}

/* A visit through another partner than the holder must raise an alert. */
static void visit(const struct registrations *c, int partner, int64_t at_ms)
{
	struct gen_customer *customer = c->customer;
	const struct gen_company *company = customer->g->company;
	struct gen_scope_set scope_set = {
		{ company->all, company->channels[DEALER], company->partners[partner] }, 3
	};
	const char *id = TEXT(customer, "%s-v%u", customer->key, ++customer->visits).ptr;

	if (gen_is_over(customer->g, at_ms))
		return;
	gen_customer_send(customer, "visit.registered", at_ms,
	                  TEXT(customer,
	                       "\"visit_id\":\"%s\",\"channel_id\":\"%s\",\"partner_id\":\"%s\"",
	                       id, gen_channels[DEALER].id, gen_partners[partner].id));
	gen_customer_count(customer, &scope_set, NOBODY, at_ms, GEN_VISITS_REGISTERED, 1);
	gen_expect_item(customer, "visits", id, "registered");
	if (c->holder != NOBODY && c->holder != partner)
		gen_customer_expect(customer, "alert", TEXT(customer, "claim_conflict/%s", id));
}

void gen_registrations(struct gen_customer *customer, int64_t at_ms)
{
	struct draw *draw = customer->g->draw;
	struct registrations c = { .customer = customer, .holder = NOBODY };
	int first = (int)draw_below(draw, GEN_PARTNERS), other = (first + 1) % GEN_PARTNERS;
	const char *region = gen_regions[draw_below(draw, GEN_REGIONS)].id;

	submit(&c, first, region, at_ms);
	if (draw_chance(draw, 400))
		submit(&c, other, region, at_ms + MS_PER_SECOND);
	if (draw_chance(draw, 100))
		submit(&c, first, region, at_ms + MS_PER_HOUR);
	if (draw_chance(draw, 300))
		extend(&c, at_ms + 2 * MS_PER_DAY);
	if (draw_chance(draw, 100))
		extend(&c, at_ms + 3 * MS_PER_DAY);
	if (draw_chance(draw, 500))
		visit(&c, draw_chance(draw, 800) ? first : other, at_ms + 4 * MS_PER_DAY);
	if (draw_chance(draw, 150)) {
		void_registration(&c, at_ms + 5 * MS_PER_DAY);
		submit(&c, other, region, at_ms + 6 * MS_PER_DAY);
	}
	expect_final_state(&c, "protected");
}

void gen_own_customer_registration(struct gen_customer *customer, int64_t at_ms)
{
	struct registrations c = { .customer = customer, .holder = NOBODY, .own_customer = true };

	submit(&c, 1, "south", at_ms);
}
