/* SPDX-License-Identifier: Apache-2.0 */
#include "core/leases.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "backend/backend.h"

#define NAMED_MAX	   4 /* refused peers that the notes name; the others are counted */
#define OFFERS_SLACK_BYTES 16384

void leases_init(struct leases *t)
{
	*t = (struct leases){0};
	arena_init(&t->arena, 0);
}

void leases_fini(struct leases *t)
{
	arena_fini(&t->arena);
	arena_fini(&t->offer_arena);
}

static int peer_cmp(const void *a, const void *b)
{
	return lease_cmp(&((const struct peer *)a)->lease, &((const struct peer *)b)->lease);
}

/* Index of the first peer whose key is not below that of `l`. */
static size_t lower_bound(const struct leases *t, const struct lease *l)
{
	size_t low = 0, high = t->n;

	while (low < high) {
		size_t mid = low + (high - low) / 2;

		if (lease_cmp(&t->peers[mid].lease, l) < 0)
			low = mid + 1;
		else
			high = mid;
	}
	return low;
}

static struct peer *find(const struct leases *t, const struct lease *l)
{
	size_t i = lower_bound(t, l);

	return i < t->n && lease_cmp(&t->peers[i].lease, l) == 0 ? &t->peers[i] : NULL;
}

/* The lease with this key, also if it is in the tail; NULL = there is none. */
static struct peer *known(const struct leases *t, const struct lease *key)
{
	for (size_t i = t->n_tail; i-- > 0;) {
		const struct lease *l = &t->tail[i].peer.lease;

		if (l->node == key->node && lease_cmp(l, key) == 0) /* `node` differs most often */
			return t->tail[i].gone ? NULL : &t->tail[i].peer;
	}
	return find(t, key);
}

/* Returns peer.offer. */
static uint32_t keep_offer(struct leases *t, const struct offer *offer)
{
	const size_t size = offer_size(offer), at = t->offers.n_bytes;
	struct offers *all = &t->offers;

	if (!size)
		return 0;
	while (at + sizeof(*offer) > all->room_bytes)
		all->bytes = arena_room(&t->offer_arena, all->bytes, all->room_bytes,
					&all->room_bytes, 1);
	memcpy(all->bytes + at, offer, size);
	all->n_bytes += size;
	return (uint32_t)at + 1;
}

/* Offers of leases that have changed or gone stay in memory until they may be half of it. */
static void tidy_offers(struct leases *t)
{
	struct arena old_arena = t->offer_arena;
	const struct offers old = t->offers;

	if (old.n_bytes <
	    2 * MAX(t->tidy_bytes, t->n * offsetof(struct offer, text)) + OFFERS_SLACK_BYTES)
		return;
	arena_init(&t->offer_arena, 0);
	t->offers = (struct offers){0};
	for (size_t i = 0; i < t->n; i++)
		t->peers[i].offer = keep_offer(t, offers_at(&old, t->peers[i].offer));
	t->tidy_bytes = t->offers.n_bytes;
	arena_fini(&old_arena);
}

static void push(struct leases *t, const struct lease *l, const struct offer *offer, bool gone)
{
	if (t->n_tail == LEASES_TAIL)
		leases_settle(t);
	if (!t->tail)
		t->tail = arena_array(&t->arena, struct leases_change, LEASES_TAIL);
	t->tail[t->n_tail++] = (struct leases_change){
		{.lease = *l, .listed = true, .is_new = true, .offer = keep_offer(t, offer)}, gone};
}

/* Saved leases have no mark. A node that gets its first one has not changed. */
static bool take_marks(struct lease *have, const struct lease *l)
{
	bool changed = false;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const uint8_t old = have->half[v6].vni_mark;

		changed |= old && old != l->half[v6].vni_mark;
		have->half[v6].vni_mark = l->half[v6].vni_mark;
	}
	return changed;
}

bool leases_put(struct leases *t, const struct lease *l, const struct offer *offer)
{
	struct peer *before = known(t, l);

	if (before && lease_eq(&before->lease, l) &&
	    offer_eq(offers_at(&t->offers, before->offer), offer)) {
		before->listed = true;
		return take_marks(&before->lease, l);
	}
	push(t, l, offer, false);
	return true;
}

