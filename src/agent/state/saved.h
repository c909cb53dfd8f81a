/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_STATE_SAVED_H
#define AGENT_STATE_SAVED_H
/* The saved state: the last good configuration, all leases and this node's own, on disk, so that
 * the agent can start while etcd or the API server is down.
 *
 * The file is <state-dir>/peers (wire/peers_file.h). If it cannot be written there, it is
 * <run-dir>/peers, which does not survive a reboot; the log and `loden status` say so. A child
 * process writes the file some seconds after a change (os/child.h). The agent also writes the file
 * when it exits.
 *
 * A saved state is used only if it was written on this machine (/etc/machine-id), and for the same
 * source: the same NODE_NAME, or the same --etcd-endpoints and --etcd-prefix. It must also agree
 * with subnet.env, because pods use that subnet. Core also checks the node's public address, and,
 * once the source answers, whether it is the same cluster (core/planner/saved.c). Without a saved
 * state the agent waits for its source.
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
	struct arena arena; /* holds `leases` and `offers` */
	struct lease *leases;
	const struct offer **offers;
	struct ip given[IPV__COUNT]; /* see struct uplink_hints */
	char when[32];
};

/* Reads the saved state. After a success, free `ret` with saved_state_free(). Returns false if
 * there is no usable state; the log says why. */
bool saved_load(const struct opts *o, struct saved_state *ret);
void saved_state_free(struct saved_state *f);

struct saved;

/* The arguments are borrowed. */
struct saved *saved_new(struct loop *loop, const struct opts *o, struct planner *pl);
/* Writes unsaved changes, waits for the disk, and frees `s`, which may be NULL. */
void saved_free(struct saved *s);

/* Records the id of the cluster (EVENT_STORE), and schedules an early write after a change of the
 * configuration. Call it for each event of the lease source. */
void saved_event(struct saved *s, const struct event *ev);
/* Schedules a write if the planner's state has changed. O(1). */
void saved_look(struct saved *s);
/* Starts a write now, and calls `fn` afterwards, even if the write fails. */
void saved_hurry(struct saved *s, loop_fire_fn *fn, void *arg);
bool saved_hurries(const struct saved *s);
/* Returns one line that says why the state cannot be written; "" = no problem. */
const char *saved_problem(const struct saved *s);

#endif
