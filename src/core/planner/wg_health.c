/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/wg_health.h"

#include "base/hash.h"

#define KEEPALIVE_BYTES 32

#define AGAIN_MS   5000
#define IDLE_BYTES 8192 /* between two audits: keepalives, handshakes and our own probes */
#define QUIET_MS   10000
#define DOUBLINGS  4

struct wg_health_peer {
	uint64_t key; /* the link, and the first bytes of the public key: it sorts as they do */
	uint64_t heard_ms;	     /* when rx_bytes was first seen; 0 = never */
	uint32_t rx_bytes, tx_bytes; /* at that time */
	uint32_t asked_ms;	     /* after heard_ms: since when an answer is due; 0 = none is */
	uint32_t endpoint;	     /* a hash of the wanted one */
	uint32_t path_ms;	     /* when it has got its way; it wraps. 0 = not seen yet */
	enum wg_path path;
	uint8_t n_tries;  /* of the other ways, since it was last heard on a direct one */
	enum wg_need due; /* at the next dump */
	bool unanswered, greeted;
	bool was_heard; /* its endpoint may be learnt, although its counters are new */
};

static uint64_t peer_id(const struct wg_peer *p)
{
	uint64_t key = p->dev;

	for (size_t i = 0; i < sizeof(key) - 1; i++)
		key = key << 8 | p->key.b[i];
	return key;
}

void wg_health_follow(struct wg_health *s, struct netstate *want)
{
	struct wg_peer *wanted = want->of[OBJECT_WG_PEER].items;
	struct wg_health old = *s;
	size_t at = 0, n_new = 0;

	*s = (struct wg_health){.n = want->of[OBJECT_WG_PEER].n};
	if (s->n)
		s->peers = arena_array(&s->arena, struct wg_health_peer, s->n);
	for (size_t i = 0; i < s->n; i++) {
		const uint64_t key = peer_id(&wanted[i]);
		const uint32_t endpoint = (uint32_t)hash_bytes(
			HASH_SEED + wanted[i].port + ((uint64_t)wanted[i].house << 16),
			&wanted[i].endpoint, sizeof(struct ip));
		struct wg_health_peer *p = &s->peers[i];

		while (at < old.n && old.peers[at].key < key)
			at++;
		if (at < old.n && old.peers[at].key == key) {
			*p = old.peers[at++];
			if (p->endpoint != endpoint) {
				p->due = WG_NEED_ENDPOINT;
				p->path = p->path_ms = p->n_tries = 0;
			}
		} else if (old.n && n_new++ < WG_GREET_MAX) {
			wanted[i].greet = true; /* a node has a new key, also in a large cluster */
		}
		p->key = key;
		p->endpoint = endpoint;
		wanted[i].path = p->path;
	}
	arena_fini(&old.arena);
}

void wg_health_link_down(struct wg_health *s, enum dev dev)
{
	for (size_t i = 0; i < s->n && s->n <= WG_GREET_MAX; i++) {
		if (s->peers[i].key >> 56 == dev && s->peers[i].greeted)
			s->peers[i].due = MAX(s->peers[i].due, WG_NEED_HANDSHAKE);
	}
}

static void hear(struct wg_health_peer *p, const struct wg_peer *have, uint64_t now_ms)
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
static bool has_asked(const struct wg_health_peer *p, const struct wg_peer *have, uint64_t quiet_ms)
{
	const uint64_t n_keepalives =
		1 + (have->keepalive_s ? quiet_ms / 1000 / have->keepalive_s : 0);

	return have->tx_bytes - p->tx_bytes >=
	       2ull * WG_REQUEST_BYTES + n_keepalives * KEEPALIVE_BYTES;
}

/* What would help? A peer that was made anew, and has not been heard since, needs nothing. */
static enum wg_need remedy(const struct wg_health_peer *p, const struct wg_peer *want,
			   const struct wg_peer *have, uint64_t quiet_ms)
{
	const bool has_memory = have->rx_bytes >= WG_REQUEST_BYTES;

	if (p->unanswered && (has_memory || !wg_peer_same_endpoint(want, have)))
		return WG_NEED_ALL;
	return has_memory && quiet_ms >= WG_HEALTH_IDLE_MS ? WG_NEED_RESET : WG_NEED_NOTHING;
}

/* ---- ways ---- */

/* A peer that does not answer stays on this way, and the kernel goes on asking there. */
static bool is_resting(const struct wg_health_peer *p, const struct wg_peer *want)
{
	return p->path == (want->relay ? WG_PATH_RELAY : WG_PATH_HOUSE);
}

static void next_path(struct wg_health_peer *p, const struct wg_peer *want)
{
	if (!wg_peer_has_path(want, p->path)) /* so it has had the published one */
		p->path = WG_PATH_PUBLISHED;
	do
		p->path = (p->path + 1) % WG_PATH__COUNT;
	while (!wg_peer_has_path(want, p->path));
}

