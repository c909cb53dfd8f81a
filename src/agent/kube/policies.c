/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/policies.h"

#include <stdlib.h>
#include <string.h>

#include "agent/kube/crd.h"
#include "agent/kube/watch.h"
#include "base/hash.h"
#include "base/log.h"
#include "wire/kube/netpol.h"
#include "wire/kube/netpol_cluster.h"

/* One change, such as a new policy, can make all agents list at once. So each node beyond
 * SMALL_CLUSTER_NODES adds to the time over which lists are spread. */
#define SMALL_CLUSTER_NODES	    100
#define JITTER_MS_PER_NODE	    2
#define ALL_PODS_JITTER_MS_PER_NODE 60
#define JITTER_MAX_MS		    300000

#define STALE_MS 10000

/* The least delay before a list confirms a resumed watch. A watch that has expired gets status 410
 * within this time, and then starts its own list. */
#define CONFIRM_MIN_MS	  1000
#define CONFIRM_SPREAD_MS 4000

#define APART_SELECTOR_SIZE (NETPOL_APART_MAX * (NETPOL_NAMESPACE_SIZE + 25))

#define CRD_VERSIONS	     2
/* The wait before looking for a deleted CRD, because it is often created again at once. */
#define CRD_AGAIN_MS	     1000
#define CRD_POLL_MS_PER_NODE 60

struct one {
	struct kube_policies *p;
	struct one *next;
	enum netpol_kind kind;
	char namespace[NETPOL_NAMESPACE_SIZE]; /* "" = all namespaces */
	struct kube_watch *watch;	       /* NULL = not started yet */
	struct kube_watch_resource resource;
	char path[NETPOL_NAMESPACE_SIZE + 60], selector[KUBE_NAME_SIZE + 150 + APART_SELECTOR_SIZE];
	bool has_begun; /* the watch's first list has begun */
	bool is_listed; /* the watch's first list has ended */
	bool was_lost;	/* the connection was lost, and the watch has not been resumed yet */
	bool is_side;
	struct netpol_apart apart; /* the namespaces that the watch's selector leaves out */
	bool refused, forbidden;
	char refusal[400];
	bool outdated; /* `watch` reports nothing more, and follow() replaces it */
	bool dropped;  /* `watch` reports nothing more, and follow() frees this struct */

	/* Only for ClusterNetworkPolicies: */
	struct kube_crd crd;
	bool is_old;	      /* the older version of the API is tried */
	unsigned n_not_found; /* the number of consecutive answers with status 404 */
	bool had_crd;
	bool lacks_crd; /* the CRD is not served, so no watch runs */
};

struct kube_policies {
	const struct source_conf *conf;
	struct kube_client *client;
	const char *node;
	struct one *watches;
	/* What to watch. The pointer `wanted.namespaces` is stale, and must not be used. */
	struct netpol_watches wanted;
	char newest[NETPOL_KIND__COUNT][KUBE_VERSION_SIZE];
	uint64_t n_started; /* gives each watch its own seed */
	bool up, enforced;
	struct loop_watch *follow;
	struct arena arena; /* memory for decoding one object */
};

static bool is_all_pods(const struct one *one)
{
	return one->kind == NETPOL_POD && !one->namespace[0];
}

static const struct netpol_apart *wanted_apart(const struct one *one)
{
	static const struct netpol_apart none;
	const struct netpol_watches *w = &one->p->wanted;

	if (one->kind == NETPOL_POLICY)
		return &w->apart_policies;
	return one->kind == NETPOL_OWN_POD || one->kind == NETPOL_POD ? &w->apart_pods : &none;
}

static void write_selector(struct one *one)
{
	struct text t = TEXT(one->selector);

	one->selector[0] = '\0';
	kube_netpol_selector(one->kind, one->p->node, &t);
	for (size_t i = 0; i < one->apart.n; i++)
		text_add(&t, "%smetadata.namespace!%%3D%s",
			 t.len ? "," : "&fieldSelector=", one->apart.v[i]);
}

