/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_NET_LISTENER_H
#define OS_NET_LISTENER_H
/* Looks for the servers of other programs in this network namespace, without sending a packet. */

#include <stdbool.h>
#include <stdint.h>

/* These return whether a socket of either IP family has the port. */
bool listener_has_tcp(uint16_t port);
bool listener_has_udp(uint16_t port);

#endif
