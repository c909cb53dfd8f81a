/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/forward_probe.h"

#define TRIES 3 /* the second one has all packets */
/* An error about the packet out makes the bridge ask for its source. So the packet in has another
 * address. */
#define APART 2

/* ---- when ---- */

uint64_t forward_probe_wait_ms(const struct forward_probe *w)
{
	return w->of[IPV4].route.link || w->of[IPV6].route.link ? FORWARD_PROBE_AGAIN_MS : 0;
}

bool forward_probe_is_due(struct forward_probe *w, uint64_t firewall, uint64_t now_ms)
{
	bool due = firewall != w->firewall || now_ms - w->begun_ms >= FORWARD_PROBE_EVERY_MS,
	     known = false;

	for (const struct forward_probe_family *f = w->of; f < w->of + IPV__COUNT; f++) {
		due |= reach_is_cut_off(f->state);
		known |= f->state != REACH_FORWARD_PROBE_UNKNOWN || f->out.doubted;
	}
	if (forward_probe_wait_ms(w) || (known && !due))
		return false;
	w->begun_ms = now_ms;
	w->firewall = firewall;
	w->has_waited = false;
	return true;
}

const struct reach_peer *forward_probe_peer(const struct reach_peer *peers, size_t n, bool v6,
					    bool apart, uint64_t now_ms)
{
	for (const struct reach_peer *p = peers; p < peers + n; p++) {
		/* By a plain route nothing is sent while the neighbour is silent. */
		if (ip_is_v4(&p->to) != v6 && !reach_is_lossy(p, now_ms) &&
		    (apart || (p->state == REACH_ANSWERS && !p->n_lost)))
			return p;
	}
	return NULL;
}

static void turn(struct forward_probe_family *f, bool inward)
{
	f->inward = inward;
	f->entered = !inward;
	f->passed = false;
	f->n_lost = f->n_sent = 0;
}

void forward_probe_begin(struct forward_probe_family *f, const struct forward_probe_route *route)
{
	if (!route->link)
		*f = (struct forward_probe_family){0};
	f->route = *route;
	turn(f, false);
}

void forward_probe_give_up(struct forward_probe_family *f)
{
	f->route.link = 0;
}

void forward_probe_no_link(struct forward_probe *w)
{
	for (int v6 = 0; w->has_waited && v6 < IPV__COUNT; v6++)
		forward_probe_give_up(&w->of[v6]);
	w->has_waited = true;
}

/* ---- what to send ---- */

/* Counts from the end, without the first two addresses, which are the node's, and the last one. */
static struct ip pod_in(const struct cidr *subnet, size_t number)
{
	const unsigned bits = cidr_max_len(subnet) - subnet->len;
	const size_t n = bits >= 8 ? FORWARD_PROBE_ADDRESSES : bits > 2 ? (1u << bits) - 3 : 1;

	return ip_add(&subnet->ip, 1 + n - number % n);
}

static struct reach_syn packet(const struct forward_probe_family *f, size_t number)
{
	static const uint16_t ports[] = {REACH_PORT, 443, 80, 53};
	const struct forward_probe_route *r = &f->route;
	const uint16_t port = ports[number % ARRAY_SIZE(ports)];

	if (!f->inward)
		return (struct reach_syn){pod_in(&r->own, number), cidr_last(&r->peer), port};
	return (struct reach_syn){number ? pod_in(&r->peer, number) : cidr_last(&r->peer),
				  pod_in(&r->own, number + APART), port};
}

static struct forward_probe_direction *direction(struct forward_probe_family *f)
{
	return f->inward ? &f->in : &f->out;
}

static bool end(struct forward_probe_family *f, enum reach_forward_probe state)
{
	f->state = state;
	forward_probe_give_up(f);
	return false;
}

/* Returns the result of a probe that has found no fault. The outbound packet decides, because the
 * inbound one cannot be sent on every node. */
