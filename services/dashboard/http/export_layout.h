/* SPDX-License-Identifier: Apache-2.0 */
/*
 * The fixed columns of each download. Programs read files by position, so a released list may only
 * grow at its end. The layouts are static.
 */
#ifndef TALLY_DASHBOARD_EXPORT_LAYOUT_H
#define TALLY_DASHBOARD_EXPORT_LAYOUT_H

#include "services/dashboard/http/route.h"

/* The columns that follow the listed ones. Aggregates are ordered by their first logic version. */
enum export_rest {
	REST_NONE,
	REST_SALES_AGGREGATES,
	REST_ALL_AGGREGATES,
	REST_POINTS, /* There is one column for each criterion of a scorecard. */
};

struct export_layout {
	view_fn *view;
	/*
	 * The members of a row, separated by spaces. A nested member a.b has the title b, and a/b has
	 * the title a_b. The unit follows from aggregate_table.h or the suffix _ppm, unless it is given
	 * as :money, :count, :date or :measure (the unit of the row's or the response's `measure`).
	 * The column $.b repeats the member b of the response in every row. The column *.b is the
	 * member b of the first nested object that has it, because release 0.4.0 used the title b if a
	 * file had only one of a/b and c/b.
	 */
	const char *columns;
	enum export_rest rest;
	const char *list;       /* The member that contains the rows, unless it is `rows`. */
	const char *kinds, *by; /* If set, these limit the layout to some of the route's kinds. */
};

/* Returns NULL if the route has no download, or if its view writes the file itself. */
const struct export_layout *export_layout_find(const struct route *);

#endif
