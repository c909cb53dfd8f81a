/* SPDX-License-Identifier: Apache-2.0 */
#include "core/brain.h"

#include <string.h>

#include "backend/backend.h"
#include "core/want/names.h"

struct brain *brain_new(const struct brain_conf *conf)
{
	struct arena arena;
	struct brain *b;

	arena_init(&arena, 0);
	b = arena_new(&arena, struct brain);
	b->arena = arena;
	b->conf = *conf;
	b->random = conf->seed | 1; /* never 0, see backoff_random() */
	b->learnt.next_ms = LOOK_NEVER;
	b->learnt.facts_ms = LOOK_NEVER;
	b->learnt.host_ms = LOOK_NEVER;
	shrink_init(&b->learnt.shrink);
	leases_init(&b->learnt.leases);
	host_init(&b->learnt.host);
	arena_init(&b->wanted.arena, 0);
	arena_init(&b->pass.arena, 0);
	look_init(&b->look);
	retry_init(&b->retry);
	retry_init(&b->retry6);
	retry_init(&b->tolerated);
	contest_init(&b->contest);
	repairs_init(&b->repairs);
	return b;
}

void brain_free(struct brain *b)
{
	struct arena arena;

	if (!b)
		return;
	leases_fini(&b->learnt.leases);
	host_fini(&b->learnt.host);
	commands_fini(b->commands);
	netpol_fini(&b->learnt.netpol);
	arena_fini(&b->learnt.hostports.arena);
	arena_fini(&b->wanted.arena);
	arena_fini(&b->pass.arena);
	arena_fini(&b->silence.arena);
	conditions_clear(&b->wanted.conditions);
	conditions_clear(&b->succession.conditions);
	conditions_clear(&b->input_doubt.conditions);
	conditions_clear(&b->forward_doubt.conditions);
	conditions_clear(&b->table_conditions);
	conditions_clear(&b->chain_conditions);
	conditions_clear(&b->addr_conditions);
	conditions_clear(&b->host_conditions);
	arena = b->arena; /* it contains `b` */
	arena_fini(&arena);
}

uint64_t brain_random(struct brain *b)
{
	return backoff_random(&b->random);
}

enum phase brain_phase(const struct brain *b)
{
	const struct learnt *l = &b->learnt;

	if (!l->have_config)
		return PHASE_WAIT_CONFIG;
	if (!l->have_uplink || (l->saved.own && !l->saved.node_checked))
		return PHASE_WAIT_UPLINK;
	if (netconf_leads6(&l->net) && !brain_has_room6(b))
		return PHASE_WAIT_UPLINK;
	if (!l->listed && !l->saved.leases)
		return PHASE_WAIT_LEASES;
	return l->have_own ? PHASE_RUN : PHASE_WAIT_LEASE;
}

enum ip_family brain_leader(const struct brain *b)
{
	return netconf_leads6(&b->learnt.net) ? FAMILY_V6 : FAMILY_V4;
}

const struct ip *brain_leading_ip(const struct brain *b, const struct uplink *u)
{
	return &u->public_ip[netconf_leads6(&b->learnt.net)];
}

bool brain_has_room6(const struct brain *b)
{
	return backend_mtu(&b->learnt.net, &b->learnt.uplink, true) >= LINK_MTU_MIN6_BYTES;
}

void brain_net(const struct brain *b, struct netconf *ret)
{
	const struct learnt *l = &b->learnt;

	*ret = l->net; /* no family is enabled before the configuration is known */
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		bool has_uplink =
			ip_is_set(&l->uplink.public_ip[v6]) && (!v6 || brain_has_room6(b));
		bool has_subnet = cidr_is_set(&l->own.half[v6].subnet);

		ret->enabled[v6] = ret->enabled[v6] && (!l->uplink.ifindex || has_uplink) &&
				   (!l->have_own || has_subnet);
	}
}

