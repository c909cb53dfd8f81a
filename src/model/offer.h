/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_OFFER_H
#define MODEL_OFFER_H
/* An offer is the backend data that a node publishes, and that does not fit into its lease.
 *
 * It is passed together with the lease; NULL means an empty one. The lease table keeps only the
 * bytes that are in use, so a cluster whose backend needs no offers pays nothing for them.
 */

#include "model/ip.h"

#define WG_KEY_BYTES  32
#define WG_KEY_STRLEN 45 /* the size of a key as base64, with a NUL */

/* A key of WireGuard: public, private or shared. */
struct wg_key {
	uint8_t b[WG_KEY_BYTES];
};

bool wg_key_is_set(const struct wg_key *k);
int wg_key_cmp(const struct wg_key *a, const struct wg_key *b);
bool wg_key_eq(const struct wg_key *a, const struct wg_key *b);
/* Returns the private key with five bits fixed, as the kernel stores it (RFC 7748, section 5). */
struct wg_key wg_key_clamped(struct wg_key k);
/* Parses a key of 32 bytes from base64, and ignores white space. */
bool wg_key_parse(const char *text, size_t n, struct wg_key *ret);
const char *wg_key_format(const struct wg_key *k, char buf[WG_KEY_STRLEN]);

#define OFFER_TEXT_SIZE 256

struct offer_half {
	struct wg_key key; /* the node's public WireGuard key */
	uint16_t port;	   /* the port on which the node listens; 0 = the configured port */
	/* The node's own IPv4 address if it publishes a different one, else zero. */
	uint8_t local[4];
};

struct offer {
	struct offer_half half[IPV__COUNT];
	char text[OFFER_TEXT_SIZE]; /* the bytes after the text's NUL may be unallocated */
};

extern const struct offer offer_none;

/* Get and set half->local; unset = none. An IPv6 address is not stored. */
struct ip offer_local(const struct offer_half *half);
void offer_set_local(struct offer_half *half, const struct ip *ip);

/* Returns the number of bytes in use, which is even; 0 = the offer is empty. */
size_t offer_size(const struct offer *o);
bool offer_eq(const struct offer *a, const struct offer *b);

/* The offers of a lease table, stored back to back. */
struct offers {
	uint8_t *bytes;
	size_t n_bytes, room_bytes;
};

/* Returns the offer at the position `at`, which is a peer.offer. The result is never NULL, and is
 * valid until the table changes. */
const struct offer *offers_at(const struct offers *all, uint32_t at);

#endif
