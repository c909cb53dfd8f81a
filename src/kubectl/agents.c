/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/agents.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "kubectl/answers.h"
#include "kubectl/messages.h"
#include "kubectl/session.h"

#define SPEAKERS_MAX	   3
#define POD_SUFFIX_BYTES   5 /* the length of the random suffix of a DaemonSet's pod names */
/* Kubernetes truncates a pod name to this length before adding the suffix. */
#define POD_PREFIX_MAX	   58
#define ALWAYS_TRUSTED	   "namespace/kube-flannel\nnamespace/kube-system\n"
#define NAME_THE_NAMESPACE "--loden-namespace NAME"

enum {
	FORBIDDEN = 1
}; /* a result of list_sets(): the user may not list the DaemonSets */

/* ---- DaemonSets ---- */

static void add_set(struct session *s, const struct listings_daemon_set *set)
{
	struct daemon_set_list *l = set->is_loden ? &s->sets.loden : &s->sets.flannel;

	l->v = arena_room(&s->lasting, l->v, l->n, &l->room, sizeof(*l->v));
	l->v[l->n++] = *set;
}

/* Sets s->sets from kubectl's lines. Keeps only each DaemonSet's first container that runs Loden or
 * flannel. */
static void read_sets(struct session *s, const char *lines)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	struct listings_daemon_set set, last = {.namespace = "", .name = ""};

	s->sets = (struct daemon_sets){0};
	for (char *line; (line = buffer_next_line(&copy, &lines));) {
		if (!listings_read_daemon_set(line, &s->lasting, &set))
			continue;
		if (strcmp(set.namespace, last.namespace) != 0 || strcmp(set.name, last.name) != 0)
			add_set(s, &set);
		last = set;
	}
}

/* Lists the DaemonSets of a namespace into s->sets; NULL = all namespaces. With the result
 * FORBIDDEN, s->failure has the reason. */
static int list_sets(struct session *s, const char *namespace)
{
	const char *scope = namespace ? arena_printf(&s->a, "--namespace=%s", namespace) : "-A";
	const struct kubectl_call *c = call_run(
		s, NULL, WORDS("get", "daemonsets", scope, "-o", listings_daemon_set_format));

	if (c->code == 0) {
		read_sets(s, buffer_text(&c->out));
		return 0;
	}
	if (!messages_is_list_forbidden(buffer_text(&c->err)))
		return session_fail(s, "kubectl cannot reach the cluster: %s",
				    messages_reason(c, &s->a));
	session_fail(s,
		     "%s. If the agents are in a namespace that you may read: " NAME_THE_NAMESPACE,
		     messages_reason(c, &s->a));
	return FORBIDDEN;
}

static bool is_listed(const struct listings_daemon_set *set, const char *namespaces)
{
	char line[KUBE_NAME_SIZE];

	text_add(&TEXT(line), "namespace/%s", set->namespace);
	return text_has_line(namespaces, line, strlen(line));
}

/* Removes the DaemonSets that a tenant may have created. Pod Security rejects only a tenant's
 * privileged pods, not the DaemonSets. DaemonSets in kube-flannel, kube-system and privileged
 * namespaces are kept: only an administrator can use those two namespaces, or label a namespace as
 * privileged. */
static void keep_trusted(struct session *s, struct daemon_set_list *l,
			 struct kubectl_call **privileged, const char **ret_ignored)
{
	size_t n = 0;

	for (const struct listings_daemon_set *set = l->v; l->n && set < l->v + l->n; set++) {
		const bool is_usual = is_listed(set, ALWAYS_TRUSTED);

		if (!is_usual && !*privileged)
			*privileged =
				call_run(s, NULL,
					 WORDS("get", "namespaces", "-l",
					       "pod-security.kubernetes.io/enforce=privileged",
					       "-o", "name"));
		if (is_usual || is_listed(set, buffer_text(&(*privileged)->out)))
			l->v[n++] = *set;
		else if (!*ret_ignored)
			*ret_ignored = arena_printf(&s->a, "%s/%s", set->namespace, set->name);
	}
	l->n = n;
}

static int list_trusted_sets(struct session *s, const char *namespace, const char **ret_ignored)
{
	const int r = list_sets(s, namespace);
	struct kubectl_call *privileged = NULL;

	if (r != 0)
		return r;
	*ret_ignored = NULL;
	keep_trusted(s, &s->sets.loden, &privileged, ret_ignored);
	keep_trusted(s, &s->sets.flannel, &privileged, ret_ignored);
	return 0;
}

