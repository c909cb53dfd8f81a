/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_EVENTS_H
#define AGENT_KUBE_EVENTS_H
/* Writes what is wrong with this node as one Event of its Node, for `kubectl describe node`.
 * core/status/announce.h decides which problems, and when.
 *
 * An Event that the API server does not take is sent again. The account
 * may have no right to write them, because flannel's role has none: that is logged once.
 */

#include "agent/kube/client.h"
#include "agent/source.h"

/* All borrowed. */
struct kube_events_conf {
	const struct source_conf *source;
	struct kube_client *client;
	const char *node; /* as in struct own_node_conf */
	/* An Event was due: also the condition should say what is wrong now. */
	void (*written)(void *arg, bool is_refused);
	void *arg;
};

struct kube_events;

struct kube_events *kube_events_new(const struct kube_events_conf *conf);
/* To be called before the client is freed. NULL is fine. */
void kube_events_free(struct kube_events *e);

/* As own_node_ready() and own_node_synced(). */
void kube_events_ready(struct kube_events *e, const struct status *s);
void kube_events_synced(struct kube_events *e, bool synced);
/* As announce_adopt(). */
void kube_events_adopt(struct kube_events *e);

#endif
