/* SPDX-License-Identifier: Apache-2.0 */
#ifndef SIM_RIG_H
#define SIM_RIG_H
/* An agent in simulated time: gives events to a planner, and applies its plans to a
 * simulated kernel. */

#include "core/planner/step.h"
#include "sim.h"

struct rig;

/* Called when something happens. Each may be NULL. */
struct rig_hooks {
	void *arg;
	void (*dump)(void *arg, unsigned kinds);
	void (*plan)(void *arg, const struct plan *plan, const struct repair *repair);
	void (*failure)(void *arg, const struct op *op, const struct op_failure *f);
	void (*publish)(void *arg, const struct lease *l);
	void (*save)(void *arg);
	void (*ask)(void *arg, const struct change_ask *ask);
	void (*unbind)(void *arg);
	void (*relist)(void *arg);
	void (*command)(void *arg, const struct command *c);
	void (*liveness_routes)(void *arg);
	void (*choose)(void *arg); /* may set rig.uplink, before it is sent */
	void (*dropped)(void *arg, const char *why);
};

struct rig {
	struct planner *planner;
	struct planner_conf conf;
	struct sim *kernel;
	uint64_t now_ms, wake_ms;
	struct uplink uplink; /* the answer to UPDATE_UPLINK; ifindex 0 = none */
	const char *no_uplink;
	const char *lacks;	     /* why it has only one family; NULL = it has both */
	uint32_t n_unfiltered_ports; /* model/uplink.h */
	const struct ifaces *ifaces; /* NULL = they are not told */
	size_t n_outside;	     /* the answer to UPDATE_UNBIND */
	bool hostports_ahead;	     /* of each dump */
	struct cidr subnet, subnet6; /* the answer to UPDATE_PUBLISH; unset = no answer */
	struct lease published;
	bool is_published;
	bool shows_own;		 /* the source shows it among the leases */
	struct culprit flanneld; /* one that runs on the node; pid 0 = none */
	struct rig_hooks hooks;
	size_t n_dumps, n_plans, n_wakes;
	/* `fail_n` dumps break off, beginning with number fail_at; the first one is 1. */
	size_t fail_at, fail_n;
	int fail_code;
	struct route undo[64]; /* for a test that undoes changes */
	size_t n_undo;
	bool dead; /* the kernel's ops_to_live ran out */
};

void rig_init(struct rig *r, const struct planner_conf *conf, struct sim *kernel);
void rig_fini(struct rig *r);
/* Handles one event, and all that follows from it at the same time. now_ms is filled in. */
void rig_feed(struct rig *r, struct event ev);
/* A complete list of leases. */
void rig_put(struct rig *r, const struct lease *lease);
void rig_list(struct rig *r, const struct lease *leases, size_t n, size_t n_malformed);
/* Lets time pass. */
void rig_run(struct rig *r, uint64_t until_ms);
void rig_uplink(struct rig *r);
/* EVENT_OWN: the node holds the lease that it has published. */
void rig_own(struct rig *r);

#endif
