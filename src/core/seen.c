/* SPDX-License-Identifier: Apache-2.0 */
/* What the objects of a dump teach, beside their differences: MAC addresses and keys that stay,
 * counters of dropped packets, and notes on what others have made. */
#include <string.h>

#include "backend/backend.h"
#include "core/brain.h"
#include "core/want/bridge.h"
#include "core/want/fw.h"
#include "core/want/names.h"

/* After its address has changed, a node may leave a lease behind in etcd. Peers would refuse a new
 * lease with the same MAC. */
static bool is_leased_elsewhere(struct brain *b, const struct mac *mac)
{
	struct leases *all = &b->learnt.leases;
	bool elsewhere = false;

	if (b->learnt.have_own)
		return false;
	leases_settle(all);
	for (const struct peer *p = all->peers; p < all->peers + all->n; p++) {
		const struct lease_half *half = p->lease.half;

		if (p->lease.node ||
		    !(mac_eq(&half[IPV4].mac, mac) || mac_eq(&half[IPV6].mac, mac)))
			continue;
		if (ip_eq(&half[IPV4].public_ip, &b->learnt.uplink.public_ip[IPV4]))
			return false;
		elsewhere = true;
	}
	return elsewhere;
}

/* A link that need not be replaced keeps its MAC address, because peers or pods know it. */
static void adopt_mac(struct brain *b, const struct link *have)
{
	const enum dev role = brain_mac_role(have->dev);
	struct wanted *w = &b->wanted;
	struct link *links = w->state.of[OBJECT_LINK].items, as_is;
	const ptrdiff_t i = netstate_find(&w->state, &(struct object){OBJECT_LINK, {have}});

	if (i < 0 || w->mac_decided[role] || !mac_is_unicast(&have->mac))
		return;
	as_is = links[i];
	as_is.mac = have->mac;
	if (link_compare(&as_is, have, NULL) == LINK_RECREATE || is_leased_elsewhere(b, &have->mac))
		return;
	for (struct link *l = links; l < links + w->state.of[OBJECT_LINK].n; l++) {
		if (brain_mac_role(l->dev) == role && l->kind == have->kind)
			l->mac = have->mac;
	}
	w->mac[role] = have->mac;
	w->mac_decided[role] = true;
}

/* The kernel makes the public key of the private one. So a key is published only when the link has
 * it. */
static void adopt_key(struct brain *b, const struct link *have)
{
	struct netconf net = b->learnt.net;
	struct transport t;

	if (dev_is_second(have->dev))
		brain_second(b, &net);
	t = backend_transport(&net);
	if (!have->up)
		silence_link_down(&b->silence, have->dev);
	for (int v6 = 0; v6 < IPV__COUNT && have->wireguard.keyed; v6++) {
		struct offer_half *ours = &b->wanted.offer.half[v6];

		if (t.dev[v6] != have->dev)
			continue;
		if (!wg_key_eq(&ours->key,
			       &have->wireguard.public_key)) /* a peer may have it, too */
			brain_change_now(b, OBJECT_BIT(OBJECT_LINK) | OBJECT_BIT(OBJECT_WG_PEER));
		*ours = (struct offer_half){have->wireguard.public_key, t.port[v6]};
	}
}

/* The bridge's MTU is the smallest MTU of its ports. A dump of the ports shows it, and the next
 * dump of links corrects the bridge if the kernel has not done so itself. */
static void adopt_mtu(struct brain *b, const struct link *have)
{
	struct object o = {.kind = OBJECT_LINK, .link = have};
	ptrdiff_t i = netstate_find(&b->wanted.state, &o);
	struct bridge_use *use = &b->learnt.bridge;

	if (i < 0 || have->dev != DEV_BRIDGE)
		return;
	use->mtu_bytes = have->mtu_bytes;
	((struct link *)b->wanted.state.of[OBJECT_LINK].items)[i].mtu_bytes =
		b->pass.kinds & OBJECT_BIT(OBJECT_PORT) ? 0 : use->ports.mtu_bytes;
}

static void note_chain(struct brain *b, const struct fw_chain *have)
{
	struct doubt *doubt = have->hook == FW_HOOK_INPUT ? &b->input_doubt : &b->forward_doubt;

	change_see_chain(b, have);
	fw_chain_explain(have, &b->learnt.net, &b->conf,
			 have->drops_unprobed ? &b->chain_conditions : &doubt->conditions);
}

