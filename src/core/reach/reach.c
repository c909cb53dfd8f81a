/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/reach.h"

#include <string.h>

#include "backend/node_of.h"
#include "base/hash.h"

static uint64_t ring_position(const struct ip *ip)
{
	return hash_bytes(HASH_SEED, ip, sizeof(*ip));
}

/* The nearest nodes on one side of this node on the ring, sorted by distance. */
struct side {
	const struct peer *of[REACH_EACH_SIDE];
	uint64_t distance[REACH_EACH_SIDE];
	size_t n;
};

/* Adds the peer to the side, if it is among the nearest. */
static void insert(struct side *s, const struct peer *peer, uint64_t distance)
{
	size_t i = s->n;

	/* Nodes that get no probes sort last, so that they displace no Linux node. */
	distance = lease_is_of_linux(&peer->lease) ? distance / 2 : UINT64_MAX;
	while (i && s->distance[i - 1] > distance)
		i--;
	if (i == REACH_EACH_SIDE)
		return;
	s->n = MIN(s->n + 1, (size_t)REACH_EACH_SIDE);
	for (size_t j = s->n - 1; j > i; j--) {
		s->of[j] = s->of[j - 1];
		s->distance[j] = s->distance[j - 1];
	}
	s->of[i] = peer;
	s->distance[i] = distance;
}

/* Adds one IP family of a node to the probed peers, with its results from `old`. */
static void add_peer(struct reach *r, const struct reach *old, const struct peer *peer,
		     const struct transport *t, bool v6)
{
	const struct lease_half *half = &peer->lease.half[v6];
	struct reach_peer new = {
		.subnet = half->subnet,
		.node = half->public_ip,
		.id = peer->lease.node,
		.to = node_of_gateway(&half->subnet, t->link[v6][0]),
		.not_linux = !lease_is_of_linux(&peer->lease),
	};

	if (peer->state[v6] != PEER_OK)
		return;
	for (size_t i = 0; i < r->n; i++) {
		if (ip_eq(&r->peers[i].to, &new.to))
			return; /* in a small cluster, a node can be on both sides of the ring */
	}
	for (size_t i = 0; i < old->n; i++) {
		const struct reach_peer *was = &old->peers[i];

		if (ip_eq(&was->to, &new.to) && ip_eq(&was->node, &new.node) &&
		    was->not_linux == new.not_linux)
			new = *was;
	}
	r->peers[r->n++] = new;
}

/* Adds the nearest `each` nodes on each side of the ring to the probed peers. */
static void add_sides(struct reach *r, const struct reach *old, const struct side sides[2],
		      size_t each, const struct transport *t, bool v6)
{
	for (size_t i = 0; i < each; i++) {
		for (size_t s = 0; s < 2; s++) {
			if (i < sides[s].n)
				add_peer(r, old, sides[s].of[i], t, v6);
		}
	}
}

void reach_choose_peers(struct reach *r, const struct netconf *net, const struct lease *own,
			const struct peer *peers, size_t n)
{
	const struct transport t = backend_transport(net);
	const bool lead = netconf_leads6(net), both = net->enabled[IPV4] && net->enabled[IPV6];
	const uint64_t ours = ring_position(&own->half[lead].public_ip);
	struct side sides[2] = {0}; /* after and before this node on the ring */
	const struct reach old = *r;

	r->has_overlay = t.link[lead][0] && !t.by_routes;
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		r->network[v6] = net->network[v6];
		r->own[v6] = own->half[v6].subnet;
		r->gateway[v6] = node_of_gateway(&r->own[v6], t.link[v6][0]);
	}
	for (size_t i = 0; i < n; i++) {
		uint64_t distance;

		if (!peer_goes_by(&peers[i], lead, net))
			continue;
		distance = ring_position(&peers[i].lease.half[lead].public_ip) - ours;
		insert(&sides[0], &peers[i], distance);
		insert(&sides[1], &peers[i], -distance);
	}
	r->n = 0;
	add_sides(r, &old, sides, both ? 3 : REACH_EACH_SIDE, &t, lead);
	if (both)
		add_sides(r, &old, sides, 2, &t, !lead);
}

