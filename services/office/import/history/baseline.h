/* SPDX-License-Identifier: Apache-2.0 */
/* The state of the history stage: where the records are stored, and what each source has sent
 * for them. The files are compared with this baseline. Everything lives in the context's arenas. */
#ifndef TALLY_IMPORT_BASELINE_H
#define TALLY_IMPORT_BASELINE_H

#include "services/office/import/history/coverage.h"
#include "services/office/import/history/order_facts.h"
#include "services/office/import/history/order_log.h"
#include "services/office/import/model/result.h"
#include "services/office/integrity/input_history.h"

struct past_transfer {
	struct past_transfer *earlier;
	struct logged_transfer logged;
	/* These are sources of events. The second is NULL while the transfer counts. */
	const char *sender, *remover;
	int64_t imported_ms; /* The start of the import that sent the transfer, or 0. */
};

/* The numbers that one import recorded for an order. See document_numbers.h. */
struct recorded_numbers {
	const struct recorded_numbers *earlier;
	int64_t import_ms;
	struct str digests;
};

struct order_history {
	int64_t created_id; /* The identity of the event that created the order, or 0. */
	const char *creator, *corrector, *voider; /* These are sources of events, or NULL. */
	/* The facts that this source has set, and those that another source set last. */
	uint32_t sent, corrected;
	uint32_t sent_digests[ORDER_FACTS];
	struct past_transfer *transfers;        /* The latest is first. */
	const struct recorded_numbers *numbers; /* The latest is first. */
	int64_t last_import_ms; /* The start of this source's last import that changed the order. */
	bool predates_numbers;  /* A release that recorded no numbers created the order. */
	/* Whether the order is older than the files, and the day of its last payment before them. */
	bool predates_files;
	int32_t paid_day;
	/* The latest import that corrected the order, and a copy of the history before it. */
	int64_t import_ms;
	struct order_history *before_import;
};

struct moved_transfer {
	struct moved_transfer *next;
	enum transfer_kind kind;
	struct str name;
};

struct past_event {
	struct past_event *next;
	struct event event;
	bool in_import;
};

struct undo_state {
	bool created; /* The import created the order, so its events are not needed. */
	bool reached, undone;
	const char *later_source; /* This source has sent an event since the import. */
	struct past_event *first, *last;
};

struct order_baseline {
	struct order_history *history;    /* This is set for stored orders. */
	const struct past_export *origin; /* This source's import that created it, or NULL. */
	struct moved_transfer *moved_away;
	struct undo_state *undo;
	const struct import_missing *unreported; /* The files are an update that lacks the order. */
	/* The identities of the stored order's events that have not been found in the log. */
	int64_t *unseen_events;
	uint32_t unseen_count;
	int32_t paid_day;   /* The day of the order's last payment in the files, or 0. */
	bool is_created;    /* The stored document has more than held events. */
	bool missing;       /* See missing.h. */
	bool is_reexported; /* The files repeat most of the import that sent the missing order. */
	bool is_of_other_branch; /* The files were not meant to contain the missing order. */
};

struct destination {
	struct fleet
		consumer_group; /* Its worker is NULL if the import has no records of the kind. */
	/* The check reads the whole topic, so it runs only if a stored record requires it. */
	bool needs_history_check;
	enum input_history history;
};

/* The missing records whose IDs an earlier import derived differently. */
struct renamed_records {
	unsigned count;
	struct str example, cause;
};

/* Whether the files export stored orders again. See document_numbers.h. */
struct repetition_evidence {
	/* The source's orders that the files have, and those that they lack within their dates. */
	unsigned repeated, lacking;
	bool was_confirmed,
		is_confirmed; /* See IMPORT_REPEATS_HEADER. The check sets the second. */
};

struct baseline {
	struct import_context *context;
	struct import_input *input;
	struct destination destinations[RECORD_LAST_STORED + 1];
	struct side_table orders;
	struct id_map histories[RECORD_LAST_STORED + 1]; /* See record_history.h. */
	struct day_range order_days;                     /* The dates of the orders in the files. */
	struct day_range row_days; /* This also includes their payments, refunds and credits. */
	bool has_new_orders, restores_orders; /* The check sets the second. */
	struct coverage coverage;
	const struct import_run *undone; /* The import that is being reversed, or NULL. */
	int64_t undone_sent_ms;  /* The broker's time of its first event in `orders`, or 0. */
	struct str files_digest; /* This is absent for an undo or a void. */
	int64_t repeated_ms; /* The start of the source's last import of the same files, or 0. */
	int64_t newer_ms; /* The start of its first import that baseline_is_older() accepts, or 0. */
	struct repetition_evidence repetition;
	/* See missing.h. */
	struct id_map similar_orders;
	struct import_missing *missing;
	unsigned missing_count;
	bool is_update;          /* See update_files.h. */
	struct misread *misread; /* This is NULL unless misread_dates() is true. */
	struct duplicates *duplicates;
	bool has_new_layout, confirms_replacements; /* See check/order_replacements.h. */
	/* See identity.h. */
	struct identity *identity;
	struct renamed_records renamed_sales, renamed_others;
	bool trusts_unrecorded_ids; /* A person has reviewed the source since those imports. */
	bool overrides_keep; /* Missing records are sought although the mapping keeps them. */
};

struct baseline baseline_of(struct import_input *);
struct order_baseline *baseline_order(struct baseline *, const struct import_record *);
/* Sets `history` in the destination, if the check is needed. Kafka errors are returned. */
struct rc baseline_check_history(struct baseline *, enum record_kind);
/* Returns the kinds of sections that read the files, as bits. */
unsigned baseline_sections(const struct baseline *);
#define SALE_SECTIONS (1U << SECTION_ORDERS | 1U << SECTION_CREDIT_NOTES)
#define ORDER_SECTIONS \
	(SALE_SECTIONS | 1U << SECTION_PAYMENTS | 1U << SECTION_REFUNDS | 1U << SECTION_CREDITS)
/* Returns true if files for any of these sections cover a stated period with headings alone. */
bool baseline_is_empty_period(const struct baseline *, unsigned sections);
/* Returns true if the files look like an earlier export than the one from which the event was
 * imported: they share much of its period, but end sooner. */
bool baseline_is_older(const struct baseline *, const struct message *);
/* Sets `repeated_ms` if the event was imported from the same files, and `newer_ms`. */
void baseline_note_files(struct baseline *, const struct message *, const struct event *);
/* Returns true if the request states that its rows correct or repeat the stored orders. */
bool baseline_confirms_repetition(const struct baseline *);
/* Returns true for the source of this import. */
bool is_own_source(const struct import_input *, const char *source);

#endif