/* Names the rules of flannel's firewall that we leave alone although flanneld does not run. */
static void note_left(struct brain *b, const struct object *have)
{
	bool table = have->kind == OBJECT_NFT_TABLE;

	succession_see(&b->succession, have);
	if (b->learnt.flanneld.pid || adopt_may_delete(&b->wanted.rule, have))
		return;
	fw_left_explain(have, table ? &b->table_conditions : &b->chain_conditions);
}

static uint64_t count_drops(const struct nft_chain *have)
{
	uint64_t n = 0;

	for (size_t i = 0; i < have->n_rules; i++)
		n += have->rules[i].n_packets;
	return n;
}

/* Packets that were dropped before this agent started are not reported. */
static void note_drops(struct brain *b, const struct nft_chain *have,
		       struct guard_count counts[IPV__COUNT])
{
	struct guard_count *count = &counts[have->table.family == FW_IP6];
	const uint64_t n = count_drops(have);

	if (count->seen && n > count->n_dropped)
		count->more_ms = b->now_ms;
	count->n_dropped = n;
	count->seen = true;
}

static void note_guard(struct brain *b, const struct nft_chain *have)
{
	for (size_t i = 0; have->table.role == NFT_ROLE_GUARD && i < GUARD__COUNT; i++) {
		if (strcmp(have->name, guard_chain_names[i]) == 0)
			note_drops(b, have, b->guard[i]);
	}
}

/* Packets that were held back before this agent started count, too. */
static void note_seal(struct brain *b, const struct nft_chain *have)
{
	for (size_t i = 0; i < SEAL__COUNT && have->n_rules; i++) {
		uint64_t *last = &b->seal_counters[i][have->table.family == FW_IP6];
		const uint64_t n = count_drops(have);

		if (strcmp(have->name, seal_chain_names[i]) != 0)
			continue;
		b->n_held_back += n < *last ? n : n - *last;
		*last = n;
		if (i == SEAL_IN)
			note_drops(b, have, b->clear);
	}
}

/* Foreign addresses on the bridge stay, and the status names them. */
static void note_addr(struct brain *b, const struct addr *have)
{
	struct object o = {.kind = OBJECT_ADDR, .addr = have};
	char cidr[CIDR_STRLEN], bridge[LINK_NAME_SIZE];

	if (have->dev != DEV_BRIDGE || ip_is_link_local(&have->cidr.ip) ||
	    b->wanted.rule.hold[object_family(&o)] || netstate_find(&b->wanted.state, &o) >= 0 ||
	    adopt_may_delete(&b->wanted.rule, &o))
		return;
	names_link(&b->conf, &b->learnt.net, DEV_BRIDGE, bridge);
	conditions_add(&b->addr_conditions, CONDITION_BRIDGE_ADDRESS_FOREIGN,
		       "%s has the foreign address %s; it is left alone", bridge,
		       cidr_format(&have->cidr, cidr));
	if (object_family(&o) == brain_leader(b))
		b->foreign_subnet = cidr_masked(&have->cidr);
}

void seen_object(struct brain *b, const struct object *have)
{
	netpol_see(&b->learnt.netpol, have);
	if (have->kind == OBJECT_LINK) {
		adopt_mac(b, have->link);
		adopt_key(b, have->link);
		adopt_mtu(b, have->link);
	} else if (have->kind == OBJECT_WG_PEER)
		look_later(&b->look, OBJECT_BIT(OBJECT_WG_PEER),
			   silence_see(&b->silence, &b->wanted.state, have->wg_peer, b->now_ms));
	else if (hostports_has(have))
		hostports_learn_object(&b->learnt.hostports, have);
	else if (adopt_is_flannel_firewall(have))
		note_left(b, have);
	else if (have->kind == OBJECT_FW_CHAIN)
		note_chain(b, have->fw_chain);
	else if (have->kind == OBJECT_ADDR)
		note_addr(b, have->addr);
	else if (have->kind == OBJECT_NFT_CHAIN && have->nft_chain->table.role == NFT_ROLE_SEAL)
		note_seal(b, have->nft_chain);
	else if (have->kind == OBJECT_NFT_CHAIN)
		note_guard(b, have->nft_chain);
	else if (have->kind == OBJECT_PORT)
		bridge_see_port(&b->pass.ports, have->port);
}
