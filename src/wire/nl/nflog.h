/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_NFLOG_H
#define WIRE_NL_NFLOG_H
/* Packets that rules log (nfnetlink subsystem 4). */

#include "model/netpol/netpol.h"
#include "wire/nl/nl.h"

/* Subscribes to a log group, and requests the first bytes of each packet without batching. The
 * kernel answers -EPERM if another program has bound the group. */
bool nl_nflog_bind(struct nl_buf *b, uint32_t seq, uint16_t group);
/* Decodes a logged packet. Returns false for any other message. */
bool nl_nflog_decode(const struct nl_msg *m, struct netpol_packet *ret);
/* Reads the flow of an IP packet. Returns false for any other packet. */
bool nl_nflog_packet(struct nl_bytes packet, struct netpol_packet *ret);

#endif
