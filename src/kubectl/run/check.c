/* SPDX-License-Identifier: Apache-2.0 */
#include <string.h>

#include "kubectl/host_pods.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "kubectl/run/admission_check.h"
#include "kubectl/run/migration.h"
#include "wire/lines_json.h"

#ifndef LODEN_IMAGE_CPUS /* `./dev image` defines it as the architectures of the image */
# define LODEN_IMAGE_CPUS "amd64,arm64"
#endif

/* The facts that are passed to the check's pod, because the pod cannot collect them itself
 * (cli/check.h). */
struct check_facts {
	struct session *s;
	struct words words;
	struct words other_cpu, other_os; /* Nodes that cannot run the image */
};

static void add(struct check_facts *f, const char *word)
{
	words_add(&f->s->a, &f->words, arena_strdup(&f->s->a, word));
}

static void add_value(struct check_facts *f, const char *name, const char *value)
{
	add(f, arena_printf(&f->s->a, "%s=%s", name, value));
}

/* ---- nodes ---- */

static struct kubectl_call *start_nodes(struct session *s, const char *selector)
{
	return call_start(s, (struct call_conf){.limit_s = 2 * s->request.timeout_s},
			  WORDS("get", "nodes", "-l", selector, "--no-headers"));
}

/* Returns the Node names in the output of `list`. With `only_ready`, omits Nodes that are not
 * Ready. */
static struct words names_of(struct session *s, struct kubectl_call *list, bool only_ready)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	const char *text, **v = NULL;
	size_t n = 0, room = 0;

	call_wait(s, list);
	text = buffer_text(&list->out);
	for (char *line; (line = buffer_next_line(&copy, &text));) {
		const char *name = text_take_word(&line);

		if (only_ready && !text_begins(line, "Ready"))
			continue;
		v = arena_room(&s->a, v, n, &room, sizeof(*v));
		v[n++] = arena_strdup(&s->a, name);
	}
	return (struct words){v, n};
}

static bool contains(struct words list, const char *word)
{
	for (size_t i = 0; i < list.n; i++) {
		if (strcmp(list.v[i], word) == 0)
			return true;
	}
	return false;
}

/* Chooses a node that can run the image; NULL = there is none. Falls back to a node that is not
 * Ready, because no node is Ready before a pod network is installed. */
static const char *choose_node(struct check_facts *f)
{
	const struct agents *flannel = &f->s->agents;
	struct words names;
	struct kubectl_call *list;

	for (size_t i = 0; i < flannel->n; i++) {
		const char *node = flannel->v[i].pod.node;

		if (!contains(f->other_cpu, node) && !contains(f->other_os, node))
			return node;
	}
	if (flannel->n)
		return NULL;
	list = start_nodes(f->s, "kubernetes.io/os=linux");
	names = names_of(f->s, list, true);
	names = names.n ? names : names_of(f->s, list, false);
	return names.n ? names.v[0] : NULL;
}

static void add_nodes(struct check_facts *f, const char *node)
{
	const struct agents *flannel = &f->s->agents;

	add_value(f, "node", node);
	if (f->other_cpu.n)
		add_value(f, "other-cpu", f->other_cpu.v[0]);
	if (f->other_os.n)
		add_value(f, "other-os", f->other_os.v[0]);
	for (const struct agents_pod *p = flannel->v; flannel->n && p < flannel->v + flannel->n;
	     p++) {
		if (agents_of(f->s, p->pod.node)->set != p->set) {
			add_value(f, "twice", p->pod.node);
			return;
		}
	}
}

static int read_nodes(struct check_facts *f, const char **ret_node)
{
	struct session *s = f->s;
	struct kubectl_call *cpus = start_nodes(
		s, "kubernetes.io/arch,kubernetes.io/arch notin (" LODEN_IMAGE_CPUS ")");
	struct kubectl_call *others = start_nodes(s, "kubernetes.io/os,kubernetes.io/os!=linux");
	const char *node = s->request.node;
	int r = agents_list(s, &s->sets.flannel, false);

	f->other_cpu = names_of(s, cpus, false);
	f->other_os = names_of(s, others, false);
	if (cpus->code != 0)
		return session_fail(s, "%s", messages_reason(cpus, &s->a));
	if (r == 0 && node)
		r = targets_check_node(s, node);
	if (r < 0)
		return r;
	node = node ?: choose_node(f);
	if (!node)
		return session_fail(s, "no node can run the check. Name one: kubectl loden check "
				       "--image IMAGE NODE");
	add_nodes(f, node);
	*ret_node = node;
	return 0;
}

/* ---- flannel's DaemonSet ---- */

static void add_strings(struct check_facts *f, const json_t *array)
{
	for (size_t i = 0; i < json_array_size(array); i++)
		add(f, json_string_value(json_array_get(array, i)) ?: "");
}

