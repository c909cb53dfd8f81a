/* SPDX-License-Identifier: Apache-2.0 */
#include "core/silence.h"

#include "base/hash.h"

#define KEEPALIVE_BYTES 32

#define AGAIN_MS 5000

struct silence_peer {
	uint64_t key; /* the link, and the first bytes of the public key: it sorts as they do */
	uint64_t heard_ms;	     /* when rx_bytes was first seen; 0 = never */
	uint32_t rx_bytes, tx_bytes; /* at that time */
	uint32_t asked_ms;	     /* after heard_ms: since when an answer is due; 0 = none is */
	uint32_t endpoint;	     /* a hash of the wanted one */
	enum wg_need due;	     /* at the next dump */
	bool unanswered, greeted;
	bool was_heard; /* its endpoint may be learnt, although its counters are new */
};

static uint64_t key_of(const struct wg_peer *p)
{
	uint64_t key = p->dev;

	for (size_t i = 0; i < sizeof(key) - 1; i++)
		key = key << 8 | p->key.b[i];
	return key;
}

void silence_follow(struct silence *s, struct netstate *want)
{
	struct wg_peer *wanted = want->of[OBJECT_WG_PEER].items;
	struct silence old = *s;
	size_t at = 0, n_new = 0;

	*s = (struct silence){.n = want->of[OBJECT_WG_PEER].n};
	if (s->n)
		s->peers = arena_array(&s->arena, struct silence_peer, s->n);
	for (size_t i = 0; i < s->n; i++) {
		const uint64_t key = key_of(&wanted[i]);
		const uint32_t endpoint = (uint32_t)hash_bytes(
			HASH_SEED + wanted[i].port, &wanted[i].endpoint, sizeof(struct ip));
		struct silence_peer *p = &s->peers[i];

		while (at < old.n && old.peers[at].key < key)
			at++;
		if (at < old.n && old.peers[at].key == key) {
			*p = old.peers[at++];
			p->due = p->endpoint == endpoint ? p->due : WG_NEED_ENDPOINT;
		} else if (old.n && n_new++ < WG_GREET_MAX) {
			wanted[i].greet = true; /* a node has a new key, also in a large cluster */
		}
		p->key = key;
		p->endpoint = endpoint;
	}
	arena_fini(&old.arena);
}

void silence_link_down(struct silence *s, enum dev dev)
{
	for (size_t i = 0; i < s->n && s->n <= WG_GREET_MAX; i++) {
		if (s->peers[i].key >> 56 == dev && s->peers[i].greeted)
			s->peers[i].due = MAX(s->peers[i].due, WG_NEED_HANDSHAKE);
	}
}

static void hear(struct silence_peer *p, const struct wg_peer *have, uint64_t now_ms)
{
	p->greeted = have->handshake_s != 0;
	if (p->heard_ms && p->rx_bytes == have->rx_bytes && p->tx_bytes <= have->tx_bytes)
		return;
	p->unanswered = p->unanswered && !have->rx_bytes; /* else it was only made anew */
	p->heard_ms = now_ms;
	p->rx_bytes = have->rx_bytes;
	p->tx_bytes = have->tx_bytes;
	p->asked_ms = 0;
}

/* Has the kernel sent something that needs an answer? Keepalives need none. Anything else ends in
 * requests for a handshake if it gets none. */
static bool has_asked(const struct silence_peer *p, const struct wg_peer *have, uint64_t quiet_ms)
{
	const uint64_t n_keepalives =
		1 + (have->keepalive_s ? quiet_ms / 1000 / have->keepalive_s : 0);

	return have->tx_bytes - p->tx_bytes >=
	       2ull * WG_REQUEST_BYTES + n_keepalives * KEEPALIVE_BYTES;
}

/* What would help? A peer that was made anew, and has not been heard since, needs nothing. */
static enum wg_need remedy(const struct silence_peer *p, const struct wg_peer *want,
			   const struct wg_peer *have, uint64_t quiet_ms)
{
	const bool has_memory = have->rx_bytes >= WG_REQUEST_BYTES;

	if (p->unanswered && (has_memory || !wg_peer_same_endpoint(want, have)))
		return WG_NEED_ALL;
	return has_memory && quiet_ms >= SILENCE_IDLE_MS ? WG_NEED_RESET : WG_NEED_NOTHING;
}

uint64_t silence_see(struct silence *s, struct netstate *want, const struct wg_peer *have,
		     uint64_t now_ms)
{
	const ptrdiff_t i = netstate_find(want, &(struct object){OBJECT_WG_PEER, {have}});
	struct silence_peer *p;
	struct wg_peer *wanted;
	uint64_t quiet_ms;

	if (i < 0)
		return UINT64_MAX;
	p = &s->peers[i];
	wanted = (struct wg_peer *)want->of[OBJECT_WG_PEER].items + i;
	wanted->was_heard = p->was_heard;
	hear(p, have, now_ms);
	quiet_ms = now_ms - p->heard_ms;
	if (!p->asked_ms && has_asked(p, have, quiet_ms))
		p->asked_ms = (uint32_t)MIN(quiet_ms + 1, (uint64_t)UINT32_MAX);
	p->unanswered |=
		p->asked_ms && quiet_ms + 1 >= (uint64_t)p->asked_ms + SILENCE_UNANSWERED_MS;
	wanted->need = remedy(p, wanted, have, quiet_ms);
	if (wanted->need != WG_NEED_NOTHING && s->n_resets++ >= SILENCE_RESETS_MAX) {
		wanted->need = WG_NEED_NOTHING;
		return now_ms + AGAIN_MS;
	}
	if (p->due == WG_NEED_ENDPOINT && wg_peer_same_endpoint(wanted, have))
		p->due = WG_NEED_NOTHING; /* its packets were faster than its lease */
	if (p->due != WG_NEED_NOTHING)
		wanted->need = wanted->need == WG_NEED_NOTHING ? p->due : WG_NEED_ALL;
	p->due = WG_NEED_NOTHING;
	if (wanted->need != WG_NEED_NOTHING)
		p->was_heard = wanted->need == WG_NEED_RESET;
	return p->asked_ms && !p->unanswered ? p->heard_ms + p->asked_ms + SILENCE_UNANSWERED_MS
					     : UINT64_MAX;
}

struct silence_count silence_count(const struct silence *s)
{
	struct silence_count c = {0};

	for (size_t i = 0; i < s->n; i++) {
		c.n_greeted += s->peers[i].greeted;
		if (s->peers[i].unanswered && !c.n_unanswered++)
			c.first = i;
	}
	return c;
}
