/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_WG_HEALTH_H
#define CORE_PLANNER_WG_HEALTH_H
/* Finds WireGuard peers that need an action although their settings are correct. It compares their
 * counters from one dump to the next.
 *
 *	its lease has another address	it gets that endpoint, and a handshake
 *	the link was down		a handshake: the peer does not know that its session is gone
 *	it does not answer		it is recreated, and gets the endpoint and a handshake
 *	it is idle			it is recreated, once
 *	it is new, and does not answer	it is recreated with its next path (model/wg_peer.h)
 *	it is relayed, and idle		it is recreated with its first path, now and then
 *
 * The kernel stores the timestamp of a peer's last handshake request, and ignores requests with
 * earlier ones. So a node whose clock went back is ignored, and seems idle. Recreating the peer
 * clears the timestamp.
 */

#include "model/netstate.h"

#define WG_HEALTH_UNANSWERED_MS 20000  /* the kernel itself starts a handshake after 15 s */
#define WG_HEALTH_IDLE_MS	180000 /* no session is left then, so no packet is lost */
#define WG_HEALTH_PATH_MS	3000u /* to wait for a handshake, which a new peer starts at once */
#define WG_HEALTH_FIRST_PATH_MS 6000u /* the kernel repeats the request after 5 s */
#define WG_HEALTH_REST_MS	60000u /* until other paths are retried; doubles up to 16 min */
#define WG_HEALTH_RESETS_MAX	64     /* for each dump: removing a peer takes milliseconds */

struct wg_health_peer;

struct wg_health {
	struct arena arena;
	struct wg_health_peer *peers; /* one for each wanted peer, in that order */
	size_t n;
	size_t n_resets; /* in this dump */
};

/* Updates the list of peers. Call it for each new wanted state. */
void wg_health_follow(struct wg_health *s, struct netstate *want);
void wg_health_link_down(struct wg_health *s, enum dev dev);
/* Sets `need` of the wanted peer that matches `have`. Returns the time at which to dump the peers
 * again; UINT64_MAX = at the next resync. Set n_resets to 0 before each dump. */
uint64_t wg_health_see(struct wg_health *s, struct netstate *want, const struct wg_peer *have,
		       uint64_t now_ms);

struct wg_health_count {
	size_t n_greeted;    /* peers that have had a handshake */
	size_t n_unanswered; /* peers that have not answered our packets, and are still silent */
	size_t first;	     /* the index of the first such peer in the wanted state */
};

struct wg_health_count wg_health_count(const struct wg_health *s);
/* Returns whether the peer with this subnet does not answer, and has never had a handshake. */
bool wg_health_has_no_path(const struct wg_health *s, const struct netstate *want,
			   const struct cidr *subnet);

#endif
