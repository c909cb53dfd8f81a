/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_FETCH_H
#define AGENT_KUBE_FETCH_H
/* A queue of whole Nodes that are fetched by name, one after the other.
 *
 * All agents of a cluster need a new Node at the same time, and the API server counts all agents as
 * one client (API priority and fairness). So the first request waits for a random time, which the
 * caller limits. Each request names a resourceVersion, so that the server can answer from its
 * cache. After a 429 the queue waits, and then continues. */

#include "agent/kube/client.h"

/* All pointers are borrowed. */
struct kube_fetch_conf {
	struct loop *loop;
	struct kube_client *client;
	uint64_t seed;
	void (*node)(void *arg, const struct kube_node *n);
	/* Called for a malformed Node. `problem` is one line. */
	void (*bad)(void *arg, const struct kube_node *n, const char *problem);
	/* Called when the queue has become empty. */
	void (*idle)(void *arg);
	void *arg;
};

struct kube_fetch;

/* Never returns NULL. */
struct kube_fetch *kube_fetch_new(const struct kube_fetch_conf *conf);
/* Frees `f`, which may be NULL. Call it before the Kubernetes client is freed. */
void kube_fetch_free(struct kube_fetch *f);

/* Queues a Node, unless it is already in the queue. The fetched Node is not older than the
 * resourceVersion `version`. The client must be up. */
void kube_fetch_add(struct kube_fetch *f, const char *name, const char *version,
		    uint64_t spread_ms);
size_t kube_fetch_n(const struct kube_fetch *f);
/* Empties the queue, without calling any callback. */
void kube_fetch_clear(struct kube_fetch *f);

#endif
