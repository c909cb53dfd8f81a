/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_SECOND_H
#define CORE_SECOND_H
/* The second transport: that of the configuration before, while other nodes still have it.
 *
 * Nodes follow a new backend or VNI one after another. A node that has followed publishes the new
 * transport, and keeps the old one beside it. Each peer is reached by the one that its lease names
 * (core/leases.h), and each backend wants the objects for its own peers. So a change is an ordinary
 * difference, and both ways are guarded, repaired, and made again after a reboot.
 *
 * Only a configuration opens a transport, never a lease. The node can do without the second one:
 * perhaps the configuration was changed because it did not work (docs/design/backends.md).
 */

#include "model/netconf.h"

struct second {
	struct netconf net; /* backend BACKEND_NONE = there is none */
	uint64_t end_ms;    /* 0 = some node may need it */
};

/* The configuration has changed. */
void second_follow(struct second *s, const struct netconf *was, const struct netconf *is);
/* Its backend with the networks and families of the main transport. */
void second_net(const struct second *s, const struct netconf *main, struct netconf *ret);
/* `needed`: some lease names it, also our own; or the leases are not all known. */
void second_needed(struct second *s, bool needed, uint64_t now_ms);
/* Ends it if its time has come, and returns whether it did. */
bool second_ends(struct second *s, uint64_t now_ms);

#endif
