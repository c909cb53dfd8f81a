/* SPDX-License-Identifier: Apache-2.0 */
#include "model/hostport.h"

#include <stdlib.h>
#include <string.h>

const char *const hostport_set_names[] = {"ports", "ports_at", "hairpin", "masqueraded",
					  "services"};
static_assert(ARRAY_SIZE(hostport_set_names) == HOSTPORT__COUNT, "a set without a name");

static bool is_map(enum hostport_set set)
{
	return set == HOSTPORT_ANY || set == HOSTPORT_AT;
}

int hostport_cmp(const struct hostport *a, const struct hostport *b)
{
	int d = (int)a->set - (int)b->set;

	if (!d)
		d = ip_cmp(&a->at, &b->at);
	if (!d && is_map(a->set))
		return a->proto != b->proto ? a->proto - b->proto : a->port - b->port;
	return d ? d : ip_cmp(&a->pod, &b->pod);
}

bool hostport_eq(const struct hostport *a, const struct hostport *b)
{
	return hostport_cmp(a, b) == 0 && ip_eq(&a->pod, &b->pod) && a->pod_port == b->pod_port &&
	       strcmp(a->owner, b->owner) == 0;
}

static int cmp(const void *a, const void *b)
{
	return hostport_cmp(a, b);
}

static int order(const void *a, const void *b)
{
	const struct hostport *x = a, *y = b;
	int d = hostport_cmp(x, y);

	return d ? d : x->pod_port - y->pod_port;
}

void hostport_sort(struct hostports *p)
{
	size_t n = 0;

	if (!p->n)
		return;
	qsort(p->v, p->n, sizeof(*p->v), order);
	for (size_t i = 0; i < p->n; i++) {
		if (!n || hostport_cmp(&p->v[n - 1], &p->v[i]) != 0)
			p->v[n++] = p->v[i];
	}
	p->n = n;
}

struct hostport *hostport_find(const struct hostports *in, const struct hostport *p)
{
	return in->n ? bsearch(p, in->v, in->n, sizeof(*in->v), cmp) : NULL;
}

/* As the rules do: first the port at this address, then that at all addresses. */
static const struct hostport *port_of(const struct hostports *in, const struct connection *c)
{
	struct hostport key = {.set = HOSTPORT_ANY, .proto = c->proto, .port = c->to_port};
	const struct hostport *any = hostport_find(in, &key), *at;

	key.set = HOSTPORT_AT;
	key.at = c->to;
	at = hostport_find(in, &key);
	return at ? at : any;
}

bool hostport_misleads(const struct hostports *changed, const struct hostports *now,
		       const struct connection *c)
{
	const struct hostport service = {.set = HOSTPORT_SERVICE, .at = c->to};
	const struct hostport *p = port_of(now, c);

	if (!port_of(changed, c) || hostport_find(now, &service))
		return false;
	return !ip_eq(&c->answers, p ? &p->pod : &c->to) ||
	       c->answers_port != (p ? p->pod_port : c->to_port);
}
