/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_EVENTS_H
#define AGENT_KUBE_EVENTS_H
/* Writes what is wrong with this node as one Event of its Node, for `kubectl describe node`.
 * core/status/announce.h decides which problems are written, and when.
 *
 * The end of a protection (core/status/protections.h) is no problem of the network, and is written
 * at once as a second Event. That Event has no lastTimestamp, so the kubectl plugin does not take
 * it for the node's problem.
 *
 * A failed write is retried, except after status 403 or 404. The ServiceAccount may lack the
 * permission to write Events, as with flannel's ClusterRole. The missing permission is logged
 * once. */

#include "agent/kube/client.h"
#include "agent/source.h"

/* All pointers are borrowed. */
struct kube_events_conf {
	const struct source_conf *source;
	struct kube_client *client;
	const char *node; /* our Node's name, as in struct own_node_conf */
	/* Called after each attempt to write an Event, unless the connection is lost, so that the
	 * Node's condition gets the current problem, too. */
	void (*written)(void *arg, bool is_refused);
	void *arg;
};

struct kube_events;

struct kube_events *kube_events_new(const struct kube_events_conf *conf);
/* Frees `e`, which may be NULL. Call it before the Kubernetes client is freed. */
void kube_events_free(struct kube_events *e);

/* kube_events_ready() sets the agent's status. kube_events_synced() sets whether our Node is read
 * and watched. See own_node_ready() and own_node_synced(). */
void kube_events_ready(struct kube_events *e, const struct status *s);
void kube_events_synced(struct kube_events *e, bool synced);
/* Assumes that an earlier agent has reported a problem by an Event, so that the end of the problem
 * must still be written (announce_adopt()). */
void kube_events_adopt(struct kube_events *e);

#endif
