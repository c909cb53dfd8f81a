/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_NETPOL_SAVED_H
#define AGENT_NETPOL_SAVED_H
/* Saves the known policies, namespaces and pods in <state-dir>/policies, for a start without the
 * API server. A child process writes the file about a second after a change (os/child.h).
 *
 * An outdated file must never be loaded, because it could end a pod's isolation:
 *
 *	what happens			how the next agent knows
 *	the agent is killed		a mark in the run directory, which is made before the kernel
 *					gets a change, and lasts as long as the kernel's rules
 *	the disk is full		the file is deleted, which needs no space
 *	the lists stay incomplete	the same
 *	the child process is killed	the same
 *	the directory is unwritable	the file is emptied
 *	the disk is read-only		the mark; after a reboot, that it is still read-only */

#include "agent/source.h"
#include "core/netpol/netpol.h"

#define NETPOL_SAVED_NAME    "policies"
/* This file in the run directory has the local pods, in the format of NETPOL_SAVED_NAME. A pod that
 * matters to no rule causes no write to the disk, but an agent that restarts without the API server
 * must know that pod. */
#define NETPOL_PODS_NAME     "pods"
#define NETPOL_OUTDATED_NAME "policies-outdated"

struct netpol_saved;

/* Creates the module, and never returns NULL. It borrows all arguments. */
struct netpol_saved *netpol_saved_new(struct loop *loop, const struct opts *o,
				      const struct netpol *np);
/* Saves unsaved changes, and frees the module. */
void netpol_saved_free(struct netpol_saved *s);

/* Passes the saved state to `fn`, unless it is missing or outdated. `is_first_start` is true if no
 * agent has run since the boot. */
void netpol_saved_load(struct netpol_saved *s, bool is_first_start, source_event_fn *fn, void *arg);
/* Marks the file as outdated and schedules a save, if needed. Call it after each event; O(1). */
void netpol_saved_follow(struct netpol_saved *s);
/* Returns why the last save has failed, or "". */
const char *netpol_saved_problem(const struct netpol_saved *s);

#endif
