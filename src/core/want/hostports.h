/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WANT_HOSTPORTS_H
#define CORE_WANT_HOSTPORTS_H
/* Keeps the host ports in the wanted state. The plugin portmap creates them, even while no agent
 * runs, so the planner remembers them instead of computing them:
 *
 *	- What the plugin adds is wanted, and what it deletes is not. Notifications report both.
 *	- A pod's element that a dump shows for the first time is wanted, too.
 *	- A lost table that the previous agent had saved is wanted, for the pods that still exist.
 *	- What anybody else deletes or changes stays wanted, and so is repaired.
 *	- The node's links show which addresses are those of Services, and which pods are gone. Only
 *	  elements that have become needless in this way may be deleted.
 */

#include "model/health/condition.h"
#include "model/hostport.h"
#include "model/netstate.h"

/* All zero = none. */
struct hostports_memory {
	struct arena arena;
	struct hostports_kept *v;
	size_t n, room;
	/* A pod needs route_localnet on our bridge. This is false just after a notification,
	 * because the plugin is then setting that sysctl itself. */
	bool localnet;
};

/* Returns whether the object belongs to a table for host ports. */
bool hostports_has(const struct object *o);

/* Records the changes that the portmap plugin has made, and returns whether they include new rules.
 * If so, call hostports_learn_node() before the next dump. */
bool hostports_learn_news(struct hostports_memory *m, const struct hostport_news *news);
/* Records an object of a dump. Call it for each object for which hostports_has() is true. */
void hostports_learn_object(struct hostports_memory *m, const struct object *have);
/* Ends a dump. Returns whether the dump had anything new, so that the wanted state is outdated. */
bool hostports_learn_dump(struct hostports_memory *m, unsigned kinds);
/* Updates the host ports from the node's links, and returns whether the wanted state changes.
 * `networks` are the pod networks. `bridge` is the name of our bridge; "" = none. */
bool hostports_learn_node(struct hostports_memory *m, const struct ifaces *node,
			  const struct cidr networks[IPV__COUNT], const char *bridge);

void hostports_want_all(const struct hostports_memory *m, struct arena *a, struct netstate *ret);
/* Adds a condition if a pod uses `port`, the overlay's UDP port, as a host port. */
void hostports_note_port(const struct hostports_memory *m, uint16_t port, struct conditions *ret);
bool hostports_may_delete(const struct hostports_memory *m, const struct object *have);

#endif