void leases_same(struct leases *t, const struct lease *key)
{
	struct peer *p = known(t, key);

	if (p)
		p->listed = true;
}

bool leases_gone(struct leases *t, const struct lease *key)
{
	if (!known(t, key))
		return false;
	push(t, key, NULL, true);
	return true;
}

/* Sorts the tail. Of each key only the newest change stays. */
static void tail_sort(struct leases *t)
{
	size_t n = 0;

	for (size_t i = 0; i < t->n_tail; i++) {
		struct leases_change c = t->tail[i];
		size_t at = n;

		while (at > 0 && peer_cmp(&t->tail[at - 1].peer, &c.peer) > 0)
			at--;
		if (at > 0 && peer_cmp(&t->tail[at - 1].peer, &c.peer) == 0) {
			t->tail[at - 1] = c;
			continue;
		}
		memmove(&t->tail[at + 1], &t->tail[at], (n - at) * sizeof(c));
		t->tail[at] = c;
		n++;
	}
	t->n_tail = n;
}

/* Removes the peers that are marked with PEER__COUNT. */
static void close_gaps(struct leases *t)
{
	size_t n = 0;

	for (size_t i = 0; i < t->n; i++) {
		if (t->peers[i].state[IPV4] != PEER__COUNT)
			t->peers[n++] = t->peers[i];
	}
	t->any_gone = t->any_gone || n < t->n;
	t->n = n;
}

/* Changes and removes leases that are in the table. New ones stay in the tail. */
static void tail_apply(struct leases *t)
{
	bool removed = false;
	size_t n_new = 0;

	for (size_t i = 0; i < t->n_tail; i++) {
		struct leases_change c = t->tail[i];
		struct peer *p = find(t, &c.peer.lease);

		if (p && c.gone) {
			p->state[IPV4] = PEER__COUNT; /* removed later, to keep the order */
			removed = true;
		} else if (p) {
			*p = c.peer;
			p->is_new = false;
		} else if (!c.gone) {
			t->tail[n_new++] = c;
		}
	}
	t->n_tail = n_new;
	if (removed)
		close_gaps(t);
}

void leases_settle(struct leases *t)
{
	size_t from, to;

	if (!t->n_tail)
		return;
	tail_sort(t);
	tail_apply(t);
	while (t->n + t->n_tail > t->room)
		t->peers = arena_room(&t->arena, t->peers, t->room, &t->room, sizeof(*t->peers));
	/* From the end, so that no lease is overwritten before it has moved. */
	from = t->n;
	to = t->n + t->n_tail;
	t->n = to;
	while (t->n_tail) {
		const struct peer *p = &t->tail[t->n_tail - 1].peer;

		if (from && peer_cmp(&t->peers[from - 1], p) > 0) {
			t->peers[--to] = t->peers[--from];
		} else {
			t->peers[--to] = *p;
			t->n_tail--;
		}
	}
	tidy_offers(t);
}

void leases_list_begin(struct leases *t)
{
	leases_settle(t);
	for (size_t i = 0; i < t->n; i++)
		t->peers[i].listed = false;
	t->n_before = t->n;
}

size_t leases_list_end(struct leases *t)
{
	leases_settle(t);
	for (size_t i = 0; i < t->n; i++) {
		if (!t->peers[i].listed)
			t->peers[i].state[IPV4] = PEER__COUNT;
	}
	close_gaps(t);
	return t->n_before;
}

void leases_replace(struct leases *t, const struct lease *leases, const struct offer *const *offers,
		    size_t n)
{
	leases_list_begin(t);
	for (size_t i = 0; i < n; i++)
		leases_put(t, &leases[i], offers ? offers[i] : NULL);
	leases_list_end(t);
}

const struct lease *leases_find_earlier(struct leases *t, uint64_t node, const struct ip *public_ip)
{
	leases_settle(t);
	for (size_t i = 0; i < t->n; i++) {
		const struct lease *l = &t->peers[i].lease;
		const struct lease_half *half = &l->half[!ip_is_v4(public_ip)];

		if (l->backend != BACKEND_NONE &&
		    (l->node ? l->node == node : ip_eq(&half->public_ip, public_ip)))
			return l;
	}
	return NULL;
}

