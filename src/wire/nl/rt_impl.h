/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_RT_IMPL_H
#define WIRE_NL_RT_IMPL_H
/* The codecs in addr.c, neigh.c and route.c. Only rt.c uses them.
 *
 * nl_*_object() returns 0, NL_NOT_OURS or -EBADMSG. nl_*_encode() writes a message; the caller ends
 * it with nl_end(). */

#include <linux/netlink.h>

#include "wire/nl/rt.h"

int nl_addr_object(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret);
int nl_neigh_object(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret);
int nl_route_object(const struct nl_msg *m, const struct nl_ours *ours, struct nl_object *ret);

/* These functions encode an op. `ifindex` is the link that has the object's role (enum dev); 0 =
 * the object has no role. */
void nl_addr_encode(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq);
void nl_neigh_encode(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq);
void nl_neigh_encode_fdb(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq);
void nl_route_encode(struct nl_buf *b, const struct op *op, uint32_t ifindex, uint32_t seq);

/* Returns the netlink flags for an op. Every op but a deletion creates or replaces its object. */
static inline uint16_t nl_op_flags(const struct op *op)
{
	return op->verb == OP_DEL ? NLM_F_REQUEST : NLM_F_REQUEST | NLM_F_CREATE | NLM_F_REPLACE;
}

#endif
