/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_OUTCOME_NODE_PODS_H
#define CORE_OUTCOME_NODE_PODS_H
/* Judges by this node's Pods whether new pods get a network, whether running pods keep their
 * interfaces, and whether their addresses are unique.
 *
 * The status of a Pod looks the same while it waits for a volume, for its network, and for its
 * first image, and any tenant can make a pod wait. So that only makes the outcome unknown. A fault
 * also needs evidence from the node: a CNI plugin that cannot run, or a network namespace that the
 * runtime has created and no plugin has connected. */

#include "base/map.h"
#include "core/outcome/host_ports.h"
#include "model/health/status.h"
#include "model/node_pod.h"
#include "model/port.h"

#define NODE_PODS_GRACE_MS 40000
#define NODE_PODS_LOST_MS  20000 /* after the resync that shows it, which may take 36 s */
#define LIMIT_NODE_PODS	   1024	 /* kubelet's default is 110 */

/* Zero is ready to use. */
struct node_pods {
	const char *own_namespace; /* of the agents, and so of the canary; NULL = not known */
	struct map all;
	bool is_truncated;   /* by the limit, until the next list */
	uint64_t watched_ms; /* since when `all` is current; 0 = it is not */
	uint64_t started_ms; /* when a pod last got its sandbox */
	uint64_t unready_ms; /* since when the container runtime has no network; 0 = it has one */
	/* When the runtime created the first and the last namespace since one was connected. */
	uint64_t first_attempt_ms, last_attempt_ms; /* 0 = it has created none */
	struct port_summary interfaces;
	char bridge[LINK_NAME_SIZE]; /* "" = it has no pods */
	size_t n_need_port;	     /* started pods that the node routes to it */
	uint64_t lost_ms; /* since when a started pod lacks its interface; 0 = none does */
	struct host_ports host_ports; /* outlasts node_pods_clear() */
};

/* Forgets all Pods, before a list and at the end. */
void node_pods_clear(struct node_pods *p);
void node_pods_put(struct node_pods *p, const struct node_pod *pod, uint64_t now_ms);
void node_pods_remove(struct node_pods *p, uint64_t id, uint64_t now_ms);
void node_pods_set_watched(struct node_pods *p, bool is_watched, uint64_t now_ms);
void node_pods_set_runtime(struct node_pods *p, bool lacks_network, uint64_t now_ms);
void node_pods_set_interfaces(struct node_pods *p, const struct port_summary *interfaces,
			      const char *bridge, uint64_t now_ms);
/* Record that the runtime has created a network namespace, and that one has got an interface. */
void node_pods_netns_created(struct node_pods *p, uint64_t now_ms);
void node_pods_netns_connected(struct node_pods *p);

/* These return a pod, or NULL. It is borrowed until the next change. */
const struct node_pod *node_pods_find(const struct node_pods *p, const struct ip *ip);
const struct node_pod *node_pods_kube_proxy(const struct node_pods *p);
const struct node_pod *node_pods_canary(const struct node_pods *p); /* if it has started */
/* Ready DNS pods take turns as `turn` grows. */
const struct node_pod *node_pods_dns_server(const struct node_pods *p, unsigned turn);

/* Brings p->host_ports up to date. Returns false, and does nothing, if the Pods are not current. */
bool node_pods_list_host_ports(struct node_pods *p);

/* Fills in both outcomes, and adds their conditions. */
void node_pods_status(const struct node_pods *p, struct status *s);

#endif
