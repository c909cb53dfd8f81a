/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CHANGE_DERIVED_H
#define CORE_CHANGE_DERIVED_H
/* Adds IPv6 to a running cluster. A Node never gets a second podCIDR, so with LodenIPv6FromIPv4 its
 * IPv6 subnet is netconf_ipv6_subnet() of the first one (docs/design/kubernetes.md).
 *
 * At first the planner uses the configuration without IPv6, and publishes LEASE_KEY_READ. It turns
 * IPv6 on once all other nodes have read the key, or one of them has its derived subnet. So a node
 * that joins later with an older agent delays no others. Pods get IPv6 addresses once the source
 * has confirmed the subnet.
 *
 * podCIDRs of different lengths can give the same subnet. Then the node that uses it keeps it, or
 * else the older Node gets it. The other one stays without IPv6.
 */

#include "model/health/condition.h"
#include "model/lease.h"

struct planner;

/* Returns false, and writes the reason, if the configuration `net` must be refused. If `net`
 * conflicts only with this node's IPv6 subnet from before a reboot, that subnet is dropped and
 * `net` is accepted. */
bool derived_accept(struct planner *pl, const struct netconf *net, struct text *ret_why);
/* Decides whether IPv6 must wait for other nodes under the new configuration `net`. If so, it sets
 * learnt.ipv6_waits, and turns IPv6 off in `net`. */
void derived_hold_back(struct planner *pl, struct netconf *net);
/* Returns whether IPv6 can be turned on now. Call it after each event. */
bool derived_is_due(struct planner *pl);
/* Ends the wait for other nodes, and returns the current configuration with IPv6 enabled. */
struct netconf derived_release(struct planner *pl);
/* Sets `ipv6_key` in the lease that this node publishes. Also sets the lease's IPv6 subnet if it is
 * derived from the IPv4 subnet. */
void derived_claim(const struct planner *pl, struct lease *ret);
/* Removes from `own` an IPv6 podCIDR that LodenIPv6FromIPv4 overrides. Returns whether `own` has
 * the derived subnet for the first time. */
bool derived_see_own(const struct planner *pl, struct lease *own);

/* Writes why this node could not get an IPv6 subnet even if all other nodes were ready. Writes
 * nothing if it could. Call it only while learnt.ipv6_waits is set. */
void derived_say_obstacle(const struct planner *pl, struct text *t);
/* Writes why this node's lease has no IPv6 subnet although IPv6 is enabled. */
void derived_say_no_subnet(const struct planner *pl, struct text *t);
void derived_conditions(const struct planner *pl, struct conditions *ret);

/* These three functions serve `loden plan` with the configuration `net`. derived_preview() prepares
 * the new planner `ret` and its lease. The other two write the obstacles to enabling IPv6, and its
 * effects, one line each. */
void derived_preview(const struct planner *now, const struct netconf *net, struct planner *ret,
		     struct lease *ret_own);
void derived_foretell_obstacles(struct planner *pl, const struct netconf *net, struct text *t);
void derived_foretell(const struct planner *pl, const struct netconf *net, struct text *t);

#endif
