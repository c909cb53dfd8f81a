/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHANGE_CHANGE_H
#define CORE_CHANGE_CHANGE_H
/* Changes the backend or the VNI while packets flow. There is no leader: each node decides from its
 * configuration and the leases (docs/design/backends.md).
 *
 * During a change, the node has two transports: the main one for the new configuration, and the
 * second one for the previous configuration. The node's lease goes through three steps:
 *
 *	lease.backend	lease.also	it is published once
 *	old		new		the new link is set up
 *	new		old, drained	no packet is sent over the old backend
 *	new		-		no lease says that its node may send over the old backend
 *
 * A peer moves to the main transport after a probe has reached it there. The second transport is
 * removed CHANGE_LINGER_MS after the source has returned our lease with the last step. Only a
 * configuration can add a transport; a peer's lease never does.
 *
 * A switch of DirectRouting needs no second transport, and nothing is published. Each peer in the
 * segment is held: it keeps its old path until the same probes have proven the new one.
 */

#include "backend/backend.h"
#include "model/health/condition.h"
#include "model/health/status.h"

/* How long the second transport stays after our lease no longer names it. Other nodes receive that
 * lease a little later than this node. */
#define CHANGE_LINGER_MS 10000
#define CHANGE_SOON_MS	 100  /* the delay from a changed lease to the next round of probes */
#define CHANGE_TICK_MS	 5000 /* the length of a tick, which is the unit of peer.n_silent */
#define CHANGE_MUTE	 2    /* ticks without an answer after which a peer is called silent */
#define CHANGE_GIVE_UP	 120  /* ticks until the change stops waiting for a peer: 10 minutes */

/* How many peers are in each state of the change, as change_count() last counted them. */
struct change_count {
	size_t n_main, n_second; /* peers on the main and on the second transport */
	size_t n_awaited;	 /* peers that still need the second transport */
	size_t n_unmoved;	 /* awaited peers that cannot use the main transport yet */
	size_t n_both;		 /* peers that accept both transports, and have not moved */
	size_t n_held;		 /* peers that keep their old path after a DirectRouting switch */
};

struct change {
	/* The previous configuration. Its backend is BACKEND_NONE if no change is running. */
	struct netconf second;
	/* A newer configuration that cannot be applied yet. Its backend is BACKEND_NONE if there is
	 * none. */
	struct netconf third;
	/* Peers can move between the two transports while traffic flows (backend_moves()). */
	bool moves;
	/* No peer uses the second transport, because this node was blocked from offering it. */
	bool unoffered;
	uint64_t begin_ms, progress_ms;
	/* When the second transport is removed. 0 = some node may still need it. */
	uint64_t end_ms;
	struct change_count count;
	/* This node's lease as the lease source lists it. Its backend is BACKEND_NONE if it is not
	 * listed. */
	struct lease own;
	/* Whether any lease has the main transport [0] or the second transport [1] as its
	 * `backend`. */
	bool named[2];
	/* What this node publishes in its lease. The other three flags are valid only if `decided`
	 * is set. */
	bool decided, by_second, hears_both, drained;

	/* The name of another program's chain that would drop pod traffic after the change; "" =
	 * none. */
	char firewall[2 * FW_NAME_SIZE + 10];

	/* The remaining fields are the state of the rounds of probes, which are echo requests. */
	struct change_ask *asks; /* the requests that the last update has returned */
	uint64_t ask_ms, tick_ms;
	/* The index of the last visited peer, and how many peers this round must still visit. */
	size_t at, n_left;
	unsigned n_idle; /* the number of rounds since the change last made progress */
	bool any_moved;	 /* a peer has moved to its new path since the last update */
	bool asked_all;	 /* this round probes all peers that the change waits for */
};

struct planner;
struct update;

static inline bool change_is_on(const struct change *c)
{
	return c->second.backend != BACKEND_NONE;
}

