/* SPDX-License-Identifier: Apache-2.0 */
#include "model/plan.h"

const char *const op_verb_names[OP__COUNT] = {
	[OP_ADD] = "add",
	[OP_SET] = "set",
	[OP_RECREATE] = "recreate",
	[OP_DEL] = "del",
};
static_assert(OP__COUNT == 4, "name the new verb");

void op_format_brief(const struct op *op, const struct devmap *m, struct text *t)
{
	if (op->object.kind != OBJECT_LINK && op->object.kind != OBJECT_ENVFILE) {
		op_format(op, m, t);
		return;
	}
	text_add(t, "%s.%s ", object_kind_name(op->object.kind), op_verb_names[op->verb]);
	object_format_key(&op->object, m, t);
	if (op->object.kind == OBJECT_LINK)
		text_add(t, " %s", link_kind_names[op->object.link->kind]);
}

void op_format(const struct op *op, const struct devmap *m, struct text *t)
{
	char buf[OP_STRLEN] = "";
	struct text value = TEXT(buf);

	text_add(t, "%s.%s ", object_kind_name(op->object.kind), op_verb_names[op->verb]);
	object_format_key(&op->object, m, t);
	object_format_value(&op->object, m, &value);
	if (value.len > 0)
		text_add(t, " %s", buf);
	if (!op->old.any)
		return;
	value = TEXT(buf);
	object_format_change(&op->object, &op->old, m, &value);
	if (value.len > 0)
		text_add(t, " (%s)", buf);
}