bool brain_second(const struct brain *b, struct netconf *ret)
{
	const struct netconf *second = &b->learnt.change.second;

	if (!change_is_on(&b->learnt.change))
		return false;
	brain_net(b, ret);
	ret->second = true;
	ret->backend = second->backend;
	memcpy(ret->backend_conf, second->backend_conf, sizeof(ret->backend_conf));
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		ret->enabled[v6] = ret->enabled[v6] && second->enabled[v6];
	if (backend_mtu(ret, &b->learnt.uplink, true) < LINK_MTU_MIN6_BYTES)
		ret->enabled[IPV6] = false;
	return true;
}

bool brain_second_by_routes(const struct brain *b)
{
	return b->learnt.any_held || backend_transport(&b->learnt.change.second).by_routes;
}

const struct netconf *brain_config_of(const struct brain *b, enum link_kind kind)
{
	if (backend_transport(&b->learnt.net).kind == kind)
		return &b->learnt.net;
	return backend_transport(&b->learnt.change.second).kind == kind ? &b->learnt.change.second
									: NULL;
}

void brain_busiest(const struct brain *b, struct netconf *ret)
{
	const struct change_count *n = &b->learnt.change.count;

	*ret = b->learnt.net;
	if (n->n_second > n->n_main)
		brain_second(b, ret);
}

bool brain_is_asking(const struct brain *b)
{
	return change_is_probing(&b->learnt.change);
}

bool brain_seals(const struct brain *b)
{
	return backend_transport(&b->learnt.net).encrypted && !change_is_on(&b->learnt.change);
}

enum dev brain_mac_role(enum dev dev)
{
	return dev_is_second(dev) ? dev_overlay(dev_is_ipv6(dev)) : dev;
}

struct mac brain_mac(const struct brain *b, bool v6)
{
	return brain_config_of(b, LINK_VXLAN) ? b->wanted.mac[dev_overlay(v6)] : (struct mac){0};
}

const char *brain_config_problem(const struct brain *b)
{
	return b->learnt.config_problem;
}

struct cidr brain_foreign_subnet(const struct brain *b)
{
	const struct learnt *l = &b->learnt;
	const bool v6 = netconf_leads6(&l->net);
	const bool is_reachable = cidr_overlaps(&b->foreign_subnet, &l->own.half[v6].subnet) ||
				  cidr_contains(&b->foreign_subnet, &l->uplink.ip[v6]);

	return is_reachable ? (struct cidr){0} : b->foreign_subnet;
}

bool brain_has_pods(const struct brain *b)
{
	return b->conf.bridge && b->learnt.bridge.ports.mtu_bytes;
}

const char *brain_pods_bridge(const struct brain *b, bool v6)
{
	const struct learnt *l = &b->learnt;
	const bool has_pods = brain_phase(b) == PHASE_RUN && brain_has_pods(b);

	return has_pods && cidr_is_set(&l->own.half[v6].subnet) && !l->bridge.yields[v6] &&
			       !backend_transport(&l->net).unrouted
		       ? b->conf.bridge_name
		       : NULL;
}

uint64_t brain_firewall_notes(const struct brain *b)
{
	return conditions_hash(&b->forward_doubt.conditions,
			       conditions_hash(&b->chain_conditions, HASH_SEED));
}

bool brain_is_verified(const struct brain *b)
{
	return b->verified_generation && !b->fault[FAMILY_BOTH] && !b->fault[FAMILY_V4] &&
	       !b->fault[FAMILY_V6];
}

unsigned brain_kinds(const struct brain *b)
{
	switch (brain_phase(b)) {
	case PHASE_WAIT_LEASE:
		return OBJECT_BIT(OBJECT_LINK);
	case PHASE_RUN:
		return OBJECT_ALL;
	case PHASE_WAIT_CONFIG:
	case PHASE_WAIT_UPLINK:
	case PHASE_WAIT_LEASES:
	case PHASE__COUNT:
		break;
	}
	return 0;
}

const struct netstate *brain_want(const struct brain *b)
{
	return &b->wanted.state;
}

