/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_KERNEL_H
#define BPF_KERNEL_H
/* The kernel's helpers (bpf-helpers(7)) and our maps. No helper here is for GPL programs only. */

#include <linux/bpf.h>

#include "model/fast_table.h"

#define INLINE	      static inline __attribute__((always_inline))
#define PROGRAM(name) __attribute__((section("tc." #name))) int name(struct __sk_buff *skb)

/* enum tcx_action_base of Linux 6.6 */
#define NEXT (-1)
#define DROP 2

#define HELPER(result, name, ...) ((result(*)(__VA_ARGS__))BPF_FUNC_##name)

#define map_lookup     HELPER(void *, map_lookup_elem, void *, const void *)
#define now_ns	       HELPER(uint64_t, ktime_get_coarse_ns, void)
#define ring_reserve   HELPER(void *, ringbuf_reserve, void *, uint64_t, uint64_t)
#define ring_submit    HELPER(void, ringbuf_submit, void *, uint64_t)
#define redirect       HELPER(long, redirect, uint32_t, uint64_t)
#define ring_query     HELPER(uint64_t, ringbuf_query, void *, uint64_t)
#define clone_redirect HELPER(long, clone_redirect, void *, uint32_t, uint64_t)
#define adjust_room    HELPER(long, skb_adjust_room, void *, int32_t, uint32_t, uint64_t)
#define csum_update    HELPER(long, csum_update, void *, uint32_t)
#define l4_csum_replace \
	HELPER(long, l4_csum_replace, void *, uint32_t, uint64_t, uint64_t, uint64_t)

/* Each use loads it again, which is cheaper than a place on the stack. */
#define MAP(which)                                                                          \
	({                                                                                  \
		void *map_;                                                                 \
		__asm__ volatile("%0 = %1 ll" : "=r"(map_) : "i"(FAST_MAP_MARK + (which))); \
		map_;                                                                       \
	})

/* The compiler forgets what it knows about the variable. */
#define FORGET(variable) __asm__ volatile("" : "+r"(variable))

INLINE struct fast_table *table(void)
{
	return MAP(FAST_MAP_TABLE);
}

INLINE struct fast_cpu *this_cpu(void)
{
	return map_lookup(MAP(FAST_MAP_CPU), &table()->zero);
}

INLINE void wake_agent(void)
{
	struct fast_tuple *t = ring_reserve(MAP(FAST_MAP_RING), sizeof(*t), 0);

	if (!t)
		return;
	t->protocol = 0;
	ring_submit(t, 0);
}

/* `n` is a power of two. Linux 6.12 refuses an index whose range depends on the path to it. The
 * verifier does not know that the field is zero, so it sees the whole range on each path. */
INLINE uint64_t below(uint64_t index, uint64_t n)
{
	return (index ^ table()->zero) & (n - 1);
}

/* The compiler would otherwise keep the address of each field, on the stack. */
INLINE struct fast_direction *direction(uint32_t number)
{
	struct fast_direction *d = &table()->directions[below(number, (uint64_t)FAST_DIRECTIONS)];

	FORGET(d);
	return d;
}

#endif
