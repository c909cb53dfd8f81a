/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_OWN_NODE_H
#define AGENT_KUBE_OWN_NODE_H
/* Maintains our own Node. Its podCIDR is our lease, and its annotations tell peers how to reach us.
 * Its condition NetworkUnavailable tells the scheduler whether pods can run here.
 *
 *	Node, configuration and addresses are known ─▶ is there a podCIDR in Network?
 *		no:  OWN_LOST, with the cause
 *		yes: PATCH the annotations that differ ─▶ OWN_HELD
 *
 * Only what differs is patched. If the watch shows that somebody else has changed it, it is patched
 * again, unless the writer is another machine (core/choose/rival.h).
 *
 * The condition becomes "True" when the node has not been ready for OWN_NODE_UNREADY_S, with the
 * cause. Without that delay, each restart of an agent would taint its node. It becomes "False" when
 * the node is ready. A "False" condition with another program's reason is left alone.
 *
 * A ready node can have a problem, too. The message reports it from the call of own_node_tell()
 * until the problem is gone. All agents receive each write, so the problem is left out in a large
 * cluster, unless Events are refused. The condition then has the reason LodenIsUp, because kubectl
 * plugins take flannel's reason with its usual message as proof that a problem is over. */

#include "agent/kube/client.h"
#include "agent/source.h"
#include "model/health/condition.h"

#define OWN_NODE_UNREADY_S     30
#define OWN_NODE_SMALL_CLUSTER 20 /* nodes */

/* All borrowed. */
struct own_node_conf {
	const struct source_conf *source;
	struct kube_client *client;
	const char *node;   /* our Node's name; must be known when own_node_synced() is called */
	const char *prefix; /* of annotations */
	/* Receives EVENT_OWN, borrowed and without now_ms, once for each change of the cause. */
	void (*report)(void *arg, const struct event *own);
	void *arg;
};

struct own_node;

struct own_node *own_node_new(const struct own_node_conf *conf);
/* To be called before the client is freed. NULL is fine. */
void own_node_free(struct own_node *o);

/* These set the configuration, and what to publish. Both copy it, and may be called again. */
void own_node_net(struct own_node *o, const struct netconf *net);
void own_node_publish(struct own_node *o, const struct claim *c);
/* Sets whether this node has its network. `problem` is the reason why it is not ready, or a problem
 * of a ready node; "" = none. */
void own_node_ready(struct own_node *o, bool ready, const char *problem);
/* Sets the value for KUBE_NEW_PODS, which is borrowed until the next call. */
void own_node_new_pods(struct own_node *o, const char *value);
/* Updates the condition's message with the current problem. */
void own_node_tell(struct own_node *o, bool lacks_events);
/* Sets the number of Nodes; 0 = not known. */
void own_node_cluster_size(struct own_node *o, size_t n);

/* Appends lines for `loden status`: a podCIDR that is not served, a patch that has failed, and
 * annotations of the operator that are not valid. */
void own_node_conditions(const struct own_node *o, struct conditions *ret);

/* Records the Node's current state; NULL = it does not exist. */
void own_node_saw(struct own_node *o, const struct kube_node *n);
/* Records that the Node exists but cannot be read. `problem` is one line. What was read before
 * stays valid. */
void own_node_unreadable(struct own_node *o, const char *problem);
/* Call it with true once the Node is read and watched, and with false when the connection is
 * lost. */
void own_node_synced(struct own_node *o, bool synced);

#endif
