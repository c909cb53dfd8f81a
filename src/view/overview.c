/* SPDX-License-Identifier: Apache-2.0 */
#include "view/overview.h"

#include <stdlib.h>
#include <string.h>

#include "core/status/announce.h"
#include "model/health/facts.h"

/* The agent rewrites a problem's Event within this time, for as long as the problem lasts. */
#define EVENT_FRESH_S ((ANNOUNCE_EVERY_MS + ANNOUNCE_AFTER_MS) / 1000)

const char *const overview_state_ids[] = {"cut-off", "no-agent", "agent-down", "not-ready",
					  "unknown", "problem",	 "ok-again",   "flannel",
					  "ok",	     "not-linux"};
static_assert(ARRAY_SIZE(overview_state_ids) == OVERVIEW__COUNT, "a state without an id");

const struct overview_setting overview_settings[SETTING__COUNT] = {
	[SETTING_BACKEND] = {"backend", "vxlan|host-gw|wireguard|ipip|udp|alloc|extension"},
	[SETTING_ENCRYPTION] = {"encryption", "enforced|off"},
	[SETTING_POLICIES] = {"policies", "on|audit|off"},
	[SETTING_SHORTCUT] = {"shortcut", "on|off"},
	[SETTING_FAST_PATH] = {"fast-path", "on|off"},
	[SETTING_IPV6] = {"ipv6", "on|off"},
	[SETTING_CLUSTER_POLICIES] = {"cluster-policies", "on|audit|off"},
};

/* ---- untrusted strings ---- */

static const char *escaped(const char *text, struct arena *a)
{
	char buf[FACT_VALUE_SIZE];

	return text && *text ? arena_strdup(a, fact_escape(buf, text, "")) : "";
}

static void copy_notes(const struct status_summary *from, struct arena *a, struct status_note *to)
{
	for (size_t i = 0; i < from->n_notes; i++) {
		to[i] = from->notes[i];
		to[i].id = escaped(to[i].id, a);
		to[i].text = escaped(to[i].text, a);
		to[i].cause = to + (to[i].cause - from->notes);
	}
}

/* Copies the parts of a record that the overview shows. If the node has no status, its only known
 * setting is the backend, which comes from its lease. */
static struct overview_node copy_record(const struct node_record *r, struct arena *a)
{
	struct overview_node n = {escaped(r->name, a), r, r->object};
	struct status_summary *s = &n.status;

	n.object.version = escaped(r->object.version, a);
	n.object.backend = escaped(r->object.backend, a);
	n.object.also = escaped(r->object.also, a);
	if (r->status) {
		*s = *r->status;
		s->notes = arena_array(a, struct status_note, s->n_notes);
		copy_notes(r->status, a, s->notes);
	}
	for (enum outcome_id id = 0; id < OUTCOME__COUNT; id++) {
		struct outcome *o = &s->outcomes[id];

		if (!outcome_is_omitted(id, o))
			o->reason = o->reason ? escaped(o->reason, a) : "not reported";
	}
	for (size_t i = 0; i < SETTING__COUNT; i++)
		s->setting[i] = escaped(s->setting[i], a);
	if (!*s->setting[SETTING_BACKEND])
		s->setting[SETTING_BACKEND] = *n.object.also ? "changing" : n.object.backend;
	return n;
}

/* ---- judging one node ---- */

static void set(struct overview_node *n, enum overview_state state, const char *why)
{
	n->state = state;
	n->why = why;
}

static bool is_running(const struct node_record *r)
{
	return r->pod_state && strcmp(r->pod_state, "Running") == 0;
}

/* Returns whether the node has a current status. A report counts only while the agent's pod runs,
 * because a report can outlive the agent. */
static bool has_answered(const struct node_record *r)
{
	return r->source == NODE_SOURCE_ANSWER ||
	       (r->source == NODE_SOURCE_REPORT && is_running(r));
}

/* Returns whether the agent has stopped renewing its report. An expired report of another version
 * does not count, because a rollback leaves such a report behind. */
static bool has_expired(const struct node_record *r)
{
	return r->expired_version && strcmp(r->expired_version, r->object.version ?: "") == 0;
}

static void judge_answer(struct overview_node *n, struct arena *a)
{
	const struct node_record *r = n->record;
	const struct status_summary *s = &n->status;

	if (!s->is_ready || *s->problem) {
		set(n, s->is_ready ? OVERVIEW_PROBLEM : OVERVIEW_NOT_READY, s->problem);
		n->problem = s->problem_id;
	} else if (r->pod_state && !is_running(r)) {
		set(n, OVERVIEW_PROBLEM,
		    arena_printf(a, "the agent works, but its pod is %s", r->pod_state));
	} else if (r->failure) {
		/* The report shows no fault, but the node may have failed since the report was
		 * written. */
		set(n, OVERVIEW_NOT_KNOWN,
		    arena_printf(a, "its agent reports no fault, but could not be queried: %s",
				 r->failure));
	}
}