void reach_reset_sizes(struct reach *r, const uint32_t mtu_bytes[IPV__COUNT])
{
	memcpy(r->mtu_bytes, mtu_bytes, sizeof(r->mtu_bytes));
	if (r->sums == LINK_SUMS_SOFTWARE) {
		r->sums = LINK_SUMS_CARD;
		r->n_retest_rounds = 0;
	}
	for (size_t i = 0; i < r->n; i++) {
		struct reach_peer *peer = &r->peers[i];

		peer->mtu_bytes = peer->passed_bytes = peer->lost_bytes = peer->fits_bytes = 0;
		peer->n_large_lost = peer->n_offload_lost = 0;
		/* The new path may never answer TTL probes, as with WireGuard over IPv6. */
		if (peer->answers_ttl)
			peer->n_ttl_lost = 0;
		peer->answers_ttl = false;
	}
}

/* ---- probes ---- */

#define FIRST_LARGE_ROUND 2 /* the first round with large probes */
/* The number of rounds in a retest of checksum offload. The first round's probes may leave before
 * offload is on. */
#define RETEST_ROUNDS	  2
#define RETEST_MS	  250 /* the length of a round during that retest */
#define SEARCH_SIZES	  5   /* probe sizes in one round of an MTU search */
#define RAISE_BYTES	  8   /* added to a low path MTU, to notice that it has grown */

#define MIN_MTU6_BYTES 1280

static uint32_t min_mtu(const struct reach_peer *p)
{
	return ip_is_v4(&p->to) ? REACH_MIN_MTU_BYTES : MIN_MTU6_BYTES;
}

/* Returns whether the peer's MTU or checksums are undecided, so that more large probes are
 * needed. */
static bool is_measuring(const struct reach_peer *p)
{
	const bool is_searching = p->lost_bytes;
	const bool is_size_undecided = p->n_large_lost && p->n_large_lost < REACH_LOST;
	const bool is_offload_undecided =
		p->n_offload_lost && p->n_offload_lost < REACH_OFFLOAD_STILL_LOST;

	return is_searching || is_size_undecided || is_offload_undecided;
}

/* Returns whether the peer gets large probes in this round. A peer that answers small probes gets
 * them at once if it has missed the first round of large probes. */
static bool gets_large_probes(const struct reach *r, const struct reach_peer *p)
{
	const bool missed =
		r->round > FIRST_LARGE_ROUND && p->state == REACH_ANSWERS && !p->fits_bytes;
	const bool is_due = r->round % REACH_LARGE_ROUNDS == FIRST_LARGE_ROUND;

	if (p->n_lost || p->answers_only_udp)
		return false;
	return is_due || missed || is_measuring(p) || r->sums == LINK_SUMS_CARD;
}

/* Returns the MTU of pods according to this node's interfaces. */
static uint32_t interface_mtu(const struct reach *r, const struct reach_peer *p)
{
	return r->mtu_bytes[!ip_is_v4(&p->to)];
}

/* Returns the measured path MTU if there is one, or else the interface MTU. */
static uint32_t expected_mtu(const struct reach *r, const struct reach_peer *p)
{
	return p->mtu_bytes ? p->mtu_bytes : interface_mtu(r, p);
}

/* Returns one of SEARCH_SIZES evenly spaced sizes in the range that remains to be searched. */
static uint32_t nth_size(const struct reach_peer *p, uint32_t n)
{
	return p->passed_bytes + (p->lost_bytes - p->passed_bytes) * n / SEARCH_SIZES;
}

/* Lists the sizes of this round's large echo requests, and returns their number. During an MTU
 * search, they divide the remaining range. Otherwise they confirm the expected MTU, and check
 * whether a low path MTU has grown. */
