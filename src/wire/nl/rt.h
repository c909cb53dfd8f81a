/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_RT_H
#define WIRE_NL_RT_H
/* Converts between rtnetlink messages of addresses, neighbours, FDB entries and routes, and the
 * objects of model/netstate.h. Links are in wire/nl/link.h.
 *
 * A table in rt.c says how to dump, decode and encode each kind; the codecs are in addr.c, neigh.c
 * and route.c. Decoders also decide whose object it is, by the rules of model/netstate.h, so that
 * no foreign object gets into a diff. */

#include "model/plan.h"
#include "wire/nl/decode.h"

/* The data from which decoders decide whether a kernel object belongs to Loden. */
struct nl_ours {
	const struct devmap *map;
	/* The pod networks; unset = none. Other programs' routes to subnets of these networks are
	 * also decoded, because they may occupy the slot of a peer's route. */
	struct cidr networks[2];
};

/* A decoded object. */
struct nl_object {
	struct object object; /* points to a member of the union below */

	union {
		struct addr addr;
		struct neigh neigh;
		struct fdb fdb;
		struct route route;
	};
};

/* The result of a decoder for an object that Loden ignores. Decoders return 0 for Loden's own
 * objects, and for the foreign routes that struct nl_ours describes. */
enum {
	NL_NOT_OURS = 1,
};

/* Decodes RTM_NEW* and RTM_DEL* messages. Returns 0, NL_NOT_OURS or -EBADMSG. `ret` is valid only
 * if the result is 0. Do not copy *ret, because it contains a pointer into itself. */
int nl_rt_decode(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret);

/* Requests a dump of `kind`. The kernel filters neighbours and FDB entries by `ifindex`, and routes
 * by table main and the family (`v6`). For other kinds, `ifindex` and `v6` are ignored. */
int nl_rt_dump(struct nl_buf *b, enum object_kind kind, uint32_t ifindex, bool v6, uint32_t seq);

/* Writes an op as one message. Returns -ENODEV if the role of the op's object has no link, or
 * -ENOBUFS if the message does not fit. The object must be an address, a neighbour, an FDB entry or
 * a route. */
int nl_rt_encode(struct nl_buf *b, const struct op *op, const struct devmap *map, uint32_t seq);

/* Returns whether `code` means success. Deleting an object that is gone is a success. */
bool nl_rt_done(const struct op *op, int code);

#endif
