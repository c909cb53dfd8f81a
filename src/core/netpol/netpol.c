/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/netpol.h"

#include <stdlib.h>
#include <string.h>

#define ITEMS_PER_MS 150 /* of the wait between two builds; a build takes a tenth of that time */

#define AGENT_BYTES (14 << 20) /* that its cgroup needs with 5,000 nodes and without policies */

#define POLICIES NETPOL_BIT(NETPOL_POLICY)

void netpol_fini(struct netpol *np)
{
	store_fini(&np->store);
	store_fini(&np->left);
	arena_fini(&np->ports.arena);
	arena_fini(&np->next_ports.arena);
	own_fini(&np->own);
	arena_fini(&np->early.arena);
	arena_fini(&np->reused.arena);
	elements_fini(&np->elements);
	arena_fini(&np->rules_arena);
	conditions_clear(&np->limits);
}

static bool is_off(const struct netpol *np)
{
	return np->mode == NETPOL_OFF || np->stopped;
}

static bool has_policies(const struct netpol *np)
{
	return !is_off(np) && np->store.n_of[NETPOL_POLICY];
}

unsigned netpol_needs(const struct netpol *np)
{
	if (!has_policies(np))
		return is_off(np) ? 0 : POLICIES;
	return POLICIES | NETPOL_BIT(NETPOL_NAMESPACE) | NETPOL_BIT(NETPOL_OWN_POD) |
	       (np->needs_pods ? NETPOL_BIT(NETPOL_POD) : 0);
}

void netpol_watches(const struct netpol *np, struct netpol_watches *ret)
{
	*ret = (struct netpol_watches){.kinds = netpol_needs(np), .all_pods = true};
}

bool netpol_lacks_mode(const struct netpol *np)
{
	return !np->has_mode && np->mode_problem[0];
}

unsigned netpol_missing(const struct netpol *np)
{
	return netpol_needs(np) & ~(np->use_saved && np->saved ? np->saved : np->listed);
}

static bool is_known(const struct netpol *np)
{
	return !netpol_missing(np) && (np->ports_known || !has_policies(np));
}

/* A prepared pod need not wait for this change. It follows for all pods with the next build. */
static void peer_changed(struct netpol *np)
{
	np->dirty = np->own_stale = true;
	np->version++;
}

static void changed(struct netpol *np)
{
	peer_changed(np);
	np->prepared = false;
	np->early.stale = true;
}

/* `is_idle`: it is new, and has no address. */
static void item_changed(struct netpol *np, enum netpol_kind kind, bool is_idle)
{
	if (kind == NETPOL_POD || (kind == NETPOL_OWN_POD && is_idle))
		peer_changed(np);
	else
		changed(np);
}

/* ---- memory ---- */

/* The store is there twice while it is tidied, or saved by a child. */
uint64_t netpol_needed_bytes(const struct netpol *np)
{
	return AGENT_BYTES + 2 * store_bytes(&np->store);
}

/* Only an audit gives way. Without NETPOL_ON pods would be open. */
static size_t spare_bytes(const struct netpol *np)
{
	if (np->mode != NETPOL_AUDIT || !np->limit_bytes)
		return SIZE_MAX;
	return (size_t)MIN(np->limit_bytes - MIN(netpol_needed_bytes(np), np->limit_bytes),
			   SIZE_MAX);
}

static void stop(struct netpol *np)
{
	np->stopped = true;
	changed(np);
}

/* ---- items ---- */

static bool has_link(const struct netpol *np, uint64_t id)
{
	for (size_t i = 0; i < np->ports.n; i++) {
		if (np->ports.v[i].owner == id)
			return true;
	}
	return false;
}

/* Call it before a Pod is deleted. */
static void keep_for_link(struct netpol *np, const struct netpol_item *item)
{
	if (item && item->kind == NETPOL_OWN_POD && has_link(np, item->id))
		store_put(&np->left, item);
}

static void end_list(struct netpol *np, enum netpol_kind kind)
{
	const struct netpol_item *item;

	for (size_t at = 0; (item = store_next(&np->store, NETPOL_BIT(kind), &at));) {
		if (item->unlisted)
			keep_for_link(np, item);
	}
	store_list_end(&np->store, kind);
	changed(np);
}

