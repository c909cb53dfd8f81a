/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/engine.h"

#include <string.h>

#include "core/netpol/blame.h"

#define PREFIX_BYTES  200 /* the memory of one prefix: its element and its index entry */
/* After this many units of work in one update, policies of similar size are suspended together. */
#define REBUILDS_WORK 12000000

struct suspension {
	uint64_t id;
	uint64_t spec_hash; /* the suspension ends when the policy is edited */
	enum netpol_limit over;
};

struct engine *engine_new(const struct tables_conf *conf, struct scope *scope)
{
	struct engine *e = shared_new(sizeof(*e));

	e->scope = scope;
	e->cells = (struct cells){.elements = &e->elements,
				  .matchers = &e->matchers,
				  .classes = &e->classes,
				  .has_bridge = mac_is_set(&conf->bridge_mac),
				  .has_ptp = conf->ptp};
	elements_init(&e->elements, conf);
	return e;
}

void engine_resume_policies(struct engine *e)
{
	map_fini(&e->suspended);
}

void engine_free(struct engine *e)
{
	if (!e)
		return;
	local_pods_fini(&e->own);
	local_pods_fini(&e->next);
	map_fini(&e->todo.addresses);
	members_fini(&e->members);
	cells_reset(&e->cells);
	classes_fini(&e->classes);
	matchers_fini(&e->matchers);
	elements_fini(&e->elements);
	map_fini(&e->suspended);
	shared_unref(e);
}

/* Returns the snapshot of local pods that will be current after this update. */
static struct local_pods *target(struct engine *e)
{
	return e->has_next ? &e->next : &e->own;
}

size_t engine_bytes(const struct engine *e)
{
	return matchers_bytes(&e->matchers) + e->classes.bytes + map_bytes(&e->classes.by_number) +
	       map_bytes(&e->cells.portsets) +
	       (e->own.n_bindings + e->next.n_bindings) * sizeof(void *);
}

/* Begins a phase of the update. The phase's work is counted from zero, and the phase may use the
 * rest of the current slice. */
static void enter(struct engine *e, enum engine_phase phase)
{
	e->phase = phase;
	e->pod = 0;
	e->work.until -= MIN(e->work.done, e->work.until);
	e->total_work += e->work.done;
	e->work.done = 0;
}

static void begin_members(struct engine *e, struct members_todo todo)
{
	members_fini(&e->members);
	e->members = (struct members){.matchers = &e->matchers,
				      .classes = &e->classes,
				      .elements = &e->elements,
				      .own = target(e),
				      .todo = todo,
				      .at = MAP_END};
}

void engine_begin(struct engine *e, const struct engine_input *in)
{
	e->in = *in;
	e->cells.backlog = in->backlog;
	e->has_next = in->own;
	e->is_rebuild = !e->has_own;
	if (in->own) {
		local_pods_list(&e->next, TAKE_PTR(e->in.own));
		e->n_deferred = 0;
		for (size_t i = 0; i < e->own.n; i++)
			e->own.v[i].unchanged = false;
	}
	begin_members(e, in->only_new_pods ? (struct members_todo){0} : e->todo);
	if (!in->only_new_pods)
		e->todo = (struct members_todo){0};
	enter(e, e->has_next ? ENGINE_SELECT : ENGINE_CLASSIFY);
	e->total_work = 0;
}

void engine_commit(struct engine *e)
{
	if (e->has_next) {
		local_pods_fini(&e->own);
		e->own = e->next;
		e->next = (struct local_pods){0};
	}
	e->has_next = e->has_left_large = false;
	e->has_own = true;
	e->phase = ENGINE_IDLE;
}

/* ---- the snapshot ---- */

/* Marks the pod as over a limit if one of its enforced policies is suspended. */
static void apply_suspensions(const struct engine *e, struct judge_pod *pod)
{
	for (size_t i = 0; e->suspended.n && !pod->over && i < pod->n_policies; i++) {
		const struct suspension *s = map_find(&e->suspended, &pod->policies[i]->id);

		if (s && s->spec_hash == pod->policies[i]->policy->spec_hash &&
		    judge_enforces(pod, pod->policies[i])) {
			pod->over = s->over;
			pod->culprit = pod->policies[i];
		}
	}
}

static bool same_addresses(const struct local_pod *a, const struct local_pod *b)
{
	const struct local_pod *x = a, *y = b;

	while (x && y && memcmp(x->ip, y->ip, sizeof(x->ip)) == 0) {
		x = local_pods_next_link(a, x);
		y = local_pods_next_link(b, y);
	}
	return !x && !y;
}

