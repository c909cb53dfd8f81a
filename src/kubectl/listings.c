/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/listings.h"

#include <string.h>

#include "model/health/facts.h"
#include "model/health/status_report.h"
#include "wire/lines_json.h"

#define FLANNEL_PREFIX "flannel.alpha.coreos.com/"

json_t *listings_at(const json_t *o, const char *path)
{
	char key[64];
	const size_t n = strcspn(path, ".");
	json_t *value;

	text_add(&TEXT(key), "%.*s", (int)n, path);
	value = json_object_get(o, key);
	return path[n] ? listings_at(value, path + n + 1) : value;
}

const char *listings_text_at(const json_t *o, const char *path)
{
	return json_string_value(listings_at(o, path)) ?: "";
}

static bool has_text(const json_t *o, const char *key, const char *text)
{
	return strcmp(lines_json_text(o, key), text) == 0;
}

/* ---- DaemonSets ---- */

/* A kubectl template that prints a line for each container of a hostNetwork DaemonSet. Free-form
 * values are escaped or quoted:
 *	NAMESPACE NAME CONTAINER IMAGE ACCOUNT ,SECRET, ,LABEL=VALUE, PODS "WORD"… env=NAME… */
const char listings_daemon_set_format[] =
	"go-template={{range .items}}{{$set := .}}{{$pod := .spec.template.spec}}"
	"{{if $pod.hostNetwork}}{{range $pod.containers}}{{println}}"
	"{{$set.metadata.namespace}} {{$set.metadata.name}} {{.name}} {{urlquery .image}} "
	"{{or $pod.serviceAccountName `default`}} ,"
	"{{range $pod.imagePullSecrets}}{{urlquery .name}},{{end}} ,"
	"{{range $key, $value := $set.spec.selector.matchLabels}}{{$key}}={{$value}},{{end}} "
	"{{or $set.status.desiredNumberScheduled 0}}"
	"{{range .command}} {{printf `%q` .}}{{end}}{{range .args}} {{printf `%q` .}}{{end}}"
	"{{range .env}} env={{urlquery .name}}{{end}}{{end}}{{end}}{{end}}";

/* Decodes the URL-escaped "/", ":" and "@" in an image name. Other bytes stay escaped. */
static const char *unescape_image(const char *word, struct arena *a)
{
	char *image = arena_strdup(a, word), *to = image;

	while (*word) {
		const bool is_separator = text_begins(word, "%2F") || text_begins(word, "%3A") ||
					  text_begins(word, "%40");

		if (is_separator)
			*to++ = (char)(text_hex_digit(word[1]) << 4 | text_hex_digit(word[2]));
		else
			*to++ = *word;
		word += is_separator ? strlen("%2F") : 1;
	}
	*to = '\0';
	return image;
}

/* Matches images such as flannel:v1, flanneld@sha256:… or flannel-arm64:v1. */
static bool is_flannel_image(const char *image)
{
	for (const char *at = image; (at = strstr(at, "flannel"));) {
		at += strlen("flannel");
		at += *at == '-' ? strspn(at + 1, "abcdefghijklmnopqrstuvwxyz0123456789") + 1
				 : *at == 'd';
		if (*at == ':' || *at == '@')
			return true;
	}
	return false;
}

static bool runs_flanneld(const char *command)
{
	static const char *const signs[] = {" \"flanneld\"", "/flanneld\"",
					    " flanneld ",    " \"-kube-subnet-mgr",
					    "/flanneld ",    " \"--kube-subnet-mgr"};

	for (size_t i = 0; i < ARRAY_SIZE(signs); i++) {
		if (strstr(command, signs[i]))
			return true;
	}
	return false;
}

