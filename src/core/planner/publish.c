/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what this node publishes about itself, and when. */
#include "core/change/derived.h"
#include "core/planner/planner.h"

/* Returns whether other nodes can send to this node. If the backend has an overlay, the overlay
 * link must be set up first. During a backend change, change_claim() checks the link instead. */
static bool is_reachable(const struct planner *pl)
{
	const struct learnt *l = &pl->learnt;
	const bool leader = netconf_leads6(&l->net);
	const enum dev dev = backend_transport(&l->net).dev[leader];
	const unsigned pending = pl->changed | pl->bad[planner_leader(pl)];

	if (!planner_network_kinds(pl) || !ip_is_set(&l->uplink.public_ip[leader]))
		return false;
	if (l->default_backend.origin == DEFAULT_BACKEND_PENDING)
		return false; /* choosing the default backend still needs our old lease */
	if (backend_find(l->net.backend)->commands)
		return pl->commands && commands_may_publish(pl->commands);
	return !dev || l->change.moves ||
	       (pl->wanted.mac_decided[dev] && !(pending & OBJECT_BIT(OBJECT_LINK)));
}

static bool has_kind(const struct lease *l, enum link_kind kind)
{
	return backend_kind(l->backend) == kind || backend_kind(l->also) == kind;
}

/* Adds an IPv6 half to the offer before the IPv6 WireGuard link exists. The half has the IPv4
 * link's key, which the new link will get. This avoids a deadlock: etcd leases an IPv6 subnet only
 * for a published half, and the link is created only once there is a subnet. */
static void promise_link6(const struct planner *pl, struct offer *offer)
{
	const struct netconf *net = planner_config_of(pl, LINK_WIREGUARD);
	const struct learnt *l = &pl->learnt;

	if (net && l->have_own && !cidr_is_set(&l->own.half[IPV6].subnet) &&
	    ip_is_set(&l->uplink.public_ip[IPV6]))
		offer->half[IPV6] = (struct offer_half){offer->half[IPV4].key,
							backend_transport(net).port[IPV6]};
}

/* Fills in the claim's half for one IP family, or clears the half if it cannot be published. */
static void fill_half(const struct planner *pl, bool v6, struct claim *c)
{
	const struct learnt *l = &pl->learnt;
	struct lease_half *half = &c->lease.half[v6];
	struct offer_half *offer = &c->offer.half[v6];

	half->public_ip = l->uplink.public_ip[v6];
	if (has_kind(&c->lease, LINK_VXLAN))
		half->mac = planner_mac(pl, v6);
	if (!has_kind(&c->lease, LINK_WIREGUARD))
		*offer = (struct offer_half){0};
	else if (!v6 && backend_is_translated(&l->uplink, planner_own(pl)))
		offer_set_local(offer, &l->uplink.ip[IPV4]);
	if (l->net.enabled[v6] && (!v6 || planner_has_room6(pl)) &&
	    backend_is_complete(backend_find(c->lease.backend), half, offer))
		return;
	*half = (struct lease_half){0};
	*offer = (struct offer_half){0};
}

/* Requests UPDATE_PUBLISH if this node's claim has changed. The IPv4 and IPv6 halves are published
 * together, once this node is reachable in the leading family. */
void publish_lease(struct planner *pl, struct update *ret)
{
	struct claim mine = {.offer = pl->wanted.offer};
	struct lease *own = &pl->learnt.own;

	if (!is_reachable(pl) || !change_claim(pl, &mine))
		return;
	promise_link6(pl, &mine.offer);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		fill_half(pl, v6, &mine);
	derived_claim(pl, &mine.lease);
	if (claim_eq(&mine, &pl->published))
		return;
	pl->published = mine;
	ret->flags |= UPDATE_PUBLISH;
	if (!change_is_on(&pl->learnt.change))
		return;
	/* Save the state before publishing. After a reboot, the node must still use the backends
	 * that its published lease names. */
	ret->flags |= UPDATE_SAVE;
	pl->learnt.version++;
	own->backend = mine.lease.backend;
	own->also = mine.lease.also;
	own->also_mark = mine.lease.also_mark;
	own->drained = mine.lease.drained;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		own->half[v6].vni_mark = mine.lease.half[v6].vni_mark;
}
