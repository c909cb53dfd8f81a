/* SPDX-License-Identifier: Apache-2.0 */
/* Decides which leases are peers, and which transport leads to each (core/planner/leases.h). */
#include <stdlib.h>

#include "backend/backend.h"
#include "core/planner/leases.h"

#define NAMED_MAX 4 /* the most refused peers that get a condition of their own */

struct judge {
	struct leases *t;
	const struct leases_self *self;
	struct arena *scratch;
	struct conditions *conditions;
	bool v6;	  /* the IP family that is being judged */
	bool by_key;	  /* compare WireGuard keys instead of MAC addresses */
	size_t n_refused; /* the number of refused leases, counted once per IP family */
	size_t n_shared;  /* the number of leases with our public address but not our subnet */
	const struct peer *twin;      /* the oldest lease of another node with our key */
	const struct peer *published; /* our lease in the table; NULL = none */
	bool encrypted;		      /* the main or the second transport encrypts */
	struct ip relay; /* the relay address of the encrypting transport; unset = none */
};

static bool is_ok(const struct judge *j, const struct peer *p)
{
	return p->state[j->v6] == PEER_OK;
}

static const struct ip *self_ip(const struct leases_self *self)
{
	return &self->uplink->public_ip[self->leads6];
}

static void leave_out(struct judge *j, struct peer *p, enum fault id, const char *why)
{
	const struct lease_half *half = &p->lease.half[j->v6];
	char subnet[CIDR_STRLEN], public_ip[IP_STRLEN];
	struct condition *c;

	p->state[j->v6] = PEER_REFUSED;
	if (j->n_refused++ >= NAMED_MAX)
		return;
	c = conditions_add(j->conditions, id, "peer %s at %s gets no route: %s",
			   cidr_format(&half->subnet, subnet),
			   ip_format(&half->public_ip, public_ip), why);
	c->peer = half->public_ip;
}

static void refuse(struct judge *j, struct peer *p, const char *why)
{
	leave_out(j, p, FAULT_LEASE_REJECTED, why);
}

static void leave_out_for(struct judge *j, struct peer *p, enum fault id, const char *what,
			  const struct lease *other)
{
	const struct lease_half *half = &other->half[j->v6];
	char why[200], subnet[CIDR_STRLEN], public_ip[IP_STRLEN];

	text_add(&TEXT(why), "%s %s at %s", what, cidr_format(&half->subnet, subnet),
		 ip_format(&half->public_ip, public_ip));
	leave_out(j, p, id, why);
}

static bool share_address(const struct judge *j, const struct lease *a, const struct lease *b)
{
	return ip_eq(&a->half[j->v6].public_ip, &b->half[j->v6].public_ip);
}

/* Refuses the lease of `p` in favour of `other`. If both leases have the same public address, `p`
 * is only reported as a duplicate. */
static void refuse_for(struct judge *j, struct peer *p, const char *what, const struct lease *other)
{
	const bool is_reached = share_address(j, &p->lease, other);

	leave_out_for(j, p, is_reached ? FAULT_LEASE_DUPLICATE : FAULT_LEASE_REJECTED, what, other);
}

/* Returns the configuration of the transport that leads to the peer, or NULL if none does. */
static const struct netconf *transport_of(const struct judge *j, struct peer *p)
{
	const struct netconf *net = j->self->net;
	const struct lease *l = &p->lease;

	if (!j->self->second)
		p->needs_second = p->second = p->both = p->withheld = false;
	if (p->second || p->withheld)
		return p->withheld ? NULL : j->self->second;
	return backend_is_heard(net, l) ||
			       (backend_is_alike(l->backend, net->backend) && !l->changes)
		       ? net
		       : NULL;
}

/* Returns whether the node of `p` may legitimately publish our public address. Nodes behind one NAT
 * share an address, and nodes at two sites may have the same private address. */
