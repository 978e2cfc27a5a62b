/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Reads `orders` and the other input topics, which record what each source has sent.
 *
 * Every imported event has a header with the start time of its import. Kafka errors are returned.
 */
#ifndef TALLY_IMPORT_ORDER_LOG_H
#define TALLY_IMPORT_ORDER_LOG_H

#include "services/lib/session/session.h"
#include "services/office/import/mapping/mapping.h"
#include "services/office/import/model/context.h"
#include "services/office/import/model/day_range.h"

/* The value is "<started_ms> <kind> <first file>", where the kind is one of the two below. If the
 * import changed reference data, the kind is the offset of that publication's end record. */
#define IMPORT_HEADER "tallyworks-import"
#define RUN_EVENTS "events"
#define RUN_UNDO "undo" /* The time is that of the import that was undone. */
/* The value is "<first> <last>", the dates of the files' rows in days since 1970. */
#define IMPORT_DAYS_HEADER "tallyworks-days"
/* The value is "<digest of the files> <their kinds of sections, as bits>". Releases up to 0.9.0
 * did not write this header. */
#define IMPORT_FILES_HEADER "tallyworks-files"
/* This header shows that the user has confirmed, in this import or an earlier one, that the
 * source repeats orders whose invoice numbers are not recorded. */
#define IMPORT_REPEATS_HEADER "tallyworks-repeats"
#define IMPORT_TRANSACTION "import-confirmed" /* Installations have granted access to this name. */
#define IMPORT_TRANSACTION_MS 20000

struct run_header {
	int64_t started_ms; /* This is 0 if the record has no such header. */
	struct str kind, file;
};

enum transfer_kind { TRANSFER_PAYMENT, TRANSFER_REFUND, TRANSFER_CREDIT, TRANSFER_KINDS };
extern const char *const transfer_kind_names[TRANSFER_KINDS];
extern const enum section_kind transfer_sections[TRANSFER_KINDS];

/* What an event says about a payment, refund or credit. */
struct logged_transfer {
	enum transfer_kind kind;
	bool is_void;          /* The event is payment.voided, so it has no amount or date. */
	bool is_deletion;      /* The void is a version, and not a correction. */
	bool covers_revisions; /* A live void names a transfer without an import's suffix. */
	struct str id, payment_id, currency;
	int64_t amount_minor, at_ms;
};

/* Visits the records that were appended since the time, in the order of each partition. Any
 * topic except `orders` may be missing. */
struct rc import_log_read(struct session *, const struct worker *, int64_t since_ms, record_fn *,
                          void *self);
/* Searching a message is much faster than decoding it. */
bool message_mentions(const struct message *, const char *text);
/* Copies the type, source, time, identity and data. The source becomes NUL-terminated. */
struct event import_log_copy(const struct worker *, const struct event *, struct arena *);
/* Returns false for control records and invalid events. The event lives in the batch arena. */
bool import_log_decode(const struct import_context *, const struct worker *, const struct message *,
                       struct event *out);
bool order_log_decode(const struct import_context *, const struct message *, struct event *out);
/* This is for callers that use only imported events, which need no reference data. */
bool import_log_decode_own(const struct worker *, const struct message *, struct arena *,
                           struct event *out);
/* Returns the file's name as IMPORT_HEADER records it. */
const char *import_file_name(const struct import_file *);
struct run_header order_log_run(const struct message *);
/* Reads IMPORT_DAYS_HEADER. The range does not exist if the record has no such header. */
struct day_range order_log_days(const struct message *);
/* Returns the kinds of sections in IMPORT_FILES_HEADER as bits, or 0 without that header. */
unsigned order_log_sections(const struct message *);
/* Returns false if the event has another type. */
bool order_log_transfer(const struct event *, struct logged_transfer *out);
/* Returns the ID that the transfer has in the files. */
struct str transfer_name(const struct logged_transfer *);
/* Returns true if a column of the order implies the transfer, which has no row of its own. */
bool transfer_is_inferred(const struct logged_transfer *);
/* Returns true if the later event voids or replaces the earlier one, or voids its payment. */
bool transfer_supersedes(const struct logged_transfer *later,
                         const struct logged_transfer *earlier);

#endif
