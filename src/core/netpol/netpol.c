/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/netpol.h"

#include <string.h>

#define RETRY_MIN_MS 30000
#define RETRY_MAX_MS 600000

#define POLICIES    NETPOL_BIT(NETPOL_POLICY)
#define TIERS	    NETPOL_BIT(NETPOL_CLUSTER_POLICY)
#define REMOTE_PODS NETPOL_BIT(NETPOL_POD)

static void free_engine(struct netpol *np)
{
	if (np->engine)
		engine_free(TAKE_PTR(np->engine));
	sync_fini(&np->sync);
	np->store.held_bytes = 0;
	np->n_relevant = np->changed_ms = np->updating_ms = 0;
	np->publishes = false;
}

static void forget_items(struct netpol *np)
{
	free_engine(np);
	store_fini(&np->store);
	store_fini(&np->left);
	if (!scope_is_empty(&np->scope))
		scope_fini(&np->scope);
	map_fini(&np->quota.evictions);
	np->quota = (struct quota){.n_evicted = np->quota.n_evicted};
}

void netpol_fini(struct netpol *np)
{
	forget_items(np);
	arena_fini(&np->ports.arena);
	arena_fini(&np->next_ports.arena);
	arena_fini(&np->early.arena);
	arena_fini(&np->reused.arena);
	map_fini(&np->liveness_routes);
	arena_fini(&np->rules_arena);
	conditions_clear(&np->limits);
}

void netpol_changed(struct netpol *np)
{
	np->dirty = true;
	np->version++;
}

/* Requests an update that selects the policies of every local pod again. */
static void reselect(struct netpol *np)
{
	np->dirty = np->reselect = true;
}

static void all_peers_changed(struct netpol *np)
{
	if (np->engine)
		np->engine->todo.all = true;
}

static bool has_pods(const struct store *s, const char *namespace)
{
	const struct store_usage *u = store_usage(s, namespace);

	return u->n_of[NETPOL_POD] || u->n_of[NETPOL_OWN_POD];
}

/* Records what the next update must do for a changed item. Call it for the old and the new version.
 * A remote Pod or a Node is only classified again. Other kinds need a new snapshot. */
static void item_changed(struct netpol *np, const struct netpol_item *item)
{
	const char *namespace = item->profile->namespace;

	if (item->kind == NETPOL_POD || item->kind == NETPOL_NODE) {
		if (np->engine)
			members_todo_add(&np->engine->todo, item->ip);
		np->dirty |= store_is_flawed(item); /* the status must report the item's flaw */
		return;
	}
	netpol_changed(np);
	np->relevant_version +=
		item->kind != NETPOL_OWN_POD || item->is_static || store_is_bulky(item);
	if (item->kind != NETPOL_NAMESPACE)
		return;
	reselect(np);
	if (has_pods(&np->store, namespace) || has_pods(&np->left, namespace))
		all_peers_changed(np);
}

/* ---- memory ---- */

/* Returns whether audit mode must stop for lack of memory. Enforcement never stops. */
static bool must_stop(const struct netpol *np)
{
	return np->mode == NETPOL_AUDIT && netpol_has_policies(np) &&
	       (netpol_has_no_room(np) || np->quota.too_small);
}

static void stop(struct netpol *np)
{
	np->stopped = true;
	netpol_changed(np);
}

/* ---- items ---- */

static void delete_item(struct netpol *np, const struct netpol_item *item)
{
	struct netpol_profile profile;
	struct netpol_item left;

	if (!item)
		return;
	if (item->kind == NETPOL_OWN_POD && netpol_has_port(np, item->id)) {
		left = store_is_bulky(item) ? store_cut(item, &profile)
					    : *item; /* np->left has no quota */
		store_put(&np->left, &left);
	}
	item_changed(np, item);
	store_delete(&np->store, item->id);
}