static bool may_share_address(const struct judge *j, const struct peer *p)
{
	const struct ip local = offer_local(&offers_at(&j->t->offers, p->offer)->half[IPV4]);
	const struct leases_self *self = j->self;
	const bool is_behind_nat = self->own && self->own->half[IPV4].overwritten;

	if (!j->encrypted || !p->lease.node || self->leads6)
		return false;
	if (ip_is_set(&j->relay) || is_behind_nat)
		return true;
	return ip_is_set(&local) && !ip_eq(&local, &self->uplink->ip[IPV4]);
}

/* Decides the state of a lease that is this node's own, or has another backend. Returns true and
 * stores the state in `ret` in these cases, and false otherwise. The leading IP family decides
 * whether the lease is ours. */
static bool judge_whole(struct judge *j, const struct peer *p, const struct netconf *net,
			enum peer_state *ret)
{
	const struct lease *l = &p->lease;
	const struct leases_self *self = j->self;
	const struct lease_half *half = &l->half[self->leads6];
	const struct ip *ip = self_ip(self);
	struct cidr own = {0};

	if (self->own)
		own = self->own->half[self->leads6].subnet;
	if (cidr_is_set(&own) && cidr_eq(&own, &half->subnet)) {
		*ret = PEER_OURS;
	} else if (!net || !net->enabled[j->v6]) {
		*ret = PEER_OTHER;
	} else if (ip_is_set(ip) && ip_eq(ip, &half->public_ip) && !may_share_address(j, p)) {
		*ret = PEER_OURS;
		j->n_shared += j->v6 == self->leads6;
	} else {
		return false;
	}
	return true;
}

static const struct wg_key *public_key(const struct judge *j, const struct peer *p)
{
	return &offers_at(&j->t->offers, p->offer)->half[j->v6].key;
}

static int check_peer(const struct judge *j, const struct peer *p, const struct netconf *net,
		      struct err *err)
{
	const struct offer *offer = offers_at(&j->t->offers, p->offer);
	const int r = lease_check(&p->lease, j->v6, net, err);

	return r < 0 ? r
		     : backend_check_peer(net, j->self->uplink, &p->lease.half[j->v6],
					  &offer->half[j->v6], j->v6, err);
}

/* Returns our public key. Until a dump has shown the WireGuard link's key, the key in our published
 * lease is used. */
static const struct wg_key *own_key(const struct judge *j, bool v6)
{
	const struct wg_key *key = &(j->self->offer ?: &offer_none)->half[v6].key;

	if (wg_key_is_set(key) || !j->published)
		return key;
	return &offers_at(&j->t->offers, j->published->offer)->half[v6].key;
}

static bool has_our_key(const struct judge *j, const struct peer *p)
{
	return p->offer && wg_key_is_set(public_key(j, p)) &&
	       wg_key_eq(public_key(j, p), own_key(j, j->v6));
}

/* Returns whether the lease of `p` is older than that of `other`. In a tie, the one that comes
 * first in the table counts as older. */
static bool is_older(const struct peer *p, const struct peer *other)
{
	return p->lease.since != other->lease.since ? p->lease.since < other->lease.since
						    : p < other;
}

