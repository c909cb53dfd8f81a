/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OUTCOME_CANARY_CLIENT_H
#define AGENT_OUTCOME_CANARY_CLIENT_H
/* Requests a round of probes from this node's canary, and checks its reply
 * (model/health/canary.h). */

#include "model/node_pod.h"

struct canary_client {
	/* The socket, which becomes readable when a reply may have arrived. It is negative while no
	 * request is under way. */
	int fd;
	/* Private. */
	struct canary_message request;
	struct ip ip;
	uint64_t reply_key;
};

/* Sets the request's key and number, and sends it. Returns false on failure. */
bool canary_client_ask(struct canary_client *c, const struct node_pod *canary,
		       const struct canary_message *request);
/* Reads a datagram, and returns whether it is a valid reply to the last request. */
bool canary_client_read(struct canary_client *c, struct canary_message *ret);
void canary_client_close(struct canary_client *c);

#endif