static void put_item(struct netpol *np, const struct netpol_item *item)
{
	const struct netpol_item *now = store_find(&np->store, item->id);
	const struct netpol_item old = now ? *now : (struct netpol_item){0};
	const size_t held_bytes = np->store.held_bytes;
	bool differs;

	if (old.id)
		store_hold(&old);
	differs = store_put(&np->store, item);
	now = store_find(&np->store, item->id);
	if (differs)
		item_changed(np, now);
	/* Without policies the saved state is small. So save each pod that has started, and it can
	 * start again after a power cut while the API server is unreachable. */
	if (now->kind == NETPOL_OWN_POD && np->mode == NETPOL_ON && !netpol_has_policies(np))
		np->relevant_version += netpol_ending(now->ip) && !netpol_ending(old.ip);
	if (!old.id)
		return;
	if (differs)
		item_changed(np, &old);
	/* A local Pod's `status` and `told` decide what is announced to other nodes. */
	np->dirty |=
		now->kind == NETPOL_OWN_POD && (now->status != old.status || now->told != old.told);
	if (shared_refs(old.policy ? (const void *)old.policy : old.profile) == 1)
		np->store.held_bytes = held_bytes; /* the old version is freed right below */
	store_release(&old);
}

static void begin_list(struct netpol *np, const struct netpol_news *news)
{
	struct netpol_item *item;

	for (size_t at = MAP_END;
	     (item = store_previous(&np->store, news->kind, news->namespace, &at));)
		item->unlisted |= !netpol_apart_has(news->apart, item->profile->namespace);
}

static void learn_watch(struct netpol *np, const struct netpol_news *news)
{
	const unsigned bit = NETPOL_BIT(news->kind);

	np->interrupted &= ~bit;
	np->interrupted |= news->type == NETPOL_NEWS_INTERRUPTED ? bit : 0;
}

static void end_list(struct netpol *np, const struct netpol_news *news)
{
	const struct netpol_item *item;

	for (size_t at = MAP_END;
	     (item = store_previous(&np->store, news->kind, news->namespace, &at));) {
		if (!item->unlisted || netpol_apart_has(news->apart, item->profile->namespace))
			continue;
		delete_item(np, item);
		np->has_news = true;
	}
	if (news->kind == NETPOL_POD)
		scope_listed(&np->scope, news->namespace);
	quota_listed(&np->quota, news);
	np->relevant_version += !(np->listed & NETPOL_BIT(news->kind));
	np->listed |= NETPOL_BIT(news->kind);
	np->refused &= ~NETPOL_BIT(news->kind);
	if (news->kind == NETPOL_CLUSTER_POLICY)
		np->cluster_refusal[0] = np->webhook[0] = '\0';
	if (!(NETPOL_BIT(news->kind) & NETPOL_CLUSTER_KINDS)) {
		np->saved = 0; /* the saved objects may be inconsistent with the new list */
		np->has_news = true;
	}
	netpol_changed(np);
}

/* Records that a list was refused. The known ClusterNetworkPolicies then count as complete, unless
 * they are enforced and the server has failed before any were listed or loaded. */
static void learn_refusal(struct netpol *np, const struct netpol_news *news)
{
	const unsigned bit = NETPOL_BIT(news->kind);
	const bool knows_tiers = (np->listed & TIERS) || np->has_saved_tiers;

	np->forbidden = news->forbidden ? np->forbidden | bit : np->forbidden & ~bit;
	if (bit == TIERS)
		text_add(&TEXT(np->webhook), "%s", news->webhook ?: "");
	if (bit == TIERS && (news->forbidden || knows_tiers || np->cluster_mode != NETPOL_ON)) {
		text_add(&TEXT(np->cluster_refusal), "%s", news->problem);
		if (!(np->listed & bit))
			netpol_changed(np);
		np->listed |= bit;
		np->refused &= ~bit;
		return;
	}
	/* If several kinds are refused, keep the first message, so that retries do not change
	 * it. */
	if (!(np->refused & NETPOL_BIT(np->refusal_kind)))
		np->refusal_kind = news->kind;
	if (np->refusal_kind == news->kind)
		text_add(&TEXT(np->refusal), "%s", news->problem);
	np->refused |= bit;
	netpol_source_is_away(np);
}