static void take_event(struct overview_node *n, enum overview_state state)
{
	set(n, state, n->record->event.problem);
	n->problem = n->record->event.problem_id;
	n->old = true;
}

/* Evaluates a node whose agent has not answered, from its objects in the API server. */
static void judge_reports(struct overview_node *n, bool has_open_event, struct arena *a)
{
	const struct node_record *r = n->record;
	const struct node_object *o = &r->object;

	if (!r->pod_state && o->is_windows) {
		set(n, OVERVIEW_NOT_LINUX, "");
	} else if (!r->pod_state) {
		set(n, OVERVIEW_NO_AGENT,
		    o->leased
			    ? "the Node has no agent pod. An agent or flanneld has run there, or "
			      "runs outside of the DaemonSet"
			    : "the Node has no agent pod, and no agent has announced itself: pods "
			      "there reach no other node");
	} else if (!is_running(r)) {
		set(n, OVERVIEW_AGENT_DOWN, arena_printf(a, "its pod is %s", r->pod_state));
	} else if (!o->ready && o->leased && !o->is_unavailable) {
		set(n, OVERVIEW_NOT_KNOWN,
		    "the Node is not Ready, so all that is known about its agent is OLD");
	} else if (o->leased && !*o->version) {
		set(n, OVERVIEW_FLANNEL, "runs flannel or Loden 0.1.0, which report nothing");
	} else if (has_expired(r)) {
		set(n, OVERVIEW_NOT_KNOWN, "its agent has stopped reporting to the API server");
		n->old = true;
		n->age_s = r->report_age_s;
	} else if (o->problem && *o->problem) {
		set(n, o->is_unavailable ? OVERVIEW_NOT_READY : OVERVIEW_PROBLEM, o->problem);
		n->old = true;
		if (has_open_event) /* only the Event has the fault's id */
			take_event(n, n->state);
	} else if (r->failure) {
		set(n, OVERVIEW_NOT_KNOWN,
		    arena_printf(a, "its agent could not be queried: %s", r->failure));
	} else if (o->is_unavailable || !r->is_pod_ready) {
		set(n, OVERVIEW_NOT_READY, "its agent pod is not ready, and has not said why yet");
	} else if (has_open_event && !o->problem) {
		take_event(n, OVERVIEW_PROBLEM);
	}
}

/* Returns the root cause of the node's problem. The problem is the first condition in an agent's
 * status. */
static const struct status_note *find_cause(const struct overview_node *n, struct arena *a)
{
	const struct status_summary *s = &n->status;
	const bool is_current = n->problem != FAULT_NONE && !n->old;
	struct status_note *other;

	if (is_current && s->n_notes && fault_of_condition(s->notes->id, NULL) == n->problem)
		return s->notes->cause;
	other = arena_new(a, struct status_note);
	other->fault = n->problem;
	return other;
}

struct overview_node overview_judge(const struct node_record *r, int64_t now_s, struct arena *a)
{
	struct overview_node n = copy_record(r, a);
	const struct node_event *e = &r->event;

	set(&n, OVERVIEW_OK, "");
	n.age_s = e->problem ? MAX(now_s - e->at_s, 0) : -1;
	if (has_answered(r))
		judge_answer(&n, a);
	else
		judge_reports(&n, e->problem && !e->is_over && n.age_s <= EVENT_FRESH_S, a);
	if (n.state == OVERVIEW_OK && e->problem)
		take_event(&n, OVERVIEW_EARLIER);
	if (r->source == NODE_SOURCE_REPORT && !n.old)
		n.age_s = r->report_age_s;
	if (n.state == OVERVIEW_PROBLEM && n.problem == FAULT_PODS_CUT_OFF)
		n.state = OVERVIEW_CUT_OFF;
	n.why = escaped(n.why, a);
	n.cause = find_cause(&n, a);
	return n;
}

bool overview_needs_attention(const struct overview_node *n)
{
	return n->state < OVERVIEW_EARLIER;
}

/* ---- names for addresses ---- */

struct known {
	struct ip ip;
	const struct overview_node *node;
};

static const struct overview_node *node_at(const struct map *addresses, const struct ip *ip)
{
	const struct known *k = map_find(addresses, ip);

	return k && ip_is_set(ip) ? k->node : NULL;
}

/* Returns `why` with node names added: "192.168.0.2" becomes "b (192.168.0.2)". Addresses with a
 * port or a prefix length, and addresses in a command, stay unchanged. */
