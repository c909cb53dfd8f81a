/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_PAGE_H
#define WIRE_STATUS_PAGE_H
/* Writes the agent's status as a page for browsers: one HTML document without scripts, which loads
 * nothing. Everything that comes from users, servers or other programs is escaped. */

#include "base/text.h"
#include "model/health/status.h"
#include "model/reach.h"

#define PAGE_MAX	 (448u << 10) /* bytes; enough for the page of any status */
#define PAGE_POLICY_SIZE 300

#define PAGE_FLOWS_MAX ((size_t)24)

/* One row in the page's table of connections. Texts that do not fit are truncated. */
struct page_flow {
	char from[100], to[100], port[12], policies[100];
	size_t n; /* number of this row's connections in conntrack */
	bool denied;
	bool ended; /* the connection was allowed before it was denied */
};

struct page_flows {
	struct page_flow v[PAGE_FLOWS_MAX];
	size_t n;
	bool more;
	char problem[120]; /* why the list is incomplete; "" = the list is complete */
};

struct page {
	const struct status *status;
	char time[32]; /* when the page was generated */
	/* If false, the page shows only numbers that /metrics also has, and the members below are
	 * ignored. */
	bool whole;
	char node[65];	  /* the name of this node */
	char prefix[600]; /* the command prefix that runs `loden` on this node */
	uint16_t port;	  /* the port of other agents' full status pages; 0 = none */
	const struct reach_peer *peers;
	size_t n_peers;
	const char *no_peers;		/* the reason to show if `peers` is empty */
	const struct page_flows *flows; /* NULL = the agent knows no pods */
};

void page_format(const struct page *p, struct text *t);

/* Writes the page's Content-Security-Policy, which allows only its own style and icon. */
void page_policy(char ret[PAGE_POLICY_SIZE]);

#endif