static void forget_needless(struct netpol *np)
{
	if (!np->version || has_policies(np) || (!is_off(np) && !(np->listed & POLICIES)))
		return;
	store_fini(&np->store);
	store_fini(&np->left);
	own_fini(&np->own);
	np->listed &= netpol_needs(np);
	np->refused &= netpol_needs(np);
	np->saved = 0;
	np->needs_pods = np->ports_known = false;
}

static void learn_mode(struct netpol *np, const struct netpol_news *news)
{
	const char *routers = news->routers ? news->routers : "";
	const bool is_new = !news->keeps_mode || (news->is_saved_mode && !np->has_mode);
	const enum netpol_mode mode = is_new ? news->mode : np->mode;

	np->has_mode |= is_new;
	text_add(&TEXT(np->mode_save_problem), "%s", news->save_problem ?: "");
	text_add(&TEXT(np->mode_problem), "%s", news->problem ? news->problem : "");
	if (np->mode == mode && strcmp(np->routers, routers) == 0 &&
	    np->limit_bytes == news->limit_bytes)
		return;
	if (np->mode != mode) /* what would have been dropped was not, and the other way round */
		memset(np->n_dropped, 0, sizeof(np->n_dropped));
	np->limit_bytes = news->limit_bytes;
	np->stopped = false;
	np->mode = mode;
	np->due_ms = 0;
	text_copy(np->routers, sizeof(np->routers), routers);
	changed(np);
}

static void learn_address(struct netpol *np, const struct netpol_item *told)
{
	const struct netpol_item *known = told ? store_find(&np->store, told->id) : NULL;
	struct netpol_item item;

	if (!known)
		return;
	item = *known;
	item.told = true;
	memcpy(item.ip, told->ip, sizeof(item.ip));
	np->early.stale |= item.kind == NETPOL_OWN_POD;
	/* The youngest Pod owns an address. So a pod that its node names becomes that. */
	item.created_s += !ip_is_set(&known->ip[IPV4]) && !ip_is_set(&known->ip[IPV6]);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct netpol_item *holder =
			ip_is_set(&item.ip[v6]) ? store_pod_at(&np->store, &item.ip[v6]) : NULL;

		if (holder && holder != known)
			item.created_s = MAX(item.created_s, holder->created_s + 1);
	}
	if (store_put(&np->store, &item))
		peer_changed(np);
}

static void learn_item(struct netpol *np, const struct netpol_item *item)
{
	const bool is_idle = !store_find(&np->store, item->id) && !ip_is_set(&item->ip[IPV4]) &&
			     !ip_is_set(&item->ip[IPV6]);
	struct netpol_item kept;

	np->early.stale |= item->kind == NETPOL_OWN_POD; /* also if only its status has changed */
	if (store_put(&np->store, item))
		item_changed(np, item->kind, is_idle);
	if (early_take(&np->early, &np->store, item->id, &kept))
		learn_address(np, &kept);
}

unsigned netpol_learn(struct netpol *np, const struct netpol_news *news)
{
	const unsigned bit = NETPOL_BIT(news->kind);
	const uint64_t before = np->version;

	np->own_stale |= news->type != NETPOL_NEWS_DENIED; /* the store may move */
	switch (news->type) {
	case NETPOL_NEWS_DENIED:
		return OBJECT_BIT(OBJECT_NFT_CHAIN); /* they have the counters */
	case NETPOL_NEWS_MODE:
		learn_mode(np, news);
		break;
	case NETPOL_NEWS_BEGIN:
		store_list_begin(&np->store, news->kind);
		break;
	case NETPOL_NEWS_PUT:
		learn_item(np, news->item);
		break;
	case NETPOL_NEWS_GONE:
		keep_for_link(np, store_find(&np->store, news->item->id));
		if (store_delete(&np->store, news->item->id))
			item_changed(np, news->kind, false);
		break;
	case NETPOL_NEWS_END:
		end_list(np, news->kind);
		np->listed |= bit;
		np->refused &= ~bit;
		np->saved = 0; /* old and new do not fit together */
		break;
	case NETPOL_NEWS_REFUSED:
		np->refused |= bit;
		np->forbidden = news->forbidden ? np->forbidden | bit : np->forbidden & ~bit;
		text_add(&TEXT(np->refusal), "%s", news->problem);
		netpol_source_is_away(np);
		break;
	case NETPOL_NEWS_SAVED:
		np->saved = news->kinds;
		np->needs_pods = news->kinds & NETPOL_BIT(NETPOL_POD);
		changed(np);
		break;
	case NETPOL_NEWS_EARLY:
		if (early_hear(&np->early, &np->store, news->item))
			learn_address(np, news->item);
		break;
	case NETPOL_NEWS_ATTACHED:
		learn_address(np, news->item);
		np->due_ms = 0;
		np->prepared = np->ports_known = false;
		return OBJECT_BIT(OBJECT_PORT);
	}
	if (has_policies(np) && !spare_bytes(np))
		stop(np);
	forget_needless(np);
	/* A link gets its address after it was announced, and its owner from the Pods. */
	if (np->version != before && news->kind == NETPOL_OWN_POD)
		np->ports_known = false;
	return has_policies(np) && !netpol_missing(np) && !np->ports_known ? OBJECT_BIT(OBJECT_PORT)
									   : 0;
}

