/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PTR_QUERY_H
#define WIRE_PTR_QUERY_H
/* A DNS query for the name of an address (RFC 1035, RFC 3596). */

#include "model/ip.h"

#define PTR_QUERY_BYTES 96 /* enough for IPv6 */

/* Returns its length. */
size_t ptr_query_write(const struct ip *ip, uint16_t id, uint8_t buf[PTR_QUERY_BYTES]);
/* Is it a response to that query, with any response code? */
bool ptr_query_is_answer(const uint8_t *message, size_t n, uint16_t id);

#endif
