/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/sync.h"

#include <errno.h>

#include "core/netpol/netpol.h"

#define AFTER_DUMP_MS	 2
#define BINDINGS_SHARE	 16 /* each of the engine's two snapshots may use 1/16 of the budget */
/* The next two thresholds are divisors of `slice`, the units of work in one slice. `slice` is also
 * a threshold itself: remaining ops become a backlog if there are more than `slice` of them, and
 * only an update with fewer ops can overtake a backlog. */
#define BACKLOG_WORK	 200 /* a backlog gets slice / BACKLOG_WORK jobs between updates */
#define LARGE_WORK	 10  /* a pod's change is large from slice / LARGE_WORK elements on */
/* An update with more jobs than this counts as long. A job takes about 1 ms. */
#define LONG_UPDATE_JOBS 250

void sync_fini(struct sync *s)
{
	backlog_fini(&s->backlog);
	*s = (struct sync){0};
}

bool sync_has_changes(const struct netpol *np)
{
	const struct engine *e = np->engine;

	return np->dirty || (e->has_own && (e->todo.all || e->todo.addresses.n));
}

static bool may_update(const struct netpol *np)
{
	return sync_has_changes(np) && netpol_is_known(np);
}

uint64_t sync_due_ms(const struct netpol *np)
{
	const struct sync *s = &np->sync;

	if (s->busy || s->backlog.exists || may_update(np))
		return s->wait_ms;
	return s->checks && np->engine->has_own ? s->check_ms : UINT64_MAX;
}

/* ---- updates ---- */

/* Begins an update for the waiting changes. The update may leave large changes to the next update,
 * or handle only new pods (core/netpol/sync.h). */
static void begin_update(struct netpol *np, uint64_t slice)
{
	const struct local_pods_input own = {
		.store = &np->store,
		.left = &np->left,
		.ports = np->ports.v,
		.n_ports = np->ports.n,
		.subnet = {np->conf.subnet[IPV4], np->conf.subnet[IPV6]},
		.routers = np->routers,
		.all_links = !np->ports.others,
		.most_bindings = netpol_budget_bytes(np) / BINDINGS_SHARE / sizeof(void *),
	};
	const struct backlog *backlog = np->sync.backlog.exists ? &np->sync.backlog : NULL;
	const bool was_long =
		np->sync.n_jobs > LONG_UPDATE_JOBS && !np->engine->in.only_new_pods && !backlog;
	const struct engine_input in = {
		.own = np->dirty ? &own : NULL,
		.reselect = np->reselect,
		.has_all_pods = np->use_saved && (np->saved & NETPOL_BIT(NETPOL_POD)),
		.only_new_pods =
			np->dirty && np->engine->has_own && was_long && np->sync.pod_attached,
		.backlog = backlog,
		.large = np->sync.large_is_next ? 0 : (size_t)slice / LARGE_WORK,
		.budget_bytes = netpol_engine_budget_bytes(np),
		.has_reserve = netpol_audit_has_items(np),
	};

	engine_begin(np->engine, &in);
	np->sync.freed_bytes = in.own && !backlog ? np->store.held_bytes : 0;
	np->sync.n_jobs = 0;
	np->sync.pod_attached = false;
	np->dirty = np->reselect = in.only_new_pods;
	if (in.only_new_pods)
		return;
	np->sync.large_is_next = false;
	np->updating_ms = np->updating_ms ?: np->changed_ms;
	np->changed_ms = 0;
}

/* Computes one slice of the update. If the budget is exceeded, the audit of ClusterNetworkPolicies
 * is stopped first, so that the audit never causes an enforced policy to be suspended. */
static void compute(struct netpol *np, uint64_t slice)
{
	struct engine *e = np->engine;

	if (!engine_compute(e, slice) || !e->in.has_reserve)
		return;
	netpol_stop_audit(np);
	e->in.has_reserve = false;
}

static void commit(struct netpol *np, uint64_t now_ms)
{
	struct engine *e = np->engine;
	const bool has_new_pods = e->has_next;

	if (e->has_left_large) {
		np->sync.large_is_next = np->dirty = np->reselect = true;
		/* No memory is freed yet, because the postponed pods still reference their old
		 * policies. */
		np->sync.freed_bytes = 0;
	}
	engine_commit(e);
	elements_overtake(&e->elements, 0);
	np->store.held_bytes -= np->sync.freed_bytes;
	np->sync.freed_bytes = 0;
	if (has_new_pods || e->is_rebuild)
		netpol_committed(np, now_ms);
	e->is_rebuild = false;
}

