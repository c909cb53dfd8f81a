/* SPDX-License-Identifier: Apache-2.0 */
#include "model/hostport.h"

#include <stdlib.h>
#include <string.h>

#include "base/byte_order.h"
#include "model/port.h"

bool hostport_is_table(enum fw_family family, const char *name)
{
	return (family == FW_IP || family == FW_IP6) && text_begins(name, HOSTPORT_TABLE) &&
	       strlen(name) < FW_NAME_SIZE;
}

const char *const hostport_set_names[] = {"ports",	"ports_at", "hairpin", "masqueraded",
					  "neighbours", "services", "guarded"};
static_assert(ARRAY_SIZE(hostport_set_names) == HOSTPORT__COUNT, "a set without a name");

/* ---- lists ---- */

static bool is_map(enum hostport_set set)
{
	return set == HOSTPORT_ANY || set == HOSTPORT_AT;
}

static int hostport_cmp(const struct hostport *a, const struct hostport *b)
{
	int d = (int)a->set - (int)b->set;

	if (!d)
		d = ip_cmp(&a->at, &b->at);
	if (!d && is_map(a->set))
		return a->proto != b->proto ? a->proto - b->proto : a->port - b->port;
	if (!d)
		d = ip_cmp(&a->pod, &b->pod);
	return d ? d : strcmp(a->link, b->link);
}

bool hostport_eq(const struct hostport *a, const struct hostport *b)
{
	return hostport_cmp(a, b) == 0 && ip_eq(&a->pod, &b->pod) && a->pod_port == b->pod_port &&
	       strcmp(a->comment, b->comment) == 0;
}

void hostport_add(struct hostports *to, const struct hostport *p, struct arena *a)
{
	to->v = arena_room(a, to->v, to->n, &to->room, sizeof(*p));
	to->v[to->n++] = *p;
}

static int cmp(const void *a, const void *b)
{
	return hostport_cmp(a, b);
}

static int order(const void *a, const void *b)
{
	const struct hostport *x = a, *y = b;
	int d = hostport_cmp(x, y);

	return d ? d : x->pod_port - y->pod_port;
}

void hostport_sort(struct hostports *p)
{
	size_t n = 0;

	if (!p->n)
		return;
	qsort(p->v, p->n, sizeof(*p->v), order);
	for (size_t i = 0; i < p->n; i++) {
		if (!n || hostport_cmp(&p->v[n - 1], &p->v[i]) != 0)
			p->v[n++] = p->v[i];
	}
	p->n = n;
}

const struct hostport *hostport_find(const struct hostports *in, const struct hostport *p)
{
	return in->n ? bsearch(p, in->v, in->n, sizeof(*in->v), cmp) : NULL;
}

struct hostports hostport_merge(const struct hostports *old, const struct hostports *new,
				struct arena *a)
{
	const size_t room = old->n + new->n;
	struct hostports all = {arena_array(a, struct hostport, room), .room = room};
	size_t j = 0;

	for (size_t i = 0; i < old->n; i++) {
		while (j < new->n && hostport_cmp(&new->v[j], &old->v[i]) < 0)
			hostport_add(&all, &new->v[j++], a);
		if (j == new->n || hostport_cmp(&new->v[j], &old->v[i]) != 0)
			hostport_add(&all, &old->v[i], a);
	}
	while (j < new->n)
		hostport_add(&all, &new->v[j++], a);
	return all;
}

struct hostports hostport_minus(const struct hostports *all, const struct hostports *others,
				struct arena *a)
{
	struct hostports rest = {0};

	for (size_t i = 0; i < all->n; i++) {
		const struct hostport *other = hostport_find(others, &all->v[i]);

		if (!other || !hostport_eq(other, &all->v[i]))
			hostport_add(&rest, &all->v[i], a);
	}
	return rest;
}

/* ---- sets and elements ---- */

enum _packed_ part {
	END,
	AT,
	POD,
	PROTO,
	PORT,
	POD_PORT,
	LINK,
	PART__COUNT
};

