/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_SAVED_H
#define AGENT_STATE_SAVED_H
/* The saved state: the last good configuration, all leases and this node's own, on disk, so that
 * the agent can start while etcd or the API server is away.
 *
 * The file is <state-dir>/peers (wire/peers_file.h). If it cannot be written there, it is
 * <run-dir>/peers, which does not survive a reboot; the log and `loden status` say so. A child
 * process writes it some seconds after a change (os/child.h), and the agent itself when it ends.
 *
 * A saved state is used only if it was written on this machine (/etc/machine-id), for the same
 * NODE_NAME, or the same --etcd-endpoints and --etcd-prefix, and if subnet.env names the same
 * subnet: pods use that one. Core also checks the node's public address, and, once the source
 * answers, whether it is the same cluster (core/planner/saved.c). Without a saved state the agent
 * waits for its source.
 *
 * `loden uninstall --lease` does not read this file, but lease_record.h. */

#include "agent/options/opts.h"
#include "core/planner/step.h"
#include "os/loop.h"

#define SAVED_NAME "peers"

/* A saved state that was read. */
struct saved_state {
	struct event event; /* EVENT_SAVED; borrows from this struct */
	struct netconf conf, second;
	struct lease own;
	struct arena arena; /* owns the next two */
	struct lease *leases;
	const struct offer **offers;
	struct ip given[IPV__COUNT]; /* see struct uplink_hints */
	char when[32];
};

/* True: free `ret` with saved_state_free(). False: there is none that can be used; the log says
 * why. */
bool saved_load(const struct opts *o, struct saved_state *ret);
void saved_state_free(struct saved_state *f);

struct saved;

/* Borrows all three. */
struct saved *saved_new(struct loop *loop, const struct opts *o, struct planner *pl);
/* Writes what has changed since the last write, and waits for the disk. NULL is fine. */
void saved_free(struct saved *s);

/* The source has reported `ev`. */
void saved_event(struct saved *s, const struct event *ev);
/* Plans a write if the planner knows something new. O(1). */
void saved_look(struct saved *s);
/* Writes it now, and calls `fn` after that, also after a failure. */
void saved_hurry(struct saved *s, loop_fire_fn *fn, void *arg);
bool saved_hurries(const struct saved *s);
/* One line if the state cannot be written; "" = it can. */
const char *saved_problem(const struct saved *s);

#endif
