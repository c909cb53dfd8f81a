/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STEP_H
#define CORE_STEP_H
/* Everything that the agent can learn, and everything that it can decide.
 *
 * step(brain, event) → update is a pure function: it opens nothing, reads no clock, and keeps its
 * memory in the brain's arenas. The agent (agent/agent.c) turns what happens into events, and
 * updates into actions. Tests do the same with text (tests/trace) and with a simulated kernel
 * (tests/model).
 *
 * The circle:
 *
 *	lease events ─▶ want ──────────────┐
 *	NOTICE, TIMER ─▶ UPDATE_DUMP ─▶ DUMP_BEGIN, OBJECT…, DUMP_END
 *	                                   ├─▶ no difference: verified, ready
 *	                                   └─▶ UPDATE_PLAN ─▶ APPLIED ─▶ UPDATE_DUMP (verify) …
 *
 * A notice says when to look, and who changed something. Only a dump says what is true.
 */

#include "core/brain_conf.h"
#include "model/fw_exempt.h"
#include "model/netconf.h"
#include "model/plan.h"
#include "model/reach.h"
#include "model/status.h"

/* A start goes through these phases; with a saved state the first one is PHASE_RUN, once there is
 * an uplink. Objects that a phase does not keep yet stay as an earlier run or flannel left them, so
 * pods keep their network. */
enum phase {
	PHASE_WAIT_CONFIG, /* for the configuration; keeps nothing */
	PHASE_WAIT_UPLINK, /* for an interface to other nodes; keeps nothing */
	PHASE_WAIT_LEASES, /* for a complete list of leases; keeps nothing */
	PHASE_WAIT_LEASE,  /* for our own; keeps the links whose MAC addresses are part of it */
	PHASE_RUN,	   /* keeps everything */
	PHASE__COUNT,
};

extern const char *const phase_names[PHASE__COUNT];

enum event_type {
	EVENT_CONFIG,	  /* a configuration was read, or cannot be */
	EVENT_UPLINK,	  /* the uplink was chosen, or there is none */
	EVENT_LIST_BEGIN, /* a complete list of leases begins; each follows as LEASE_PUT */
	EVENT_LIST_END,	  /* leases that were not in the list are gone */
	EVENT_LEASE_PUT,  /* a lease is new or has changed */
	EVENT_LEASE_SAME, /* a lease in the list cannot be read: it stays as it was */
	EVENT_LEASE_GONE, /* a lease was deleted */
	EVENT_OWN,	  /* this node's own lease */
	EVENT_SOURCE,	  /* the source answers, or does not */
	EVENT_STORE,	  /* which store the source is; before anything that comes from it */
	EVENT_BRIDGE,	  /* which bridge the CNI configuration names */
	EVENT_SAVED,	  /* the saved state; counts only before all other events */
	EVENT_NOTICE,	  /* something has changed in the kernel */
	EVENT_DUMP_BEGIN, /* the answer to UPDATE_DUMP begins */
	EVENT_OBJECT,	  /* one object of ours as it is in the kernel */
	EVENT_DUMP_END,	  /* the dump is complete, or has failed */
	EVENT_APPLIED,	  /* the plan was applied */
	EVENT_NEEDS,	  /* probes have shown something else than before */
	EVENT_TIMER,	  /* wake_ms has come */
	EVENT__COUNT,
};

enum own_state {
	OWN_HELD,  /* acquired, renewed or confirmed */
	OWN_TAKEN, /* another node has our subnet: pods keep it, and the node is not ready */
	OWN_LOST,  /* deleted, or none is free; the source tries to get one */
};

struct event {
	uint64_t now_ms; /* monotonic; core has no other clock */
	enum event_type type;

	union {
		struct {
			const struct netconf *conf; /* after netconf_derive(); NULL: see problem */
			const char *problem;	    /* one or more lines */
		} config;

		struct {
			const struct uplink *uplink; /* NULL: see problem */
			/* Why there is none, or why it lacks a family; NULL = it lacks nothing. */
			const char *problem;
			uint32_t n_shortcuts;	     /* model/uplink.h */
			const struct ifaces *ifaces; /* NULL = as before */
		} uplink;

		struct {
			size_t n_malformed; /* leases that cannot be read */
		} list_end;

		struct {
			const struct lease *lease;
		} put;

		struct {
			const struct lease *lease; /* only its key is read; also for LEASE_SAME */
		} gone;

		struct {
			enum own_state state;
			const struct lease *lease;
			int64_t expires_s;   /* from now; -1 = never */
			const char *problem; /* for OWN_TAKEN and OWN_LOST */
		} own;

		struct {
			bool up;
			const char *name;    /* for the status, without secrets */
			const char *problem; /* if it does not answer */
		} source;

		struct {
			uint64_t id;  /* 0 = not known */
			bool of_node; /* it is that of our Node: a new Node has another one */
		} store;

