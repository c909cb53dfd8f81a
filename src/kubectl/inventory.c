/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/inventory.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "kubectl/messages.h"

/* A kubectl template that prints a line for each Node: NAME ,PODCIDR, ,TAINT, ADDRESS… */
static const char node_format[] =
	"go-template={{range .items}}{{.metadata.name}} ,{{range .spec.podCIDRs}}{{.}},{{end}} ,"
	"{{range .spec.taints}}{{.key}},{{end}}{{range .status.addresses}}"
	"{{if eq .type `InternalIP`}} {{urlquery .address}}{{end}}{{end}}{{println}}{{end}}";

/* A kubectl template that prints a line for each pod: NAMESPACE/NAME NODE ADDRESS… */
static const char pod_format[] =
	"go-template={{range .items}}{{if not .spec.hostNetwork}}{{if .status.podIPs}}"
	"{{.metadata.namespace}}/{{.metadata.name}} {{.spec.nodeName}}"
	"{{range .status.podIPs}} {{.ip}}{{end}}{{println}}{{end}}{{end}}{{end}}";

/* A kubectl template that prints each object's kind, and "rules" if the object has the fields of a
 * NetworkPolicy. */
static const char object_format[] =
	"go-template={{range .items}}{{urlquery .kind}}{{with .spec}}"
	"{{if or .ingress .egress}} rules{{end}}{{end}}{{println}}{{end}}";

/* A kubectl template that prints the groups of the aggregated APIs that are unavailable. */
static const char unavailable_format[] =
	"go-template={{range .items}}{{$group := .spec.group}}{{range .status.conditions}}"
	"{{if and (eq .type `Available`) (ne .status `True`)}}{{println $group}}{{end}}"
	"{{end}}{{end}}";

/* A kubectl template that prints NAMESPACE CONTAINER for each hostNetwork DaemonSet that has
 * scheduled pods. Scheduled pods are required because a tenant can create a hostNetwork DaemonSet,
 * but Pod Security rejects its pods. */
static const char daemon_set_format[] =
	"go-template={{range .items}}{{$set := .}}"
	"{{if and .spec.template.spec.hostNetwork .status.currentNumberScheduled}}"
	"{{range .spec.template.spec.containers}}{{$set.metadata.namespace}} {{.name}}{{println}}"
	"{{end}}{{end}}{{end}}";

/* Runs kubectl, and splits its output into lines. Returns NULL on success, or else the reason for
 * the failure. */
static const char *read_lines(struct session *s, struct words words, struct words *ret)
{
	const struct kubectl_call *c = call_run(s, NULL, words);

	*ret = words_split(&s->a, buffer_text(&c->out), '\n');
	return c->code == 0 ? NULL : messages_reason(c, &s->a);
}

/* ---- Nodes and pods ---- */

static int by_name(const void *one, const void *other)
{
	const struct inventory_node *a = one, *b = other;

	return strcmp(a->name, b->name);
}

static struct inventory_node parse_node(char *line, struct arena *a)
{
	struct inventory_node node = {.name = text_take_word(&line)};
	const struct words cidrs = words_split(a, text_take_word(&line), ',');
	const char *taints = text_take_word(&line);
	struct cidr cidr;

	for (size_t i = 0; i < cidrs.n; i++) {
		if (cidr_parse(cidrs.v[i], &cidr))
			node.pod_cidr[!ip_is_v4(&cidr.ip)] = cidr;
	}
	for (size_t i = 0; i < OTHER_NETWORK__COUNT; i++) {
		const char *taint = other_network_table[i].taint;

		node.has_taint[i] = taint && strstr(taints, arena_printf(a, ",%s,", taint));
	}
	while (*line && !ip_is_set(&node.address)) {
		struct ip ip;

		if (ip_parse(text_take_word(&line), &ip) && ip_is_v4(&ip))
			node.address = ip;
	}
	return node;
}

const char *inventory_read_nodes(struct session *s, struct cluster_inventory *inv)
{
	struct words lines;
	const char *failure = read_lines(s, WORDS("get", "nodes", "-o", node_format), &lines);

	inv->nodes = arena_array(&s->a, struct inventory_node, lines.n + 1);
	for (size_t i = 0; i < lines.n; i++) {
		inv->nodes[inv->n_nodes] = parse_node(arena_strdup(&s->a, lines.v[i]), &s->a);
		inv->n_nodes += words_is_name(inv->nodes[inv->n_nodes].name);
	}
	qsort(inv->nodes, inv->n_nodes, sizeof(*inv->nodes), by_name);
	return failure;
}

struct words inventory_tainted(struct session *s, const struct cluster_inventory *inv,
			       enum other_network_id id, const char *only)
{
	const char **names = arena_array(&s->a, const char *, inv->n_nodes + 1);
	size_t n = 0;

	for (size_t i = 0; i < inv->n_nodes; i++) {
		if (inv->nodes[i].has_taint[id] && (!only || strcmp(only, inv->nodes[i].name) == 0))
			names[n++] = inv->nodes[i].name;
	}
	return (struct words){names, n};
}

