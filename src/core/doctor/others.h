/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_DOCTOR_OTHERS_H
#define CORE_DOCTOR_OTHERS_H
/* What other programs do to our links, and what other pod networks have left behind: tests for the
 * checks in core/doctor/links.c and firewall.c. */

#include "core/doctor/ask.h"

/* {maker}: a pod network that does not run any more, and has left links ({link}), or firewall rules
 * ({pattern}, for grep). They may be deleted if {kind} is "gone". */
#define OTHERS_MAY_RETURN                                                                       \
	"{kind=configured}# it may only be restarting. If it is gone for good, remove its CNI " \
	"configuration, and reboot\n"                                                           \
	"{kind=used}# pods may still use it. Restart the pods that have an address of "         \
	"{maker}, and run this again\n"
bool others_left_links(struct ask *a);
bool others_left_rules(struct ask *a);

/* {link}, {file}: systemd-networkd configures links of pods by this file. */
bool others_have_networkd(struct ask *a);
/* {link}: a program gives links of pods addresses, as a DHCP client does. */
bool others_have_dhcpcd(struct ask *a);
bool others_have_network_manager(struct ask *a);

#endif
