/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_LINK_H
#define WIRE_NL_LINK_H
/* Converts between rtnetlink link messages (RTM_*LINK) and struct link.
 *
 * Encoders write one message. They return -ENOBUFS if the message does not fit, and -ENODEV if the
 * message refers to a role (enum dev) that has no link. */

#include "model/plan.h"
#include "wire/nl/decode.h"

/* A link as the planner sees it. */
struct nl_role {
	uint32_t ifindex;
	bool running;	  /* has carrier */
	struct link link; /* link.dev is DEV_NONE, because only the caller knows the role */
};

/* Decodes a link, and returns as nl_link_decode() does. The lower link of a VXLAN link is given as
 * its role in `map`. */
int nl_role_decode(const struct nl_msg *m, const struct devmap *map, struct nl_role *ret);

/* Begins a message about a link. `set` has the IFF_… flags to turn on. */
void nl_link_begin(struct nl_buf *b, uint16_t type, uint16_t flags, uint32_t ifindex, unsigned set,
		   uint32_t seq);
/* Requests a link by its index, or by its name if `ifindex` is 0. The answer is RTM_NEWLINK or
 * -ENODEV. Returns false if the request does not fit. */
bool nl_link_get(struct nl_buf *b, uint32_t ifindex, const char *name, uint32_t seq);
bool nl_link_dump(struct nl_buf *b, uint32_t seq);
/* Requests the packet counters of all interfaces, without their other attributes. */
bool nl_link_dump_counters(struct nl_buf *b, uint32_t seq);
/* Decodes how many packets an interface has received, and sent. Returns false for other
 * messages. */
bool nl_link_decode_counters(const struct nl_msg *m, uint32_t *ret_ifindex,
			     uint64_t ret_packets[2]);

/* Creates a link that is down and has no alias; nl_link_set() must follow. The kernel ignores an
 * alias at creation. The link starts down so that it is created even if its port is in use. A
 * bridge gets no MTU, so that it follows the MTU of its ports (net/bridge/br_device.c,
 * br_change_mtu()). */
int nl_link_create(struct nl_buf *b, const struct link *l, const struct devmap *map, uint32_t seq);
/* Changes a link from `old` to `l`: name, MTU, MAC, alias, up, learning. It writes only values that
 * differ, because the kernel drops the neighbours when a MAC is written, even an unchanged MAC.
 * `old` is NULL if nl_link_create() has just created the link. */
int nl_link_set(struct nl_buf *b, const struct link *l, const struct link *old, uint32_t ifindex,
		uint32_t seq);
int nl_link_del(struct nl_buf *b, uint32_t ifindex, uint32_t seq);

#endif