size_t leases_take_new(struct leases *t, struct arena *a, struct peer **ret)
{
	size_t n = 0;

	leases_settle(t);
	*ret = arena_array(a, struct peer, LEASES_TAIL);
	for (size_t i = 0; i < t->n; i++) {
		if (t->peers[i].is_new && n++ < LEASES_TAIL)
			(*ret)[n - 1] = t->peers[i];
		t->peers[i].is_new = false;
	}
	if (t->any_gone || n > LEASES_TAIL)
		n = 0;
	t->any_gone = false;
	return n;
}

/* ---- judging ---- */

struct judge {
	struct leases *t;
	const struct leases_self *self;
	struct arena *scratch;
	struct text *notes;
	bool v6;		   /* the family that is judged */
	size_t n_refused;	   /* halves */
	size_t n_shared;	   /* leases with our public address but not our subnet */
	size_t n_other;		   /* leases of other backends */
	const struct lease *other; /* the first of them */
	const struct lease *twin;  /* the oldest one of another node with our key */
	size_t n_changing;	   /* see struct leases_verdict */
};

static bool is_ok(const struct judge *j, const struct peer *p)
{
	return p->state[j->v6] == PEER_OK;
}

static const struct ip *self_ip(const struct leases_self *self)
{
	return &self->uplink->public_ip[self->leads6];
}

static void refuse(struct judge *j, struct peer *p, const char *why)
{
	const struct lease_half *half = &p->lease.half[j->v6];
	char subnet[CIDR_STRLEN], public_ip[IP_STRLEN];

	p->state[j->v6] = PEER_REFUSED;
	if (j->n_refused++ < NAMED_MAX)
		text_add(j->notes, "peer %s at %s is left out: %s\n",
			 cidr_format(&half->subnet, subnet), ip_format(&half->public_ip, public_ip),
			 why);
}

static void refuse_for(struct judge *j, struct peer *p, const char *what, const struct lease *other)
{
	const struct lease_half *half = &other->half[j->v6];
	char why[200], subnet[CIDR_STRLEN], public_ip[IP_STRLEN];
	struct text t = TEXT(why);

	text_add(&t, "%s %s at %s", what, cidr_format(&half->subnet, subnet),
		 ip_format(&half->public_ip, public_ip));
	refuse(j, p, why);
}

/* Is the whole lease ours, or of another backend? The leading family decides. */
static bool judge_whole(struct judge *j, const struct lease *l, enum peer_state *ret)
{
	const struct leases_self *self = j->self;
	const struct lease_half *half = &l->half[self->leads6];
	const struct ip *ip = self_ip(self);
	struct cidr own = {0};

	if (self->own)
		own = self->own->half[self->leads6].subnet;
	if (cidr_is_set(&own) && cidr_eq(&own, &half->subnet)) {
		*ret = PEER_OURS;
	} else if (!backend_is_alike(l->backend, self->net->backend)) {
		*ret = PEER_OTHER;
		if (j->v6 == self->leads6 && !j->n_other++)
			j->other = l;
		j->n_changing += j->v6 == self->leads6 && l->backend != BACKEND_NONE;
	} else if (ip_is_set(ip) && ip_eq(ip, &half->public_ip)) {
		*ret = PEER_OURS;
		j->n_shared += j->v6 == self->leads6;
	} else {
		return false;
	}
	return true;
}

static const struct wg_key *key_of(const struct judge *j, const struct peer *p)
{
	return &offers_at(&j->t->offers, p->offer)->half[j->v6].key;
}

static int check_peer(const struct judge *j, const struct peer *p, struct err *err)
{
	const struct backend *b = backend_find(j->self->net->backend);
	const struct lease_half *half = &p->lease.half[j->v6];
	int r = lease_check(&p->lease, j->v6, j->self->net, err);

	if (r == 0 && b->check_peer)
		r = b->check_peer(j->self->uplink, half, j->v6, err);
	if (r == 0 &&
	    !backend_is_complete(b, half, &offers_at(&j->t->offers, p->offer)->half[j->v6]))
		r = err_set(err, -EINVAL, "it publishes no %s", b->data[0].name);
	return r;
}

static bool has_our_key(const struct judge *j, const struct peer *p)
{
	return p->offer && j->self->offer && wg_key_is_set(key_of(j, p)) &&
	       wg_key_eq(key_of(j, p), &j->self->offer->half[j->v6].key);
}

