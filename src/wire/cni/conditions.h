/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_CONDITIONS_H
#define WIRE_CNI_CONDITIONS_H
/* Reads the keys conditionsV4 and conditionsV6 of the plugin portmap: words as for iptables
 * ("! -d 192.0.2.0/24 -i eth0") or as for nft ("ip daddr != 192.0.2.0/24 iifname eth0").
 *
 * These are supported: source and destination address, protocol, ports and ranges of ports, the
 * interface by which packets arrive, and the mark.
 */

#include "base/arena.h"
#include "base/err.h"
#include "model/cni.h"
#include "model/hostport.h"

/* Returns whether the words use iptables syntax; false if there are none. */
bool cni_conditions_are_iptables(const struct cni_strings *words);
/* Decodes the conditions. Returns 0, or -EINVAL with the unsupported word named in `err`. */
int cni_conditions_decode(const struct cni_strings *words, bool v6, struct arena *a,
			  struct hostport_conditions *ret, struct err *err);

#endif
