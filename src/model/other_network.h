/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_OTHER_NETWORK_H
#define MODEL_OTHER_NETWORK_H
/* The pod networks that a cluster may have had before Loden, and the names that identify them. */

#include <stdbool.h>
#include <stdint.h>

#define OTHER_NETWORK_PAGE "docs/install/from-cilium-or-calico.md"

enum other_network_id {
	OTHER_NETWORK_CILIUM,
	OTHER_NETWORK_CALICO,
	OTHER_NETWORK_WEAVE,
	OTHER_NETWORK_KUBE_ROUTER,
	OTHER_NETWORK_ANTREA,
	OTHER_NETWORK__COUNT,
};

/* The names that identify another pod network. The arrays end with NULL. A member that is NULL or 0
 * does not apply to that network. */
struct other_network {
	const char *name, *id; /* `name` is used in messages, and `id` in facts */

	const char *daemon_sets[3];
	const char *container; /* the name of the container that runs the network's agent */
	const char *taint;
	const char *programs[4]; /* one of these runs if the network is in use */
	uint16_t health_port;	 /* the default health check port of the network's agent */

	const char *plugin; /* occurs in the content or name of the network's CNI configuration */
	const char *links;  /* the names of the network's interfaces, one per line */
	const char *pod_links;	  /* the name prefix of pod interfaces, followed by hex digits */
	const char *chains[4];	  /* the name prefixes of the network's iptables chains */
	const char *tables;	  /* the network's own nf_tables tables, one per line */
	const char *pins;	  /* the directory of the network's pinned eBPF links */
	const char *bpf_programs; /* the name prefix of the network's eBPF programs */
	uint8_t route_protocol;	  /* the route protocol number that only this network uses */
};

extern const struct other_network other_network_table[OTHER_NETWORK__COUNT];

#define OTHER_NETWORKS_END (other_network_table + OTHER_NETWORK__COUNT)

/* Return whether `link` is the name of one of the network's own interfaces, or of one of its pod
 * interfaces. */
bool other_network_has_link(const struct other_network *n, const char *link);
bool other_network_has_pod_link(const struct other_network *n, const char *link);

#endif
