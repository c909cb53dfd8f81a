/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_PERMITS_H
#define DIAG_CORE_SUGGEST_PERMITS_H
/* Turns records into permits (struct draft_permit) that stay valid when pods move and addresses
 * change. */

#include "diag/core/suggest/draft.h"

/* Returns whether the ipBlocks of the nodes have this address. */
bool permits_is_node(const struct suggest_cluster *c, const struct ip *ip);
/* Returns why no NetworkPolicy can describe the record, or NULL if one can. */
const char *permits_obstacle(const struct draft *d, const struct flow_record *r);
/* Adds permits for the source's egress or the target's ingress, if that end is in the namespace. */
void permits_add_side(struct draft *d, const struct flow_record *r, enum netpol_direction direction,
		      enum draft_evidence evidence);
/* Adds permits for each end of the record that is in the namespace. */
void permits_add_record(struct draft *d, const struct flow_record *r, enum draft_evidence evidence);
/* Adds permits to the default deny for queries to the cluster DNS, unless a ClusterNetworkPolicy
 * denies them to `w`. A NULL `w` means a pod without labels. If `w` is the DNS server, it also
 * permits queries to it from all pods and nodes. */
void permits_add_dns(struct draft *d, struct draft_workload *w);
/* Replaces many addresses by ranges, removes duplicates, and sorts the permits by subject,
 * direction, peer and port. The permits of the default deny come last. */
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
