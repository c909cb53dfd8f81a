/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_CANARY_H
#define MODEL_HEALTH_CANARY_H
/* The canary is an ordinary pod on each node, which sends a round of probes when its node's agent
 * requests one (docs/design/outcomes.md#the-canary). */

#include <string.h>

#include "base/hash.h"
#include "model/health/round.h"

#define CANARY_LABEL	   "loden-part" /* the label counts only in the agents' namespace */
#define CANARY_LABEL_VALUE "canary"
#define CANARY_PORT	   8473 /* UDP */

/* The keys of requests and of replies. Each is a hash of one half of the Pod's UID. So a pod that
 * has taken over the canary's address cannot forge a reply from a request that it receives. */
struct canary_keys {
	uint64_t request, reply;
};

/* The settings that a pod's sandbox depends on. Each is sent as a number that changes when the
 * setting does; 0 = unknown. */
enum canary_setting {
	CANARY_KUBELET, /* kubelet's process, which reads the DNS settings only at its start */
	CANARY_NETWORK, /* the node's subnet, and the MTU for pods */
	CANARY_SETTING__COUNT,
};

/* A request, or the reply to it. */
struct canary_message {
	uint64_t key;
	uint32_t number; /* of the round */
	uint32_t settings[CANARY_SETTING__COUNT];
	uint8_t search_turn; /* chooses among the search domains */
	/* A request tells the canary to renew its sandbox. A reply says that it has tried. */
	bool is_outdated;
	/* A request has the addresses to connect to, and the outside name. The canary adds the
	 * values from its resolv.conf, and the results. */
	struct round round;
};

static inline struct canary_keys canary_keys_of(const char *uid)
{
	const size_t half = strlen(uid) / 2;

	return (struct canary_keys){.request = hash_bytes(HASH_SEED, uid, half),
				    .reply = hash_text(HASH_SEED, uid + half)};
}

#endif