static void judge_alone(struct judge *j, struct peer *p)
{
	const struct leases_self *self = j->self;
	const struct lease *own = self->own;
	const struct mac *mac = &self->mac[j->v6];
	const struct lease_half *half = &p->lease.half[j->v6];
	struct cidr own_subnet = {0};
	enum peer_state state;
	struct err err;

	if (own)
		own_subnet = own->half[j->v6].subnet;
	if (judge_whole(j, &p->lease, &state)) {
		p->state[j->v6] = state;
	} else if (!cidr_is_set(&half->subnet)) {
		p->state[j->v6] = PEER_ABSENT;
	} else if (check_peer(j, p, &err) < 0) {
		refuse(j, p, err.text);
	} else if (cidr_is_set(&own_subnet) && cidr_overlaps(&own_subnet, &half->subnet)) {
		refuse_for(j, p, "its subnet overlaps this node's", own);
	} else if (cidr_contains(&half->subnet, &self->uplink->public_ip[j->v6])) {
		/* Its route would replace the one to the uplink's own network. */
		refuse(j, p, "its subnet contains this node's address");
	} else if (cidr_is_set(&own_subnet) && cidr_contains(&own_subnet, &half->public_ip)) {
		refuse_for(j, p,
			   j->v6 ? "its PublicIPv6 lies in this node's subnet"
				 : "its PublicIP lies in this node's subnet",
			   own);
	} else if (mac_is_set(mac) && mac_eq(mac, &half->mac)) {
		refuse(j, p, "its VtepMAC is this node's, too");
	} else if (has_our_key(j, p)) {
		refuse(j, p, "its PublicKey is this node's, too. On that node: loden rotate-key");
		if (!j->twin || p->lease.since < j->twin->since)
			j->twin = &p->lease;
	} else if (j->v6 && ip_eq(&self->uplink->public_ip[IPV6], &half->public_ip)) {
		refuse(j, p, "its PublicIPv6 is this node's, too");
	} else {
		p->state[j->v6] = PEER_OK;
	}
}

/* The sorts are of pointers, because the agent takes most memory while it judges. */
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

/* NULL for IPv4: the table itself has that order. */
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

/* The usual length of a subnet: as configured, or that of our own. */
static uint32_t usual_len(const struct judge *j)
{
	const struct leases_self *self = j->self;

	if (self->net->given)
		return self->own ? self->own->half[j->v6].subnet.len : 0;
	return self->net->subnet_len[j->v6];
}

/* Two subnets are either disjoint, or one contains the other. In sorted order the outer one comes
 * first, so two passes find every overlap: backwards for those that contain a subnet of the usual
 * length, forwards for the others. */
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

/* The last peer whose subnet begins at `ip` or before it. */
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

/* Refuses peers whose public address belongs to a pod: packets to it would enter
 * the overlay again. */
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
		struct cidr subnet;

		if (is_ok(j, p) && cidr_contains(network, &ip))
			holder = find_before(j, ok, n, &ip);
		if (!holder)
			continue;
		subnet = holder->lease.half[j->v6].subnet;
		if (cidr_contains(&subnet, &ip))
			refuse_for(j, p, j->v6 ? "its PublicIPv6 lies in" : "its PublicIP lies in",
				   &holder->lease);
	}
}

/* A backend tells nodes apart by their MAC addresses, or by their keys. */
static int identity_cmp(const struct judge *j, const struct peer *x, const struct peer *y)
{
	const int c = mac_cmp(&x->lease.half[j->v6].mac, &y->lease.half[j->v6].mac);

	return c ? c : wg_key_cmp(key_of(j, x), key_of(j, y));
}

static int by_identity(const void *a, const void *b, void *j)
{
	const struct peer *x = *(struct peer *const *)a, *y = *(struct peer *const *)b;
	int c = identity_cmp(j, x, y);

	if (c == 0)
		c = (x->lease.since > y->lease.since) - (x->lease.since < y->lease.since);
	return c ? c : by_place(x, y);
}

