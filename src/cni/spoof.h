/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_SPOOF_H
#define CNI_SPOOF_H
/* Drops a pod's packets with another MAC address than its own, if the bridge plugin's configuration
 * has macspoofchk:
 *
 *	table bridge nat {
 *		chain PREROUTING {
 *			type filter hook prerouting priority -300
 *			iifname LINK jump cni-br-iface-ID
 *		}
 *		chain cni-br-iface-ID { jump cni-br-iface-ID-mac }
 *		chain cni-br-iface-ID-mac { ether saddr MAC return; drop }
 *	}
 *
 * ID is "<container>-<interface>". Each rule has the comment "macspoofchk-ID". The reference's
 * bridge plugin makes the same rules, so that each plugin deletes those of the other. The table and
 * the first chain are also those of ebtables, and stay. Call both functions in the host's
 * namespace. */

#include "core/cni/plan.h"

/* Adds the macspoofchk rules, and replaces earlier rules of the same attachment. `link` is the
 * pod's port on the bridge. */
int spoof_add(const struct cni_plan_owner *o, const char *link, const struct mac *mac,
	      struct arena *a, struct err *err);
/* Deletes the attachment's rules. Also succeeds if there are none, or the kernel has no nf_tables
 * for bridges. */
int spoof_del(const struct cni_plan_owner *o, struct arena *a, struct err *err);

#endif
