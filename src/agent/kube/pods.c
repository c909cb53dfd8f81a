/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/pods.h"

#include <stdlib.h>

#include "agent/kube/watch.h"
#include "wire/kube/netpol.h"

/* Large clusters spread their lists over time, because one edit of the ConfigMap makes all agents
 * list at once. */
#define SMALL_CLUSTER_NODES 100
#define JITTER_MS_PER_NODE  60

struct kube_pods {
	struct source_pods calls;
	struct kube_watch *watch;
	struct arena arena; /* memory for decoding one Pod */
};

static void on_begin(void *arg)
{
	const struct kube_pods *p = arg;

	p->calls.begin(p->calls.arg);
}

static void on_listed(void *arg)
{
	const struct kube_pods *p = arg;

	p->calls.listed(p->calls.arg);
}

static void on_object(void *arg, const struct kube_read *r)
{
	struct kube_pods *p = arg;
	struct flow_pod pod;

	if (kube_netpol_flow_pod(r->bytes, &p->arena, &pod)) {
		pod.has_ended |= r->event == KUBE_EVENT_DELETED;
		p->calls.pod(p->calls.arg, &pod);
	}
	arena_reset(&p->arena);
}

static void on_refused(void *arg, const struct kube_status *status, const char *problem)
{
	const struct kube_pods *p = arg;

	p->calls.refused(p->calls.arg,
			 status->code == 403
				 ? "the agent's ServiceAccount may not list and watch Pods"
				 : problem);
}

struct kube_pods *kube_pods_new(const struct source_conf *conf, struct kube_client *client,
				const struct source_pods *calls)
{
	const struct kube_watch_resource resource = {
		.selector = "&fieldSelector=spec.hostNetwork%3Dfalse",
		.object = on_object,
		.refused = on_refused,
	};
	struct kube_pods *p = MUST(calloc(1, sizeof(*p)));

	p->calls = *calls;
	p->watch = kube_watch_new_pods(&(struct kube_watch_conf){
		.loop = conf->loop,
		.client = client,
		.resource = &resource,
		.seed = conf->seed,
		.begin = on_begin,
		.listed = on_listed,
		.arg = p,
	});
	return p;
}

void kube_pods_up(struct kube_pods *p, size_t n_nodes)
{
	if (!p)
		return;
	if (n_nodes > SMALL_CLUSTER_NODES)
		kube_watch_set_jitter(p->watch,
				      (n_nodes - SMALL_CLUSTER_NODES) * JITTER_MS_PER_NODE);
	kube_watch_up(p->watch);
}

void kube_pods_lost(struct kube_pods *p)
{
	if (p)
		kube_watch_lost(p->watch);
}

void kube_pods_free(struct kube_pods *p)
{
	if (!p)
		return;
	kube_watch_free(p->watch);
	arena_fini(&p->arena);
	free(p);
}