bool listings_read_daemon_set(char *line, struct arena *a, struct listings_daemon_set *ret)
{
	struct listings_daemon_set set = {0};
	const char *command, *n_pods;
	char *selector;
	bool is_like_flannel;

	set.namespace = arena_strdup(a, text_take_word(&line));
	set.name = arena_strdup(a, text_take_word(&line));
	set.container = arena_strdup(a, text_take_word(&line));
	set.image = unescape_image(text_take_word(&line), a);
	set.account = arena_strdup(a, text_take_word(&line));
	set.secrets = words_split(a, text_take_word(&line), ',');
	selector = text_take_word(&line);
	n_pods = text_take_word(&line);
	if (!*n_pods)
		return false;
	selector[strlen(selector) - 1] = '\0';
	set.selector = arena_strdup(a, selector + (*selector == ','));
	set.n_pods = text_number(n_pods);
	command = arena_printf(a, " %s ", line);
	is_like_flannel = runs_flanneld(command) ||
			  (is_flannel_image(set.image) && !strstr(set.container, "cni"));
	set.is_loden = strstr(command, " \"/loden\" \"agent\"") ||
		       strstr(command, " env=FLANNELD_INSTALL_CNI ");
	set.is_loden |= is_like_flannel && strstr(strrchr(set.image, '/') ?: set.image, "loden");
	if (!set.is_loden && !is_like_flannel)
		return false;
	*ret = set;
	return true;
}

/* ---- pods ---- */

/* Cuts the last word off the line, and returns that word. */
static const char *take_last_word(char *line)
{
	char *at = line + strlen(line);

	while (at > line && at[-1] == ' ')
		*--at = '\0';
	while (at > line && at[-1] != ' ')
		at--;
	if (at == line)
		return "";
	at[-1] = '\0';
	return at;
}

/* Finds the column NODE from the end of the line, because RESTARTS may have three words, and a
 * kubelet can put anything into STATUS. */
bool listings_read_pod(char *line, struct arena *a, struct listings_pod *ret)
{
	const char *name = text_take_word(&line), *ready = text_take_word(&line);
	const char *state = text_take_word(&line), *labels = take_last_word(line), *node;

	take_last_word(line); /* skip the column READINESS GATES */
	take_last_word(line); /* skip the column NOMINATED NODE */
	node = take_last_word(line);
	if (!words_is_name(name) || !words_is_name(node))
		return false;
	*ret = (struct listings_pod){
		.name = arena_strdup(a, name),
		.node = arena_strdup(a, node),
		.ready = arena_strdup(a, ready),
		.state = arena_strdup(a, state),
		.has_label = strstr(labels, "loden-part=agent"),
	};
	return true;
}

static struct listings_progress failure(const json_t *cause, struct arena *a)
{
	const char *message = arena_printf(a, "%s: %s", lines_json_text(cause, "reason"),
					   lines_json_text(cause, "message"));

	return (struct listings_progress){LISTINGS_FAILED, .message = message};
}

struct listings_progress listings_read_progress(const json_t *pod, struct arena *a)
{
	const json_t *status = json_object_get(pod, "status");
	const json_t *container = json_array_get(json_object_get(status, "containerStatuses"), 0);
	const json_t *end = listings_at(container, "state.terminated");
	const json_t *wait = listings_at(container, "state.waiting");

	if (*lines_json_text(end, "startedAt") && !has_text(end, "reason", "StartError"))
		return (struct listings_progress){
			.phase = LISTINGS_ENDED,
			.exit_code =
				(int)MIN(lines_json_count(end, "exitCode"), (uint64_t)UINT8_MAX),
			.message = arena_strdup(a, lines_json_text(end, "message")),
		};
	if (end || has_text(status, "phase", "Failed"))
		return failure(end ?: status, a);
	if (*lines_json_text(wait, "message"))
		return failure(wait, a);
	if (listings_at(container, "state.running"))
		return (struct listings_progress){LISTINGS_RUNNING};
	return (struct listings_progress){*lines_json_text(status, "startTime") ? LISTINGS_STARTING
										: LISTINGS_WAITING};
}

/* ---- Nodes ---- */

/* Returns the prefix of flannel's annotations on this Node. The default prefix is returned unless
 * the Node has a lease only under another prefix. */
