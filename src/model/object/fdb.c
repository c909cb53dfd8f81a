/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct fdb *x = a, *y = b;
	int d = row_cmp_number(x->dev, y->dev);

	return d ? d : mac_cmp(&x->mac, &y->mac);
}

static bool value_eq(const void *a, const void *b)
{
	const struct fdb *x = a, *y = b;

	return ip_eq(&x->dst, &y->dst) && x->permanent == y->permanent;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct fdb *f = o;

	row_format_mac("", &f->mac, t);
	text_add(t, " dev %s", TEXT_ESCAPED(devmap_name(m, f->dev)));
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct fdb *f = o;

	(void)m;
	row_format_ip("dst ", &f->dst, t);
	if (!f->permanent)
		text_add(t, " not permanent");
}

static struct object_place place(const void *o)
{
	const struct fdb *f = o;

	return (struct object_place){row_dev_family(f->dev), f->dev};
}

const struct object_row object_fdb_row = {
	.name = "fdb",
	.size = sizeof(struct fdb),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
	.several = true,
};