static size_t list_sizes(const struct reach *r, const struct reach_peer *p,
			 uint32_t ret[SEARCH_SIZES])
{
	size_t n = 0;

	for (uint32_t i = 0; p->lost_bytes && i < SEARCH_SIZES; i++) {
		if (!i || nth_size(p, i) != ret[n - 1])
			ret[n++] = nth_size(p, i);
	}
	if (p->lost_bytes)
		return n;
	ret[n++] = expected_mtu(r, p);
	if (p->mtu_bytes && p->mtu_bytes + RAISE_BYTES < interface_mtu(r, p))
		ret[n++] = p->mtu_bytes + RAISE_BYTES;
	if (p->mtu_bytes)
		ret[n++] = interface_mtu(r, p);
	return n;
}

/* Returns whether the peer's ICMP rate limit has room for a TTL probe. Linux sends one ICMP error a
 * second, after a burst of six. While UDP probes check a loss, the MTU or checksums, their answers
 * use up that limit. */
static bool may_get_ttl_probe(const struct reach *r, const struct reach_peer *p)
{
	return !p->n_lost && !p->answers_only_udp && !is_measuring(p) && r->sums != LINK_SUMS_CARD;
}

static bool never_answered(const struct reach_peer *p)
{
	return p->state == REACH_UNKNOWN || p->is_blocked;
}

/* Returns whether the peer answers at its node address, but never has through the pod network. */
static bool may_be_blocked(const struct reach_peer *p)
{
	return never_answered(p) && p->n_lost && p->node_answers;
}

/* Returns whether the peer gets a TTL probe to find out if it is blocked. It gets one in each round
 * until that is known, and then every REACH_LARGE_ROUNDS rounds. */
static bool gets_block_check(const struct reach *r, const struct reach_peer *p)
{
	const bool known = p->n_ttl_lost ? p->is_blocked : p->answers_ttl;

	return may_be_blocked(p) && (!known || r->round % REACH_LARGE_ROUNDS == 0);
}

/* Returns whether the peer gets an echo request at its node address. After a loss, that shows
 * whether the node is up at all. A peer that has never answered may stay so forever, so after
 * REACH_LOST rounds it gets one only in every second round. */
static bool gets_node_echo(const struct reach *r, const struct reach_peer *p)
{
	return p->n_lost && (p->n_lost < REACH_LOST || !never_answered(p) || r->round % 2 == 0);
}

/* Returns the index of the peer that gets this family's TTL probe. It prefers a peer that has
 * stopped answering TTL probes, and then one that answers them. Otherwise the peers take turns. */
static size_t choose_ttl_peer(const struct reach *r, bool v6)
{
	size_t chosen = r->round % r->n;

	for (size_t i = 0; i < r->n; i++) {
		const struct reach_peer *p = &r->peers[i];

		if (ip_is_v4(&p->to) == v6)
			continue;
		if (p->n_ttl_lost && !p->n_lost)
			return i;
		if (p->answers_ttl && may_get_ttl_probe(r, p))
			chosen = i;
	}
	return chosen;
}

/* Returns whether the peer with this index gets a TTL probe in the round that begins. */
static bool gets_ttl_probe(const struct reach *r, size_t i)
{
	const struct reach_peer *p = &r->peers[i];
	const bool goes_to_all = r->round < FIRST_LARGE_ROUND || r->sends_ttl_to_all;

	if (gets_block_check(r, p))
		return true;
	if (!may_get_ttl_probe(r, p))
		return false;
	return goes_to_all || choose_ttl_peer(r, !ip_is_v4(&p->to)) == i;
}

