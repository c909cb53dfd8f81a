/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_CT_H
#define WIRE_NL_CT_H
/* Connection tracking (nfnetlink subsystem 1): lists connections, marks and deletes them. */

#include "model/fast/fast.h"
#include "model/hostport.h"
#include "wire/nl/nl.h"

/* Requests the connections of a protocol whose first packet went to `port`; 0 = to any. Kernels
 * before 5.8 ignore both: check them in the answer. */
bool nl_ct_get(struct nl_buf *b, uint32_t seq, bool v6, uint8_t proto, uint16_t port);

/* Requests the connections that have neither an answer nor DNAT. Kernels before 5.15 send all. */
bool nl_ct_get_unanswered(struct nl_buf *b, uint32_t seq, bool v6);

/* Requests the connections to this address that have both a reply and DNAT. The caller must filter
 * the answer again: older kernels send all, and an IPv6 address selects only the family. */
bool nl_ct_get_translated(struct nl_buf *b, uint32_t seq, const struct ip *to);

/* Requests all IPv4 and IPv6 connections. */
bool nl_ct_get_all(struct nl_buf *b, uint32_t seq);

struct nl_ct {
	struct connection connection;
	struct ip from;		 /* source of the first packet */
	struct ip leaves_from;	 /* that source after NAT */
	uint16_t from_port;	 /* of a ping: its id */
	uint16_t zone, own_zone; /* of both directions, or only of the first packet's; 0 = none */
	uint32_t id;		 /* a later connection with the same addresses has another one */
	uint32_t mark;
	bool closed; /* TCP only: both sides have ended it */
	bool answered;
	bool picked_up; /* TCP only: the kernel has not seen the handshake */
	bool is_own;	/* Loden has made it (model/firewall/own_traffic.h) */
};

/* Decodes a connection. Returns 0, NL_CT_OTHER for another message, or -EBADMSG. */
#define NL_CT_OTHER 1
int nl_ct_decode(const struct nl_msg *m, struct nl_ct *ret);

/* Sets the `mask` bits of a connection's mark to `bits`. `listed` is the connection's message,
 * which nl_ct_decode() has accepted. */
bool nl_ct_mark(struct nl_buf *b, uint32_t seq, const struct nl_msg *listed, uint32_t bits,
		uint32_t mask);

/* Deletes a listed connection of any protocol. nl_ct_del() needs a protocol with ports. */
bool nl_ct_del_listed(struct nl_buf *b, uint32_t seq, const struct nl_msg *listed);

/* Writes two requests that delete a listed connection and recreate it with its NAT, state and mark.
 * TCP windows are no longer checked. Returns false if it has a helper, which would be lost. */
#define NL_CT_REMAKE_BYTES 768
bool nl_ct_remake(struct nl_buf *b, uint32_t del_seq, uint32_t new_seq,
		  const struct nl_msg *listed);

#define NL_CT_DEL_BYTES 128 /* at most */
bool nl_ct_del(struct nl_buf *b, uint32_t seq, const struct nl_ct *ct);
/* Requests the connection with the original tuple of `ct`. It takes NL_CT_DEL_BYTES at most. */
bool nl_ct_get_same(struct nl_buf *b, uint32_t seq, const struct nl_ct *ct);

/* ---- for the fast path ---- */

#define NL_CT_FAST_BYTES 256 /* of a request, at most */
/* Requests one connection by the tuple of either direction. */
bool nl_ct_get_one(struct nl_buf *b, uint32_t seq, const struct fast_tuple *t);
/* Decodes a connection for the fast path. Returns as nl_ct_decode() does. */
int nl_ct_decode_fast(const struct nl_msg *m, struct fast_entry *ret);
/* Updates a TCP entry according to `how`. Clears conntrack's flag for unacknowledged data. Unless
 * `strict` is set, it also disables the check for a RST with an old sequence number. */
bool nl_ct_adjust(struct nl_buf *b, uint32_t seq, const struct fast_tuple *t,
		  struct fast_adjustment how);

#endif
