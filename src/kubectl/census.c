/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/census.h"

#include <string.h>
#include <time.h>

#include "kubectl/answers.h"
#include "kubectl/messages.h"
#include "model/health/status_report.h"
#include "model/service.h"
#include "view/overview_outcomes.h"

/* resourceVersion=0 reads from the API server's cache. */
#define NODES_PATH "/api/v1/nodes?resourceVersion=0"
#define EVENTS_PATH \
	"/api/v1/namespaces/default/events?fieldSelector=source=loden,involvedObject.kind=Node"
#define DNS_PATH                                                       \
	("/apis/discovery.k8s.io/v1/namespaces/" SERVICE_DNS_NAMESPACE \
	 "/endpointslices?labelSelector=" SERVICE_DNS_LABEL "=" SERVICE_DNS_APP)

/* ---- lists ---- */

void census_fini(struct census *census)
{
	arena_fini(&census->nodes.item);
	arena_fini(&census->events.item);
	arena_fini(&census->reports.item);
	node_records_fini(&census->records);
}

/* Decodes a chunk of a JSON list. Errors are ignored here, because kube_read_end() reports them
 * later. */
static void on_list_bytes(void *arg, const char *bytes, size_t n)
{
	struct pb_bytes piece = {(const uint8_t *)bytes, n};

	while (kube_read_next(arg, &piece, NULL) > 0)
		;
}

static void start_list(struct session *s, struct census *census, struct census_list *l,
		       const char *path, kube_read_item_fn *on_item)
{
	struct call_conf conf = {.limit_s = 2 * s->request.timeout_s,
				 .on_bytes[SYSTEM_OUT] = on_list_bytes};

	conf.arg = l->reader = arena_new(&s->a, struct kube_read);
	kube_read_init(l->reader, KUBE_READ_MODE_OBJECT, "");
	kube_read_whole(l->reader, "", &l->item);
	kube_read_custom(l->reader);
	kube_read_items(l->reader, on_item, census);
	l->call = call_start(s, conf, WORDS("get", "--raw", path));
}

static void finish_list(struct session *s, struct census_list *l)
{
	struct err err;

	l->failure = NULL;
	if (!call_wait(s, l->call))
		l->failure = messages_reason(l->call, &s->a);
	else if (kube_read_end(l->reader, &err) < 0)
		l->failure = arena_strdup(&s->a, err.text);
}

static void on_event(void *arg, const json_t *event)
{
	struct census *census = arg;

	listings_read_event(event, &census->records);
}

static void on_report(void *arg, const json_t *lease)
{
	struct census *census = arg;

	census->has_reports |= listings_read_report(lease, census->server_time_s, &census->records);
	if (census->lease_name &&
	    strcmp(listings_text_at(lease, "metadata.name"), census->lease_name) == 0)
		census->report_json = arena_strdup(
			&census->records.a,
			listings_text_at(lease, "metadata.annotations." STATUS_REPORT_ANNOTATION));
}

/* Returns the API server's time, against which the reports' age is measured. The time is the
 * timestamp of a SelfSubjectReview, which all users may create since Kubernetes 1.28. Returns the
 * local time if the request fails. */
static int64_t server_time_s(struct session *s)
{
	const struct kubectl_call *c = call_run(
		s, NULL, WORDS("auth", "whoami", "-o", "jsonpath={.metadata.creationTimestamp}"));
	const int64_t now_s = text_unix_time(buffer_text(&c->out));

	return now_s < 0 ? (int64_t)time(NULL) : now_s;
}

static void start_reports(struct session *s, struct census *census)
{
	if (census->reports.call)
		return;
	census->server_time_s = server_time_s(s);
	start_list(s, census, &census->reports,
		   arena_printf(&s->a, STATUS_REPORT_PATH, s->sets.loden.v->namespace), on_report);
}

/* ---- Nodes ---- */

static void on_node(void *arg, const json_t *o)
{
	struct census *census = arg;
	struct kube_node node;

	listings_read_node(o, &node);
	if (words_is_name(node.name))
		node_records_add_node(&census->records, &node);
}

/* Removes the Node data from all records. Call this if the list of Nodes is incomplete. */
static void forget_nodes(struct node_records *all)
{
	for (size_t i = 0; i < all->by_name.n; i++)
		((struct node_record *)map_at(&all->by_name, i))->object = (struct node_object){0};
}

static void finish_node_list(struct session *s, struct census *census)
{
	finish_list(s, &census->nodes);
	if (census->nodes.failure)
		forget_nodes(&census->records);
}

void census_start_nodes(struct session *s, struct census *census)
{
	if (!agents_are_many(s))
		start_list(s, census, &census->nodes, NODES_PATH, on_node);
}

