/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct neigh *x = a, *y = b;
	int d = row_cmp_number(x->dev, y->dev);

	return d ? d : ip_cmp(&x->ip, &y->ip);
}

static bool value_eq(const void *a, const void *b)
{
	const struct neigh *x = a, *y = b;

	return mac_eq(&x->mac, &y->mac) && x->permanent == y->permanent;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct neigh *n = o;

	row_format_ip("", &n->ip, t);
	text_add(t, " dev %s", TEXT_ESCAPED(devmap_name(m, n->dev)));
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct neigh *n = o;

	(void)m;
	if (n->dev == DEV_BRIDGE)
		text_add(t, "proxy");
	else
		row_format_mac("mac ", &n->mac, t);
	if (!n->permanent)
		text_add(t, " not permanent");
}

static struct object_place place(const void *o)
{
	const struct neigh *n = o;

	return (struct object_place){row_ip_family(&n->ip), n->dev};
}

const struct object_row object_neigh_row = {
	.name = "neigh",
	.size = sizeof(struct neigh),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
};
