/* SPDX-License-Identifier: Apache-2.0 */
/*
 * Publishing a target changes only the years and measures that the file names, in every file
 * format. Each published record therefore repeats the rows of the records that it replaces.
 *
 * A withdrawn row is published with twelve unset months. It cannot simply be
 * omitted, because quotas and pools would then find it in an earlier record.
 *
 * Merged records live in the document's arena. Errors are added to the findings.
 */
#ifndef TALLY_REFERENCE_DATA_TARGET_MERGE_H
#define TALLY_REFERENCE_DATA_TARGET_MERGE_H

#include <jansson.h>

#include "common/domain/target.h"
#include "services/office/reference_data/records/chain.h"

/* Gives withdrawn rows their zeros. If a withdrawn record names rows, only those are withdrawn. */
void target_expand_withdrawals(json_t *record);
/* Merges the new records of one target ID with its published history, and sorts them by time. */
void target_merge(const struct chain *, struct definition *, unsigned count, struct document *,
                  struct findings *);

/* These access the month with this index in a row's JSON, which may be NULL for reading. A month
 * without a target is false, which is stored as 0 and listed in `unset_months`. */
json_t *target_json_month(const json_t *row, size_t index);
void target_json_set_month(json_t *row, size_t index, const json_t *value);

/* Returns the sum of a row's months or weeks. */
int64_t target_total(const struct int_list *);
/* Returns the sum of the months, or 0 for NULL. */
int64_t target_row_total(const struct target_defined_row *);
/* Returns true if no month or week of the row has a target. */
bool target_row_is_empty(const struct target_defined_row *);
/* Returns whether the target, which may be NULL, has a row with the same values. */
bool target_has_row(const struct target_defined *, const struct target_defined_row *);
/* Returns true if the file has rows for this record, but none for the year. Budgets never count. */
bool target_omits_year(const struct definition *, int year);

#endif