static const char *find_prefix(json_t *annotations, char buf[KUBE_PREFIX_SIZE])
{
	const char *suffix = kube_ann_suffixes[KUBE_ANN_SUBNET_MANAGER], *key;
	json_t *value;

	if (json_object_get(annotations, FACT_NAME(FLANNEL_PREFIX "%s", suffix)))
		return FLANNEL_PREFIX;
	json_object_foreach(annotations, key, value)
	{
		if (!text_ends(key, suffix))
			continue;
		text_add(&(struct text){buf, KUBE_PREFIX_SIZE}, "%.*s",
			 (int)(strlen(key) - strlen(suffix)), key);
		return buf;
	}
	return FLANNEL_PREFIX;
}

static void read_annotations(json_t *annotations, struct kube_anns *ret)
{
	char buf[KUBE_PREFIX_SIZE];
	const char *prefix = find_prefix(annotations, buf);

	for (enum kube_ann ann = 0; ann < KUBE_ANN__COUNT; ann++) {
		const char *key = FACT_NAME("%s%s", prefix, kube_ann_suffixes[ann]);
		const char *value = json_string_value(json_object_get(annotations, key));

		if (value)
			kube_anns_set(ret, ann, value);
	}
}

static void read_condition(const json_t *o, struct kube_node *n)
{
	struct kube_condition *c = &n->network_unavailable;

	if (has_text(o, "type", "Ready"))
		n->ready = has_text(o, "status", "True");
	if (!has_text(o, "type", "NetworkUnavailable"))
		return;
	c->present = true;
	text_add(&TEXT(c->status), "%s", lines_json_text(o, "status"));
	text_add(&TEXT(c->reason), "%s", lines_json_text(o, "reason"));
	text_add(&TEXT(c->message), "%s", lines_json_text(o, "message"));
}

static void read_address(const json_t *o, struct kube_node *n)
{
	if (has_text(o, "type", "InternalIP"))
		kube_keep_first_ip(n->internal_ip, lines_json_text(o, "address"));
}

void listings_read_node(const json_t *o, struct kube_node *ret)
{
	const json_t *cidrs = listings_at(o, "spec.podCIDRs"), *item;
	size_t i;

	memset(ret, 0, sizeof(*ret));
	text_copy(ret->name, sizeof(ret->name), listings_text_at(o, "metadata.name"));
	text_copy(ret->pod_cidr, sizeof(ret->pod_cidr), listings_text_at(o, "spec.podCIDR"));
	ret->n_pod_cidrs = (unsigned)json_array_size(cidrs);
	for (i = 0; i < ARRAY_SIZE(ret->pod_cidrs); i++)
		text_copy(ret->pod_cidrs[i], sizeof(ret->pod_cidrs[i]),
			  json_string_value(json_array_get(cidrs, i)) ?: "");
	ret->windows = has_text(listings_at(o, "metadata.labels"), "kubernetes.io/os", "windows");
	read_annotations(listings_at(o, "metadata.annotations"), &ret->anns);
	json_array_foreach(listings_at(o, "status.conditions"), i, item) read_condition(item, ret);
	json_array_foreach(listings_at(o, "status.addresses"), i, item) read_address(item, ret);
}

static bool is_tolerated(const json_t *taint, const json_t *tolerations)
{
	const char *key = lines_json_text(taint, "key"), *effect = lines_json_text(taint, "effect");
	/* Kubernetes automatically adds tolerations for the node.kubernetes.io/ taints to a
	 * DaemonSet's pods. */
	bool found = text_begins(key, "node.kubernetes.io/") || !strcmp(effect, "PreferNoSchedule");

	for (size_t i = 0; i < json_array_size(tolerations); i++) {
		const json_t *t = json_array_get(tolerations, i);

		found |= (has_text(t, "key", "") || has_text(t, "key", key)) &&
			 (has_text(t, "effect", "") || has_text(t, "effect", effect));
	}
	return found;
}

