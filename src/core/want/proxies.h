/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_PROXIES_H
#define CORE_WANT_PROXIES_H
/* Proxy ARP and NDP for a node that has pods on the bridge and ptp pods, as after a change of the
 * conflist. A pod on the bridge looks for the whole subnet there. So the node answers for the ptp
 * pods, and routes their packets. */

#include "model/netstate.h"

/* All zero = none. */
struct proxies {
	struct proxies_list {
		struct arena arena;
		struct ip *v;
		size_t n, room;
	} wanted, seen; /* seen: in the dump that is under way */
};

void proxies_fini(struct proxies *p);

/* For each dump of ports: begin, each port, end. That returns whether something else is wanted. */
void proxies_begin(struct proxies *p);
void proxies_see(struct proxies *p, const struct port *have);
bool proxies_end(struct proxies *p, const struct port_summary *ports);

/* Appended to `ret`, unsorted. */
void proxies_want(const struct proxies *p, struct arena *a, struct netstate *ret);

#endif
