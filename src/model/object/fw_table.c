/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct fw_table *x = a, *y = b;
	int d = row_cmp_number(x->family, y->family);

	return d ? d : strcmp(x->name, y->name);
}

static bool value_eq(const void *a, const void *b)
{
	return fw_table_eq(a, b);
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct fw_table *f = o;

	(void)m;
	text_add(t, "%s ", fw_family_names[f->family]);
	row_format_escaped("", f->name, t);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct fw_table *f = o;

	(void)m;
	text_add(t, f->n_chains ? "chains" : "empty");
	for (size_t i = 0; i < f->n_chains; i++) {
		row_format_escaped(" ", f->chains[i].name, t);
		text_add(t, ":%u", f->chains[i].n_rules);
	}
	text_add(t, "%s%s", f->dormant ? " dormant" : "", f->extra ? " extra" : "");
}

static struct object_place place(const void *o)
{
	const struct fw_table *f = o;

	return (struct object_place){row_table_family(f->family), DEV_NONE};
}

static void change_format(const void *want, const void *have, struct text *t)
{
	fw_table_why(want, have, t);
}

const struct object_row object_fw_table_row = {
	.name = "fw_table",
	.size = sizeof(struct fw_table),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
	.change_format = change_format,
};
