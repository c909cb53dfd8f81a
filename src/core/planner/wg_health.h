/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_PLANNER_WG_HEALTH_H
#define CORE_PLANNER_WG_HEALTH_H
/* What WireGuard peers need although their values are right. Their counters show it, from one dump
 * to the next.
 *
 *	its lease has another address	it gets that endpoint, and a handshake
 *	the link was down		a handshake: the peer does not know that its session is gone
 *	it does not answer		it is made anew, and gets both
 *	it is idle			it is made anew, once
 *	it is new, and does not answer	it is made anew with its next way (model/wg_peer.h)
 *	it is relayed, and idle		it is made anew with its first way, now and then
 *
 * The kernel remembers the time in a peer's last request for a handshake, and ignores earlier ones.
 * So a node whose clock went back is not heard, and looks idle. A new peer has no such memory.
 */

#include "model/netstate.h"

#define WG_HEALTH_UNANSWERED_MS 20000  /* the kernel asks for a handshake by itself after 15 s */
#define WG_HEALTH_IDLE_MS	180000 /* no session is left then, so no packet is lost */
#define WG_HEALTH_PATH_MS	3000u  /* for a handshake; a new peer asks for one at once */
#define WG_HEALTH_FIRST_PATH_MS 6000u  /* the kernel asks again after 5 s */
#define WG_HEALTH_REST_MS	60000u /* until other paths are retried; doubles up to 16 min */
#define WG_HEALTH_RESETS_MAX	64     /* for each dump: removing a peer takes milliseconds */

struct wg_health_peer;

struct wg_health {
	struct arena arena;
	struct wg_health_peer *peers; /* one for each wanted peer, in that order */
	size_t n;
	size_t n_resets; /* in this dump */
};

/* Call it for each new wanted state. */
void wg_health_follow(struct wg_health *s, struct netstate *want);
void wg_health_link_down(struct wg_health *s, enum dev dev);
/* Sets `need` of the wanted peer. Returns when to look again; UINT64_MAX = at the next audit. Set
 * n_resets to 0 before each dump. */
uint64_t wg_health_see(struct wg_health *s, struct netstate *want, const struct wg_peer *have,
		       uint64_t now_ms);

struct wg_health_count {
	size_t n_greeted;    /* peers that have had a handshake */
	size_t n_unanswered; /* packets to them got no answer, and none has come since */
	size_t first;	     /* of these: its index in the wanted state */
};

struct wg_health_count wg_health_count(const struct wg_health *s);
/* Has the peer with this subnet been asked in vain, and never made a handshake? */
bool wg_health_has_no_path(const struct wg_health *s, const struct netstate *want,
			   const struct cidr *subnet);

#endif
