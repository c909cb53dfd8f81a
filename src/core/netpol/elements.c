/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/elements.h"

#include <stdlib.h>
#include <string.h>

#include "core/netpol/classes.h"

#define SPARE_BYTES 4000

static void draft_fini(struct elements_draft *d)
{
	arena_fini(&d->arena);
	arena_fini(&d->array_arena);
}

void elements_fini(struct elements *e)
{
	arena_fini(&e->arena);
	draft_fini(&e->prepared);
	draft_fini(&e->started);
	memset(e, 0, sizeof(*e));
}

/* Returns the room for the bytes of one more element; NULL = the draft is full. */
static uint8_t *append(struct elements_draft *e, const struct nft_set *set)
{
	const size_t n = nft_set_bytes(set->key) + nft_set_bytes(set->data) + 1;

	e->cut |= e->n == e->most;
	if (e->cut)
		return NULL;
	if (e->spare_bytes < n) {
		e->spare = arena_calloc(&e->arena, 1, SPARE_BYTES);
		e->spare_bytes = SPARE_BYTES;
	}
	e->v = arena_room(&e->array_arena, e->v, e->n, &e->room, sizeof(*e->v));
	e->v[e->n++] = (struct nft_element){set, e->spare};
	e->spare += n;
	e->spare_bytes -= n;
	return e->spare - n;
}

static void add(struct elements_draft *e, const struct nft_set *set, const struct nft_value *values)
{
	uint8_t *bytes = append(e, set);

	if (bytes)
		nft_element_write(set, values, "", bytes);
}

#define ADD(e, set, ...) add(e, set, (const struct nft_value[]){__VA_ARGS__})

/* ---- cells ---- */

/* The cells of one pod are first only counted. */
struct cells {
	struct elements_draft *e;
	const struct tables_ip *sets;
	struct classes classes;
	bool v6, write;
	const struct own_pod *pod;
	enum netpol_direction d;
	size_t n; /* SIZE_MAX / 2 or more: a block is too large */
};

static bool is_full(const struct cells *c)
{
	return c->n > LIMIT_NETPOL_CELLS;
}

/* `target`: the pod at which the name of the port counts. */
static void allow_port(struct cells *c, uint32_t class, const struct netpol_port *port,
		       const struct netpol_profile *target)
{
	struct netpol_port p;

	if (!judge_port(port, target, &p))
		return;
	for (unsigned first = p.first; first <= p.last; c->n++) {
		const size_t size = blocks_port_piece(first, p.last);

		if (c->write)
			ADD(c->e, &c->sets->ports[c->d][size], nft_value_ip(&c->pod->ip[c->v6]),
			    nft_value_number(class), nft_value_byte(p.protocol),
			    nft_value_port((uint16_t)first));
		first += blocks_port_sizes[size];
	}
}

static void allow_class(struct cells *c, const struct netpol_rule *r,
			const struct classes_class *class)
{
	if (!r->n_ports && c->write)
		ADD(c->e, &c->sets->all[c->d], nft_value_ip(&c->pod->ip[c->v6]),
		    nft_value_number(class->number));
	c->n += !r->n_ports;
	for (size_t i = 0; i < r->n_ports && !is_full(c); i++)
		allow_port(c, class->number, &r->ports[i],
			   c->d == NETPOL_IN ? c->pod->pod.item->profile : class->profile);
}

static void allow_test(struct cells *c, const struct netpol_rule *r, const struct classes_test *t)
{
	if (t->too_large)
		c->n = SIZE_MAX / 2;
	for (size_t i = 0; i < t->n_classes && !is_full(c); i++)
		allow_class(c, r, &c->classes.v[t->classes[i]]);
}

