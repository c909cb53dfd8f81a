/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NL_SHAPER_H
#define WIRE_NL_SHAPER_H
/* rtnetlink messages that limit the rate of a link: qdiscs, a filter, and links of type ifb.
 *
 * A qdisc shapes only egress traffic. So ingress traffic is redirected to an ifb and shaped there,
 * and then continues on its normal path. Each encoder appends one message, and returns false if the
 * message does not fit. */

#include "model/shaper.h"
#include "wire/nl/nl.h"

/* Creates an ifb, up and without a queue of its own. */
bool nl_shaper_add_ifb(struct nl_buf *b, const char *name, const struct mac *mac,
		       uint32_t mtu_bytes, uint32_t seq);
bool nl_shaper_set_alias(struct nl_buf *b, const char *name, const char *alias, uint32_t seq);
bool nl_shaper_del_ifb(struct nl_buf *b, const char *name, uint32_t seq);
/* Requests all links of type ifb. Old kernels answer with all links. */
bool nl_shaper_dump_ifbs(struct nl_buf *b, uint32_t seq);

/* Adds the shaper as the link's root qdisc (tbf). */
bool nl_shaper_add(struct nl_buf *b, uint32_t ifindex, const struct shaper *s, uint32_t seq);
bool nl_shaper_del(struct nl_buf *b, uint32_t ifindex, uint32_t seq);
/* Adds the ingress qdisc, which holds the filters for received packets. */
bool nl_shaper_add_ingress(struct nl_buf *b, uint32_t ifindex, uint32_t seq);
bool nl_shaper_del_ingress(struct nl_buf *b, uint32_t ifindex, uint32_t seq);
/* Redirects all that the link receives to the ifb `to`. Needs nl_shaper_add_ingress(). */
bool nl_shaper_redirect(struct nl_buf *b, uint32_t ifindex, uint32_t to, uint32_t seq);
/* Redirects received packets with this source port (0 = any) to the ingress of the link `to`. Needs
 * nl_shaper_add_ingress(). */
bool nl_shaper_hand_over(struct nl_buf *b, uint32_t ifindex, uint32_t to, bool v6, uint16_t port,
			 uint32_t seq);

/* Requests the qdiscs of all links. */
bool nl_shaper_dump(struct nl_buf *b, uint32_t seq);

struct nl_shaper {
	uint32_t ifindex;
	struct shaper shaper; /* shaper.burst_bytes is not set */
	uint32_t burst_ticks; /* the burst as a time in kernel ticks (core/cni/bandwidth.h) */
};

/* NL_SHAPER_OTHER: the message is not about the shaper of a link. */
#define NL_SHAPER_OTHER 1
/* Decodes a link's shaper (tbf qdisc). Returns 0, NL_SHAPER_OTHER or -EBADMSG. */
int nl_shaper_decode(const struct nl_msg *m, struct nl_shaper *ret);

#endif
