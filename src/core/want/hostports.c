/* SPDX-License-Identifier: Apache-2.0 */
#include "core/want/hostports.h"

#include <netinet/in.h>
#include <string.h>

#include "core/cni/hostport_rules.h"
#include "core/cni/hostports.h"

struct hostports_kept {
	struct hostport_table table; /* the table's desired contents */
	struct hostports needless;
	/* Elements of the current dump: `found` has the new ones, and `still` has those that are
	 * due for deletion (`needless`) but still exist. */
	struct hostports found, still;
	/* Notifications were lost. So the table's contents in the next dump become the wanted ones,
	 * unless the whole table has been deleted. */
	bool in_doubt;
	bool relearns; /* the contents in the current dump become the desired ones */
	/* The table comes from the previous agent's saved state, and its pods have not been checked
	 * yet. */
	bool saved;
};

bool hostports_has(const struct object *o)
{
	const struct nft_table *table = object_nft_table(o);

	return table && table->role == NFT_ROLE_HOSTPORTS;
}

static struct hostports_kept *find(const struct hostports_memory *m, const struct nft_table *table)
{
	for (size_t i = 0; i < m->n; i++) {
		if (nft_table_cmp(&m->v[i].table.nft, table) == 0)
			return &m->v[i];
	}
	return NULL;
}

/* Finds or adds the entry for a table. Returns NULL if there are too many tables, or if the table
 * only has a name like that of a host port table. */
static struct hostports_kept *keep(struct hostports_memory *m, const struct nft_table *table,
				   bool relearns)
{
	struct hostports_kept *k = find(m, table);

	if (k || m->n == HOSTPORT_TABLES_MAX || !hostport_is_table(table->family, table->name))
		return k;
	m->v = arena_room(&m->arena, m->v, m->n, &m->room, sizeof(*k));
	k = &m->v[m->n++];
	*k = (struct hostports_kept){.table.nft = *table, .relearns = relearns};
	k->table.nft.dormant = false;
	return k;
}

static void add_copy(struct hostports *to, struct hostport p, struct arena *a)
{
	p.comment = p.comment[0] ? arena_strdup(a, p.comment) : "";
	hostport_add(to, &p, a);
}

static struct hostports copy(const struct hostports *list, struct arena *a)
{
	struct hostports to = {arena_array(a, struct hostport, list->n), .room = list->n};

	for (size_t i = 0; i < list->n; i++)
		add_copy(&to, list->v[i], a);
	return to;
}

/* Copies all data into a new arena, so that no pointer stays borrowed and old lists are freed. */
static void compact(struct hostports_memory *m)
{
	struct hostports_memory to = {.n = m->n, .room = m->n, .localnet = m->localnet};

	if (!m->n)
		return;
	to.v = arena_array(&to.arena, struct hostports_kept, m->n);
	for (struct hostports_kept *k = memcpy(to.v, m->v, m->n * sizeof(*k)); k < to.v + to.n;
	     k++) {
		k->table.entry = nft_rule_copy(&k->table.entry, &to.arena);
		k->table.elements = copy(&k->table.elements, &to.arena);
		k->needless = copy(&k->needless, &to.arena);
		k->found = copy(&k->found, &to.arena);
		k->still = copy(&k->still, &to.arena);
	}
	arena_fini(&m->arena);
	*m = to;
}

/* ---- learning ---- */

bool hostports_learn_news(struct hostports_memory *m, const struct hostport_news *news)
{
	struct arena *a = &m->arena;
	bool rules = false;

	for (size_t i = 0; i < news->n; i++) {
		const struct hostport_table *said = &news->v[i].table;
		struct hostports_kept *k = keep(m, &said->nft, false);
		struct hostports elements = copy(&said->elements, a);

		if (!k)
			continue;
		hostport_sort(&elements);
		k->table.elements = hostport_merge(&k->table.elements, &elements, a);
		if (news->v[i].deleted)
			k->table.elements = hostport_minus(&k->table.elements, &elements, a);
		for (size_t j = 0; j < said->rules.n; j++)
			hostport_rules_learn(&k->table, said->rules.v[j].chain,
					     &said->rules.v[j].rule, a);
		rules |= said->rules.n > 0;
	}
	for (size_t i = 0; i < m->n; i++) {
		m->v[i].in_doubt |= news->lost;
		m->v[i].saved |= news->saved;
	}
	m->localnet = false;
	compact(m);
	return rules;
}

