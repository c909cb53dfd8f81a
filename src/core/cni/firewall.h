/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_CNI_FIREWALL_H
#define CORE_CNI_FIREWALL_H
/* The decisions of the plugin firewall: which rules it wants in iptables' table filter.
 *
 *	FORWARD			jump CNI-ISOLATION-STAGE-1	(with an ingress policy)
 *				jump CNI-FORWARD
 *	CNI-FORWARD		jump CNI-ADMIN			rules of administrators
 *				to the pod, of connections that exist: accept
 *				from the pod: accept
 *	CNI-ISOLATION-STAGE-1	from the bridge to itself: drop	(with the policy "isolated")
 *				from the bridge to others: jump CNI-ISOLATION-STAGE-2
 *	CNI-ISOLATION-STAGE-2	to the bridge: drop
 *
 * The chains are those of the reference plugin, which may use them at the same time. The accept
 * rules are in the same table as the chain that may drop, because an accept in another table would
 * not overrule the drop. Their comment names the attachment (core/cni/owner.h). DEL deletes the
 * accept rules; all other rules stay, because other pods need them.
 */

#include "base/arena.h"
#include "core/cni/plan.h"
#include "model/firewall/nft.h"

/* The chains to read before planning. DEL and GC need only the first. Other verbs need the first
 * two, or all of them with an ingress policy. */
#define FIREWALL_CHAINS 4
extern const char *const firewall_chains[FIREWALL_CHAINS];

enum firewall_policy {
	FIREWALL_OPEN,
	FIREWALL_SAME_BRIDGE,
	FIREWALL_ISOLATED,
	FIREWALL_POLICY__COUNT,
};

extern const char *const firewall_policy_names[FIREWALL_POLICY__COUNT];
bool firewall_policy_parse(const char *name, enum firewall_policy *ret);

struct firewall_pod {
	const char *key, *comment; /* of core/cni/owner.h */
	const struct cidr *addrs;  /* all known addresses of one IP family */
	size_t n_addrs;
	const char *admin_chain;
	enum firewall_policy policy;
	const char *bridge; /* if there is a policy */
};

struct firewall_change {
	struct nft_rules add; /* in this order; accepts are appended, other rules are prepended */
	uint64_t *gone;	      /* handles of rules in CNI-FORWARD */
	size_t n_gone;
	bool shared; /* `add` has rules that all pods share; nobody else may add them meanwhile */
	struct cidr *addrs; /* DEL and GC: what the attachments had, as single addresses */
	size_t n_addrs;
};

/* For ADD. Replaces rules of the same attachment, and of earlier ones with the same address. */
void firewall_plan_add(const struct firewall_pod *pod, const struct nft_rules *have,
		       struct arena *a, struct firewall_change *ret);
/* For DEL. It also deletes the reference plugin's rules for the addresses in `pod`. */
void firewall_plan_del(const struct firewall_pod *pod, const struct nft_rules *have,
		       struct arena *a, struct firewall_change *ret);
/* For GC: deletes the rules of a network's attachments that are not among `keys`. */
void firewall_plan_gc(const char *network, const char *const *keys, size_t n_keys,
		      const struct nft_rules *have, struct arena *a, struct firewall_change *ret);

/* For CHECK. Returns the first rule that is missing, or NULL. */
const struct nft_listed *firewall_missing(const struct firewall_pod *pod,
					  const struct nft_rules *have, struct arena *a);
/* As iptables shows it: "-s 10.1.2.3/32 -j ACCEPT". */
void firewall_format(const struct nft_rule *r, struct text *t);

#endif
