/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

const char *const route_type_names[ROUTE__COUNT] = {
	[ROUTE_UNICAST] = "unicast",
	[ROUTE_BLACKHOLE] = "blackhole",
	[ROUTE_UNREACHABLE] = "unreachable",
	[ROUTE_OTHER] = "other",
};
static_assert(ROUTE__COUNT == 4, "name the new type");

static void format_via(const struct ip *via, enum dev dev, bool onlink, const struct devmap *m,
		       struct text *t)
{
	if (ip_is_set(via))
		row_format_ip("via ", via, t);
	text_add(t, "%sdev %s%s", ip_is_set(via) ? " " : "", TEXT_ESCAPED(devmap_name(m, dev)),
		 onlink ? " onlink" : "");
}

/* Writes a next hop through a foreign link, which has no role. */
static void format_via_index(const struct ip *via, uint32_t ifindex, struct text *t)
{
	if (ip_is_set(via))
		row_format_ip("via ", via, t);
	text_add(t, "%sifindex %u", ip_is_set(via) ? " " : "", ifindex);
}

static int key_cmp(const void *a, const void *b)
{
	const struct route *x = a, *y = b;
	int d = cidr_cmp(&x->dst, &y->dst);

	return d ? d : row_cmp_number(x->metric, y->metric);
}

static bool value_eq(const void *a, const void *b)
{
	const struct route *x = a, *y = b;
	const bool same_next_hop = x->dev == y->dev && ip_eq(&x->via, &y->via) &&
				   x->onlink == y->onlink && x->nhid == y->nhid;
	const bool same_mtu = x->any_mtu || x->mtu_bytes == y->mtu_bytes;

	return same_next_hop && same_mtu && x->type == y->type && x->proto == y->proto &&
	       x->scope == y->scope;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct route *r = o;

	(void)m;
	row_format_cidr(&r->dst, t);
	if (r->metric > 0)
		text_add(t, " metric %u", r->metric);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct route *r = o;

	if (r->type != ROUTE_UNICAST)
		text_add(t, "%s", route_type_names[r->type]);
	else if (r->nhid > 0)
		text_add(t, "nhid %u", r->nhid);
	else if (r->oif > 0)
		format_via_index(&r->via, r->oif, t);
	else
		format_via(&r->via, r->dev, r->onlink, m, t);
	if (r->mtu_bytes > 0)
		text_add(t, " mtu %u", r->mtu_bytes);
	if (r->scope > 0)
		text_add(t, " scope %u", r->scope);
	if (r->proto != ROUTE_PROTO_LODEN)
		text_add(t, " proto %u", r->proto);
}

static struct object_place place(const void *o)
{
	const struct route *r = o;

	return (struct object_place){row_ip_family(&r->dst.ip), r->dev};
}

const struct object_row object_route_row = {
	.name = "route",
	.size = sizeof(struct route),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
	.several = true,
};
