/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_PORTSET_H
#define CORE_NETPOL_PORTSET_H
/* A set of destination ports, as a bitmap. It has a bit for each port of TCP, UDP and SCTP, and one
 * word that stands for all other protocols together. */

#include "base/base.h"

#define PORTSET_PROTOCOLS 3
#define PORTSET_PORTS	  65536u
#define PORTSET_BITS	  (PORTSET_PROTOCOLS * PORTSET_PORTS + 64)

extern const uint8_t portset_protocols[PORTSET_PROTOCOLS];

struct portset {
	uint64_t words[PORTSET_BITS / 64];
};

/* A range of bits in a port set. */
struct portset_range {
	uint32_t first, n;
};

#define PORTSET_ALL    ((struct portset_range){0, PORTSET_BITS})
#define PORTSET_OTHERS ((struct portset_range){PORTSET_PROTOCOLS * PORTSET_PORTS, 64})

/* Returns the bits for a range of ports. `protocol` must be one of portset_protocols. */
struct portset_range portset_range(uint8_t protocol, unsigned first, unsigned last);

void portset_fill(struct portset *s, struct portset_range r, bool value);
/* Both functions change only the bits of `s` within the range. portset_copy() copies them from
 * `other`, and portset_intersect() clears those that `other` lacks. */
void portset_copy(struct portset *s, struct portset_range r, const struct portset *other);
void portset_intersect(struct portset *s, struct portset_range r, const struct portset *other);

bool portset_is_full(const struct portset *s, struct portset_range r);
/* Returns whether `s` has a bit within the range that `other` lacks. If `other` is NULL, it counts
 * as empty. */
bool portset_exceeds(const struct portset *s, struct portset_range r, const struct portset *other);
/* Returns a hash of the set. The hash is cryptographic, because tenants choose some of the
 * ports. */
uint64_t portset_hash(const struct portset *s);

#endif
