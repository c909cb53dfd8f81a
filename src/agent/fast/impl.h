/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_FAST_IMPL_H
#define AGENT_FAST_IMPL_H
/* What the files of this folder share. */

#include "agent/fast/fast.h"
#include "core/fast/grants.h"
#include "core/fast/links.h"
#include "os/child.h"
#include "os/fast/inventory.h"

struct fast_listener {
	struct fast_agent *agent; /* NULL = it is closed */
	enum inventory_news news;
	struct nlsock sock;
	struct loop_watch *watch;
};

struct fast_attachment {
	uint32_t ifindex;
	enum fast_side side;
	int fd;
};

struct fast_agent {
	struct programs programs;
	struct err load_problem;
	struct loop *loop;
	struct planner *planner;
	bool external; /* the flag */
	bool has_node;

	/* attach.c */
	struct arena arena; /* of `inventory` */
	struct inventory inventory;
	struct links_choice choice;
	struct fast_attachment *attached;
	size_t n_attached, attached_room;
	struct loop_watch *look_timer, *attach_timer;
	uint64_t look_ms; /* when it is due */
	struct err look_problem;
	struct fast_listener listeners[INVENTORY_NEWS__COUNT];

	/* rules.c */
	enum links_obstacle rules;
	struct err rule; /* names the obstacle */
	struct child *reader;
	struct loop_watch *rules_timer;
	bool rules_changed;
	unsigned n_failed;	/* readers in a row */
	uint64_t read_ms;	/* not before */
	uint64_t cpu_before_ms; /* child_cpu_ms() */

	/* flows.c */
	struct grants *grants;
	struct nlsock conntrack;
	uint8_t rx[NLSOCK_RX_BYTES];
	struct loop_watch *busy, *visit_timer;
	uint64_t visit_ms; /* when it is due */
	size_t next_flow;
	uint64_t n_answers[FAST_ANSWER__COUNT];
};

/* attach.c: keeps the programs on the links that should have them. */
void attach_start(struct fast_agent *f);
void attach_check_in(struct fast_agent *f, uint64_t ms);
/* After the inventory or the firewall's obstacle has changed. */
void attach_choose(struct fast_agent *f);
/* Changes of routes and neighbours wake the agent only while flows have grants. */
void attach_watch_routes(struct fast_agent *f, bool hear);
void attach_stop(struct fast_agent *f);

/* rules.c: finds a rule that must see every packet. */
void rules_start(struct fast_agent *f);
void rules_read_soon(struct fast_agent *f);
/* Can they change without a notification? */
bool rules_are_silent(void);
void rules_stop(struct fast_agent *f);

/* flows.c: gives and withdraws grants, and tends conntrack. */
void fast_flows_start(struct fast_agent *f);
void fast_flows_stop(struct fast_agent *f);

#endif
