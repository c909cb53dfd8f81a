/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol/recheck.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "core/netpol/packets.h"
#include "os/clock.h"
#include "os/kernel/flows.h"

#define SLICE_US     200
/* The pause after a recheck is this many times the recheck's CPU time. */
#define PAUSE_SHARE  50
#define PAUSE_MIN_MS 250
#define PAUSE_MAX_MS 30000
/* The delay before a recheck, so that a waiting CNI plugin gets its answer first. */
#define ANSWER_MS    10
#define BEHIND_MS    1000 /* the longest wait for kernel_is_current() */
#define POLL_MS	     5
/* The interval of rechecks while ClusterNetworkPolicies are audited. conntrack keeps most closed
 * connections for 30 s or more. */
#define AUDIT_MS     10000

/* The length of one slice of deleting old connections. It exceeds SLICE_US, because a pod waits for
 * the deletion. */
#define FORGET_SLICE_US 10000
/* How long a pod's entry in `reusers` is kept. The CNI plugin gives up earlier (cni/admit.h). */
#define FORGET_MS	6000
#define FORGET_PODS	32

/* A new pod at a reused address. */
struct reuser {
	enum {
		UNUSED,
		QUEUED,
		FORGETTING,
		FORGOTTEN
	} state;

	uint64_t id, since_ms;
	struct ip ip[IPV__COUNT];
};

struct netpol_recheck {
	struct loop *loop;
	struct netpol *np;
	struct fast_agent *fast;
	struct netpol_log *log;
	struct err problem;

	struct loop_watch *recheck;
	struct flows_walk *walk; /* NULL = no recheck is under way */
	bool requested;		 /* another recheck is needed, and has not begun yet */
	uint64_t n_rechecks, due_ms, cpu_us;
	unsigned n_ended;

	struct loop_watch *audit;
	bool audit_armed;

	struct loop_watch *forget;
	struct flows_walk *forget_walk;
	struct reuser *reusers; /* an array of FORGET_PODS, or NULL */
};

/* Returns whether every known change has been applied to the kernel. */
static bool kernel_is_current(const struct netpol *np)
{
	return netpol_is_settled(np);
}

/* Requests a recheck. Further requests do not postpone it. */
static void request(struct netpol_recheck *n)
{
	if (!n->requested && !n->walk) {
		n->due_ms = MAX(n->due_ms, loop_now_ms(n->loop) + ANSWER_MS);
		loop_timer_at(n->recheck, n->due_ms);
	}
	n->requested = true;
}

/* Requests the periodic recheck for audited ClusterNetworkPolicies, which have no kernel rules. */
static void on_audit_timer(void *arg)
{
	struct netpol_recheck *n = arg;

	n->audit_armed = false;
	request(n);
	netpol_recheck_follow(n);
}

static void audit_tiers(struct netpol_recheck *n, const struct local_pods *own,
			const struct flows_connection *c)
{
	const struct packets_connection judged =
		packets_judge_established(own, &c->flow, c->from_port, c->picked_up);

	if (judged.verdict.reason.verdict == JUDGE_AUDITED &&
	    !flows_walk_is_local(n->walk, &c->flow.from))
		netpol_log_audited(n->log, own, &(struct netpol_packet){c->flow, c->from_port},
				   &judged.flow);
}

/* Judges one connection, and sets or clears its mark NETPOL_ENDED. Deleting the conntrack entry
 * would not end the connection, because the server's next packet would create the entry again.
 * Returns 0 or -errno. */
static int judge(struct netpol_recheck *n, const struct local_pods *own,
		 const struct flows_connection *c)
{
	struct packets_connection judged;
	bool ends;
	int r;

	if (netpol_audits_tiers(n->np) && !c->is_own)
		audit_tiers(n, own, c);
	if (!packets_has_isolated_end(own, &c->flow))
		return 0;
	if (n->np->mode != NETPOL_ON && !c->open)
		return 0;
	/* Judge closed entries too. Conntrack passes their packets, and an RST that the other end
	 * has ignored closes only the entry. */
	judged = packets_judge_established(own, &c->flow, c->from_port, c->picked_up);
	ends = judged.verdict.denied && !flows_walk_is_local(n->walk, &c->flow.from);
	/* Report only answered connections. The kernel's rules already count the packets of
	 * unanswered ones. */
	if (n->np->mode == NETPOL_AUDIT && ends && c->answered && !c->is_own)
		netpol_log_established(n->log, &(struct netpol_packet){c->flow, c->from_port},
				       &judged.flow);
	if (n->np->mode != NETPOL_ON || ends == c->ended)
		return 0;
	r = flows_set_ended(n->walk, ends, &n->problem);
	n->n_ended += r > 0 && ends && c->open && !c->is_own;
	return MIN(r, 0);
}

