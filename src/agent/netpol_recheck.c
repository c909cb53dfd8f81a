/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol_recheck.h"

#include <stdlib.h>

#include "base/log.h"
#include "core/netpol/packets.h"
#include "os/clock.h"
#include "os/kernel/flows.h"

#define RECHECK_SHARE 20 /* so many times as long as it took, the next one waits */
#define ANSWER_MS     10 /* a plugin that waits gets its answer first */
#define BEHIND_MS     1000
#define RETRY_MS      30000

struct netpol_recheck {
	struct loop *loop;
	struct netpol *np;
	struct fast_agent *fast;
	struct loop_watch *recheck;
	uint64_t n_rechecks, recheck_ms;
	struct err problem;
};

/* Does the kernel have what the agent knows? */
static bool kernel_is_current(const struct netpol *np)
{
	return !np->dirty;
}

static bool is_denied(void *own, const struct flows_connection *c)
{
	if (!packets_has_isolated_end(own, &c->flow))
		return c->ended;
	return c->open &&
	       packets_judge_established(own, &c->flow, c->from_port, c->picked_up).verdict.denied;
}

static void recheck(void *arg)
{
	struct netpol_recheck *n = arg;
	const struct own *own = netpol_own(n->np);
	const uint64_t began_ms = clock_ms();
	int r;

	n->problem.text[0] = '\0';
	if (n->np->mode != NETPOL_ON || !n->np->has_tables)
		return;
	if (!own || !kernel_is_current(n->np)) {
		loop_timer_at(n->recheck, loop_now_ms(n->loop) + BEHIND_MS);
		return;
	}
	r = flows_each(is_denied, (void *)own, &n->problem);
	n->recheck_ms =
		loop_now_ms(n->loop) + (r < 0 ? RETRY_MS : RECHECK_SHARE * (clock_ms() - began_ms));
	if (r < 0)
		loop_timer_at(n->recheck, n->recheck_ms);
	if (r != 0)
		fast_agent_doubt(n->fast);
	if (r > 0)
		log_info("policy.ended", "connections=%d", r);
}

void netpol_recheck_forget(struct netpol_recheck *n, const struct ip ip[IPV__COUNT])
{
	flows_forget(ip, &n->problem);
}

void netpol_recheck_follow(struct netpol_recheck *n)
{
	if (n->n_rechecks != n->np->n_rechecks) {
		n->n_rechecks = n->np->n_rechecks;
		loop_timer_at(n->recheck, MAX(n->recheck_ms, loop_now_ms(n->loop) + ANSWER_MS));
	}
}

void netpol_recheck_conditions(const struct netpol_recheck *n, struct conditions *ret)
{
	if (n->problem.text[0])
		conditions_add(ret, CONDITION_POLICY_RECHECK_FAILED,
			       "connections go on that NetworkPolicies no longer allow: %s",
			       n->problem.text);
}

struct netpol_recheck *netpol_recheck_new(struct loop *loop, struct netpol *np,
					  struct fast_agent *fast)
{
	struct netpol_recheck *n = MUST(calloc(1, sizeof(*n)));

	*n = (struct netpol_recheck){loop, np, fast, loop_timer(loop, recheck, n)};
	return n;
}

void netpol_recheck_free(struct netpol_recheck *n)
{
	loop_watch_free(n->recheck);
	free(n);
}
