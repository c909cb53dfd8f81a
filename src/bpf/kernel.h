/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BPF_KERNEL_H
#define BPF_KERNEL_H
/* Declares the kernel's helpers (bpf-helpers(7)) and our maps. No helper here is GPL-only. */

#include <linux/bpf.h>

#include "model/fast/fast_table.h"

#define INLINE static inline __attribute__((always_inline))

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
#define csum_level     HELPER(long, csum_level, void *, uint64_t)
#define hash_of_skb    HELPER(uint32_t, get_hash_recalc, void *)
#define set_hash       HELPER(long, set_hash, void *, uint32_t)
#define pull_data      HELPER(long, skb_pull_data, void *, uint32_t)
#define load_bytes     HELPER(long, skb_load_bytes, void *, uint32_t, void *, uint32_t)
#define csum_diff      HELPER(long, csum_diff, void *, uint32_t, void *, uint32_t, uint32_t)
#define store_bytes \
	HELPER(long, skb_store_bytes, void *, uint32_t, const void *, uint32_t, uint64_t)
#define l4_csum_replace \
	HELPER(long, l4_csum_replace, void *, uint32_t, uint64_t, uint64_t, uint64_t)

/* Yields the address of a map. Each use loads it again, which is cheaper than a stack slot. */
#define MAP(which)                                                                          \
	({                                                                                  \
		void *map_;                                                                 \
		__asm__ volatile("%0 = %1 ll" : "=r"(map_) : "i"(FAST_MAP_MARK + (which))); \
		map_;                                                                       \
	})

/* Stops the compiler from reusing what it has derived about the variable's value. */
#define FORGET(variable) __asm__ volatile("" : "+r"(variable))

/* These store a value, ordered after all earlier writes. */
#define EXCHANGE(place, value) __atomic_exchange_n(&(place), (value), __ATOMIC_SEQ_CST)
#define PUBLISH(place, value)  ((void)EXCHANGE(place, value))

INLINE struct fast_table *table(void)
{
	return MAP(FAST_MAP_TABLE);
}

INLINE struct fast_cpu *this_cpu(void)
{
	return map_lookup(MAP(FAST_MAP_CPU), &table()->zero);
}

INLINE void wake_agent(enum fast_news news)
{
	struct fast_tuple *t = ring_reserve(MAP(FAST_MAP_RING), sizeof(*t), 0);

	if (!t)
		return;
	t->protocol = news;
	ring_submit(t, 0);
}

/* Returns `index` modulo `n`, a power of two. The verifier of Linux 6.12 rejects an index whose
 * range depends on the branches taken before. It does not know that `zero` is 0, so after the XOR
 * it assumes the whole range in every branch. */
INLINE uint64_t below(uint64_t index, uint64_t n)
{
	return (index ^ table()->zero) & (n - 1);
}

/* Returns a direction by its number. FORGET keeps the addresses of its fields off the stack. */
INLINE struct fast_direction *direction(uint32_t number)
{
	struct fast_direction *d = &table()->directions[below(number, (uint64_t)FAST_DIRECTIONS)];

	FORGET(d);
	return d;
}

#endif
