/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_SHORTCUT_H
#define BPF_SHORTCUT_H
/* The tokens and permits of the shortcut. */

#include "bpf/packet.h"

/* Tokens, in the tc_index of a packet on the normal path. bpf/flows.h uses other numbers. */
#define TOKEN_MASK    0xfe00u
#define TOKEN_OUT     0x7000u
/* Marks an incoming packet that cannot give its peer a permit. */
#define TOKEN_UNKNOWN 0x7002u
/* Marks an incoming packet with the outer addresses of its peer. The low byte is its outer TTL. */
#define TOKEN_IN      0x7100u
#define TOKEN_TTL     0x00ffu

INLINE struct shortcut_table *shortcut(void)
{
	return &table()->shortcut;
}

INLINE struct shortcut_cpu *shortcut_cpu(void)
{
	return (struct shortcut_cpu *)this_cpu(); /* the first member of struct fast_cpu */
}

/* Clears any token of the shortcut on a packet, because a pod can set tc_index, too. */
INLINE void forget_token(struct __sk_buff *skb)
{
	if ((skb->tc_index & TOKEN_MASK) == TOKEN_OUT)
		skb->tc_index = 0;
}

/* Returns the current time, or 0 if the agent has not recently confirmed that no packet capture is
 * running. Also wakes the agent when the next check for captures is due. */
INLINE uint64_t checked_now(void)
{
	const uint64_t now = now_ns();

	if (now >= shortcut()->check_ns && ++shortcut()->n_unchecked >= table()->busy) {
		shortcut()->n_unchecked = 0;
		wake_agent(FAST_NEWS_CHECK);
	}
	return now < shortcut()->until_ns ? now : 0;
}

INLINE bool holds(const struct shortcut_permit *p, uint64_t now)
{
	return now < p->until_ns && p->epoch == table()->epoch;
}

INLINE void give(struct shortcut_permit *p, uint32_t epoch, uint64_t now)
{
	p->epoch = epoch;
	PUBLISH(p->until_ns, now + FAST_PERMIT_NS);
}

INLINE bool is_mac(const void *a, const void *b)
{
	return U32(a, 0) == U32(b, 0) && U16(a, 4) == U16(b, 4);
}

/* Returns whether the packet's TTL expires at the next hop. The agent's probes rely on such packets
 * taking the normal path. */
INLINE bool is_on_last_hop(const uint8_t *f, bool v6)
{
	return f[AT_HOP_LIMIT] <= 1;
}

#endif