static int search_sets(struct session *s, const char **ret_ignored)
{
	static const char *const scopes[] = {NULL, "kube-flannel", "kube-system"};
	struct request *request = &s->request;
	int r = FORBIDDEN;

	if (request->maybe_loden_namespace)
		r = list_trusted_sets(s, request->maybe_loden_namespace, ret_ignored);
	if (r == 0 && s->sets.loden.n) {
		request->loden_namespace = request->maybe_loden_namespace;
		return 0;
	}
	for (size_t i = 0; r >= 0 && i < ARRAY_SIZE(scopes); i++) {
		r = list_trusted_sets(s, scopes[i], ret_ignored);
		if (r == 0)
			break;
	}
	return r;
}

int agents_find_sets(struct session *s)
{
	const char *named = s->request.loden_namespace, *ignored = NULL;
	int r = context_open(s);

	if (r < 0)
		return r;
	output_progress(&s->output, "Looking for the agents");
	r = named ? list_sets(s, named) : search_sets(s, &ignored);
	if (s->request.loden_namespace) /* printed commands must find the same agents */
		s->output.conf.cluster_flags =
			arena_printf(&s->lasting, "%s --loden-namespace=%s",
				     s->request.cluster_flags, s->request.loden_namespace);
	if (r == 0 && ignored)
		buffer_printf(
			&s->output.notes,
			"Ignoring the DaemonSet %s: its namespace is not known to have the Pod "
			"Security level privileged.\n"
			"If you have installed it yourself, name its namespace: " NAME_THE_NAMESPACE
			"\n",
			ignored);
	return -abs(r);
}

/* Fails if several namespaces have a DaemonSet of Loden. The plugin runs the DaemonSet's image in
 * privileged pods, so the user must choose the namespace. */
static int check_one_namespace(struct session *s)
{
	const struct daemon_set_list *l = &s->sets.loden;
	const char *all = "";
	size_t n = 0;

	for (size_t i = 0; i < l->n; i++) {
		if (i && strcmp(l->v[i].namespace, l->v[i - 1].namespace) == 0)
			continue;
		all = arena_printf(&s->a, "%s %s", all, l->v[i].namespace);
		n++;
	}
	if (n == 1)
		return 0;
	return session_fail(
		s,
		"several namespaces have a DaemonSet of Loden:%s. Choose one: " NAME_THE_NAMESPACE,
		all);
}

int agents_find_loden(struct session *s)
{
	const int r = s->sets.loden.n ? 0 : agents_find_sets(s);
	const char *named = s->request.loden_namespace;

	if (r < 0)
		return r;
	if (s->sets.loden.n)
		return check_one_namespace(s);
	if (s->sets.flannel.n)
		return session_fail(s, "this cluster runs flannel, not Loden. To check before a "
				       "migration: kubectl loden check --image IMAGE");
	return session_fail(s,
			    "no DaemonSet%s%s runs Loden. To see which cluster this is: kubectl "
			    "config current-context\n"
			    "To check a node before the installation: kubectl loden check --image "
			    "IMAGE",
			    named ? " in the namespace " : "", named ?: "");
}

bool agents_are_many(const struct session *s)
{
	uint64_t n = 0;

	for (size_t i = 0; i < s->sets.loden.n; i++)
		n += s->sets.loden.v[i].n_pods;
	return n > s->request.list_max;
}

/* ---- the DaemonSets' pods ---- */

/* Lists the DaemonSet's pods through an agent. Returns a call whose output has the lines of
 * `kubectl get pods`, or NULL on failure. An agent is faster, because it can fetch only the table.
 * kubectl always fetches each pod's metadata, which takes 4 s for 5,000 pods. */
static struct kubectl_call *list_by_agent(struct session *s, const struct listings_daemon_set *set)
{
	const struct call_conf briefly = {.limit_s = s->request.timeout_s / 3 + 1};
	const char *path = arena_printf(&s->a,
					"/api/v1/namespaces/%s/pods?labelSelector=%s"
					"&fieldSelector=status.phase=Running&limit=1",
					set->namespace, set->selector);
	struct kubectl_call *one = call_start(s, briefly, WORDS("get", "--raw", path)), *all;
	struct agents_pod speaker = {
		.pod.state = "Running", .set = set, .container = set->container};
	_cleanup_(buffer_fini) struct buffer table = {0};
	json_auto_t *list = NULL;

