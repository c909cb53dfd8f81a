/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct port *x = a, *y = b;

	return row_cmp_number(x->ifindex, y->ifindex);
}

static bool value_eq(const void *a, const void *b)
{
	const struct port *x = a, *y = b;

	return x->place == y->place && x->hairpin == y->hairpin && x->isolated == y->isolated;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct port *p = o;

	(void)m;
	row_format_escaped("", p->name, t);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct port *p = o;

	if (p->place == PORT_ON)
		text_add(t, "on %s%s%s", devmap_name(m, DEV_BRIDGE), p->hairpin ? " hairpin" : "",
			 p->isolated ? " isolated" : "");
	else if (p->place == PORT_PTP)
		text_add(t, "ptp");
	else
		text_add(t, "off %s", devmap_name(m, DEV_BRIDGE));
}

static struct object_place place(const void *o)
{
	(void)o;
	return (struct object_place){FAMILY_BOTH, DEV_BRIDGE};
}

static uint32_t key_number(const void *o)
{
	return ((const struct port *)o)->ifindex;
}

const struct object_row object_port_row = {
	.name = "port",
	.size = sizeof(struct port),
	.key_cmp = key_cmp,
	.key_number = key_number,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
};
