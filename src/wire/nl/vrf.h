/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_VRF_H
#define WIRE_NL_VRF_H
/* rtnetlink messages of VRF devices and their links. A VRF has a routing table, which its links use
 * in place of table main.
 *
 * Each encoder appends one message, and returns false if the message does not fit. */

#include "wire/nl/link.h"

/* Creates a VRF device, and sets it up. */
bool nl_vrf_add(struct nl_buf *b, const char *name, uint32_t table, uint32_t seq);
/* Moves a link into a VRF, or out of its VRF if `vrf` is 0. The link goes down and up again, and so
 * it loses its IPv6 addresses and all routes with a gateway. */
bool nl_vrf_move(struct nl_buf *b, uint32_t ifindex, uint32_t vrf, uint32_t seq);

/* Restores an address from its message `m` in a dump. The answer is -EEXIST if the address still
 * exists. */
bool nl_vrf_restore_addr(struct nl_buf *b, const struct nl_msg *m, uint32_t seq);

#endif