	if (call_wait(s, one))
		list = json_loads(buffer_text(&one->out), 0, NULL);
	speaker.pod.name = listings_text_at(json_array_get(json_object_get(list, "items"), 0),
					    "metadata.name");
	if (!words_is_name(speaker.pod.name))
		return NULL;
	all = agents_start(s, &speaker, briefly,
			   WORDS("cluster", "pods", set->namespace, set->selector));
	if (!call_wait(s, all))
		return NULL;
	table = all->out;
	all->out = (struct buffer){0};
	return answers_read_pods(buffer_text(&table), speaker.pod.name, &all->out) ? all : NULL;
}

static struct kubectl_call *start_list(struct session *s, const struct listings_daemon_set *set)
{
	return call_start(s, (struct call_conf){.limit_s = 2 * s->request.timeout_s},
			  WORDS("get", "pods", "-n", set->namespace, "-l", set->selector, "-o",
				"wide", "--show-labels", "--no-headers", "--chunk-size=0"));
}

/* Returns whether the pod's name shows that the pod belongs to this DaemonSet. Labels are not
 * enough, because the selectors of two DaemonSets may overlap. */
static bool is_pod_of(const char *pod, const struct listings_daemon_set *set)
{
	char prefix[POD_PREFIX_MAX + 1];

	text_add(&TEXT(prefix), "%s-", set->name);
	return text_begins(pod, prefix) && strlen(pod) == strlen(prefix) + POD_SUFFIX_BYTES;
}

static void read_pods(struct session *s, const struct listings_daemon_set *set, const char *lines,
		      size_t *room)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	struct agents *all = &s->agents;
	struct listings_pod pod;

	for (char *line; (line = buffer_next_line(&copy, &lines));) {
		if (!listings_read_pod(line, &s->a, &pod) || !is_pod_of(pod.name, set))
			continue;
		all->v = arena_room(&s->a, all->v, all->n, room, sizeof(*all->v));
		all->v[all->n++] = (struct agents_pod){pod, set, set->container};
	}
}

bool agents_is_running(const struct agents_pod *agent)
{
	return agent && strcmp(agent->pod.state, "Running") == 0;
}

bool agents_is_ready(const struct agents_pod *agent)
{
	const char *ready = agent->pod.ready, *slash = strchr(ready, '/');

	return slash && text_number(ready) == text_number(slash + 1);
}

/* Returns an agent's rank, where lower is better. Running matters most, then a version of at least
 * 0.3.0, then readiness. */
static int rank(const struct agents_pod *agent)
{
	return 4 * !agents_is_running(agent) + 2 * !agent->pod.has_label + !agents_is_ready(agent);
}

static int best_first(const void *one, const void *other)
{
	const struct agents_pod *a = one, *b = other;

	return (rank(a) - rank(b)) ?: strcmp(a->pod.node, b->pod.node)
				   ?: strcmp(a->pod.name, b->pod.name);
}

static int by_node(const void *one, const void *other)
{
	const struct agents_pod *const *a = one, *const *b = other;

	return strcmp((*a)->pod.node, (*b)->pod.node) ?: best_first(*a, *b);
}

static void sort_agents(struct agents *all, struct arena *a)
{
	all->by_node = arena_array(a, struct agents_pod *, all->n);
	if (!all->n)
		return;
	qsort(all->v, all->n, sizeof(*all->v), best_first);
	for (size_t i = 0; i < all->n; i++)
		all->by_node[i] = &all->v[i];
	qsort(all->by_node, all->n, sizeof(struct agents_pod *), by_node);
	for (size_t i = 0; i < all->n; i++) {
		const char *last = all->n_nodes ? all->by_node[all->n_nodes - 1]->pod.node : "";

		if (strcmp(all->by_node[i]->pod.node, last) != 0)
			all->by_node[all->n_nodes++] = all->by_node[i];
	}
}

