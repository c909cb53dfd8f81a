/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_FIREWALL_BORDER_CHAINS_H
#define MODEL_FIREWALL_BORDER_CHAINS_H
/* The names of the border's chains (core/want/border.h). Diagnosis tells from the name why a packet
 * was dropped. */

#define BORDER_CHAIN_FROM_OUTSIDE  "from_outside"
#define BORDER_CHAIN_OWN_ADDRESS   "own_address"
#define BORDER_CHAIN_ROUTED	   "routed"
#define BORDER_CHAIN_TO_UNASSIGNED "to_unassigned"

#endif
