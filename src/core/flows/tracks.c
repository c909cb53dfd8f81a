/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/tracks.h"

#include <netinet/in.h>
#include <string.h>

#include "backend/node_of.h"
#include "core/flows/timeline.h"
#include "core/want/flows.h"
#include "model/firewall/own_traffic.h"

/* The tolerance when times are compared. They are rounded, and reading the kernel's sets takes
 * time. */
#define SLACK_S	    2
/* How long a track waits before it enters the ledger. A new pod's address may appear in its status
 * only after its first connection. */
#define SETTLE_S    3
/* How long a track waits for the workload of a pod. After that, the pod is recorded by its
 * address. */
#define NAME_WAIT_S 60
#define SWEEP_S	    60
#define MIN_BYTES   (1 << 20)
#define TRACK_BYTES (sizeof(struct track) + 32) /* including its share of the index */

/* The key of a track. The struct has no padding, so it can be hashed as bytes. */
struct track_key {
	struct ip from, to;
	uint16_t port;
	uint8_t protocol;
	/* Policies have dropped the packets. The kernel's sets never count such connections. */
	bool is_dropped;
};

struct track {
	struct track_key key;
	/* The counter of the kernel's set element, as last read. It may wrap around. */
	uint32_t counter;
	uint32_t n_new; /* connections that are not in the ledger yet */
	/* The times of the first and last of the n_new connections. last_s is kept after a
	 * commit. */
	uint32_t first_s, last_s;
	uint32_t denied_s;  /* when audit mode last reported a denial; 0 = never */
	uint16_t from_port; /* the source port of the last dropped packet */
	bool answered;
	bool is_listed; /* the kernel's set has an element for this track in this round */
	/* Conntrack shows an open connection for this track, and the ledger does not reflect that
	 * yet. */
	bool is_open;
	/* The kernel's sets may never have counted the open connection. */
	bool is_unseen;
};

/* ---- addresses ---- */

/* Classifies an address. Nodes send from the first two addresses of their subnets. */
static enum flow_end_kind kind_of(const struct tracks_round *r, const struct ip *ip)
{
	const bool v6 = !ip_is_v4(ip);
	struct cidr subnet;
	struct ip gateway;

	if (!cidr_is_set(&r->subnet[v6]) || !cidr_contains(&r->network[v6], ip))
		return FLOW_END_OUTSIDE;
	subnet = cidr_masked(&(struct cidr){*ip, r->subnet[v6].len});
	gateway = node_of_gateway(&subnet, false);
	return ip_eq(ip, &subnet.ip) || ip_eq(ip, &gateway) ? FLOW_END_NODE : FLOW_END_POD;
}

static bool is_local_pod(const struct tracks_round *r, const struct ip *ip)
{
	return kind_of(r, ip) == FLOW_END_POD && cidr_contains(&r->subnet[!ip_is_v4(ip)], ip);
}

static enum flow_side side_of(const struct tracks_round *r, const struct track_key *k)
{
	if (kind_of(r, &k->from) == FLOW_END_POD && !is_local_pod(r, &k->from))
		return FLOW_SIDE_SERVER;
	if (kind_of(r, &k->to) == FLOW_END_POD && !is_local_pod(r, &k->to))
		return FLOW_SIDE_CLIENT;
	return FLOW_SIDE_ONLY;
}

static uint32_t wall_of(const struct tracks_round *r, uint32_t at_s)
{
	return r->wall_s - r->now_s + at_s;
}

/* ---- collecting ---- */

static struct track_key track_key_of(const struct netpol_flow *f, bool is_dropped)
{
	const uint16_t port = netpol_protocol_name(f->protocol) ? f->port : 0;

	return (struct track_key){
		.from = f->from,
		.to = f->to,
		.port = port,
		.protocol = f->protocol,
		.is_dropped = is_dropped,
	};
}

/* Finds or adds a track. Returns NULL if no local pod is involved, or if there is no room. */
static struct track *get(struct tracks *t, const struct netpol_flow *f, bool is_dropped)
{
	const struct track_key key = track_key_of(f, is_dropped);

	if (!is_local_pod(&t->round, &f->from) && !is_local_pod(&t->round, &f->to))
		return NULL;
	if (t->all.n >= (t->most_tracks ?: LIMIT_TRACKS) && !map_find(&t->all, &key)) {
		t->has_missed = true;
		return NULL;
	}
	return MAP_GET(&t->all, struct track, &key);
}

