/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_DEFAULT_BACKEND_H
#define CORE_PLANNER_DEFAULT_BACKEND_H
/* Chooses the backend for a configuration without the key Backend.
 *
 * flannel takes udp up to 0.28 and vxlan since 0.29, so either default would cut nodes off in some
 * clusters. The agent takes the backend that is in use instead: that of its own lease, else the
 * most common one among the other leases, else vxlan. It chooses once, from the first list.
 */

#include "model/health/condition.h"
#include "model/netconf.h"

enum default_backend_origin {
	DEFAULT_BACKEND_UNUSED,	 /* the configuration names a backend */
	DEFAULT_BACKEND_PENDING, /* the leases or the node's address are not known yet */
	DEFAULT_BACKEND_OF_NODE,
	DEFAULT_BACKEND_OF_PEERS,
	DEFAULT_BACKEND_OF_RELEASE,
};

struct default_backend {
	enum default_backend_origin origin;
	bool wants_ipv6; /* EnableIPv6 as configured, even if the backend lacks IPv6 */
};

struct planner;

/* Sets the backend of a configuration that has no key Backend, and turns IPv6 off if the backend
 * lacks it. Does nothing if `backend` may not be a default, like a backend with commands. */
void default_backend_set(struct netconf *net, uint8_t backend);
/* Returns a copy of `net`. If `net` has no Backend, the copy gets the planner's current backend. */
struct netconf default_backend_apply(const struct planner *pl, const struct netconf *net);
/* Records that the planner has accepted this configuration. */
void default_backend_follow(struct planner *pl, const struct netconf *net);
/* Chooses the default backend once the leases and the uplink are known. Returns true if the choice
 * changes the configuration. `ret` is then the configuration to use. */
bool default_backend_choose(struct planner *pl, struct netconf *ret);
/* Adds a condition that names the chosen backend and the reason. */
void default_backend_conditions(const struct planner *pl, struct conditions *ret);

#endif