static void report(struct one *one, struct netpol_news news)
{
	const struct kube_policies *p = one->p;

	news.kind = one->kind;
	news.apart = &one->apart;
	news.namespace = one->namespace[0] ? one->namespace : NULL;
	if (!one->outdated && !one->dropped)
		p->conf->fn(p->conf->arg, &(struct event){.type = EVENT_NETPOL, .netpol = &news});
}

/* Drops the watches of the namespaces that this cluster-wide list covers. A namespace's watch could
 * be ahead of the list, and the list would then undo the watch's events. */
static void take_over_namespaces(struct one *all)
{
	for (size_t i = all->apart.n; i-- > 0;) {
		if (!netpol_apart_has(wanted_apart(all), all->apart.v[i]))
			memmove(all->apart.v[i], all->apart.v[--all->apart.n],
				sizeof(*all->apart.v));
	}
	write_selector(all);
	for (struct one *other = all->p->watches; other; other = other->next) {
		if (other->kind == all->kind && other->namespace[0])
			other->dropped |= !netpol_apart_has(&all->apart, other->namespace);
	}
	loop_timer_at(all->p->follow, 0);
}

static void on_begin(void *arg)
{
	struct one *one = arg;

	one->has_begun = true;
	if (!one->namespace[0] && !one->dropped)
		take_over_namespaces(one);
	report(one, (struct netpol_news){NETPOL_NEWS_BEGIN});
}

static void report_refusal(struct one *one)
{
	report(one, (struct netpol_news){NETPOL_NEWS_REFUSED, .forbidden = one->forbidden,
					 .problem = one->refusal, .webhook = one->crd.webhook});
}

static void on_listed(void *arg)
{
	struct one *one = arg;

	one->refused = false;
	one->n_not_found = 0;
	one->had_crd = one->is_listed = true;
	if (wanted_apart(one)->n)
		loop_timer_at(one->p->follow, 0);
	report(one, (struct netpol_news){NETPOL_NEWS_END});
	/* The end of a list clears all refusals of this kind in the planner, so report the refusals
	 * of the other watches again. */
	for (struct one *other = one->p->watches; other; other = other->next) {
		if (other->kind == one->kind && other->refused)
			report_refusal(other);
	}
}

static void on_changed(void *arg, enum kube_watch_state state)
{
	report(arg, (struct netpol_news){state == KUBE_WATCH_CURRENT ? NETPOL_NEWS_RESUMED
								     : NETPOL_NEWS_INTERRUPTED});
}

static void on_bad(void *arg, const struct kube_node *n, const char *problem)
{
	(void)arg, (void)n;
	log_warn("policy.malformed", "problem=\"%s\"", problem);
}

static void on_object(void *arg, const struct kube_read *r)
{
	struct one *one = arg;
	struct netpol_item item;
	const int is = kube_netpol_decode(one->kind, r->bytes, &one->p->arena, &item);
	const bool gone = is == KUBE_NETPOL_NONE || r->event == KUBE_EVENT_DELETED;

	if (is < 0)
		on_bad(one, &r->node,
		       arena_printf(&one->p->arena, "%s %s has no valid name", one->resource.kind,
				    TEXT_ESCAPED(r->node.name)));
	else
		report(one, (struct netpol_news){gone ? NETPOL_NEWS_GONE : NETPOL_NEWS_PUT,
						 .item = &item});
	arena_reset(&one->p->arena);
}

static void on_node(void *arg, const struct kube_read *r)
{
	struct one *one = arg;
	struct netpol_item items[NETPOL_NODE_ITEMS];
	const bool is_valid = kube_netpol_node(r->bytes, &one->p->arena, items) == 0;

	for (size_t i = 0; is_valid && i < NETPOL_NODE_ITEMS; i++) {
		const bool is_used = ip_is_set(&items[i].ip[IPV4]) || ip_is_set(&items[i].ip[IPV6]);

		if (is_used && r->event != KUBE_EVENT_DELETED)
			report(one, (struct netpol_news){NETPOL_NEWS_PUT, .item = &items[i]});
		else if (r->event != KUBE_EVENT_LISTED)
			report(one, (struct netpol_news){NETPOL_NEWS_GONE, .item = &items[i]});
	}
	arena_reset(&one->p->arena);
}

