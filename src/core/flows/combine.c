/* SPDX-License-Identifier: Apache-2.0 */
#include "core/flows/combine.h"

#include <string.h>

#include "core/flows/apps.h"

/* Nodes may begin or end recording this far apart without causing a gap. kubelet needs up to this
 * long to deliver a change of the ConfigMap. */
#define SAME_PERIOD_S 120

struct combined_node {
	const char *name;
	uint32_t from_s, to_s;
	bool has_answered; /* its answer was complete */
};

static void add_gap(struct combine *c, const char *node, enum flow_gap_reason reason,
		    uint32_t from_s, uint32_t to_s)
{
	struct flow_history *h = &c->result;

	if (to_s < c->since_s)
		return;
	h->gaps = arena_room(c->a, h->gaps, h->n_gaps, &c->room_gaps, sizeof(*h->gaps));
	h->gaps[h->n_gaps++] = (struct flow_gap){node, reason, MAX(from_s, c->since_s), to_s};
}

void combine_node(struct combine *c, const char *name)
{
	workloads_fini(&c->of_node);
	c->nodes = arena_room(c->a, c->nodes, c->n_nodes, &c->room_nodes, sizeof(*c->nodes));
	c->nodes[c->n_nodes++] = (struct combined_node){arena_strdup(c->a, name)};
}

void combine_off(struct combine *c)
{
	c->nodes[c->n_nodes - 1].has_answered = true;
}

static struct known_workload *keep_workload(struct combine *c, const struct workload *w)
{
	struct known_workload *known = workloads_put(&c->workloads, w);

	c->is_full |= !known;
	return known;
}

static bool is_wanted_without_entry(const struct combine *c, const struct workload *w)
{
	const char *namespace = c->filter->namespace;

	return c->keeps_context || !namespace || strcmp(namespace, w->namespace) == 0;
}

/* Adds a workload that the current node has listed. With a filter, the workload may be kept only in
 * `of_node` until a selected entry refers to it. */
static void add_workload(struct combine *c, const struct workload *w, uint32_t last_pod_s)
{
	const bool has_pods = last_pod_s && last_pod_s >= c->since_s;
	struct known_workload *known = NULL;

	if (c->filter)
		c->is_full |= !workloads_put(&c->of_node, w);
	if (!c->filter || (has_pods && is_wanted_without_entry(c, w)))
		known = keep_workload(c, w);
	if (known)
		known->has_pods |= has_pods;
}

static struct flow_end end_on_node(const struct combine *c, enum flow_end_kind kind,
				   const union flow_id *id)
{
	const struct known_workload *known;

	if (kind != FLOW_END_WORKLOAD)
		return (struct flow_end){kind, .ip = id->ip};
	known = map_find(&c->of_node.by_id, &id->workload);
	return known ? (struct flow_end){kind, known->workload} : (struct flow_end){FLOW_END_MANY};
}

/* Applies the filter, and keeps the workloads of an entry that passes. */
static bool select_entry(struct combine *c, const struct flow_entry *e)
{
	const struct flow_record r = {
		.from = end_on_node(c, e->key.from_kind, &e->key.from),
		.to = end_on_node(c, e->key.to_kind, &e->key.to),
		.protocol = e->key.protocol,
		.port = e->key.port,
		.verdict = e->key.verdict,
	};
	const bool is_context = c->keeps_context && (!e->answered || e->key.many_ports);

	if (!is_context && !view_may_select(c->filter, &r))
		return false;
	if (r.from.workload)
		keep_workload(c, r.from.workload);
	if (r.to.workload)
		keep_workload(c, r.to.workload);
	return true;
}

bool combine_entry(struct combine *c, const struct flow_entry *e)
{
	if (e->last_s < c->since_s || (c->filter && !select_entry(c, e)))
		return false;
	if (c->entries.n == LIMIT_COMBINED_ENTRIES && !map_find(&c->entries, &e->key))
		c->is_full = true;
	else
		flow_entry_add(MAP_GET(&c->entries, struct flow_entry, &e->key), e);
	return true;
}

void combine_line(struct combine *c, const struct flow_line *line)
{
	struct combined_node *node = &c->nodes[c->n_nodes - 1];

	switch (line->type) {
	case FLOW_LINE_PERIOD:
		node->from_s = line->from_s;
		node->to_s = line->to_s;
		break;
	case FLOW_LINE_WORKLOAD:
		add_workload(c, &line->workload, line->to_s);
		break;
	case FLOW_LINE_ENTRY:
		combine_entry(c, &line->entry);
		break;
	case FLOW_LINE_GAP:
		add_gap(c, node->name, line->reason, line->from_s, line->to_s);
		break;
	case FLOW_LINE_END:
		node->has_answered = true;
		break;
	}
}