bool netpol_is_listing(const struct netpol *np, const struct netpol_news *news)
{
	return news->type == NETPOL_NEWS_PUT && news->kind == NETPOL_POD && !np->stopped &&
	       !(np->listed & NETPOL_BIT(NETPOL_POD));
}

void netpol_source_is_away(struct netpol *np)
{
	np->use_saved = true;
}

/* ---- dumps ---- */

bool netpol_has(const struct object *o)
{
	const struct nft_table *table = object_nft_table(o);

	return table ? table->role == NFT_ROLE_POLICY : o->kind == OBJECT_WITNESS;
}

bool netpol_depends_on(const struct op *op)
{
	const struct object *o = &op->object;

	if (o->kind == OBJECT_WITNESS)
		return op->verb != OP_ADD;
	return netpol_has(o) && object_nft_table(o)->family != FW_BRIDGE &&
	       !(o->kind == OBJECT_NFT_CHAIN && o->nft_chain->optional);
}

void netpol_dump_begin(struct netpol *np, unsigned kinds)
{
	if (kinds & OBJECT_BIT(OBJECT_NFT_TABLE))
		np->tables_seen = false;
	if (kinds & OBJECT_BIT(OBJECT_PORT))
		np->next_ports.n = np->next_ports.others = 0;
}

/* The kernel's counter begins anew when its chain is written. */
static void count(struct netpol *np, const struct nft_chain *c)
{
	const enum netpol_drop why = tables_counts(c);
	uint64_t *last, n, n_new, n_withheld;

	if (why == NETPOL_DROP__COUNT || !c->n_rules)
		return;
	last = &np->counters[why][c->table.family];
	n = c->rules[c->n_rules - 1].n_packets;
	n_new = n < *last ? n : n - *last;
	n_withheld = MIN(n_new, np->n_withheld[why]);
	np->n_withheld[why] -= n_withheld;
	if ((c->rules[c->n_rules - 1].action == NFT_DO_DROP) == (np->mode == NETPOL_ON))
		np->n_dropped[why] += n_new - n_withheld;
	*last = n;
}

void netpol_see(struct netpol *np, const struct object *have)
{
	struct netpol_ports *next = &np->next_ports;

	if (have->kind == OBJECT_PORT && have->port->pod && has_policies(np)) {
		next->v = arena_room(&next->arena, next->v, next->n, &next->room, sizeof(*next->v));
		next->v[next->n++] = *have->port;
	} else if (have->kind == OBJECT_PORT) {
		next->others = true;
	} else if (have->kind == OBJECT_LINK && have->link->dev == DEV_BRIDGE) {
		np->bridge_mac = have->link->mac;
	} else if (have->kind == OBJECT_NFT_TABLE) {
		np->tables_seen |= netpol_has(have);
	} else if (have->kind == OBJECT_NFT_CHAIN && netpol_has(have)) {
		count(np, have->nft_chain);
	}
}

static int by_index(const void *a, const void *b)
{
	const struct port *x = a, *y = b;

	return (x->ifindex > y->ifindex) - (x->ifindex < y->ifindex);
}