static void judge_alone(struct judge *j, struct peer *p)
{
	const struct leases_self *self = j->self;
	const struct lease *own = self->own;
	const struct mac *mac = &self->mac[j->v6];
	const struct lease_half *half = &p->lease.half[j->v6];
	const struct netconf *net = transport_of(j, p);
	struct cidr own_subnet = {0};
	enum peer_state state;
	struct err err;

	if (own)
		own_subnet = own->half[j->v6].subnet;
	if (judge_whole(j, p, net, &state)) {
		p->state[j->v6] = state;
		return;
	}
	if (!cidr_is_set(&half->subnet)) {
		p->state[j->v6] = PEER_ABSENT;
	} else if (check_peer(j, p, net, &err) < 0) {
		/* A failure on the second transport is not reported: it may be the reason for the
		 * backend change. */
		if (p->second)
			p->state[j->v6] = PEER_OTHER;
		else
			refuse(j, p, err.text);
	} else if (cidr_is_set(&own_subnet) && cidr_overlaps(&own_subnet, &half->subnet)) {
		refuse_for(j, p, "its subnet overlaps this node's", own);
	} else if (cidr_contains(&half->subnet, &self->uplink->public_ip[j->v6])) {
		/* A route to this subnet would replace the route to the uplink's own network. */
		refuse(j, p, "its subnet contains this node's address");
	} else if (cidr_contains(&half->subnet, &self->source)) {
		refuse(j, p, "its subnet contains the address of etcd or the API server");
	} else if (cidr_is_set(&own_subnet) && cidr_contains(&own_subnet, &half->public_ip)) {
		refuse_for(j, p,
			   j->v6 ? "its PublicIPv6 lies in this node's subnet"
				 : "its PublicIP lies in this node's subnet",
			   own);
	} else if (mac_is_set(mac) && mac_eq(mac, &half->mac)) {
		refuse(j, p, "its VtepMAC is this node's, too");
	} else if (has_our_key(j, p)) {
		refuse(j, p, "its PublicKey is this node's, too. On that node: loden rotate-key");
		if (!j->twin || is_older(p, j->twin))
			j->twin = p;
	} else if (j->v6 && ip_eq(&self->uplink->public_ip[IPV6], &half->public_ip)) {
		refuse(j, p, "its PublicIPv6 is this node's, too");
	} else {
		p->state[j->v6] = PEER_OK;
	}
}

/* Compares peers by their position in the table. This file sorts pointers instead of copies,
 * because the agent's memory use is highest while it judges leases. */
static int by_place(const struct peer *a, const struct peer *b)
{
	return (a > b) - (a < b);
}

static int by_subnet6(const void *a, const void *b)
{
	const struct peer *x = *(struct peer *const *)a, *y = *(struct peer *const *)b;
	int c = cidr_cmp(&x->lease.half[IPV6].subnet, &y->lease.half[IPV6].subnet);

	return c ? c : by_place(x, y);
}

/* Returns the peers sorted by subnet. Returns NULL for IPv4, because the table is already sorted by
 * IPv4 subnet. */
static struct peer **sort_by_subnet(const struct judge *j)
{
	struct peer **all;

	if (!j->v6)
		return NULL;
	all = arena_array(j->scratch, struct peer *, j->t->n);
	for (size_t i = 0; i < j->t->n; i++)
		all[i] = &j->t->peers[i];
	qsort(all, j->t->n, sizeof(struct peer *), by_subnet6);
	return all;
}

static struct peer *nth(const struct judge *j, struct peer *const *order, size_t i)
{
	return order ? order[i] : &j->t->peers[i];
}

/* Returns the usual prefix length of a node's subnet. It is that of our own subnet if Kubernetes
 * assigns the subnets, and the configured length otherwise. */
static uint32_t usual_len(const struct judge *j)
{
	const struct leases_self *self = j->self;

	if (self->net->given)
		return self->own ? self->own->half[j->v6].subnet.len : 0;
	return self->net->subnet_len[j->v6];
}

/* Refuses peers whose subnets overlap. Two subnets are either disjoint, or one contains the other,
 * and the outer one sorts first. So two passes find every overlap. A backward pass refuses subnets
 * that contain a subnet of the usual length, and a forward pass handles the remaining overlaps. */