/* Drops all items of this kind if the kind is no longer watched. */
static void forget_unwatched(struct netpol *np, enum netpol_kind kind)
{
	const unsigned bit = NETPOL_BIT(kind);
	const struct netpol_item *item;

	if (netpol_needs(np) & bit)
		return;
	for (size_t at = MAP_END; (item = store_previous(&np->store, kind, NULL, &at));)
		delete_item(np, item);
	np->listed &= ~bit;
	np->refused &= ~bit;
	np->saved &= ~bit;
	if (bit == TIERS) {
		np->cluster_refusal[0] = np->webhook[0] = '\0';
		np->has_saved_tiers = false;
	}
}

static void forget_pods_out_of_scope(struct netpol *np)
{
	const struct netpol_item *pod;

	for (size_t at = MAP_END; (pod = store_previous(&np->store, NETPOL_POD, NULL, &at));) {
		if (!scope_has(&np->scope, pod->profile->namespace))
			delete_item(np, pod);
	}
	np->refused &= netpol_needs(np);
	reselect(np);
}

bool netpol_audit_has_items(const struct netpol *np)
{
	return netpol_audits_tiers(np) || scope_has_audit(&np->scope);
}

void netpol_stop_audit(struct netpol *np)
{
	np->audit_stopped |= netpol_audits_tiers(np);
	forget_unwatched(np, NETPOL_CLUSTER_POLICY);
	forget_unwatched(np, NETPOL_NODE);
	if (scope_end_audit(&np->scope))
		forget_pods_out_of_scope(np);
}

/* Frees the items that only policies need, once it is certain that no policy exists. The next
 * engine starts from the kernel's elements, so the source address check continues meanwhile. */
static void forget_peers(struct netpol *np)
{
	const bool may_have_policies = !(np->listed & POLICIES) || netpol_overflowed(np);
	const bool has_peers = np->store.n_of[NETPOL_NAMESPACE] || !scope_is_empty(&np->scope) ||
			       ((np->listed | np->refused) & NETPOL_BIT(NETPOL_NAMESPACE));

	if (netpol_has_policies(np) || may_have_policies || !has_peers)
		return;
	free_engine(np);
	if (!scope_is_empty(&np->scope))
		scope_fini(&np->scope);
	forget_unwatched(np, NETPOL_NAMESPACE);
	forget_unwatched(np, NETPOL_POD);
}

/* Frees all items while the mode is off. */
static void forget_all(struct netpol *np)
{
	if (!np->version)
		return;
	forget_items(np);
	np->listed = np->refused = np->saved = 0;
	np->pod_waits = np->ports_known = false;
}

static void learn_mode(struct netpol *np, const struct netpol_news *news)
{
	const char *routers = news->routers ? news->routers : "";
	const bool is_new = !news->keeps_mode || (news->is_saved_mode && !np->has_mode);
	const enum netpol_mode mode = is_new ? news->mode : np->mode;
	const enum netpol_mode cluster_mode = mode == NETPOL_OFF ? NETPOL_OFF : news->cluster_mode;

	np->has_mode |= is_new;
	text_add(&TEXT(np->mode_save_problem), "%s", news->save_problem ?: "");
	text_add(&TEXT(np->mode_problem), "%s", news->problem ? news->problem : "");
	if (np->mode == mode && np->cluster_mode == cluster_mode &&
	    strcmp(np->routers, routers) == 0 && np->limit_bytes == news->limit_bytes)
		return;
	if (np->cluster_mode != cluster_mode) {
		np->n_audited = 0;
		reselect(np);
	}
	if (np->mode != mode) {
		np->last_old_port = UINT32_MAX;
		memset(np->n_dropped, 0,
		       sizeof(np->n_dropped)); /* do not add real to audited drops */
	}
	np->limit_bytes = news->limit_bytes;
	np->stopped = np->audit_stopped = np->quota.too_small = false;
	np->mode = mode;
	np->cluster_mode = cluster_mode;
	np->relevant_version++;
	text_copy(np->routers, sizeof(np->routers), routers);
	netpol_changed(np);
}

