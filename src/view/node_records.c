/* SPDX-License-Identifier: Apache-2.0 */
#include "view/node_records.h"

#include <string.h>

#include "backend/backend.h"
#include "backend/node_of.h"
#include "wire/kube/lease.h"

/* The exit code of `loden status` if the agent is not ready. With a higher code, the command prints
 * no status. */
#define EXIT_NOT_READY 1

struct named_address {
	struct ip ip;
	const char *name;
};

void node_records_fini(struct node_records *all)
{
	map_fini(&all->by_name);
	map_fini(&all->by_address);
	arena_fini(&all->a);
}

struct node_record *node_records_get(struct node_records *all, const char *name)
{
	char key[KUBE_NAME_SIZE] = "";

	text_add(&TEXT(key), "%s", name);
	return MAP_GET(&all->by_name, struct node_record, &key);
}

/* ---- Nodes ---- */

static bool has_lease(const struct kube_node *n, struct lease *ret)
{
	const int r = kube_lease_decode(n, ret, NULL);

	return r == KUBE_LEASE_WHOLE || r == KUBE_LEASE_HALF;
}

struct node_object node_records_object(const struct kube_node *n, struct arena *a)
{
	const struct kube_condition *c = &n->network_unavailable;
	char version[REACH_VERSION_SIZE];
	struct lease l;
	struct node_object o = {
		.is_listed = true,
		.ready = n->ready,
		.leased = kube_anns_get(&n->anns, KUBE_ANN_SUBNET_MANAGER),
		.is_windows = n->windows,
		.ip = {kube_lease_node_address(n, false), kube_lease_node_address(n, true)},
		.backend = "",
		.also = "",
		.is_unavailable = strcmp(c->status, "True") == 0,
	};

	kube_lease_version(&n->anns, version);
	o.version = arena_strdup(a, version);
	if (has_lease(n, &l)) {
		o.backend = backend_name(l.backend);
		o.also = l.also ? backend_name(l.also) : "";
		o.drained = l.also && l.drained;
		o.changes = l.changes;
	}
	/* Cloud controllers and other network plugins also write NetworkUnavailable. So take the
	 * message only if the condition is True, or has the reason that Loden writes. */
	if (o.is_unavailable || strcmp(c->reason, KUBE_UP_REASON) == 0)
		o.problem = strcmp(c->message, KUBE_UP_MESSAGE) ? arena_strdup(a, c->message) : "";
	return o;
}

void node_records_addresses(const struct kube_node *n, struct ip ret[NODE_ADDRESSES_MAX])
{
	struct lease l;
	const bool is_leased = has_lease(n, &l);

	memset(ret, 0, NODE_ADDRESSES_MAX * sizeof(*ret));
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct lease_half *h = &l.half[v6];

		*ret++ = n->internal_ip[v6];
		if (!is_leased || !cidr_is_set(&h->subnet))
			continue;
		*ret++ = h->public_ip;
		*ret++ = h->subnet.ip;
		*ret++ = node_of_gateway(&h->subnet, false);
	}
}

void node_records_add_node(struct node_records *all, const struct kube_node *n)
{
	struct node_object *o = &node_records_get(all, n->name)->object;
	/* Older kubectl plugins set is_windows for every system other than Linux. */
	const bool is_windows = o->is_windows;

	*o = node_records_object(n, &all->a);
	o->is_windows |= is_windows;
	node_records_add_addresses(all, n);
}

/* ---- data from agents ---- */

void node_records_add_event(struct node_records *all, const char *name, struct node_event e)
{
	struct node_event *latest = &node_records_get(all, name)->event;

	if (e.at_s < latest->at_s || (e.at_s == latest->at_s && latest->is_over))
		return;
	*latest = e;
	latest->problem = arena_strdup(&all->a, e.problem);
}

bool node_records_add_answer(struct node_records *all, const char *name, const char *json, int code)
{
	struct status_summary *status = status_summary_read(json, &all->a);
	struct node_record *r = node_records_get(all, name);

	if (!status || !status->problem || code > EXIT_NOT_READY)
		return false;
	status->is_ready = code == 0;
	r->source = NODE_SOURCE_ANSWER;
	r->status = status;
	return true;
}

void node_records_add_failure(struct node_records *all, const char *name, const char *why)
{
	struct node_record *r = node_records_get(all, name);

	r->source = NODE_SOURCE_NONE;
	r->status = NULL;
	r->failure = arena_strdup(&all->a, why);
}

/* ---- names for addresses ---- */

void node_records_add_address(struct node_records *all, const char *name, const struct ip *ip)
{
	if (ip_is_set(ip))
		MAP_GET(&all->by_address, struct named_address, ip)->name =
			arena_strdup(&all->a, name);
}

void node_records_add_addresses(struct node_records *all, const struct kube_node *n)
{
	struct ip ips[NODE_ADDRESSES_MAX];

	node_records_addresses(n, ips);
	for (size_t i = 0; i < ARRAY_SIZE(ips); i++)
		node_records_add_address(all, n->name, &ips[i]);
}

const char *node_records_name(const struct node_records *all, const struct ip *ip)
{
	const struct named_address *found = map_find(&all->by_address, ip);

	return found ? found->name : NULL;
}

static void name_end(const struct node_records *all, struct flow_end *end, struct arena *a)
{
	const char *name = node_records_name(all, &end->ip);

	end->node = name ? arena_strdup(a, name) : NULL;
	if (name)
		end->kind = FLOW_END_NODE;
}

void node_records_name_ends(const struct node_records *all, struct flow_history *h, struct arena *a)
{
	for (size_t i = 0; i < h->n_records; i++) {
		name_end(all, &h->records[i].from, a);
		name_end(all, &h->records[i].to, a);
	}
}