		struct {
			const char *name; /* NULL or "" = none: the name stays */
			bool used;	  /* some CNI configuration puts pods on it */
		} bridge;

		/* See core/saved.c. */
		struct {
			const struct netconf *conf;
			const struct lease *leases; /* of all nodes */
			size_t n;
			const struct lease *own;
			int64_t expires_s; /* from now; 0 = it has expired; -1 = never */
			uint64_t store_id; /* where it came from */
			const char *when;  /* it was saved, for the status */
		} saved;

		struct {
			unsigned kinds; /* that may have changed; 0: it only says who did it */
			bool uplink;	/* links, addresses or routes of the host changed, too */
			bool host;	/* addresses of its other links did */
			const struct culprit *who; /* NULL = not known */
		} notice;

		struct {
			unsigned kinds;
		} dump_begin;

		struct {
			struct object object; /* borrowed for the call */
		} object;

		struct {
			int code; /* 0, or why the dump is not complete and cannot be used */
			const char *problem;
			const struct devmap *devs;	/* the links, during this dump */
			const struct culprit *flanneld; /* one that runs here; NULL = none */
			const struct fw_exemptions *exemptions; /* NULL = not looked for */
		} dump_end;

		const struct reach_needs *needs;

		struct {
			const struct op_failure *failures;
			size_t n_failures;
		} applied;
	};
};

enum {
	UPDATE_PLAN = 1 << 0,	 /* apply `plan`, then send EVENT_APPLIED */
	UPDATE_DUMP = 1 << 1,	 /* list `dump_kinds`, as DUMP_BEGIN, OBJECT… and DUMP_END */
	UPDATE_PUBLISH = 1 << 2, /* acquire our lease, or update it, with `publish` */
	UPDATE_RELIST = 1 << 3,	 /* ask the source for a complete list */
	UPDATE_UPLINK = 1 << 4,	 /* read the host's interfaces, then send EVENT_UPLINK */
	UPDATE_STATUS = 1 << 5,	 /* `ready` or `problem` of the status has changed */
};

struct update {
	unsigned flags;
	struct plan plan; /* borrowed; a long plan comes in slices, one after each APPLIED */
	unsigned dump_kinds;
	struct lease publish; /* everything but the subnets, which the source chooses */
	uint64_t wake_ms;     /* when to send EVENT_TIMER; UINT64_MAX = never. Always set */
	/* What this plan repairs, and who changed it, for the log; NULL = it repairs nothing. */
	const struct repair *repair;
	/* Why the saved state is dropped in this step, for the log; NULL = it is not. */
	const char *dropped;
	bool other_store; /* because it belongs to another cluster */
};

struct adopt;
struct brain;
struct peer;

/* Never NULL. brain_free(NULL) is fine. */
struct brain *brain_new(const struct brain_conf *conf);
void brain_free(struct brain *b);

/* Learns from `ev` and decides what to do. `ret` points to memory that is valid until the next
 * step().
 *
 * After UPDATE_DUMP or UPDATE_PLAN other events may come before the answer. There is never a second
 * dump or plan at the same time. */
void step(struct brain *b, const struct event *ev, struct update *ret);

/* ---- questions; what is borrowed is valid until the next step() ---- */

enum phase brain_phase(const struct brain *b);
void brain_status(const struct brain *b, uint64_t now_ms, struct status *ret);
/* Which node has this address, as facts (backend/node_of.h). */
void brain_node_of(struct brain *b, const struct ip *ip, struct text *facts);
/* The wanted state. */
const struct netstate *brain_want(const struct brain *b);
/* Which of the objects that are not wanted may be deleted now; NULL = none, because the list of
 * leases may be incomplete. */
const struct adopt *brain_sweep(const struct brain *b);
/* The name of the link for each role, as soon as it is known; "" = none. */
void brain_names(const struct brain *b, char ret_names[DEV__COUNT][LINK_NAME_SIZE]);
/* The uplink in use, or the last one; NULL = there was none. */
const struct uplink *brain_uplink(const struct brain *b);
/* This node's lease; NULL = it has none. */
const struct lease *brain_own(const struct brain *b);
/* Must a dump look for links that an earlier backend left? */
bool brain_seeks_leftovers(const struct brain *b);
/* The cluster's networks, IPv4 and IPv6; unset = none, or not known yet. */
void brain_networks(const struct brain *b, struct cidr ret_networks[2]);
/* How packets of peers come to this node; port 0 = not known yet. */
void brain_arrival(const struct brain *b, struct fw_arrival *ret);

/* What the saved state holds. */
struct brain_keep {
	const struct netconf *conf;
	const struct peer *peers; /* core/leases.h */
	size_t n;
	const struct lease *own;
	int64_t own_expires_ms; /* -1 = never */
};

/* Changes with it; 0 = there is nothing complete to save now. O(1). */
uint64_t brain_keep_version(const struct brain *b);
/* Only if the version is not 0. */
void brain_keep(struct brain *b, struct brain_keep *ret);

#endif