/* Gives a stored Pod the addresses that the CNI plugin or the Pod's node has reported. */
static void learn_address(struct netpol *np, const struct netpol_item *told)
{
	const struct netpol_item *known = told ? store_find(&np->store, told->id) : NULL;
	struct netpol_item item;

	if (!known)
		return;
	item = *known;
	item.told = true;
	memcpy(item.ip, told->ip, sizeof(item.ip));

	/* An address belongs to the newest Pod that has it, so make this Pod the newest. */
	item.created_s += !ip_is_set(&known->ip[IPV4]) && !ip_is_set(&known->ip[IPV6]);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct netpol_item *holder =
			ip_is_set(&item.ip[v6]) ? store_pod_at(&np->store, &item.ip[v6]) : NULL;

		if (holder && holder != known)
			item.created_s = MAX(item.created_s, holder->created_s + 1);
	}
	put_item(np, &item);
}

static void learn_early(struct netpol *np, const struct netpol_news *news)
{
	struct netpol_item told = *news->item;

	if (early_hear(&np->early, &np->store, news->node, &told))
		learn_address(np, &told);
}

/* Puts an item into the store, as far as the quota allows. */
static void learn_item(struct netpol *np, const struct netpol_item *item)
{
	const uint64_t n_evicted = np->quota.n_evicted;
	const struct quota_budget budget = netpol_store_budget(np);
	const bool is_audited = item->kind == NETPOL_CLUSTER_POLICY && np->store.audits_tiers;
	struct netpol_profile profile;
	struct netpol_item kept, cut;

	if ((is_audited || netpol_audit_has_items(np)) &&
	    quota_lacks_room(&np->store, item, budget)) {
		np->audit_stopped |= is_audited;
		netpol_stop_audit(np);
	}
	if (np->audit_stopped && (NETPOL_BIT(item->kind) & NETPOL_CLUSTER_KINDS))
		return;
	switch (quota_admit(&np->quota, &np->store, item, budget)) {
	case QUOTA_WHOLE:
		put_item(np, item);
		break;
	case QUOTA_CUT:
		cut = store_cut(item, &profile);
		put_item(np, &cut);
		break;
	case QUOTA_REFUSED:
		break;
	}
	if (np->quota.n_evicted != n_evicted) {
		netpol_changed(np);
		all_peers_changed(np);
		np->relevant_version++;
	}
	if (early_take(&np->early, &np->store, item->id, &kept))
		learn_address(np, &kept);
}

/* Returns whether the event can change the Pod of an interface that no CNI plugin has reported. */
static bool may_change_port_owners(const struct netpol_news *news)
{
	if (news->kind != NETPOL_OWN_POD)
		return false;
	return news->type != NETPOL_NEWS_PUT || netpol_ending(news->item->ip);
}

