/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "model/object/row.h"

static int key_cmp(const void *a, const void *b)
{
	const struct fw_chain *x = a, *y = b;
	int d = row_cmp_number(x->family, y->family);

	if (d == 0)
		d = strcmp(x->table, y->table);
	if (d == 0)
		d = strcmp(x->chain, y->chain);
	/* iptables-legacy has other tables with the same names. */
	return d ? d : row_cmp_number(x->owner == FW_OWNER_LEGACY, y->owner == FW_OWNER_LEGACY);
}

static bool value_eq(const void *a, const void *b)
{
	return fw_chain_eq(a, b);
}

static void key_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct fw_chain *f = o;

	(void)m;
	text_add(t, "%s ", fw_family_names[f->family]);
	row_format_escaped("", f->table, t);
	row_format_escaped(" ", f->chain, t);
}

static void value_format(const void *o, const struct devmap *m, struct text *t)
{
	const struct fw_chain *f = o;
	size_t n_at_end = 0;

	(void)m;
	if (f->owner == FW_OWNER_FLANNEL || f->owner == FW_OWNER_LEGACY) {
		text_add(t, "of flanneld");
		return;
	}
	if (f->n_ours == 0)
		text_add(t, "without our accepts");
	for (size_t i = 0; i < f->n_ours; i++) {
		if (!f->ours[i].at_end)
			continue;
		if (n_at_end++ > 0)
			text_add(t, ", ");
		fw_rule_format(&f->ours[i], t);
	}
	if (n_at_end < f->n_ours)
		text_add(t, "%s%zu accepts for a blanket drop", n_at_end ? ", " : "",
			 f->n_ours - n_at_end);
	if (f->ours_extra)
		text_add(t, ", more of ours");
	if (f->n_before > 0)
		text_add(t, ", behind %u rules", f->n_before);
	if (f->drops_before_ours)
		text_add(t, ", behind a drop");
	if (f->overrides_drop)
		text_add(t, ", before a drop");
	if (f->policy_drop)
		text_add(t, ", policy drop");
}

static struct object_place place(const void *o)
{
	const struct fw_chain *f = o;

	return (struct object_place){row_table_family(f->family), DEV_NONE};
}

static bool satisfies(const void *want, const void *have)
{
	return fw_chain_satisfied(want, have);
}

const struct object_row object_fw_chain_row = {
	.name = "fw_chain",
	.size = sizeof(struct fw_chain),
	.key_cmp = key_cmp,
	.key_format = key_format,
	.value_eq = value_eq,
	.value_format = value_format,
	.place = place,
	.satisfied = satisfies,
	.may_be_absent = true,
};