static bool is_pending(const struct track *track)
{
	return track->n_new || track->is_open;
}

static void add_connections(struct track *track, uint32_t n, uint32_t at_s)
{
	if (!is_pending(track))
		track->first_s = at_s;
	track->n_new += n;
	track->last_s = MAX(at_s, track->last_s);
}

bool tracks_limit(struct tracks *t, struct ledger *l, size_t spare_bytes)
{
	const size_t bytes = MAX(spare_bytes / 2, (size_t)MIN_BYTES);
	const size_t n = t->all.n;
	size_t entry_bytes;

	t->most_tracks = MIN(bytes / 4 / TRACK_BYTES, (size_t)LIMIT_TRACKS);
	while (t->all.n > t->most_tracks)
		map_remove(&t->all, map_at(&t->all, t->all.n - 1));
	t->has_missed |= t->all.n < n;
	entry_bytes = MIN(bytes / 4, (size_t)LIMIT_FLOW_ENTRIES * LEDGER_ENTRY_BYTES);
	return ledger_limit(l, bytes - t->most_tracks * TRACK_BYTES - entry_bytes, entry_bytes) ||
	       t->all.n < n;
}

void tracks_begin(struct tracks *t, struct ledger *l, const struct tracks_round *round)
{
	const uint32_t elapsed_s = t->last_round_s ? round->now_s - t->last_round_s : 0;
	struct track *track;

	t->round = *round;
	t->round.wall_s = timeline_follow(l, round->wall_s, elapsed_s);
	for (size_t at = MAP_END; (track = map_previous(&t->all, &at));)
		track->is_listed = false;
}

void tracks_count(struct tracks *t, const struct ledger *l, const struct netpol_flow *flow,
		  uint64_t counter, uint32_t idle_s)
{
	const uint32_t last_s = t->round.now_s - MIN(idle_s, t->round.now_s - 1);
	struct track *track = get(t, flow, false);
	uint32_t n_new = (uint32_t)counter;

	if (!track)
		return;
	if (!t->last_round_s && l->to_s)
		/* Count at most one connection, because the previous agent counted the earlier
		 * ones. */
		n_new = wall_of(&t->round, last_s) >= l->to_s;
	else if ((uint32_t)counter > track->counter)
		n_new -= track->counter;
	else if (last_s <= track->last_s + SLACK_S)
		/* No new connection. A later time would mean that the element has expired and been
		 * recreated. */
		n_new = 0;
	add_connections(track, n_new, last_s);
	track->counter = (uint32_t)counter;
	track->is_listed = true;
}

/* Returns whether the track's set element has disappeared before its timeout. That means that the
 * nftables table was deleted. */
static bool has_vanished(const struct tracks *t, const struct track *track)
{
	return track->counter && !track->is_listed &&
	       track->last_s + FLOWS_TIMEOUT_S > t->round.now_s + 2 * SLACK_S;
}

bool tracks_end_count(struct tracks *t, struct ledger *l, uint64_t n_missed)
{
	const struct tracks_round *r = &t->round;
	const uint32_t since_s = l->to_s;
	bool was_away = since_s && r->wall_s > (uint64_t)since_s + FLOWS_TIMEOUT_S;
	bool lacks_answers = false;
	struct track *track;

	for (size_t at = MAP_END; (track = map_previous(&t->all, &at));) {
		was_away |= has_vanished(t, track);
		track->counter = track->is_listed ? track->counter : 0;
		lacks_answers |= track->n_new && !track->answered && !track->key.is_dropped;
		lacks_answers |= track->denied_s && !track->is_listed && !track->answered;
	}
	if (was_away)
		ledger_add_gap(l, FLOW_GAP_NOT_RUNNING, since_s, r->wall_s);
	t->has_missed |= t->last_round_s && n_missed && n_missed != t->n_missed;
	t->n_missed = n_missed;
	t->takes_all = !t->last_round_s || was_away || t->has_missed;
	return lacks_answers || t->takes_all || r->now_s >= t->swept_s + SWEEP_S;
}

void tracks_see(struct tracks *t, const struct netpol_flow *flow, bool is_open)
{
	const struct track_key key = track_key_of(flow, false);
	const bool refreshes = is_open && t->round.now_s >= t->swept_s + SWEEP_S;
	struct track *track = map_find(&t->all, &key);

	if (!track && (t->takes_all || refreshes))
		track = get(t, flow, false);
	if (!track)
		return;
	track->answered = true;
	if (track->is_listed && !refreshes)
		return;
	if (!is_pending(track))
		track->first_s = t->round.now_s;
	track->is_open = true;
	/* A connection that is missing from the kernel's sets counts only if the sets may be
	 * incomplete, or if audit mode has reported it. Otherwise it may be the stale conntrack
	 * entry of an earlier pod with this address. */
	track->is_unseen |= !track->is_listed && (t->takes_all || track->denied_s);
}

