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

/* The iptables chains to read before planning. DEL and GC need only the first chain. Other verbs
 * need the first two, or all four if an ingress policy is set. */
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
	const char *key, *comment; /* these identify the pod's attachment (core/cni/owner.h) */
	const struct cidr *addrs;  /* all known addresses of one IP family */
	size_t n_addrs;
	const char *admin_chain;
	enum firewall_policy policy;
	const char *bridge; /* the pod's bridge; needed only with an ingress policy */
};

struct firewall_change {
	/* The rules to add, in this order. Accept rules are appended, and other rules are
	 * prepended. */
	struct nft_rules add;
	uint64_t *gone; /* the handles of the rules to delete from CNI-FORWARD */
	size_t n_gone;
	/* `add` has rules that all pods share, so the batch must fail if the ruleset has changed
	 * since it was read. Otherwise two plugins could both add them. */
	bool shared;
	struct cidr *addrs; /* for DEL and GC: the removed attachments' addresses, as /32 or /128 */
	size_t n_addrs;
};

/* Plans the rules for ADD. They replace existing rules of the same attachment, and rules of earlier
 * attachments with the same address. */
void firewall_plan_add(const struct firewall_pod *pod, const struct nft_rules *have,
		       struct arena *a, struct firewall_change *ret);
/* Plans DEL: deletes the attachment's rules, and the reference plugin's rules for the addresses in
 * `pod`. */
void firewall_plan_del(const struct firewall_pod *pod, const struct nft_rules *have,
		       struct arena *a, struct firewall_change *ret);
/* Plans GC: deletes the rules of a network's attachments that are not among `keys`. */
void firewall_plan_gc(const char *network, const char *const *keys, size_t n_keys,
		      const struct nft_rules *have, struct arena *a, struct firewall_change *ret);

/* Returns the first rule of the pod that is missing from `have`, or NULL. CHECK uses this. */
const struct nft_listed *firewall_missing(const struct firewall_pod *pod,
					  const struct nft_rules *have, struct arena *a);
/* Writes the rule as iptables shows it: "-s 10.1.2.3/32 -j ACCEPT". */
void firewall_format(const struct nft_rule *r, struct text *t);

#endif
