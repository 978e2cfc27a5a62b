/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Generates the leads, deal registrations, visits, opportunities and complaints of `tallyctl gen
 * --leads`, with their expected results and some invalid events.
 *
 * The events follow docs/reference/rules/leads.md. They are assumed to arrive within minutes,
 * whatever their event times, so no registration or deadline expires. The expected results omit
 * everything that depends on arrival times.
 *
 * All arguments are borrowed, and nothing fails.
 */
#ifndef TALLY_TALLYCTL_GEN_LEADS_H
#define TALLY_TALLYCTL_GEN_LEADS_H

#include "services/tallyctl/gen/gen_orders.h"

#define NOBODY (-1)

/* The scopes of an event other than its payee and organizational units. */
struct gen_scope_set {
	unsigned scopes[GEN_WIDE_MOST], count;
};

struct gen_customer {
	struct gen *g;
	const char *key;
	unsigned visits, registrations; /* the numbers generated so far */
	/* The remaining fields describe the customer's lead. */
	const char *lead_id, *state;
	const char *created_id; /* the ID of lead.created; `created` is its data */
	struct str created;
	struct gen_scope_set scope_set;
	unsigned channel, day;
	enum gen_figure reached;
	int owner; /* the index of a person, or NOBODY */
	int first_owner;
	int64_t first_assigned_ms;
};

/* Generates all events of a customer who first appears at at_ms. */
void gen_customer_live(struct gen *, unsigned number, int64_t at_ms);
/* Records the expected number of assignments, per queue and in total. */
void gen_turns_note(struct gen *);

/* Formats a string that is valid until the next customer is generated. */
#define TEXT(c, ...) arena_printf(&(c)->g->leads->scratch, __VA_ARGS__)
/* Sends an event. `data` is the JSON fields that follow customer_key. */
void gen_customer_send(struct gen_customer *, const char *type, int64_t at_ms, struct str data);
/* Adds to the expected aggregates of the scopes, and of the person and their units on that day. */
void gen_customer_count(struct gen_customer *, const struct gen_scope_set *, int person,
                        int64_t at_ms, enum gen_figure, int64_t value);
/* Appends a tab-separated line to the expected results. */
void gen_customer_expect(struct gen_customer *, const char *kind, struct str rest);
void gen_expect_item(struct gen_customer *, const char *list, const char *id, const char *state);

/* Generates competing registrations of the customer, and possibly a partner's visit. */
void gen_registrations(struct gen_customer *, int64_t at_ms);
/* Generates a registration that is refused because the customer is the company's own. */
void gen_own_customer_registration(struct gen_customer *, int64_t at_ms);
/* Generates invalid events for the customer's lead, at the configured rate. */
void gen_lead_faults(struct gen_customer *, int64_t at_ms);

#endif