/* Queries an agent for the Nodes, and returns the agent's output; NULL = no agent has listed the
 * Nodes. */
static const char *ask_for_nodes(struct session *s, struct census *census, struct words services)
{
	const struct agents_answer answer =
		agents_ask_any(s, NULL, 0, words_join(&s->a, WORDS("cluster", "nodes"), services));
	const char *text = answer.failure ? "" : buffer_text(&answer.call->out);

	if (!answers_read_nodes(text, &census->records)) {
		forget_nodes(&census->records);
		return NULL;
	}
	census->nodes.failure = NULL;
	return text;
}

const char *census_finish_nodes(struct session *s, struct census *census, struct words services)
{
	const char *text;

	if (census->nodes.call) {
		finish_node_list(s, census);
		if (!census->nodes.failure)
			return "";
	}
	text = census->forbidden ? NULL : ask_for_nodes(s, census, services);
	if (!text && !census->nodes.call) {
		start_list(s, census, &census->nodes, NODES_PATH, on_node);
		finish_node_list(s, census);
	}
	return text ?: "";
}

void census_read_nodes(struct session *s, struct census *census)
{
	census_start_nodes(s, census);
	census_finish_nodes(s, census, (struct words){0});
}

/* ---- agents ---- */

static struct kubectl_call *start_status(struct session *s, const struct agents_pod *agent)
{
	return agents_start(s, agent, (struct call_conf){0}, WORDS("status", "--json"));
}

static const char *failure_of(struct session *s, const struct kubectl_call *c)
{
	const bool is_truncated = messages_has_run(c) && answers_is_truncated(buffer_text(&c->out));

	return is_truncated ? ANSWERS_TRUNCATED : messages_reason(c, &s->a);
}

void census_add_failure(struct census *census, const char *node, const char *reason)
{
	node_records_add_failure(&census->records, node, reason);
	census->has_failure = true;
}

/* For each agent that has not answered, discards the report in its Lease unless that report is
 * current and the Node is Ready. Otherwise the failure to answer is more informative than the
 * report. */
static void drop_doubtful_reports(struct node_records *all)
{
	for (size_t i = 0; i < all->by_name.n; i++) {
		struct node_record *r = map_at(&all->by_name, i);

		if (!r->failure)
			continue;
		r->expired_version = NULL;
		if (!r->object.ready)
			node_records_add_failure(all, r->name, r->failure);
	}
}

static void take_status(struct session *s, struct census *census, struct agents_pod *agent,
			struct kubectl_call *c)
{
	const char *node = agent->pod.node, *json;

	call_wait(s, c);
	json = buffer_text(&c->out);
	if (messages_is_exec_forbidden(c)) {
		census->forbidden = c;
		return;
	}
	agent->has_answered = messages_has_run(c) &&
			      node_records_add_answer(&census->records, node, json, c->code);
	if (!agent->has_answered)
		census_add_failure(census, node, failure_of(s, c));
	call_release(c);
}

static void ask_each(struct session *s, struct census *census, struct agents_pod **agents, size_t n)
{
	struct kubectl_call **calls = arena_array(&s->a, struct kubectl_call *, n);

	for (size_t i = 0; i < n; i++) {
		if (agents_is_running(agents[i]))
			calls[i] = start_status(s, agents[i]);
	}
	for (size_t i = 0; i < n; i++) {
		if (i && i % SYSTEM_CHILDREN_MAX == 0)
			output_progress(&s->output, "Queried %zu agents", i);
		if (calls[i])
			take_status(s, census, agents[i], calls[i]);
	}
}

/* Queries the agents that have no current report, worst nodes first, up to nodes_max. Nodes that
 * are not Ready are skipped, because they would only make the command wait. */
static void ask_unreported(struct session *s, struct census *census)
{
	const struct overview all = census_judge(s, census, NULL);
	struct agents_pod **agents = arena_array(&s->a, struct agents_pod *, all.n);
	size_t n = 0;

	for (size_t i = 0; i < all.n && n < s->request.nodes_max; i++) {
		struct agents_pod *agent = agents_of(s, all.v[i].name);

		if (agents_is_running(agent) && all.v[i].object.ready && !all.v[i].record->source)
			agents[n++] = agent;
	}
	ask_each(s, census, agents, n);
}

/* Reads only the settings from one agent's status, because all agents probably have the same
 * settings. That agent's node is evaluated like all other nodes. This is used if no agent has
 * written a report. */
static void take_settings(struct session *s, struct census *census, struct kubectl_call *c)
{
	call_wait(s, c);
	if (messages_is_exec_forbidden(c))
		census->forbidden = c;
	node_records_get(&census->records, s->agents.v->pod.node)->status =
		status_summary_read(buffer_text(&c->out), &census->records.a);
}

/* ---- all together ---- */

