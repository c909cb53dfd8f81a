/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_SYNC_H
#define CORE_NETPOL_SYNC_H
/* Runs the engine's updates, and applies the resulting ops to the kernel's sets. The agent asks for
 * one job at a time, and returns to its event loop after 10 ms (agent/netpol/sync.c). The planner
 * maintains the tables, sets, chains and liveness routes (netpol_want()).
 *
 * If changes are waiting while an update has more than 10,000 ops left, these ops become a backlog
 * (core/netpol/backlog.h). Later updates take turns with it, and their ops go first. They keep the
 * policies of the namespaces that the backlog has changed.
 *
 * A small change that arrives together with a large one would become part of its backlog. So a pod
 * with 1,000 elements or more first keeps its policies for one update. And after a long update, new
 * pods get an update of their own. Otherwise a tenant that keeps changing a large policy could make
 * every CNI ADD time out.
 */

#include "base/backoff.h"
#include "core/netpol/engine.h"

struct netpol;

struct sync {
	bool busy;	  /* the last job of sync_next() was not SYNC_IDLE */
	uint64_t wait_ms; /* no job runs before this time */
	bool applied;	  /* ops were applied since the last commit */
	struct elements_set *listing;
	struct backlog backlog;
	uint64_t rest_hash; /* tiers.rest_hash when the kernel last had all elements */
	size_t n_jobs;	    /* jobs since the last update or the backlog's turn began */
	size_t freed_bytes; /* the part of the store's `held_bytes` that the commit frees */
	bool large_is_next; /* an update has left large changes to the next one */
	bool pod_attached;  /* a CNI ADD came since the last update began */

	bool checks;	   /* a check is pending: `doubt` decides which sets are listed */
	uint64_t check_ms; /* the check does not begin before this time */
	enum nft_doubt doubt;
	bool suspect;  /* another program has changed the tables, and that is not repaired yet */
	bool repairs;  /* the next plan is a repair */
	bool reported; /* the planner has already reported this repair */

	bool failed;	   /* an op has failed since the last check */
	char problem[200]; /* the error; it stays until a check succeeds */
	struct backoff backoff;
};

struct sync_job {
	enum sync_job_type {
		SYNC_IDLE,     /* nothing to do until sync_due_ms() */
		SYNC_COMPUTED, /* a slice was computed; call sync_next() again */
		SYNC_LIST,     /* list `set` into elements_see(), then call sync_listed() */
		SYNC_APPLY,    /* apply `plan`, and call sync_applied() */
	} type;

	struct elements_set *set;
	bool continues; /* it continues the list of the previous job */
	struct plan plan;
	size_t n_repairs; /* if the plan begins a repair: the number of elements to repair */
};

/* Returns the time at which sync_next() has a job, or UINT64_MAX if it has none. The engine must
 * exist. */
uint64_t sync_due_ms(const struct netpol *np);
/* Returns the next job. If that is a computation, it has already done `slice` units of it. */
struct sync_job sync_next(struct netpol *np, uint64_t slice, uint64_t now_ms, struct arena *a);
/* Reports the end of a list. `problem` is NULL if the list is complete. */
void sync_listed(struct netpol *np, const char *problem, uint64_t now_ms);
/* Reports the result of a plan. Returns false if the planner must dump nf_tables before the ops are
 * tried again. */
bool sync_applied(struct netpol *np, const struct plan *plan, const struct op_failure *failures,
		  size_t n_failures, uint64_t now_ms);
/* Requests a check of the kernel's elements. Call it after each dump of nf_tables. */
void sync_doubt(struct sync *s, enum nft_doubt doubt);

void sync_fini(struct sync *s);

/* Returns whether changes are waiting for an update to begin. */
bool sync_has_changes(const struct netpol *np);

#endif
