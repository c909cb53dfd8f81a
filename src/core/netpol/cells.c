/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/cells.h"

#define HASH_WORK 30 /* units of work for hashing a port set */

struct writer {
	struct cells *at;
	const struct local_pod *pod;
	enum cells_job job;
	struct work *work;
	bool v6;
	const struct netpol_rule *rule;
	const struct classes_class *class; /* the class whose cells are written; NULL = all peers */
	bool wanted;
};

/* ---- one cell ---- */

/* The width of a cell says how many ports it covers, and selects its nftables set. A width is an
 * index into blocks_port_sizes, or one of these values. */
enum {
	WIDTH_PROTOCOL = BLOCKS_PORT_SIZES,
	WIDTH_ALL,
	WIDTH_OTHERS, /* protocols without ports; only for ClusterNetworkPolicies */
};

static const struct nft_set *set_of(const struct writer *w, enum netpol_direction d, size_t width)
{
	const struct tables_ip *t = &w->at->elements->tables.ip[w->v6];

	if (width < BLOCKS_PORT_SIZES)
		return &t->ports[d][width];
	if (width == WIDTH_OTHERS)
		return &t->others[d];
	return width == WIDTH_PROTOCOL ? &t->protocols[d] : &t->all[d];
}

/* Builds the key of a cell. The sets for whole protocols or for all traffic use only the first
 * fields of the key. */
#define KEY(w, class, protocol, port)                                                  \
	ELEMENTS_VALUES(nft_value_ip(&(w)->pod->ip[(w)->v6]), nft_value_number(class), \
			nft_value_byte(protocol), nft_value_port((uint16_t)(port)))

/* Returns whether the pod already has a cell that allows these ports to all peers. That cell may
 * have this width or a larger one. */
static bool is_allowed_to_all(const struct writer *w, size_t width, uint8_t protocol, unsigned port)
{
	for (; width <= WIDTH_ALL; width++) {
		if (width < BLOCKS_PORT_SIZES)
			port -= port % blocks_port_sizes[width];
		if (elements_find(w->at->elements, set_of(w, w->at->rule.direction, width),
				  KEY(w, CLASSES_ANY, protocol, port)))
			return true;
	}
	return false;
}

static void want_cell(const struct writer *w, const struct nft_set *set, uint8_t protocol,
		      unsigned port)
{
	elements_want_later(w->at->elements, w->wanted, set,
			    KEY(w, w->class ? w->class->number : CLASSES_ANY, protocol, port));
}

/* Adds or removes one cell. A cell for a class is not added if all peers may use its ports
 * anyway. */
static void write_cell(const struct writer *w, size_t width, uint8_t protocol, unsigned port)
{
	const bool may_be_needless =
		w->wanted && w->class && (w->at->has_for_all || w->job == CELLS_FOLLOW);

	w->work->done += 6;
	w->at->has_for_all |= !w->class;
	if (!may_be_needless || !is_allowed_to_all(w, width, protocol, port))
		want_cell(w, set_of(w, w->at->rule.direction, width), protocol, port);
}

/* ---- one rule ---- */

/* Stores the numbers of the rule's i-th port in `ret`. A named port is resolved at the connection's
 * destination: the local pod for ingress, and the class for egress. Returns false if the
 * destination has no such port. */
static bool resolve(const struct writer *w, size_t i, struct netpol_port *ret)
{
	const struct netpol_port *p = &w->rule->ports[i];

	if (!p->name || w->at->rule.direction == NETPOL_IN)
		return judge_port(p, w->pod->pod.item->profile, ret);
	if (!w->class)
		return false;
	*ret = *p;
	ret->first = ret->last =
		classes_port(w->class, matchers_find(w->at->matchers, w->rule, MATCHERS_PORTS + i));
	return ret->first;
}

static void write_port(const struct writer *w, size_t i)
{
	struct netpol_port p;

	w->work->done += w->rule->ports[i].name ? 6 : 1;
	if (!resolve(w, i, &p))
		return;
	if (blocks_is_whole_protocol(&p)) {
		write_cell(w, WIDTH_PROTOCOL, p.protocol, 0);
		return;
	}
	for (unsigned first = p.first; first <= p.last;) {
		const size_t width = blocks_port_piece(first, p.last);

		write_cell(w, width, p.protocol, first);
		first += blocks_port_sizes[width];
	}
}

static bool write_ports(const struct writer *w)
{
	if (!w->rule->n_ports)
		write_cell(w, WIDTH_ALL, 0, 0);
	for (; w->at->port < w->rule->n_ports; w->at->port++) {
		if (work_is_over(w->work))
			return false;
		write_port(w, w->at->port);
	}
	w->at->port = 0;
	return true;
}

