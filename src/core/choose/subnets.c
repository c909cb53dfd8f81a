/* SPDX-License-Identifier: Apache-2.0 */
#include "core/choose/subnets.h"

#include <stdio.h>
#include <string.h>

#include "base/u128.h"

const char *const subnets_verdict_names[SUBNETS__COUNT] = {
	[SUBNETS_REUSE] = "reuse", [SUBNETS_CREATE] = "create",	  [SUBNETS_TAKEN] = "taken",
	[SUBNETS_FULL] = "full",   [SUBNETS_FOREIGN] = "foreign",
};
static_assert(SUBNETS__COUNT == 5, "name the new verdict");

#define CANDIDATES_MAX 100 /* like flannel, choose among the first 100 free subnets */
#define WINDOW_BITS    65536

#define NO_ENTRY SIZE_MAX

static bool fits_net(const struct netconf *net, const struct cidr *subnet, bool v6)
{
	struct cidr masked = cidr_masked(subnet);

	return net->enabled[v6] && cidr_is_set(subnet) && ip_is_v4(&subnet->ip) != v6 &&
	       subnet->len == net->subnet_len[v6] && cidr_eq(subnet, &masked) &&
	       ip_cmp(&subnet->ip, &net->subnet_min[v6]) >= 0 &&
	       ip_cmp(&subnet->ip, &net->subnet_max[v6]) <= 0;
}

static bool wants6(const struct subnets_input *in)
{
	return in->net->enabled[IPV6] && ip_is_set(&in->public_ip[IPV6]);
}

/* Returns whether the entry's etcd key fits the configuration. The key may omit the IPv6 subnet if
 * this node has no IPv6 address now, or if the key is a reservation. */
static bool fits(const struct subnets_input *in, const struct subnets_entry *e)
{
	if (!fits_net(in->net, &e->lease.half[IPV4].subnet, false))
		return false;
	return cidr_is_set(&e->lease.half[IPV6].subnet)
		       ? fits_net(in->net, &e->lease.half[IPV6].subnet, true)
		       : !wants6(in) || e->reservation;
}

static bool has_our_address(const struct subnets_input *in, size_t i)
{
	return ip_is_set(&in->public_ip[IPV4]) &&
	       ip_eq(&in->entries[i].lease.half[IPV4].public_ip, &in->public_ip[IPV4]);
}

/* Returns whether this node wrote the key last. Every agent writes under its own etcd lease, so the
 * lease id identifies the writer even after an address change. A MAC address would not, because
 * machines with the same IP address have the same MAC address. */
static bool is_written_by_us(const struct subnets_input *in, size_t i)
{
	const struct subnets_entry *e = &in->entries[i];

	return e->etcd_lease_id != 0 && e->etcd_lease_id == in->previous_etcd_lease_id &&
	       cidr_eq(&e->lease.half[IPV4].subnet, &in->previous[IPV4]);
}

static bool is_ours(const struct subnets_input *in, size_t i)
{
	return has_our_address(in, i) || is_written_by_us(in, i);
}

/* Returns the first entry, other than `except`, that overlaps `subnet`; NO_ENTRY = none. */
static size_t find_holder(const struct subnets_input *in, const struct cidr *subnet, size_t except)
{
	bool v6 = !ip_is_v4(&subnet->ip);

	for (size_t i = 0; i < in->n_entries; i++) {
		struct cidr held = in->entries[i].lease.half[v6].subnet;

		if (i != except && cidr_is_set(&held) && cidr_overlaps(&held, subnet))
			return i;
	}
	return NO_ENTRY;
}

static void reuse(const struct subnets_input *in, size_t i, struct subnets_choice *ret)
{
	ret->verdict = SUBNETS_REUSE;
	ret->index = i;
	ret->subnet[IPV4] = in->entries[i].lease.half[IPV4].subnet;
	ret->subnet[IPV6] = in->entries[i].lease.half[IPV6].subnet;
	ret->reservation = in->entries[i].reservation;
}

