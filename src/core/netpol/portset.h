/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_PORTSET_H
#define CORE_NETPOL_PORTSET_H
/* A set of what a connection can go to: a bit for each port of TCP, UDP and SCTP, and one word
 * that stands for all other protocols together. */

#include "base/base.h"

#define PORTSET_PROTOCOLS 3
#define PORTSET_PORTS	  65536u
#define PORTSET_BITS	  (PORTSET_PROTOCOLS * PORTSET_PORTS + 64)

extern const uint8_t portset_protocols[PORTSET_PROTOCOLS];

struct portset {
	uint64_t words[PORTSET_BITS / 64];
};

/* Of bits. */
struct portset_range {
	uint32_t first, n;
};

#define PORTSET_ALL    ((struct portset_range){0, PORTSET_BITS})
#define PORTSET_OTHERS ((struct portset_range){PORTSET_PROTOCOLS * PORTSET_PORTS, 64})

/* `protocol` is one of portset_protocols. */
struct portset_range portset_range(uint8_t protocol, unsigned first, unsigned last);

void portset_fill(struct portset *s, struct portset_range r, bool value);
/* Within the range, `s` becomes `other`, or keeps only what `other` has, too. */
void portset_copy(struct portset *s, struct portset_range r, const struct portset *other);
void portset_intersect(struct portset *s, struct portset_range r, const struct portset *other);

bool portset_is_full(const struct portset *s, struct portset_range r);
/* Has it a bit in the range that `other` lacks? NULL = the empty set. */
bool portset_exceeds(const struct portset *s, struct portset_range r, const struct portset *other);
/* A tenant chooses some of the ports, so it is a cryptographic one. */
uint64_t portset_hash(const struct portset *s);

#endif