uint16_t reach_begin_round(struct reach *r)
{
	for (size_t i = 0; i < r->n; i++) {
		struct reach_peer *peer = &r->peers[i];

		peer->got_bytes = 0;
		peer->got_node = peer->got_echo = peer->got_ttl = false;
		peer->got_offloaded = peer->got_software = false;
		peer->sent_ttl = gets_ttl_probe(r, i);
	}
	if (++r->round == CHANGE_NUMBERS)
		r->round = REACH_LARGE_ROUNDS;
	return r->round;
}

/* Returns the destination of TTL probes: the second-to-last address of the peer's subnet. It is not
 * the broadcast address, and pods get it last. */
static struct ip last_pod_address(const struct reach_peer *p)
{
	struct ip ip = cidr_last(&p->subnet);

	ip.b[sizeof(ip.b) - 1]--;
	return ip;
}

/* Returns whether the peer gets a small echo request. Large probes replace it, except during a
 * measurement. A peer that answers only UDP gets one in every second round. */
static bool gets_small_echo(const struct reach *r, const struct reach_peer *p)
{
	if (gets_large_probes(r, p) && !is_measuring(p))
		return false;
	return !p->answers_only_udp || p->n_lost || r->round % 2 == 0;
}

/* Returns whether the peer gets a small UDP probe. Without it, a peer that merely ignores echo
 * requests would be reported as silent. */
static bool gets_small_udp(const struct reach_peer *p)
{
	const bool is_loss_unconfirmed = p->n_lost && p->n_lost < REACH_LOST;

	return is_loss_unconfirmed || p->answers_only_udp;
}

size_t reach_list_probes(const struct reach *r, size_t peer,
			 struct reach_probe ret[REACH_MAX_PROBES])
{
	const struct reach_peer *p = &r->peers[peer];
	uint32_t sizes[SEARCH_SIZES];
	size_t n = 0, n_sizes;

	if (p->not_linux)
		return 0;
	if (gets_small_echo(r, p))
		ret[n++] = (struct reach_probe){p->to, REACH_ECHO, REACH_SMALL_BYTES};
	if (gets_node_echo(r, p))
		ret[n++] = (struct reach_probe){p->node, REACH_ECHO, REACH_SMALL_BYTES};
	if (gets_small_udp(p))
		ret[n++] = (struct reach_probe){p->to, REACH_UDP_SOFTWARE, REACH_SMALL_BYTES};
	if (p->sent_ttl)
		ret[n++] =
			(struct reach_probe){last_pod_address(p), REACH_UDP_TTL, REACH_SMALL_BYTES};
	if (!gets_large_probes(r, p))
		return n;
	n_sizes = list_sizes(r, p, sizes);
	for (size_t i = 0; i < n_sizes; i++)
		ret[n++] = (struct reach_probe){p->to, REACH_ECHO, sizes[i]};
	ret[n++] = (struct reach_probe){p->to, REACH_UDP, expected_mtu(r, p)};
	/* This probe comes last, so that an ICMP rate limit cannot fake a checksum fault. */
	if (!p->offload_passed || r->sums == LINK_SUMS_CARD)
		ret[n++] = (struct reach_probe){p->to, REACH_UDP_SOFTWARE, expected_mtu(r, p)};
	return n;
}

/* ---- answers ---- */

void reach_take_answer(struct reach *r, const struct reach_probe *probe, uint16_t round,
		       uint32_t took_us)
{
	for (size_t i = 0; i < r->n && round == r->round; i++) {
		struct reach_peer *p = &r->peers[i];

		p->got_node |= ip_eq(&p->node, &probe->to);
		p->got_ttl |=
			probe->packet == REACH_UDP_TTL && cidr_contains(&p->subnet, &probe->to);
		if (!ip_eq(&p->to, &probe->to))
			continue;
		p->got_bytes = MAX(p->got_bytes, probe->size_bytes);
		p->got_echo |= probe->packet == REACH_ECHO;
		p->got_offloaded |= probe->packet == REACH_UDP;
		p->got_software |= probe->packet == REACH_UDP_SOFTWARE;
		if (probe->packet == REACH_ECHO && probe->size_bytes <= REACH_SMALL_BYTES)
			p->took_us = MAX(took_us, 1u);
	}
}