/* The Pod that names the address of a link about which no plugin has told; else its last one. */
static uint64_t guess_owner(const struct netpol *np, const struct port *p,
			    const struct port *before)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct netpol_item *pod =
			ip_is_set(&p->ip[v6]) ? store_pod_at(&np->store, &p->ip[v6]) : NULL;

		if (pod && pod->kind == NETPOL_OWN_POD)
			return pod->id;
	}
	return before ? before->owner : 0;
}

static const struct port *find_port(const struct netpol_ports *ports, const struct port *p)
{
	return ports->n ? bsearch(p, ports->v, ports->n, sizeof(*p), by_index) : NULL;
}

static void learn_ports(struct netpol *np, uint64_t now_ms)
{
	const struct netpol_ports old = np->ports;
	struct netpol_ports *next = &np->next_ports;
	const struct netpol_item *item;
	bool same = true;
	size_t n = 0;

	if (next->n > 1)
		qsort(next->v, next->n, sizeof(*next->v), by_index);
	for (size_t i = 0; i < next->n; i++) {
		struct port *p = &next->v[i];
		const struct port *before = find_port(&old, p);

		if (!p->owner)
			p->owner = guess_owner(np, p, before);
		next->others |= !p->owner;
		if (!p->owner)
			continue; /* its plugin is about to tell */
		same = same && before && before->owner == p->owner &&
		       strcmp(before->name, p->name) == 0 &&
		       memcmp(before->ip, p->ip, sizeof(p->ip)) == 0;
		next->v[n++] = *p;
	}
	next->n = n;
	for (size_t i = 0; i < old.n; i++) {
		if (!find_port(next, &old.v[i]))
			reused_add(&np->reused, old.v[i].ip, now_ms);
	}
	np->ports = *next;
	*next = old;
	np->ports_known = true;
	/* This matters only to Pods that have an address and no link. */
	for (size_t i = 0; np->ports.others != old.others && i < np->own.n; i++)
		same = same && (np->own.v[i].ifindex || (!ip_is_set(&np->own.v[i].ip[IPV4]) &&
							 !ip_is_set(&np->own.v[i].ip[IPV6])));
	if (same && n == old.n)
		return;
	for (size_t at = 0; (item = store_next(&np->left, ~0u, &at));) {
		if (!has_link(np, item->id) && store_delete(&np->left, item->id))
			at = 0;
	}
	changed(np);
}

void netpol_dump_end(struct netpol *np, unsigned kinds, unsigned differ, uint64_t now_ms)
{
	if ((kinds & OBJECT_BIT(OBJECT_NFT_TABLE)) && !np->tables_seen)
		np->use_saved = true;
	if ((kinds & OBJECT_BIT(OBJECT_PORT)) && has_policies(np))
		learn_ports(np, now_ms);
	if (np->tables_seen && !np->built)
		np->reused.all_until_ms = now_ms + REUSED_MS;
	if (np->build)
		return;
	np->unverified = (np->unverified & ~kinds) | differ;
	np->changed |= differ != 0;
	if (!np->unverified && np->changed && np->has_tables) {
		np->changed = false;
		np->n_rechecks++;
	}
}

/* ---- wanting ---- */

const struct own *netpol_own(struct netpol *np)
{
	struct own_input in = {&np->store,
			       &np->left,
			       np->ports.v,
			       np->ports.n,
			       .routers = np->routers,
			       .all_links = !np->ports.others};

	if (!has_policies(np) || !is_known(np))
		return NULL;
	if (np->own_stale) {
		memcpy(in.subnet, np->conf.subnet, sizeof(in.subnet));
		own_build(&np->own, &in);
		np->own_stale = false;
		np->needs_pods = np->needs_pods || own_needs_pods(&np->own);
	}
	return is_known(np) ? &np->own : NULL;
}

uint64_t netpol_due_ms(const struct netpol *np)
{
	return np->dirty && is_known(np) ? np->due_ms : UINT64_MAX;
}

static bool conf_eq(const struct tables_conf *a, const struct tables_conf *b)
{
	return a->audit == b->audit && strcmp(a->bridge, b->bridge) == 0 &&
	       mac_eq(&a->bridge_mac, &b->bridge_mac) &&
	       cidr_eq(&a->subnet[IPV4], &b->subnet[IPV4]) &&
	       cidr_eq(&a->subnet[IPV6], &b->subnet[IPV6]);
}