/* Makes `class` the writer's current class, and sets w->wanted to whether the class needs cells.
 * Returns false if its cells need no change. */
static bool take_class(struct writer *w, const struct classes_class *class)
{
	const bool had = w->job != CELLS_ADD && class->had_members[w->v6];

	w->class = class;
	w->wanted = w->job != CELLS_REMOVE && class->n_members[w->v6];
	return had != w->wanted;
}

static bool write_class(struct writer *w, const struct classes_class *class)
{
	if (!take_class(w, class))
		return true;
	if (w->at->slot < MATCHERS_PORTS)
		return write_ports(w);
	write_port(w, w->at->slot - MATCHERS_PORTS);
	return true;
}

/* Writes the current rule's cells for each class that passes the matcher. */
static bool write_matcher(struct writer *w, const struct matcher *m)
{
	struct cells *at = w->at;

	for (at->link = at->link ?: m->classes; at->link; at->link = at->link->next) {
		if (w->job == CELLS_FOLLOW && !at->link->class->changed)
			break;
		if (work_is_over(w->work) || !write_class(w, at->link->class))
			return false;
		w->work->done++;
	}
	at->link = NULL;
	return true;
}

/* Writes the current rule's cells for single classes. A rule that matches all peers needs such
 * cells only for its named egress ports, because their numbers depend on the peer. */
static bool write_for_classes(struct writer *w)
{
	const bool for_all = w->rule->any_peer[w->v6];
	struct cells *at = w->at;
	const size_t end = for_all ? matchers_slots(w->rule, at->rule.direction) : MATCHERS_PORTS;

	if (for_all && !at->slot)
		at->slot = MATCHERS_PORTS;
	for (; at->slot < end; at->slot++) {
		const struct matcher *m = matchers_find(at->matchers, w->rule, at->slot);

		if (m && !write_matcher(w, m))
			return false;
	}
	at->slot = 0;
	return true;
}

/* Writes the current rule's cells for CLASSES_ANY, if the rule matches all peers. */
static bool write_for_all(struct writer *w)
{
	w->class = NULL;
	w->wanted = w->job == CELLS_ADD;
	return !w->rule->any_peer[w->v6] || write_ports(w);
}

/* ---- a direction with tiers ---- */

/* The ports that a pod's rules allow in one direction, to one class or to all peers. */
struct flat {
	enum netpol_direction d;
	const struct portset *allowed;
	const struct portset *for_all; /* ports already allowed to all peers; NULL = none */
	/* The number of the shared port set whose pieces are written. 0 = write the pod's own
	 * cells. */
	uint32_t shared;
};

static void want_shared(const struct writer *w, uint32_t number, size_t width, uint8_t protocol,
			unsigned port)
{
	const struct tables_ip *t = &w->at->elements->tables.ip[w->v6];
	const struct nft_set *set =
		width == WIDTH_OTHERS ? &t->shared_others : &t->shared_protocols;

	elements_want_later(w->at->elements, w->wanted,
			    width < BLOCKS_PORT_SIZES ? &t->shared_ports[width] : set,
			    ELEMENTS_VALUES(nft_value_number(number), nft_value_byte(protocol),
					    nft_value_port((uint16_t)port)));
}

static void want_piece(const struct writer *w, const struct flat *f, size_t width, uint8_t protocol,
		       unsigned port)
{
	if (f->shared)
		want_shared(w, f->shared, width, protocol, port);
	else
		want_cell(w, set_of(w, f->d, width), protocol, port);
}

/* Writes the widest cells that cover the allowed ports within one port range. The range begins at
 * `first`, and `width` gives its size. */
static void write_piece(const struct writer *w, const struct flat *f, size_t width,
			uint8_t protocol, unsigned first)
{
	const unsigned n = width == WIDTH_PROTOCOL ? PORTSET_PORTS : blocks_port_sizes[width];
	const struct portset_range range = portset_range(protocol, first, first + n - 1);

	if (!portset_exceeds(f->allowed, range, f->for_all))
		return;
	w->work->done += 6;
	if (!width || portset_is_full(f->allowed, range)) {
		want_piece(w, f, width, protocol, first);
		return;
	}
	for (unsigned port = first; port < first + n; port += blocks_port_sizes[width - 1])
		write_piece(w, f, width - 1, protocol, port);
}

