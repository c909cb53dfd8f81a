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

/* Arrays end with NULL. A member that is NULL or 0 does not apply. */
struct other_network {
	const char *name, *id; /* for messages; for facts */

	const char *daemon_sets[3];
	const char *container; /* of its agent */
	const char *taint;
	const char *programs[4]; /* one of these runs if the network is in use */
	uint16_t health_port;	 /* on which its agent listens by default */

	const char *plugin;	  /* occurs in its CNI configuration, or in that file's name */
	const char *links;	  /* the names of its interfaces, one per line */
	const char *pod_links;	  /* prefix of its pod interfaces; hex digits follow */
	const char *chains[4];	  /* prefixes of its iptables chains */
	const char *tables;	  /* its own nf_tables tables, one per line */
	const char *pins;	  /* the directory of its pinned eBPF links */
	const char *bpf_programs; /* the prefix of their names */
	uint8_t route_protocol;	  /* that only this network uses */
};

extern const struct other_network other_network_table[OTHER_NETWORK__COUNT];

#define OTHER_NETWORKS_END (other_network_table + OTHER_NETWORK__COUNT)

/* Return whether `link` is the name of one of the network's own interfaces, or of one of its pod
 * interfaces. */
bool other_network_has_link(const struct other_network *n, const char *link);
bool other_network_has_pod_link(const struct other_network *n, const char *link);

#endif
