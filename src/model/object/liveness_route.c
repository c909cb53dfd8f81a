/* SPDX-License-Identifier: Apache-2.0 */
#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct liveness_route *x = a, *y = b;

	return ip_cmp(&x->shadow, &y->shadow);
}

static bool value_eq(const void *a, const void *b)
{
	const struct liveness_route *x = a, *y = b;

	return x->ifindex == y->ifindex && x->gone == y->gone && x->broken == y->broken;
}

/* Returns whether the route needs no repair. The loss of the pod's link is not damage to repair. */
static bool satisfied(const void *want, const void *have)
{
	const struct liveness_route *w = want, *h = have;

	return !h->broken && (w->ifindex == h->ifindex || (!w->ifindex && h->gone));
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct liveness_route *w = o;

	(void)m;
	row_format_ip("", &w->shadow, t);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct liveness_route *w = o;

	(void)m;
	if (w->ifindex && !w->gone)
		text_add(t, "of link %u", w->ifindex);
	else
		text_add(t, "of no link");
	if (w->broken)
		text_add(t, " incomplete");
}

static struct object_place place(const void *o)
{
	const struct liveness_route *w = o;

	return (struct object_place){row_ip_family(&w->shadow)};
}

static const char *label(const void *o)
{
	(void)o;
	return "policy";
}

const struct object_row object_liveness_route_row = {
	.name = "witness",
	.size = sizeof(struct liveness_route),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.satisfied = satisfied,
	.place = place,
	.label = label,
};