unsigned netpol_take(struct netpol *np, const struct tables_conf *conf, uint64_t now_ms)
{
	struct tables_conf next = *conf;
	bool same;

	next.audit = np->mode == NETPOL_AUDIT;
	next.bridge_mac = np->bridge_mac;
	same = conf_eq(&np->conf, &next);
	if ((same || !has_policies(np)) && now_ms < netpol_due_ms(np))
		return 0;
	if (!same && is_known(np)) {
		np->conf = next;
		np->built = false; /* the old elements do not fit */
		changed(np);
	}
	if (!is_known(np) || (has_policies(np) && !netpol_own(np)))
		return 0;
	np->dirty = false;
	np->build = np->prepared = true;
	np->changed |= np->started != 0;
	np->started = 0;
	np->due_ms = now_ms + 1 + (np->store.n + np->elements.n) / ITEMS_PER_MS;
	np->unverified |=
		OBJECT_BIT(OBJECT_WITNESS) |
		(np->built && np->has_tables && has_policies(np) ? OBJECT_BIT(OBJECT_NFT_ELEMENT)
								 : OBJECT_NFT_KINDS);
	return np->unverified;
}

static void build_rules(struct netpol *np)
{
	struct tables t;

	arena_fini(&np->rules_arena);
	np->rules = (struct netstate){0};
	if (!has_policies(np))
		return;
	tables_init(&t, &np->conf, &np->rules_arena);
	tables_want(&t, &np->conf, &np->rules_arena, &np->rules);
}

static void build(struct netpol *np)
{
	np->build = false;
	if (!is_known(np) || (has_policies(np) && !netpol_own(np))) {
		np->dirty = true;
		np->prepared = false;
		return;
	}
	if (!np->built || np->has_tables != has_policies(np))
		build_rules(np);
	np->changed |= !np->built;
	np->built = true;
	np->has_tables = has_policies(np);
	np->n_isolated = 0;
	conditions_clear(&np->limits);
	elements_fini(&np->elements);
	if (!np->has_tables)
		return;
	elements_build(&np->elements, &np->own, &np->conf, spare_bytes(np));
	if (np->elements.cut) {
		elements_fini(&np->elements);
		np->has_tables = false;
		stop(np);
		forget_needless(np);
		return;
	}
	for (const struct own_pod *p = np->own.v; p < np->own.v + np->own.n; p++)
		np->n_isolated += (p->pod.isolated[NETPOL_IN] || p->pod.isolated[NETPOL_OUT]) &&
				  (ip_is_set(&p->ip[IPV4]) || ip_is_set(&p->ip[IPV6]));
	netpol_check_limits(np);
}

void netpol_want(struct netpol *np, struct arena *a, struct netstate *ret)
{
	if (np->build)
		build(np);
	if (!np->built || !np->has_tables)
		return;
	for (enum object_kind kind = 0; kind < OBJECT__COUNT; kind++) {
		const size_t n = np->rules.of[kind].n;

		if (n)
			memcpy(netstate_append(ret, kind, n, a), np->rules.of[kind].items,
			       n * object_size(kind));
	}
	elements_want(&np->elements, a, ret);
}

/* Does neither a link nor a Pod have the addresses? Else the kernel has elements for them. */
static bool is_free(const struct netpol *np, const struct port *port)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!ip_is_set(&port->ip[v6]))
			continue;
		if (store_pod_at(&np->store, &port->ip[v6]))
			return false;
		for (size_t i = 0; i < np->ports.n; i++) {
			if (ip_eq(&np->ports.v[i].ip[v6], &port->ip[v6]))
				return false;
		}
	}
	return !find_port(&np->ports, port);
}

bool netpol_start_prepared(struct netpol *np, const struct netpol_news *news, uint64_t now_ms,
			   struct arena *a, struct netstate *ret)
{
	struct netpol_ports *ports = &np->ports;
	const struct port *port = news->port;

	if (!port || !np->prepared || np->build || np->unverified || !is_known(np) ||
	    !is_free(np, port) || !elements_start_pod(&np->elements, port, &np->conf, a, ret))
		return false;
	ports->v = arena_room(&ports->arena, ports->v, ports->n, &ports->room, sizeof(*port));
	ports->v[ports->n++] = *port;
	qsort(ports->v, ports->n, sizeof(*port), by_index);
	if (!np->dirty)
		np->due_ms = MAX(np->due_ms, now_ms + NETPOL_START_MS);
	np->started = port->owner;
	peer_changed(np);
	learn_address(np, news->item);
	return true;
}