static void log_refusal(const struct one *one)
{
	log_warn("policy.refused", "why=\"%s\"", one->refusal);
}

static void warn_of_refusal(struct one *one)
{
	if (!one->refused)
		log_refusal(one);
	one->refused = true;
	report_refusal(one);
}

/* ---- the CRD of ClusterNetworkPolicies ---- */

static void replace_watch(struct one *one)
{
	one->outdated = true;
	loop_timer_at(one->p->follow, 0);
}

/* Ends the watch, until the CRD is served again. */
static void stop_watch(struct one *one)
{
	one->lacks_crd = true;
	one->is_old = false;
	one->n_not_found = 0;
	replace_watch(one);
}

/* Handles a missing CRD, which counts as an empty list. */
static void lose_crd(struct one *one)
{
	const bool was_listing = !one->lacks_crd || one->n_not_found;

	if (was_listing)
		kube_crd_ask(&one->crd, one->had_crd ? CRD_AGAIN_MS : one->crd.max_wait_ms);
	else
		kube_crd_ask_later(&one->crd);
	one->outdated = false;
	if (was_listing || one->refused) {
		report(one, (struct netpol_news){NETPOL_NEWS_BEGIN});
		on_listed(one);
	}
	one->had_crd = false;
	stop_watch(one);
}

static void refuse_version(struct one *one)
{
	one->forbidden = one->outdated = false;
	text_add(&TEXT(one->refusal),
		 "their CRD serves only versions that this Loden does not know, such as %s",
		 one->crd.other_version);
	warn_of_refusal(one);
	stop_watch(one);
	kube_crd_ask_later(&one->crd);
}

static void on_crd_answer(void *arg, enum kube_crd_answer answer)
{
	struct one *one = arg;
	const bool lists_lack_it = one->n_not_found >= CRD_VERSIONS;

	if (answer == KUBE_CRD_WEBHOOK) {
		if (one->refused)
			report_refusal(one);
	} else if (answer == KUBE_CRD_MISSING || (answer == KUBE_CRD_FORBIDDEN && lists_lack_it)) {
		lose_crd(one);
	} else if (answer == KUBE_CRD_OTHER_VERSION && (one->lacks_crd || !one->forbidden)) {
		refuse_version(one);
	} else if (one->lacks_crd) {
		one->lacks_crd = one->is_old = false;
		replace_watch(one);
	} else {
		warn_of_refusal(one);
	}
}

static struct kube_crd *crd_of(struct one *one)
{
	const struct kube_policies *p = one->p;

	if (!one->crd.loop)
		one->crd = (struct kube_crd){p->conf->loop, p->client, on_crd_answer, one};
	one->crd.max_wait_ms =
		MAX((uint64_t)KUBE_CRD_POLL_MS, (uint64_t)p->wanted.n_nodes * CRD_POLL_MS_PER_NODE);
	return &one->crd;
}

/* Handles status 404 by trying the other API version. The known policies stay until the discovery
 * documents confirm that the CRD is gone. */
static void on_not_found(struct one *one)
{
	one->is_old = !one->is_old;
	if (++one->n_not_found % CRD_VERSIONS == 0) {
		one->lacks_crd = true;
		if (one->n_not_found == CRD_VERSIONS)
			kube_crd_ask(crd_of(one), 0);
		else /* the discovery documents still list a known version */
			kube_crd_ask_later(crd_of(one));
	}
	if (one->had_crd)
		on_changed(one, KUBE_WATCH_INTERRUPTED);
	replace_watch(one);
}

/* ---- watches ---- */

