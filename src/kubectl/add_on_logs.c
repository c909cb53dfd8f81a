/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/add_on_logs.h"

#include <string.h>

#include "kubectl/messages.h"
#include "model/service.h"
#include "view/log_error.h"
#include "wire/lines_json.h"

#define NAMESPACE      SERVICE_DNS_NAMESPACE
#define PATH	       "/api/v1/namespaces/" NAMESPACE
#define DNS_SELECTOR   SERVICE_DNS_LABEL "=" SERVICE_DNS_APP
#define PODS_MAX       3 /* the most pods whose logs are read */
/* How far back logs are read. CoreDNS and kube-proxy repeat a lasting error at least once a
 * minute. */
#define RECENT_MINUTES "5"
#define READ_JOURNAL                                                                 \
	"journalctl --since=-" RECENT_MINUTES "m -u 'k3s*' -u 'snap.microk8s.*' -u " \
	"kube-proxy | grep -E ' [EF][0-9]{4} '"

struct add_on_pods {
	struct listings_add_on *v;
	size_t n;
	const char *failure; /* why the pods could not be listed; NULL = no failure */
};

/* ---- the pods ---- */

static struct add_on_pods list_pods(struct session *s, const char *query)
{
	const struct kubectl_call *c = call_run(
		s, NULL, WORDS("get", "--raw", arena_printf(&s->a, PATH "/pods?%s", query)));
	json_auto_t *list = json_loads(buffer_text(&c->out), 0, NULL);
	const json_t *items = json_object_get(list, "items");
	struct add_on_pods pods = {
		arena_array(&s->a, struct listings_add_on, json_array_size(items))};

	if (c->code != 0 || !items)
		pods.failure = messages_reason(c, &s->a);
	for (size_t i = 0; i < json_array_size(items); i++)
		pods.n += listings_read_add_on(json_array_get(items, i), &s->a, &pods.v[pods.n]);
	return pods;
}

static bool has_ready_pod(const struct add_on_pods *pods)
{
	for (size_t i = 0; i < pods->n; i++) {
		if (pods->v[i].is_ready)
			return true;
	}
	return false;
}

/* Chooses the ready DNS pods, which get the queries, or all pods if none is ready. Pods on `node`
 * come first. */
static struct add_on_pods choose_dns_pods(struct session *s, const struct add_on_pods *all,
					  const char *node)
{
	struct add_on_pods chosen = {arena_array(&s->a, struct listings_add_on, all->n)};
	const bool needs_ready = has_ready_pod(all);

	for (int is_here = 1; is_here >= 0; is_here--) {
		for (const struct listings_add_on *p = all->v; p < all->v + all->n; p++) {
			if (p->is_ready == needs_ready && (strcmp(p->node, node) == 0) == is_here)
				chosen.v[chosen.n++] = *p;
		}
	}
	return chosen;
}

/* ---- one pod ---- */

static struct words log_words(struct session *s, const struct listings_add_on *pod,
			      bool is_previous)
{
	return words_join(&s->a, WORDS("-n", NAMESPACE, "logs", pod->name, "-c", pod->container),
			  WORDS(is_previous ? "--previous" : NULL));
}

static struct kubectl_call *start_log(struct session *s, const struct listings_add_on *pod,
				      bool is_previous)
{
	const bool is_live = pod->is_running && !is_previous;

	return call_start(s, (struct call_conf){0},
			  words_join(&s->a, log_words(s, pod, is_previous),
				     WORDS("--tail=1000", "--limit-bytes=1000000",
					   is_live ? "--since=" RECENT_MINUTES "m" : NULL)));
}

static const char *log_command(struct session *s, const struct listings_add_on *pod,
			       bool is_previous)
{
	const struct words words = log_words(s, pod, is_previous);
	const char *command = arena_printf(&s->a, "kubectl%s", s->request.cluster_flags);

	for (size_t i = 0; i < words.n; i++)
		command = arena_printf(&s->a, "%s %s", command, words.v[i]);
	return arena_printf(&s->a, "%s --tail=20", command);
}

/* Reads the log of a pod's current or previous container, and returns `l` with the result appended
 * to its summary. */
static struct cause_log read_log(struct session *s, const struct listings_add_on *pod,
				 bool is_previous, bool is_about_upstream, struct cause_log l)
{
	struct kubectl_call *c = start_log(s, pod, is_previous);
	const bool has_ended = is_previous || !pod->is_running;
	const struct log_error_conf conf = {is_about_upstream, has_ended && pod->exit_code == 1};
	const char *result = "Its log cannot be read here. To see it";

	if (call_wait(s, c)) {
		l.error = log_error_find(buffer_text(&c->out), conf, &s->a);
		result = l.error ? "The last error in its log" : "Its log has no recent error";
	} else {
		l.command = log_command(s, pod, is_previous);
	}
	l.summary = arena_printf(&s->a, "%s. %s", l.summary, result);
	return l;
}

/* Returns the pod's last Warning Event; NULL = none is known. */
static const char *read_event(struct session *s, const struct listings_add_on *pod)
{
	const char *path = arena_printf(
		&s->a, PATH "/events?fieldSelector=type=Warning,involvedObject.name=%s", pod->name);
	const struct kubectl_call *c = call_run(s, NULL, WORDS("get", "--raw", path));
	json_auto_t *list = json_loads(buffer_text(&c->out), 0, NULL);

	return listings_read_last_event(list, &s->a);
}

