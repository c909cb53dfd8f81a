/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/lookup.h"

#include <stdlib.h>

#include "model/netpol/netpol_watches.h"
#include "wire/kube/netpol.h"

#define ENTRIES_MAX	    64
#define REFRESH_MS	    30000
/* How long an answer is cached. Later, another pod may have the address. */
#define EXPIRE_MS	    60000
/* Requests are limited by a token bucket, with costs in ms. A request without spec.nodeName costs
 * more: the API server has an index for that field, and otherwise scans all Pods. */
#define BURST_MS	    12000
#define REQUEST_MS	    500
#define INDEXED_MS_PER_NODE 1
#define SCAN_MS_PER_NODE    30
#define WHOLE_NODE_MS	    2000
#define FAILURE_MS	    30000

struct entry {
	struct ip ip;
	uint64_t asked_ms;
	bool pending;
	/* True for the second try, which lists all Pods of the node, because status.podIP has only
	 * one address of a dual-stack pod. */
	bool whole_node;
	char node[KUBE_NAME_SIZE];
	char name[NETPOL_NAMESPACE_SIZE + NETPOL_NAME_SIZE];
};

struct kube_lookup {
	struct loop *loop;
	struct kube_client *client;
	uint64_t full_ms; /* when the token bucket is full again */
	struct kube_request *request;
	struct entry *asking;
	unsigned n_found;
	struct entry entries[ENTRIES_MAX];
};

static void ask_next(struct kube_lookup *l);

static void charge(struct kube_lookup *l, uint64_t ms)
{
	l->full_ms = MAX(l->full_ms, loop_now_ms(l->loop)) + ms;
}

static void on_pod(void *arg, enum kube_read_type type, const struct kube_read *r,
		   const struct err *err _unused_)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct kube_lookup *l = arg;
	struct entry *e = l->asking;
	struct netpol_item pod;

	if (type != KUBE_READ_ITEM || kube_netpol_decode(NETPOL_POD, r->bytes, &a, &pod) != 0 ||
	    !ip_eq(&pod.ip[!ip_is_v4(&e->ip)], &e->ip))
		return;
	l->n_found++;
	text_add(&TEXT(e->name), "%s/%s", pod.profile->namespace, pod.name);
}

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_lookup *l = arg;
	struct entry *e = l->asking;

	l->request = NULL;
	e->pending = e->whole_node = answer->ok && !l->n_found && e->node[0] && !e->whole_node;
	if (e->whole_node)
		charge(l, WHOLE_NODE_MS);
	else if (!answer->ok || l->n_found != 1)
		e->name[0] = '\0';
	if (answer->ok) {
		ask_next(l);
		return;
	}
	charge(l, FAILURE_MS);
	for (size_t i = 0; i < ENTRIES_MAX; i++) {
		if (l->entries[i].pending)
			l->entries[i] = (struct entry){0};
	}
}

static void ask_next(struct kube_lookup *l)
{
	char path[KUBE_PATH_SIZE], shown[IP_STRLEN];
	struct entry *e = l->entries;
	struct text t = TEXT(path);

	while (e < l->entries + ENTRIES_MAX && !e->pending)
		e++;
	if (l->request || e == l->entries + ENTRIES_MAX)
		return;
	text_add(&t, "/api/v1/pods?resourceVersion=0");
	kube_netpol_selector(NETPOL_OWN_POD, e->node[0] ? e->node : NULL, &t);
	if (!e->whole_node)
		text_add(&t, ",status.podIP%%3D%s", ip_format(&e->ip, shown));
	l->asking = e;
	l->n_found = 0;
	l->request = kube_client_send(l->client, &(struct kube_request_conf){
							 .method = "GET",
							 .path = path,
							 .accept = KUBE_ACCEPT,
							 .whole = "Pod",
							 .silence_s = KUBE_LIST_SILENCE_S,
							 .item = on_pod,
							 .done = on_done,
							 .arg = l,
						 });
}

/* Returns the entry of the address, or else the oldest entry. */
static struct entry *find(struct kube_lookup *l, const struct ip *ip)
{
	struct entry *oldest = l->entries;

	for (struct entry *e = l->entries; e < l->entries + ENTRIES_MAX; e++) {
		if (ip_eq(&e->ip, ip))
			return e;
		if (e->asked_ms < oldest->asked_ms)
			oldest = e;
	}
	return oldest;
}

const char *kube_lookup_pod(struct kube_lookup *l, const struct ip *ip, const char *node,
			    size_t n_nodes)
{
	const uint64_t now_ms = loop_now_ms(l->loop);
	struct entry *e = find(l, ip);
	const uint64_t age_ms = ip_eq(&e->ip, ip) ? now_ms - e->asked_ms : UINT64_MAX;
	const bool may_ask =
		!e->pending && l->full_ms < now_ms + BURST_MS && kube_client_is_up(l->client);

	if (age_ms >= EXPIRE_MS && !may_ask)
		return "";
	if (age_ms >= EXPIRE_MS)
		*e = (struct entry){*ip};
	if (age_ms >= REFRESH_MS && may_ask) {
		e->asked_ms = now_ms;
		e->pending = true;
		text_copy(e->node, sizeof(e->node), node);
		charge(l,
		       REQUEST_MS + n_nodes * (node[0] ? INDEXED_MS_PER_NODE : SCAN_MS_PER_NODE));
		ask_next(l);
	}
	return e->pending && !e->name[0] ? NULL : e->name;
}

struct kube_lookup *kube_lookup_new(struct loop *loop, struct kube_client *client)
{
	struct kube_lookup *l = MUST(calloc(1, sizeof(*l)));

	l->loop = loop;
	l->client = client;
	return l;
}

void kube_lookup_free(struct kube_lookup *l)
{
	kube_client_cancel(l->request);
	free(l);
}
