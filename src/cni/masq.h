/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_MASQ_H
#define CNI_MASQ_H
/* Masquerades one pod, if the bridge plugin's configuration has ipMasq:
 *
 *	table inet cni_plugins_masquerade {
 *		chain masq_checks {
 *			ip saddr ADDRESS ip daddr != SUBNET masquerade comment "…"
 *		}
 *		chain postrouting {
 *			type nat hook postrouting priority srcnat
 *			ip daddr 224.0.0.0/4 return; ip6 daddr ff00::/8 return; goto masq_checks
 *		}
 *	}
 *
 * The reference plugins use the same table. So names, rules and comments are those of their
 * nftables backend (github.com/containernetworking/plugins, pkg/ip). DEL finds the rules by
 * network, container and interface. Call all functions in the host's namespace. */

#include "base/arena.h"
#include "cni/call.h"
#include "core/cni/owner.h"

/* Adds a masquerade rule for each address in `r`, and deletes earlier rules of the same
 * attachment. */
int masq_add(const struct cni_plan_owner *o, const struct cni_result *r, struct arena *a,
	     struct err *err);
/* Deletes the attachment's rules. Also succeeds if there are none, or the kernel has no
 * nf_tables. */
int masq_del(const struct cni_plan_owner *o, struct arena *a, struct err *err);
/* Deletes the network's masquerade rules of all attachments that are not in `valid`. */
int masq_gc(const char *network, const struct call_valid *valid, struct arena *a, struct err *err);

#endif