struct words listings_read_taints(const json_t *node, const json_t *daemon_set, struct arena *a)
{
	const json_t *taints = listings_at(node, "spec.taints");
	const char **v = arena_array(a, const char *, json_array_size(taints));
	size_t n = 0;

	for (size_t i = 0; i < json_array_size(taints); i++) {
		const json_t *t = json_array_get(taints, i);

		if (!is_tolerated(t, listings_at(daemon_set, "spec.template.spec.tolerations")))
			v[n++] = arena_printf(a, "%s:%s", lines_json_text(t, "key"),
					      lines_json_text(t, "effect"));
	}
	return (struct words){v, n};
}

/* ---- other objects ---- */

void listings_read_event(const json_t *o, struct node_records *all)
{
	const char *node = listings_text_at(o, "involvedObject.name");
	const bool is_over = has_text(o, "type", "Normal");
	const struct node_event e = {
		.at_s = text_unix_time(
			lines_json_text(o, is_over ? "firstTimestamp" : "lastTimestamp")),
		.problem_id =
			fault_of_condition(listings_text_at(o, "metadata.labels.problem"), NULL),
		.problem = lines_json_text(o, "message"),
		.is_over = is_over,
	};

	if (words_is_name(node))
		node_records_add_event(all, node, e);
}

/* Returns the time at which the agent wrote the object, by the API server's clock; -1 = not
 * known. */
static int64_t written_s(const json_t *o)
{
	const json_t *managers = listings_at(o, "metadata.managedFields");

	for (size_t i = 0; i < json_array_size(managers); i++) {
		if (has_text(json_array_get(managers, i), "manager", STATUS_REPORT_MANAGER))
			return text_unix_time(lines_json_text(json_array_get(managers, i), "time"));
	}
	return -1;
}

bool listings_read_report(const json_t *o, int64_t now_s, struct node_records *all)
{
	const char *json = listings_text_at(o, "metadata.annotations." STATUS_REPORT_ANNOTATION);
	const char *name = listings_text_at(o, "metadata.name");
	struct status_summary *status = status_summary_read(json, &all->a);
	const int64_t at_s = written_s(o);
	const bool has_time = at_s >= 0 && at_s <= now_s + STATUS_REPORT_VALID_S;
	struct node_record *r;

	if (!text_begins(name, STATUS_REPORT_PREFIX) || !status || !*status->version || !has_time)
		return false;
	name += strlen(STATUS_REPORT_PREFIX);
	if (!words_is_name(name))
		return false;
	r = node_records_get(all, name);
	r->report_age_s = MAX(now_s - at_s, 0);
	if (r->report_age_s > STATUS_REPORT_VALID_S) {
		r->expired_version = status->version;
	} else if (status->problem && !r->source) {
		r->source = NODE_SOURCE_REPORT;
		r->status = status;
	}
	return true;
}

const char *listings_read_selector(const json_t *o, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer terms = {0};
	const char *key;
	json_t *value;

	json_object_foreach(listings_at(o, "spec.selector"), key, value)
	{
		buffer_printf(&terms, "%s In %s\n", key, json_string_value(value) ?: "");
	}
	return terms.len ? arena_strdup(a, terms.text) : NULL;
}

/* ---- add-ons ---- */

/* Returns the status of the first container that is not ready, or of the first container if all are
 * ready. Init containers come first, because the others wait for them. NULL = the pod has no
 * container status yet. */
static const json_t *choose_container(const json_t *pod)
{
	static const char *const lists[] = {"status.initContainerStatuses",
					    "status.containerStatuses"};

	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		const json_t *all = listings_at(pod, lists[i]);

		for (size_t k = 0; k < json_array_size(all); k++) {
			if (!json_is_true(json_object_get(json_array_get(all, k), "ready")))
				return json_array_get(all, k);
		}
	}
	return json_array_get(listings_at(pod, "status.containerStatuses"), 0);
}

