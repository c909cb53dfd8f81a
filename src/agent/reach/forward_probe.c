/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/reach/forward_probe.h"

#include <netinet/in.h>

#include "base/log.h"
#include "os/kernel/kernel.h"
#include "os/nft/fw_eval.h"

/* The most packets that are read at once. Others can also send packets to this socket. */
#define READ_MAX 1024

static void look(struct forward_probe_agent *a)
{
	struct reach_seen seen;

	for (int i = 0; i < READ_MAX && probe_veth_read(a->probe_veth, &seen); i++)
		forward_probe_take_seen(&a->path.of[!ip_is_v4(&seen.syn.to)], &seen);
}

static void avoid(void *family, const struct ip *ip)
{
	forward_probe_avoid(family, ip);
}

/* Returns whether the firewall drops the last probe, but does not drop packets of every address
 * that pods can have. */
static bool firewall_selects_pods(const struct forward_probe_agent *a,
				  const struct forward_probe_family *f)
{
	const bool v6 = !ip_is_v4(&f->sent.to);
	const struct cidr *sources = f->is_inbound ? &f->route.peer : &f->route.own;
	struct fw_packet probe = {
		.hook = FW_HOOK_FORWARD,
		.v6 = v6,
		.no_service = true,
		.saddr = f->sent.from,
		.daddr = f->sent.to,
		.protocol = IPPROTO_TCP,
		.port = f->sent.port,
	};
	struct fw_packet any;
	uint8_t rx[NLSOCK_RX_BYTES];
	_cleanup_(nlsock_close) struct nlsock sock = NLSOCK_CLOSED;
	_cleanup_(arena_fini) struct arena arena = {0};
	struct fw_eval firewall = {&sock, &arena, .without_nat = true};

	text_copy(f->is_inbound ? probe.iif : probe.oif, LINK_NAME_SIZE, a->told.link[v6]);
	text_copy(f->is_inbound ? probe.oif : probe.iif, LINK_NAME_SIZE,
		  planner_pods_bridge(a->planner, v6));
	any = probe;
	any.saddr_len = sources->len;
	any.daddr_len = f->is_inbound ? f->route.own.len : 0;
	return fw_eval_open(&firewall, rx, NULL) == 0 &&
	       fw_eval_result(&firewall, &probe) == FW_DROPS &&
	       fw_eval_result(&firewall, &any) != FW_DROPS;
}

static void send_all(struct forward_probe_agent *a, struct forward_probe_family *f)
{
	struct reach_syn syn;

	if (!f->route.link)
		return;
	if (kernel_port_list_addresses(a->probe_veth->bridge, &f->route.own, avoid, f) != 0)
		forward_probe_give_up(f);
	if (forward_probe_is_failing(f) && firewall_selects_pods(a, f))
		forward_probe_set_inconclusive(f);
	while (forward_probe_next(f, &syn)) {
		if (!probe_veth_send(a->probe_veth, &syn, f->is_inbound))
			forward_probe_not_sent(f);
		look(a);
	}
}

/* Logs changed results. Sends them to the planner if one has changed, or with `must_send`. */
static void report_results(struct forward_probe_agent *a, bool must_send)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const enum reach_forward_probe was = a->told.forward_probe[v6],
					       is = a->path.of[v6].state;

		if (reach_is_cut_off(is) && was != is)
			log_warn("pods.cut_off", "family=%s link=%s way=%s", v6 ? "ipv6" : "ipv4",
				 TEXT_VALUE(a->told.link[v6]),
				 is == REACH_FORWARD_PROBE_NO_PATH_IN ? "in" : "out");
		else if (is == REACH_FORWARD_PROBE_PASSES && reach_is_cut_off(was))
			log_info("pods.forwarded", "family=%s", v6 ? "ipv6" : "ipv4");
		must_send |= was != is;
		a->told.forward_probe[v6] = is;
	}
	if (must_send)
		a->fn(a->arg,
		      &(struct event){.type = EVENT_FORWARD_PROBE, .forward_probe = &a->told});
}

/* Prepares the interface for the probes, and returns whether any can be sent. Tests are abandoned
 * while the planner sets something up, because a loss would then say nothing about other
 * programs. */
static bool can_send(struct forward_probe_agent *a)
{
	uint32_t links[IPV__COUNT];
	const char *bridge = NULL;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const char *name = planner_pods_bridge(a->planner, v6);

		bridge = name ? name : bridge;
		if (!name || !planner_is_verified(a->planner))
			forward_probe_give_up(&a->path.of[v6]);
		links[v6] = a->path.of[v6].route.link;
	}
	if (!forward_probe_wait_ms(&a->path))
		return false;
	if (probe_veth_attach(a->probe_veth, bridge, links) && probe_veth_watch(a->probe_veth))
		return true;
	forward_probe_wait_for_link(&a->path);
	return false;
}

/* Abandons a test whose route has moved to another interface, as during a change of backend. Probes
 * are not captured on the new interface. */
static void follow_routes(struct forward_probe_agent *a)
{
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		struct forward_probe_family *f = &a->path.of[v6];
		char name[LINK_NAME_SIZE];

		if (f->route.link && f->n_lost &&
		    probe_veth_link_to(&a->peer[v6], name) != f->route.link)
			forward_probe_give_up(f);
	}
}

static void on_time(void *arg)
{
	struct forward_probe_agent *a = arg;
	uint64_t wait_ms;
	bool sends;

	look(a);
	follow_routes(a);
	sends = can_send(a);
	for (int v6 = 0; sends && v6 < IPV__COUNT; v6++)
		send_all(a, &a->path.of[v6]);
	wait_ms = forward_probe_wait_ms(&a->path);
	if (wait_ms)
		loop_timer_at(a->timer, loop_now_ms(a->loop) + wait_ms);
	else
		probe_veth_rest(a->probe_veth);
	report_results(a, sends && !wait_ms);
}

void forward_probe_agent_round(struct forward_probe_agent *a, const struct reach *r)
{
	const uint64_t now_ms = loop_now_ms(a->loop);

	if (a->probe_veth->fd < 0 ||
	    !forward_probe_is_due(&a->path, planner_firewall_notes(a->planner), now_ms))
		return;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct reach_peer *peer =
			forward_probe_peer(r->peers, r->n, v6, r->has_overlay, now_ms);
		struct forward_probe_route route = {.link = 0};

		if (peer && planner_pods_bridge(a->planner, v6))
			route = (struct forward_probe_route){
				r->network[v6], r->own[v6], peer->subnet,
				probe_veth_link_to(&peer->to, a->told.link[v6])};
		a->peer[v6] = peer ? peer->to : (struct ip){0};
		forward_probe_begin(&a->path.of[v6], &route);
	}
	on_time(a);
}

void forward_probe_agent_open(struct forward_probe_agent *a)
{
	a->timer = loop_timer(a->loop, on_time, a);
}

void forward_probe_agent_close(struct forward_probe_agent *a)
{
	loop_watch_free(a->timer);
}
