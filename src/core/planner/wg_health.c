/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/wg_health.h"

#include "base/hash.h"

#define KEEPALIVE_BYTES 32

#define AGAIN_MS   5000
/* A peer with less traffic than this between two resyncs counts as idle. Keepalives, handshakes and
 * our own probes stay below it. */
#define IDLE_BYTES 8192
#define QUIET_MS   10000
#define DOUBLINGS  4

struct wg_health_peer {
	/* The link and the first bytes of the public key. This value sorts in the same order as the
	 * wanted peers. */
	uint64_t key;
	uint64_t heard_ms;	     /* when the value in `rx_bytes` was first seen; 0 = never */
	uint32_t rx_bytes, tx_bytes; /* the peer's counters at `heard_ms` */
	/* How long after `heard_ms` we sent something that needs an answer. 0 = no answer is
	 * due. */
	uint32_t asked_ms;
	uint32_t endpoint; /* a hash of the wanted endpoint */
	/* When the peer got its current path. The value wraps around. 0 = no dump has shown the
	 * peer yet. */
	uint32_t path_ms;
	enum wg_path path;
	/* How often the other paths were retried since the peer last answered on a direct path. */
	uint8_t n_tries;
	enum wg_need due; /* the action to take at the next dump */
	bool unanswered, greeted;
	/* The peer has answered before its counters were reset, so the kernel may have learned its
	 * endpoint. */
	bool was_heard;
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
			/* A peer that appears later, as after a key change, gets a handshake even
			 * in a large cluster. */
			wanted[i].greet = true;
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
	p->unanswered = p->unanswered && !have->rx_bytes; /* a reset counter is no answer */
	p->heard_ms = now_ms;
	p->rx_bytes = have->rx_bytes;
	p->tx_bytes = have->tx_bytes;
	p->asked_ms = 0;
}

/* Returns whether the kernel has sent the peer something that needs an answer. Keepalives need no
 * answer. Any other unanswered packet leads to handshake requests, which increase tx_bytes. */
static bool has_asked(const struct wg_health_peer *p, const struct wg_peer *have, uint64_t quiet_ms)
{
	const uint64_t n_keepalives =
		1 + (have->keepalive_s ? quiet_ms / 1000 / have->keepalive_s : 0);

	return have->tx_bytes - p->tx_bytes >=
	       2ull * WG_REQUEST_BYTES + n_keepalives * KEEPALIVE_BYTES;
}

/* Returns the action that the peer needs. A peer that has sent nothing since it was recreated needs
 * no action. */
static enum wg_need remedy(const struct wg_health_peer *p, const struct wg_peer *want,
			   const struct wg_peer *have, uint64_t quiet_ms)
{
	const bool has_memory = have->rx_bytes >= WG_REQUEST_BYTES;

	if (p->unanswered && (has_memory || !wg_peer_same_endpoint(want, have)))
		return WG_NEED_ALL;
	return has_memory && quiet_ms >= WG_HEALTH_IDLE_MS ? WG_NEED_RESET : WG_NEED_NOTHING;
}

/* ---- paths ---- */

/* Returns whether the peer is on its last path, where it stays if no path works. The kernel keeps
 * sending handshake requests on that path. */
static bool is_resting(const struct wg_health_peer *p, const struct wg_peer *want)
{
	return p->path == (want->relay ? WG_PATH_RELAY : WG_PATH_HOUSE);
}

static void next_path(struct wg_health_peer *p, const struct wg_peer *want)
{
	if (!wg_peer_has_path(want, p->path)) /* the published endpoint was used instead */
		p->path = WG_PATH_PUBLISHED;
	do
		p->path = (p->path + 1) % WG_PATH__COUNT;
	while (!wg_peer_has_path(want, p->path));
}

/* Returns how long to wait for an answer on the current path. On the first path, the wait lasts
 * until the kernel has repeated its handshake request, because the peer may not know this node when
 * the first request arrives. Switching to the relay too early is costly: two nodes stay there while
 * they have traffic. */
static uint32_t patience_ms(const struct wg_health_peer *p)
{
	return !p->path && !p->n_tries ? WG_HEALTH_FIRST_PATH_MS : WG_HEALTH_PATH_MS;
}

/* Returns whether the peer has had almost no traffic for QUIET_MS or more. Call it before
 * hear(). */
static bool is_idle(const struct wg_health_peer *p, const struct wg_peer *have, uint64_t now_ms)
{
	return p->heard_ms && now_ms - p->heard_ms >= QUIET_MS &&
	       have->rx_bytes - p->rx_bytes + have->tx_bytes - p->tx_bytes < IDLE_BYTES;
}

/* Chooses the peer's path, and stores it in p->path. Returns whether the peer must be recreated to
 * use that path. */
static bool choose_path(struct wg_health_peer *p, const struct wg_peer *want,
			const struct wg_peer *have, uint64_t now_ms)
{
	const uint32_t age_ms = (uint32_t)now_ms - p->path_ms;
	const bool relayed = want->relay && wg_peer_is_relay_address(&have->endpoint);

	if (have->rx_bytes && !relayed) {
		p->path = p->n_tries = 0; /* if the peer falls silent, try the first path again */
		return false;
	}
	if (p->due == WG_NEED_ENDPOINT) /* the peer's lease has changed, so start again */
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
		p->due = WG_NEED_NOTHING; /* the kernel has learned the new endpoint already */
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
