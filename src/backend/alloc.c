/* SPDX-License-Identifier: Apache-2.0 */
/* The alloc backend: each node gets a subnet. Another program sets up the routes between nodes. */
#include "backend/backend.h"

static void transport(const struct netconf *net, struct transport *ret)
{
	(void)net;
	ret->unrouted = true;
}

const struct backend backend_alloc = {
	.name = "alloc",
	.help = "Each node only gets a subnet. You set up the routes between nodes, for example "
		"with a routing daemon",
	.untyped = true,
	.transport = transport,
};
