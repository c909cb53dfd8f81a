/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_CT_H
#define WIRE_NL_CT_H
/* Connection tracking (nfnetlink subsystem 1): lists connections, marks and deletes them. */

#include "model/fast/fast.h"
#include "model/hostport.h"
#include "wire/nl/nl.h"

/* Requests the connections of a protocol whose first packet went to `port`; 0 = to any. Kernels
 * before 5.8 ignore both filters, so the caller must check the protocol and port of each result. */
bool nl_ct_get(struct nl_buf *b, uint32_t seq, bool v6, uint8_t proto, uint16_t port);

/* Requests the connections that have neither an answer nor DNAT. Kernels before 5.15 send all
 * connections. */
bool nl_ct_get_unanswered(struct nl_buf *b, uint32_t seq, bool v6);

/* Requests the connections to this address that have both a reply and DNAT. The caller must filter
 * the answer again: older kernels send all connections, and an IPv6 address selects all IPv6
 * connections. */
bool nl_ct_get_translated(struct nl_buf *b, uint32_t seq, const struct ip *to);

/* Requests all IPv4 and IPv6 connections. */
bool nl_ct_get_all(struct nl_buf *b, uint32_t seq);

struct nl_ct {
	struct connection connection;
	struct ip from;	       /* source of the first packet */
	struct ip leaves_from; /* source of the first packet after NAT */
	uint16_t from_port;    /* the source port; for a ping, the ICMP identifier */
	/* Conntrack zones; 0 = none. `zone` applies to both directions, and `own_zone` only to the
	 * original direction. */
	uint16_t zone, own_zone;
	uint32_t id; /* the entry's id; differs for a later connection with the same tuple */
	uint32_t mark;
	bool closed; /* TCP only: both sides have closed the connection */
	bool answered;
	bool picked_up; /* TCP only: the kernel has not seen the handshake */
	bool is_own;	/* Loden opened the connection (model/firewall/own_traffic.h) */
};

/* Decodes a connection. Returns 0, NL_CT_OTHER for another message, or -EBADMSG. */
#define NL_CT_OTHER 1
int nl_ct_decode(const struct nl_msg *m, struct nl_ct *ret);

/* Sets the `mask` bits of a connection's mark to `bits`. `listed` is the connection's message,
 * which nl_ct_decode() has accepted. */
bool nl_ct_mark(struct nl_buf *b, uint32_t seq, const struct nl_msg *listed, uint32_t bits,
		uint32_t mask);

/* Deletes the connection that the dump message `listed` describes. Unlike nl_ct_del(), this
 * function also works for protocols without ports. */
bool nl_ct_del_listed(struct nl_buf *b, uint32_t seq, const struct nl_msg *listed);

/* Writes two requests that delete a listed connection and recreate it with its NAT, state and mark.
 * Conntrack does not check the TCP window of the new entry. Returns false if the connection has a
 * conntrack helper, which would be lost. */
#define NL_CT_REMAKE_BYTES 768
bool nl_ct_remake(struct nl_buf *b, uint32_t del_seq, uint32_t new_seq,
		  const struct nl_msg *listed);

#define NL_CT_DEL_BYTES 128 /* the maximum size of a delete request */
bool nl_ct_del(struct nl_buf *b, uint32_t seq, const struct nl_ct *ct);
/* Requests the connection with the original tuple of `ct`. The request has at most
 * NL_CT_DEL_BYTES. */
bool nl_ct_get_same(struct nl_buf *b, uint32_t seq, const struct nl_ct *ct);

/* ---- for the fast path ---- */

#define NL_CT_FAST_BYTES 256 /* the maximum size of a request for the fast path */
/* Requests one connection by the tuple of either direction. */
bool nl_ct_get_one(struct nl_buf *b, uint32_t seq, const struct fast_tuple *t);
/* Decodes a connection for the fast path. Returns as nl_ct_decode() does. */
int nl_ct_decode_fast(const struct nl_msg *m, struct fast_entry *ret);
/* Updates a TCP entry according to `how`. Clears conntrack's flag for unacknowledged data. Unless
 * how.strict is set, the request also disables the check for a RST with an old sequence number. */
bool nl_ct_adjust(struct nl_buf *b, uint32_t seq, const struct fast_tuple *t,
		  struct fast_adjustment how);

#endif