/* Replaces entry `i` with a new key that has the same IPv4 subnet, and another IPv6 subnet or
 * none. */
static void exchange(const struct subnets_input *in, size_t i, struct subnets_choice *ret)
{
	ret->verdict = SUBNETS_CREATE;
	ret->subnet[IPV4] = in->entries[i].lease.half[IPV4].subnet;
	ret->drop_stale = true;
	ret->stale = i;
}

/* Returns whether the lease needs a new IPv6 subnet. It does if it has no IPv6 subnet although this
 * node could use one, or if the pods use a different IPv6 subnet. */
static bool lacks6(const struct subnets_input *in, const struct lease *l)
{
	if (!wants6(in))
		return false;
	return !cidr_is_set(&l->half[IPV6].subnet) ||
	       (cidr_is_set(&in->held[IPV6]) && !cidr_eq(&l->half[IPV6].subnet, &in->held[IPV6]));
}

/* Decides what to do when pods use the subnet `held`, so that no other one can be chosen. */
static void choose_held(const struct subnets_input *in, struct subnets_choice *ret)
{
	size_t holder = find_holder(in, &in->held[IPV4], NO_ENTRY);
	const char *odd = fits_net(in->net, &in->held[IPV4], false)
				  ? ""
				  : ", though it does not fit the configuration";
	char held[CIDR_STRLEN], other[CIDR_STRLEN], ip[IP_STRLEN];
	const struct lease *l;

	cidr_format(&in->held[IPV4], held);
	ret->subnet[IPV4] = in->held[IPV4];
	if (holder == NO_ENTRY && !cidr_covers(&in->net->network[IPV4], &in->held[IPV4])) {
		ret->verdict = SUBNETS_FOREIGN;
		snprintf(ret->why, sizeof(ret->why),
			 "pods use %s, which is not in Network %s, and no node has leased it: is "
			 "this another cluster's etcd? Nothing is written to it",
			 held, cidr_format(&in->net->network[IPV4], other));
		return;
	}
	if (holder == NO_ENTRY) {
		ret->verdict = SUBNETS_CREATE;
		snprintf(ret->why, sizeof(ret->why),
			 "pods use %s, and no other node has leased it%s", held, odd);
		return;
	}
	l = &in->entries[holder].lease;
	if (is_ours(in, holder) && cidr_eq(&l->half[IPV4].subnet, &in->held[IPV4])) {
		if (lacks6(in, l) && !in->entries[holder].reservation)
			exchange(in, holder, ret);
		else
			reuse(in, holder, ret);
		snprintf(ret->why, sizeof(ret->why),
			 "pods use %s, and it is still leased to this node%s", held, odd);
		return;
	}
	ret->verdict = SUBNETS_TAKEN;
	ret->index = holder;
	snprintf(ret->why, sizeof(ret->why), "pods use %s, but the node at %s has leased %s", held,
		 ip_format(&l->half[IPV4].public_ip, ip),
		 cidr_format(&l->half[IPV4].subnet, other));
}

/* Chooses an existing lease of this node, and returns false if none is usable. If several leases
 * fit the configuration, the previously used one is preferred. A lease that does not fit is
 * deleted, unless it is a reservation. If its IPv4 subnet fits, the new key keeps that subnet. */
