/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/bandwidth.h"

#include <string.h>

#include "base/sha512.h"
#include "base/text.h"

#define HASH_BYTES	   6
#define TICK_NS		   64
/* As in the reference plugin, the queue holds 1/40 s (25 ms) of traffic. */
#define QUEUE_PER_SECOND   40
/* Limits how much of a burst may wait in the queue. Runtimes request bursts of 512 MB (containerd)
 * and 4 GB (CRI-O). The reference plugin queues a whole burst, so anybody who sends to the pod
 * could fill the host's memory. */
#define LIMIT_QUEUED_BURST (1u << 20)

void bandwidth_ifb(const char *network, const char *container_id, struct bandwidth_ifb *ret)
{
	char text[1024];
	uint8_t sum[SHA512_BYTES];
	struct text t = TEXT(text), name = TEXT(ret->name), alias = TEXT(ret->alias);

	text_add(&t, "%s%s", network, container_id);
	sha512(text, t.len, sum);
	text_add(&name, BANDWIDTH_IFB_PREFIX);
	for (size_t i = 0; i < HASH_BYTES; i++)
		text_add(&name, "%02x", sum[i]);
	ret->mac.b[0] = 0x02; /* locally administered */
	memcpy(ret->mac.b + 1, sum, sizeof(ret->mac.b) - 1);
	text_add(&alias, "loden:%s/%s", network, container_id);
}

struct shaper bandwidth_shaper(uint64_t rate_bits, uint64_t burst_bits)
{
	struct shaper s = {
		.rate_bytes = rate_bits / 8,
		.burst_bytes = (uint32_t)(burst_bits / 8),
	};
	const uint64_t queue =
		s.rate_bytes / QUEUE_PER_SECOND + MIN(s.burst_bytes, LIMIT_QUEUED_BURST);

	s.queue_bytes = (uint32_t)MIN(queue, (uint64_t)UINT32_MAX);
	return s;
}

bool bandwidth_same_burst(const struct shaper *s, uint32_t ticks)
{
	/* The product is less than 2^62, so it cannot overflow. */
	const uint64_t want = s->burst_bytes * UINT64_C(1000000000) / s->rate_bytes / TICK_NS;
	/* Allow for rounding: the kernel converts the rate with a multiplier of 31 bits. */
	const uint32_t tolerance = 1 + (uint32_t)(want >> 30);

	return (uint32_t)want - ticks + tolerance <= 2 * tolerance;
}