unsigned netpol_learn(struct netpol *np, const struct netpol_news *news)
{
	const uint64_t before = np->version;

	switch (news->type) {
	case NETPOL_NEWS_DENIED:
		return OBJECT_BIT(OBJECT_NFT_CHAIN); /* dump the chains to read their counters */
	case NETPOL_NEWS_MODE:
		learn_mode(np, news);
		break;
	case NETPOL_NEWS_BEGIN:
		begin_list(np, news);
		quota_begin_list(&np->quota, news);
		break;
	case NETPOL_NEWS_PUT:
		learn_item(np, news->item);
		np->has_news |= np->saved && np->version != before;
		break;
	case NETPOL_NEWS_GONE:
		if (!store_is_impostor(&np->store, news->item))
			delete_item(np, store_find(&np->store, news->item->id));
		np->has_news = true;
		break;
	case NETPOL_NEWS_END:
		end_list(np, news);
		if (!news->namespace)
			learn_watch(np, news);
		break;
	case NETPOL_NEWS_INTERRUPTED:
	case NETPOL_NEWS_RESUMED:
		learn_watch(np, news);
		break;
	case NETPOL_NEWS_REFUSED:
		learn_refusal(np, news);
		break;
	case NETPOL_NEWS_SAVED:
		np->saved = news->kinds | TIERS; /* no saved tiers means that none were enforced */
		np->has_saved_tiers = true;
		begin_list(np, &(struct netpol_news){.kind = NETPOL_OWN_POD});
		netpol_changed(np);
		break;
	case NETPOL_NEWS_EARLY:
		learn_early(np, news);
		break;
	case NETPOL_NEWS_ATTACHED:
		np->sync.pod_attached = true;
		if (!news->port ||
		    port_older_owner(np->ports.v, np->ports.n, news->port) != news->port->owner)
			learn_address(np, news->item);
		if (!news->port || !netpol_add_port(np, news->port))
			np->ports_known = false;
		return np->ports_known ? 0 : OBJECT_BIT(OBJECT_PORT);
	}
	np->store.audits_tiers = np->cluster_mode != NETPOL_ON;
	if (must_stop(np))
		stop(np);
	forget_unwatched(np, NETPOL_CLUSTER_POLICY);
	forget_unwatched(np, NETPOL_NODE);
	if (netpol_is_off(np))
		forget_all(np);
	else
		forget_peers(np);
	if (np->version != before && may_change_port_owners(news))
		np->ports_known = false;
	if (netpol_is_off(np) || (netpol_missing(np) & ~REMOTE_PODS))
		return 0;
	return np->ports_known ? 0 : OBJECT_BIT(OBJECT_PORT);
}

bool netpol_is_listing(const struct netpol *np, const struct netpol_news *news)
{
	const bool was_for_audit = np->audit_stopped && !news->namespace && !np->scope.all;

	if (np->stopped || was_for_audit) /* the list is no longer needed: cancel it at once */
		return false;
	return news->type == NETPOL_NEWS_PUT && news->kind == NETPOL_POD &&
	       !(np->listed & NETPOL_BIT(NETPOL_POD));
}

void netpol_use_saved(struct netpol *np)
{
	np->dirty |= !np->use_saved && np->saved;
	np->use_saved = true;
}

void netpol_source_is_away(struct netpol *np)
{
	netpol_use_saved(np);
	np->source_was_away = true;
}

/* ---- the desired state ---- */

static void list_liveness_routes(const struct netpol *np, struct map *ret)
{
	const struct local_pods *own = &np->engine->own;
	/* A Pod without an interface gets only the marker half of a liveness route. It gets no
	 * route if a bridge port without a known owner may be its interface. It gets no route on a
	 * node with ptp pods either, because the rules then also cover the pods of other
	 * plugins. */
	const bool marks_all = own->all_links && !np->conf.ptp;

	for (const struct local_pod *p = own->v; p < own->v + own->n; p++) {
		if (!local_pods_is_isolated(p) || (!p->ifindex && !marks_all))
			continue;
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			const struct ip shadow = liveness_route_shadow(&p->ip[v6]);

			if (ip_is_set(&p->ip[v6]) && tables_has_liveness_routes(&np->conf, v6))
				MAP_GET(ret, struct liveness_route, &shadow)->ifindex = p->ifindex;
		}
	}
}

static void publish_at(struct netpol *np, uint64_t due_ms)
{
	np->due_ms = np->publishes ? MIN(np->due_ms, due_ms) : due_ms;
	np->publishes = true;
}

/* Schedules the update of the liveness routes. Adding a route can wait a moment. Changing a route
 * cannot, because the marker route of an earlier pod would leave the new pod non-isolated. */
