/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_VERDICTS_H
#define DIAG_CORE_SUGGEST_VERDICTS_H
/* Judges a flow record by the cluster's current policies. */

#include "diag/core/suggest/draft.h"

/* Judges the source's egress or the target's ingress, as `at` selects. A source or target that is
 * not a workload counts as non-isolated. */
struct judge_reason verdicts_judge(struct draft *d, const struct flow_record *r,
				   enum netpol_direction at);
/* Returns whether NetworkPolicies deny the connection, and one more rule would allow it. */
bool verdicts_lacks_rule(const struct judge_reason *r);
/* Returns whether the reason is a Deny rule of a ClusterNetworkPolicy. An audited Deny of the
 * Baseline tier does not count, because namespaces are expected to override the Deny with
 * NetworkPolicies before it is enforced. */
bool verdicts_is_cluster_deny(const struct judge_reason *r);
/* Returns whether a NetworkPolicy or ClusterNetworkPolicy denies the recorded connection, at its
 * source or its target. */
bool verdicts_deny(struct draft *d, const struct flow_record *r);
/* Returns whether the policies of both source and target allow the recorded connection. At one end
 * in the draft's namespace, the allowing rule must have both peers and ports. */
bool verdicts_has_rule(struct draft *d, const struct flow_record *r);

/* Returns whether this end of a flow was in a namespace that no longer exists. A rule for that end
 * would admit whoever creates the namespace next. */
bool verdicts_is_deleted(const struct store *s, const struct flow_end *e);
/* Removes the flow records whose source or target was in a deleted namespace, so that `policy try`
 * does not report a missing rule for them. */
void verdicts_drop_deleted(const struct store *s, struct flow_history *h);

#endif
