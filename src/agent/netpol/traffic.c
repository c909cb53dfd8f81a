/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/netpol/traffic.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "core/netpol/packets.h"
#include "os/clock.h"
#include "os/kernel/flows.h"

#define DENIED_S      600 /* how long a denied connection is shown */
/* The pause after collecting the flows for the status page is this many times the CPU time that it
 * took. */
#define PICTURE_SHARE 20
#define PICTURE_FLOWS 2000
/* The time limit for collecting the status page's flows, which blocks the event loop. */
#define PICTURE_MS    50

static bool is_same(const struct review_flow *a, const struct review_flow *b)
{
	return netpol_flow_eq(&a->flow, &b->flow) && a->passed == b->passed &&
	       ip_eq(&a->snat, &b->snat) && a->back_port == b->back_port &&
	       memcmp(a->via, b->via, sizeof(a->via)) == 0;
}

static bool is_local(const struct cidr subnet[IPV__COUNT], const struct ip *ip)
{
	return cidr_contains(&subnet[!ip_is_v4(ip)], ip);
}

/* ---- single packets ---- */

void traffic_add_packet(struct traffic_packets *p, const struct review_flow *packet)
{
	for (size_t i = 0; i < p->n; i++) {
		if (is_same(&p->v[i], packet))
			return;
	}
	if (p->n < LIMIT_TRAFFIC_PACKETS)
		p->v[p->n++] = *packet;
}

void traffic_print_denied(const struct netpol_agent *agent, FILE *out)
{
	char from[IP_STRLEN], to[IP_STRLEN];
	struct review_flow f;
	uint64_t age_s;

	for (size_t i = 0; netpol_agent_denied(agent, i, &f, &age_s); i++) {
		if (ip_is_set(&f.via[NETPOL_IN]))
			fprintf(out, "bridge to %s ", ip_format(&f.via[NETPOL_IN], to));
		if (ip_is_set(&f.via[NETPOL_OUT]))
			fprintf(out, "bridge from %s ", ip_format(&f.via[NETPOL_OUT], from));
		fprintf(out, "%s %s %u %u %llu\n", ip_format(&f.flow.from, from),
			ip_format(&f.flow.to, to), f.flow.protocol, f.flow.port,
			(unsigned long long)age_s);
	}
}

void traffic_add_denied(struct traffic_packets *p, FILE *denied)
{
	char line[300], side[5], pod[IP_STRLEN], from[IP_STRLEN], to[IP_STRLEN];

	while (denied && fgets(line, sizeof(line), denied)) {
		struct review_flow f = {0};
		unsigned age_s;
		int at = 0;

		if (sscanf(line, "bridge %4s %45s %n", side, pod, &at) == 2)
			ip_parse(pod, &f.via[strcmp(side, "to") == 0 ? NETPOL_IN : NETPOL_OUT]);
		if (sscanf(line + at, "%45s %45s %hhu %hu %u", from, to, &f.flow.protocol,
			   &f.flow.port, &age_s) != 5)
			continue;
		if (f.flow.protocol && age_s < DENIED_S && ip_parse(from, &f.flow.from) &&
		    ip_parse(to, &f.flow.to))
			traffic_add_packet(p, &f);
	}
	if (denied)
		fclose(denied);
}

/* Sets the bridge ports of a connection. A packet of the connection in either direction, before or
 * after NAT, identifies a port. */
void traffic_place(const struct traffic_packets *p, const struct review *r, const struct ip *asked,
		   struct review_flow *f, bool *matched)
{
	for (size_t i = 0; i < p->n; i++) {
		const struct review_flow *seen = &p->v[i];
		const enum netpol_direction d =
			ip_is_set(&seen->via[NETPOL_OUT]) ? NETPOL_OUT : NETPOL_IN;
		const struct ip *near = d == NETPOL_OUT ? &seen->flow.from : &seen->flow.to,
				*far = d == NETPOL_OUT ? &seen->flow.to : &seen->flow.from;
		const bool of_client = ip_eq(near, &f->flow.from) && ip_eq(far, asked);
		const bool of_server = ip_eq(near, &f->flow.to) &&
				       (ip_eq(far, &f->flow.from) || ip_eq(far, &f->snat));

		if (!(of_client || of_server) || !ip_is_set(&seen->via[d]))
			continue;
		if (store_pod_at(r->store, near) || flows_is_local(near))
			continue; /* the packet is forged, and not from the address's owner */
		f->via[of_client ? NETPOL_OUT : NETPOL_IN] = seen->via[d];
		if (matched)
			matched[i] = true;
	}
	if (is_local(r->subnet, &f->flow.to) || ip_eq(&f->snat, &f->flow.from))
		f->snat = (struct ip){0}; /* this node applies policies before SNAT */
}

