/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_PLAN_H
#define MODEL_PLAN_H
/* A plan: the ops that turn the kernel's state into the wanted state, in their order.
 *
 * Ops borrow their objects, so a plan is valid as long as the wanted state and the diff that made
 * it. Each op can be written as one line. `loden plan`, logs, tests and errors show that line.
 */

#include "model/netstate.h"

enum op_verb {
	OP_ADD,	     /* the object does not exist yet */
	OP_SET,	     /* the object differs, and is replaced or changed in place */
	OP_RECREATE, /* the object is deleted and created again; only for links */
	OP_DEL,	     /* the object exists, but is not desired */
	OP__COUNT,
};

extern const char *const op_verb_names[OP__COUNT]; /* "add" "set" "recreate" "del" */

struct op {
	enum op_verb verb;
	struct object object; /* the wanted object; for OP_DEL the existing one */
	struct object old;    /* the existing object of OP_SET and OP_RECREATE; else .any is NULL */
};

struct plan {
	struct op *ops;
	size_t n;
};

#define OP_WHY_SIZE 280

/* An op that failed: its index in the plan, -errno, and the kernel's message (extended ack). */
struct op_failure {
	size_t op;
	int code;
	char text[OP_WHY_SIZE];
};

#define OP_STRLEN 320
/* Writes the op as one line, for example:
 *	route.add 10.244.1.0/24 via 10.244.1.0 dev flannel.1 onlink
 *	neigh.set 10.244.1.0 dev flannel.1 mac 02:…:09 (was mac 02:…:02)
 *	link.set flannel.1 vxlan vni 1 … (mtu 1500 -> 1450) */
void op_format(const struct op *op, const struct devmap *m, struct text *t);
/* Writes a shorter form, for use inside a sentence. It shows only the name and kind of a link, and
 * only the name of subnet.env. */
void op_format_brief(const struct op *op, const struct devmap *m, struct text *t);

#endif
