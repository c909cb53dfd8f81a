/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_FAST_FAST_H
#define AGENT_FAST_FAST_H
/* Runs the fast path with its two levels, the shortcut and the flow cache (bpf/overview.h). The
 * fast path is not part of the desired state: it ends with this process, and the node is ready
 * without it. All functions accept NULL, which means off. */

#include <stdio.h>

#include "agent/options/opts.h"
#include "core/planner/step.h"
#include "os/kernel/ops.h"
#include "os/loop.h"

struct fast_agent;

/* Loads the eBPF programs if a flag enables them, or if the ConfigMap could enable them later.
 * Otherwise returns NULL. The flow cache takes memory, so it is loaded only if a flag or the
 * ConfigMap's `level` enables it now. Call this function before the sandbox is entered. `packet_fd`
 * is the agent's own packet socket, or -1. */
struct fast_agent *fast_agent_new(const struct opts *o, enum fast_level level, int packet_fd);
/* Returns whether the kernel has accepted the programs. */
bool fast_agent_is_loaded(const struct fast_agent *f);
/* Sets the event loop and the planner, which are borrowed. */
void fast_agent_start(struct fast_agent *f, struct loop *loop, struct planner *pl);
/* Detaches the programs, and leaves conntrack in a state in which all connections survive. */
void fast_agent_free(struct fast_agent *f);

/* Applies the ConfigMap's level, unless a flag overrides it. `problem` says why the level is
 * invalid. */
void fast_agent_set_level(struct fast_agent *f, enum fast_level level, const char *problem);
/* Pauses the fast path if a packet capture runs, and otherwise lets it continue. */
void fast_agent_check_captures(struct fast_agent *f);

/* Adapts the fast path to the node's current network. Call it after each event; it takes O(1). */
void fast_agent_follow(struct fast_agent *f, struct os *os);
/* Ends all permits. Call it when the kernel's normal path may treat packets differently than
 * before. */
void fast_agent_doubt(struct fast_agent *f);
/* Ends all permits, and reads the firewall again. Call it when another program has changed the
 * firewall. */
void fast_agent_new_rules(struct fast_agent *f);

void fast_agent_status(const struct fast_agent *f, struct fast_status *ret);
/* Prints a line with the ids of our programs, and then a line for each fast flow. */
void fast_agent_tell(const struct fast_agent *f, FILE *out);

struct fast_agent_flow {
	struct netpol_flow flow;
	struct ip asked; /* the flow's destination before NAT */
	unsigned long long n_packets;
};

/* Reads the next flow from the output of fast_agent_tell(). Returns false at the end. */
bool fast_agent_next_flow(FILE *told, struct fast_agent_flow *ret);

#endif
