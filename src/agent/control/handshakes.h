/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CONTROL_HANDSHAKES_H
#define AGENT_CONTROL_HANDSHAKES_H
/* The last handshakes with WireGuard peers, as the kernel has them now. */

#include "model/netconf.h"
#include "model/reach.h"

/* Empty with another backend, or if the link cannot be read. `net` may be NULL. */
struct reach_handshakes handshakes_read(const struct netconf *net, struct arena *a);

#endif