void brain_names(const struct brain *b, char ret_names[DEV__COUNT][LINK_NAME_SIZE])
{
	struct netconf net;

	brain_net(b, &net);
	for (int dev = 0; dev < DEV__COUNT; dev++) {
		ret_names[dev][0] = '\0';
		if (b->learnt.have_config)
			names_link(&b->conf, &net, (enum dev)dev, ret_names[dev]);
	}
	if (brain_second(b, &net)) {
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			names_link(&b->conf, &net, dev_second(v6), ret_names[dev_second(v6)]);
	}
	if (change_is_on(&b->learnt.change) || brain_seeks_leftovers(b))
		text_copy(ret_names[DEV_LOOP], LINK_NAME_SIZE, "lo");
	if (b->learnt.have_uplink)
		memcpy(ret_names[DEV_UPLINK], b->learnt.uplink.name, LINK_NAME_SIZE);
}

bool brain_seeks_leftovers(const struct brain *b)
{
	return b->learnt.have_config && !b->swept;
}

bool brain_sweeps_family(const struct brain *b, bool v6)
{
	return !b->swept && cidr_is_set(&b->learnt.disabled[v6]);
}

void brain_networks(const struct brain *b, struct cidr ret_networks[2])
{
	struct netconf net;

	brain_net(b, &net);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		ret_networks[v6] = net.enabled[v6] ? net.network[v6] : (struct cidr){0};
}

/* One link may carry both families, and reach all nodes in only one of them. */
static bool is_unused(const struct netstate *want, bool v6)
{
	const size_t n = want->of[OBJECT_WG_PEER].n;

	for (size_t i = 0; i < n; i++) {
		if (ip_is_v4(&netstate_at(want, OBJECT_WG_PEER, i).wg_peer->endpoint) != v6)
			return false;
	}
	return n;
}

void brain_arrival(const struct brain *b, struct fw_arrival *ret)
{
	const struct learnt *l = &b->learnt;
	const struct transport t = backend_transport(&l->net);

	*ret = (struct fw_arrival){0};
	if (!l->have_config || !l->have_uplink)
		return;
	ret->protocol = t.protocol;
	ret->moves = change_is_probing(&l->change);
	change_new_ports(b, &l->change.third, ret->next_port);
	memcpy(ret->port, t.port, sizeof(ret->port));
	ret->local[0] = *uplink_source(&l->uplink, false);
	ret->local[1] = *uplink_source(&l->uplink, true);
	memcpy(ret->iif, l->uplink.name, sizeof(ret->iif));
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (t.dev[IPV4] == t.dev[IPV6] && is_unused(&b->wanted.state, v6))
			ret->port[v6] = 0;
		for (size_t i = 0; l->net.enabled[v6] && i < l->leases.n; i++) {
			if (!peer_goes_by(&l->leases.peers[i], v6, &l->net))
				continue;
			ret->peer[v6] = l->leases.peers[i].lease.half[v6].public_ip;
			break;
		}
	}
}

uint64_t brain_keep_version(const struct brain *b)
{
	const struct learnt *l = &b->learnt;
	bool told =
		l->have_config && !l->config_problem[0] && l->listed && !shrink_holds(&l->shrink);
	/* A change is saved before it is published, so before the source confirms the lease. */
	bool held =
		l->have_own && (!l->saved.own || change_is_on(&l->change)) && !l->own_problem[0];

	return told && held ? l->version : 0;
}

void brain_keep(struct brain *b, struct brain_keep *ret)
{
	struct learnt *l = &b->learnt;

	leases_settle(&l->leases);
	*ret = (struct brain_keep){
		.conf = &l->net,
		.second = change_is_on(&l->change) ? &l->change.second : NULL,
		.pods_mtu_bytes = l->bridge.pods_mtu_bytes,
		.peers = l->leases.peers,
		.n = l->leases.n,
		.offers = &l->leases.offers,
		.own = &l->own,
		.given = l->self.hints.given,
		.own_expires_ms = l->own_expires_ms,
	};
}

const struct adopt *brain_sweep(const struct brain *b)
{
	bool complete =
		brain_phase(b) == PHASE_RUN && b->learnt.listed && !shrink_holds(&b->learnt.shrink);

	return complete ? &b->wanted.rule : NULL;
}

