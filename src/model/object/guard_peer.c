/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct guard_peer *x = a, *y = b;

	return ip_cmp(&x->ip, &y->ip);
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct guard_peer *p = o;

	(void)m;
	row_format_ip("", &p->ip, t);
}

static struct object_place place(const void *o)
{
	const struct guard_peer *p = o;

	return (struct object_place){row_ip_family(&p->ip), DEV_NONE};
}

const struct object_row object_guard_peer_row = {
	.name = "guard_peer",
	.size = sizeof(struct guard_peer),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.place = place,
};
