/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_SPOOF_H
#define CNI_SPOOF_H
/* Drops a pod's packets with another MAC address than its own, if the bridge plugin's configuration
 * has macspoofchk: rules in nf_tables (wire/nft/spoof.h).
 *
 * DEL finds the rules by container and interface. Call both functions in the host's namespace. */

#include "core/cni/plan.h"

/* `link` is the pod's port on the bridge. Replaces earlier rules of the same attachment. */
int spoof_add(const struct cni_plan_owner *o, const char *link, const struct mac *mac,
	      struct err *err);
/* Returns 0 also if there are no rules, or if the kernel has no nf_tables for bridges. */
int spoof_del(const struct cni_plan_owner *o, struct err *err);

#endif
