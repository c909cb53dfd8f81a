/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct link *x = a, *y = b;

	return row_cmp_number(x->dev, y->dev);
}

static bool value_eq(const void *a, const void *b)
{
	return link_compare(a, b, NULL) == LINK_SAME;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct link *l = o;

	row_format_escaped("", l->name[0] ? l->name : devmap_name(m, l->dev), t);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct link *l = o;
	const struct link_vxlan *v = &l->vxlan;

	text_add(t, "%s", link_kind_names[l->kind]);
	if (l->kind == LINK_VXLAN) {
		text_add(t, " vni %u port %u", v->vni, v->port);
		if (ip_is_set(&v->local))
			row_format_ip(" local ", &v->local, t);
		if (v->lower != DEV_NONE)
			text_add(t, " lower %s", TEXT_ESCAPED(devmap_name(m, v->lower)));
		text_add(t, "%s%s%s%s%s%s%s%s", v->learning ? " learning" : "",
			 v->gbp ? " gbp" : "", v->l2miss ? " l2miss" : "",
			 v->l3miss ? " l3miss" : "", v->proxy ? " proxy" : "", v->rsc ? " rsc" : "",
			 v->external ? " external" : "", v->group ? " group" : "");
	}
	if (ip_is_set(&l->ipip.local))
		row_format_ip(" local ", &l->ipip.local, t);
	if (ip_is_set(&l->ipip.remote))
		row_format_ip(" remote ", &l->ipip.remote, t);
	if (l->tunnel.port) {
		text_add(t, " port %u", l->tunnel.port);
		row_format_ip(" local ", &l->tunnel.local, t);
	}
	if (l->kind == LINK_WIREGUARD)
		text_add(t, " port %u", l->wireguard.port);
	if (l->mtu_bytes > 0)
		text_add(t, " mtu %u", l->mtu_bytes);
	if (mac_is_set(&l->mac))
		row_format_mac(" mac ", &l->mac, t);
	text_add(t, l->up ? " up" : " down");
	if (l->alias[0])
		row_format_escaped(" alias ", l->alias, t);
}

static struct object_place place(const void *o)
{
	const struct link *l = o;

	return (struct object_place){row_dev_family(l->dev), l->dev};
}

static void change_format(const void *want, const void *have, struct text *t)
{
	link_compare(want, have, t);
}

static uint32_t key_number(const void *o)
{
	return ((const struct link *)o)->dev;
}

const struct object_row object_link_row = {
	.name = "link",
	.size = sizeof(struct link),
	.key_cmp = key_cmp,
	.key_number = key_number,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
	.change_format = change_format,
};