#define PARTS_MAX 5

/* The fields of an element in each set. In a map, the last two fields are the data. */
static const enum part layouts[HOSTPORT__COUNT][PARTS_MAX + 1] = {
	[HOSTPORT_ANY] = {PROTO, PORT, POD, POD_PORT},
	[HOSTPORT_AT] = {AT, PROTO, PORT, POD, POD_PORT},
	[HOSTPORT_HAIRPIN] = {AT, POD},
	[HOSTPORT_MASQUERADE] = {POD},
	[HOSTPORT_NEIGHBOURS] = {LINK, POD},
	[HOSTPORT_SERVICE] = {AT},
	[HOSTPORT_GUARDED] = {LINK},
};

struct nft_set hostport_nft_set(const struct nft_table *table, enum hostport_set set)
{
	const enum nft_type ip = table->family == FW_IP6 ? NFT_TYPE_IP6 : NFT_TYPE_IP4;

	const enum nft_type types[PART__COUNT] = {
		[AT] = ip,
		[POD] = ip,
		[PROTO] = NFT_TYPE_PROTO,
		[PORT] = NFT_TYPE_PORT,
		[POD_PORT] = NFT_TYPE_PORT,
		[LINK] = NFT_TYPE_NAME,
	};
	struct nft_set s = {.table = *table, .name = hostport_set_names[set]};
	enum nft_type *to = s.key;

	for (const enum part *part = layouts[set]; *part; part++) {
		if (*part == POD && is_map(set))
			to = s.data;
		*to++ = types[*part];
	}
	return s;
}

struct nft_element hostport_nft_element(const struct nft_set *set, const struct hostport *p,
					struct arena *a)
{
	const struct nft_value all[PART__COUNT] = {
		[AT] = nft_value_ip(&p->at),
		[POD] = nft_value_ip(&p->pod),
		[PROTO] = nft_value_byte(p->proto),
		[PORT] = nft_value_port(p->port),
		[POD_PORT] = nft_value_port(p->pod_port),
		[LINK] = nft_value_name(p->link),
	};
	struct nft_value values[PARTS_MAX];

	for (size_t i = 0; i < PARTS_MAX; i++)
		values[i] = all[layouts[p->set][i]];
	return nft_element_make(set, values, p->comment, a);
}

enum hostport_set hostport_set_of(const char *name)
{
	enum hostport_set set = 0;

	while (set < HOSTPORT__COUNT && strcmp(name, hostport_set_names[set]) != 0)
		set++;
	return set;
}

bool hostport_of(const struct nft_element *e, struct hostport *ret)
{
	const size_t ip_size = e->set->table.family == FW_IP6 ? 16 : 4;
	struct hostport p = {.set = hostport_set_of(e->set->name)};
	struct nft_value v[PART__COUNT] = {0};
	struct nft_set ours;

	if (p.set == HOSTPORT__COUNT)
		return false;
	ours = hostport_nft_set(&e->set->table, p.set);
	if (!nft_set_eq(&ours, e->set))
		return false;
	for (size_t i = 0; layouts[p.set][i]; i++) {
		const enum part part = layouts[p.set][i];

		v[part] = nft_element_value(e, i);
		if (part == AT || part == POD)
			*(part == AT ? &p.at : &p.pod) = ip_from_bytes(v[part].b, ip_size);
	}
	p.proto = v[PROTO].b[0];
	p.port = get_be16(v[PORT].b);
	p.pod_port = get_be16(v[POD_PORT].b);
	memcpy(p.link, v[LINK].b, sizeof(p.link) - 1);
	p.comment = nft_element_comment(e);
	*ret = p;
	return true;
}

/* ---- connections ---- */

/* Finds the connection's host port. Like the rules, it prefers an element for the destination
 * address to one for all addresses. */
