/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_WHY_FIREWALL_H
#define OS_WHY_FIREWALL_H
/* What the firewall of this node does with a packet (os/nft/read.h), as facts for core/why:
 *
 *	firewall/forward/ip/filter/FORWARD drops packets 3 handle 12 in STRICT: daddr 10.0.0.1 drop
 *	firewall/forward/ip/mangle/FORWARD drops policy
 *	firewall/forward/inet/x/y passes
 *	firewall/forward/legacy/filter/FORWARD drops handle 2 in FORWARD: (more)
 *	firewall/forward/ 4
 *
 * In iptables-legacy the handle is the number of the rule.
 */

#include "model/facts.h"
#include "model/fw.h"

/* All calls of firewall_read() share this time. Rules that are not read within it are unknown. */
#define FIREWALL_MS 5000

/* `group` is the second part of the facts' names. */
void firewall_read(const char *group, const struct fw_packet *p, struct text *facts);

#endif
