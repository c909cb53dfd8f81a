/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_ENGINE_H
#define CORE_NETPOL_ENGINE_H
/* Turns changes of pods and policies into changes of the wanted elements.
 * core/netpol/overview.h defines the terms, and has an example.
 *
 * An update is engine_begin(), then engine_compute() until the phase is ENGINE_COMPUTED, and
 * engine_commit() once its ops are applied or have become a backlog. It runs in slices
 * (core/netpol/work.h), and changes that arrive meanwhile wait for the next update. Its phases are:
 *
 *   SELECT        Finds the policies that select each pod of the new snapshot. A pod is unchanged
 *                 if its interface, addresses, named ports and policies are the same as before.
 *                 All other pods, including new and deleted ones, are the changed pods.
 *   REMOVE_CELLS  Removes the elements of the changed pods. It derives them from their old rules,
 *                 so it must run while the old matchers and classes exist.
 *   DROP_RULES    Releases the matchers of these old rules.
 *   USE_RULES     Acquires the matchers of the changed pods' new rules, and creates missing ones.
 *   INDEX         Adds the new matchers to the index, and removes those that no rule uses now. A
 *                 matcher that was released and acquired again is not touched.
 *   CLASSIFY      Computes the class of each peer that has changed, or that an added or removed
 *                 matcher affects, and updates its member element.
 *   ADD_CELLS     Writes all elements of the changed pods. For unchanged pods, it adds and removes
 *                 only the cells of classes that have gained their first member or lost their last.
 *   COMPUTED      Waits while core/netpol/sync.h applies the ops. An element that was removed and
 *                 added again causes no op.
 *
 * If only remote Pods or Nodes have changed, the update takes no snapshot, and begins at CLASSIFY.
 *
 * A rebuild is an update that discards all matchers, classes and wanted elements, and continues at
 * USE_RULES with every pod as changed. The first update also computes everything. A rebuild
 * replaces an update that would remove most elements one by one, or that has exceeded the budget of
 * memory or CPU time. If the rebuild exceeds the budget, too, the costliest policy is suspended
 * (core/netpol/blame.h), and another rebuild follows. The pods of a suspended policy stay isolated,
 * without any allow rule. The kernel sees only the result that fits.
 *
 * If the rebuilds take more than about a second, policies of similar size in the same namespace are
 * suspended together. Old elements count against the budget until the kernel has deleted them. So a
 * policy that fits only without its predecessor's elements can be suspended until the next retry.
 */

#include "core/netpol/backlog.h"
#include "core/netpol/cells.h"
#include "core/netpol/members.h"
#include "core/netpol/scope.h"
#include "core/netpol/tiers.h"

/* The most units of work (core/netpol/work.h) in one phase. They take a few seconds. */
#define LIMIT_ENGINE_WORK 30000000

enum engine_phase {
	ENGINE_IDLE,
	ENGINE_SELECT,
	ENGINE_REMOVE_CELLS,
	ENGINE_DROP_RULES,
	ENGINE_USE_RULES,
	ENGINE_INDEX,
	ENGINE_CLASSIFY,
	ENGINE_ADD_CELLS,
	ENGINE_COMPUTED,
};

struct engine_input {
	const struct local_pods_input *own; /* NULL = local pods and policies have not changed */
	/* Select the policies of all pods again, because Namespaces, the watched scope or
	 * suspensions have changed. */
	bool reselect;
	/* The remote Pods come from the saved state, so no local pod waits for a list of Pods. */
	bool has_all_pods;
	/* The update handles only pods whose interface has changed. The next update must set
	 * `reselect`. */
	bool only_new_pods;
	/* The backlog that this update overtakes, or NULL. Its pods keep their old policies, so a
	 * later update must set `reselect`. */
	const struct backlog *backlog;
	/* Pods with at least this many elements keep their old policies in this update. Another
	 * update must then follow for them. 0 = no such limit. */
	size_t large;
	size_t budget_bytes;
	/* The caller can still free memory, so exceeding the budget does not suspend a policy
	 * yet. */
	bool has_reserve;
};

struct engine {
	struct scope *scope;   /* the watched namespaces; not owned by the engine */
	struct local_pods own; /* the local pods at the last engine_commit() */
	bool has_own;
	struct members_todo todo; /* the peers that the next update must classify */
	struct matchers matchers;
	struct tiers tiers;
	struct classes classes;
	struct elements elements;
	struct map suspended; /* policies that exceed the budget */
	size_t n_deferred;    /* the number of local pods that wait for a list of Pods */
	uint64_t n_relevant;  /* counts updates that have changed a class or an isolated pod */

	/* The remaining fields are the state of the running update. */
	enum engine_phase phase;
	struct engine_input in;
	struct local_pods next; /* the new snapshot; valid only if `has_next` is set */
	bool has_next, is_rebuild;
	bool has_left_large; /* the update has postponed a pod because of `in.large` */
	/* `pod` and `rule` are the position at which the current phase continues. */
	size_t pod;
	struct local_pods_cursor rule;
	struct members members;
	struct cells cells;
	struct work work;
	uint64_t total_work; /* units of work in the update's earlier phases and rebuilds */
};

/* Creates an engine, and never returns NULL. engine_free() accepts NULL. */
struct engine *engine_new(const struct tables_conf *conf, struct scope *scope);
void engine_free(struct engine *e);

/* Begins an update. The phase must be ENGINE_IDLE. */
void engine_begin(struct engine *e, const struct engine_input *in);
/* Computes one slice of the update. Returns true if the budget was exceeded, so that a rebuild has
 * begun. The caller may change `in.budget_bytes` and `in.has_reserve` between slices.
 *
 * The first update returns to ENGINE_IDLE while any pod waits for a list, because the kernel may
 * still have that pod's elements from an earlier agent. */
bool engine_compute(struct engine *e, uint64_t slice);
/* Ends the update, and makes its snapshot the current one. */
void engine_commit(struct engine *e);

/* Ends all suspensions, so that the policies are tried again. The next update must set
 * engine_input.reselect. */
void engine_resume_policies(struct engine *e);
/* Returns the memory that the engine uses, without the elements. */
size_t engine_bytes(const struct engine *e);

#endif
