/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/unguard.h"

#include "agent/journal.h"
#include "base/log.h"

struct found {
	struct nft_table tables[FW__COUNT];
	struct op removals[FW__COUNT];
	size_t n;
};

static void on_table(void *arg, const struct object *o)
{
	struct found *f = arg;

	if (o->nft_table->role != NFT_ROLE_GUARD || f->n == FW__COUNT)
		return;
	f->tables[f->n] = *o->nft_table;
	f->removals[f->n] = (struct op){OP_DEL, {OBJECT_NFT_TABLE, {&f->tables[f->n]}}};
	f->n++;
}

void unguard(struct os *os, struct arena *a)
{
	struct found found = {0};
	const struct os_dump what = {OBJECT_BIT(OBJECT_NFT_TABLE), on_table, &found};
	const struct op_failure *failures = NULL;
	struct os_taken taken = {0};
	size_t n_failures = 0;
	struct err err = {0};
	int r = kernel_dump(os, &what, &taken, &err);
	const struct plan plan = {found.removals, found.n};

	if (r == 0)
		r = kernel_apply(os, &plan, a, &failures, &n_failures, &err);
	if (r < 0)
		log_warn("guard.stays", "why=\"%s\"", err.text);
	else if (n_failures)
		journal_failures(&plan, kernel_devmap(os), failures, n_failures);
	else if (plan.n)
		log_info("guard.removed", "why=\"--vxlan-guard-stays=false\"");
}