static void write_pieces(const struct writer *w, const struct flat *f)
{
	if (portset_exceeds(f->allowed, PORTSET_OTHERS, f->for_all))
		want_piece(w, f, WIDTH_OTHERS, 0, 0);
	for (size_t i = 0; i < PORTSET_PROTOCOLS; i++)
		write_piece(w, f, WIDTH_PROTOCOL, portset_protocols[i], 0);
}

/* Adds or removes the element that points from the pod and the class to a shared port set. The
 * set's first user also adds its pieces, and its last user removes them.
 *
 * Returns false, and changes nothing, if the class cannot use the port set because a different one
 * has, or had, the same number. The caller then writes ordinary cells. */
static bool write_shared(const struct writer *w, const struct flat *f)
{
	const uint64_t hash = portset_hash(f->allowed);
	const struct cells_portset_key key = {(uint32_t)(hash >> 32) | CLASSES_RESERVED, w->v6};
	const struct nft_set *map = &w->at->elements->tables.ip[w->v6].portsets[f->d];
	const struct nft_value *element =
		ELEMENTS_VALUES(nft_value_ip(&w->pod->ip[w->v6]),
				nft_value_number(w->class->number), nft_value_number(key.number));
	struct cells_portset *s = map_find(&w->at->portsets, &key);

	w->work->done += HASH_WORK;
	if (w->wanted ? s && s->hash != hash : !s || !elements_find(w->at->elements, map, element))
		return false;
	if (w->at->backlog && backlog_has_portset(w->at->backlog, key.number))
		elements_overtake(w->at->elements, 0); /* the kernel lacks the port set's pieces */
	elements_want(w->at->elements, w->wanted, map, element);
	s = MAP_GET(&w->at->portsets, struct cells_portset, &key);
	s->hash = hash;
	s->n_users = w->wanted ? s->n_users + 1 : s->n_users - 1;
	if (s->n_users == (w->wanted ? 1 : 0)) /* the first user was added, or the last removed */
		write_pieces(w, &(struct flat){f->d, f->allowed, .shared = key.number});
	if (!s->n_users)
		map_remove(&w->at->portsets, s);
	return true;
}

/* Writes the elements for the allowed ports: one cell if all ports are allowed, else a shared port
 * set if possible, else ordinary cells. */
static void write_flat(const struct writer *w, const struct flat *f)
{
	if (!portset_exceeds(f->allowed, PORTSET_ALL, f->for_all))
		return;
	if (portset_is_full(f->allowed, PORTSET_ALL))
		want_cell(w, set_of(w, f->d, WIDTH_ALL), 0, 0);
	else if (!w->class || !write_shared(w, f))
		write_pieces(w, f);
}

/* Returns the next class whose cells to write. With CELLS_FOLLOW, only changed classes are
 * returned. After the last class, it returns NULL and resets the cursor. */
static const struct classes_class *next_class(const struct writer *w)
{
	struct cells *at = w->at;
	const struct classes *all = at->classes;

	if (w->job == CELLS_FOLLOW)
		at->class = at->class ? at->class->next_changed : all->changed;
	else
		at->class = at->place < all->by_number.n ? classes_at(all, at->place) : NULL;
	at->place = at->class ? at->place + 1 : 0;
	return at->class;
}

/* Writes the cells of a direction with ClusterNetworkPolicy rules. It visits every class, because a
 * class that no rule of this pod matches may be allowed by default. */
static bool write_tiered(struct writer *w, enum netpol_direction d)
{
	struct cells *at = w->at;
	const struct classes_class *class;

	if (!at->rules) {
		at->rules = tiers_rules_new(&w->pod->pod, d, w->v6, w->work);
		w->class = NULL;
		w->wanted = w->job == CELLS_ADD;
		if (w->job != CELLS_FOLLOW)
			write_flat(w, &(struct flat){d, tiers_for_all(at->rules)});
	}
	while (!work_is_over(w->work)) {
		class = next_class(w);
		if (!class) {
			tiers_rules_free(TAKE_PTR(at->rules));
			return true;
		}
		if (take_class(w, class))
			write_flat(w, &(struct flat){d, tiers_flatten(at->rules, class, w->work),
						     tiers_for_all(at->rules)});
	}
	return false;
}

static bool write_tiers(struct writer *w)
{
	const struct judge_pod *pod = &w->pod->pod;
	unsigned *pass = &w->at->tiered_pass;

	for (; !pod->over && *pass < IPV__COUNT * NETPOL_DIRECTION__COUNT; ++*pass) {
		const enum netpol_direction d = *pass % NETPOL_DIRECTION__COUNT;

		w->v6 = *pass / NETPOL_DIRECTION__COUNT;
		if (pod->tiered[d] && ip_is_set(&w->pod->ip[w->v6]) && !write_tiered(w, d))
			return false;
	}
	*pass = 0;
	return true;
}

