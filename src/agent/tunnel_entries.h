/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_TUNNEL_ENTRIES_H
#define AGENT_TUNNEL_ENTRIES_H
/* Deletes the conntrack entries of the overlay's own packets that have NAT or a connection mark.
 *
 * With few VXLAN source ports, all pod flows share these entries, and a busy node keeps them alive.
 * So the result of the host's rules for one packet would apply to other flows, and never expire. No
 * reply uses such an entry, so deleting it loses nothing: the next packet passes the rules again.
 *
 * A check looks up a few entries of a few peers, by their tuples. If one of these entries has NAT
 * or a mark, the check looks up all entries of that peer. */

#include "core/planner/step.h"
#include "os/loop.h"

struct tunnel_entries;

struct tunnel_entries *tunnel_entries_new(struct loop *loop, const struct planner *planner,
					  uint64_t resync_ms);
void tunnel_entries_free(struct tunnel_entries *t);

/* Runs a check if one is due, about once per resync. Call it after a dump, so that the check needs
 * no wake-up of its own. */
void tunnel_entries_follow(struct tunnel_entries *t);
void tunnel_entries_conditions(const struct tunnel_entries *t, struct conditions *ret);

#endif