/* Returns whether Loden has created the element. An administrator's element is left alone. */
static bool is_ours(const struct hostport *p)
{
	return !ip_is_set(&p->pod) || strstr(p->comment, ", net: ");
}

static bool is_needless(const struct hostports_kept *k, const struct hostport *p)
{
	const struct hostport *known = hostport_find(&k->needless, p);

	return known && hostport_eq(known, p);
}

/* This relies on the order of a dump: tables, sets, elements, and then chains. */
void hostports_learn_object(struct hostports_memory *m, const struct object *have)
{
	struct hostports_kept *k = keep(m, object_nft_table(have), true);
	struct hostport p;

	if (!k)
		return;
	if (have->kind == OBJECT_NFT_SET && k->in_doubt) {
		k->table.elements.n = 0;
		k->relearns = true;
	} else if (have->kind == OBJECT_NFT_ELEMENT && hostport_of(have->nft_element, &p)) {
		if (is_needless(k, &p))
			add_copy(&k->still, p, &m->arena);
		else if (is_ours(&p) && !hostport_find(&k->table.elements, &p))
			add_copy(&k->found, p, &m->arena);
	} else if (have->kind == OBJECT_NFT_CHAIN && (k->relearns || k->found.n)) {
		for (size_t i = 0; i < have->nft_chain->n_rules; i++)
			hostport_rules_learn(&k->table, have->nft_chain->name,
					     &have->nft_chain->rules[i], &m->arena);
	}
}

bool hostports_learn_dump(struct hostports_memory *m, unsigned kinds)
{
	bool new = false, used = false;

	for (size_t i = 0; i < m->n && (kinds & OBJECT_BIT(OBJECT_NFT_ELEMENT)); i++) {
		struct hostports_kept *k = &m->v[i];

		new |= k->found.n || k->relearns;
		used |= k->needless.n > 0;
		hostport_sort(&k->found);
		hostport_sort(&k->still);
		if (k->found.n)
			k->table.elements =
				hostport_merge(&k->found, &k->table.elements, &m->arena);
		k->needless = k->still;
		k->found = k->still = (struct hostports){0};
		k->relearns = false;
		k->in_doubt &= !(kinds & OBJECT_BIT(OBJECT_NFT_SET));
	}
	if (new || used)
		compact(m);
	return new;
}

/* Returns whether the table has host ports of pods, or route_localnet guards. Other tables are
 * neither repaired nor updated. */
static bool is_used(const struct hostport_table *t)
{
	bool used = t->guards_all;

	for (size_t i = 0; i < t->elements.n && !used; i++)
		used = t->elements.v[i].set != HOSTPORT_SERVICE;
	return used;
}

/* Removes the elements of pods that are gone, and adds the route_localnet guards that release 0.2.0
 * does not write. Only the plugin removes a guard, because route_localnet must be turned off
 * first. */
static void follow_pods(struct hostports_memory *m, struct hostports_kept *k,
			const struct ifaces *node, const struct cidr *network, const char *bridge)
{
	struct hostport_table *t = &k->table;
	struct arena *a = &m->arena;
	struct hostport guard = hostports_own_guard(bridge);
	struct hostports rest = {0}, guards = {0};
	const struct hostport *last = NULL;
	bool gone = false;

	if (t->guards_all && bridge[0])
		hostport_add(&guards, &guard, a);
	for (size_t i = 0; i < t->elements.n; i++) {
		const struct hostport *p = &t->elements.v[i];
		const struct iface *link =
			hostports_needs_localnet(p) ? hostport_link(node, &p->pod) : NULL;

		/* Check each pod only once, because it may have thousands of ports. */
		if (!last || !ip_eq(&last->pod, &p->pod) || strcmp(last->comment, p->comment) != 0)
			gone = k->saved ? ip_is_set(&p->pod) && !hostport_lives(p, node)
					: hostport_is_gone(p, node, network);
		last = p;
		if (!gone)
			hostport_add(&rest, p, a);
		else
			m->localnet = false; /* the next call computes it again */
		if (!link || (gone && !t->guards_all))
			continue;
		m->localnet |= !gone && strcmp(link->name, bridge) == 0;
		guard = hostports_own_guard(link->name);
		hostport_add(&guards, &guard, a);
	}
	hostport_sort(&guards);
	t->elements = hostport_merge(&guards, &rest, a);
	t->guards_all = false;
}