void reach_not_sent(struct reach *r, const struct reach_probe *probe)
{
	for (struct reach_peer *p = r->peers; p < r->peers + r->n; p++) {
		if (probe->packet != REACH_UDP_TTL || !cidr_contains(&p->subnet, &probe->to))
			continue;
		p->answers_ttl = p->sent_ttl = false;
		p->n_ttl_lost = 0;
	}
}

/* Returns whether an echo request from this address shows that the peer's pod traffic arrives. With
 * an overlay, a request from its node address does not: an agent that gets no answers also probes
 * our node address, outside the overlay. */
static bool is_request_of(const struct reach *r, const struct reach_peer *peer,
			  const struct ip *from)
{
	return ip_eq(&peer->to, from) || (!r->has_overlay && ip_eq(&peer->node, from));
}

void reach_take_request(struct reach *r, const struct ip *from, uint64_t now_ms)
{
	for (size_t i = 0; i < r->n; i++) {
		if (is_request_of(r, &r->peers[i], from))
			r->peers[i].request_ms = now_ms;
	}
}

const struct reach_peer *reach_find_returning(const struct reach *r, const struct ip *from,
					      bool is_request, uint64_t now_ms)
{
	for (const struct reach_peer *peer = r->peers; peer < r->peers + r->n; peer++) {
		const bool is_first_request =
			is_request_of(r, peer, from) && !reach_requests_arrive(peer, now_ms);
		const bool is_first_answer = ip_eq(&peer->to, from) && !peer->got_bytes;

		if (peer->state == REACH_SILENT &&
		    (is_request ? is_first_request : is_first_answer))
			return peer;
	}
	return NULL;
}

bool reach_has_silent_peer(const struct reach *r)
{
	for (size_t i = 0; i < r->n; i++) {
		if (r->peers[i].state == REACH_SILENT)
			return true;
	}
	return false;
}

/* Returns the peer's state after this round, and updates p->is_blocked. */
static enum reach_state next_state(struct reach_peer *p)
{
	const bool never = never_answered(p);

	p->is_blocked = never && p->n_lost >= REACH_LOST && p->n_ttl_lost == REACH_LOST;
	if (p->n_lost >= REACH_LOST)
		return never && !p->is_blocked ? REACH_UNKNOWN : REACH_SILENT;
	if (p->n_lost || is_measuring(p))
		return p->state; /* undecided */
	return p->n_large_lost ? REACH_SMALL : REACH_ANSWERS;
}

/* Sets the range in which the path MTU lies. An empty range ends the search. */
static void narrow_search(struct reach_peer *p, uint32_t passed_bytes, uint32_t lost_bytes)
{
	p->passed_bytes = passed_bytes;
	p->lost_bytes = passed_bytes < lost_bytes ? lost_bytes : 0;
}

/* Ends the MTU search with this result; 0 = the route needs no MTU of its own. */
static void end_search(struct reach_peer *p, uint32_t mtu_bytes)
{
	p->mtu_bytes = mtu_bytes;
	p->passed_bytes = p->lost_bytes = 0;
}

/* Narrows the range by this round's answers, and ends the search once one size remains. */
static void continue_search(struct reach *r, struct reach_peer *p)
{
	uint32_t lost_bytes = p->lost_bytes;

	/* Even the smallest size was lost, so the cause is a firewall and not a link. */
	if (p->got_bytes < p->passed_bytes) {
		end_search(p, 0);
		return;
	}
	for (uint32_t i = SEARCH_SIZES; i-- > 1;) {
		if (nth_size(p, i) > p->got_bytes)
			lost_bytes = nth_size(p, i);
	}
	narrow_search(p, p->got_bytes, lost_bytes);
	if (p->lost_bytes > p->passed_bytes + 1)
		return;
	end_search(p, p->got_bytes < interface_mtu(r, p) ? p->got_bytes : 0);
	p->n_large_lost = 0;
}

