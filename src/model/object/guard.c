/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct guard *x = a, *y = b;

	return row_cmp_number(x->family, y->family);
}

static bool value_eq(const void *a, const void *b)
{
	const struct guard *x = a, *y = b;

	return x->port == y->port && x->vni == y->vni && x->altered == y->altered;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct guard *g = o;

	(void)m;
	text_add(t, "%s", fw_family_names[g->family]);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct guard *g = o;

	(void)m;
	text_add(t, "udp port %u vni %u from peers alone%s", g->port, g->vni,
		 g->altered ? " altered" : "");
}

static struct object_place place(const void *o)
{
	const struct guard *g = o;

	return (struct object_place){row_table_family(g->family), DEV_NONE};
}

const struct object_row object_guard_row = {
	.name = "guard",
	.size = sizeof(struct guard),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
};
