/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FLOWS_VIEW_H
#define CORE_FLOWS_VIEW_H
/* Selects and names the records of flow history, for `loden flows`. */

#include "base/arena.h"
#include "base/text.h"
#include "model/flows/flow_history.h"
#include "model/flows/flow_row.h"

/* What --from or --to selects. All zero = everything. */
struct view_end {
	enum view_by {
		VIEW_ANY,
		VIEW_WORKLOAD, /* the workload that is called `name`, or has a pod of that name */
		VIEW_SERVICE,  /* the workloads that `selector` selects */
		VIEW_NODE,
		VIEW_ADDRESSES,
	} by;

	const char *namespace, *kind; /* NULL = any */
	const char *name;
	/* The Service's selector, in the format of model/netpol/netpol.h. The caller looks it
	 * up. */
	const char *selector;
	struct cidr addresses;
};

struct view_filter {
	struct view_end from, to;
	const char *namespace; /* the source or the destination must be in it; NULL = any */
	uint16_t port;	       /* 0 = any */
	uint8_t protocol;      /* 0 = any */
	bool only_dropped;     /* only dropped connections, and those that audit mode reported */
};

/* Parses [NAMESPACE/][KIND/]NAME, node/NAME, an address or a network. Returns false otherwise. */
bool view_parse_end(const char *text, const char *namespace, struct arena *a, struct view_end *ret);
/* Parses "53", "53/udp" or "udp". */
bool view_parse_port(const char *text, struct view_filter *ret);

/* Returns whether --from or --to gives exactly the workload's name. */
bool view_names(const struct view_filter *f, const struct workload *w);
bool view_selects(const struct view_filter *f, const struct flow_record *r);
/* Returns whether the filter could select the record. Use it while the record's nodes are known
 * only by their addresses. */
bool view_may_select(const struct view_filter *f, const struct flow_record *r);

/* Sums the selected records into rows, sorted by their ends and port. Returns the number of
 * rows. */
size_t view_rows(const struct flow_history *h, const struct view_filter *f, struct arena *a,
		 struct flow_row **ret);

/* Returns the name of an end: "shop/deploy/web", "node/a" or an address. */
const char *view_end_name(const struct flow_end *end, struct arena *a);

#endif
