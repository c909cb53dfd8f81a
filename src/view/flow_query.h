/* SPDX-License-Identifier: Apache-2.0 */
#ifndef VIEW_FLOW_QUERY_H
#define VIEW_FLOW_QUERY_H
/* A flow history query: its flags, the exports of nodes that answer it, and its output. Functions
 * that return int return 0 or -errno. */

#include "base/err.h"
#include "core/flows/combine.h"
#include "view/flow_rows.h"

#define FLOW_QUERY_OFF	   "off" /* printed by `loden flows --export` if there is no history */
/* `loden cluster deniers` prints this line for a record that no policy denies. */
#define FLOW_QUERY_ALLOWED "allowed"

/* The flags of a flow history query, as the user typed them; NULL = the flag was not given. */
struct flow_query_flags {
	const char *since, *from, *to, *port, *namespace;
	bool dropped, all;
};

struct flow_query {
	struct view_filter filter; /* the caller looks up the selectors of Services */
	uint32_t now_s, since_s;   /* Unix times */
	bool all; /* also show probes, drops that policies now allow, and all gaps */
};

int flow_query_parse(const struct flow_query_flags *flags, uint32_t now_s, struct arena *a,
		     struct flow_query *ret, struct err *err);
/* Sets the error message for a Service in `end` that has no selector, or does not exist. */
int flow_query_no_service(const struct view_end *end, struct err *err);

/* Reads a line of `loden flows --export`. Other lines, such as an older agent's error messages, are
 * ignored. The history of such a node then lacks its "end" line. */
void flow_query_take_line(struct combine *c, const char *line);
/* Finishes combining the exports. Fails if they exceed a limit. */
int flow_query_finish(struct combine *c, struct flow_history *ret, struct err *err);
/* Returns -ENODATA if no node has a history; `err` says why, and what to do. */
int flow_query_check(const struct flow_history *h, struct err *err);

/* Returns whether the table shows the row. JSON output always has all rows. */
bool flow_query_shows(const struct flow_query *q, const struct flow_row *row);
void flow_query_print_gap(const struct flow_gap *gap, struct buffer *out);
void flow_query_print(const struct flow_query *q, const struct flow_history *h, struct arena *a,
		      struct buffer *out);
void flow_query_print_json(const struct flow_query *q, const struct flow_history *h,
			   struct arena *a, struct buffer *out);

#endif
