/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_PERMITS_H
#define DIAG_CORE_SUGGEST_PERMITS_H
/* Turns flow records into permits (struct draft_permit), each of which allows one peer and port.
 * The permits stay valid when pods move and addresses change. */

#include "diag/core/suggest/draft.h"

/* Returns whether the address is in one of the ipBlocks that rules use for the nodes. */
bool permits_is_node(const struct suggest_cluster *c, const struct ip *ip);
/* Returns the reason why no NetworkPolicy can describe the flow record, or NULL if a policy can. */
const char *permits_obstacle(const struct draft *d, const struct flow_record *r);
/* Returns the Service by which external clients reach this port of `w` through any node, or
 * NULL. */
const struct netpol_service *permits_published_by(struct draft *d, struct draft_workload *w,
						  uint8_t protocol, uint16_t number);
/* Adds permits for the source's egress or the target's ingress, as `direction` selects. Does
 * nothing unless that source or target is in the draft's namespace. */
void permits_add_side(struct draft *d, const struct flow_record *r, enum netpol_direction direction,
		      enum draft_evidence evidence);
/* Adds permits for the flow record's source and target, if they are in the draft's namespace. */
void permits_add_record(struct draft *d, const struct flow_record *r, enum draft_evidence evidence);
/* Permits queries to the cluster DNS in the default-deny policy, unless a ClusterNetworkPolicy
 * denies the queries of `w`. A NULL `w` means a pod without labels. If `w` is the DNS server,
 * queries from all pods and nodes to `w` are permitted as well. */
void permits_add_dns(struct draft *d, struct draft_workload *w);
/* Replaces addresses by ranges where a flag allows that, removes duplicates, and sorts the permits
 * by subject, direction, peer and port. The permits of the default-deny policy come last. */
void permits_finish(struct draft *d);

/* Returns whether the permits let all nodes connect to this port of `w`. */
bool permits_admit_nodes(const struct draft *d, const struct draft_workload *w, uint8_t protocol,
			 uint16_t port);
/* Returns whether the permits have the same subject and direction. */
bool permits_share_side(const struct draft_permit *a, const struct draft_permit *b);
/* Returns whether the permits differ at most in the port. */
bool permits_share_peer(const struct draft_permit *a, const struct draft_permit *b);
/* Adds the selectors or ipBlocks of the permit's peer to the rule. Returns the peer's name. */
const char *permits_add_peer(struct draft *d, const struct draft_permit *p,
			     struct suggestion_rule *rule);

#endif