static void on_refused(void *arg, const struct kube_status *status, const char *problem)
{
	struct one *one = arg;

	if (one->resource.is_custom && status->code == 404) {
		on_not_found(one);
		return;
	}
	one->forbidden = status->code == 403;
	if (one->forbidden)
		text_add(&TEXT(one->refusal),
			 "the agent's ServiceAccount may not list and watch %s",
			 one->resource.plural);
	else
		text_add(&TEXT(one->refusal), "the API server does not return the %s: %s",
			 one->resource.plural, problem);
	/* Asks whether the CRD has a conversion webhook. If so, the list depends on the webhook's
	 * pods, so they must be able to start without it. */
	if (one->resource.is_custom && !one->forbidden && one->p->enforced)
		kube_crd_ask_webhook(crd_of(one));
	/* A missing CRD can also cause status 403. */
	if (one->resource.is_custom && one->forbidden)
		kube_crd_ask(crd_of(one), 0);
	/* Only log the refusal of a side watch, because pods of other namespaces must not wait. */
	else if (one->is_side)
		log_refusal(one);
	else
		warn_of_refusal(one);
}

static void start(struct one *one)
{
	const struct kube_netpol_resource *r = &kube_netpol_resources[one->kind];
	struct kube_policies *p = one->p;

	write_selector(one);
	one->resource = (struct kube_watch_resource){
		.kind = r->kind,
		.plural = r->plural,
		.path = r->path,
		.selector = one->selector,
		.object = on_object,
		.refused = on_refused,
		.urgent = p->enforced,
		.newest = p->newest[one->kind],
	};
	one->resource.is_custom = one->kind == NETPOL_CLUSTER_POLICY;
	/* An evicted namespace has a deny-all policy, so no pod waits for a side watch. */
	if ((NETPOL_BIT(one->kind) & NETPOL_ISOLATING_KINDS) && !one->is_side)
		one->resource.changed = on_changed;
	if (one->is_old)
		one->resource.path = KUBE_NETPOL_CLUSTER_OLD_PATH;
	if (one->kind == NETPOL_NODE)
		one->resource.object = on_node;
	if (one->namespace[0]) {
		const char *plural = strrchr(r->path, '/');

		text_add(&TEXT(one->path), "%.*s/namespaces/%s%s", (int)(plural - r->path), r->path,
			 one->namespace, plural);
		one->resource.path = one->path;
	}
	p->n_started++;
	one->watch = kube_watch_new(
		&(struct kube_watch_conf){
			.loop = p->conf->loop,
			.client = p->client,
			.resource = &one->resource,
			.seed = hash_bytes(p->conf->seed, &p->n_started, sizeof(p->n_started)),
			.begin = on_begin,
			.listed = on_listed,
			.bad = on_bad,
			.arg = one,
		},
		KUBE_WATCH_FULL);
}

/* Returns the time over which the cluster's agents spread this list. */
static uint64_t spread_ms(const struct one *one)
{
	const struct netpol_watches *w = &one->p->wanted;
	const uint64_t per_node_ms =
		is_all_pods(one) ? ALL_PODS_JITTER_MS_PER_NODE : JITTER_MS_PER_NODE;

	if (w->n_nodes <= SMALL_CLUSTER_NODES)
		return 0;
	return MIN((w->n_nodes - SMALL_CLUSTER_NODES) * per_node_ms, (uint64_t)JITTER_MAX_MS);
}

static uint64_t jitter_ms(const struct one *one)
{
	/* Use no jitter if a pod is waiting, or for this node's own Pods. The server lists a node's
	 * Pods from an index, and each new pod needs that list. */
	if (one->p->wanted.pod_waits || one->kind == NETPOL_OWN_POD)
		return 0;
	/* ClusterNetworkPolicies are few, and are listed again after each watch. */
	if (one->kind == NETPOL_CLUSTER_POLICY)
		return 0;
	return spread_ms(one);
}

/* Schedules a list in addition to a watch that resumes after a lost connection. etcd may have been
 * restored from a backup meanwhile. If its revision has passed the watch's version again, no event
 * shows what has changed. */
static void confirm_by_list(struct one *one)
{
	const uint64_t random = hash_bytes(one->p->conf->seed, &one->kind, sizeof(one->kind));
	/* Subtract the jitter, because the watch adds it again. The jitter is either the whole
	 * spread or 0. */
	const uint64_t window_ms = CONFIRM_SPREAD_MS + spread_ms(one) - jitter_ms(one);

	one->was_lost = false;
	kube_watch_refresh(one->watch, CONFIRM_MIN_MS + random % window_ms);
}