/* ---- the period ---- */

static void find_period(struct combine *c)
{
	struct flow_history *h = &c->result;

	h->n_nodes = c->n_nodes;
	for (size_t i = 0; i < c->n_nodes; i++) {
		const struct combined_node *n = &c->nodes[i];

		if (!n->to_s)
			continue;
		h->from_s = h->n_recording++ ? MIN(h->from_s, n->from_s) : n->from_s;
		h->to_s = MAX(h->to_s, n->to_s);
	}
	h->from_s = MIN(MAX(h->from_s, c->since_s), h->to_s);
}

static void add_missing_periods(struct combine *c, const struct combined_node *n)
{
	const uint32_t from_s = c->result.from_s, to_s = MAX(c->result.to_s, c->since_s);

	if (!n->has_answered || !n->to_s) {
		add_gap(c, n->name, n->has_answered ? FLOW_GAP_NOT_RUNNING : FLOW_GAP_UNREACHABLE,
			from_s, to_s);
		return;
	}
	if (n->from_s > (uint64_t)from_s + SAME_PERIOD_S)
		add_gap(c, n->name, FLOW_GAP_NOT_RUNNING, from_s, n->from_s);
	if ((uint64_t)n->to_s + SAME_PERIOD_S < to_s)
		add_gap(c, n->name, FLOW_GAP_NOT_RUNNING, n->to_s, to_s);
}

/* ---- connections that two nodes have seen ---- */

static struct flow_entry entry_at(const struct combine *c, struct flow_key key, enum flow_side side,
				  enum flow_verdict verdict)
{
	const struct flow_entry *e;

	key.side = side;
	key.verdict = verdict;
	e = map_find(&c->entries, &key);
	return e ? *e : (struct flow_entry){key};
}

static void add(struct flow_entry *sum, struct flow_entry more)
{
	if (more.count)
		flow_entry_add(sum, &more);
}

/* Merges two entries for the same connections. It takes the larger count, because either node may
 * have missed some. */
static struct flow_entry larger_of(struct flow_entry a, struct flow_entry b)
{
	const uint64_t count = MAX(a.count, b.count);

	add(&a, b);
	a.count = count;
	return a;
}

/* Combines what the client's node and the server's node have recorded. Each node records only the
 * verdict of its own pod's policies. */
static struct flow_entry between_nodes(const struct combine *c, const struct flow_key *k,
				       enum flow_verdict verdict)
{
	struct flow_entry client[FLOW_VERDICT__COUNT], server[FLOW_VERDICT__COUNT];
	struct flow_entry *accepted = &server[FLOW_ALLOWED];

	for (enum flow_verdict v = 0; v < FLOW_VERDICT__COUNT; v++) {
		client[v] = entry_at(c, *k, FLOW_SIDE_CLIENT, v);
		server[v] = entry_at(c, *k, FLOW_SIDE_SERVER, v);
	}
	if (verdict == FLOW_WOULD_DROP)
		return larger_of(client[verdict], server[verdict]);
	if (verdict == FLOW_DROPPED) {
		add(&client[verdict], server[verdict]);
		return client[verdict];
	}
	accepted->count -= MIN(accepted->count, client[FLOW_WOULD_DROP].count);
	if (server[FLOW_DROPPED].count || server[FLOW_WOULD_DROP].count)
		return *accepted;
	return larger_of(client[FLOW_ALLOWED], *accepted);
}

/* Returns whether this is the first of the entries whose keys differ only in `side` (client or
 * server). Such entries are combined into one record. */
static bool is_first_side(const struct combine *c, const struct flow_key *k)
{
	for (enum flow_side side = 0; side < k->side; side++) {
		if (entry_at(c, *k, side, k->verdict).count)
			return false;
	}
	return true;
}

/* Returns whether the server's node recorded this entry without identifying the client pod. Such an
 * entry is redundant: the client's node has recorded the same connection, and can identify its own
 * pod. */
static bool is_unnamed_copy(const struct combine *c, const struct flow_key *k)
{
	const bool all_record = c->n_nodes > 1 && c->result.n_recording == c->n_nodes;

	return all_record && k->side == FLOW_SIDE_SERVER && k->from_kind == FLOW_END_POD &&
	       k->verdict == FLOW_ALLOWED;
}

