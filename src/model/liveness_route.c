/* SPDX-License-Identifier: Apache-2.0 */
#include "model/liveness_route.h"

#include <string.h>

#include "base/base.h"

struct ip liveness_route_shadow(const struct ip *ip)
{
	const bool v6 = !ip_is_v4(ip);
	struct ip shadow = *ip;
	uint8_t *head = shadow.b + (v6 ? 0 : sizeof(shadow.b) - 4);

	memset(head, 0, LIVENESS_ROUTE_HEAD_BYTES(v6));
	head[0] = LIVENESS_ROUTE_HEAD(v6);
	return shadow;
}

bool liveness_route_is_of(const struct ip *shadow, const struct cidr *network)
{
	const uint8_t head_len = (uint8_t)(8 * LIVENESS_ROUTE_HEAD_BYTES(!ip_is_v4(&network->ip)));
	const struct cidr shadows = {liveness_route_shadow(&network->ip),
				     MAX(network->len, head_len)};

	return cidr_is_set(network) && cidr_contains(&shadows, shadow);
}
