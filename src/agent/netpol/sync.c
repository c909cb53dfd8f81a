/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the jobs of core/netpol/sync.h. */
#include <malloc.h>
#include <string.h>

#include "agent/impl.h"
#include "core/netpol/netpol.h"
#include "core/reconcile/converge.h"
#include "os/clock.h"

#define TURN_MS	  10 /* after this time, netpol_sync_run() starts no further job */
#define TRIM_JOBS 256

static void on_element(void *set, const uint8_t *bytes)
{
	elements_see(set, bytes);
}

static void list(struct agent *a, struct netpol *np, const struct sync_job *job)
{
	int r;

	a->policy_list.fn = on_element;
	a->policy_list.arg = job->set;
	r = list_elements(&a->policy_list, job->set->set, job->continues);
	if (r <= 0)
		sync_listed(np, r ? strerror(-r) : NULL, loop_now_ms(a->loop));
}

/* Applies a plan, and returns the result of sync_applied(). Ordinary changes are not logged,
 * because each pod of the cluster may cause one. */
static bool apply(struct agent *a, struct netpol *np, const struct sync_job *job)
{
	const struct op_failure *failures = NULL;
	const size_t n = reconcile_apply(a, &job->plan, &failures);
	const bool had_failed = np->sync.failed;
	const bool goes_on = sync_applied(np, &job->plan, failures, n, loop_now_ms(a->loop));

	if (job->n_repairs) {
		journal_repair(&a->journal,
			       converge_policy_repair(a->planner, job->plan.ops, job->n_repairs));
		journal_end(&a->journal);
	}
	if (np->sync.failed && !had_failed)
		journal_failures(&job->plan, kernel_devmap(a->os), failures, n);
	return goes_on;
}

void netpol_sync_run(void *agent)
{
	const uint64_t end_ms = clock_ms() + TURN_MS;
	struct agent *a = agent;
	struct netpol *np = planner_netpol(a->planner);
	struct event after = {.type = EVENT_TIMER};
	struct sync_job job;

	do {
		job = sync_next(np, WORK_SLICE, loop_now_ms(a->loop), &a->arena);
		if (job.type == SYNC_LIST)
			list(a, np, &job);
		if (job.type == SYNC_APPLY && !apply(a, np, &job))
			after = (struct event){.type = EVENT_NOTICE,
					       .notice.kinds = OBJECT_NFT_KINDS};
		arena_reset(&a->arena);
		/* Release freed memory now and then, because the kernel may soon need it for
		 * nftables set elements. */
		if (np->sync.n_jobs % TRIM_JOBS == TRIM_JOBS - 1)
			malloc_trim(0);
	} while (job.type != SYNC_IDLE && clock_ms() < end_ms);
	a->policy_sync_ms = 0;
	reconcile_feed(a, after);
}

/* Sets the timer for the next job, but only if the due time has changed. Setting the timer again
 * would cancel a firing that is imminent, so a steady stream of events would starve the job. */
void netpol_sync_follow(struct agent *a)
{
	const uint64_t due_ms = MAX(sync_due_ms(planner_netpol(a->planner)), (uint64_t)1);

	if (due_ms != a->policy_sync_ms)
		loop_timer_at(a->policy_sync, due_ms);
	a->policy_sync_ms = due_ms;
}