static const struct hostport *port_of(const struct hostports *in, const struct connection *c)
{
	struct hostport key = {.set = HOSTPORT_ANY, .proto = c->proto, .port = c->to_port};
	const struct hostport *any = hostport_find(in, &key), *at;

	key.set = HOSTPORT_AT;
	key.at = c->to;
	at = hostport_find(in, &key);
	return at ? at : any;
}

bool hostport_misleads(const struct hostports *changed, const struct hostports *now,
		       const struct connection *c)
{
	const struct hostport service = {.set = HOSTPORT_SERVICE, .at = c->to};
	const struct hostport *p = port_of(now, c);

	if (!port_of(changed, c) || hostport_find(now, &service))
		return false;
	return !ip_eq(&c->answers, p ? &p->pod : &c->to) ||
	       c->answers_port != (p ? p->pod_port : c->to_port);
}

/* ---- pods ---- */

const struct iface *hostport_link(const struct ifaces *node, const struct ip *pod)
{
	const struct host_route *best = NULL;
	const struct iface *found = NULL;

	for (size_t i = 0; i < node->n_routes; i++) {
		const struct host_route *r = &node->routes[i];

		if (cidr_contains(&r->dst, pod) &&
		    (!best || r->dst.len > best->dst.len ||
		     (r->dst.len == best->dst.len && r->metric < best->metric)))
			best = r;
	}
	for (const struct iface *l = node->ifaces; l < node->ifaces + node->n_ifaces; l++) {
		if (best && best->on_link && l->ifindex == best->ifindex)
			found = l;
		/* `node` does not list the routes of Loden's own bridge, so use its addresses. */
		for (size_t i = 0; l->bridge && l->overlay && i < l->n_addrs; i++) {
			const struct cidr *subnet = &l->addrs[i].cidr;

			if (cidr_contains(subnet, pod) && (!best || best->dst.len < subnet->len))
				return l;
		}
	}
	return found;
}

/* Returns whether the interface may belong to a pod. That includes a veth that was detached from
 * the bridge, or has lost its route. A veth with a network prefix belongs to the node itself; the
 * veth of a ptp pod has only /32 or /128 addresses. */
static bool may_be_of_pod(const struct iface *link, const struct iface *bridge)
{
	if (bridge && link->master)
		return link->master == bridge->ifindex;
	for (size_t i = 0; i < link->n_addrs; i++) {
		const struct cidr *address = &link->addrs[i].cidr;

		if (!ip_is_link_local(&address->ip) && address->len < cidr_max_len(address))
			return false;
	}
	return link->veth;
}

/* Returns the hash of the container id in the element's comment; 0 = the comment has no usable
 * id. */
static uint64_t container_of(const struct hostport *p)
{
	const char *id = strstr(p->comment, ", id: ");
	const bool cut = strlen(p->comment) == NFT_COMMENT_SIZE - 1;
	const size_t n = id ? strlen(id += strlen(", id: ")) : 0;

	return !id || (cut && n < PORT_ID_CHARS) ? 0 : port_hash_id(id, n);
}

bool hostport_lives(const struct hostport *p, const struct ifaces *node)
{
	const uint64_t container = container_of(p);

	for (size_t i = 0; container && i < node->n_ifaces; i++) {
		if (node->ifaces[i].container == container)
			return true;
	}
	return false;
}

bool hostport_is_gone(const struct hostport *p, const struct ifaces *node,
		      const struct cidr *network)
{
	const struct iface *bridge;

	if (!container_of(p) || node->routes_cut || node->n_ifaces == LIMIT_IFACES ||
	    hostport_lives(p, node))
		return false;
	bridge = hostport_link(node, &p->pod);
	if (bridge ? !bridge->bridge : !cidr_is_set(network) || !cidr_contains(network, &p->pod))
		return false;
	for (size_t i = 0; i < node->n_ifaces; i++) {
		if (!node->ifaces[i].container && may_be_of_pod(&node->ifaces[i], bridge))
			return false;
	}
	return true;
}
