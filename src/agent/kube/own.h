/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_OWN_H
#define AGENT_KUBE_OWN_H
/* Our own Node: its podCIDR is our lease, its annotations tell peers how to reach us, and its
 * condition NetworkUnavailable tells the scheduler whether pods can run here.
 *
 *	Node, configuration and addresses are known ─▶ is there a podCIDR in Network?
 *		no:  OWN_LOST, with the cause
 *		yes: PATCH the annotations that differ ─▶ OWN_HELD
 *
 * Only what differs is patched. The watch shows when somebody else changes it, and it is patched
 * again.
 *
 * The condition becomes "True" when the node has not been ready for KUBE_OWN_UNREADY_S, with the
 * cause. Earlier, each restart of an agent would taint its node. It becomes "False" when the node
 * is ready. If its reason is another program's then, it is left alone.
 *
 * A ready node can have a problem, too. The message says it when kube_own_tell() is called, and no
 * longer when the problem is gone.
 */

#include "agent/kube/client.h"
#include "agent/source.h"
#include "model/condition.h"

#define KUBE_OWN_UNREADY_S 30

/* All borrowed. */
struct kube_own_conf {
	const struct source_conf *source;
	struct kube_client *client;
	const char *node;   /* our Node's name; must be known when kube_own_synced() is called */
	const char *prefix; /* of annotations */
	/* EVENT_OWN, without now_ms; borrowed. Once for each change of the cause. */
	void (*report)(void *arg, const struct event *own);
	void *arg;
};

struct kube_own;

struct kube_own *kube_own_new(const struct kube_own_conf *conf);
/* To be called before the client is freed. NULL is fine. */
void kube_own_free(struct kube_own *o);

/* The configuration, and what to publish; copied. Both may be called again. */
void kube_own_net(struct kube_own *o, const struct netconf *net);
void kube_own_publish(struct kube_own *o, const struct claim *c);
/* Whether this node has its network. `problem` says why not, or what else is wrong; "" = nothing.
 */
void kube_own_ready(struct kube_own *o, bool ready, const char *problem);
/* The value for KUBE_NEW_PODS; borrowed until the next call. */
void kube_own_new_pods(struct kube_own *o, const char *value);
/* The condition's message should say what is wrong now. */
void kube_own_tell(struct kube_own *o);

/* Appends lines for `loden status`: a podCIDR that is not served, and annotations of the operator
 * that are not valid. */
void kube_own_conditions(const struct kube_own *o, struct conditions *ret);

/* The Node as it is now; NULL = it does not exist. */
void kube_own_saw(struct kube_own *o, const struct kube_node *n);
/* The Node exists, but cannot be read; one line. What was read before stays valid. */
void kube_own_unreadable(struct kube_own *o, const char *problem);
/* True: the Node was read, and is watched. False: the connection is lost. */
void kube_own_synced(struct kube_own *o, bool synced);

#endif
