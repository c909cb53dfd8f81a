/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_REPORT_PAGE_H
#define VIEW_REPORT_PAGE_H
/* Writes the cluster report: one HTML document that loads nothing. Names are escaped, and never
 * become part of its script. */

#include "model/flows/flow_history.h"
#include "view/report_input.h"

struct report_page {
	const char *cluster;	 /* the cluster's name; NULL = none */
	const char *namespace;	 /* the only namespace to show on the map; NULL = all */
	const char *no_policies; /* why the policies could not be read; NULL = no failure */
	int64_t now_s;
	struct report_input input;
	struct flow_history history;
};

void report_page_format(const struct report_page *p, struct arena *a, struct text *t);

#endif