static void allow_rule(struct cells *c, const struct netpol_rule *r)
{
	for (size_t i = 0; i < r->n_peers; i++)
		allow_test(c, r, classes_of_peer(&c->classes, &r->peers[i]));
	if (r->n_peers)
		return;
	allow_class(c, r, &(struct classes_class){CLASSES_ANY});
	/* Of all peers, only the pods that have it can be meant by the name of a port. */
	for (size_t i = 0; c->d == NETPOL_OUT && i < r->n_ports; i++) {
		if (r->ports[i].name)
			allow_test(c, &(struct netpol_rule){.ports = &r->ports[i], .n_ports = 1},
				   classes_of_port(&c->classes, r->ports[i].name));
	}
}

static size_t allow_pod(struct cells *c, const struct own_pod *pod)
{
	c->pod = pod;
	c->n = 0;
	for (size_t i = 0; ip_is_set(&pod->ip[c->v6]) && i < pod->pod.n_policies; i++) {
		for (c->d = 0; c->d < NETPOL_DIRECTION__COUNT; c->d++) {
			const struct netpol_side *side = &pod->pod.policies[i]->policy->of[c->d];

			for (size_t k = 0; k < side->n && !is_full(c); k++)
				allow_rule(c, &side->rules[k]);
		}
	}
	return MIN(c->n, (size_t)LIMIT_NETPOL_CELLS + 1);
}

static void close_largest(struct cells *c, struct own *own)
{
	size_t *counts = arena_array(&c->classes.arena, size_t, own->n), sum = 0;

	for (size_t i = 0; i < own->n; i++)
		sum += counts[i] = allow_pod(c, &own->v[i]);
	while (sum > LIMIT_NETPOL_CELLS) {
		size_t most = 0;

		for (size_t i = 1; i < own->n; i++)
			most = counts[i] > counts[most] ? i : most;
		own->v[most].pod.too_large[c->v6] = true;
		sum -= counts[most];
		counts[most] = 0;
	}
}

static void add_members(void *arg, const struct cidr *members, uint32_t number)
{
	struct cells *c = arg;

	ADD(c->e, &c->sets->peers[members->len / BLOCKS_STEP - 1], nft_value_ip(&members->ip),
	    nft_value_number(number));
}

static void add_pod(struct cells *c, const struct own_pod *p)
{
	const struct nft_value ip = nft_value_ip(&p->ip[c->v6]);

	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		if (p->pod.isolated[d])
			ADD(c->e, &c->sets->selected[d], ip);
		else /* it stays selected until the end of a plan */
			ADD(c->e, &c->sets->all[d], ip, nft_value_number(CLASSES_ANY));
	}
	if (!p->pod.too_large[c->v6])
		allow_pod(c, p);
}

/* Each element begins with the pod's address. Until the pod has one, the subnet's stands there. */
static void prepare(struct cells *c, const struct own *own, struct elements *e)
{
	for (size_t i = 0; c->classes.of_waiting && i < e->n_waiting; i++) {
		struct elements_waiting *w = &e->waiting[i];
		struct own_pod p = own->v[w->place];
		const struct cidr host = cidr_host(&own->subnet[c->v6].ip);
		const size_t first = c->e->n;

		p.ip[c->v6] = host.ip;
		if (c->classes.of_waiting[w->place] != CLASSES_ANY)
			add_members(c, &host, c->classes.of_waiting[w->place]);
		add_pod(c, &p);
		if (c->e->cut || is_full(c))
			return;
		w->first[c->v6] = first;
		w->end[c->v6] = c->e->n;
	}
}

static void build_ip(struct elements *e, struct elements_draft *d, struct own *own, bool v6)
{
	struct cells c = {d, &e->tables.ip[v6], {d->most * ELEMENTS_EACH_BYTES / 2}, v6};

	classes_build(&c.classes, own, v6, add_members, &c);
	d->cut |= !classes_are_complete(&c.classes);
	close_largest(&c, own);
	c.write = true;
	for (const struct own_pod *p = own->v; p < own->v + own->n; p++) {
		if (ip_is_set(&p->ip[v6]))
			add_pod(&c, p);
	}
	c.e = &e->prepared;
	c.e->most = c.e->n + LIMIT_NETPOL_PREPARED;
	c.e->cut = false;
	prepare(&c, own, e);
	classes_fini(&c.classes);
}

