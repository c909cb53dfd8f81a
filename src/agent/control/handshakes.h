/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CONTROL_HANDSHAKES_H
#define AGENT_CONTROL_HANDSHAKES_H
/* Reads the last handshake with each WireGuard peer from the kernel. */

#include "model/netconf.h"
#include "model/reach.h"

/* Returns the handshakes. The result is empty with another backend, or if the interface cannot be
 * read. `net` may be NULL. */
struct reach_handshakes handshakes_read(const struct netconf *net, struct arena *a);

#endif