const char *inventory_read_pods(struct session *s, struct cluster_inventory *inv)
{
	const char *active = "--field-selector=status.phase!=Succeeded,status.phase!=Failed";
	const char *no_canary = "--selector=loden-part!=canary";
	struct words lines;
	const char *failure = read_lines(
		s, WORDS("get", "pods", "-A", active, no_canary, "-o", pod_format), &lines);

	inv->pods = arena_array(&s->a, struct inventory_pod, lines.n + 1);
	for (size_t i = 0; i < lines.n; i++) {
		char *line = arena_strdup(&s->a, lines.v[i]);
		struct inventory_pod pod = {.name = text_take_word(&line)};
		const struct inventory_node key = {.name = text_take_word(&line)};
		struct ip ip = {0};

		pod.node = bsearch(&key, inv->nodes, inv->n_nodes, sizeof(key), by_name);
		while (ip_parse(text_take_word(&line), &ip))
			pod.ip[!ip_is_v4(&ip)] = ip;
		if (pod.node && (ip_is_set(&pod.ip[IPV4]) || ip_is_set(&pod.ip[IPV6])))
			inv->pods[inv->n_pods++] = pod;
	}
	return failure;
}

const struct inventory_pod *inventory_find_pod(const struct cluster_inventory *inv,
					       const struct cidr *net)
{
	for (size_t i = 0; i < inv->n_pods; i++) {
		const struct ip *ip = &inv->pods[i].ip[!ip_is_v4(&net->ip)];

		if (ip_is_set(ip) && cidr_contains(net, ip))
			return &inv->pods[i];
	}
	return NULL;
}

/* ---- the networks' own objects ---- */

const char *inventory_read_daemon_sets(struct session *s, struct cluster_inventory *inv)
{
	struct words lines;
	const char *failure = read_lines(
		s, WORDS("get", "daemonsets.apps", "-A", "-o", daemon_set_format), &lines);

	for (size_t i = 0; i < lines.n; i++) {
		char *container = arena_strdup(&s->a, lines.v[i]);
		const char *namespace = text_take_word(&container);

		inv->has_kube_proxy |= strcmp(container, "kube-proxy") == 0;
		for (size_t k = 0; k < OTHER_NETWORK__COUNT; k++) {
			if (strcmp(container, other_network_table[k].container) == 0)
				inv->namespace[k] = namespace;
		}
	}
	return failure;
}

/* The output is used even after an error: kubectl fails if an aggregated API is down, but still
 * prints all custom resources. */
const char *inventory_read_kinds(struct session *s, struct cluster_inventory *inv)
{
	const struct kubectl_call *c = call_run(s, NULL, WORDS("api-resources", "-o", "name"));
	const struct words resources = words_split(&s->a, buffer_text(&c->out), '\n');

	inv->resources = buffer_text(&c->out);
	inv->kinds = arena_array(&s->a, struct inventory_kind, resources.n + 1);
	for (size_t i = 0; i < resources.n; i++) {
		const struct inventory_kind kind = {resources.v[i],
						    other_kinds_classify(resources.v[i])};

		if (kind.meaning.class != OTHER_KINDS_HARMLESS && words_is_name(kind.resource))
			inv->kinds[inv->n_kinds++] = kind;
	}
	if (c->code != 0 || !resources.n)
		inv->discovery_failure = messages_reason(c, &s->a);
	return resources.n ? NULL : inv->discovery_failure;
}

/* Reads the APIServices, because not every version of kubectl fails if an aggregated API is
 * down. */
const char *inventory_find_gap(struct session *s, const struct cluster_inventory *inv)
{
	struct words groups;
	const char *failure;

	if (!*inv->resources)
		return inv->discovery_failure;
	failure = read_lines(s, WORDS("get", "apiservices", "-o", unavailable_format), &groups);
	for (size_t i = 0; i < groups.n; i++) {
		if (!other_kinds_is_unrelated_group(groups.v[i]))
			return arena_printf(&s->a, "the API %s is not available",
					    TEXT_VALUE(groups.v[i]));
	}
	return failure || groups.n ? failure : inv->discovery_failure;
}

void inventory_start_count(struct session *s, struct inventory_kind *kind)
{
	if (!kind->listing)
		kind->listing = call_start(s, (struct call_conf){0},
					   WORDS("get", kind->resource, "-A", "-o", object_format));
}

void inventory_count(struct session *s, struct inventory_kind *kind)
{
	struct words lines;

	inventory_start_count(s, kind);
	if (!call_wait(s, kind->listing))
		kind->failure = messages_reason(kind->listing, &s->a);
	lines = words_split(&s->a, buffer_text(&kind->listing->out), '\n');
	kind->n_objects = lines.n;
	for (size_t i = 0; i < lines.n; i++) {
		char *line = arena_strdup(&s->a, lines.v[i]);

		kind->name = text_take_word(&line);
		if (*line && kind->meaning.class == OTHER_KINDS_SOME_POLICY)
			kind->meaning.class = OTHER_KINDS_UNRECOGNIZED;
	}
}
