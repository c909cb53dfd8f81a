/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_WG_H
#define WIRE_NL_WG_H
/* WireGuard's messages of generic netlink (linux/wireguard.h). The messages contain secrets, but
 * the decoded peers do not. */

#include "model/plan.h"
#include "wire/nl/nl.h"

/* Requests WireGuard's generic netlink family id, which is the type of its messages. The kernel
 * assigns it when the module is loaded. */
bool nl_wg_type_get(struct nl_buf *b, uint32_t seq);
/* Returns the family id from the answer, or 0 if it is missing. */
uint16_t nl_wg_type_decode(const struct nl_msg *m);

/* The destination of a WireGuard request: the generic netlink family id (`type`), the interface
 * name, and the sequence number. */
struct nl_wg_to {
	uint16_t type;
	const char *link;
	uint32_t seq;
};

bool nl_wg_dump(struct nl_buf *b, const struct nl_wg_to *to);

struct nl_wg_link {
	struct wg_key private_key, public_key; /* unset = the interface has no key */
	uint16_t port;
};

/* Reads the messages of one dump. A peer can continue in the next message. */
struct nl_wg_reader {
	const struct wg_key *psk; /* the configured pre-shared key; NULL = none */
	struct cidr networks[IPV__COUNT];
	/* Called for each peer, unless NULL. p->dev is not set. */
	void (*fn)(void *arg, const struct wg_peer *p);
	void *arg;

	struct nl_wg_link link;
	struct wg_peer peer;
	bool has_peer;
};

/* Reads one message of a WireGuard dump. Returns 0 or -EBADMSG. */
int nl_wg_read(struct nl_wg_reader *r, const struct nl_msg *m);
/* Calls r->fn for the last peer. Call this function at the end of the dump. */
void nl_wg_read_end(struct nl_wg_reader *r);

/* Sets the link's listen port, and its private key unless `private_key` is NULL. */
bool nl_wg_set_link(struct nl_buf *b, const struct nl_wg_to *to, const struct wg_key *private_key,
		    uint16_t port);
/* Encodes the plan's first ops as one message, as long as they are for peers of the same link. The
 * buffer's size and a limit of removals may end the message earlier. Returns the number of encoded
 * ops. The kernel stops at the first peer that it refuses, and does not report which peer that
 * was. */
size_t nl_wg_set_peers(struct nl_buf *b, const struct nl_wg_to *to, const struct plan *plan,
		       const struct wg_key *psk);

#endif