static const char *with_names(const char *why, const struct map *addresses, struct arena *a)
{
	char buf[2 * FACT_VALUE_SIZE] = "";
	struct text t = TEXT(buf);
	bool in_command = false;

	for (size_t n; *why; why += n) {
		const struct overview_node *node = NULL;
		char word[IP_STRLEN] = "";
		struct ip ip;
		size_t len;

		n = len = MAX(strcspn(why, " "), (size_t)1);
		len -= len > 1 && strchr(":,;.", why[len - 1]);
		text_add(&TEXT(word), "%.*s", (int)len, why);
		if (!in_command && ip_parse(word, &ip))
			node = node_at(addresses, &ip);
		if (node)
			text_add(&t, "%s (%s)%.*s", node->name, word, (int)(n - len), why + len);
		else
			text_add(&t, "%.*s", (int)n, why);
		if (*why != ' ')
			in_command = *why == '-' || strcmp(word, "why") == 0;
	}
	return arena_strdup(a, buf);
}

/* Adds node names to the texts, because older agents name other nodes only by their addresses. */
static void name_addresses(struct overview_node *n, const struct map *addresses, struct arena *a)
{
	if (n->old || has_answered(n->record))
		n->why = with_names(n->why, addresses, a);
	for (size_t i = 0; i < n->status.n_notes; i++)
		n->status.notes[i].text = with_names(n->status.notes[i].text, addresses, a);
}

/* ---- all nodes ---- */

/* Returns whether the fault of `peer` explains why `n` cannot reach `peer`. */
static bool is_to_blame(const struct overview_node *peer, const struct overview_node *n,
			const struct map *addresses)
{
	const bool is_isolated = fault_isolates_node(peer->problem);
	const bool is_about_n = node_at(addresses, &peer->cause->peer) == n &&
				fault_explains(peer->cause->fault, FAULT_SOME_NODES_LOST);

	return !peer->old && (is_isolated || is_about_n) && peer->cause->fault != n->cause->fault;
}

static const struct overview_node *find_lost_peer(const struct overview_node *n, size_t n_nodes,
						  const struct map *addresses)
{
	const struct overview_node *peer = node_at(addresses, &n->cause->peer);
	const bool has_lost_only_it = n->cause->fault == FAULT_SOME_NODES_LOST ||
				      (n->cause->fault == FAULT_ALL_NODES_LOST && n_nodes == 2);

	return peer && has_lost_only_it && is_to_blame(peer, n, addresses) ? peer : NULL;
}

/* Returns the sort key. A node whose only problem is a faulty peer comes after all other faults. */
static int urgency(const struct overview_node *n)
{
	return n->lost_peer ? 2 * OVERVIEW_EARLIER - 1 : 2 * (int)n->state;
}

/* Compares as for qsort(); 0 = the nodes share an entry. */
static int compare_faults(const struct overview_node *a, const struct overview_node *b)
{
	const int row_a = a->cause->fault ?: FAULT__COUNT, row_b = b->cause->fault ?: FAULT__COUNT;

	if (urgency(a) != urgency(b) || !overview_needs_attention(a))
		return urgency(a) - urgency(b);
	return row_a - row_b ?: a->old - b->old;
}

static int worst_first(const void *one, const void *other)
{
	const struct overview_node *a = one, *b = other;

	return compare_faults(a, b) ?: strcmp(a->name, b->name);
}

bool overview_is_alike(const struct overview_node *a, const struct overview_node *b)
{
	return compare_faults(a, b) == 0;
}

struct overview overview(const struct node_records *all, int64_t now_s, struct arena *a)
{
	struct overview_node *v = arena_array(a, struct overview_node, all->by_name.n + 1);
	_cleanup_(map_fini) struct map addresses = {0};
	struct overview o = {.n = 0};

	for (size_t i = 0; i < all->by_name.n; i++) {
		const struct node_record *r = map_at(&all->by_name, i);

		if (!r->object.is_listed)
			continue;
		v[o.n] = overview_judge(r, now_s, a);
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			MAP_GET(&addresses, struct known, &r->object.ip[v6])->node = &v[o.n];
		o.n_faults += overview_needs_attention(&v[o.n++]);
	}
	for (size_t i = 0; i < o.n; i++) {
		name_addresses(&v[i], &addresses, a);
		v[i].lost_peer = find_lost_peer(&v[i], o.n, &addresses);
	}
	/* Sort a copy, because `lost_peer` points into the unsorted array. */
	o.v = memcpy(arena_array(a, struct overview_node, o.n + 1), v, o.n * sizeof(*v));
	qsort(o.v, o.n, sizeof(*o.v), worst_first);
	return o;
}
