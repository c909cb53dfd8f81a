/* SPDX-License-Identifier: Apache-2.0 */
/* Builds the wanted state from what events have taught. */
#include <string.h>

#include "core/brain.h"
#include "core/want/names.h"
#include "core/want/want.h"

/* Each change of this choice rewrites all routes. So that a single peer that comes and goes does
 * not cause that, the routes stay spread until there are fewer peers than half of the threshold. */
static bool choose_spread(const struct brain *b)
{
	size_t n = b->wanted.verdict.n_ok;

	return b->wanted.spread ? n >= b->conf.spread_threshold / 2 : n > b->conf.spread_threshold;
}

/* The address for a new link. If the first dump shows a link that we keep, adopt_mac() takes the
 * address of that link. */
static void choose_mac(struct brain *b, bool v6)
{
	struct mac *mac = &b->wanted.mac[v6 ? DEV_OVERLAY6 : DEV_OVERLAY];
	const struct lease *before;
	struct mac earlier = {0};

	if (mac_is_set(mac))
		return;
	before = leases_find_earlier(&b->learnt.leases, b->learnt.store_id,
				     brain_leading_ip(b, &b->learnt.uplink));
	if (before)
		earlier = before->half[v6].mac;
	*mac = mac_is_unicast(&earlier) ? earlier : mac_from_random(brain_random(b));
}

static struct leases_self self_of(const struct brain *b, const struct netconf *net,
				  const struct netconf *second)
{
	const struct learnt *l = &b->learnt;
	const struct wanted *w = &b->wanted;

	return (struct leases_self){
		.net = net,
		.second = second,
		.own = &l->own,
		.uplink = &l->uplink,
		.mac = {w->mac[DEV_OVERLAY], w->mac[DEV_OVERLAY6]},
		.offer = &w->offer,
		.leads6 = netconf_leads6(&l->net),
		.source = l->source_is_routed ? l->source_ip : (struct ip){{0}},
	};
}

void wanted_explain(struct brain *b, const struct peer *p, bool v6, struct text *t)
{
	struct netconf net, second;
	struct leases_self self;

	brain_net(b, &net);
	self = self_of(b, &net, brain_second(b, &second) ? &second : NULL);
	leases_explain(&b->learnt.leases, &self, p, v6, t);
}

static void judge(struct brain *b, const struct netconf *net, const struct netconf *second)
{
	struct learnt *l = &b->learnt;
	struct wanted *w = &b->wanted;
	const struct ip overwritten = w->verdict.overwritten;
	const struct leases_self self = self_of(b, net, second);

	arena_reset(&b->pass.arena);
	change_choose(b);
	leases_judge(&l->leases, &self, &b->pass.arena, &w->conditions, &w->verdict);
	change_count(b);
	if (!ip_eq(&overwritten, &w->verdict.overwritten)) /* it may be the relay now */
		b->changed |= OBJECT_BIT(OBJECT_FW_CHAIN);
	arena_reset(&b->pass.arena); /* before the wanted state takes memory */
	w->spread = choose_spread(b);
	if (wanted_seal(b))
		b->changed |= OBJECT_NFT_KINDS;
	for (int v6 = 0; v6 < 2; v6++) {
		size_t n = w->verdict.n_overwritten[v6] + l->own.half[v6].overwritten;

		/* The port guard depends on leases only in this: there is none while a sender is
		 * unknown. */
		if (!n != !w->n_unknown_senders[v6])
			b->changed |= OBJECT_NFT_KINDS;
		w->n_unknown_senders[v6] = n;
	}
}

static void use_networks(struct adopt *rule, const struct brain *b)
{
	const struct learnt *l = &b->learnt;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct cidr *network =
			brain_sweeps_family(b, v6) ? &l->disabled[v6] : &l->net.network[v6];

		if (cidr_eq(&rule->network[v6], network))
			continue;
		rule->earlier[v6] = rule->network[v6];
		rule->network[v6] = *network;
	}
}

/* We replace the firewall rules that flanneld left, unless flanneld runs here: it would restore
 * them. */
void wanted_succession(struct brain *b)
{
	bool heir = b->learnt.have_own && !b->learnt.flanneld.pid;

	b->wanted.rule.masquerades = heir && brain_conf_masquerades(&b->conf);
	b->wanted.rule.accepts = heir && b->conf.forward_rules;
}