void tracks_deny(struct tracks *t, const struct netpol_packet *packet, bool enforced,
		 uint32_t now_s)
{
	struct track *track = get(t, &packet->flow, enforced);

	if (track && !enforced) {
		track->denied_s = now_s;
	} else if (track) {
		const bool is_retransmitted =
			track->last_s && track->from_port == packet->from_port;

		add_connections(track, !is_retransmitted, now_s);
		track->from_port = packet->from_port;
	}
}

/* ---- committing ---- */

/* Fills in one end of `key`. Returns false if that end is a pod without a known workload. */
static bool name_end(const struct tracks *t, const struct ledger *l, const struct track *track,
		     bool is_source, struct flow_key *key)
{
	const struct ip *ip = is_source ? &track->key.from : &track->key.to;
	enum flow_end_kind *kind = is_source ? &key->from_kind : &key->to_kind;
	union flow_id *id = is_source ? &key->from : &key->to;

	*kind = kind_of(&t->round, ip);
	id->workload = *kind == FLOW_END_POD ? workloads_at(&l->workloads, ip, track->first_s) : 0;
	if (id->workload)
		*kind = FLOW_END_WORKLOAD;
	else
		id->ip = *ip;
	return *kind != FLOW_END_POD;
}

/* Returns the verdict of the track's last connection. Audit mode reports each denied one. */
static enum flow_verdict verdict_of(const struct track *track)
{
	if (track->key.is_dropped)
		return FLOW_DROPPED;
	return track->denied_s && track->denied_s + SLACK_S >= track->last_s ? FLOW_WOULD_DROP
									     : FLOW_ALLOWED;
}

/* Undoes name_end() for one end of `key`, and raises *since_s to the creation of its Pod. Returns
 * false if that end is no workload. */
static bool unname_end(const struct ledger *l, const struct track *track, bool is_source,
		       struct flow_key *key, uint32_t *since_s)
{
	const struct ip *ip = is_source ? &track->key.from : &track->key.to;
	enum flow_end_kind *kind = is_source ? &key->from_kind : &key->to_kind;

	if (*kind != FLOW_END_WORKLOAD)
		return false;
	*kind = FLOW_END_POD;
	(is_source ? &key->from : &key->to)->ip = *ip;
	*since_s = MAX(*since_s, workloads_created_s(&l->workloads, ip));
	return true;
}

/* Moves this open connection's entries from addresses to the workloads in `named`. Such entries
 * exist if its Pods were not known in time. An entry that is older than the Pod is not moved,
 * because it belongs to an earlier pod. */
static void name_late(struct ledger *l, const struct track *track, struct flow_key named)
{
	enum {
		SOURCE = 1,
		TARGET = 2
	};

	for (unsigned ends = SOURCE; ends <= (SOURCE | TARGET); ends++) {
		struct flow_key key = named;
		uint32_t since_s = SLACK_S;

		if ((ends & SOURCE) && !unname_end(l, track, true, &key, &since_s))
			continue;
		if ((ends & TARGET) && !unname_end(l, track, false, &key, &since_s))
			continue;
		for (key.verdict = FLOW_ALLOWED; key.verdict < FLOW_DROPPED; key.verdict++) {
			named.verdict = key.verdict;
			ledger_move(l, &key, &named, since_s - SLACK_S);
		}
	}
}

/* Adds the connections of `e` to the ledger. If there are no new ones, only refreshes the last-seen
 * time of the ledger's entry for the open connection. */
static void record(struct ledger *l, const struct track *track, struct flow_entry *e)
{
	if (track->is_open)
		name_late(l, track, e->key);
	if (!e->count && (ledger_refresh(l, &e->key, e->last_s) || !track->is_unseen))
		return;
	e->count = e->count ?: 1;
	ledger_add(l, e);
}

/* Returns whether the connection was denied because its destination pod has ended. No selector
 * matches such an address, so the denial says nothing about the pair of workloads. */