/* ---- the bridge ---- */

static void build_port(struct elements_draft *e, const struct tables_bridge *t,
		       const struct own_pod *p)
{
	const struct nft_value port = nft_value_name(p->port_name);
	const bool bound = p->ifindex && !p->routes;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (!ip_is_set(&p->ip[v6]))
			continue;
		if (p->pod.isolated[NETPOL_IN] || p->pod.isolated[NETPOL_OUT])
			ADD(e, &t->isolated[v6], nft_value_ip(&p->ip[v6]));
		if (bound)
			ADD(e, &t->own[v6], port, nft_value_ip(&p->ip[v6]));
	}
	if (bound)
		ADD(e, &t->ports, port);
	if (bound && judge_allows_all(&p->pod, NETPOL_OUT))
		ADD(e, &t->link_local, port);
	if (p->ifindex && !judge_allows_all(&p->pod, NETPOL_IN))
		ADD(e, &t->unicast, port);
}

static void add_witnesses(struct elements *e, const struct own_pod *p,
			  const struct tables_conf *conf)
{
	if (!p->pod.isolated[NETPOL_IN] && !p->pod.isolated[NETPOL_OUT])
		return;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&p->ip[v6]) && tables_has_witnesses(conf, v6))
			e->witnesses[e->n_witnesses++] =
				(struct witness){witness_shadow(&p->ip[v6]), p->ifindex};
	}
}

/* ---- all ---- */

static void pack(struct elements *e, const struct nft_element *v, size_t n)
{
	size_t room = 0;

	for (size_t first = 0, end = 0; first < n; first = end) {
		struct elements_run run = {v[first].set,
					   .each_bytes = nft_element_bytes(&v[first])};

		while (end < n && v[end].set == run.set)
			end++;
		run.bytes = arena_calloc(&e->arena, end - first, run.each_bytes);
		for (; first + run.n < end; run.n++)
			memcpy(run.bytes + run.n * run.each_bytes, v[first + run.n].bytes,
			       run.each_bytes);
		e->runs = arena_room(&e->arena, e->runs, e->n_runs, &room, sizeof(run));
		e->runs[e->n_runs++] = run;
	}
	e->n = n;
}

static void list_waiting(struct elements *e, const struct own *own)
{
	size_t room = 0;

	for (const struct own_pod *p = own->v; p < own->v + own->n; p++) {
		struct elements_waiting w = {0};

		if (!own_waits(p))
			continue;
		w.id = p->pod.item->id;
		w.place = (size_t)(p - own->v);
		w.pod.routes = p->routes;
		memcpy(w.pod.pod.isolated, p->pod.isolated, sizeof(p->pod.isolated));
		memcpy(w.pod.pod.has_empty_rule, p->pod.has_empty_rule,
		       sizeof(p->pod.has_empty_rule));
		e->waiting = arena_room(&e->arena, e->waiting, e->n_waiting, &room, sizeof(w));
		e->waiting[e->n_waiting++] = w;
	}
}

void elements_build(struct elements *e, struct own *own, const struct tables_conf *conf,
		    size_t most_bytes)
{
	struct elements_draft d = {.most = most_bytes / ELEMENTS_EACH_BYTES};
	struct netstate all;

	elements_fini(e);
	tables_init(&e->tables, conf, &e->arena);
	e->started.most = SIZE_MAX;
	list_waiting(e, own);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (e->tables.ip[v6].used)
			build_ip(e, &d, own, v6);
	}
	e->witnesses = arena_array(&e->arena, struct witness, IPV__COUNT * own->n);
	for (const struct own_pod *p = own->v; p < own->v + own->n; p++) {
		if (mac_is_set(&conf->bridge_mac))
			build_port(&d, &e->tables.bridge, p);
		/* A Pod without a link gets only the marker, unless a link on the bridge may be its
		 * own. */
		if (p->ifindex || own->all_links)
			add_witnesses(e, p, conf);
	}
	all = (struct netstate){.of[OBJECT_NFT_ELEMENT] = {d.v, d.n}};
	netstate_sort(&all, OBJECT_NFT_ELEMENT);
	pack(e, all.of[OBJECT_NFT_ELEMENT].items, all.of[OBJECT_NFT_ELEMENT].n);
	e->cut = d.cut;
	draft_fini(&d);
}