/* Evaluates the largest answer of a round with large probes. Begins an MTU search after REACH_LOST
 * rounds of losses, or if a probe larger than the known path MTU was answered. */
static void update_mtu(struct reach *r, struct reach_peer *p)
{
	if (p->got_bytes >= interface_mtu(r, p)) {
		end_search(p, 0);
		p->n_large_lost = 0;
	} else if (p->lost_bytes) {
		continue_search(r, p);
	} else if (p->got_bytes > expected_mtu(r, p)) {
		narrow_search(p, p->got_bytes, interface_mtu(r, p));
	} else if (p->got_bytes == expected_mtu(r, p)) {
		p->n_large_lost = 0;
	} else if (p->n_large_lost < REACH_LOST && ++p->n_large_lost == REACH_LOST) {
		narrow_search(p, min_mtu(p), expected_mtu(r, p));
	}
}

/* Counts the rounds in which only the probe with a software checksum was answered. If no UDP probe
 * was answered right after a good round, the count becomes 1, so that the next round sends both
 * probes. If both are lost then, a firewall may drop UDP, and the count returns to 0. */
static void count_offload_losses(struct reach_peer *p)
{
	if (p->got_offloaded)
		p->n_offload_lost = 0;
	else if (p->got_software)
		p->n_offload_lost = MIN(p->n_offload_lost + 1, REACH_OFFLOAD_STILL_LOST);
	else
		p->n_offload_lost = p->offload_passed;
	p->offload_passed = p->got_offloaded;
}

/* Moves r->sums to its next state (core/reach/reach.h). */
static void update_offload(struct reach *r)
{
	bool proven = false, damages = false, passes = false;

	for (size_t i = 0; i < r->n; i++) {
		const struct reach_peer *p = &r->peers[i];

		proven |= p->n_offload_lost >= REACH_OFFLOAD_LOST;
		damages |= p->got_software && !p->got_offloaded;
		passes |= p->got_offloaded;
	}
	if (r->sums == LINK_SUMS_ANY && proven)
		r->sums = LINK_SUMS_SOFTWARE;
	else if (r->sums == LINK_SUMS_CARD && ++r->n_retest_rounds == RETEST_ROUNDS)
		r->sums = passes && !damages ? LINK_SUMS_ANY : LINK_SUMS_SOFTWARE;
}

/* Returns whether a lost TTL probe is evidence of a fault. That is so if the peer may be blocked,
 * or if it has answered TTL probes before and still answers the other probes. */
static bool is_ttl_loss_meaningful(const struct reach_peer *p)
{
	if (p->answers_only_udp)
		return false;
	return never_answered(p) ? may_be_blocked(p) : p->answers_ttl && !p->n_lost;
}

/* Counts the TTL probes that were lost in a row. Returns whether all peers should get one in the
 * next round: that is while this peer's losses are unconfirmed, and when it has just recovered. */
static bool count_ttl_losses(struct reach_peer *p)
{
	const bool was_confirmed = p->n_ttl_lost == REACH_LOST;

	p->answers_ttl |= p->got_ttl;
	if (p->got_ttl || !is_ttl_loss_meaningful(p))
		p->n_ttl_lost = 0;
	else if (p->sent_ttl && (p->got_bytes || p->n_lost))
		p->n_ttl_lost = MIN(p->n_ttl_lost + 1, REACH_LOST);
	return p->n_ttl_lost ? p->n_ttl_lost < REACH_LOST : was_confirmed;
}

