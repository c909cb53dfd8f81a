/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "model/object/row.h"

static const char *last_part(const char *path)
{
	const char *slash = strrchr(path, '/');

	return slash ? slash + 1 : path;
}

static int key_cmp(const void *a, const void *b)
{
	const struct sysctl *x = a, *y = b;
	int d = strcmp(last_part(x->path), last_part(y->path));

	return d ? d : strcmp(x->path, y->path);
}

bool sysctl_guards(const struct sysctl *want)
{
	return strcmp(last_part(want->path), "accept_ra") == 0 && strcmp(want->value, "2") == 0;
}

bool sysctl_is_rp_filter(const struct sysctl *s)
{
	return strcmp(last_part(s->path), "rp_filter") == 0;
}

static bool value_eq(const void *a, const void *b)
{
	const struct sysctl *x = a, *y = b;

	return strcmp(x->value, y->value) == 0;
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct sysctl *s = o;

	(void)m;
	text_add(t, "%s", s->path);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct sysctl *s = o;

	(void)m;
	if (s->value[0])
		row_format_escaped("= ", s->value, t);
	else
		text_add(t, "unreadable");
}

static struct object_place place(const void *o)
{
	const struct sysctl *s = o;

	return (struct object_place){text_begins(s->path, "net/ipv6/") ? FAMILY_V6 : FAMILY_V4};
}

static bool satisfies(const void *a, const void *b)
{
	const struct sysctl *want = a, *have = b;

	/* An unreadable sysctl does not exist in this kernel, so it cannot be written. */
	if (!have->value[0] || value_eq(want, have))
		return true;
	/* Only strict rp_filter drops Loden's packets, so the value 0 (off) can stay. Loose mode
	 * would cost a route lookup for each packet. */
	if (sysctl_is_rp_filter(want))
		return strcmp(have->value, "0") == 0;
	/* accept_ra = 0 can stay. A program such as networkd then handles router advertisements,
	 * and its routes remain when the host becomes a router. */
	return sysctl_guards(want) && strcmp(have->value, "0") == 0;
}

const struct object_row object_sysctl_row = {
	.name = "sysctl",
	.size = sizeof(struct sysctl),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
	.satisfied = satisfies,
	.may_be_absent = true,
};
