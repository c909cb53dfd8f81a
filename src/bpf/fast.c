/* SPDX-License-Identifier: Apache-2.0 */
/* The programs of the fast path (docs/design/fast-path.md). They repeat what the normal path did to
 * a similar packet less than a second ago, and pass on all other packets unchanged.
 *
 *	enter		at the ingress of VXLAN interfaces, and for the flow cache of bridge ports
 *	enter_uplink	at the ingress of the uplink
 *	leave_overlay	at the egress of VXLAN interfaces
 *	leave		at the egress of the others
 *	look_ahead	at no hook: the agent runs it for a cached TCP flow (limits.h)
 *
 * Each of the first four is compiled twice: with only the shortcut, and with the flow cache in
 * front of the shortcut. The constant `flows` is true in the second version. */
#include "bpf/arrive.h"
#include "bpf/depart.h"
#include "bpf/tunnel_in.h"
#include "bpf/tunnel_out.h"

INLINE int enter(struct __sk_buff *skb, bool v6, bool flows)
{
	const uint32_t token = skb->tc_index;
	int verdict = UNCACHED;

	forget_token(skb);
	if (token && skb->ifindex == shortcut()->families[v6].overlay)
		learn_in(skb, token, v6);
	if (flows && table()->caches)
		verdict = arrive(skb, v6);
	return verdict == UNCACHED ? NEXT : verdict;
}

INLINE int enter_uplink(struct __sk_buff *skb, bool v6, bool flows)
{
	int verdict = NEXT;

	if (skb->pkt_type != PACKET_HOST)
		return NEXT;
	forget_token(skb);
	if (flows && table()->caches)
		verdict = arrive_by_uplink(skb, v6);
	return verdict == NEXT || verdict == UNCACHED ? from_peer(skb, v6) : verdict;
}

/* Handles a packet at the egress of a VXLAN interface. A packet with a token of the flow cache
 * skips the shortcut, because the flow cache must observe the normal path. */
INLINE int leave_overlay(struct __sk_buff *skb, bool v6, bool flows)
{
	if (flows && skb->tc_index) {
		const int verdict = see_leave(skb, v6);

		if (verdict != UNCACHED)
			return verdict;
	}
	forget_token(skb);
	return to_peer(skb, v6);
}

INLINE int leave(struct __sk_buff *skb, bool v6, bool flows)
{
	if (skb->tc_index == TOKEN_OUT && skb->ifindex == shortcut()->uplink)
		learn_out(skb, v6);
	return flows && skb->tc_index && see_leave(skb, v6) == DROP ? DROP : NEXT;
}

#define PROGRAM(name, function, flows)                                        \
	__attribute__((section("tc." #name))) int name(struct __sk_buff *skb) \
	{                                                                     \
		if (is_of(skb, false))                                        \
			return function(skb, false, flows);                   \
		return is_of(skb, true) ? function(skb, true, flows) : NEXT;  \
	}

PROGRAM(shortcut_enter, enter, false)
PROGRAM(shortcut_enter_uplink, enter_uplink, false)
PROGRAM(shortcut_leave_overlay, leave_overlay, false)
PROGRAM(shortcut_leave, leave, false)
PROGRAM(flows_enter, enter, true)
PROGRAM(flows_enter_uplink, enter_uplink, true)
PROGRAM(flows_leave_overlay, leave_overlay, true)
PROGRAM(flows_leave, leave, true)

__attribute__((section("tc.flows_look_ahead"))) int flows_look_ahead(struct __sk_buff *skb)
{
	look_ahead(skb);
	return DROP;
}