static bool choose_ours(const struct subnets_input *in, struct subnets_choice *ret)
{
	char subnet[CIDR_STRLEN], subnet6[CIDR_STRLEN], ip[IP_STRLEN];
	size_t best = NO_ENTRY, half = NO_ENTRY;

	for (size_t i = 0; i < in->n_entries; i++) {
		const struct lease *l = &in->entries[i].lease;

		if (!is_ours(in, i))
			continue;
		if (fits(in, &in->entries[i])) {
			if (best == NO_ENTRY || cidr_eq(&l->half[IPV4].subnet, &in->previous[IPV4]))
				best = i;
		} else if (!in->entries[i].reservation && !ret->drop_stale) {
			ret->drop_stale = true;
			ret->stale = i;
			half = fits_net(in->net, &l->half[IPV4].subnet, false) ? i : NO_ENTRY;
		}
	}
	if (best == NO_ENTRY && half == NO_ENTRY)
		return false;
	ret->drop_stale = false;
	if (best == NO_ENTRY) {
		exchange(in, half, ret);
		snprintf(ret->why, sizeof(ret->why),
			 "lease %s belongs to this node, but not its IPv6 subnet %s",
			 cidr_format(&ret->subnet[IPV4], subnet),
			 cidr_format(&in->entries[half].lease.half[IPV6].subnet, subnet6));
		return true;
	}
	reuse(in, best, ret);
	snprintf(ret->why, sizeof(ret->why), "%s %s has this node's %s address %s",
		 ret->reservation ? "reservation" : "lease",
		 cidr_format(&ret->subnet[IPV4], subnet),
		 has_our_address(in, best) ? "public" : "previous",
		 ip_format(&in->entries[best].lease.half[IPV4].public_ip, ip));
	return true;
}

static bool choose_previous(const struct subnets_input *in, size_t stale,
			    struct subnets_choice *ret)
{
	char buf[CIDR_STRLEN];

	if (!cidr_is_set(&in->previous[IPV4]) || !fits_net(in->net, &in->previous[IPV4], false) ||
	    find_holder(in, &in->previous[IPV4], stale) != NO_ENTRY)
		return false;
	ret->verdict = SUBNETS_CREATE;
	ret->subnet[IPV4] = in->previous[IPV4];
	snprintf(ret->why, sizeof(ret->why), "this node had %s before, and it is free",
		 cidr_format(&in->previous[IPV4], buf));
	return true;
}

/* ---- free subnets ---- */

/* All subnets of one family between SubnetMin and SubnetMax. Their indexes begin at 0. */
struct pool {
	bool v6;
	unsigned len, shift;
	struct ip min_ip, max_ip;
	struct u128 min; /* min_ip as a number */
	struct u128 n;	 /* the number of subnets */
};

static struct u128 to_number(const struct ip *ip)
{
	struct u128 value = {0};
	const uint8_t *b;
	size_t n;

	b = ip_bytes(ip, &n);
	for (size_t i = 0; i < n; i++)
		value = u128_add(u128_shift_left(value, 8), u128_of(b[i]));
	return value;
}

/* Returns the index of the subnet with this address. The address must not be below the pool, but
 * may be above it. */
static struct u128 index_of(const struct pool *p, const struct ip *ip)
{
	return u128_shift_right(u128_sub(to_number(ip), p->min), p->shift);
}

static struct cidr subnet_at(const struct pool *p, struct u128 index)
{
	struct u128 value = u128_add(p->min, u128_shift_left(index, p->shift));
	uint8_t b[16];

	for (size_t i = 16; i-- > 0; value = u128_shift_right(value, 8))
		b[i] = (uint8_t)value.low;
	return (struct cidr){
		.ip = p->v6 ? ip_from_bytes(b, 16) : ip_from_bytes(b + 12, 4),
		.len = (uint8_t)p->len,
	};
}

static struct pool pool_of(const struct netconf *net, bool v6)
{
	struct pool p = {
		.v6 = v6,
		.len = net->subnet_len[v6],
		.min_ip = net->subnet_min[v6],
		.max_ip = net->subnet_max[v6],
	};

	p.shift = (v6 ? 128 : 32) - p.len;
	p.min = to_number(&p.min_ip);
	p.n = u128_add(index_of(&p, &p.max_ip), u128_of(1));
	return p;
}

/* A part of the pool, and which of its subnets are taken. */
struct window {
	struct u128 first, end; /* indexes; `end` is the first one after the window */
	struct u128 next; /* the index at which to continue if the window has no free subnet */
	uint8_t taken[WINDOW_BITS / 8];
};