static void plan_liveness_routes(struct netpol *np, uint64_t now_ms)
{
	_cleanup_(map_fini) struct map next = {0};
	const struct liveness_route *old, *new;

	list_liveness_routes(np, &next);
	if (next.n != np->liveness_routes.n)
		publish_at(np, now_ms + NETPOL_START_MS);
	for (size_t at = MAP_END; (old = map_previous(&np->liveness_routes, &at));) {
		new = map_find(&next, &old->shadow);
		if (!new || new->ifindex != old->ifindex)
			publish_at(np, 0);
	}
}

void netpol_committed(struct netpol *np, uint64_t now_ms)
{
	const struct local_pods *own = &np->engine->own;
	bool judges;

	np->n_isolated = 0;
	for (const struct local_pod *p = own->v; p < own->v + own->n; p++)
		np->n_isolated += local_pods_is_isolated(p) &&
				  (ip_is_set(&p->ip[IPV4]) || ip_is_set(&p->ip[IPV6]));
	/* A pod whose Pod is unknown is isolated even without a policy. */
	judges = netpol_has_policies(np) || np->n_isolated;
	np->rules_stale |= np->conf.judges != judges;
	np->conf.judges = judges;
	np->pod_waits &= np->engine->n_deferred > 0;
	np->early.stale = true;
	netpol_check_limits(np);
	plan_liveness_routes(np, now_ms);
	if (np->rules_stale)
		publish_at(np, 0);
}

uint64_t netpol_due_ms(const struct netpol *np)
{
	return np->publishes ? np->due_ms : UINT64_MAX;
}

static bool same_sets(const struct tables_conf *a, const struct tables_conf *b)
{
	bool same = mac_is_set(&a->bridge_mac) == mac_is_set(&b->bridge_mac) && a->ptp == b->ptp;

	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		same &= cidr_eq(&a->subnet[v6], &b->subnet[v6]) &&
			cidr_eq(&a->network[v6], &b->network[v6]);
	return same;
}

static bool same_rules(const struct tables_conf *a, const struct tables_conf *b)
{
	return a->audit == b->audit && strcmp(a->bridge, b->bridge) == 0 &&
	       mac_eq(&a->bridge_mac, &b->bridge_mac);
}

/* Applies the node's configuration. A new engine is created if the subnets, the pod network or the
 * kinds of tables have changed. */
static void configure(struct netpol *np, struct tables_conf conf)
{
	conf.audit = np->mode == NETPOL_AUDIT;
	conf.bridge_mac = np->bridge_mac;
	conf.judges = np->conf.judges;
	/* The ptp table stays after the last ptp pod is gone, because removing the table would need
	 * a new engine. */
	conf.ptp = (np->engine && np->conf.ptp) || netpol_has_ptp(np);
	if (!same_sets(&np->conf, &conf))
		free_engine(np);
	memcpy(np->store.network, conf.network, sizeof(conf.network));
	if (np->engine && same_rules(&np->conf, &conf))
		return;
	if (!np->engine)
		np->engine = engine_new(&conf, &np->scope);
	np->conf = conf;
	np->rules_stale = np->dirty = true;
}

/* Stops watching the namespaces that no local pod has needed lately, and drops their Pods. */
static void end_period(struct netpol *np)
{
	scope_end_period(&np->scope, &np->store);
	forget_pods_out_of_scope(np);
}

