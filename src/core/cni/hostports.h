/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_HOSTPORTS_H
#define CORE_CNI_HOSTPORTS_H
/* Decides which elements the tables for host ports need. The plugin portmap and the agent
 * (core/want/hostports.h) decide by the same functions.
 *
 * An element's comment names its pod's attachment (core/cni/owner.h). A new pod takes over a port
 * that another pod has. A late DEL of that other pod then finds no element of its own, and leaves
 * the port alone.
 */

#include "core/cni/plan.h"
#include "model/hostport.h"

/* In IPVS mode, kube-proxy gives this link the addresses of all Services. */
#define HOSTPORTS_IPVS_LINK "kube-ipvs0"

/* Finds the pod's addresses for host ports: the first one of each family in the result; unset =
 * none. Addresses of interfaces other than `ifname` are skipped. */
void hostports_pod(const struct cni_result *r, const char *ifname, struct cidr ret[IPV__COUNT]);

/* Returns the elements of one family for a pod with the address `pod`. `owner` is borrowed.
 * `bridge` is the link on which the pod's replies to its neighbours bypass the firewall; NULL =
 * none. */
struct hostports hostports_want(const struct portmap_conf *c, const struct ip *pod,
				const char *owner, const char *bridge, struct arena *a);

/* Removes the elements of the attachment or network with this key, except those of the n
 * attachments in `valid`. */
void hostports_drop(struct hostport_table *t, const char *key, const char *const *valid, size_t n,
		    struct arena *a);

/* Updates HOSTPORT_SERVICE, the addresses that host ports do not apply to. These are the addresses
 * that the node has only for Services, and ::1, because no packet can leave with that source. ::1
 * is not listed while a port has it as `hostIP`, because a client can reach that port from another
 * address of the node. */
void hostports_follow(struct hostport_table *t, const struct ifaces *node, struct arena *a);

/* ---- 127.0.0.1 ---- */

/* Returns whether the element lets the node reach a pod from 127.0.0.1. The pod's link then needs
 * route_localnet, and therefore a guard: an element of HOSTPORT_GUARDED. */
bool hostports_needs_localnet(const struct hostport *p);

/* The node's route to a pod that needs route_localnet. If `pod` is unset, the struct only describes
 * an interface that has a guard (HOSTPORT_GUARDED). */
struct hostports_route {
	struct ip pod;
	char link[LINK_NAME_SIZE];
	bool direct;   /* the route has no gateway */
	bool localnet; /* the link has route_localnet */
	bool added;    /* the caller adds this pod, and sets route_localnet afterwards */
	uint32_t ifindex;
};

/* Returns the HOSTPORT_GUARDED element for an interface on which Loden has set route_localnet. */
struct hostport hostports_own_guard(const char *link);

/* Updates the tables' guards to those that their pods need now. `routes` also has the routes of
 * pods that were just removed. Returns the removed guards whose link has route_localnet because
 * Loden has set it; the caller must clear that sysctl. If another program has set route_localnet,
 * both the sysctl and its guard stay. */
struct hostports hostports_guard(struct hostport_table *tables, size_t n_tables,
				 const struct hostports_route *routes, size_t n_routes,
				 struct arena *a);

#endif
