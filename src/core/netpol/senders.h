/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_NETPOL_SENDERS_H
#define CORE_NETPOL_SENDERS_H
/* Remembers the pods whose packets have failed the source address check, so that the status can
 * name them. A zeroed struct senders is empty. */

#include "core/netpol/local_pods.h"
#include "model/health/condition.h"

/* How long a pod stays in the status after its last such packet. An audit should also find a
 * gateway that is used only once a day. */
#define SENDERS_SHOWN_MS (24 * 3600 * 1000)

struct senders {
	struct map by_port;
};

void senders_fini(struct senders *s);

/* Records the sender of a logged packet, if the packet has a spoofed source address. */
void senders_see(struct senders *s, const struct local_pods *own, const struct netpol_packet *p,
		 uint64_t now_ms);
/* Adds conditions that name the recorded pods, unless they have ended or have become routers. */
void senders_conditions(const struct senders *s, const struct local_pods *own, bool enforced,
			uint64_t now_ms, struct conditions *ret);

#endif
