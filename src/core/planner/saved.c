/* SPDX-License-Identifier: Apache-2.0 */
/* Starts from the saved state: the configuration, the leases and this node's lease, as an earlier
 * run last had them.
 *
 * Each of the three is used until the source confirms or replaces it. So pods have their network
 * before etcd or the API server can be reached.
 *
 * While the leases are from the saved state, nothing is deleted, because the kernel's objects may
 * be newer. This node's lease is used even after it has expired. A running agent does the same, and
 * no other node can take the subnet while the source is down.
 *
 * The whole saved state is dropped if it belongs to another node or cluster. Another public address
 * shows another node, as after cloning a disk. Another store id shows another cluster, such as a
 * new one behind the same addresses. */
#include <string.h>

#include "backend/backend.h"
#include "core/planner/planner.h"

static bool in_use(const struct saved_use *s)
{
	return s->conf || s->leases || s->own;
}

static void drop(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct saved_use *s = &l->saved;

	if (s->conf)
		l->have_config = false;
	if (s->leases)
		leases_replace(&l->leases, NULL, NULL, 0);
	if (s->own)
		l->have_own = false;
	l->change = (struct change){0};
	s->conf = s->leases = s->own = false;
	s->tell_dropped = true;
	planner_changed(pl, OBJECT_ALL);
}

void saved_start(struct planner *pl, const struct event *ev)
{
	const struct netconf *net = ev->saved.conf;
	struct learnt *l = &pl->learnt;
	struct saved_use *s = &l->saved;
	int64_t expires_s = ev->saved.expires_s;

	/* Ignore the saved state if the source has already sent data, or if it is incomplete. */
	if (l->have_config || l->listed || l->have_own || !net || !ev->saved.own ||
	    !backend_find(net->backend))
		return;
	l->self.saved = *ev->saved.own;
	if (ev->saved.given)
		memcpy(l->self.hints.given, ev->saved.given, sizeof(l->self.hints.given));
	*s = (struct saved_use){
		.conf = true, .leases = true, .own = true, .store_id = ev->saved.store_id};
	text_copy(s->when, sizeof(s->when), ev->saved.when);
	if (!l->store_id)
		l->store_id = ev->saved.store_id;
	l->have_config = true;
	l->net = *net;
	if (ev->saved.second)
		change_resume(pl, ev->saved.second);
	l->bridge.pods_mtu_bytes = ev->saved.pods_mtu_bytes;
	leases_replace(&l->leases, ev->saved.leases, ev->saved.offers, ev->saved.n);
	for (size_t i = 0; i < ev->saved.n; i++)
		l->any_held |= ev->saved.leases[i].held;
	l->have_own = true;
	l->own = *ev->saved.own;
	l->own_expires_ms = expires_s < 0 ? -1 : (int64_t)pl->now_ms + expires_s * 1000;
	planner_change_now(pl, OBJECT_ALL);
	saved_check_node(pl);
}

void saved_check_node(struct planner *pl)
{
	struct learnt *l = &pl->learnt;
	struct saved_use *s = &l->saved;
	struct text t = TEXT(s->dropped);
	const struct ip *ip = planner_leading_ip(pl, &l->uplink);
	struct lease_half own = l->own.half[netconf_leads6(&l->net)];
	char was[IP_STRLEN], is[IP_STRLEN];

	/* Wait for the leading family's address, which may appear later than that of the other
	 * family. */
	if (!s->own || s->node_checked || !ip_is_set(ip))
		return;
	s->node_checked = true;
	if (ip_eq(&own.public_ip, ip))
		return;
	text_add(&t, "it is from the node at %s, and this one is at %s",
		 ip_format(&own.public_ip, was), ip_format(ip, is));
	drop(pl);
}

void saved_check_store(struct planner *pl, uint64_t id, bool of_node)
{
	struct saved_use *s = &pl->learnt.saved;
	struct text t = TEXT(s->dropped);

	if (!in_use(s) || !id || !s->store_id || id == s->store_id)
		return;
	if (of_node) {
		text_add(
			&t,
			"the Node of this machine has another UID. It was recreated while no agent "
			"ran, or this is another cluster");
	} else {
		s->other_store = true;
		text_add(&t,
			 "it is from the cluster %016llx, and the source is the cluster %016llx",
			 (unsigned long long)s->store_id, (unsigned long long)id);
	}
	drop(pl);
}