static void free_ended(struct kube_policies *p)
{
	for (struct one **at = &p->watches, *one; (one = *at);) {
		if (one->outdated || one->dropped)
			kube_watch_free(TAKE_PTR(one->watch));
		one->outdated = false;
		one->was_lost &= one->watch != NULL;
		if (one->dropped) {
			*at = one->next;
			kube_crd_fini(&one->crd);
			free(one);
		} else {
			at = &one->next;
		}
	}
}

static struct one *add(struct kube_policies *p, enum netpol_kind kind, const char *namespace)
{
	struct one **at = &p->watches;

	while (*at)
		at = &(*at)->next;
	*at = MUST(calloc(1, sizeof(**at)));
	**at = (struct one){p, .kind = kind};
	text_copy((*at)->namespace, sizeof((*at)->namespace), namespace);
	return *at;
}

/* Moves evicted namespaces to side watches, and lists again if a namespace is no longer evicted.
 * The first list has all namespaces, because the nftables tables are built from that list. */
static void follow_apart(struct one *all)
{
	const struct netpol_apart *wanted = wanted_apart(all);
	const size_t n_before = all->apart.n;

	if (all->namespace[0] || !all->is_listed)
		return;
	for (size_t i = 0; i < all->apart.n; i++) {
		if (!netpol_apart_has(wanted, all->apart.v[i]))
			kube_watch_refresh(all->watch, 0);
	}
	for (size_t i = 0; i < wanted->n && all->apart.n < NETPOL_APART_MAX; i++) {
		if (netpol_apart_has(&all->apart, wanted->v[i]))
			continue;
		memcpy(all->apart.v[all->apart.n++], wanted->v[i], sizeof(*wanted->v));
		add(all->p, all->kind, wanted->v[i])->is_side = true;
	}
	if (all->apart.n == n_before)
		return;
	write_selector(all);
	kube_watch_narrow(all->watch);
}

/* Frees the watches that have ended, and starts the missing ones. It runs from the loop, because a
 * watch must not be freed in its own callback. */
static void follow(void *arg)
{
	struct kube_policies *p = arg;

	free_ended(p);
	for (struct one *one = p->watches; one && p->up; one = one->next) {
		const bool knows_jitter = p->wanted.n_nodes || p->wanted.pod_waits;

		if (one->dropped || one->lacks_crd ||
		    (!one->watch && is_all_pods(one) && !knows_jitter))
			continue;
		if (!one->watch)
			start(one);
		follow_apart(one);
		kube_watch_set_jitter(one->watch, jitter_ms(one));
		if (one->was_lost)
			confirm_by_list(one);
		kube_watch_up(one->watch);
	}
}

static bool is_wanted(const struct one *one, const struct netpol_watches *w)
{
	if (!(w->kinds & NETPOL_BIT(one->kind)))
		return false;
	if (one->kind != NETPOL_POD)
		return true;
	if (is_all_pods(one) || one->is_side)
		return w->all_pods;
	for (size_t i = 0; i < w->n_namespaces; i++) {
		if (strcmp(w->namespaces[i], one->namespace) == 0)
			return true;
	}
	return false;
}

/* Returns whether this watch covers the namespace. See take_over_namespaces() for why no namespace
 * is watched beside a cluster-wide list. */
static bool covers(const struct one *one, const char *namespace)
{
	return strcmp(one->namespace, namespace) == 0 || (is_all_pods(one) && one->has_begun);
}

static void add_if_missing(struct kube_policies *p, enum netpol_kind kind, const char *namespace)
{
	for (const struct one *one = p->watches; one; one = one->next) {
		if (!one->dropped && one->kind == kind && covers(one, namespace))
			return;
	}
	add(p, kind, namespace);
}

static bool has_same_scope(const struct netpol_watches *a, const struct netpol_watches *b)
{
	return a->kinds == b->kinds && a->version == b->version &&
	       memcmp(&a->apart_policies, &b->apart_policies, sizeof(a->apart_policies)) == 0 &&
	       memcmp(&a->apart_pods, &b->apart_pods, sizeof(a->apart_pods)) == 0;
}