/* Judges connections for one slice. Returns 1 if more remain, 0 at the end, or -errno. */
static int judge_slice(struct netpol_recheck *n, const struct local_pods *own)
{
	const uint64_t end_us = clock_us() + SLICE_US;
	struct flows_connection c;
	int r;

	while ((r = flows_next(&n->walk, &c, &n->problem)) > 0) {
		r = judge(n, own, &c);
		if (r < 0 || clock_us() >= end_us)
			return r ?: 1;
	}
	return r;
}

static void finish(struct netpol_recheck *n, bool failed)
{
	const uint64_t pause_ms = MAX(PAUSE_SHARE * n->cpu_us / 1000, (uint64_t)PAUSE_MIN_MS);

	flows_stop(&n->walk);
	if (n->n_ended)
		log_info("policy.ended", "connections=%u", n->n_ended);
	if (!failed)
		n->problem.text[0] = '\0';
	n->cpu_us = n->n_ended = 0;
	n->due_ms = loop_now_ms(n->loop) +
		    (failed || pause_ms > PAUSE_MAX_MS ? PAUSE_MAX_MS : pause_ms);
	n->requested = (n->requested || failed) && n->np->has_tables;
	if (n->requested)
		loop_timer_at(n->recheck, n->due_ms);
}

static void recheck(void *arg)
{
	struct netpol_recheck *n = arg;
	const uint64_t now_ms = loop_now_ms(n->loop), began_us = clock_cpu_us();
	const bool is_current = kernel_is_current(n->np);
	const bool may_run = is_current || now_ms >= n->due_ms + BEHIND_MS;
	const struct local_pods *own = may_run ? netpol_own(n->np) : NULL;
	const unsigned n_ended = n->n_ended;
	int r;

	if (!n->np->has_tables) {
		finish(n, false);
		return;
	}
	if (!own) {
		loop_timer_at(n->recheck, now_ms + (may_run ? PAUSE_MIN_MS : POLL_MS));
		return;
	}
	if (!n->walk) {
		n->requested = false;
		netpol_log_begin_recheck(n->log);
	}
	/* Request another recheck if the kernel lags behind. The current recheck may judge by a
	 * change that is undone before it reaches the kernel. Undoing such a change would cause no
	 * recheck. */
	n->requested |= !is_current;
	if (is_current)
		n->due_ms = now_ms;
	r = judge_slice(n, own);
	n->cpu_us += clock_cpu_us() - began_us;
	if (r < 0 || n->n_ended != n_ended)
		fast_agent_doubt(n->fast);
	if (r > 0)
		loop_timer_at(n->recheck, 0);
	else
		finish(n, r < 0);
}

/* ---- reused addresses ---- */

static bool is_of_earlier_pod(const struct netpol_recheck *n, const struct netpol_flow *f)
{
	const bool v6 = !ip_is_v4(&f->from);

	for (const struct reuser *p = n->reusers; p < n->reusers + FORGET_PODS; p++) {
		if (p->state == FORGETTING && ip_is_set(&p->ip[v6]) &&
		    (ip_eq(&p->ip[v6], &f->from) || ip_eq(&p->ip[v6], &f->to)))
			return true;
	}
	return false;
}

/* Deletes connections of reused addresses for one slice. One walk through conntrack serves all pods
 * that were queued when it began. */
