/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_FIELDS_H
#define WIRE_NFT_FIELDS_H
/* Finds the header fields that a part of a rule uses, and that the packet's permit does not record
 * (struct fw_packet). The tables list what is known to be harmless; anything else counts as
 * unrecorded. */

#include "model/firewall/fw_verdict.h"

/* A byte range in a packet header. `base` selects the header (enum nft_payload_bases). */
struct nft_fields_bytes {
	uint32_t base, offset, len;
};

/* Marks in `ret_mask` each bit of `bytes` that the packet's permit does not record. `ret_mask` must
 * have room for bytes.len bytes. Returns the name of the first unrecorded header field, or NULL if
 * there is none. */
const char *nft_fields_unrecorded(const struct fw_packet *p, struct nft_fields_bytes bytes,
				  uint8_t *ret_mask);
/* Returns whether a TCP option of this kind can occur after the handshake. */
bool nft_fields_option_varies(unsigned kind);
/* Returns whether an iptables match or target uses only fields that the fast path compares, so that
 * packets may safely skip that match or target. */
bool nft_fields_xt_is_repeatable(const struct fw_packet *p, const char *name);
/* Returns whether the packet's permit does not record the source port. */
bool nft_fields_lacks_source_port(const struct fw_packet *p);

#endif
