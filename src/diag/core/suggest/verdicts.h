/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_SUGGEST_VERDICTS_H
#define DIAG_CORE_SUGGEST_VERDICTS_H
/* Judges a record by the policies that the cluster has now. */

#include "diag/core/suggest/draft.h"

/* Judges the source's egress, or the target's ingress. An end that is no workload is
 * non-isolated. */
struct judge_reason verdicts_judge(struct draft *d, const struct flow_record *r,
				   enum netpol_direction at);
/* Returns whether NetworkPolicies deny the connection, and one more rule would allow it. */
bool verdicts_lacks_rule(const struct judge_reason *r);
/* Returns whether the reason is a Deny of a ClusterNetworkPolicy. An audited Deny of the tier
 * Baseline does not count: namespaces are expected to override it with NetworkPolicies before it is
 * enforced. */
bool verdicts_is_cluster_deny(const struct judge_reason *r);
/* Returns whether a policy of either kind denies the record, at either end. */
bool verdicts_deny(struct draft *d, const struct flow_record *r);
/* Returns whether both ends allow the record, and an end in the namespace does so by a rule that
 * has both peers and ports. */
bool verdicts_has_rule(struct draft *d, const struct flow_record *r);

/* Returns whether this end was in a namespace that no longer exists. A rule for it would admit
 * whoever creates that namespace next. */
bool verdicts_is_deleted(const struct store *s, const struct flow_end *e);
/* Removes the records with such an end, so that `policy try` does not report a missing rule for
 * them. */
void verdicts_drop_deleted(const struct store *s, struct flow_history *h);

#endif
