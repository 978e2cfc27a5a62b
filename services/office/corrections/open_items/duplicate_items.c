/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Lists the contracts, visits and activities that still count under a former message key.
 * Different shards own those keys, so the workers cannot notice that a record has moved.
 */
#include "common/base/message_text.h"
#include "services/lib/text/json_text.h"
#include "services/office/corrections/open_items/copied_orders.h"
#include "services/office/corrections/open_items/listed_orders.h"
#include "services/office/corrections/open_items/open_items.h"
#include "services/office/corrections/open_items/sent_copies.h"
#include "services/office/corrections/open_items/visit_items.h"
#include "services/office/pay/used_fields.h"
#include "services/workers.h"

struct duplicate {
	struct item_search *search;
	const struct sent_copies *copies;
	struct open_item item;
};

static void add_order(void *self, const struct order *order)
{
	struct duplicate *d = self;

	open_item_add_order(&d->item, order, d->search->session->memory);
}

/* Deleting only the contract of a copied order would leave the rest of that order counting. */
static struct rc complete_contract_item(struct duplicate *d)
{
	struct session *session = d->search->session;
	struct copied_orders copied;

	TRY(copied_orders_find(session, d->copies->keys, &copied));
	if (copied.message.ptr) {
		d->item.message = copied.message;
		d->item.details = copied.deletions;
	} else {
		struct str advice = message_printf(
			session->memory, "If the whole order was renumbered, send order.voided for "
					 "the former order instead.");

		d->item.message = message_printf(session->memory, "%.*s %.*s",
		                                 STR_ARG(d->item.message), STR_ARG(advice));
	}
	return listed_orders_each(session, d->copies->keys, add_order, d);
}

static struct rc add_visit_payees(struct duplicate *d)
{
	struct session *session = d->search->session;

	d->item.only_informs =
		!paid_event_prefix(&d->search->snapshot->reference, &leads_worker, session->memory);
	FOR_EACH (const struct str, customer_key, d->copies->keys)
		TRY(visit_item_add_payees(session, *customer_key, d->copies->id, &d->item));
	return OK;
}

static struct rc add_activity_payees(struct duplicate *d)
{
	FOR_EACH (const struct str, payee_id, d->copies->keys)
		open_item_add_payee(&d->item, *payee_id, d->search->session->memory);
	return OK;
}

static const struct kind {
	const char *set, *type, *key_field, *id_field;
	struct rc (*complete_item)(struct duplicate *);
} kinds[] = {
	{ "sent:contracts", "contract.signed", "order_id", "milestone_id", complete_contract_item },
	{ "sent:visits", "visit.registered", "customer_key", "visit_id", add_visit_payees },
	{ "sent:activities", "activity.recorded", "payee_id", "activity_id", add_activity_payees },
};

/* Returns the data of the event that deletes one copy. */
static struct str deletion_of(const struct kind *kind, const struct sent_copies *copies,
                              uint32_t index, struct arena *arena)
{
	struct buf text = { .arena = arena };
	struct json j = { .out = &text };

	json_open(&j, '{');
	json_put_str(&j, kind->key_field, copies->keys.items[index]);
	if (copies->names.items[index].len)
		json_put_str(&j, "activity", copies->names.items[index]);
	json_put_str(&j, kind->id_field, copies->id);
	json_put_bool(&j, "deleted", true);
	json_close(&j, '}');
	return buf_str(&text);
}

/* Returns the deletions of all copies, or only of the copies that a newer version supersedes. */
static struct str_list deletions_of(const struct kind *kind, const struct sent_copies *copies,
                                    bool only_outdated, struct arena *arena)
{
	struct str_list deletions = { 0 };

	for (uint32_t i = 0; i < copies->keys.count; i++)
		if (!only_outdated || copies->as_of_ms.items[i] < copies->newest_ms)
			LIST_APPEND(arena, deletions, deletion_of(kind, copies, i, arena));
	return deletions;
}

static struct str describe_outdated(const struct kind *kind, struct str id, struct arena *arena)
{
	return message_printf(
		arena,
		"The record with the %s %.*s has moved, but an outdated copy still counts. Delete "
		"that copy by sending %s with the current time as as_of, and with the data in this "
		"open item's details. If a listed copy is correct, send it again with the current "
		"time as as_of.",
		kind->id_field, STR_ARG(id), kind->type);
}

/* The details offer no deletions, because sending them all would also delete the correct copy. */
static struct str describe_tie(const struct kind *kind, const struct sent_copies *copies,
                               struct arena *arena)
{
	struct buf keys = { .arena = arena };

	FOR_EACH (const struct str, key, copies->keys)
		buf_printf(&keys, "%s%.*s", keys.len ? ", " : "", STR_ARG(*key));
	return message_printf(
		arena,
		"The record with the %s %.*s counts with the same as_of under each %s in this "
		"list: %.*s. Send the correct copy again with the current time as as_of. This open "
		"item then lists the deletions of the other copies.",
		kind->id_field, STR_ARG(copies->id), kind->key_field, STR_ARG(buf_str(&keys)));
}

static struct rc add_duplicate(struct item_search *search, const struct kind *kind,
                               const struct sent_copies *copies)
{
	struct arena *arena = search->session->memory;
	struct duplicate d = { search,
		               copies,
		               { .kind = "record_duplicated", .subject = copies->id } };
	struct str_list outdated = deletions_of(kind, copies, true, arena);

	if (!outdated.count && copies->keys.count < 2)
		return OK;
	d.item.key = sent_copies_item_key(
		copies->id, outdated.count ? outdated : deletions_of(kind, copies, false, arena),
		arena);
	d.item.details = outdated;
	d.item.message = outdated.count ? describe_outdated(kind, copies->id, arena)
	                                : describe_tie(kind, copies, arena);
	TRY(kind->complete_item(&d));
	open_item_add(search, d.item);
	return OK;
}

static struct rc find(struct item_search *search)
{
	FOR_EACH_N (const struct kind, kind, kinds, ARRAY_LENGTH(kinds)) {
		struct id_map repeated;

		TRY(sent_copies_find(search->session, str_from_c(kind->set), &repeated));
		FOR_EACH_IN_MAP (const struct sent_copies, copies, repeated)
			TRY(add_duplicate(search, kind, copies));
	}
	return OK;
}

const struct item_provider duplicate_items = { .find = find };
