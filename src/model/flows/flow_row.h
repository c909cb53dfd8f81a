/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FLOWS_FLOW_ROW_H
#define MODEL_FLOWS_FLOW_ROW_H
/* A row of `flows` and `policy try`: the connections with the same ends, port and verdict. */

#include "base/base.h"

enum _packed_ flow_row_verdict {
	FLOW_ROW_UNKNOWN, /* a verdict that only a later Loden version knows */
	FLOW_ROW_OPEN,	  /* no policy selects the client or the server */
	FLOW_ROW_ALLOWED,
	FLOW_ROW_WOULD_DROP,
	FLOW_ROW_DENIED,
	FLOW_ROW_ENDED, /* denied now, and allowed earlier */
	FLOW_ROW__COUNT,
};

/* The strings in a row are borrowed. */
struct flow_row {
	const char *from, *to, *port;
	const char *policies; /* the policies that decide the verdict; "" = none, or unknown */
	uint64_t count;
	enum flow_row_verdict verdict;

	/* The next three fields apply only to current connections. */
	uint64_t n_fast;
	bool ended;   /* An open connection is now denied. Also set if policies are only audited */
	bool audited; /* only a ClusterNetworkPolicy in audit mode would deny the connections */

	/* The remaining fields apply only to the flow history. */
	bool answered, from_own_node;
	bool is_allowed_now; /* the connections were dropped, but the current policies allow them */
	uint32_t first_s, last_s;
};

#endif
