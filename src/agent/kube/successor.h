/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_SUCCESSOR_H
#define AGENT_KUBE_SUCCESSOR_H
/* Finds out whether another agent will run on this node after this agent has stopped. Two cases
 * prove that no agent will:
 *
 *	rollback	The template of this pod's DaemonSet has lost the label of agents. flannel
 *			and Loden 0.2.0 do not have it.
 *	uninstall	The DaemonSet is deleted, and the agent may no longer read its Node. Either
 *			alone proves nothing: tools replace DaemonSets, and people delete
 *			permissions by mistake.
 *
 * An uninstall deletes the ServiceAccount before the agent stops, so a request at that time would
 * be denied. The agent therefore watches its DaemonSet: the API server authorizes a watch only when
 * it begins. */

#include "agent/kube/watch.h"
#include "agent/source.h"

/* All pointers are borrowed for the life of the struct kube_successor. */
struct kube_successor_conf {
	const struct source_conf *source;
	struct kube_client *client;
	const char *node;		     /* our Node's name; set before kube_successor_up() */
	const struct kube_watch *node_watch; /* the watch of our Node */
};

struct kube_successor;

/* Returns NULL if the agent does not know its pod. The other functions accept NULL. */
struct kube_successor *kube_successor_new(const struct kube_successor_conf *conf);
void kube_successor_free(struct kube_successor *s);

/* Call kube_successor_up() when the client is up; the call may be repeated. Call
 * kube_successor_lost() when the connection is lost. */
void kube_successor_up(struct kube_successor *s);
void kube_successor_lost(struct kube_successor *s);

/* Finds out what will run on this node after this agent. Returns false if that is not possible.
 * Otherwise the loop calls `fn` once. */
bool kube_successor_ask(struct kube_successor *s, source_successor_fn *fn, void *arg);

#endif