/* Commits the update. Call it when no op is left that the kernel accepts. If elements have changed,
 * it also requests a recheck of the established connections. */
static void finish(struct netpol *np, uint64_t now_ms)
{
	struct engine *e = np->engine;
	struct sync *s = &np->sync;

	np->n_rechecks += s->applied || !e->has_own;
	s->applied = s->repairs = false;
	s->suspect = s->doubt == NFT_DOUBT_CHANGED;
	if (!s->failed) {
		s->rest_hash = e->tiers.rest_hash;
		s->problem[0] = '\0';
		backoff_reset(&s->backoff);
	}
	if (s->backlog.exists)
		np->dirty = np->reselect = true; /* update the pods that waited for the backlog */
	else if (!s->failed && !e->n_deferred && !e->has_left_large)
		np->updating_ms = 0;
	backlog_fini(&s->backlog);
	commit(np, now_ms);
}

/* ---- the backlog ---- */

/* Returns whether the matchers of Deny and Pass rules have changed. All classes then get new
 * numbers. No update may overtake that change, because a member that moves out of order could
 * escape a Deny. */
static bool have_denials_changed(const struct netpol *np)
{
	return np->engine->tiers.rest_hash != np->sync.rest_hash;
}

static bool may_overtake(const struct netpol *np)
{
	const struct engine *e = np->engine;
	const struct sync *s = &np->sync;
	const bool is_intact = e->has_own && !np->rules_stale && !s->suspect && !s->failed;

	return is_intact && !have_denials_changed(np) && may_update(np);
}

/* Turns the remaining ops into a backlog, or begins an update that overtakes the backlog. Returns
 * whether it did either. One more such update follows the backlog's last op, so that changes in
 * other namespaces are not merged with the changes that have waited for the backlog. */
static bool overtake(struct netpol *np, uint64_t slice, uint64_t now_ms)
{
	struct engine *e = np->engine;
	struct sync *s = &np->sync;
	size_t n_ops;

	if (e->elements.urgent_left && have_denials_changed(np))
		elements_overtake(&e->elements, 0);
	if (e->elements.urgent_left || !may_overtake(np))
		return false;
	n_ops = elements_size(&e->elements).n_ops;
	if (e->phase == ENGINE_COMPUTED && n_ops > slice) {
		commit(np, now_ms);
		backlog_take(&s->backlog, &e->elements, &e->own);
		s->n_jobs = 0;
		return true;
	}
	if (e->phase != ENGINE_IDLE || !s->backlog.exists ||
	    (n_ops && s->n_jobs <= slice / BACKLOG_WORK))
		return false;
	elements_overtake(&e->elements, (size_t)slice);
	begin_update(np, slice);
	return true;
}

/* ---- the kernel ---- */

void sync_doubt(struct sync *s, enum nft_doubt doubt)
{
	s->checks = true;
	s->doubt = MAX(s->doubt, doubt);
	s->suspect |= doubt == NFT_DOUBT_CHANGED;
}

static void begin_check(struct netpol *np, uint64_t now_ms)
{
	struct engine *e = np->engine;
	struct sync *s = &np->sync;

	s->repairs = e->phase == ENGINE_IDLE && !s->reported && !elements_size(&e->elements).n_ops;
	elements_overtake(&e->elements, 0);
	elements_doubt(&e->elements, s->doubt, now_ms);
	s->doubt = NFT_DOUBT_NONE;
	s->checks = s->failed = s->reported = false;
}

static void fail(struct sync *s, const char *problem, uint64_t now_ms)
{
	if (s->failed)
		return;
	text_add(&TEXT(s->problem), "%s", problem);
	s->failed = s->checks = true;
	s->check_ms = now_ms + backoff_next_ms(&s->backoff, now_ms);
}

void sync_listed(struct netpol *np, const char *problem, uint64_t now_ms)
{
	TAKE_PTR(np->sync.listing)->refused = problem;
	if (problem)
		fail(&np->sync, problem, now_ms);
}