static const char *scheduler_message(const json_t *pod)
{
	const json_t *conditions = listings_at(pod, "status.conditions");

	for (size_t i = 0; i < json_array_size(conditions); i++) {
		if (has_text(json_array_get(conditions, i), "type", "PodScheduled"))
			return lines_json_text(json_array_get(conditions, i), "message");
	}
	return "";
}

/* Reads the status of a container that is not running. `wait` is its waiting state, and `end` is
 * the terminated state of its last run. Either may be NULL. */
static void read_stopped(const json_t *wait, const json_t *end, struct arena *a,
			 struct listings_add_on *p)
{
	const bool awaits_restart = end && (!wait || has_text(wait, "reason", "CrashLoopBackOff"));

	if (!awaits_restart) {
		p->state = arena_printf(a, "has not started (%s)", lines_json_text(wait, "reason"));
		p->message = arena_strdup(a, lines_json_text(wait, "message"));
		return;
	}
	p->state = arena_printf(a, "has exited with code %d (%s)", p->exit_code,
				lines_json_text(end, "reason"));
	p->message = arena_strdup(a, lines_json_text(end, "message"));
	p->has_log = !has_text(end, "reason", "StartError");
}

bool listings_read_add_on(const json_t *pod, struct arena *a, struct listings_add_on *ret)
{
	const json_t *container = choose_container(pod);
	const json_t *wait = listings_at(container, "state.waiting");
	const json_t *end = listings_at(container, "state.terminated")
				    ?: listings_at(container, "lastState.terminated");
	const bool is_over =
		listings_at(pod, "metadata.deletionTimestamp") ||
		words_is_one_of(listings_text_at(pod, "status.phase"), "Failed\nSucceeded");
	struct listings_add_on p = {
		.name = arena_strdup(a, listings_text_at(pod, "metadata.name")),
		.container = arena_strdup(a, lines_json_text(container, "name")),
		.node = arena_strdup(a, listings_text_at(pod, "spec.nodeName")),
		.message = "",
		.is_ready = json_is_true(json_object_get(container, "ready")),
		.is_running = listings_at(container, "state.running"),
		.is_waiting = wait,
		.exit_code = (int)MIN(lines_json_count(end, "exitCode"), (uint64_t)UINT8_MAX),
	};

	if (is_over || !words_is_name(p.name) || (*p.node && !words_is_name(p.node)))
		return false;
	if (container && !words_is_name(p.container))
		return false;
	if (!container) {
		p.state = "is Pending";
		p.message = arena_strdup(a, scheduler_message(pod));
	} else if (p.is_running) {
		p.state = p.is_ready ? "is running" : "is not ready";
		p.is_restarting = !p.is_ready && p.exit_code;
		p.has_log = true;
	} else {
		read_stopped(wait, end, a, &p);
	}
	*ret = p;
	return true;
}

const char *listings_read_last_event(const json_t *list, struct arena *a)
{
	const json_t *items = json_object_get(list, "items"), *last = NULL;

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *e = json_array_get(items, i);

		if (strcmp(lines_json_text(e, "lastTimestamp"),
			   lines_json_text(last, "lastTimestamp")) >= 0)
			last = e;
	}
	return last ? failure(last, a).message : NULL;
}

struct ip listings_read_pod_ip(const json_t *list, bool v6)
{
	const json_t *items = json_object_get(list, "items");
	struct ip ip, other = {0};

	for (size_t i = 0; i < json_array_size(items); i++) {
		const json_t *pod = json_array_get(items, i);
		const json_t *ips = listings_at(pod, "status.podIPs");

		if (json_is_true(listings_at(pod, "spec.hostNetwork")))
			continue;
		for (size_t k = 0; k < json_array_size(ips); k++) {
			if (!ip_parse(lines_json_text(json_array_get(ips, k), "ip"), &ip))
				continue;
			if (ip_is_v4(&ip) != v6)
				return ip;
			other = ip;
		}
	}
	return other;
}