/* ---- connections ---- */

struct reading {
	struct traffic *t;
	struct index by_flow;
	/* The number of flows kept beyond the limit, by verdict and by the last byte of the local
	 * address. */
	uint8_t n_extra[2][UINT8_MAX + 1];
};

/* Adds a flow, or merges it into an equal one. Returns false if there is no room. Beyond the limit,
 * each pod and verdict has a share, so a busy pod hides neither another pod nor its own drops. */
static bool keep(struct reading *r, struct review_flow seen)
{
	const struct netpol_flow *f = &seen.flow;
	const uint64_t hash =
		hash_bytes(hash_bytes(f->port * 256u + f->protocol, &f->from, sizeof(f->from)),
			   &f->to, sizeof(f->to));
	struct traffic *t = r->t;
	const bool inbound = is_local(t->review->subnet, &f->to), full = t->n >= t->limit;
	const struct ip *local = inbound ? &f->to : &f->from;
	struct review_verdict v;
	uint8_t *n_extra;
	size_t i;

	for (struct index_walk w = index_walk(&r->by_flow, hash); index_next(&w, &i);) {
		if (seen.n_fast ? t->v[i].n && netpol_flow_eq(&t->v[i].flow, f)
				: is_same(&t->v[i], &seen)) {
			t->v[i].n += seen.n;
			t->v[i].n_fast += seen.n_fast;
			return true;
		}
	}
	if (seen.n_fast || !t->wanted(t->arg, &seen))
		return true;
	v = review_judge(t->review, &seen);
	if (!v.pod[NETPOL_IN] && !v.pod[NETPOL_OUT] && !v.port_of)
		return true;
	n_extra = &r->n_extra[v.denied][local->b[sizeof(local->b) - 1]];
	if (full && *n_extra == TRAFFIC_POD_SHARE)
		return false;
	seen.from_node = inbound && flows_is_local(&f->from);
	if (seen.from_node && !t->wanted(t->arg, &seen))
		return true;
	*n_extra += full;
	t->v = arena_room(t->review->a, t->v, t->n, &t->room, sizeof(*t->v));
	index_add(&r->by_flow, hash, t->n);
	t->v[t->n++] = seen;
	return true;
}

/* Adds a flow. For multicast on the bridge, it also adds a copy for each other local pod. */
static void see(struct reading *r, const struct review_flow *seen)
{
	const struct review *review = r->t->review;
	const struct ip *sender =
		ip_is_set(&seen->via[NETPOL_OUT]) ? &seen->via[NETPOL_OUT] : &seen->flow.from;
	const bool is_copied = seen->flow.protocol == IPPROTO_UDP &&
			       (!seen->n || is_local(review->subnet, sender)) &&
			       packets_is_multicast(review->subnet, &seen->flow.to) &&
			       !r->t->is_ptp(r->t->arg, sender);
	const unsigned kind = review->store->n_of[NETPOL_OWN_POD] ? NETPOL_OWN_POD : NETPOL_POD;
	struct review_flow copy = {seen->flow, .via[NETPOL_OUT] = seen->via[NETPOL_OUT]};
	const struct netpol_item *pod;

	r->t->n_left_out += !keep(r, *seen);
	for (size_t at = 0;
	     is_copied && (pod = store_next(review->store, NETPOL_BIT(kind), &at));) {
		copy.via[NETPOL_IN] = pod->ip[!ip_is_set(&pod->ip[IPV4])];
		if (is_local(review->subnet, &copy.via[NETPOL_IN]) &&
		    pod != store_pod_at(review->store, sender) &&
		    !r->t->is_ptp(r->t->arg, &copy.via[NETPOL_IN]))
			r->t->n_left_out += !keep(r, copy);
	}
}

static struct review_flow flow_of(const struct traffic *t, const struct flows_connection *c,
				  bool *matched)
{
	const struct cidr *subnet = t->review->subnet;
	const bool like_answer = c->picked_up && c->from_port < NETPOL_CLIENT_PORTS &&
				 c->flow.port >= NETPOL_CLIENT_PORTS;
	struct review_flow f = {c->flow, .n = 1, .passed = c->answered && t->enforced,
				.snat = c->after_snat};

	if (like_answer && is_local(subnet, &c->flow.from) && is_local(subnet, &c->flow.to))
		f.back_port = c->from_port;
	traffic_place(t->packets, t->review, &c->before_dnat, &f, matched);
	return f;
}