static struct cause_log examine_unstarted(struct session *s, const struct listings_add_on *pod,
					  struct cause_log l)
{
	const char *reason = *pod->message ? pod->message : read_event(s, pod);

	if (reason) {
		l.error = log_error_quote(reason, &s->a);
		return l;
	}
	l.summary = arena_printf(&s->a, "%s. To see why", l.summary);
	l.command = arena_printf(&s->a, "kubectl%s -n " NAMESPACE " describe pod %s",
				 s->request.cluster_flags, pod->name);
	return l;
}

static struct cause_log examine_pod(struct session *s, const char *program,
				    const struct listings_add_on *pod, bool is_about_upstream)
{
	const char *place = *pod->node ? arena_printf(&s->a, " on %s", pod->node) : "";
	const struct cause_log l = {
		.program = program,
		.pod = pod->name,
		.node = *pod->node ? pod->node : NULL,
		.summary = arena_printf(&s->a, "the pod %s%s %s", pod->name, place,
					log_error_quote(pod->state, &s->a)),
	};
	struct cause_log current;

	if (!pod->has_log)
		return examine_unstarted(s, pod, l);
	current = read_log(s, pod, pod->is_waiting, is_about_upstream, l);
	/* A crashing container may just have restarted, so the error may be in the previous log. */
	if (!current.error && !current.command && pod->is_restarting)
		return read_log(s, pod, true, is_about_upstream, l);
	return current;
}

/* Returns the result for the first pod that shows an error, or for the first pod if none does. */
static struct cause_log examine_pods(struct session *s, const char *program,
				     const struct add_on_pods *pods, bool is_about_upstream)
{
	const struct cause_log first = examine_pod(s, program, pods->v, is_about_upstream);

	for (size_t i = 1; !first.error && i < MIN(pods->n, (size_t)PODS_MAX); i++) {
		const struct cause_log other =
			examine_pod(s, program, &pods->v[i], is_about_upstream);

		if (other.error)
			return other;
	}
	return first;
}

/* ---- the add-ons ---- */

static struct cause_log without_pods(struct session *s, const char *program, const char *selector)
{
	return (struct cause_log){
		.program = program,
		.summary = "its pods cannot be listed here. To see their logs",
		.command = arena_printf(&s->a,
					"kubectl%s -n " NAMESPACE " logs -l %s --prefix --tail=20",
					s->request.cluster_flags, selector),
	};
}

/* Appends the Corefile line of the CoreDNS plugin `plugin` to the summary, if the user may read the
 * ConfigMap. */
static struct cause_log add_setting(struct session *s, const char *plugin, struct cause_log l)
{
	const struct kubectl_call *c =
		call_run(s, NULL, WORDS("get", "--raw", PATH "/configmaps/coredns"));
	json_auto_t *map = json_loads(buffer_text(&c->out), 0, NULL);
	const char *at = lines_json_text(json_object_get(map, "data"), "Corefile");
	_cleanup_(buffer_fini) struct buffer copy = {0};

	for (char *line; (line = buffer_next_line(&copy, &at));) {
		line += strspn(line, " \t");
		if (!text_begins(line, plugin))
			continue;
		line[strcspn(line, "{")] = '\0';
		l.summary = arena_printf(&s->a, "%s. The ConfigMap coredns has \"%s\"", l.summary,
					 log_error_quote(line, &s->a));
		break;
	}
	return l;
}

struct cause_log add_on_logs_dns(struct session *s, const char *node,
				 enum add_on_logs_suspicion suspicion)
{
	const struct add_on_pods all = list_pods(s, "limit=50&labelSelector=" DNS_SELECTOR);
	const struct add_on_pods chosen = choose_dns_pods(s, &all, node);
	const bool is_about_upstream = suspicion == ADD_ON_LOGS_UPSTREAM;
	struct cause_log l;

	if (suspicion == ADD_ON_LOGS_IF_UNREADY && (all.failure || has_ready_pod(&all)))
		return (struct cause_log){0};
	if (all.failure)
		return without_pods(s, "CoreDNS", DNS_SELECTOR);
	if (!chosen.n)
		return (struct cause_log){0};
	l = examine_pods(s, "CoreDNS", &chosen, is_about_upstream);
	/* Without an error in the log, the cause may be in the configuration. */
	if (l.error || l.command || !has_ready_pod(&chosen))
		return l;
	return add_setting(s, is_about_upstream ? "forward " : "kubernetes ", l);
}

struct cause_log add_on_logs_proxy(struct session *s, const char *node)
{
	/* RKE2 and some clouds use the label component=kube-proxy. */
	static const char *const selectors[] = {"k8s-app=kube-proxy", "component=kube-proxy"};

	for (size_t i = 0; i < ARRAY_SIZE(selectors); i++) {
		const struct add_on_pods pods = list_pods(
			s, arena_printf(&s->a, "fieldSelector=spec.nodeName=%s&labelSelector=%s",
					node, selectors[i]));

		if (pods.failure)
			return without_pods(s, "kube-proxy", selectors[0]);
		if (pods.n)
			return examine_pods(s, "kube-proxy", &pods, false);
	}
	return (struct cause_log){
		.program = "kube-proxy",
		.node = node,
		.summary = arena_printf(
			&s->a,
			"no kube-proxy pod runs on %s. If it is part of a service there, as "
			"with k3s, this shows its errors on that node",
			node),
		.command = READ_JOURNAL,
	};
}
