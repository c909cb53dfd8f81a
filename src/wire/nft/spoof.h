/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_SPOOF_H
#define WIRE_NFT_SPOOF_H
/* The nf_tables rules that drop a pod's packets with another MAC address than its own:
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
 * the first chain are also those of ebtables, and stay.
 */

#include "model/ip.h"
#include "wire/nft/comment.h"

#define NFT_SPOOF_ID_SIZE (NFT_COMMENT_SIZE - 12) /* with the terminator */

/* Requests the rules of PREROUTING. If there is no table, the answer is -ENOENT or empty. */
bool nft_spoof_get(struct nl_buf *b, uint32_t seq);
/* 0 if it is a rule of PREROUTING for this pod; its handle is in ret. */
int nft_spoof_decode(const struct nl_msg *m, const char *id, uint64_t *ret_handle);

struct nft_spoof_change {
	const char *id;	      /* shorter than NFT_SPOOF_ID_SIZE */
	const uint64_t *gone; /* rules of PREROUTING to delete */
	size_t n_gone;
	const char *link; /* the pod's port on the bridge; NULL = only delete */
	struct mac mac;	  /* of the pod */
};

/* One batch that deletes the pod's chains, whether they exist or not, and makes new ones. False: no
 * room. The answer is -ENOENT if a rule of `gone` does not exist, or without `link` the table. */
bool nft_spoof_put(struct nl_buf *b, uint32_t seq, const struct nft_spoof_change *c);

#endif