static void forget(void *arg)
{
	struct netpol_recheck *n = arg;
	const uint64_t end_us = clock_us() + FORGET_SLICE_US;
	struct flows_connection c;
	bool more = false;
	int r;

	for (struct reuser *p = n->reusers; p < n->reusers + FORGET_PODS; p++) {
		if (p->state == QUEUED && !n->forget_walk)
			p->state = FORGETTING;
	}
	do {
		r = flows_next(&n->forget_walk, &c, &n->problem);
		if (r > 0 && is_of_earlier_pod(n, &c.flow))
			r = MIN(flows_delete(n->forget_walk, &n->problem), 0) ?: 1;
	} while (r > 0 && clock_us() < end_us);
	for (struct reuser *p = n->reusers; p < n->reusers + FORGET_PODS; p++) {
		if (p->state == FORGETTING && r <= 0)
			p->state = FORGOTTEN;
		more |= p->state == QUEUED || p->state == FORGETTING;
	}
	if (r <= 0 || !more)
		flows_stop(&n->forget_walk);
	loop_timer_at(n->forget, more ? 0 : UINT64_MAX);
}

/* Returns the pod's entry or an unused one, or NULL if all are in use. */
static struct reuser *find_reuser(struct netpol_recheck *n, const struct netpol_item *pod)
{
	struct reuser *unused = NULL;

	if (!n->reusers)
		n->reusers = MUST(calloc(FORGET_PODS, sizeof(*n->reusers)));
	for (struct reuser *p = n->reusers; p < n->reusers + FORGET_PODS; p++) {
		if (loop_now_ms(n->loop) - p->since_ms > FORGET_MS)
			p->state = UNUSED; /* the pod's CNI plugin has stopped waiting */
		if (p->state == UNUSED)
			unused = p;
		else if (p->id == pod->id && memcmp(p->ip, pod->ip, sizeof(p->ip)) == 0)
			return p;
	}
	return unused;
}

/* If the old connections cannot be deleted, the pod starts anyway, and a recheck judges the
 * remaining connections. */
bool netpol_recheck_forget(struct netpol_recheck *n, const struct netpol_item *pod)
{
	const uint64_t now_ms = loop_now_ms(n->loop);
	const bool must = netpol_must_forget(n->np, pod, now_ms);
	struct reuser *p = find_reuser(n, pod);

	if (!p || (p->state == UNUSED && !must))
		return !must;
	if (p->state == UNUSED) {
		*p = (struct reuser){QUEUED, pod->id, now_ms, {pod->ip[IPV4], pod->ip[IPV6]}};
		if (!n->forget_walk)
			forget(n);
	}
	if (p->state != FORGOTTEN)
		return false;
	p->state = UNUSED;
	request(n);
	return true;
}

void netpol_recheck_follow(struct netpol_recheck *n)
{
	if (n->n_rechecks != n->np->n_rechecks)
		request(n);
	n->n_rechecks = n->np->n_rechecks;
	if (!n->audit_armed && netpol_audits_tiers(n->np)) {
		n->audit_armed = true;
		loop_timer_at(n->audit, loop_now_ms(n->loop) + AUDIT_MS);
	}
}

void netpol_recheck_conditions(const struct netpol_recheck *n, struct conditions *ret)
{
	if (n->problem.text[0] && n->np->mode == NETPOL_AUDIT)
		conditions_add(ret, FAULT_POLICY_LOG_FAILED,
			       "established connections are not audited: %s", n->problem.text);
	else if (n->problem.text[0])
		conditions_add(ret, FAULT_POLICY_RECHECK_FAILED,
			       "connections that NetworkPolicies now deny are still open: %s",
			       n->problem.text);
}

struct netpol_recheck *netpol_recheck_new(struct loop *loop, struct netpol *np,
					  struct fast_agent *fast, struct netpol_log *log)
{
	struct netpol_recheck *n = MUST(calloc(1, sizeof(*n)));

	*n = (struct netpol_recheck){loop, np, fast, log};
	n->recheck = loop_timer(loop, recheck, n);
	n->audit = loop_timer(loop, on_audit_timer, n);
	n->forget = loop_timer(loop, forget, n);
	return n;
}

void netpol_recheck_free(struct netpol_recheck *n)
{
	loop_watch_free(n->recheck);
	loop_watch_free(n->audit);
	loop_watch_free(n->forget);
	flows_stop(&n->walk);
	flows_stop(&n->forget_walk);
	free(n->reusers);
	free(n);
}