bool hostports_learn_node(struct hostports_memory *m, const struct ifaces *node,
			  const struct cidr networks[IPV__COUNT], const char *bridge)
{
	struct arena *a = &m->arena;
	const bool localnet = m->localnet;
	bool changed = false;

	for (size_t i = 0; i < m->n; i++) {
		struct hostports_kept *k = &m->v[i];
		const struct hostport_table before = k->table;
		struct hostports out;

		if (!is_used(&before))
			continue;
		follow_pods(m, k, node, &networks[before.nft.family == FW_IP6], bridge);
		hostports_follow(&k->table, node, a);
		out = hostport_minus(&before.elements, &k->table.elements, a);
		/* Delete nothing because of a saved table: its pods are not proven to be gone. */
		if (!k->saved)
			k->needless = hostport_merge(&k->needless, &out, a);
		k->saved = false;
		changed |= out.n || before.elements.n != k->table.elements.n || before.guards_all;
	}
	compact(m);
	return changed || localnet != m->localnet;
}

/* ---- the wanted state ---- */

static void want_table(const struct hostport_table *t, struct arena *a, struct netstate *ret)
{
	struct nft_set *sets = arena_array(a, struct nft_set, HOSTPORT__COUNT);
	struct nft_element *e = netstate_append(ret, OBJECT_NFT_ELEMENT, t->elements.n, a);
	struct nft_chain chains[HOSTPORT_RULES_CHAINS];
	const size_t n = hostport_rules_chains(t, a, chains);

	*(struct nft_table *)netstate_append(ret, OBJECT_NFT_TABLE, 1, a) = t->nft;
	for (enum hostport_set set = 0; set < HOSTPORT__COUNT; set++)
		sets[set] = hostport_nft_set(&t->nft, set);
	memcpy(netstate_append(ret, OBJECT_NFT_SET, HOSTPORT__COUNT, a), sets,
	       HOSTPORT__COUNT * sizeof(*sets));
	for (size_t i = 0; i < t->elements.n; i++)
		e[i] = hostport_nft_element(&sets[t->elements.v[i].set], &t->elements.v[i], a);
	memcpy(netstate_append(ret, OBJECT_NFT_CHAIN, n, a), chains, n * sizeof(*chains));
}

void hostports_want_all(const struct hostports_memory *m, struct arena *a, struct netstate *ret)
{
	for (size_t i = 0; m && i < m->n; i++) {
		if (is_used(&m->v[i].table))
			want_table(&m->v[i].table, a, ret);
	}
}

void hostports_note_port(const struct hostports_memory *m, uint16_t port, struct conditions *ret)
{
	char pod[IP_STRLEN];

	for (size_t i = 0; i < m->n; i++) {
		for (size_t j = 0; j < m->v[i].table.elements.n; j++) {
			const struct hostport *p = &m->v[i].table.elements.v[j];

			if (p->proto != IPPROTO_UDP || p->port != port || ip_is_loopback(&p->at))
				continue;
			conditions_add(
				ret, FAULT_HOST_PORT_CONFLICT,
				"the pod %s has the host port %u/udp, and so captures the overlay "
				"traffic",
				ip_format(&p->pod, pod), port);
		}
	}
}

bool hostports_may_delete(const struct hostports_memory *m, const struct object *have)
{
	const struct hostports_kept *k = m ? find(m, object_nft_table(have)) : NULL;
	struct hostport p;

	return k && have->kind == OBJECT_NFT_ELEMENT && hostport_of(have->nft_element, &p) &&
	       is_needless(k, &p);
}
