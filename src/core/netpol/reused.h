/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_REUSED_H
#define CORE_NETPOL_REUSED_H
/* Remembers the addresses of local pods that have ended recently.
 *
 * conntrack still has the connections of such a pod, and their packets pass without a verdict. So
 * these entries must be deleted before a new pod starts with the same address. That needs a dump of
 * all connections, which takes longer than the rest of a CNI ADD. A pod with any other address
 * starts without the dump, and a recheck judges that address's connections a moment later. */

#include "base/arena.h"
#include "model/ip.h"

/* How long the address of an ended pod is remembered. Within 120 s, conntrack expires all
 * connections that are not established. */
#define REUSED_MS 300000

/* A zeroed struct has no addresses. */
struct reused {
	struct arena arena;

	struct reused_address {
		struct ip ip;
		uint64_t until_ms;
	} *v;

	size_t n, room;
	/* Until this time, every address counts as reused, because pods may have ended while no
	 * agent ran. */
	uint64_t all_until_ms;
};

void reused_add(struct reused *r, const struct ip ip[IPV__COUNT], uint64_t now_ms);
/* Returns whether this agent has seen the end of an interface with one of these addresses. */
bool reused_has_seen(const struct reused *r, const struct ip ip[IPV__COUNT]);
bool reused_has(const struct reused *r, const struct ip ip[IPV__COUNT], uint64_t now_ms);

#endif