/* Updates the peer's counters for small and large probes at the end of a round. */
static void count_losses(struct reach *r, struct reach_peer *p, uint64_t now_ms)
{
	const bool large = gets_large_probes(r, p);

	if (!p->n_lost || gets_node_echo(r, p))
		p->node_answers = p->got_node;
	if (p->got_bytes) {
		p->n_lost = 0;
		p->answers_only_udp = !large && !p->got_echo;
		if (large) {
			update_mtu(r, p);
			count_offload_losses(p);
			if (!is_measuring(p))
				p->fits_bytes = p->n_large_lost ? 0 : p->got_bytes;
		}
	} else if (large && !is_measuring(p) && p->n_large_lost < REACH_LOST) {
		p->n_large_lost++; /* only large probes were sent, so the peer may be up */
	} else if (!large || is_measuring(p)) {
		p->lost_ms = p->n_lost ? p->lost_ms : now_ms;
		p->n_lost = MIN(p->n_lost + 1, REACH_LOST);
		/* A peer that answers nothing gives no evidence about sizes or checksums. */
		p->n_large_lost = p->n_offload_lost = 0;
		p->passed_bytes = p->lost_bytes = 0;
		if (p->n_lost == REACH_LOST)
			p->took_us = p->fits_bytes = 0;
	}
}

void reach_end_round(struct reach *r, uint64_t now_ms)
{
	bool any_measuring = false;

	r->sends_ttl_to_all = false;
	for (size_t i = 0; i < r->n; i++) {
		struct reach_peer *p = &r->peers[i];
		enum reach_state state;

		if (p->not_linux)
			continue;
		count_losses(r, p, now_ms);
		r->sends_ttl_to_all |= count_ttl_losses(p);
		state = next_state(p);
		if (state != p->state)
			p->since_ms = now_ms;
		p->state = state;
		any_measuring |= is_measuring(p);
	}
	update_offload(r);
	r->measured |= r->n && r->round >= FIRST_LARGE_ROUND && !any_measuring;
}

/* ---- results ---- */

/* If at least this many probed paths have a low MTU, and none has the full MTU, the routes to all
 * other nodes get a low MTU, too. */
#define MIN_NARROW_PATHS 3

void reach_find_needs(const struct reach *r, struct reach_needs *ret)
{
	size_t n_narrow[IPV__COUNT] = {0}, n_wide[IPV__COUNT] = {0};

	*ret = (struct reach_needs){.measured = r->measured, .sums = r->sums};
	if (!r->measured)
		return;
	memcpy(ret->link_mtu_bytes, r->mtu_bytes, sizeof(r->mtu_bytes));
	for (size_t i = 0; i < r->n; i++) {
		const struct reach_peer *p = &r->peers[i];
		const bool v6 = !ip_is_v4(&p->to);

		if (p->mtu_bytes) {
			ret->narrow[ret->n].subnet = p->subnet;
			ret->narrow[ret->n++].mtu_bytes = p->mtu_bytes;
			ret->rest_mtu_bytes[v6] = MAX(ret->rest_mtu_bytes[v6], p->mtu_bytes);
			n_narrow[v6]++;
		}
		n_wide[v6] += p->state == REACH_ANSWERS && !p->mtu_bytes;
	}
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (n_wide[v6] || n_narrow[v6] < MIN_NARROW_PATHS)
			ret->rest_mtu_bytes[v6] = 0;
	}
}

uint64_t reach_wait_ms(const struct reach *r)
{
	uint64_t wait_ms = r->round <= FIRST_LARGE_ROUND || r->sends_ttl_to_all ? REACH_RETRY_MS
										: REACH_EVERY_MS;

	if (r->sums == LINK_SUMS_CARD)
		return RETEST_MS;
	for (size_t i = 0; i < r->n; i++) {
		const struct reach_peer *p = &r->peers[i];

		if (p->not_linux)
			continue;
		if (is_measuring(p))
			return REACH_MEASURING_MS;
		if (p->n_lost < REACH_LOST && (p->n_lost || p->state == REACH_UNKNOWN))
			wait_ms = REACH_RETRY_MS;
	}
	return wait_ms;
}
