/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_CANARY_H
#define WIRE_STATUS_CANARY_H
/* The datagrams between the agent and its canary. Requests and replies have one layout, to which a
 * later version may only append. */

#include "model/health/canary.h"

#define CANARY_MESSAGE_BYTES (23 + ROUND_CANARY_PROBES * (19 + ROUND_NAME_SIZE))

void canary_encode(const struct canary_message *m, uint8_t ret[CANARY_MESSAGE_BYTES]);
/* Decodes a message. Returns false if it is malformed, has an invalid name, or has a result that no
 * socket can produce. */
bool canary_decode(const uint8_t *bytes, size_t n, struct canary_message *ret);

#endif