void brain_changed(struct brain *b, unsigned kinds)
{
	b->wanted.stale = true;
	b->changed |= kinds;
}

void brain_change_now(struct brain *b, unsigned kinds)
{
	brain_changed(b, kinds);
	look_now(&b->look, kinds, b->now_ms);
}

void brain_lease_changed(struct brain *b)
{
	b->learnt.version++;
	brain_changed(b, OBJECT_PEER_KINDS);
	look_notice(&b->look, OBJECT_PEER_KINDS, NULL, b->now_ms);
}

#define CLUSTER_IP_PORT 443 /* of the Service default/kubernetes */

void brain_exempt_source(struct brain *b)
{
	struct learnt *l = &b->learnt;
	const struct cidr *network = &l->net.network[!ip_is_v4(&l->unreached)];

	if (!l->unreached_port || !cidr_contains(network, &l->unreached) ||
	    ip_eq(&l->source_ip, &l->unreached))
		return;
	l->source_ip = l->unreached;
	l->source_is_routed = l->unreached_port != CLUSTER_IP_PORT;
	brain_change_now(b, OBJECT_PEER_KINDS);
}

void brain_note_host(struct brain *b)
{
	const struct learnt *l = &b->learnt;
	const struct leases *leases = &l->leases;
	const struct transport transport = backend_transport(&l->net);
	struct conditions *found = &b->host_conditions;
	char names[DEV__COUNT][LINK_NAME_SIZE];

	conditions_clear(found);
	brain_names(b, names);
	/* With --bridge=none a bridge is a foreign link. */
	for (int v6 = 0; v6 < 2 && l->have_own && names[DEV_BRIDGE][0]; v6++) {
		struct cidr subnet = l->own.half[v6].subnet;

		host_note_own(&l->host, &subnet, names[DEV_BRIDGE], l->bridge.yields[v6], found);
	}
	host_conditions(&b->learnt.host, leases->peers, leases->n, ip_is_set(&transport.relay),
			found);
}

const struct lease *brain_own(const struct brain *b)
{
	return b->learnt.have_own ? &b->learnt.own : NULL;
}

struct netpol *brain_netpol(struct brain *b)
{
	return &b->learnt.netpol;
}

const struct claim *brain_claim(const struct brain *b)
{
	return &b->published;
}

const struct uplink *brain_uplink(const struct brain *b)
{
	return b->learnt.uplink.ifindex ? &b->learnt.uplink : NULL;
}

const struct netconf *brain_config(const struct brain *b)
{
	return b->learnt.net.backend != BACKEND_NONE ? &b->learnt.net : NULL;
}

bool brain_backend_stays(const struct brain *b)
{
	return b->learnt.have_config && !b->learnt.saved.conf;
}

int brain_choose_uplink(const struct brain *b, const struct netconf *net,
			const struct uplink_flags *flags, const struct ifaces *ifaces,
			struct uplink *ret, struct err *err)
{
	struct uplink_flags p = *flags;
	int r;

	p.last = brain_uplink(b);
	p.enabled[IPV4] = !net || net->enabled[IPV4];
	p.enabled[IPV6] = net && net->enabled[IPV6];
	p.direct_routing = net && (backend_transport(net).by_routes || brain_second_by_routes(b));
	p.no_overlay = net && !backend_transport(net).link[IPV4][0];
	self_prefer(&b->learnt.self, ifaces, &p);
	r = uplink_choose(&p, ifaces, ret, err);
	for (int v6 = 0; v6 < IPV__COUNT && (r == 0 || r == UPLINK_HALF); v6++) {
		if (net && backend_transport(net).own_address && ip_is_set(&ret->ip[v6]))
			ret->public_ip[v6] = ret->ip[v6];
	}
	return r;
}

size_t brain_witnesses(const struct brain *b, uint64_t ret[REACH_PEERS])
{
	const struct cut_off *c = &b->learnt.cut_off;

	memcpy(ret, c->nodes, sizeof(c->nodes));
	return c->n;
}