static void judge_overlaps(struct judge *j)
{
	const uint32_t len = usual_len(j);
	struct peer *const *order = sort_by_subnet(j);
	const struct lease *inner = NULL;
	struct peer *outer = NULL;

	for (size_t i = j->t->n; i-- > 0;) {
		struct peer *p = nth(j, order, i);
		struct cidr subnet = p->lease.half[j->v6].subnet, other;

		if (!is_ok(j, p))
			continue;
		if (subnet.len == len) {
			inner = &p->lease;
		} else if (inner) {
			other = inner->half[j->v6].subnet;
			if (cidr_overlaps(&subnet, &other))
				refuse_for(j, p, "its subnet overlaps", inner);
		}
	}
	for (size_t i = 0; i < j->t->n; i++) {
		struct peer *p = nth(j, order, i);
		struct cidr subnet = p->lease.half[j->v6].subnet, other = {0};

		if (!is_ok(j, p))
			continue;
		if (outer)
			other = outer->lease.half[j->v6].subnet;
		if (!outer || !cidr_overlaps(&other, &subnet)) {
			outer = p;
			continue;
		}
		if (cidr_eq(&other, &subnet) && p->lease.since < outer->lease.since) {
			refuse_for(j, outer, "its subnet overlaps", &p->lease);
			outer = p;
		} else {
			refuse_for(j, p, "its subnet overlaps", &outer->lease);
		}
	}
}

/* Returns the last peer whose subnet begins at `ip` or before it. */
static const struct peer *find_before(const struct judge *j, const struct peer *const *peers,
				      size_t n, const struct ip *ip)
{
	size_t low = 0;

	while (low < n) {
		size_t mid = low + (n - low) / 2;
		struct ip first = peers[mid]->lease.half[j->v6].subnet.ip;

		if (ip_cmp(&first, ip) <= 0)
			low = mid + 1;
		else
			n = mid;
	}
	return low ? peers[low - 1] : NULL;
}

/* Marks all leases whose public address lies in a peer's pod subnet, and refuses them. Encapsulated
 * packets to such an address would enter the overlay again. */
static void judge_addresses(struct judge *j)
{
	const struct cidr *network = &j->self->net->network[j->v6];
	const struct peer **ok = arena_array(j->scratch, const struct peer *, j->t->n);
	struct peer *const *order = sort_by_subnet(j);
	size_t n = 0;

	for (size_t i = 0; i < j->t->n; i++) {
		struct peer *p = nth(j, order, i);

		if (is_ok(j, p))
			ok[n++] = p;
	}
	for (size_t i = 0; i < j->t->n; i++) {
		struct peer *p = &j->t->peers[i];
		struct ip ip = p->lease.half[j->v6].public_ip;
		const struct peer *holder = NULL;

		p->in_pods &= ~(1u << j->v6);
		if (cidr_contains(network, &ip))
			holder = find_before(j, ok, n, &ip);
		if (!holder || !cidr_contains(&holder->lease.half[j->v6].subnet, &ip))
			continue;
		p->in_pods |= 1u << j->v6;
		if (is_ok(j, p))
			refuse_for(j, p, j->v6 ? "its PublicIPv6 lies in" : "its PublicIP lies in",
				   &holder->lease);
	}
}

/* Compares the MAC addresses or the keys of two peers, by which a backend tells nodes apart. */
static int identity_cmp(const struct judge *j, const struct peer *x, const struct peer *y)
{
	return j->by_key ? wg_key_cmp(public_key(j, x), public_key(j, y))
			 : mac_cmp(&x->lease.half[j->v6].mac, &y->lease.half[j->v6].mac);
}

static int by_identity(const void *a, const void *b, void *j)
{
	const struct peer *x = *(struct peer *const *)a, *y = *(struct peer *const *)b;
	int c = identity_cmp(j, x, y);

	if (c == 0)
		c = (x->lease.since > y->lease.since) - (x->lease.since < y->lease.since);
	return c ? c : by_place(x, y);
}

/* Resolves a conflict between two leases with the same MAC address or key. Returns the lease that
 * is accepted. */
static struct peer *judge_pair(struct judge *j, struct peer *older, struct peer *younger)
{
	const bool one_address = share_address(j, &older->lease, &younger->lease);