/* Adds the elements of started pods and the witnesses, from these places on. */
static void want_rest(const struct elements *e, size_t element, size_t witness, struct arena *a,
		      struct netstate *ret)
{
	const size_t n = e->started.n - element, n_witnesses = e->n_witnesses - witness;

	if (n)
		memcpy(netstate_append(ret, OBJECT_NFT_ELEMENT, n, a), e->started.v + element,
		       n * sizeof(*e->started.v));
	memcpy(netstate_append(ret, OBJECT_WITNESS, n_witnesses, a), e->witnesses + witness,
	       n_witnesses * sizeof(*e->witnesses));
}

void elements_want(const struct elements *e, struct arena *a, struct netstate *ret)
{
	struct nft_element *to;

	want_rest(e, 0, 0, a, ret);
	to = netstate_append(ret, OBJECT_NFT_ELEMENT, e->n, a);
	for (size_t r = 0; r < e->n_runs; r++) {
		const struct elements_run *run = &e->runs[r];

		for (size_t i = 0; i < run->n; i++)
			*to++ = (struct nft_element){run->set, run->bytes + i * run->each_bytes};
	}
}

static bool is_prepared(const struct elements_waiting *w, const struct port *port,
			const struct tables_conf *conf)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const bool has = w->first[v6] != w->end[v6] &&
				 cidr_contains(&conf->subnet[v6], &port->ip[v6]);

		if (!has && (cidr_is_set(&conf->subnet[v6]) || ip_is_set(&port->ip[v6])))
			return false;
	}
	return !w->pod.ifindex && mac_is_set(&conf->bridge_mac);
}

bool elements_start_pod(struct elements *e, const struct port *port, const struct tables_conf *conf,
			struct arena *a, struct netstate *ret)
{
	const size_t n_elements = e->started.n, n_witnesses = e->n_witnesses;
	struct elements_waiting *w = NULL;

	for (size_t i = 0; i < e->n_waiting; i++)
		w = e->waiting[i].id == port->owner ? &e->waiting[i] : w;
	if (!w || !is_prepared(w, port, conf))
		return false;
	own_pod_attach(&w->pod, port);
	memcpy(w->pod.ip, port->ip, sizeof(port->ip));
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		for (size_t i = w->first[v6]; i < w->end[v6]; i++) {
			const struct nft_element *blank = &e->prepared.v[i];
			uint8_t *bytes = append(&e->started, blank->set);

			memcpy(bytes, blank->bytes, nft_element_bytes(blank));
			memcpy(bytes, nft_value_ip(&port->ip[v6]).b,
			       nft_type_bytes(blank->set->key[0]));
		}
	}
	build_port(&e->started, &e->tables.bridge, &w->pod);
	add_witnesses(e, &w->pod, conf);
	want_rest(e, n_elements, n_witnesses, a, ret);
	return true;
}

static int by_address(const void *key, const void *bytes)
{
	const struct ip *ip = key;

	return memcmp(nft_value_ip(ip).b, bytes, ip_is_v4(ip) ? 4 : 16);
}

bool elements_has_pod(const struct elements *e, const struct netpol_item *pod)
{
	for (size_t r = 0; r < e->n_runs; r++) {
		const struct elements_run *run = &e->runs[r];
		const bool v6 = run->set->table.family == FW_IP6;

		if (run->set == &e->tables.ip[v6].peers[(v6 ? 128 : 32) / BLOCKS_STEP - 1] &&
		    ip_is_set(&pod->ip[v6]) &&
		    bsearch(&pod->ip[v6], run->bytes, run->n, run->each_bytes, by_address))
			return true;
	}
	return false;
}