static struct window window_at(const struct pool *p, struct u128 first, size_t n_max)
{
	const struct u128 end = u128_min(u128_add(first, u128_of(n_max)), p->n);

	return (struct window){.first = first, .end = end, .next = end};
}

/* Returns the bit position of a subnet index in w->taken. An index outside the window gives the
 * window's nearer edge. */
static size_t position_of(const struct window *w, struct u128 index)
{
	const struct u128 inside = u128_min(u128_max(index, w->first), w->end);

	return (size_t)u128_sub(inside, w->first).low;
}

/* Marks every subnet that contains one of the addresses first to last. */
static void mark_range(const struct pool *p, struct window *w, const struct ip *first,
		       const struct ip *last)
{
	struct u128 from = {0}, end;

	if (ip_cmp(last, &p->min_ip) < 0)
		return;
	if (ip_cmp(first, &p->min_ip) > 0)
		from = index_of(p, first);
	end = u128_add(index_of(p, last), u128_of(1));
	if (!u128_less(w->first, from))
		w->next = u128_max(w->next, end);
	for (size_t i = position_of(w, from), stop = position_of(w, end); i < stop; i++)
		w->taken[i / 8] |= (uint8_t)(1u << i % 8);
}

static void mark_cidr(const struct pool *p, struct window *w, const struct cidr *c)
{
	struct cidr masked = cidr_masked(c);
	struct ip last = cidr_last(c);

	if (cidr_is_set(c) && ip_is_v4(&c->ip) != p->v6)
		mark_range(p, w, &masked.ip, &last);
}

/* Marks the subnet that contains a node's address. Leasing it would divert that node's packets. */
static void mark_ip(const struct pool *p, struct window *w, const struct ip *ip)
{
	if (ip_is_set(ip) && ip_is_v4(ip) != p->v6)
		mark_range(p, w, ip, ip);
}

static void mark_entries(const struct subnets_input *in, const struct pool *p, size_t stale,
			 struct window *w)
{
	for (size_t i = 0; i < in->n_entries; i++) {
		const struct lease_half *l = &in->entries[i].lease.half[p->v6];

		if (i != stale)
			mark_cidr(p, w, &l->subnet);
		mark_ip(p, w, &l->public_ip);
	}
	mark_ip(p, w, &in->public_ip[p->v6]);
}

/* Collects the indexes of the first free subnets in `ret`, and returns their number. */
static size_t find_free(const struct subnets_input *in, const struct pool *p, size_t stale,
			struct u128 ret[CANDIDATES_MAX])
{
	struct u128 first = {0};
	size_t n = 0;

	while (u128_less(first, p->n) && n < CANDIDATES_MAX) {
		struct window w = window_at(p, first, WINDOW_BITS);
		const size_t size = position_of(&w, w.end);

		mark_entries(in, p, stale, &w);
		for (size_t i = 0; i < size && n < CANDIDATES_MAX; i++)
			if (!(w.taken[i / 8] >> i % 8 & 1))
				ret[n++] = u128_add(first, u128_of(i));
		first = w.next;
	}
	return n;
}

/* Returns one of the first free subnets, or an unset subnet if none is free. Appends the reason to
 * `why`. */
static struct cidr pick(const struct subnets_input *in, bool v6, size_t stale, struct text *why)
{
	const struct pool p = pool_of(in->net, v6);
	char min[IP_STRLEN], max[IP_STRLEN];
	struct u128 candidates[CANDIDATES_MAX];
	size_t n = find_free(in, &p, stale, candidates);

	ip_format(&p.min_ip, min);
	ip_format(&p.max_ip, max);
	if (n == 0) {
		text_add(why, "out of %ssubnets: every /%u from %s to %s is taken",
			 v6 ? "IPv6 " : "", p.len, min, max);
		return (struct cidr){0};
	}
	text_add(why, "picked one of %zu free /%u from %s to %s", n, p.len, min, max);
	/* Each family uses another half of the random number. */
	return subnet_at(&p, candidates[(v6 ? in->seed >> 32 : in->seed) % n]);
}