	if (!j->by_key) {
		if (!one_address)
			refuse_for(j, younger, "its VtepMAC is also that of", &older->lease);
	} else if (one_address && !younger->lease.node) {
		refuse_for(j, older, "the node with its key has a newer lease,", &younger->lease);
		return younger;
	} else {
		leave_out_for(j, younger, FAULT_LEASE_REJECTED,
			      "it needs loden rotate-key. Its PublicKey is also that of",
			      &older->lease);
	}
	return older;
}

/* Resolves conflicts between leases with the same MAC address, and then between leases with the
 * same key. A lease may have both. */
static void judge_identities(struct judge *j)
{
	struct peer **all = arena_array(j->scratch, struct peer *, j->t->n);

	for (int by_key = 0; by_key < 2; by_key++) {
		struct peer *stays = NULL;
		size_t n = 0;

		j->by_key = by_key;
		for (size_t i = 0; i < j->t->n; i++) {
			struct peer *p = &j->t->peers[i];

			if (is_ok(j, p) && (by_key ? p->offer && wg_key_is_set(public_key(j, p))
						   : mac_is_set(&p->lease.half[j->v6].mac)))
				all[n++] = p;
		}
		qsort_r(all, n, sizeof(struct peer *), by_identity, j);
		for (size_t i = 0; i < n; i++) {
			const bool is_shared = stays && identity_cmp(j, stays, all[i]) == 0;

			stays = is_shared ? judge_pair(j, stays, all[i]) : all[i];
		}
	}
}

static void judge_family(struct judge *j, bool v6)
{
	j->v6 = v6;
	if (!j->self->net->enabled[v6]) {
		for (size_t i = 0; i < j->t->n; i++)
			j->t->peers[i].state[j->v6] = PEER_ABSENT;
		return;
	}
	for (size_t i = 0; i < j->t->n; i++)
		judge_alone(j, &j->t->peers[i]);
	judge_overlaps(j);
	judge_addresses(j);
	judge_identities(j);
}

static bool publishes_relay_address(const struct judge *j, const struct peer *p)
{
	return (is_ok(j, p) || p == j->published) && wg_key_is_set(public_key(j, p)) &&
	       ip_eq(&p->lease.half[IPV4].public_ip, &j->relay);
}

/* Returns whether `p` is a better relay than `other`. A peer whose Node object has the relay's
 * address is preferred. Otherwise the lower key decides, so that all nodes make the same choice. */
static bool is_better_relay(const struct judge *j, const struct peer *p, const struct peer *other)
{
	if (p->lease.relay_confirmed != other->lease.relay_confirmed)
		return p->lease.relay_confirmed;
	return wg_key_cmp(public_key(j, p), public_key(j, other)) < 0;
}

static void note_relay_shared(struct judge *j, const struct lease *relay, const struct lease *other)
{
	char address[IP_STRLEN], chosen[CIDR_STRLEN], subnet[CIDR_STRLEN];
	const bool is_proven = relay->relay_confirmed && !other->relay_confirmed;

	ip_format(&j->relay, address);
	cidr_format(&relay->half[IPV4].subnet, chosen);
	cidr_format(&other->half[IPV4].subnet, subnet);
	conditions_add(j->conditions, FAULT_RELAY_ADDRESS_SHARED,
		       "peer %s publishes the relay's address %s, too, and is not used as the "
		       "relay. %s %s%s",
		       subnet, address, is_proven ? "Only the Node of" : "The node of", chosen,
		       is_proven ? " has that address" : " is used, which may be wrong");
}

/* Chooses the relay among the nodes that publish the relay's address. The other nodes remain
 * ordinary peers, because they may be behind the same NAT. */
static void judge_relay(struct judge *j)
{
	struct peer *relay = NULL;
	const struct peer *next = NULL;

	for (struct peer *p = j->t->peers; p < j->t->peers + j->t->n; p++) {
		p->is_relay = false;
		if (!publishes_relay_address(j, p))
			continue;
		if (!relay || is_better_relay(j, p, relay)) {
			next = relay;
			relay = p;
		} else if (!next || is_better_relay(j, p, next)) {
			next = p;
		}
	}
	if (relay)
		relay->is_relay = true;
	if (next)
		note_relay_shared(j, &relay->lease, &next->lease);
}