static bool same_link(const struct local_pod *a, const struct local_pod *b)
{
	return a->ifindex == b->ifindex && a->ptp == b->ptp && a->routes == b->routes &&
	       strcmp(a->port_name, b->port_name) == 0 && same_addresses(a, b);
}

static bool same_rules(const struct judge_pod *a, const struct judge_pod *b)
{
	bool same = a->n_policies == b->n_policies && a->over == b->over &&
		    a->audits == b->audits &&
		    memcmp(a->isolated, b->isolated, sizeof(a->isolated)) == 0;

	if (!a->item || !b->item)
		return a->item == b->item;
	for (size_t i = 0; same && i < a->n_policies; i++)
		same = a->policies[i]->policy == b->policies[i]->policy;
	return same && strcmp(a->item->profile->ports, b->item->profile->ports) == 0;
}

/* Returns whether the pod has an interface or an address for which the elements of its policies
 * have not been written yet. */
static bool is_starting(const struct local_pod *p, const struct local_pod *before)
{
	const bool has_address = ip_is_set(&p->ip[IPV4]) || ip_is_set(&p->ip[IPV6]);

	if (!before || before->deferred || !p->pod.item)
		return has_address;
	return !same_link(p, before);
}

static bool waits_for_backlog(const struct backlog *b, const struct local_pod *p,
			      const struct local_pod *before)
{
	return b &&
	       (backlog_has_namespace(b, p) || (is_starting(p, before) && backlog_has_pod(b, p)));
}

/* Returns whether the pod's policies have changed, and the old or the new policies need at least
 * `in.large` elements. The new elements are not computed yet, so their number is estimated from the
 * size of the policies. */
static bool is_large_change(const struct engine *e, const struct local_pod *p,
			    const struct local_pod *before)
{
	int64_t n = 0;

	if (!e->in.large || !before || !same_link(p, before) || same_rules(&p->pod, &before->pod))
		return false;
	for (size_t i = 0; i < p->pod.n_policies; i++) {
		const struct netpol_size *size = &p->pod.policies[i]->policy->size;

		n += size->prefixes + size->port_pieces;
	}
	return MAX(n, before->n_cells) >= (int64_t)e->in.large;
}

/* Finds the policies of a pod in the new snapshot, and decides whether the pod is unchanged. A pod
 * keeps its previous policies while it waits for a backlog, a list of Pods or a later update. */
static bool select_policies(struct engine *e, struct local_pod *p)
{
	struct local_pod *before = local_pods_find(&e->own, p->id, p->ifindex);
	const bool is_held = waits_for_backlog(e->in.backlog, p, before);

	if (is_held || (e->in.only_new_pods && !is_starting(p, before))) {
		local_pods_copy_policies(&e->next, p, before);
	} else if (!local_pods_select(&e->next, p, e->in.reselect ? NULL : before) && p->pod.item) {
		const struct store_usage *u =
			store_usage(e->next.store, p->pod.item->profile->namespace);

		e->work.done += work_of_text(u->selector_bytes + u->policy_bytes / 16);
		e->work.done += p->tiers ? p->tiers->n : 0;
		members_todo_add(&e->members.todo, p->ip); /* the pod's labels may have changed */
		apply_suspensions(e, &p->pod);
		p->deferred =
			!scope_require(e->scope, e->next.store, p, &e->work) && !e->in.has_all_pods;
	}
	if (p->deferred) {
		local_pods_copy_policies(&e->next, p, before);
		scope_require(e->scope, e->next.store, p, &e->work);
		e->n_deferred++;
	} else if (is_large_change(e, p, before)) {
		local_pods_copy_policies(&e->next, p, before);
		p->deferred = before->deferred;
		e->has_left_large = true;
	}
	p->deferred |= is_held;
	if (before && same_link(p, before) && same_rules(&p->pod, &before->pod)) {
		p->unchanged = before->unchanged = true;
		p->n_cells = before->n_cells;
	}
	e->work.done += p->pod.n_policies / 8;
	return true;
}

/* ---- the phases; these functions are sliced (core/netpol/work.h) ---- */

static bool each_pod(struct engine *e, const struct local_pods *own,
		     bool (*fn)(struct engine *, struct local_pod *))
{
	for (; e->pod < own->n; e->pod++) {
		if (work_is_over(&e->work) || !fn(e, &own->v[e->pod]))
			return false;
		e->work.done++;
	}
	return true;
}

