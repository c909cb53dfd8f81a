/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_LEASES_H
#define AGENT_KUBE_LEASES_H
/* Lists and watches all Nodes, and reports each as a lease when it arrives.
 *
 * A Node has 13 kB, its metadata 1.4 kB, and each kubelet writes its Node every few minutes. So
 * only metadata are watched. Metadata do not contain the podCIDRs. But podCIDRs never change, and
 * are remembered by the Node's UID (kube/nodes.h), also over restarts (in the saved state). An
 * agent lists whole Nodes if it knows no podCIDRs yet. A Node that has joined is fetched, unless
 * its metadata contain a copy of its podCIDRs (kube_lease_metadata_cidrs()).
 *
 * The end of a list is reported when the podCIDRs of all its Nodes are known. If the end were
 * reported earlier, core would delete routes that are still needed. */

#include "agent/kube/watch.h"
#include "agent/reported.h"
#include "model/health/condition.h"

/* All pointers are borrowed. */
struct kube_leases_conf {
	const struct source_conf *source;
	struct kube_client *client;
	const char *node; /* our Node's name */
	/* Sends EVENT_LIST_BEGIN, _LIST_END, _LEASE_PUT, _LEASE_SAME, _LEASE_GONE and
	 * _NODE_READY. */
	struct reported *reported;
	/* Called for a Node whose lease cannot be read. `problem` is one line. */
	void (*bad)(void *arg, const char *problem);
	/* Called when all leases are reported and the watch runs, after each list and each new
	 * watch. */
	void (*complete)(void *arg);
	void *arg;
};

struct kube_leases;

struct kube_leases *kube_leases_new(const struct kube_leases_conf *conf);
/* Frees `t`, which may be NULL. Call it before the Kubernetes client is freed. */
void kube_leases_free(struct kube_leases *t);

/* Call kube_leases_up() when the client is up and our own Node is known. Call kube_leases_lost()
 * when the connection is lost. */
void kube_leases_up(struct kube_leases *t);
void kube_leases_lost(struct kube_leases *t);
void kube_leases_relist(struct kube_leases *t);
/* Sets the network configuration, which must be valid. Nodes that publish the relay's address are
 * fetched whole, to check that they have this address. */
void kube_leases_net(struct kube_leases *t, const struct netconf *net);
/* Sets our own lease, as our Node has it. kube_leases_conditions() reports other Nodes with the
 * same address, VTEP MAC or podCIDR. */
void kube_leases_self(struct kube_leases *t, const struct lease *l);
/* Reports the readiness of these Nodes (agent/source.h). Metadata do not show readiness, so each
 * Node is fetched now, if its name is known, and again at each change. A Node's Ready condition may
 * be stale, so the Node is reported as Ready only after it has changed. Its kubelet updates the
 * Node every five minutes, or else the node controller reports that the updates have stopped. */
void kube_leases_ask_ready(struct kube_leases *t, const uint64_t *ids, size_t n);
/* Returns the number of Nodes, with or without an agent; 0 until the first list has ended. */
size_t kube_leases_cluster_size(const struct kube_leases *t);
/* Returns the version of Loden on a Node; "" = unknown. */
const char *kube_leases_version(const struct kube_leases *t, uint64_t id);
/* Returns a Node's name, as kube_names_ask() does; "" = not known yet. */
const char *kube_leases_name(struct kube_leases *t, uint64_t id);
/* Appends lines for `loden status`: what is wrong with Nodes. */
void kube_leases_conditions(const struct kube_leases *t, struct conditions *ret);
/* Appends only the line about Nodes without an agent. */
void kube_leases_agentless(const struct kube_leases *t, struct text *ret);
/* Returns the watch, borrowed, for kube_watch_since(), _check() and _restart(). */
struct kube_watch *kube_leases_watch(struct kube_leases *t);

#endif