/* The kinds of nodes that publish another backend or VNI than this node. */
enum stranger {
	STRANGER_LEFT_OUT,
	STRANGER_AHEAD, /* the node is changing its backend, and still accepts ours */
	/* The node has another VNI. flannel ignores that, so only our report explains the lost
	 * packets. */
	STRANGER_VNI,
	STRANGER__COUNT,
};

static enum stranger stranger_of(const struct leases_self *self, const struct peer *p)
{
	if (p->state[self->leads6] == PEER_OTHER)
		return STRANGER_LEFT_OUT;
	if (p->state[self->leads6] != PEER_OK || self->second ||
	    backend_is_named(self->net, &p->lease))
		return STRANGER__COUNT;
	return p->lease.changes ? STRANGER_AHEAD : STRANGER_VNI;
}

static void note_stranger(const struct leases_self *self, enum stranger which, size_t n,
			  const struct lease *first, struct conditions *conditions)
{
	const char *ours = backend_name(self->net->backend), *more = n > 1 ? " and others" : "";
	char node[IP_STRLEN], subnet[CIDR_STRLEN];
	struct condition *c;

	ip_format(&first->half[self->leads6].public_ip, node);
	cidr_format(&first->half[self->leads6].subnet, subnet);
	if (which == STRANGER_LEFT_OUT) {
		c = conditions_add(
			conditions, FAULT_PEER_BACKEND_DIFFERS,
			"%zu node(s) have a BackendType other than %s and get no route: %s", n,
			ours, subnet);
	} else if (which == STRANGER_AHEAD) {
		c = conditions_add(
			conditions, FAULT_CHANGE_IN_PROGRESS,
			"%zu node(s) are changing their backend, and keep %s for this one: %s%s", n,
			ours, node, more);
	} else {
		c = conditions_add(
			conditions, FAULT_PEER_VNI_DIFFERS,
			"%zu node(s) do not use the VNI %u of this node: %s%s. Packets get there "
			"only while that node still has this VNI, too. flanneld reads the "
			"configuration only when it starts",
			n, backend_transport(self->net).vni, node, more);
		if (lease_is_of_linux(first))
			condition_advise(c, "restart it there");
		else
			condition_advise(
				c, "That node does not run Linux. For Windows, set Backend.VNI to "
				   "4096 or more, and Backend.Port to 4789, on all nodes");
	}
	c->peer = first->half[self->leads6].public_ip;
}

static void note_strangers(const struct leases *t, const struct leases_self *self,
			   struct conditions *conditions)
{
	const struct lease *first[STRANGER__COUNT + 1];
	size_t n[STRANGER__COUNT + 1] = {0};

	for (size_t i = 0; i < t->n; i++) {
		const enum stranger which = stranger_of(self, &t->peers[i]);

		if (!n[which]++)
			first[which] = &t->peers[i].lease;
	}
	for (enum stranger which = 0; which < STRANGER__COUNT; which++) {
		if (n[which])
			note_stranger(self, which, n[which], first[which], conditions);
	}
}

static struct judge judge_of(struct leases *t, const struct leases_self *self,
			     struct arena *scratch, struct conditions *conditions)
{
	const bool by_second = self->second && backend_transport(self->second).encrypted;
	const struct transport transport = backend_transport(by_second ? self->second : self->net);

	return (struct judge){.t = t,
			      .self = self,
			      .scratch = scratch,
			      .conditions = conditions,
			      .encrypted = transport.encrypted,
			      .relay = transport.relay};
}