void wanted_netpol(struct brain *b)
{
	struct netpol *np = &b->learnt.netpol;
	struct tables_conf conf = {0};
	struct netconf net;
	unsigned kinds;

	if (b->wanted.plugin != netpol_for_plugin(np)) {
		b->wanted.plugin = netpol_for_plugin(np);
		brain_change_now(b, OBJECT_BIT(OBJECT_ENVFILE));
	}
	if (!np->version || b->circle != CIRCLE_IDLE || brain_phase(b) != PHASE_RUN)
		return;
	brain_net(b, &net);
	names_table(&b->conf, NFT_ROLE_POLICY, conf.name);
	names_link(&b->conf, &net, DEV_BRIDGE, conf.bridge);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (net.enabled[v6])
			conf.subnet[v6] = b->learnt.own.half[v6].subnet;
	}
	kinds = netpol_take(np, &conf, b->now_ms);
	if (kinds)
		brain_change_now(b, kinds);
	if (!netpol_may_sweep(np))
		b->wanted.rule.keeps_policies = b->wanted.urgent.keeps_policies = true;
}

/* The input borrows `nets`. */
static struct want_input input(const struct brain *b, struct netconf nets[2])
{
	const struct wanted *w = &b->wanted;
	const struct learnt *l = &b->learnt;
	struct want_input in = {
		.conf = &b->conf,
		.net = &nets[0],
		.second = brain_second(b, &nets[1]) ? &nets[1] : NULL,
		.uplink = &l->uplink,
		.own = l->have_own ? &l->own : NULL,
		.peers = l->leases.peers,
		.n_peers = l->have_own ? l->leases.n : 0,
		.published = ip_is_set(&w->verdict.overwritten) ? w->verdict.overwritten
								: l->uplink.public_ip[IPV4],
		.offers = &l->leases.offers,
		.hostports = &l->hostports,
		.seal = &w->seal,
		.plugin = w->plugin,
		.mac = {w->mac[DEV_OVERLAY], w->mac[DEV_OVERLAY6]},
		.bridge_mac = w->mac[DEV_BRIDGE],
		.ports_isolated = l->bridge.ports.any_isolated,
		.pods_mtu_bytes = l->bridge.pods_mtu_bytes,
		.carry = b->carry.state,
		.needs = l->needs,
		.spread = w->spread,
		.unknown_senders = {w->n_unknown_senders[IPV4] > 0, w->n_unknown_senders[IPV6] > 0},
	};

	brain_net(b, &nets[0]);
	memcpy(in.bridge_yields, l->bridge.yields, sizeof(in.bridge_yields));
	return in;
}

bool wanted_seal(struct brain *b)
{
	struct netconf nets[2];
	const struct want_input in = input(b, nets);

	return seal_update_layout(&in, &b->learnt.host, &b->learnt.source_ip, &b->wanted.seal);
}

void wanted_judge(struct brain *b)
{
	const struct learnt *l = &b->learnt;
	const bool macs = brain_config_of(b, LINK_VXLAN);
	struct netconf net, second;

	brain_net(b, &net);
	if (l->net.enabled[IPV4] && macs)
		choose_mac(b, false);
	if (l->net.enabled[IPV6] && macs && ip_is_set(&l->uplink.public_ip[IPV6]))
		choose_mac(b, true);
	conditions_clear(&b->wanted.conditions);
	if (l->have_own)
		judge(b, &net, brain_second(b, &second) ? &second : NULL);
}

void wanted_build(struct brain *b)
{
	struct wanted *w = &b->wanted;
	struct learnt *l = &b->learnt;
	struct netconf nets[2];
	struct want_input in;

	brain_note_host(b);
	bridge_choose_mtu(b);
	arena_reset(&w->arena);
	in = input(b, nets);
	in.netpol = &l->netpol;
	want_build(&in, &w->arena, &w->state);
	w->rule.keeps_policies = !netpol_may_sweep(&l->netpol);
	silence_follow(&b->silence, &w->state);
	adopt_seal(&w->rule, in.peers, brain_seals(b) ? in.n_peers : 0, &w->arena);
	use_networks(&w->rule, b);
	w->rule.source = l->source_ip;
	w->rule.hostports = &l->hostports;
	w->rule.hold[FAMILY_V4] = l->net.enabled[IPV4] && !in.net->enabled[IPV4];
	w->rule.hold[FAMILY_V6] = l->net.enabled[IPV6] && !in.net->enabled[IPV6];
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const bool has_link = backend_transport(in.net).dev[v6] && !in.second;

		w->rule.loop_address[v6] = has_link ? l->own.half[v6].subnet.ip : (struct ip){0};
	}
	wanted_succession(b);
	w->urgent = w->rule;
	w->urgent.only_urgent = true;
	b->stood6 = b->stood6 && in.net->enabled[IPV6];
	w->stale = false;
	w->generation++;
}

void wanted_new_peers(struct brain *b, struct arena *a, struct netstate *ret)
{
	struct netconf nets[2];
	struct want_input in = input(b, nets);
	struct peer *new;

	in.n_peers = leases_take_new(&b->learnt.leases, a, &new);
	in.peers = new;
	want_build_peers(&in, a, ret);
}