/* ---- one pod ---- */

/* Calls `write` for each rule of the pod, except in the directions that write_tiers() handles. */
static bool write_rules(struct writer *w, bool (*write)(struct writer *))
{
	for (; (w->rule = local_pods_rule(w->pod, &w->at->rule)); w->at->rule.rule++) {
		if (w->pod->pod.tiered[w->at->rule.direction])
			continue;
		if (work_is_over(w->work) || !write(w))
			return false;
		w->work->done++;
	}
	return true;
}

#define WANT(w, set, ...) \
	elements_want((w)->at->elements, (w)->job == CELLS_ADD, set, ELEMENTS_VALUES(__VA_ARGS__))

/* Writes one element for each direction: the element that isolates the pod, or else a cell that
 * allows everything. The cell keeps traffic flowing while a formerly isolated pod is still in the
 * kernel's set `selected`. */
static void write_isolation(const struct writer *w, bool v6)
{
	const struct tables_ip *t = &w->at->elements->tables.ip[v6];
	const struct nft_value ip = nft_value_ip(&w->pod->ip[v6]);

	for (size_t d = 0; ip_is_set(&w->pod->ip[v6]) && d < NETPOL_DIRECTION__COUNT; d++) {
		if (w->pod->pod.isolated[d])
			WANT(w, &t->selected[d], ip);
		else
			WANT(w, &t->all[d], ip, nft_value_number(CLASSES_ANY));
	}
}

/* Writes the elements that bind the pod's interface to its addresses. */
static void write_sources(const struct writer *w, const struct tables_sources *t)
{
	const struct local_pod *p = w->pod;
	const struct nft_value port = nft_value_name(p->port_name);

	if (!p->ifindex || p->routes)
		return;
	for (const struct local_pod *link = p; link; link = local_pods_next_link(p, link)) {
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			if (ip_is_set(&link->ip[v6]))
				WANT(w, &t->own[v6], port, nft_value_ip(&link->ip[v6]));
		}
	}
	WANT(w, &t->ports, port);
	if (judge_allows_all(&p->pod, NETPOL_OUT))
		WANT(w, &t->link_local, port);
}

static void write_bridge(const struct writer *w)
{
	const struct tables_bridge *t = &w->at->elements->tables.bridge;
	const struct local_pod *p = w->pod;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (ip_is_set(&p->ip[v6]) && local_pods_is_isolated(p))
			WANT(w, &t->isolated[v6], nft_value_ip(&p->ip[v6]));
	}
	write_sources(w, &t->sources);
	if (p->ifindex && !judge_allows_all(&p->pod, NETPOL_IN))
		WANT(w, &t->unicast, nft_value_name(p->port_name));
}

void cells_reset(struct cells *c)
{
	tiers_rules_free(c->rules);
	map_fini(&c->portsets);
	*c = (struct cells){.elements = c->elements,
			    .matchers = c->matchers,
			    .classes = c->classes,
			    .has_bridge = c->has_bridge,
			    .has_ptp = c->has_ptp};
}

static bool write_pod(struct cells *c, const struct local_pod *p, enum cells_job job,
		      struct work *work)
{
	struct writer w = {c, p, job, work};

	/* In each IP family, write the cells for all peers first, because they can make cells for
	 * single classes unnecessary. */
	for (; c->pass < 2 * IPV__COUNT; c->pass++) {
		const bool for_all = c->pass % 2 == 0;

		w.v6 = c->pass / 2;
		if (!ip_is_set(&p->ip[w.v6]) || (for_all && job == CELLS_FOLLOW))
			continue;
		if (!write_rules(&w, for_all ? write_for_all : write_for_classes))
			return false;
		elements_flush(c->elements);
	}
	if (!write_tiers(&w))
		return false;
	c->pass = 0;
	c->has_for_all = false;
	if (job == CELLS_FOLLOW)
		return true;
	write_isolation(&w, IPV4);
	write_isolation(&w, IPV6);
	if (c->has_bridge && !p->ptp)
		write_bridge(&w);
	if (c->has_ptp && p->ptp)
		write_sources(&w, &c->elements->tables.ptp);
	return true;
}

bool cells_write(struct cells *c, const struct local_pod *p, enum cells_job job, struct work *work)
{
	const bool done = write_pod(c, p, job, work);

	elements_flush(c->elements);
	return done;
}