void netpol_start_failed(struct netpol *np)
{
	np->due_ms = 0;
	changed(np);
}

bool netpol_may_sweep(const struct netpol *np)
{
	return np->built || (is_off(np) && !netpol_lacks_mode(np));
}

enum netpol_mode netpol_for_plugin(const struct netpol *np)
{
	/* An agent without permission would never start a pod. A server that fails will recover. */
	const unsigned forbidden = np->refused & np->forbidden;
	const bool may_have = !((np->listed | np->saved | forbidden) & POLICIES);

	if (netpol_lacks_mode(np))
		return NETPOL_ON;
	return has_policies(np) || (np->mode == NETPOL_ON && may_have) ? np->mode : NETPOL_OFF;
}

/* ---- questions ---- */

uint64_t netpol_find_pod(const struct netpol *np, const struct netpol_pod_name *name)
{
	const struct netpol_item *pod;

	if (name->uid[0]) {
		pod = store_find(&np->store, netpol_id(name->namespace, name->uid));
		return pod && pod->kind == NETPOL_OWN_POD ? pod->id : 0;
	}
	for (size_t at = 0; (pod = store_next(&np->store, NETPOL_BIT(NETPOL_OWN_POD), &at));) {
		if (strcmp(pod->name, name->name) == 0 &&
		    strcmp(pod->profile->namespace, name->namespace) == 0)
			return pod->id;
	}
	return 0;
}

static const char *const kind_names[NETPOL_KIND__COUNT] = {"NetworkPolicies", "Namespaces", "Pods",
							   "Pods"};

static void say_missing(const struct netpol *np, struct text *t)
{
	if (netpol_missing(np) & np->refused)
		text_add(t, "%s", np->refusal);
	else if (netpol_missing(np))
		text_add(t, "the agent waits for the list of %s",
			 kind_names[__builtin_ctz(netpol_missing(np))]);
	else
		text_add(t, "the kernel does not have the rules yet");
}

bool netpol_admits(struct netpol *np, uint64_t id, struct text *why)
{
	if (netpol_for_plugin(np) != NETPOL_ON)
		return true;
	if (id && id == np->started && np->prepared && !np->unverified)
		return true;
	if (netpol_lacks_mode(np))
		text_add(why, "%s", np->mode_problem);
	else if (!id && (np->refused & NETPOL_BIT(NETPOL_OWN_POD)))
		text_add(why, "%s", np->refusal);
	else if (is_known(np) && !id)
		text_add(why, "the API server has not told the agent about this pod");
	else if (!is_known(np) || np->dirty || np->build || np->unverified)
		say_missing(np, why);
	return !why->len;
}

bool netpol_must_forget(const struct netpol *np, const struct netpol_item *pod, uint64_t now_ms)
{
	return np->mode == NETPOL_ON && reused_has(&np->reused, pod->ip, now_ms);
}

const char *netpol_announce(struct netpol *np, uint64_t now_ms)
{
	const struct own *own = netpol_own(np);

	return own && early_write(&np->early, own, &np->reused, now_ms) ? np->early.text : NULL;
}

uint64_t netpol_version(const struct netpol *np)
{
	return netpol_needs(np) & ~np->listed || np->dirty || np->build ? 0 : np->version;
}

const struct netpol_item *netpol_next_to_save(const struct netpol *np, size_t *at)
{
	const struct netpol_item *item;

	do
		item = store_next(&np->store, ~0u, at);
	while (item && item->kind == NETPOL_POD && !elements_has_pod(&np->elements, item));
	return item;
}

void netpol_status(const struct netpol *np, struct netpol_status *ret)
{
	*ret = (struct netpol_status){
		.mode = np->mode,
		.stopped = np->stopped || (np->mode == NETPOL_AUDIT && np->refused),
		.known = is_known(np) && !np->stopped,
		.in_force = np->built && !np->unverified && !np->stopped && !np->refused,
		.n_policies = np->store.n_of[NETPOL_POLICY],
		.n_isolated = np->n_isolated,
	};
	memcpy(ret->n_dropped, np->n_dropped, sizeof(ret->n_dropped));
}