int agents_list(struct session *s, const struct daemon_set_list *sets, bool may_ask_agent)
{
	struct kubectl_call **lists = arena_array(&s->a, struct kubectl_call *, sets->n);
	size_t room = 0;

	s->agents = (struct agents){0};
	for (size_t i = 0; i < sets->n; i++) {
		if (may_ask_agent && sets->v[i].n_pods > s->request.list_max)
			lists[i] = list_by_agent(s, &sets->v[i]);
		lists[i] = lists[i] ?: start_list(s, &sets->v[i]);
	}
	for (size_t i = 0; i < sets->n; i++) {
		const struct listings_daemon_set *set = &sets->v[i];

		if (!call_wait(s, lists[i]))
			return session_fail(s, "cannot list the pods of %s/%s: %s", set->namespace,
					    set->name, messages_reason(lists[i], &s->a));
		read_pods(s, set, buffer_text(&lists[i]->out), &room);
		call_release(lists[i]);
	}
	sort_agents(&s->agents, &s->a);
	return 0;
}

int agents_find(struct session *s)
{
	return agents_find_loden(s) ?: agents_list(s, &s->sets.loden, true);
}

static int has_node(const void *node, const void *agent)
{
	return strcmp(node, (*(const struct agents_pod *const *)agent)->pod.node);
}

struct agents_pod *agents_of(const struct session *s, const char *node)
{
	struct agents_pod **found = bsearch(node, s->agents.by_node, s->agents.n_nodes,
					    sizeof(struct agents_pod *), has_node);

	return found ? *found : NULL;
}

/* ---- running loden ---- */

struct kubectl_call *agents_start(struct session *s, const struct agents_pod *agent,
				  struct call_conf conf, struct words words)
{
	const bool has_input = conf.awaits_input || (conf.input && conf.input->len);
	_cleanup_(arena_fini) struct arena a = {0};

	if (!agent)
		return call_refuse(s, "the node has no agent pod");
	/* Try a pod in CrashLoopBackOff anyway, because the crashing container may not be the
	 * agent's. */
	if (!agents_is_running(agent) && strcmp(agent->pod.state, "CrashLoopBackOff") != 0)
		return call_refuse(
			s, arena_printf(&a, "its pod %s is %s", agent->pod.name, agent->pod.state));
	return call_start(
		s, conf,
		words_join(&a,
			   WORDS("exec", "-n", agent->set->namespace, agent->pod.name, "-c",
				 agent->container, has_input ? "--stdin=true" : "--stdin=false",
				 "--", "/loden"),
			   words));
}

struct kubectl_call *agents_start_log(struct session *s, const struct agents_pod *agent,
				      unsigned n_lines, bool is_previous)
{
	return call_start(s, (struct call_conf){0},
			  WORDS("logs", "-n", agent->set->namespace, agent->pod.name, "-c",
				agent->container, arena_printf(&s->a, "--tail=%u", n_lines),
				is_previous ? "--previous" : NULL));
}

/* Chooses the agents to query, and returns their number. Agents that have answered before come
 * first. */
static size_t choose_speakers(const struct agents *all, const struct agents_pod *ret[SPEAKERS_MAX])
{
	size_t n = 0;

	for (int has_answered = 1; has_answered >= 0; has_answered--) {
		for (size_t i = 0; i < all->n && n < SPEAKERS_MAX; i++) {
			if (agents_is_running(&all->v[i]) && all->v[i].has_answered == has_answered)
				ret[n++] = &all->v[i];
		}
	}
	return n;
}

struct agents_answer agents_ask_any(struct session *s, const struct buffer *input, int highest_code,
				    struct words words)
{
	struct agents_answer r = {.failure = "no agent pod is running"};
	const struct agents_pod *speakers[SPEAKERS_MAX];
	const size_t n = choose_speakers(&s->agents, speakers);

	for (size_t i = 0; i < n && r.failure; i++) {
		r.node = speakers[i]->pod.node;
		r.call = agents_start(s, speakers[i], (struct call_conf){.input = input}, words);
		call_wait(s, r.call);
		r.is_too_old = messages_lacks_command(buffer_text(&r.call->err));
		r.failure = arena_printf(&s->a, "the agent on %s: %s", r.node,
					 messages_reason(r.call, &s->a));
		if (r.is_too_old)
			r.failure = arena_printf(
				&s->a, "the agent on %s is older than 0.4.0. Upgrade it", r.node);
		else if (messages_is_exec_forbidden(r.call))
			break;
		else if (messages_has_run(r.call) && r.call->code <= highest_code)
			r.failure = NULL;
	}
	return r;
}