static bool is_denied_for_lack_of_pod(const struct ledger *l, const struct track *track)
{
	return verdict_of(track) != FLOW_ALLOWED && !track->answered &&
	       workloads_is_gone(&l->workloads, &track->key.to, track->first_s);
}

/* Returns whether a host has connected to a pod of `kubectl loden test`. The NodePort checks of
 * that command look like this, because they lose their conntrack label at the node that has the
 * port. */
static bool is_node_port_check(const struct ledger *l, const struct flow_key *k)
{
	const struct known_workload *to = map_find(&l->workloads.by_id, &k->to.workload);
	const bool is_from_host = k->from_kind == FLOW_END_NODE || k->from_kind == FLOW_END_OUTSIDE;

	return is_from_host && k->to_kind == FLOW_END_WORKLOAD &&
	       own_traffic_is_namespace(to->workload->namespace);
}

static void commit(const struct tracks *t, struct ledger *l, struct track *track, bool may_wait)
{
	const struct tracks_round *r = &t->round;
	struct flow_entry e;
	bool has_names;

	if (may_wait && r->now_s < track->first_s + SETTLE_S)
		return;
	if (is_denied_for_lack_of_pod(l, track)) {
		track->n_new = 0;
		return;
	}
	memset(&e, 0, sizeof(e));
	has_names = name_end(t, l, track, true, &e.key);
	has_names &= name_end(t, l, track, false, &e.key);
	if (may_wait && !has_names && r->now_s < track->first_s + NAME_WAIT_S)
		return;
	e.key.protocol = track->key.protocol;
	e.key.port = track->key.port;
	e.key.verdict = verdict_of(track);
	e.key.side = side_of(r, &track->key);
	e.count = track->n_new;
	e.answered = track->answered;
	e.first_s = wall_of(r, track->first_s);
	e.last_s = wall_of(r, track->is_open ? r->now_s : track->last_s);
	if (!is_node_port_check(l, &e.key))
		record(l, track, &e);
	track->n_new = 0;
	track->is_open = track->is_unseen = false;
}

static bool is_obsolete(const struct track *track, uint32_t now_s)
{
	return !is_pending(track) && !track->is_listed &&
	       MAX(track->last_s, track->denied_s) + FLOWS_TIMEOUT_S < now_s;
}

static void add_gaps(const struct tracks *t, struct ledger *l)
{
	const struct tracks_round *r = &t->round;
	const uint32_t from_s = wall_of(r, t->last_round_s ?: r->now_s);

	if (t->has_missed)
		ledger_add_gap(l, FLOW_GAP_OVERFLOW, from_s, r->wall_s);
	if (r->is_bridged)
		ledger_add_gap(l, FLOW_GAP_BRIDGED, from_s, r->wall_s);
	if (!r->has_names || !workloads_are_complete(&l->workloads))
		ledger_add_gap(l, FLOW_GAP_NO_NAMES, from_s, r->wall_s);
}

void tracks_commit(struct tracks *t, struct ledger *l)
{
	const struct tracks_round *r = &t->round;

	/* Iterate from the start, so that earlier connections are the first to use a quota. */
	for (size_t i = 0; i < t->all.n;) {
		struct track *track = map_at(&t->all, i);

		if (is_pending(track))
			commit(t, l, track, true);
		if (is_obsolete(track, r->now_s))
			map_remove(&t->all, track);
		else
			i++;
	}
	l->from_s = l->from_s ?: r->turned_on_wall_s;
	l->from_s = l->from_s ? MIN(l->from_s, r->wall_s) : r->wall_s;
	l->to_s = r->wall_s;
	add_gaps(t, l);
	t->last_round_s = r->now_s;
	t->has_missed = false;
	if (r->now_s >= t->swept_s + SWEEP_S) {
		t->swept_s = r->now_s;
		tracks_sweep(t, l);
	}
}

void tracks_flush(struct tracks *t, struct ledger *l)
{
	for (size_t i = 0; i < t->all.n; i++) {
		struct track *track = map_at(&t->all, i);

		if (is_pending(track))
			commit(t, l, track, false);
	}
	tracks_sweep(t, l);
}

void tracks_sweep(const struct tracks *t, struct ledger *l)
{
	const struct tracks_round *r = &t->round;

	if (!t->last_round_s)
		return;
	ledger_sweep(l, &(struct workloads_sweep){r->subnet, r->now_s, r->wall_s,
						  timeline_oldest_s(l, r->retention_s)});
}

void tracks_fini(struct tracks *t)
{
	map_fini(&t->all);
	*t = (struct tracks){0};
}
