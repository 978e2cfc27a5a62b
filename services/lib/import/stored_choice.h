/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Release 0.5.0 recorded neither the rows of an upload nor the columns that its user chose. If a
 * file differs from such an order, only a person knows whether the row has changed. The review's
 * question `stored` asks that person. It lives in the session's arena.
 */
#ifndef TALLY_IMPORT_STORED_CHOICE_H
#define TALLY_IMPORT_STORED_CHOICE_H

#include "services/lib/import/diff/unchanged_rows.h"
#include "services/lib/import/mapping_choice.h"

/* Returns true if a person has answered the question, or can be asked. */
bool stored_choice_is_available(const struct mapping_choice *, const struct import_request *);
/* Applies the answer, and adds the question to the review. An open question is RC_DATA.
 * If nobody can be asked, the orders follow the files, with a warning. */
struct rc stored_choice_apply(struct mapping_choice *, struct unchanged_rows *,
                              struct import_proposal *);

#endif