static enum reach_forward_probe without_fault(const struct forward_probe_family *f)
{
	const bool has_left = f->inward && !f->out.doubted;

	return has_left ? REACH_FORWARD_PROBE_PASSES : REACH_FORWARD_PROBE_UNKNOWN;
}

void forward_probe_not_sent(struct forward_probe_family *f)
{
	end(f, without_fault(f));
}

static bool lose_try(struct forward_probe_family *f)
{
	struct forward_probe_direction *d = direction(f);

	f->n_sent = 0;
	if (++f->n_lost < TRIES)
		return false;
	d->swept = true;
	if (!d->doubted)
		return end(f, f->inward ? REACH_FORWARD_PROBE_NO_PATH_IN
					: REACH_FORWARD_PROBE_NO_PATH_OUT);
	/* An IPsec policy would drop the inbound packet, because it is not encrypted. */
	if (f->inward || d->has_ipsec)
		return end(f, without_fault(f));
	turn(f, true);
	return false;
}

bool forward_probe_next(struct forward_probe_family *f, struct reach_syn *ret)
{
	struct forward_probe_direction *d = direction(f);

	if (!f->route.link)
		return false;
	if (f->passed) {
		*d = (struct forward_probe_direction){(d->next + MAX(f->n_sent, 1) - 1) %
						      FORWARD_PROBE_ADDRESSES};
		if (f->inward)
			return end(f, without_fault(f));
		turn(f, true);
		d = direction(f);
	}
	if (f->n_lost && !f->entered)
		return end(f, without_fault(f));
	if (f->n_sent == (f->n_lost == 1 && !d->swept ? FORWARD_PROBE_ADDRESSES : 1))
		return lose_try(f);
	*ret = f->sent = packet(f, (d->next + f->n_sent++) % FORWARD_PROBE_ADDRESSES);
	f->resolves_source = false;
	return true;
}

/* ---- what was seen ---- */

/* Ours may have been masqueraded, and a packet of IPsec may hold it. */
static void saw_out(struct forward_probe_family *f, const struct reach_seen *s)
{
	const struct ip gateway = ip_add(&f->route.own.ip, 1);

	if (s->kind == REACH_SEEN_SYN && ip_eq(&s->syn.to, &f->sent.to))
		f->passed = true;
	else if (s->kind == REACH_SEEN_IPSEC)
		f->out.doubted = f->out.has_ipsec = true;
	else if (s->kind == REACH_SEEN_SYN && cidr_contains(&f->route.own, &s->syn.from) &&
		 ip_cmp(&s->syn.from, &gateway) > 0)
		f->out.doubted = true;
}

static void saw_in(struct forward_probe_family *f, const struct reach_seen *s)
{
	const bool is_syn = s->kind == REACH_SEEN_SYN;

	if (ip_eq(&s->syn.to, &f->sent.to) &&
	    (is_syn ? s->syn.port == f->sent.port : s->kind == REACH_SEEN_QUESTION))
		f->passed |= f->entered;
	else if (is_syn && cidr_contains(&f->route.network, &s->syn.from) &&
		 !cidr_contains(&f->route.own, &s->syn.from))
		f->in.doubted = true;
}

void forward_probe_saw(struct forward_probe_family *f, const struct reach_seen *s)
{
	if (!f->route.link)
		return;
	if (!s->leaves)
		f->entered |= s->link == f->route.link && ip_eq(&s->syn.from, &f->sent.from) &&
			      ip_eq(&s->syn.to, &f->sent.to);
	else if (f->inward && s->on_bridge)
		saw_in(f, s);
	else if (!f->inward && s->link == f->route.link)
		saw_out(f, s);
	else if (s->on_bridge && s->kind == REACH_SEEN_QUESTION)
		f->resolves_source |= ip_eq(&s->syn.to, &f->sent.from);
}

bool forward_probe_left_neighbour(const struct forward_probe_family *f)
{
	return f->resolves_source && !f->passed;
}
