/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_RT_H
#define WIRE_NL_RT_H
/* rtnetlink messages of addresses, neighbours, FDB entries and routes ↔ objects of
 * model/netstate.h. Links are in wire/nl/link.h.
 *
 * A table in rt.c says how to dump, decode and encode each kind; the codecs are in addr.c, neigh.c
 * and route.c. Decoders also decide whose object it is, by the rules of model/netstate.h, so that
 * no foreign object gets into a diff.
 */

#include "model/plan.h"
#include "wire/nl/decode.h"

/* Decides which objects are ours. */
struct nl_ours {
	const struct devmap *map;
	/* Foreign routes to subnets of these networks are decoded, too: they may be in the place of
	 * a peer's route. Unset = none. */
	struct cidr networks[2];
};

/* A decoded object. */
struct nl_object {
	struct object object; /* points to a member below */

	union {
		struct addr addr;
		struct neigh neigh;
		struct fdb fdb;
		struct route route;
	};
};

/* A result of decoding, besides 0 = ours. */
enum {
	NL_NOT_OURS = 1,
};

/* Decodes RTM_NEW* and RTM_DEL* messages. 0, NL_NOT_OURS or -EBADMSG. `ret` is valid only for 0. Do
 * not copy *ret, because it contains a pointer into itself. */
int nl_rt_decode(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret);

/* Requests a dump of `kind`. The kernel filters neighbours and FDB entries by `ifindex`, and routes
 * by table main and the family (`v6`). The other kinds ignore both. */
int nl_rt_dump(struct nl_buf *b, enum object_kind kind, uint32_t ifindex, bool v6, uint32_t seq);

/* Writes an op as one message. -ENODEV: its role has no link. -ENOBUFS: the message does not fit.
 * The kind must be one that nl_rt_decode() knows. */
int nl_rt_encode(struct nl_buf *b, const struct op *op, const struct devmap *map, uint32_t seq);

/* Returns whether `code` means success. Deleting an object that is gone is a success. */
bool nl_rt_done(const struct op *op, int code);

#endif