static bool is_same(const struct netpol_watches *a, const struct netpol_watches *b)
{
	return has_same_scope(a, b) && a->pod_waits == b->pod_waits &&
	       memcmp(a->n_relists, b->n_relists, sizeof(a->n_relists)) == 0 &&
	       a->n_nodes == b->n_nodes;
}

void kube_policies_want(struct kube_policies *p, const struct netpol_watches *w)
{
	unsigned relist = 0; /* the kinds of objects to list again, as bits */

	if (is_same(w, &p->wanted))
		return;
	for (struct one *one = p->watches; one; one = one->next) {
		one->dropped |= !is_wanted(one, w);
		if (one->dropped && one->refused) /* only the end of a list clears a refusal */
			relist |= NETPOL_BIT(one->kind);
	}
	for (struct one *one = p->watches; one; one = one->next) {
		const bool is_requested = w->n_relists[one->kind] > p->wanted.n_relists[one->kind];

		if (one->watch && is_requested && one->is_side)
			/* A list that is under way may have lost objects because of the quota. */
			one->outdated = true;
		else if (one->watch && (is_requested || (relist & NETPOL_BIT(one->kind))))
			kube_watch_refresh(one->watch, 0);
	}
	for (enum netpol_kind kind = 0; kind < NETPOL_KIND__COUNT; kind++) {
		if (!(w->kinds & NETPOL_BIT(kind)))
			continue;
		if (kind != NETPOL_POD || w->all_pods)
			add_if_missing(p, kind, "");
		for (size_t i = 0; kind == NETPOL_POD && i < w->n_namespaces; i++)
			add_if_missing(p, kind, w->namespaces[i]);
	}
	p->wanted = *w;
	loop_timer_at(p->follow, 0);
}

void kube_policies_set_enforced(struct kube_policies *p, bool enforced)
{
	if (p->enforced == enforced)
		return;
	p->enforced = enforced;
	for (struct one *one = p->watches; one; one = one->next) {
		one->resource.urgent = enforced;
		if (one->refused) /* a refused watch may be in a long backoff */
			one->outdated = true;
	}
	loop_timer_at(p->follow, 0);
}

void kube_policies_up(struct kube_policies *p)
{
	if (!p->up && p->watches)
		loop_timer_at(p->follow, 0);
	p->up = true;
}

void kube_policies_lost(struct kube_policies *p)
{
	p->up = false;
	for (struct one *one = p->watches; one; one = one->next) {
		if (one->watch)
			kube_watch_lost(one->watch);
		one->was_lost = true;
	}
}

void kube_policies_restart(struct kube_policies *p)
{
	for (struct one *one = p->watches; one; one = one->next) {
		if (one->watch) /* stop the watch, or it could raise `newest` again */
			kube_watch_lost(one->watch);
		one->outdated = true;
	}
	memset(p->newest, 0, sizeof(p->newest));
	loop_timer_at(p->follow, 0);
}

/* Reports a watch whose data is stale. A refusal and a lost connection have their own
 * conditions. */
void kube_policies_conditions(const struct kube_policies *p, struct conditions *ret)
{
	for (const struct one *one = p->watches; one && p->up; one = one->next) {
		if (!one->watch || one->refused || kube_watch_stale_ms(one->watch) < STALE_MS)
			continue;
		conditions_add(
			ret, FAULT_POLICY_DATA_STALE,
			"policy rules may be out of date: the watch of %s has expired. The agent "
			"waits for a new list. Large clusters spread these lists over up to %d "
			"minutes",
			one->resource.plural, JITTER_MAX_MS / 60000);
		return;
	}
}

struct kube_policies *kube_policies_new(const struct source_conf *conf, struct kube_client *client,
					const char *node)
{
	struct kube_policies *p = MUST(calloc(1, sizeof(*p)));

	*p = (struct kube_policies){conf, client, node,
				    .follow = loop_timer(conf->loop, follow, p)};
	return p;
}

void kube_policies_free(struct kube_policies *p)
{
	if (!p)
		return;
	for (struct one *one = p->watches; one; one = one->next)
		one->dropped = true;
	free_ended(p);
	loop_watch_free(p->follow);
	arena_fini(&p->arena);
	free(p);
}
