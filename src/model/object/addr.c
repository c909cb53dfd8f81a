/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct addr *x = a, *y = b;
	int d = row_cmp_number(x->dev, y->dev);

	return d ? d : cidr_cmp(&x->cidr, &y->cidr);
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct addr *a = o;

	row_format_cidr(&a->cidr, t);
	text_add(t, " dev %s", TEXT_ESCAPED(devmap_name(m, a->dev)));
}

static struct object_place place(const void *o)
{
	const struct addr *a = o;

	return (struct object_place){row_ip_family(&a->cidr.ip), a->dev};
}

const struct object_row object_addr_row = {
	.name = "addr",
	.size = sizeof(struct addr),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.place = place,
};
