/* SPDX-License-Identifier: Apache-2.0 */
/*
 * /api/v1/contacts: a customer's allowed and suppressed contacts, and the lists that the customer
 * is on. The caller must know the customer key, and the response does not repeat it.
 */
#include "services/dashboard/base/document.h"
#include "services/dashboard/views/view.h"

/* Copies one list of the document, adding the names of channels and campaigns. */
static void put_list(struct view *v, yyjson_val *history, const char *name)
{
	json_put_open(&v->json, name, '[');
	FOR_EACH_ELEMENT (row, yyjson_obj_get(history, name)) {
		json_open(&v->json, '{');
		view_put_members_except(v, row, "");
		view_called(v, "channel_name", STR("channel"), json_text_at(row, "channel_id"));
		view_called(v, "campaign_name", STR("campaign"), json_text_at(row, "campaign_id"));
		json_close(&v->json, '}');
	}
	json_close(&v->json, ']');
}

struct rc view_contacts(struct view *v)
{
	const struct str *text = query_text(v->query, KEY(KEY_HISTORY, v->route->id));
	yyjson_val *history;

	TRY(query_run(v->query));
	history = document_parse(*text, v->arena);
	put_list(v, history, "contacts");
	put_list(v, history, "lists");
	return OK;
}
