/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_PROXIES_H
#define CORE_WANT_PROXIES_H
/* Proxy ARP and NDP for a node that has both bridged pods and ptp pods, as after a change of the
 * conflist. A bridged pod expects the whole subnet to be on the bridge. So the node answers ARP and
 * NDP for the ptp pods, and routes their packets. */

#include "model/netstate.h"

/* All zero = none. */
struct proxies {
	struct proxies_list {
		struct arena arena;
		struct ip *v;
		size_t n, room;
	} wanted, seen; /* `seen` collects the addresses during a dump of ports */
};

void proxies_fini(struct proxies *p);

/* Call these at the start of a dump of ports, for each port, and at the end. proxies_end() returns
 * whether the wanted entries have changed. */
void proxies_begin(struct proxies *p);
void proxies_see(struct proxies *p, const struct port *have);
bool proxies_end(struct proxies *p, const struct port_summary *ports);

/* Appends the proxy entries and their sysctl to `ret`, unsorted. */
void proxies_want(const struct proxies *p, struct arena *a, struct netstate *ret);

#endif
