/* SPDX-License-Identifier: Apache-2.0 */
/* Decides what this node tells the others about itself, and when. */
#include "core/brain.h"

/* Can other nodes send to this one? If there is an overlay, its link must be right first. During a
 * change, change_claim() says so. */
static bool is_reachable(const struct brain *b)
{
	const struct learnt *l = &b->learnt;
	const bool leader = netconf_leads6(&l->net);
	const enum dev dev = backend_transport(&l->net).dev[leader];
	const unsigned pending = b->changed | b->bad[brain_leader(b)];

	if (!brain_kinds(b) || !ip_is_set(&l->uplink.public_ip[leader]))
		return false;
	if (backend_find(l->net.backend)->commands)
		return b->commands && commands_may_publish(b->commands);
	return !dev || l->change.moves ||
	       (b->wanted.mac_decided[dev] && !(pending & OBJECT_BIT(OBJECT_LINK)));
}

static bool has_kind(const struct lease *l, enum link_kind kind)
{
	return backend_kind(l->backend) == kind || backend_kind(l->also) == kind;
}

/* etcd leases an IPv6 subnet only for a published half, and the link for IPv6 is made only with a
 * subnet. It will have the key of the link for IPv4. */
static void promise_link6(const struct brain *b, struct offer *offer)
{
	const struct netconf *net = brain_config_of(b, LINK_WIREGUARD);
	const struct learnt *l = &b->learnt;

	if (net && l->have_own && !cidr_is_set(&l->own.half[IPV6].subnet) &&
	    ip_is_set(&l->uplink.public_ip[IPV6]))
		offer->half[IPV6] = (struct offer_half){offer->half[IPV4].key,
							backend_transport(net).port[IPV6]};
}

/* Leaves out a half that cannot be published. */
static void fill_half(const struct brain *b, bool v6, struct claim *c)
{
	const struct learnt *l = &b->learnt;
	struct lease_half *half = &c->lease.half[v6];
	struct offer_half *offer = &c->offer.half[v6];

	half->public_ip = l->uplink.public_ip[v6];
	if (has_kind(&c->lease, LINK_VXLAN))
		half->mac = brain_mac(b, v6);
	if (!has_kind(&c->lease, LINK_WIREGUARD))
		*offer = (struct offer_half){0};
	else if (!v6 && backend_is_translated(&l->uplink, brain_own(b)))
		offer_set_local(offer, &l->uplink.ip[IPV4]);
	if (l->net.enabled[v6] && (!v6 || brain_has_room6(b)) &&
	    backend_is_complete(backend_find(c->lease.backend), half, offer))
		return;
	*half = (struct lease_half){0};
	*offer = (struct offer_half){0};
}

/* Both halves together, once the leading family is reachable: nodes are known by that. */
void publish_lease(struct brain *b, struct update *ret)
{
	struct claim mine = {.offer = b->wanted.offer};
	struct lease *own = &b->learnt.own;

	if (!is_reachable(b) || !change_claim(b, &mine))
		return;
	promise_link6(b, &mine.offer);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		fill_half(b, v6, &mine);
	if (claim_eq(&mine, &b->published))
		return;
	b->published = mine;
	ret->flags |= UPDATE_PUBLISH;
	if (!change_is_on(&b->learnt.change))
		return;
	/* After a reboot the node must hear and send what its lease says. */
	ret->flags |= UPDATE_SAVE;
	b->learnt.version++;
	own->backend = mine.lease.backend;
	own->also = mine.lease.also;
	own->also_mark = mine.lease.also_mark;
	own->drained = mine.lease.drained;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		own->half[v6].vni_mark = mine.lease.half[v6].vni_mark;
}
