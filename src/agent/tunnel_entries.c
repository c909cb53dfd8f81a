/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/tunnel_entries.h"

#include <errno.h>
#include <inttypes.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "core/planner/questions.h"
#include "os/kernel/conntrack.h"

#define CLEAN_PEERS  16 /* a check ends after this many unaffected peers in a row */
#define SAMPLE_PORTS 4
#define NEWS_MS	     (10 * 60 * 1000) /* how long the status reports deleted entries */
/* The wait after an error, such as on a kernel without ctnetlink. */
#define RETRY_MS     (60 * 60 * 1000)

struct tunnel_entries {
	struct loop *loop;
	const struct planner *planner;
	struct loop_watch *timer;
	uint64_t interval_ms, due_ms;
	/* Each desired FDB entry counts as one peer. */
	size_t n_checks, next_peer, n_peers_left;
	uint64_t n_deleted, deleted_ms;
};

static bool is_altered(const struct nl_ct *ct)
{
	const struct connection *c = &ct->connection;
	const bool has_dnat = !ip_eq(&c->to, &c->answers) || c->to_port != c->answers_port;

	return ct->mark || has_dnat || !ip_eq(&ct->from, &ct->leaves_from);
}

/* Deletes the unanswered conntrack entries for one source port that have NAT or a mark, in both
 * directions. Returns their number, or -errno. */
static int clear_port(struct nlsock *s, const struct link_vxlan *link, const struct ip *peer,
		      size_t port_index)
{
	int n = 0;

	for (int sent = 0; sent < 2; sent++) {
		struct nl_ct ct = {
			.connection = {.proto = IPPROTO_UDP,
				       .to = sent ? *peer : link->local,
				       .to_port = link->port},
			.from = sent ? link->local : *peer,
			.from_port = (uint16_t)(link->source_ports.first + port_index),
		};
		const int r = conntrack_complete(s, &ct);

		if (r < 0 && r != -ENOENT)
			return r;
		if (r == 0 && !ct.answered && is_altered(&ct))
			n += conntrack_delete(s, &ct) == 0;
	}
	return n;
}

/* Checks a few source ports of a peer. If an entry has NAT or a mark, checks all ports. Returns the
 * number of deleted entries, or -errno. */
static int clear_peer(const struct tunnel_entries *t, struct nlsock *s, const struct fdb *peer)
{
	const struct link_vxlan *link = planner_vxlan(t->planner, peer->dev);
	const size_t n_ports = link->source_ports.n;
	int n = 0;

	for (size_t i = 0; i < n_ports && (i < SAMPLE_PORTS || n); i++) {
		const int r =
			clear_port(s, link, &peer->dst, (t->n_checks * SAMPLE_PORTS + i) % n_ports);

		if (r < 0)
			return r;
		n += r;
	}
	return n;
}

/* Checks the next peers, and stops after the first peer whose entries have NAT or a mark. Returns
 * the number of deleted entries, or -errno. */
static int clear_next_peers(struct tunnel_entries *t, struct nlsock *s)
{
	const struct netstate *want = planner_want(t->planner);
	const size_t n_peers = want->of[OBJECT_FDB].n;
	int r = 0;

	for (size_t i = 0; r == 0 && i < CLEAN_PEERS && t->n_peers_left && n_peers; i++) {
		t->n_peers_left--;
		r = clear_peer(t, s, netstate_at(want, OBJECT_FDB, t->next_peer++ % n_peers).fdb);
	}
	return r;
}

static void check(void *arg)
{
	struct tunnel_entries *t = arg;
	uint8_t rx[NLSOCK_RX_BYTES];
	struct nlsock s = NLSOCK_CLOSED;
	int r = nlsock_open(&s, NETLINK_NETFILTER, rx, NULL);

	if (r == 0)
		r = clear_next_peers(t, &s);
	nlsock_close(&s);
	if (r < 0) {
		log_warn("tunnel_entries.unread", "why=\"conntrack: %s\"", strerror(-r));
		t->due_ms = loop_now_ms(t->loop) + RETRY_MS;
	} else if (r > 0) {
		t->n_deleted += (uint64_t)r;
		t->deleted_ms = loop_now_ms(t->loop);
		loop_timer_at(t->timer, 0);
	}
}

void tunnel_entries_follow(struct tunnel_entries *t)
{
	const uint64_t now_ms = loop_now_ms(t->loop);

	if (now_ms < t->due_ms)
		return;
	t->due_ms = now_ms + t->interval_ms;
	t->n_checks++;
	t->n_peers_left = planner_want(t->planner)->of[OBJECT_FDB].n;
	if (t->n_peers_left)
		check(t);
}

void tunnel_entries_conditions(const struct tunnel_entries *t, struct conditions *ret)
{
	const uint64_t age_ms = loop_now_ms(t->loop) - t->deleted_ms;

	if (!t->n_deleted || age_ms > NEWS_MS)
		return;
	conditions_add(ret, FAULT_VXLAN_ENTRIES_ALTERED,
		       "Firewall rules apply NAT or a connection mark to VXLAN packets, whose "
		       "conntrack entries all pod flows share. Loden has deleted %" PRIu64
		       " such entries, the last ones %" PRIu64 " s ago",
		       t->n_deleted, age_ms / 1000);
}

struct tunnel_entries *tunnel_entries_new(struct loop *loop, const struct planner *planner,
					  uint64_t resync_ms)
{
	struct tunnel_entries *t = MUST(calloc(1, sizeof(*t)));

	/* The interval is shorter than resync_ms, because resyncs come up to a fifth early. */
	*t = (struct tunnel_entries){loop, planner, .interval_ms = resync_ms * 3 / 4};
	t->due_ms = loop_now_ms(loop) + t->interval_ms;
	t->timer = loop_timer(loop, check, t);
	return t;
}

void tunnel_entries_free(struct tunnel_entries *t)
{
	if (t)
		loop_watch_free(t->timer);
	free(t);
}
