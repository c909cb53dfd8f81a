/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_NETPOL_INSPECTION_H
#define DIAG_CORE_NETPOL_INSPECTION_H
/* The state and helpers that all checks of one NetworkPolicy share. The state has the current rule
 * and the mistakes found so far. */

#include "diag/core/netpol/mistakes.h"

/* How serious a mistake in a policy is. A mistake without a current effect is only a hint, because
 * Helm charts have rules for pods that exist only temporarily, or only with other settings. */
enum inspection_weight {
	WEIGHT_DROPPING, /* a denied packet proves the mistake; see inspection_shown_by() */
	WEIGHT_RISK,
	WEIGHT_LIKELY, /* a hint, but likely a mistake: an existing object nearly matches */
	WEIGHT_HINT
};

struct inspection {
	struct mistakes *m;
	const struct netpol_item *policy;
	struct arena *a;		     /* for temporary texts */
	const struct netpol_item *first_pod; /* the first pod that the policy selects */
	struct inspection_mistake *mistakes; /* for each fault, the worst mistake found so far */
	enum netpol_direction d;
	bool has_drops; /* a packet was denied at the policy's pods in direction `d` */
	const struct netpol_rule *rule;
	const char *name; /* the name of the current rule, such as "ingress rule 2" */
	/* The denied packet that the next inspection_note() quotes. */
	const struct policy_evidence *drop;
};

/* Returns the weight for inspection_note(): WEIGHT_DROPPING if a packet shows the mistake. */
enum inspection_weight inspection_shown_by(struct inspection *p, const struct policy_evidence *drop,
					   enum inspection_weight otherwise);
/* Returns whether the policy or pod is in the namespace that the user has asked about. */
bool inspection_is_wanted(const struct mistakes *m, const struct netpol_item *item);
/* Records a mistake, unless the policy already has a worse mistake with the same fault. If `effect`
 * or `fix` is NULL, the fault's own text is used. */
void inspection_note(struct inspection *p, enum inspection_weight weight, enum fault what,
		     const char *cause, const char *effect, const char *fix);
/* Adds the mistakes that inspection_note() has recorded to the ranked findings. */
void inspection_report(const struct inspection *p);

bool inspection_matches(const struct inspection *p, const struct netpol_peer *peer,
			const struct netpol_item *pod);
bool inspection_selects(const struct inspection *p, const struct netpol_item *pod);
/* Returns whether the pod is a destination of the current rule. The rule's ports are ports of its
 * destinations. */
bool inspection_has_target(const struct inspection *p, const struct netpol_item *pod);
bool inspection_has_port(const struct netpol_rule *r, uint8_t protocol, uint16_t number,
			 const struct netpol_profile *target);
bool inspection_is_only_for_pods(const struct netpol_rule *r);

/* Returns whether NetworkPolicies have denied the packet in this direction. */
bool inspection_is_denied(const struct policy_evidence *e, enum netpol_direction d);
/* Returns the next packet that was denied at a pod that the policy selects, or NULL. Start with `e`
 * NULL. */
const struct policy_evidence *inspection_next_drop(const struct inspection *p,
						   enum netpol_direction d,
						   const struct policy_evidence *e);
/* These return whether the current rule matches the packet's port, or the packet's remote
 * address. */
bool inspection_has_port_of(const struct inspection *p, const struct policy_evidence *e);
bool inspection_has_peer_of(const struct inspection *p, const struct policy_evidence *e);

#endif