static void choose_new(const struct subnets_input *in, size_t stale, struct subnets_choice *ret)
{
	struct text why = TEXT(ret->why);

	if (in->net->enabled[IPV4])
		ret->subnet[IPV4] = pick(in, false, stale, &why);
	else
		text_add(&why, "a lease in etcd needs an IPv4 subnet, and IPv4 is not enabled");
	ret->verdict = cidr_is_set(&ret->subnet[IPV4]) ? SUBNETS_CREATE : SUBNETS_FULL;
}

/* Returns the IPv6 subnet with the same index as this IPv4 subnet; unset = it is not free. A key
 * has both subnets. So two nodes that choose the same subnet at once want the same key, and only
 * one of them gets it. */
static struct cidr twin_of(const struct subnets_input *in, const struct cidr *subnet, size_t stale)
{
	const struct pool p4 = pool_of(in->net, false), p = pool_of(in->net, true);
	const struct u128 at = index_of(&p4, &subnet->ip);
	struct window w = window_at(&p, at, 1);

	if (!u128_less(at, p.n))
		return (struct cidr){0};
	mark_entries(in, &p, stale, &w);
	if (w.taken[0] & 1)
		return (struct cidr){0};
	return subnet_at(&p, at);
}

/* Chooses the IPv6 subnet of a new key. If none is free, the key has an IPv4 subnet only. */
static void choose6(const struct subnets_input *in, struct subnets_choice *ret)
{
	const struct cidr *known =
		cidr_is_set(&in->held[IPV6]) ? &in->held[IPV6] : &in->previous[IPV6];
	size_t stale = ret->drop_stale ? ret->stale : NO_ENTRY;
	const struct cidr twin = twin_of(in, &ret->subnet[IPV4], stale);
	struct text why = TEXT(ret->why);
	char buf[CIDR_STRLEN];
	bool free;

	why.len = strlen(ret->why);
	free = cidr_is_set(known) && find_holder(in, known, stale) == NO_ENTRY;
	text_add(&why, "; IPv6: ");
	if (free && (known == &in->held[IPV6] || fits_net(in->net, known, true))) {
		ret->subnet[IPV6] = *known;
		text_add(&why, "this node had %s before, and it is free", cidr_format(known, buf));
	} else if (known == &in->held[IPV6]) {
		text_add(&why, "pods use %s, but another node has leased it",
			 cidr_format(known, buf));
	} else if (cidr_is_set(&twin)) {
		ret->subnet[IPV6] = twin;
		text_add(&why, "%s has the same number, and is free", cidr_format(&twin, buf));
	} else {
		ret->subnet[IPV6] = pick(in, true, stale, &why);
	}
}

/* Returns whether the new key equals the old one, so that an exchange is useless. */
static bool is_same_key(const struct lease *l, const struct subnets_choice *c)
{
	return cidr_eq(&l->half[IPV4].subnet, &c->subnet[IPV4]) &&
	       cidr_eq(&l->half[IPV6].subnet, &c->subnet[IPV6]);
}

void subnets_choose(const struct subnets_input *in, struct subnets_choice *ret)
{
	struct subnets_choice choice = {0};

	if (cidr_is_set(&in->held[IPV4])) {
		choose_held(in, &choice);
	} else if (!choose_ours(in, &choice)) {
		size_t stale = choice.drop_stale ? choice.stale : NO_ENTRY;

		if (!choose_previous(in, stale, &choice))
			choose_new(in, stale, &choice);
	}
	if (choice.verdict == SUBNETS_CREATE && wants6(in))
		choose6(in, &choice);
	if (choice.drop_stale && is_same_key(&in->entries[choice.stale].lease, &choice)) {
		choice.drop_stale = false;
		reuse(in, choice.stale, &choice);
	}
	*ret = choice;
}