/* Adds whether a rollout will start Loden beside flanneld. */
static void add_strategy(struct check_facts *f, const json_t *set)
{
	const json_t *limit = listings_at(set, "spec.updateStrategy.rollingUpdate.maxUnavailable");
	const bool has_surge = json_is_integer(limit) && json_integer_value(limit) == 0;

	if (strcmp(listings_text_at(set, "spec.updateStrategy.type"), "OnDelete") == 0)
		add(f, "on-delete");
	if (has_surge || request_has(&f->s->request, "--wireguard-handover"))
		add(f, "handover");
}

/* Adds the facts about the DaemonSet, and flannel's command. Returns flannel's container. */
static const json_t *add_flannel(struct check_facts *f, const json_t *set, const char *name)
{
	const json_t *containers = listings_at(set, "spec.template.spec.containers"), *own = NULL;
	const char *manager = lines_json_text(listings_at(set, "metadata.labels"),
					      "app.kubernetes.io/managed-by");
	const json_t *command, *args;

	for (size_t i = 0; i < json_array_size(containers); i++) {
		const json_t *c = json_array_get(containers, i);
		const bool is_own = strcmp(lines_json_text(c, "name"), name) == 0;

		add_value(f, is_own ? "flannel" : "beside", lines_json_text(c, "image"));
		own = is_own ? c : own;
	}
	command = json_object_get(own, "command");
	args = json_object_get(own, "args");
	if (listings_at(own, "lifecycle.postStart.exec") ||
	    listings_at(own, "lifecycle.preStop.exec"))
		add(f, "hook");
	if (!json_array_size(command))
		add(f, "entry-point");
	if (*manager)
		add_value(f, "manager", manager);
	add_strategy(f, set);
	add(f, "--");
	if (!json_array_size(command) &&
	    *(json_string_value(json_array_get(args, 0)) ?: "-") == '-')
		add(f, "/opt/bin/flanneld");
	add_strings(f, command);
	add_strings(f, args);
	return own;
}

/* Runs the check in a temporary pod. If flannel runs on the chosen node, the pod gets the settings
 * of flannel's pod. */
static int run_pod(struct check_facts *f, struct targets *t)
{
	struct session *s = f->s;
	const struct agents_pod *flannel = t->v->agent;
	struct listings_daemon_set like = {.namespace = s->request.loden_namespace ?: "kube-system",
					   .account = "default"};
	struct host_pods_spec spec = {.like = &like};
	json_auto_t *set = NULL;

	if (flannel) {
		const struct kubectl_call *c;

		like = *flannel->set;
		c = call_run(
			s, NULL,
			WORDS("get", "daemonset", "-n", like.namespace, like.name, "-o", "json"));
		set = json_loads(buffer_text(&c->out), 0, NULL);
		if (!set)
			return session_fail(s, "%s", messages_reason(c, &s->a));
		f->words = words_join(&s->a, f->words, admission_check_run(s, &like));
		spec.container = add_flannel(f, set, like.container);
		spec.volumes = listings_at(set, "spec.template.spec.volumes");
	} else {
		f->words = words_join(&s->a, f->words, run_migration_check(s));
		f->words = words_join(&s->a, f->words, admission_check_run(s, NULL));
		add(f, "--");
	}
	like.image = request_value(&s->request, "--image");
	like.secrets = words_join(
		&s->a, like.secrets,
		words_split(&s->a, request_value(&s->request, "--image-pull-secret") ?: "", ','));
	spec.words = f->words;
	return host_pods_run(s, t, &spec);
}

/* ---- the command ---- */

static int print_result(struct session *s, struct targets *t, const char *image)
{
	const struct targets_node *n = t->v;
	const char *output = n->output ?: "";

	if (messages_lacks_command(output))
		return session_fail(s, "%s is older than 0.3.0, and has no such check", image);
	if (s->request.json && *output && *output != '{' && !strstr(output, "\n{"))
		return session_fail(s, "%s prints no JSON. Is it older than 0.4.0?", image);
	s->request.node = n->name; /* targets_print() prints no heading for a named node */
	if (s->request.json) {
		targets_print_json(s, t, &s->output.data);
		return targets_exit_code(t);
	}
	targets_print(s, t, &s->output.text);
	buffer_printf(&s->output.text, "\nChecked node %s%s%s. To check another, add its name.\n",
		      n->name, n->agent ? ", with the DaemonSet " : "",
		      n->agent ? n->agent->set->name : "");
	return targets_exit_code(t);
}

int run_check(struct session *s)
{
	struct request *request = &s->request;
	const char *image = request_value(request, "--image"), *node = NULL;
	struct check_facts f = {s, WORDS("cluster", "check", request->json ? "json" : NULL)};
	struct targets t = {0};
	int r;

	if (!image)
		return session_fail(s, "check needs the image of Loden: --image IMAGE");
	request->loden_namespace = request->loden_namespace ?: request->namespace;
	r = agents_find_sets(s);
	if (r == 0 && s->sets.loden.n && !s->sets.flannel.n)
		r = session_fail(s, "this cluster runs Loden already: kubectl loden status");
	r = r ?: read_nodes(&f, &node);
	if (r < 0)
		return r;
	targets_add(s, &t, node);
	return run_pod(&f, &t) ?: print_result(s, &t, image);
}
