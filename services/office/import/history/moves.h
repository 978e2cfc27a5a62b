/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Detects a payment, refund or credit that its source has moved to another order.
 *
 * IDs need only be unique within an order, and one payment can cover several orders. A transfer has
 * therefore moved only if its ID, date and total amount are all unchanged.
 */
#ifndef TALLY_IMPORT_MOVES_H
#define TALLY_IMPORT_MOVES_H

#include "services/office/import/history/baseline.h"

struct moves {
	struct baseline *baseline;
	struct id_map transfers[TRANSFER_KINDS];
};

struct moves moves_new(struct baseline *);
/* All rows must be added before the source's earlier events. */
void moves_add_row(struct moves *, const struct row *, int64_t at_ms);
/* Adds a line to the amount of a credit whose own row has been added and states no amount. */
void moves_add_credit_line(struct moves *, const struct row *);
void moves_add_event(struct moves *, struct str order_id, const struct logged_transfer *,
                     int64_t import_ms);
/* Makes the order's diff remove a transfer. The name is borrowed. */
void moves_remove(struct baseline *, struct import_record *order, enum transfer_kind,
                  struct str name);
/* Adds each moved transfer to `moved_away` in the baseline of its former order. */
void moves_resolve(struct moves *);
/* Returns true if the ID is so small that many orders can each have a transfer with it. */
bool moves_is_instalment_number(struct str name);

/* Opens an item for an order that may have lost a transfer, even if the files lack the order. */
void moves_doubt(struct baseline *, struct str order_id);

#endif
