/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol/netpol.h"

#include <stdlib.h>

#include "agent/netpol/log.h"
#include "agent/netpol/recheck.h"
#include "agent/netpol/saved.h"
#include "base/log.h"
#include "core/cni/quarantine.h"
#include "core/netpol/netpol.h"
#include "os/file.h"

/* The delay before new pods are announced, so that a waiting CNI plugin gets its answer first. */
#define ANNOUNCE_MS 5

struct netpol_agent {
	struct loop *loop;
	struct netpol *np;
	source_event_fn *fn;
	netpol_announce_fn *announce_fn;
	void *arg;
	struct netpol_log *log;
	struct netpol_recheck *recheck;
	struct netpol_saved *saved;

	char waiting_path[FILE_PATH_SIZE];

	struct loop_watch *announce;
	bool announce_armed;
	uint64_t (*subjects_fn)(void *arg, const struct netpol_subject *subject);
	uint64_t ask_again_ms; /* when to check again whether a policy selects a pod */
};

bool netpol_agent_denied(const struct netpol_agent *n, size_t i, struct review_flow *ret,
			 uint64_t *ret_age_s)
{
	return netpol_log_denied(n->log, i, ret, ret_age_s);
}

/* ---- new pods ---- */

static bool has_subjects(void *arg, const struct netpol_subject *subject)
{
	struct netpol_agent *n = arg;
	const uint64_t again_ms = n->subjects_fn(n->arg, subject);

	if (again_ms)
		n->ask_again_ms = MIN(n->ask_again_ms, again_ms);
	return !again_ms;
}

static void announce(void *arg)
{
	struct netpol_agent *n = arg;
	const char *text;

	n->ask_again_ms = UINT64_MAX;
	text = netpol_announce(n->np);
	loop_timer_at(n->announce, n->ask_again_ms);
	n->announce_armed = false;
	if (text)
		n->announce_fn(n->arg, text);
}

bool netpol_agent_start_pod(struct netpol_agent *n, const struct netpol_item *pod)
{
	return netpol_recheck_forget(n->recheck, pod);
}

void netpol_agent_load(struct netpol_agent *n, bool is_first_start)
{
	netpol_saved_load(n->saved, is_first_start, n->fn, n->arg);
}

/* ---- rollback ---- */

void netpol_agent_give_up(struct netpol_agent *n, const char *why)
{
	const struct netpol_news off = {NETPOL_NEWS_MODE, .mode = NETPOL_OFF};

	if (netpol_for_plugin(n->np) == NETPOL_OFF && !n->np->has_tables && !n->np->tables_seen)
		return;
	log_warn("policy.given_up", "why=\"%s\"", why);
	n->fn(n->arg, &(struct event){.type = EVENT_NETPOL, .netpol = &off});
}

/* ---- lifecycle ---- */

void netpol_agent_follow(struct netpol_agent *n)
{
	netpol_log_follow(n->log);
	netpol_recheck_follow(n->recheck);
	if (n->np->has_tables && n->np->early.stale && !n->announce_armed) {
		n->announce_armed = true;
		loop_timer_at(n->announce, loop_now_ms(n->loop) + ANNOUNCE_MS);
	}
	netpol_saved_follow(n->saved);
}

void netpol_agent_conditions(const struct netpol_agent *n, struct conditions *ret)
{
	netpol_log_conditions(n->log, ret);
	netpol_recheck_conditions(n->recheck, ret);
	if (netpol_saved_problem(n->saved)[0] && n->np->has_tables)
		conditions_add(
			ret, FAULT_POLICY_SAVE_FAILED,
			"NetworkPolicies cannot be saved, so after a reboot pods wait for the API "
			"server: %s",
			netpol_saved_problem(n->saved));
}

struct netpol_agent *netpol_agent_new(struct loop *loop, const struct opts *o, struct planner *pl,
				      const struct netpol_agent_calls *c)
{
	struct netpol_agent *n = MUST(calloc(1, sizeof(*n)));

	*n = (struct netpol_agent){
		.loop = loop,
		.np = planner_netpol(pl),
		.fn = c->event,
		.announce_fn = c->announce,
		.subjects_fn = c->subjects,
		.arg = c->arg,
	};
	file_remove(file_in_dir(o->run_dir, QUARANTINE_WAITING_NAME, n->waiting_path), NULL);
	n->np->early.has_subjects = has_subjects;
	n->np->early.arg = n;
	n->log = netpol_log_new(loop, o->run_dir, pl, c);
	n->recheck = netpol_recheck_new(loop, n->np, c->fast, n->log);
	n->announce = loop_timer(loop, announce, n);
	n->saved = netpol_saved_new(loop, o, n->np);
	return n;
}

void netpol_agent_free(struct netpol_agent *n)
{
	if (!n)
		return;
	file_remove(n->waiting_path, NULL); /* a plugin may have written it during the start */
	netpol_saved_free(n->saved);
	netpol_recheck_free(n->recheck);
	netpol_log_free(n->log);
	loop_watch_free(n->announce);
	free(n);
}
