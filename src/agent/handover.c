/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/handover.h"

#include "agent/journal.h"
#include "base/log.h"

#define SUCCESSOR_MS 2000 /* the manifest's grace period is 5 s */

/* Our tables with one role. */
struct found {
	enum nft_role role;
	struct nft_table tables[FW__COUNT];
	struct op removals[FW__COUNT];
	size_t n;
};

static void on_table(void *arg, const struct object *o)
{
	struct found *f = arg;

	if (o->nft_table->role != f->role || f->n == FW__COUNT)
		return;
	f->tables[f->n] = *o->nft_table;
	f->removals[f->n] = (struct op){OP_DEL, {OBJECT_NFT_TABLE, {&f->tables[f->n]}}};
	f->n++;
}

static int find_tables(const struct handover *h, struct found *found, struct err *err)
{
	const struct os_dump what = {OBJECT_BIT(OBJECT_NFT_TABLE), on_table, found};
	struct os_taken taken = {0};

	return kernel_dump(h->os, &what, &taken, err);
}

static bool may_have_tables(const struct handover *h, enum nft_role role)
{
	struct found found = {.role = role};
	struct err err = {0};

	return find_tables(h, &found, &err) < 0 || found.n > 0;
}

/* Returns 1 if there were tables and all are removed, else 0 or -errno. */
static int remove_tables(const struct handover *h, enum nft_role role, struct err *err)
{
	struct found found = {.role = role};
	const struct op_failure *failures = NULL;
	size_t n_failures = 0;
	int r = find_tables(h, &found, err);
	const struct plan plan = {found.removals, found.n};

	if (r == 0)
		r = kernel_apply(h->os, &plan, h->arena, &failures, &n_failures, err);
	if (r < 0)
		return r;
	if (n_failures)
		journal_failures(&plan, kernel_devmap(h->os), failures, n_failures);
	return plan.n > 0 && !n_failures;
}

static void remove_guard(const struct handover *h)
{
	struct err err = {0};
	const int r = remove_tables(h, NFT_ROLE_GUARD, &err);

	if (r < 0)
		log_warn("guard.stays", "why=\"%s\"", err.text);
	else if (r > 0)
		log_info("guard.removed", "why=\"%s\"",
			 h->guard_stays ? "the DaemonSet is rolled back"
					: "--vxlan-guard-stays=false");
}

static void remove_seal(const struct handover *h)
{
	struct err err = {0};
	const int r = remove_tables(h, NFT_ROLE_SEAL, &err);

	if (r < 0)
		log_warn("seal.stays", "why=\"%s\"", err.text);
	else if (r > 0)
		log_warn("seal.removed", "why=\"the DaemonSet is rolled back: unencrypted pod "
					 "traffic is no longer dropped\"");
}

static void on_successor(void *arg, bool is_older, const char *problem)
{
	struct handover *h = arg;

	if (problem[0])
		log_info("policy.successor_unknown", "why=\"%s\"", problem);
	h->is_rollback = is_older;
	if (is_older)
		netpol_agent_give_up(h->netpol);
	loop_stop(h->loop);
}

static void on_no_answer(void *arg)
{
	on_successor(arg, false, "the API server has not answered in time");
}

static bool successor_matters(const struct handover *h)
{
	return may_have_tables(h, NFT_ROLE_POLICY) || may_have_tables(h, NFT_ROLE_SEAL) ||
	       (h->guard_stays && may_have_tables(h, NFT_ROLE_GUARD));
}

static void ask_successor(struct handover *h)
{
	struct loop_watch *limit;

	if (!h->source_ops->ask_successor(h->source, on_successor, h))
		return;
	limit = loop_timer(h->loop, on_no_answer, h);
	loop_timer_at(limit, loop_now_ms(h->loop) + SUCCESSOR_MS);
	loop_run(h->loop);
	loop_watch_free(limit);
}

void handover_run(struct handover *h)
{
	if (h->source_ops->ask_successor && successor_matters(h))
		ask_successor(h);
	if (h->is_rollback)
		remove_seal(h);
	if (h->is_rollback || !h->guard_stays)
		remove_guard(h);
}
