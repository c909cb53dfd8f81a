/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/leases.h"

#include <string.h>

#include "backend/backend.h"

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

/* Returns the index of the first peer that does not sort before the lease `l`. */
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

/* Returns the lease with this key, or NULL. It also considers the pending changes in t->tail. */
static struct peer *known(const struct leases *t, const struct lease *key)
{
	for (size_t i = t->n_tail; i-- > 0;) {
		const struct lease *l = &t->tail[i].peer.lease;

		if (l->node == key->node && lease_cmp(l, key) == 0) /* `node` is the quicker test */
			return t->tail[i].gone ? NULL : &t->tail[i].peer;
	}
	return find(t, key);
}

/* Stores a copy of the offer, and returns the value for peer.offer. */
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

/* Frees the offers of changed and deleted leases. It does so only when they may take half of the
 * memory for offers. */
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
		.peer = {.lease = *l,
			 .state = {PEER_ABSENT, PEER_ABSENT}, /* the lease may be ours */
			 .listed = true,
			 .is_new = true,
			 .offer = keep_offer(t, offer)},
		.gone = gone,
	};
}

/* Copies the VNI marks from `l` to `have`, and returns whether a mark has changed. Leases from the
 * saved state have no marks, so getting a first mark does not count as a change. */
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

static bool share_identity(const struct leases *t, const struct lease *l, const struct offer *offer,
			   const struct peer *other)
{
	const struct offer *theirs = offers_at(&t->offers, other->offer);

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct mac *mac = &l->half[v6].mac;
		const struct wg_key *key = &offer->half[v6].key;

		if ((mac_eq(mac, &other->lease.half[v6].mac) && mac_is_set(mac)) ||
		    (other->offer && wg_key_eq(key, &theirs->half[v6].key) && wg_key_is_set(key)))
			return true;
	}
	return false;
}

/* Raises l->since above that of each other lease whose MAC address or key `l` has newly taken. The
 * other lease then counts as older, and wins the conflict. */
static void rank(struct leases *t, const struct peer *before, const struct offer *offer,
		 struct lease *l)
{
	if (before)
		l->since = MAX((uint64_t)l->since, (uint64_t)before->lease.since);
	for (size_t i = 0; t->known_below && i < t->n + t->n_tail; i++) {
		const struct peer *other = i < t->n ? &t->peers[i] : &t->tail[i - t->n].peer;
		const uint64_t since = other->lease.since;

		if (since < l->since || since >= t->known_below || other == before ||
		    !share_identity(t, l, offer, other) || known(t, &other->lease) != other)
			continue;
		if (!before ||
		    !share_identity(t, &before->lease, offers_at(&t->offers, before->offer), other))
			l->since = since + 1;
	}
}

bool leases_put(struct leases *t, const struct lease *lease, const struct offer *offer)
{
	struct peer *before = known(t, lease);
	struct lease whole = *lease, *l = &whole;

	if (before) {
		l->moved = before->lease.moved;
		l->held = before->lease.held;
	}
	if (before && lease_eq(&before->lease, l) &&
	    offer_eq(offers_at(&t->offers, before->offer), offer)) {
		before->listed = true;
		return take_marks(&before->lease, l);
	}
	rank(t, before, offer ?: &offer_none, l);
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

/* Sorts the pending changes in t->tail. If a lease has several changes, only the newest is kept. */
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

/* Removes the peers that are marked for removal, which have the IPv4 state PEER__COUNT. */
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

/* Applies the pending changes and removals of leases that are already in t->peers. New leases stay
 * in t->tail. */
static void tail_apply(struct leases *t)
{
	bool removed = false;
	size_t n_new = 0;

	for (size_t i = 0; i < t->n_tail; i++) {
		struct leases_change c = t->tail[i];
		struct peer *p = find(t, &c.peer.lease);

		if (p && c.gone) {
			p->state[IPV4] = PEER__COUNT; /* close_gaps() removes the lease below */
			removed = true;
		} else if (p) {
			memcpy(c.peer.state, p->state, sizeof(p->state));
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
	/* Merge from the end, so that no lease is overwritten before it has moved. */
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
	t->known_below = 0;
	for (size_t i = 0; i < t->n; i++) {
		t->peers[i].listed = false;
		t->known_below = MAX(t->known_below, (uint64_t)t->peers[i].lease.since + 1);
	}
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
	t->known_below = UINT64_MAX;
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