/* Returns whether the pod keeps its rules and its elements in this update. */
static bool stays(const struct engine *e, const struct local_pod *p)
{
	return !e->is_rebuild && (p->unchanged || !e->has_next);
}

static bool remove_cells(struct engine *e, struct local_pod *p)
{
	return stays(e, p) || cells_write(&e->cells, p, CELLS_REMOVE, &e->work);
}

/* Releases or acquires the matchers of a changed pod's rules, depending on the phase. Matchers are
 * acquired even for a pod without an address, so that its peers are already classified when it
 * starts. */
static bool count_rules(struct engine *e, struct local_pod *p)
{
	const struct netpol_rule *r;

	if (stays(e, p))
		return true;
	for (; (r = local_pods_rule(p, &e->rule)); e->rule.rule++) {
		const size_t bytes_before = e->matchers.bytes;

		if (work_is_over(&e->work))
			return false;
		if (e->phase == ENGINE_DROP_RULES)
			matchers_drop_rule(&e->matchers, r, e->rule.direction);
		else
			matchers_use_rule(&e->matchers, r, e->rule.direction,
					  p->pod.policies[e->rule.policy]->profile->namespace);
		e->work.done += r->n_ports + work_of_text(e->matchers.bytes - bytes_before);
	}
	members_todo_add(&e->members.todo, p->ip);
	e->n_relevant += local_pods_is_isolated(p);
	return true;
}

static bool use_rules(struct engine *e)
{
	if (!each_pod(e, target(e), count_rules))
		return false;
	tiers_follow(&e->tiers, &e->matchers, target(e)->store->network);
	e->elements.has_rest |= e->tiers.rest_hash != 0;
	return true;
}

static bool classify(struct engine *e)
{
	const uint64_t n_before = e->elements.n_changes;
	const bool done = members_update(&e->members, &e->work);

	e->n_relevant += e->elements.n_changes != n_before;
	return done;
}

/* Writes all elements of a changed pod. For an unchanged pod, only the cells of changed classes are
 * written. */
static bool add_cells(struct engine *e, struct local_pod *p)
{
	const size_t n_before = e->elements.n_wanted;
	bool done;

	if (stays(e, p) && !e->classes.changed)
		return true;
	done = cells_write(&e->cells, p, stays(e, p) ? CELLS_FOLLOW : CELLS_ADD, &e->work);
	p->n_cells += (int32_t)(e->elements.n_wanted - n_before);
	return done;
}

static bool run_phase(struct engine *e)
{
	switch (e->phase) {
	case ENGINE_SELECT:
		return each_pod(e, &e->next, select_policies);
	case ENGINE_REMOVE_CELLS:
		return each_pod(e, &e->own, remove_cells);
	case ENGINE_DROP_RULES:
		return each_pod(e, &e->own, count_rules);
	case ENGINE_USE_RULES:
		return use_rules(e);
	case ENGINE_INDEX:
		return matchers_index(&e->matchers, &e->work);
	case ENGINE_CLASSIFY:
		return classify(e);
	case ENGINE_ADD_CELLS:
		return each_pod(e, target(e), add_cells);
	case ENGINE_IDLE:
	case ENGINE_COMPUTED:
		break;
	}
	return false;
}

/* ---- the budget ---- */

static bool has_too_many_prefixes(const struct engine *e)
{
	return e->matchers.n_prefixes * PREFIX_BYTES > e->in.budget_bytes;
}

/* Returns the memory or CPU limit that the update exceeds, if any. The old elements count as well,
 * because they stay in the kernel until the update is applied. */
static enum netpol_limit check_budget(const struct engine *e)
{
	const struct elements_size size = elements_size(&e->elements);
	const size_t budget_bytes = e->in.budget_bytes,
		     new_bytes = engine_bytes(e) + size.wanted_bytes;
	/* If the budget has shrunk, the old elements alone may exceed it. A result that needs at
	 * most a quarter of the budget is accepted even then. */
	const bool crowds_old =
		engine_bytes(e) + size.used_bytes > budget_bytes && new_bytes > budget_bytes / 4;

	if (e->phase < ENGINE_USE_RULES)
		return NETPOL_WITHIN_LIMITS;
	if (new_bytes > budget_bytes || crowds_old || has_too_many_prefixes(e))
		return NETPOL_OVER_MEMORY;
	return e->work.done > LIMIT_ENGINE_WORK ? NETPOL_OVER_CPU : NETPOL_WITHIN_LIMITS;
}