/* A peer may not know this node yet when its first request comes. So the first way lasts until
 * the kernel has asked again. A pair that goes to the relay too early stays there while it is
 * busy. */
static uint32_t patience_ms(const struct wg_health_peer *p)
{
	return !p->path && !p->n_tries ? WG_HEALTH_FIRST_PATH_MS : WG_HEALTH_PATH_MS;
}

/* Call it before hear(). */
static bool is_idle(const struct wg_health_peer *p, const struct wg_peer *have, uint64_t now_ms)
{
	return p->heard_ms && now_ms - p->heard_ms >= QUIET_MS &&
	       have->rx_bytes - p->rx_bytes + have->tx_bytes - p->tx_bytes < IDLE_BYTES;
}

/* Returns whether the peer must be made anew, with p->way. */
static bool choose_path(struct wg_health_peer *p, const struct wg_peer *want,
			const struct wg_peer *have, uint64_t now_ms)
{
	const uint32_t age_ms = (uint32_t)now_ms - p->path_ms;
	const bool relayed = want->relay && wg_peer_is_relay_address(&have->endpoint);

	if (have->rx_bytes && !relayed) {
		p->path = p->n_tries =
			0; /* if it falls silent, the ways are tried from the first */
		return false;
	}
	if (p->due == WG_NEED_ENDPOINT) /* its lease has changed, so it begins anew */
		return true;
	if (have->rx_bytes)
		p->path = WG_PATH_RELAY;
	if (age_ms < (is_resting(p, want) ? WG_HEALTH_REST_MS << p->n_tries : patience_ms(p)))
		return false;
	if (have->rx_bytes ? !is_idle(p, have, now_ms) : !want->keepalive_s && !have->tx_bytes)
		return false;
	p->n_tries += is_resting(p, want) && p->n_tries < DOUBLINGS;
	next_path(p, want);
	return true;
}

/* ---- a dump ---- */

uint64_t wg_health_see(struct wg_health *s, struct netstate *want, const struct wg_peer *have,
		       uint64_t now_ms)
{
	const ptrdiff_t i = netstate_find(want, &(struct object){OBJECT_WG_PEER, {have}});
	struct wg_health_peer *p;
	struct wg_peer *wanted;
	uint64_t quiet_ms;
	uint32_t age_ms;
	bool has_paths, moves;

	if (i < 0)
		return UINT64_MAX;
	p = &s->peers[i];
	wanted = (struct wg_peer *)want->of[OBJECT_WG_PEER].items + i;
	wanted->was_heard = p->was_heard;
	p->path_ms = p->path_ms ? p->path_ms : (uint32_t)now_ms;
	has_paths = wanted->house || wanted->relay;
	moves = has_paths && s->n_resets < WG_HEALTH_RESETS_MAX &&
		choose_path(p, wanted, have, now_ms);
	wanted->path = p->path;
	wanted->seeks_direct = moves && have->rx_bytes;
	hear(p, have, now_ms);
	quiet_ms = now_ms - p->heard_ms;
	if (!p->asked_ms && has_asked(p, have, quiet_ms))
		p->asked_ms = (uint32_t)MIN(quiet_ms + 1, (uint64_t)UINT32_MAX);
	p->unanswered |=
		p->asked_ms && quiet_ms + 1 >= (uint64_t)p->asked_ms + WG_HEALTH_UNANSWERED_MS;
	wanted->need = moves ? WG_NEED_ALL : remedy(p, wanted, have, quiet_ms);
	if (wanted->need != WG_NEED_NOTHING && s->n_resets++ >= WG_HEALTH_RESETS_MAX) {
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
	if (wanted->need == WG_NEED_ALL)
		p->path_ms = (uint32_t)now_ms;
	age_ms = (uint32_t)now_ms - p->path_ms;
	if (has_paths && !have->rx_bytes && !is_resting(p, wanted) && age_ms < patience_ms(p))
		return now_ms + patience_ms(p) - age_ms;
	return p->asked_ms && !p->unanswered ? p->heard_ms + p->asked_ms + WG_HEALTH_UNANSWERED_MS
					     : UINT64_MAX;
}

struct wg_health_count wg_health_count(const struct wg_health *s)
{
	struct wg_health_count c = {0};

	for (size_t i = 0; i < s->n; i++) {
		c.n_greeted += s->peers[i].greeted;
		if (s->peers[i].unanswered && !c.n_unanswered++)
			c.first = i;
	}
	return c;
}

bool wg_health_has_no_path(const struct wg_health *s, const struct netstate *want,
			   const struct cidr *subnet)
{
	for (size_t i = 0; i < s->n; i++) {
		const struct wg_peer *p = netstate_at(want, OBJECT_WG_PEER, i).wg_peer;

		if (cidr_eq(&p->allowed[!ip_is_v4(&subnet->ip)], subnet))
			return s->peers[i].unanswered && !s->peers[i].greeted;
	}
	return false;
}