static inline bool change_is_probing(const struct change *c)
{
	return c->moves || c->count.n_held;
}

/* Returns whether the configuration may change from `was` to `is` now. It returns false if `is`
 * needs a third transport, and must wait. */
bool change_may_follow(const struct change *c, const struct netconf *was, const struct netconf *is);
/* Begins or ends a change as needed. Call it just before `net` becomes the main configuration. */
void change_follow(struct planner *pl, const struct netconf *net);
/* Resumes a change from the saved state. Call it once the main transport is set. */
void change_resume(struct planner *pl, const struct netconf *second);

/* change_choose() chooses the transport for each peer, and must be called before leases_judge().
 * change_count() counts the peers, and must be called after leases_judge(). */
void change_choose(struct planner *pl);
void change_count(struct planner *pl);
/* Advances the change; call it after each event. Returns true if the node must roll back to its
 * second transport. */
bool change_step(struct planner *pl);
uint64_t change_wake_ms(const struct change *c, uint64_t now_ms);
/* Sets the backends and VNIs of the claim. Returns false if they are not decided yet. */
bool change_claim(const struct planner *pl, struct claim *ret);

/* Returns whether the second transport must stay because of this peer. */
bool change_awaits(const struct planner *pl, const struct peer *p);
/* Checks whether the transport of `net` can reach the peer. Returns 0, or -EINVAL with the
 * reason. */
int change_check(const struct planner *pl, const struct netconf *net, const struct peer *p,
		 struct err *err);

/* direct.c: the parts of change_follow() and change_count() for a switch of DirectRouting. */
void change_follow_direct(struct planner *pl, const struct netconf *net);
size_t change_count_held(struct planner *pl);
/* Returns the IP families, as bits, in which the peer still keeps its old path after DirectRouting
 * was switched. */
unsigned change_holds(const struct planner *pl, const struct peer *p);

/* check.c: finds obstacles to a change in this node's own settings and firewall. Probes cannot
 * detect these. */
/* Returns the address of a node that pods would no longer reach with the configuration `net`,
 * because their packets to it are not masqueraded. Returns NULL if there is no such node. */
const struct ip *change_unmasqueraded(const struct planner *pl, const struct netconf *net);
/* Returns whether `net` would change the transport's ports at once, without probes. It stores the
 * new port of each family in `ret`; 0 = unchanged. */
bool change_new_ports(const struct planner *pl, const struct netconf *net,
		      uint16_t ret[IPV__COUNT]);
/* Sets change.firewall if this dumped chain would drop the traffic after the change. */
void change_see_chain(struct planner *pl, const struct fw_chain *have);
/* Returns whether this node must not offer its main transport yet. */
bool change_is_blocked(const struct planner *pl);
/* Returns whether change.third may become the configuration now. */
bool change_third_is_due(const struct planner *pl);

/* ask.c: change_ask() requests the probes of the new path to each peer, and finds peers that are
 * gone. change_hear() processes a received echo request or reply. */
void change_ask(struct planner *pl, struct update *ret);
void change_hear(struct planner *pl, const struct change_echo *e);

/* say.c */
/* Writes what firewalls must let through, such as "UDP port 8472". */
void change_say_port(const struct netconf *net, struct text *t);
void change_status(const struct planner *pl, struct status_change *ret);
/* Adds a condition if peers cannot move for a reason that only this node can see. */
void change_problem(const struct planner *pl, struct conditions *ret);
/* Adds the other conditions of a change. */
void change_conditions(const struct planner *pl, struct conditions *ret);
/* Writes a line for each effect that a change to `net` would have. `n_outside` is the number of
 * connections to peers whose source address is outside Network. */
void change_foretell(struct planner *pl, const struct netconf *net, size_t n_outside,
		     struct text *t);
/* Writes a line for each obstacle that a change to `net` would wait for. */
void change_foretell_obstacles(struct planner *pl, const struct netconf *net, struct text *t);

#endif