static const struct peer *find_published(const struct leases *t, const struct leases_self *self)
{
	for (size_t i = 0; self->own && i < t->n; i++) {
		const struct lease *l = &t->peers[i].lease;

		if (l->node == self->own->node &&
		    cidr_eq(&l->half[self->leads6].subnet, &self->own->half[self->leads6].subnet))
			return &t->peers[i];
	}
	return NULL;
}

/* Returns whether another node published our key before we did. */
static bool is_key_taken(const struct judge *j)
{
	const bool v6 = j->self->leads6;

	if (!j->twin)
		return false;
	return !j->published || is_older(j->twin, j->published) ||
	       !wg_key_eq(own_key(j, v6),
			  &offers_at(&j->t->offers, j->published->offer)->half[v6].key);
}

void leases_judge(struct leases *t, const struct leases_self *self, struct arena *scratch,
		  struct conditions *conditions, struct leases_verdict *ret_verdict)
{
	struct judge j = judge_of(t, self, scratch, conditions);
	struct leases_verdict v = {0};
	bool has_peer = false;
	char public_ip[IP_STRLEN];

	leases_settle(t);
	t->n_judgments++;
	j.published = find_published(t, self);
	judge_family(&j, false);
	if (ip_is_set(&j.relay))
		judge_relay(&j);
	judge_family(&j, true);
	if (j.n_refused > NAMED_MAX)
		conditions_add(conditions, FAULT_LEASE_REJECTED, "%zu more peers get no route",
			       j.n_refused - NAMED_MAX);
	if (j.n_shared)
		conditions_add(
			conditions, FAULT_LEASE_DUPLICATE,
			"%zu other lease(s) have this node's public address %s. They are old "
			"leases of this node, or another node has the same address (see "
			"--public-ip)",
			j.n_shared, ip_format(self_ip(self), public_ip));
	note_strangers(t, self, conditions);
	for (size_t i = 0; i < t->n; i++) {
		const struct peer *p = &t->peers[i];

		v.n_ok += p->state[IPV4] == PEER_OK || p->state[IPV6] == PEER_OK;
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			v.n_overwritten[v6] +=
				p->state[v6] == PEER_OK && p->lease.half[v6].overwritten;
		v.n_refused += p->state[IPV4] == PEER_REFUSED || p->state[IPV6] == PEER_REFUSED;
		v.n_all_refused += p->state[self->leads6] == PEER_REFUSED;
		if (self->own && p->lease.half[IPV4].overwritten &&
		    cidr_eq(&p->lease.half[IPV4].subnet, &self->own->half[IPV4].subnet))
			v.overwritten = p->lease.half[IPV4].public_ip;
		has_peer |= p->state[self->leads6] == PEER_OK;
	}
	if (is_key_taken(&j))
		v.key_twin = j.twin->lease.half[self->leads6].public_ip;
	if (has_peer)
		v.n_all_refused = 0;
	*ret_verdict = v;
}

void leases_explain(const struct leases *t, const struct leases_self *self, const struct peer *p,
		    bool v6, struct text *note)
{
	_cleanup_(arena_fini) struct arena scratch = {0};
	_cleanup_(conditions_clear) struct conditions found = {0};

	if (p->state[v6] == PEER_OTHER) {
		note_stranger(self, STRANGER_LEFT_OUT, 1, &p->lease, &found);
		conditions_format(&found, note);
		return;
	}
	for (const struct peer *other = t->peers; other < t->peers + t->n && !note->len; other++) {
		struct peer two[] = {*MIN(p, other), *MAX(p, other)};
		struct leases pair = {.peers = two, .n = 1 + (other != p), .offers = t->offers};
		struct judge j = judge_of(&pair, self, &scratch, &found);

		if (other != p && other->state[v6] != PEER_OK)
			continue;
		judge_family(&j, v6);
		if (two[other < p].state[v6] == PEER_REFUSED)
			conditions_format(&found, note);
		conditions_clear(&found);
		arena_reset(&scratch);
	}
}