/* Returns whether the error means that the kernel lacks the nftables bridge family. The planner
 * reports that problem, so this module need not. */
static bool lacks_family(const struct nft_set *set, int code)
{
	return set->table.family == FW_BRIDGE && (code == -EOPNOTSUPP || code == -EAFNOSUPPORT);
}

bool sync_applied(struct netpol *np, const struct plan *plan, const struct op_failure *failures,
		  size_t n_failures, uint64_t now_ms)
{
	struct elements *elements = &np->engine->elements;
	struct sync *s = &np->sync;

	for (size_t i = 0, k = 0; i < plan->n; i++) {
		const struct op_failure *f =
			k < n_failures && failures[k].op == i ? &failures[k++] : NULL;
		const struct nft_set *set = plan->ops[i].object.nft_element->set;

		if (!f) {
			elements_applied(elements, &plan->ops[i]);
			s->applied = true;
		} else if (f->code == -EAGAIN) {
			s->wait_ms = now_ms + AFTER_DUMP_MS;
		} else {
			elements_set(elements, set)->refused = true;
			if (!lacks_family(set, f->code))
				fail(s, f->text, now_ms);
		}
	}
	return s->wait_ms <= now_ms;
}

/* Returns whether to check the kernel's sets now. The check waits for a pause between updates,
 * unless another program has changed the tables or an op has failed. */
static bool is_check_due(const struct netpol *np, uint64_t now_ms)
{
	const struct sync *s = &np->sync;

	if (!s->checks || now_ms < s->check_ms)
		return false;
	return s->doubt == NFT_DOUBT_CHANGED || s->failed || (!s->busy && !may_update(np));
}

/* Returns the next job that lists a set or applies a plan. If no such job is left, it finishes the
 * update. */
static struct sync_job kernel_job(struct netpol *np, uint64_t slice, uint64_t now_ms,
				  struct arena *a)
{
	struct engine *e = np->engine;
	struct sync *s = &np->sync;
	struct sync_job job = {SYNC_APPLY};

	if (s->listing)
		return (struct sync_job){SYNC_LIST, s->listing, .continues = true};
	if (is_check_due(np, now_ms))
		begin_check(np, now_ms);
	s->listing = elements_list_next(&e->elements, now_ms);
	if (s->listing)
		return (struct sync_job){SYNC_LIST, s->listing};
	if (overtake(np, slice, now_ms))
		return (struct sync_job){SYNC_COMPUTED};
	job.plan = elements_plan(&e->elements,
				 e->in.budget_bytes - MIN(engine_bytes(e), e->in.budget_bytes), a);
	if (!job.plan.n && e->elements.urgent_left && elements_size(&e->elements).n_ops) {
		commit(np, now_ms);
		s->n_jobs = 0;
		return (struct sync_job){SYNC_COMPUTED};
	}
	if (!job.plan.n) {
		finish(np, now_ms);
		return (struct sync_job){SYNC_IDLE};
	}
	if (s->repairs) {
		job.n_repairs = elements_size(&e->elements).n_ops;
		s->repairs = false;
		s->suspect = true;
	}
	return job;
}

static bool is_computing(const struct engine *e)
{
	return e->phase != ENGINE_IDLE && e->phase != ENGINE_COMPUTED;
}

struct sync_job sync_next(struct netpol *np, uint64_t slice, uint64_t now_ms, struct arena *a)
{
	struct engine *e = np->engine;
	struct sync_job job = {SYNC_IDLE};

	if (!e || now_ms < sync_due_ms(np))
		return job;
	/* Recompute the budget, because the store can grow during an update. */
	e->in.budget_bytes = netpol_engine_budget_bytes(np);
	if (e->phase == ENGINE_COMPUTED || (e->phase == ENGINE_IDLE && e->has_own))
		job = kernel_job(np, slice, now_ms, a);
	if (job.type == SYNC_IDLE && e->phase == ENGINE_IDLE && may_update(np))
		begin_update(np, slice);
	if (is_computing(e)) {
		compute(np, slice);
		job.type = SYNC_COMPUTED;
	}
	np->sync.busy = job.type != SYNC_IDLE;
	np->sync.n_jobs++;
	return job;
}
