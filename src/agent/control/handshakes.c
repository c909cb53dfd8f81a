/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/control/handshakes.h"

#include <time.h>

#include "backend/backend.h"
#include "os/kernel/wireguard.h"

struct reading {
	struct reach_handshakes all;
	struct arena *arena;
	int64_t now_s;
};

static void on_peer(void *arg, const struct wg_peer *p)
{
	struct reading *r = arg;
	const struct reach_handshake h = {
		.state = p->handshake_s ? REACH_HANDSHAKE_MADE : REACH_HANDSHAKE_NEVER,
		.relayed = wg_peer_is_relay_address(&p->endpoint),
		.age_s = p->handshake_s ? (uint32_t)wg_peer_age_s(p, r->now_s) : 0,
	};

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (cidr_is_set(&p->allowed[v6]))
			reach_handshakes_add(&r->all, &p->allowed[v6], h, r->arena);
	}
}

struct reach_handshakes handshakes_read(const struct netconf *net, struct arena *a)
{
	const struct transport t = net ? backend_transport(net) : (struct transport){0};
	struct reading r = {.arena = a, .now_s = time(NULL)};

	for (int v6 = 0; v6 < IPV__COUNT && t.kind == LINK_WIREGUARD; v6++) {
		struct nl_wg_reader reader = {.networks = {net->network[IPV4], net->network[IPV6]},
					      .fn = on_peer,
					      .arg = &r};

		if (net->enabled[v6] && t.dev[v6] == dev_overlay(v6))
			wireguard_read(t.link[v6], &reader, NULL);
	}
	return r.all;
}