/* Retries evicted and suspended objects. The interval doubles while they still exceed a limit. */
static void retry_limits(struct netpol *np, uint64_t now_ms)
{
	const bool any = np->quota.evictions.n || netpol_overflowed(np) ||
			 (np->engine && np->engine->suspended.n);

	if (any && np->retry_ms && now_ms >= np->retry_ms) {
		const unsigned evicted = quota_retry(&np->quota);

		for (enum netpol_kind kind = 0; kind < NETPOL_KIND__COUNT; kind++)
			np->n_relists[kind] += (evicted & NETPOL_BIT(kind)) != 0;
		if (np->engine)
			engine_resume_policies(np->engine);
		reselect(np);
	}
	if (now_ms < np->retry_ms)
		return;
	np->retry_wait_ms =
		any ? MIN(2 * np->retry_wait_ms + RETRY_MIN_MS, (uint64_t)RETRY_MAX_MS) : 0;
	np->retry_ms = any ? now_ms + np->retry_wait_ms : 0;
}

/* Runs the engine's periodic tasks. They need no timer, because resyncs call this often enough. */
static void follow_engine(struct netpol *np, uint64_t now_ms)
{
	if (np->n_relevant != np->engine->n_relevant) {
		np->n_relevant = np->engine->n_relevant;
		np->version++;
		np->relevant_version++;
	}
	if (!np->changed_ms && sync_has_changes(np))
		np->changed_ms = now_ms;
	if (!np->engine->has_own)
		np->period_ms = now_ms + SCOPE_PERIOD_MS;
	if (np->engine->phase != ENGINE_IDLE || np->reselect)
		return;
	retry_limits(np, now_ms);
	if (now_ms >= np->period_ms) {
		np->period_ms = now_ms + SCOPE_PERIOD_MS;
		end_period(np);
	}
}

/* Hands new rules and liveness routes to the planner, and returns the kinds of objects that have
 * changed. */
static unsigned publish(struct netpol *np)
{
	const unsigned kinds =
		OBJECT_BIT(OBJECT_LIVENESS_ROUTE) | (np->rules_stale ? OBJECT_NFT_KINDS : 0);

	map_fini(&np->liveness_routes);
	if (np->engine)
		list_liveness_routes(np, &np->liveness_routes);
	np->build |= np->rules_stale;
	np->has_tables = np->engine;
	np->publishes = np->rules_stale = false;
	np->unverified |= kinds;
	return kinds;
}

unsigned netpol_take(struct netpol *np, const struct tables_conf *conf, uint64_t now_ms)
{
	if (netpol_is_known(np) && !netpol_is_off(np))
		configure(np, *conf);
	if (np->engine)
		follow_engine(np, now_ms);
	if (netpol_overflowed(np)) /* during an overflow, no update runs that would retry */
		retry_limits(np, now_ms);
	if (netpol_is_off(np) && np->dirty) {
		np->dirty = false;
		np->rules_stale = true;
		np->n_isolated = 0;
		conditions_clear(&np->limits);
		publish_at(np, 0);
	}
	return now_ms >= netpol_due_ms(np) ? publish(np) : 0;
}

static void build_rules(struct netpol *np)
{
	struct tables t;

	arena_fini(&np->rules_arena);
	np->rules = (struct netstate){0};
	if (!np->has_tables)
		return;
	tables_init(&t, &np->conf, &np->rules_arena);
	tables_want(&t, &np->conf, &np->rules_arena, &np->rules);
}

void netpol_want(struct netpol *np, struct arena *a, struct netstate *ret)
{
	struct netstate all;

	if (np->build) {
		build_rules(np);
		np->build = false;
		np->built = np->changed = true;
	}
	all = np->rules;
	all.of[OBJECT_LIVENESS_ROUTE].items = np->liveness_routes.records;
	all.of[OBJECT_LIVENESS_ROUTE].n = np->liveness_routes.n;
	for (enum object_kind kind = 0; kind < OBJECT__COUNT; kind++) {
		const size_t n = all.of[kind].n;

		if (n)
			memcpy(netstate_append(ret, kind, n, a), all.of[kind].items,
			       n * object_size(kind));
	}
}

bool netpol_may_sweep(const struct netpol *np)
{
	if (np->engine && np->rules_stale)
		return false; /* the engine's elements are added before their rules */
	return np->built || (netpol_is_off(np) && !netpol_lacks_mode(np));
}
