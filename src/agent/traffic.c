/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/traffic.h"

#include <stdlib.h>

#include "base/hash.h"
#include "os/clock.h"
#include "os/kernel/flows.h"

#define DENIED_S      600 /* so long a denied connection is shown */
#define PROBES_MIN    3	  /* `loden why` sends so many at least, and one more from the node */
#define PICTURE_SHARE 20  /* so many times as long as it took, the next one waits */

struct reading {
	struct traffic *t;
	struct index by_flow;
	struct reading *probes;
};

static void see(struct reading *r, const struct review_flow *seen)
{
	const struct netpol_flow *f = &seen->flow;
	const uint64_t hash =
		hash_bytes(hash_bytes(f->port * 256u + f->protocol, &f->from, sizeof(f->from)),
			   &f->to, sizeof(f->to));
	struct traffic *t = r->t;
	size_t i;

	if (t->own && !own_at(t->own, &f->from) && !own_at(t->own, &f->to))
		return;
	for (struct index_walk w = index_walk(&r->by_flow, hash); index_next(&w, &i);) {
		if (netpol_flow_eq(&t->v[i].flow, f) && t->v[i].passed == seen->passed) {
			t->v[i].n += seen->n;
			t->v[i].n_fast += seen->n_fast;
			return;
		}
	}
	t->cut = t->own && t->n == LIMIT_TRAFFIC_FLOWS;
	if (t->cut)
		return;
	t->v = arena_room(t->a, t->v, t->n, &t->room, sizeof(*t->v));
	index_add(&r->by_flow, hash, t->n);
	t->v[t->n] = *seen;
	t->v[t->n++].from_node =
		cidr_contains(&t->subnet[!ip_is_v4(&f->to)], &f->to) && flows_is_local(&f->from);
}

static bool on_connection(void *arg, const struct flows_connection *c)
{
	struct reading *r = arg;

	see(c->like_probe ? r->probes : r,
	    &(struct review_flow){c->flow, .n = 1, .passed = c->answered && r->t->enforced});
	return c->ended;
}

int traffic_read(struct traffic *t, FILE *denied, struct err *err)
{
	char line[200], from[IP_STRLEN], to[IP_STRLEN];
	struct traffic likely = *t;
	struct reading probes = {&likely}, reading = {t, .probes = &probes};
	struct fast_agent_flow fast;
	struct netpol_flow f;
	unsigned age_s;
	int r;

	/* These come first, so that the limit leaves none out. */
	while (denied && fgets(line, sizeof(line), denied)) {
		if (sscanf(line, "%45s %45s %hhu %hu %u", from, to, &f.protocol, &f.port, &age_s) ==
			    5 &&
		    ip_parse(from, &f.from) && ip_parse(to, &f.to) && age_s < DENIED_S)
			see(&reading, &(struct review_flow){f});
	}
	r = flows_each(on_connection, &reading, err);
	while (t->fast && fast_agent_next_flow(t->fast, &fast))
		see(&reading, &(struct review_flow){fast.flow, .passed = t->enforced, .n_fast = 1});
	for (size_t i = 0; i < likely.n; i++) {
		if (likely.v[i].n < PROBES_MIN && !likely.v[i].from_node)
			see(&reading, &likely.v[i]);
	}
	index_fini(&probes.by_flow);
	index_fini(&reading.by_flow);
	return MIN(r, 0);
}

/* ---- for the page ---- */

/* Drops first, and then the busiest. */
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
	struct review review = review_begin(t->own->store, t->a);
	struct review_row *rows;
	size_t n;

	review.node = p->node;
	review.arg = p->arg;
	n = review_rows(&review, t->v, t->n, &rows);
	n = review_drop_past(rows, n);
	qsort(rows, n, sizeof(*rows), by_weight);
	ret->more = t->cut || n > PAGE_FLOWS_MAX;
	for (const struct review_row *row = rows; ret->n < MIN(n, PAGE_FLOWS_MAX); row++) {
		struct page_flow *f = &ret->v[ret->n++];

		*f = (struct page_flow){.n = row->n, .denied = row->denied, .ended = row->ended};
		text_add(&TEXT(f->from), "%s", row->from);
		text_add(&TEXT(f->to), "%s", row->to);
		text_add(&TEXT(f->port), "%s", row->port);
		text_add(&TEXT(f->policies), "%s", row->why);
	}
}

const struct page_flows *traffic_draw(struct traffic_picture *p, struct netpol *np,
				      const struct netpol_agent *agent)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct traffic t = {&a,
			    {np->conf.subnet[IPV4], np->conf.subnet[IPV6]},
			    netpol_own(np),
			    np->mode == NETPOL_ON};
	const uint64_t began_ms = clock_ms();
	char *lines = NULL;
	size_t n_bytes = 0;
	struct err err;
	FILE *denied;

	if (!t.own || began_ms < p->next_ms)
		return t.own ? &p->flows : NULL;
	denied = MUST(open_memstream(&lines, &n_bytes));
	netpol_agent_denied(agent, denied);
	fclose(denied);
	denied = fmemopen(lines, n_bytes, "r");
	p->flows = (struct page_flows){0};
	if (traffic_read(&t, denied, &err) < 0)
		text_add(&TEXT(p->flows.problem), "%s", err.text);
	if (denied)
		fclose(denied);
	free(lines);
	fill(p, &t);
	p->next_ms = clock_ms() + PICTURE_SHARE * (clock_ms() - began_ms);
	return &p->flows;
}
