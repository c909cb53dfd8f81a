/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NFT_GUARD_H
#define WIRE_NFT_GUARD_H
/* The port guard (core/want/guard.h) in nf_tables: its rules, and the addresses in its set.
 *
 * The rules, in a chain at hook input:
 *
 *	ip saddr @peers accept
 *	udp dport <port> @th,96,24 != <VNI> accept
 *	udp dport <port> ip saddr != @peers counter drop
 *
 * The first rule is only for speed: nearly all packets come from peers. Other VXLAN networks may
 * share the port; the second rule accepts their packets. It is a separate rule because of fragments
 * of IPv6, which pass here one by one. If a first fragment ends before the VNI, the second rule
 * cannot compare it and does not match, and the third rule drops the fragment.
 *
 * All rules have the comment "loden guard <port> vni <VNI> 3". nf_tables can replace a rule but
 * not change it, so a rule with this comment is as Loden wrote it. Whoever changes the rules must
 * raise the number at the end: a guard with another number is replaced in one batch.
 */

#include "model/fw.h"
#include "wire/nl/nl.h"

#define NFT_GUARD_SET	"peers"
#define NFT_GUARD_CHAIN "input"
#define NFT_GUARD_RULES 3

void nft_guard_comment(const struct guard *g, char ret_comment[FW_COMMENT_SIZE]);
/* Writes NFTA_RULE_EXPRESSIONS of a rule, 0 <= rule < NFT_GUARD_RULES. */
void nft_guard_put_rule(struct nl_buf *b, const struct guard *g, unsigned rule);
/* Is it the comment of such a rule? Then sets port and VNI of `ret`. */
bool nft_guard_read_comment(const char *comment, struct guard *ret);

/* Writes one element of NFTA_SET_ELEM_LIST_ELEMENTS. */
void nft_guard_put_peer(struct nl_buf *b, const struct ip *peer);
/* Takes the next address off the value of that attribute. False at the end. */
bool nft_guard_next_peer(struct nl_bytes *rest, struct ip *ret);

#endif
