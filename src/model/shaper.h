/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_SHAPER_H
#define MODEL_SHAPER_H
/* A token bucket filter (tc-tbf(8)): limits the rate at which a link sends. */

#include "base/base.h"

struct shaper {
	uint64_t rate_bytes;  /* bytes per second; 0 = no limit */
	uint32_t burst_bytes; /* how much may be sent at once after an idle time */
	uint32_t queue_bytes; /* how much may wait in the queue before packets are dropped */
};

#endif