/* ---- the result ---- */

/* Copies a workload into the result, once. `copies` has a slot for each known workload. */
static const struct workload *keep(struct combine *c, const struct workload **copies,
				   const struct known_workload *known)
{
	const struct workload **copy = &copies[map_place(&c->workloads.by_id, known)];
	const struct workload *w = known->workload;
	struct workload *new;

	if (*copy)
		return *copy;
	new = arena_new(c->a, struct workload);
	*new = (struct workload){arena_strdup(c->a, w->namespace), arena_strdup(c->a, w->kind),
				 arena_strdup(c->a, w->name), arena_strdup(c->a, w->labels)};
	c->result.workloads[c->result.n_workloads++] = new;
	return *copy = new;
}

static struct flow_end end_of(struct combine *c, const struct workload **copies,
			      enum flow_end_kind kind, const union flow_id *id)
{
	const struct known_workload *known;

	if (kind != FLOW_END_WORKLOAD)
		return (struct flow_end){kind, .ip = id->ip};
	known = map_find(&c->workloads.by_id, &id->workload);
	return known ? (struct flow_end){kind, keep(c, copies, known)}
		     : (struct flow_end){FLOW_END_MANY}; /* the workload's line was damaged */
}

/* Returns whether the source is the destination pod's own node. A node reaches its own pods from
 * the second address of its subnet, and other pods from the first. Through a NodePort on 127.0.0.1,
 * the source is that loopback address. */
static bool is_from_own_node(const struct flow_key *k)
{
	if (k->from_kind == FLOW_END_OUTSIDE)
		return ip_is_loopback(&k->from.ip);
	return k->from_kind == FLOW_END_NODE && k->from.ip.b[sizeof(k->from.ip.b) - 1] % 2;
}

static void add_record(struct combine *c, const struct workload **copies, const struct flow_key *k)
{
	struct flow_entry sum = entry_at(c, *k, FLOW_SIDE_ONLY, k->verdict);

	add(&sum, between_nodes(c, k, k->verdict));
	if (!sum.count)
		return;
	c->result.records[c->result.n_records++] = (struct flow_record){
		.from = end_of(c, copies, k->from_kind, &k->from),
		.to = end_of(c, copies, k->to_kind, &k->to),
		.protocol = k->protocol,
		.port = k->port,
		.verdict = k->verdict,
		.answered = sum.answered,
		.many_ports = k->many_ports,
		.from_own_node = is_from_own_node(k),
		.count = sum.count,
		.first_s = sum.first_s,
		.last_s = sum.last_s,
	};
}

/* Merges the pods of each app, except one that the filter names. */
static void merge_apps(struct combine *c)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct flow_entry *merged = NULL;
	struct known_workload *known;
	size_t n;

	for (size_t at = MAP_END; (known = map_previous(&c->workloads.by_id, &at));)
		known->keeps_name = c->filter && view_names(c->filter, known->workload);
	n = apps_merge(&c->workloads, &c->entries, &a, &merged);
	for (size_t i = 0; i < n; i++)
		flow_entry_add(MAP_GET(&c->entries, struct flow_entry, &merged[i].key), &merged[i]);
}

struct flow_history combine_finish(struct combine *c)
{
	const struct workload **copies;
	size_t n_known;

	if (!c->keeps_pods)
		merge_apps(c);
	n_known = c->workloads.by_id.n;
	copies = arena_array(c->a, const struct workload *, n_known);
	find_period(c);
	for (size_t i = 0; i < c->n_nodes; i++)
		add_missing_periods(c, &c->nodes[i]);
	c->result.workloads = arena_array(c->a, const struct workload *, n_known);
	c->result.records = arena_array(c->a, struct flow_record, c->entries.n);
	for (size_t i = 0; i < c->entries.n; i++) {
		const struct flow_entry *e = map_at(&c->entries, i);

		if (e->count && is_first_side(c, &e->key) && !is_unnamed_copy(c, &e->key))
			add_record(c, copies, &e->key);
	}
	for (size_t i = 0; i < n_known; i++) {
		const struct known_workload *known = map_at(&c->workloads.by_id, i);

		if (known->has_pods)
			keep(c, copies, known);
	}
	workloads_fini(&c->of_node);
	workloads_fini(&c->workloads);
	map_fini(&c->entries);
	return c->result;
}
