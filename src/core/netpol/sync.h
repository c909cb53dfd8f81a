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
	/* The value of tiers.rest_hash when the kernel last had all wanted elements. */
	uint64_t rest_hash;
	/* The number of jobs since the last update began, or since the backlog last got its
	 * turn. */
	size_t n_jobs;
	size_t freed_bytes; /* the part of store.held_bytes that the next commit frees */
	bool large_is_next; /* the last update has postponed large changes to the next update */
	bool pod_attached;  /* a CNI ADD came since the last update began */

	/* A check of the kernel's elements is pending. `doubt` decides which sets it lists. */
	bool checks;
	uint64_t check_ms; /* the earliest time for the next check of the kernel's elements */
	enum nft_doubt doubt;
	/* Another program has changed the policy tables, and they are not repaired yet. */
	bool suspect;
	bool repairs;  /* the next plan repairs another program's change */
	bool reported; /* the planner has already reported the pending repair */

	bool failed; /* an op or a list has failed since the kernel's sets were last checked */
	/* The error that last set `failed`. It is cleared when the kernel's sets are correct
	 * again. */
	char problem[200];
	struct backoff backoff;
};

struct sync_job {
	enum sync_job_type {
		SYNC_IDLE,     /* nothing to do until sync_due_ms() */
		SYNC_COMPUTED, /* a slice was computed; call sync_next() again */
		/* Pass each kernel element of `set` to elements_see(), and then call
		 * sync_listed(). */
		SYNC_LIST,
		SYNC_APPLY, /* apply `plan`, and call sync_applied() */
	} type;

	struct elements_set *set;
	bool continues; /* this job continues the list that the previous job began */
	struct plan plan;
	/* The number of elements to repair. It is set only in the first plan of a repair. */
	size_t n_repairs;
};

/* Returns the time at which sync_next() has a job, or UINT64_MAX if it has none. The engine must
 * exist. */
uint64_t sync_due_ms(const struct netpol *np);
/* Returns the next job. If the job is SYNC_COMPUTED, this function has already done its work, which
 * is at most about `slice` units. */
struct sync_job sync_next(struct netpol *np, uint64_t slice, uint64_t now_ms, struct arena *a);
/* Reports the end of a SYNC_LIST job. `problem` is NULL if all elements were listed. */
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