/* Returns the resource that is most responsible for exceeding the budget. */
static enum blame_resource scarce_resource(const struct engine *e, enum netpol_limit over)
{
	const struct elements_size size = elements_size(&e->elements);
	const size_t cell_bytes = size.wanted_bytes - size.member_bytes + e->classes.bytes;

	if (has_too_many_prefixes(e))
		return BLAME_MEMBERS;
	if (over == NETPOL_OVER_CPU && e->phase != ENGINE_INDEX)
		return e->phase == ENGINE_CLASSIFY ? BLAME_MATCHING : BLAME_CELLS;
	return cell_bytes > size.member_bytes + matchers_bytes(&e->matchers) ? BLAME_CELLS
									     : BLAME_MEMBERS;
}

static void suspend(struct engine *e, const struct netpol_item *policy, enum netpol_limit over)
{
	*MAP_GET(&e->suspended, struct suspension, &policy->id) =
		(struct suspension){policy->id, policy->policy->spec_hash, over};
}

static bool is_similar(const struct netpol_item *other, const struct netpol_item *policy)
{
	return other && strcmp(other->profile->namespace, policy->profile->namespace) == 0 &&
	       2 * other->policy->spec_bytes >= policy->policy->spec_bytes;
}

/* Suspends the costliest policy. After many rebuilds, it also suspends policies of similar size in
 * the same namespace. Returns false if no policy is left to suspend. */
static bool suspend_largest(struct engine *e, enum netpol_limit over)
{
	const struct local_pods *own = target(e);
	const struct netpol_item *policy =
		blame_policy(own, &e->matchers, &e->classes, scarce_resource(e, over));

	if (!policy)
		return false;
	suspend(e, policy, over);
	for (size_t i = 0; i < own->n; i++) {
		struct judge_pod *pod = &own->v[i].pod;

		apply_suspensions(e, pod);
		if (!pod->over && is_similar(pod->culprit, policy) &&
		    e->total_work > REBUILDS_WORK) {
			suspend(e, pod->culprit, over);
			apply_suspensions(e, pod);
		}
		/* The work of blame_policy(). */
		e->total_work += 20 * (1 + (uint64_t)pod->n_policies);
	}
	return true;
}

/* Discards the matchers, the classes and the wanted elements, and restarts the update. */
static void begin_rebuild(struct engine *e)
{
	begin_members(e, (struct members_todo){0});
	classes_fini(&e->classes);
	matchers_fini(&e->matchers);
	e->tiers = (struct tiers){0};
	elements_want_none(&e->elements);
	e->rule = (struct local_pods_cursor){0};
	cells_reset(&e->cells);
	for (size_t i = 0; i < target(e)->n; i++)
		target(e)->v[i].n_cells = 0;
	e->is_rebuild = true;
	enter(e, ENGINE_USE_RULES);
}

/* Returns the number of elements that the next phase would remove one by one. */
static int64_t count_leaving(const struct engine *e)
{
	int64_t n = 0;

	if (e->phase == ENGINE_INDEX)
		return (int64_t)matchers_unused_prefixes(&e->matchers);
	for (size_t i = 0; e->phase == ENGINE_REMOVE_CELLS && i < e->own.n; i++)
		n += e->own.v[i].unchanged ? 0 : e->own.v[i].n_cells;
	return n;
}

/* Returns whether a rebuild costs less than continuing the update. A rebuild drops all elements at
 * once, but must write the remaining elements again, and classify all peers. */
static bool is_rebuild_cheaper(struct engine *e, uint64_t slice)
{
	const int64_t n_leaving = count_leaving(e);
	const int64_t n_staying = (int64_t)e->elements.n_wanted - n_leaving;

	return n_leaving > (int64_t)slice && n_leaving > n_staying + (int64_t)target(e)->store->n;
}

bool engine_compute(struct engine *e, uint64_t slice)
{
	e->work.until = e->work.done + slice;
	while (e->phase != ENGINE_COMPUTED) {
		const bool done = run_phase(e);
		const enum netpol_limit over = check_budget(e);

		if (over && (!e->is_rebuild || e->in.has_reserve || suspend_largest(e, over))) {
			begin_rebuild(e);
			return true;
		}
		if (!done)
			return false;
		if (e->n_deferred && !e->has_own) {
			e->phase = ENGINE_IDLE;
			return false;
		}
		enter(e, e->phase + 1);
		if (is_rebuild_cheaper(e, slice))
			begin_rebuild(e);
	}
	classes_end_update(&e->classes, &e->matchers);
	matchers_end_update(&e->matchers);
	members_fini(&e->members);
	return false;
}