static void judge_identities(struct judge *j)
{
	struct peer **all = arena_array(j->scratch, struct peer *, j->t->n), *stays = NULL;
	size_t n = 0;

	for (size_t i = 0; i < j->t->n; i++) {
		struct peer *p = &j->t->peers[i];

		if (is_ok(j, p) &&
		    (mac_is_set(&p->lease.half[j->v6].mac) || wg_key_is_set(key_of(j, p))))
			all[n++] = p;
	}
	qsort_r(all, n, sizeof(struct peer *), by_identity, j);
	for (size_t i = 0; i < n; i++) {
		const struct lease_half *half = &all[i]->lease.half[j->v6];
		const bool keyed = !mac_is_set(&half->mac);

		if (!stays || identity_cmp(j, stays, all[i]) != 0) {
			stays = all[i];
		} else if (!ip_eq(&stays->lease.half[j->v6].public_ip, &half->public_ip)) {
			refuse_for(
				j, all[i],
				keyed ? "it needs loden rotate-key: its PublicKey is also that of"
				      : "its VtepMAC is also that of",
				&stays->lease);
		} else if (keyed) {
			refuse_for(j, stays, "the node with its key has a newer lease,",
				   &all[i]->lease);
			stays = all[i];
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

/* flannel does not look at it, either: so nobody else says why these nodes are silent. */
static void note_vnis(const struct leases *t, const struct leases_self *self, struct text *notes)
{
	const uint32_t vni = backend_transport(self->net).vni;
	const struct lease_half *first = NULL;
	char node[IP_STRLEN];
	size_t n = 0;

	for (size_t i = 0; i < t->n; i++) {
		const struct lease_half *half = &t->peers[i].lease.half[self->leads6];

		if (t->peers[i].state[self->leads6] != PEER_OK || !half->vni_mark ||
		    half->vni_mark == lease_vni_mark(vni))
			continue;
		first = first ? first : half;
		n++;
	}
	if (n)
		text_add(notes,
			 "%zu node(s) do not use the VNI %u of this node, so no packets get there "
			 "or come from there: %s%s. flanneld "
			 "reads the configuration only when it starts: restart it there\n",
			 n, vni, ip_format(&first->public_ip, node), n > 1 ? " and others" : "");
}

void leases_judge(struct leases *t, const struct leases_self *self, struct arena *scratch,
		  struct text *notes, struct leases_verdict *ret_verdict)
{
	struct judge j = {.t = t, .self = self, .scratch = scratch, .notes = notes};
	struct leases_verdict v = {0};
	bool has_peer = false;
	char public_ip[IP_STRLEN], subnet[CIDR_STRLEN];

	leases_settle(t);
	judge_family(&j, false);
	judge_family(&j, true);
	if (j.n_refused > NAMED_MAX)
		text_add(notes, "%zu more peers are left out\n", j.n_refused - NAMED_MAX);
	if (j.n_shared)
		text_add(notes,
			 "%zu other lease(s) have this node's public address %s: they are old "
			 "leases of this node, or another node has the same address (see "
			 "--public-ip)\n",
			 j.n_shared, ip_format(self_ip(self), public_ip));
	if (j.n_other)
		text_add(notes,
			 "%zu node(s) have another BackendType than %s and are left out: %s%s\n",
			 j.n_other, backend_name(self->net->backend),
			 cidr_format(&j.other->half[self->leads6].subnet, subnet),
			 j.n_changing && !backend_transport(self->net).encrypted
				 ? "; routes that this node had to them stay until their agents "
				   "have restarted"
				 : "");
	note_vnis(t, self, notes);
	for (size_t i = 0; i < t->n; i++) {
		const struct peer *p = &t->peers[i];

		v.n_ok += p->state[IPV4] == PEER_OK || p->state[IPV6] == PEER_OK;
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			v.n_overwritten[v6] +=
				p->state[v6] == PEER_OK && p->lease.half[v6].overwritten;
		v.n_refused += p->state[IPV4] == PEER_REFUSED || p->state[IPV6] == PEER_REFUSED;
		v.n_all_refused += p->state[self->leads6] == PEER_REFUSED;
		if (j.twin && p->state[self->leads6] == PEER_OURS && j.twin->since < p->lease.since)
			v.key_twin = j.twin->half[self->leads6].public_ip;
		has_peer |= p->state[self->leads6] == PEER_OK;
	}
	if (has_peer)
		v.n_all_refused = 0;
	v.n_changing = j.n_changing;
	*ret_verdict = v;
}