int traffic_read(struct traffic *t, struct err *err)
{
	_cleanup_(flows_stop) struct flows_walk *walk = NULL;
	struct reading reading = {t};
	bool matched[LIMIT_TRAFFIC_PACKETS] = {false};
	struct fast_agent_flow fast;
	struct flows_connection c;
	int r;

	while ((r = flows_next(&walk, &c, err)) > 0 &&
	       (!t->deadline_ms || clock_ms() < t->deadline_ms)) {
		const struct review_flow f = flow_of(t, &c, matched);
		const bool is_past = !c.open && t->is_past && t->is_past(t->arg, &f);

		if (!c.is_own && !is_past)
			see(&reading, &f);
	}
	t->n_left_out += r > 0;
	for (size_t i = 0; i < t->packets->n; i++) {
		if (!matched[i])
			see(&reading, &t->packets->v[i]);
	}
	while (t->fast && fast_agent_next_flow(t->fast, &fast))
		keep(&reading, (struct review_flow){fast.flow, .n_fast = 1});
	index_fini(&reading.by_flow);
	return MIN(r, 0);
}

/* ---- for the page ---- */

/* Orders rows for qsort(): denied ones first, and then the busiest. */
static int by_weight(const void *a, const void *b)
{
	const struct review_row *x = a, *y = b;

	if (x->denied != y->denied)
		return y->denied - x->denied;
	if (x->n != y->n)
		return x->n < y->n ? 1 : -1;
	return (x->first > y->first) - (x->first < y->first);
}

static void fill(struct traffic_picture *p, const struct traffic *t)
{
	struct page_flows *ret = &p->flows;
	struct review_row *rows;
	size_t n = review_rows(t->review, t->v, t->n, &rows);

	n = review_drop_past(rows, n);
	qsort(rows, n, sizeof(*rows), by_weight);
	ret->more = t->n_left_out || n > PAGE_FLOWS_MAX;
	for (const struct review_row *row = rows; ret->n < MIN(n, PAGE_FLOWS_MAX); row++) {
		struct page_flow *f = &ret->v[ret->n++];

		*f = (struct page_flow){.n = row->n, .denied = row->denied, .ended = row->ended};
		text_add(&TEXT(f->from), "%s", row->from);
		text_add(&TEXT(f->to), "%s", row->to);
		text_add(&TEXT(f->port), "%s", row->port);
		text_add(&TEXT(f->policies), "%s", row->why);
	}
}

static bool is_of_node(void *own, const struct review_flow *f)
{
	return local_pods_at(own, &f->flow.from) || local_pods_at(own, &f->flow.to) ||
	       review_has_via(f);
}

static bool is_ptp(void *own, const struct ip *ip)
{
	const struct local_pod *pod = local_pods_at(own, ip);

	return pod && pod->ptp;
}

const struct page_flows *traffic_draw(struct traffic_picture *p, struct netpol *np,
				      const struct netpol_agent *agent)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct local_pods *own = netpol_has_policies(np) ? netpol_own(np) : NULL;
	const uint64_t began_us = clock_cpu_us();
	struct traffic_packets *packets = arena_new(&a, struct traffic_packets);
	struct review review;
	struct traffic t = {
		.review = &review,
		.packets = packets,
		.wanted = is_of_node,
		.arg = (void *)own,
		.limit = PICTURE_FLOWS,
		.enforced = np->mode == NETPOL_ON,
		.is_ptp = is_ptp,
	};
	struct review_flow denied;
	uint64_t age_s;
	struct err err;

	if (!own || clock_ms() < p->next_ms)
		return own ? &p->flows : NULL;
	review = review_begin(own->store, &a);
	review.node = p->node;
	review.arg = p->arg;
	review.routers = np->routers;
	memcpy(review.subnet, own->subnet, sizeof(review.subnet));
	for (size_t i = 0; netpol_agent_denied(agent, i, &denied, &age_s); i++) {
		if (denied.flow.protocol && age_s < DENIED_S)
			traffic_add_packet(packets, &denied);
	}
	t.deadline_ms = clock_ms() + PICTURE_MS;
	p->flows = (struct page_flows){0};
	if (traffic_read(&t, &err) < 0)
		text_add(&TEXT(p->flows.problem), "%s", err.text);
	fill(p, &t);
	p->next_ms = clock_ms() + PICTURE_SHARE * (clock_cpu_us() - began_us) / 1000;
	return &p->flows;
}
