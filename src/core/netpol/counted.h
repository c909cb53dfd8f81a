/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_COUNTED_H
#define CORE_NETPOL_COUNTED_H
/* Remembers the denied connections that audit mode has counted, so that rechecks do not count them
 * again. A conntrack mark cannot be used, because an audit must not set marks. Beyond
 * LIMIT_NETPOL_COUNTED connections, only the number of further connections is kept, and only an
 * increase of that number is counted. */

#include "base/index.h"
#include "model/netpol/netpol.h"

#define LIMIT_NETPOL_COUNTED 16000

/* A zeroed struct has no connections. */
struct counted {
	struct index now, before; /* the connections of this recheck, and of the previous one */
	size_t n_excess, n_excess_before;
};

/* Forgets the connections that the last recheck did not find. Call it before each recheck. */
void counted_rotate(struct counted *c);
/* Records a connection whose first packet the kernel has counted. Returns false if there is no
 * room. */
bool counted_add(struct counted *c, const struct netpol_packet *p);
/* Records a connection that a recheck has found to be denied. Returns true if the connection has
 * not been counted before. */
bool counted_is_new(struct counted *c, const struct netpol_packet *p);
void counted_fini(struct counted *c);

#endif
