/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_REACH_REACH_H
#define AGENT_REACH_REACH_H
/* Probes the paths to a few other nodes (core/reach/reach.h), for `loden nodes` and `loden status`.
 * It logs changes, and reports the results to the planner. It wakes up three times a minute. */

#include "core/planner/step.h"
#include "model/reach.h"
#include "os/loop.h"
#include "os/probe/ping.h"
#include "os/probe/probe_veth.h"

struct reach_agent;

/* Gets EVENT_MEASURED after each round, EVENT_FORWARD_PROBE and EVENT_ECHO. */
typedef void reach_agent_fn(void *arg, const struct event *ev);

/* Returns the name of the node with this address; "" = unknown. */
typedef const char *reach_agent_name_fn(void *arg, const struct ip *node);

/* Sockets that must be opened before the sandbox is entered. */
struct reach_agent_sockets {
	struct ping *ping; /* the reach agent takes ownership */
	struct probe_veth *probe_veth;
	int arp_fd;
};

/* Starts the probes, or returns NULL if `ping` is closed. The other sockets are borrowed. */
struct reach_agent *reach_agent_new(struct loop *loop, const struct reach_agent_sockets *sockets,
				    struct planner *planner, reach_agent_fn *fn,
				    reach_agent_name_fn *name, void *arg);
/* These two functions are used during a change of backend. reach_agent_ask() sends echo requests.
 * reach_agent_listen() sets whether each echo is read as soon as it arrives. `p` may be NULL. */
void reach_agent_ask(struct reach_agent *p, const struct change_ask *asks, size_t n);
void reach_agent_listen(struct reach_agent *p, bool on);
/* `p` may be NULL. */
void reach_agent_free(struct reach_agent *p);
/* Copies the probe results of each peer, and returns the number of peers. Returns 0 if `p` is
 * NULL. */
size_t reach_agent_peers(const struct reach_agent *p, struct reach_peer ret[REACH_PEERS]);
/* Starts the next probe rounds earlier than usual. Call it when paths have changed. */
void reach_agent_hurry(struct reach_agent *p);

#endif