int census_read(struct session *s, enum census_depth depth, struct census *census)
{
	const struct agents *all = &s->agents;
	struct kubectl_call *one_status = NULL;
	int r = agents_find_loden(s);
	bool asks_all, asks_some;

	if (r < 0)
		return r;
	start_list(s, census, &census->events, EVENTS_PATH, on_event);
	if (depth != CENSUS_ALL && agents_are_many(s))
		start_reports(s, census);
	census_start_nodes(s, census);
	r = agents_list(s, &s->sets.loden, true);
	if (r < 0)
		return r;
	for (size_t i = 0; i < all->n_nodes; i++) {
		const struct agents_pod *agent = all->by_node[i];
		struct node_record *record = node_records_get(&census->records, agent->pod.node);

		record->pod_state = arena_strdup(&census->records.a, agent->pod.state);
		record->is_pod_ready = agents_is_ready(agent);
	}
	asks_some = depth == CENSUS_STATUS && all->n > s->request.nodes_max;
	asks_all = depth != CENSUS_REPORTS && !asks_some;
	if (asks_all)
		ask_each(s, census, all->by_node, all->n_nodes);
	if (!asks_all || census->forbidden || census->has_failure)
		start_reports(s, census);
	if (census->reports.call)
		finish_list(s, &census->reports);
	if (asks_some && !census->has_reports && agents_is_running(all->v))
		one_status = start_status(s, all->v);
	census_finish_nodes(s, census, (struct words){0});
	if (one_status)
		take_settings(s, census, one_status);
	finish_list(s, &census->events);
	drop_doubtful_reports(&census->records);
	if (asks_some && census->has_reports)
		ask_unreported(s, census);
	return 0;
}

struct overview census_judge(struct session *s, const struct census *census, const char *only)
{
	struct overview all = overview(&census->records, time(NULL), &s->a);

	all.kubectl_flags = s->request.cluster_flags;
	for (struct overview_node *n = all.v; only && n < all.v + all.n; n++) {
		if (strcmp(n->name, only) != 0)
			continue;
		n->lost_peer = NULL;
		return (struct overview){n, 1, overview_needs_attention(n), all.kubectl_flags};
	}
	return all;
}

void census_adapt_advice(struct session *s, struct overview *all)
{
	_cleanup_(buffer_fini) struct buffer line = {0};

	for (struct overview_node *n = all->v; n < all->v + all->n_faults; n++) {
		buffer_clear(&line);
		messages_adapt_advice(n->why, n->name, &line);
		n->why = arena_printf(&s->a, "%.*s", (int)strcspn(buffer_text(&line), "\n"),
				      buffer_text(&line));
	}
}

static bool has_ready_endpoint(const json_t *slice)
{
	const json_t *endpoints = json_object_get(slice, "endpoints");

	for (size_t i = 0; i < json_array_size(endpoints); i++) {
		if (!json_is_false(listings_at(json_array_get(endpoints, i), "conditions.ready")))
			return true;
	}
	return false;
}

bool census_awaits_dns(struct session *s, const struct overview *nodes)
{
	json_auto_t *list = NULL;
	const struct kubectl_call *c;
	const json_t *slices;

	if (overview_outcomes_count(nodes, OUTCOME_DNS, OUTCOME_OK))
		return false;
	c = call_run(s, NULL, WORDS("get", "--raw", DNS_PATH));
	if (c->code != 0)
		return !messages_is_list_forbidden(buffer_text(&c->err));
	list = json_loads(buffer_text(&c->out), 0, NULL);
	slices = json_object_get(list, "items");
	for (size_t i = 0; i < json_array_size(slices); i++) {
		if (has_ready_endpoint(json_array_get(slices, i)))
			return false;
	}
	return json_array_size(slices) > 0;
}

struct words census_taints(struct session *s, const char *node)
{
	const struct listings_daemon_set *set = s->sets.loden.v;
	const struct kubectl_call *c = call_run(s, NULL, WORDS("get", "node", node, "-o", "json"));
	json_auto_t *of_node = json_loads(buffer_text(&c->out), 0, NULL);
	json_auto_t *of_set = NULL;
	struct words taints = listings_read_taints(of_node, NULL, &s->a), sentences = {0};

	if (!taints.n)
		return taints;
	c = call_run(s, NULL,
		     WORDS("get", "daemonset", "-n", set->namespace, set->name, "-o", "json"));
	of_set = json_loads(buffer_text(&c->out), 0, NULL);
	taints = listings_read_taints(of_node, of_set, &s->a);
	for (size_t i = 0; of_set && i < taints.n; i++)
		words_add(&s->a, &sentences,
			  arena_printf(&s->a, "the DaemonSet does not tolerate the taint %s of %s",
				       taints.v[i], node));
	return sentences;
}
