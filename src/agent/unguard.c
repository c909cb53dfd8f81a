/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/unguard.h"

#include "agent/journal.h"
#include "base/log.h"

struct found {
	struct guard guards[IPV__COUNT];
	bool is_there[IPV__COUNT];
};

static void on_guard(void *arg, const struct object *o)
{
	const bool v6 = o->guard->family == FW_IP6;
	struct found *found = arg;

	found->guards[v6] = *o->guard;
	found->is_there[v6] = true;
}

void unguard(struct os *os, struct arena *a)
{
	struct found found = {0};
	const struct os_dump what = {OBJECT_BIT(OBJECT_GUARD), on_guard, &found};
	const struct op_failure *failures = NULL;
	struct op removals[IPV__COUNT];
	struct plan plan = {removals};
	struct os_taken taken = {0};
	size_t n_failures = 0;
	struct err err = {0};
	int r = kernel_dump(os, &what, &taken, &err);

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct object guard = {.kind = OBJECT_GUARD, .guard = &found.guards[v6]};

		if (found.is_there[v6])
			removals[plan.n++] = (struct op){.verb = OP_DEL, .object = guard};
	}
	if (r == 0)
		r = kernel_apply(os, &plan, a, &failures, &n_failures, &err);
	if (r < 0)
		log_warn("guard.stays", "why=\"%s\"", err.text);
	else if (n_failures)
		journal_failures(&plan, kernel_devmap(os), failures, n_failures);
	else if (plan.n)
		log_info("guard.removed", "why=\"--vxlan-guard-stays=false\"");
}
