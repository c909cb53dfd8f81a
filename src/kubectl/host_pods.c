/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/host_pods.h"

#include <string.h>

#include "diag/model/tags.h"
#include "kubectl/messages.h"
#include "view/json_writer.h"
#include "wire/lines_json.h"

#define CONTAINER  "loden"
#define POD_MIN_S  90 /* the least time that a pod gets to finish */
#define JOB_MORE_S 30
/* For this many seconds, pods are polled every EAGER_MS, and then every PATIENT_MS. */
#define EAGER_S	   5
#define EAGER_MS   300
#define PATIENT_MS 1300

/* The temporary pods that are created together. They share a name prefix, a label and an owner. */
struct batch {
	struct session *s;
	struct targets *targets;
	const struct host_pods_spec *spec;
	const char *name, *namespace, *selector;
	unsigned pod_s, job_s;
	/* The UID of the Job that owns the pods; "" = the Job was not created. */
	const char *owner_uid;
	struct kubectl_call *create;
	struct listings_progress *progress; /* the state of each target's pod */
};

static const struct listings_daemon_set *set_of(const struct batch *b, const struct targets_node *n)
{
	return b->spec->like ?: n->agent ? n->agent->set : b->s->sets.loden.v;
}

static const char *pod_name(const struct batch *b, size_t i)
{
	return arena_printf(&b->s->a, "%s-%zu", b->name, i + 1);
}

/* ---- manifests ---- */

static void add_manifest(json_t *o, struct buffer *out)
{
	json_writer_value(out, MUST(o));
	buffer_add_text(out, "\n");
}

/* Returns a JSON array with `first`, unless `first` is NULL, followed by the elements of `more`. */
static json_t *array_of(json_t *first, const json_t *more)
{
	json_t *all = json_array();

	if (first)
		json_array_append_new(all, first);
	for (size_t i = 0; i < json_array_size(more); i++)
		json_array_append(all, json_array_get(more, i));
	return all;
}

/* Returns the pod's container. The container requests no resources, and the pod has no priority, so
 * a full node accepts the pod without evicting another pod. */
static json_t *container_json(const struct batch *b, const struct targets_node *n)
{
	const struct words words = words_join(&b->s->a, WORDS("/loden"), b->spec->words);
	const json_t *copied = b->spec->container;
	json_t *command = json_array(), *tag = NULL;
	json_t *host = json_pack("{s:s, s:s}", "name", "loden-host", "mountPath", "/host");

	for (size_t i = 0; i < words.n; i++)
		json_array_append_new(command, json_string(words.v[i]));
	if (b->spec->is_tagged)
		tag = json_pack("{s:s, s:s}", "name", TAGS_VARIABLE, "value", n->name);
	return json_pack("{s:s, s:o, s:s, s:o, s:o, s:o, s:o, s:s, s:{s:{s:s, s:s}, s:{s:s, s:s}}, "
			 "s:{s:b, s:i}}",
			 "name", CONTAINER, "image", lines_json_string(set_of(b, n)->image),
			 "imagePullPolicy", "IfNotPresent", "command", command, "env",
			 array_of(tag, json_object_get(copied, "env")), "envFrom",
			 array_of(NULL, json_object_get(copied, "envFrom")), "volumeMounts",
			 array_of(host, json_object_get(copied, "volumeMounts")),
			 "terminationMessagePolicy", "FallbackToLogsOnError", "resources",
			 "requests", "cpu", "0", "memory", "0", "limits", "cpu", "1", "memory",
			 "256Mi", "securityContext", "privileged", true, "runAsUser", 0);
}

static json_t *spec_json(const struct batch *b, const struct targets_node *n)
{
	const struct listings_daemon_set *set = set_of(b, n);
	json_t *host = json_pack("{s:s, s:{s:s}}", "name", "loden-host", "hostPath", "path", "/");
	json_t *secrets = json_array();

	for (size_t i = 0; i < set->secrets.n; i++)
		json_array_append_new(secrets, json_pack("{s:s}", "name", set->secrets.v[i]));
	return json_pack("{s:s, s:b, s:b, s:b, s:s, s:[{s:s}], s:s, s:i, s:i, s:o, s:b, s:o, s:o, "
			 "s:[o]}",
			 "nodeName", n->name, "hostNetwork", true, "hostPID", true, "hostIPC", true,
			 "dnsPolicy", "Default", "tolerations", "operator", "Exists",
			 "restartPolicy", "Never", "terminationGracePeriodSeconds", 0,
			 "activeDeadlineSeconds", (int)b->job_s, "serviceAccountName",
			 lines_json_string(set->account), "automountServiceAccountToken",
			 b->spec->container != NULL, "imagePullSecrets", secrets, "volumes",
			 array_of(host, b->spec->volumes), "containers", container_json(b, n));
}

static json_t *pod_json(const struct batch *b, size_t i)
{
	json_t *owner = *b->owner_uid
				? json_pack("{s:s, s:s, s:s, s:s}", "apiVersion", "batch/v1",
					    "kind", "Job", "name", b->name, "uid", b->owner_uid)
				: NULL;

	return json_pack("{s:s, s:s, s:{s:s, s:o, s:{s:s}, s:o}, s:o}", "apiVersion", "v1", "kind",
			 "Pod", "metadata", "name", pod_name(b, i), "namespace",
			 lines_json_string(b->namespace), "labels", "loden-run", b->name,
			 "ownerReferences", array_of(owner, NULL), "spec",
			 spec_json(b, &b->targets->v[i]));
}

static json_t *job_json(const struct batch *b)
{
	return json_pack("{s:s, s:s, s:{s:s, s:o}, s:{s:i, s:i, s:i, s:{s:{s:s, s:[{s:s, s:o}]}}}}",
			 "apiVersion", "batch/v1", "kind", "Job", "metadata", "name", b->name,
			 "namespace", lines_json_string(b->namespace), "spec", "parallelism", 0,
			 "activeDeadlineSeconds", (int)b->job_s, "ttlSecondsAfterFinished", 0,
			 "template", "spec", "restartPolicy", "Never", "containers", "name",
			 CONTAINER, "image", lines_json_string(set_of(b, b->targets->v)->image));
}

/* ---- starting ---- */

/* Creates the Job and the pods. Their deletion is registered first, because after an interrupt it
 * is not known what was created. */
static void create(struct batch *b)
{
	_cleanup_(buffer_fini) struct buffer manifests = {0};
	struct session *s = b->s;
	struct kubectl_call *job;

	session_delete_later(s, WORDS("delete", "job", "-n", b->namespace, b->name), NULL);
	session_delete_later(s, WORDS("delete", "pods", "-n", b->namespace, "-l", b->selector),
			     NULL);
	add_manifest(job_json(b), &manifests);
	job = call_run(
		s, &manifests,
		WORDS("create", "--validate=false", "-f", "-", "-o", "jsonpath={.metadata.uid}"));
	b->owner_uid = words_is_name(buffer_text(&job->out)) ? job->out.text : "";
	if (*b->owner_uid)
		s->deletions->warning = arena_printf(
			&s->lasting,
			"Kubernetes deletes the pods %s-* within %u s. This command could not",
			b->name, b->job_s);

	buffer_clear(&manifests);
	for (size_t i = 0; i < b->targets->n; i++)
		add_manifest(pod_json(b, i), &manifests);
	b->create = call_start(
		s, (struct call_conf){.input = &manifests, .limit_s = 2 * s->request.timeout_s},
		WORDS("create", "--validate=false", "-f", "-"));
	call_wait(s, b->create);
	if (!*b->owner_uid && b->create->out.len)
		buffer_printf(&s->output.notes,
			      "If this command is killed, its pods %s-* stay: %s\n", b->name,
			      messages_reason(job, &s->a));
}

static int read_progress(struct batch *b)
{
	struct session *s = b->s;
	struct kubectl_call *c = call_run(
		s, NULL, WORDS("get", "pods", "-n", b->namespace, "-l", b->selector, "-o", "json"));
	json_auto_t *list = json_loads(buffer_text(&c->out), 0, NULL);
	const json_t *pods = json_object_get(list, "items");

	if (c->code != 0)
		return session_fail(s, "%s", messages_reason(c, &s->a));
	if (!pods)
		return session_fail(s, "kubectl's list of the temporary pods is truncated");
	call_release(c);
	memset(b->progress, 0, b->targets->n * sizeof(*b->progress));
	for (size_t i = 0; i < json_array_size(pods); i++) {
		const json_t *pod = json_array_get(pods, i);
		const char *name = listings_text_at(pod, "metadata.name");
		const uint64_t number =
			text_number(strrchr(name, '-') ? strrchr(name, '-') + 1 : "");

		if (number && number <= b->targets->n && strcmp(name, pod_name(b, number - 1)) == 0)
			b->progress[number - 1] = listings_read_progress(pod, &s->a);
	}
	return 0;
}

/* Returns whether a pod may still reach the phase `goal` in time. A running kubelet accepts a pod
 * within seconds. Pulling the image may take longer. */
static bool is_worth_waiting(const struct batch *b, enum listings_phase goal, unsigned waited_s)
{
	for (size_t i = 0; i < b->targets->n; i++) {
		const enum listings_phase phase = b->progress[i].phase;
		const unsigned limit_s =
			phase == LISTINGS_WAITING ? b->s->request.timeout_s : b->pod_s;

		if (phase != LISTINGS_ABSENT && phase < goal && waited_s < limit_s)
			return true;
	}
	return false;
}

static int start(struct batch *b, enum listings_phase goal)
{
	struct session *s = b->s;
	uint64_t began_ms;

	b->name = session_new_name(s, s->request.command->name);
	b->namespace = set_of(b, b->targets->v)->namespace;
	b->selector = arena_printf(&s->lasting, "loden-run=%s", b->name);
	b->pod_s = MAX(s->request.timeout_s, (unsigned)POD_MIN_S);
	b->job_s = s->request.job_s ?: b->pod_s + JOB_MORE_S;
	b->progress = arena_array(&s->a, struct listings_progress, b->targets->n);
	output_progress(&s->output, "Creating temporary pods");
	create(b);
	for (began_ms = system_now_ms();;) {
		const int r = read_progress(b);
		const unsigned waited_s = (unsigned)((system_now_ms() - began_ms) / 1000);

		/* After a failed poll, the pods keep their last known phase. */
		if (!is_worth_waiting(b, goal, waited_s))
			return r;
		output_progress(&s->output, "Waiting for the temporary pods");
		calls_sleep(s, waited_s > EAGER_S ? PATIENT_MS : EAGER_MS);
	}
}

/* ---- results ---- */

/* Returns why the pod has no result; NULL = the pod has run to its end. */
static const char *failure_of(const struct batch *b, const struct listings_progress *p)
{
	struct arena *a = &b->s->a;

	switch (p->phase) {
	case LISTINGS_ABSENT:
		return b->create->code == 0 ? "the pod was deleted" : messages_reason(b->create, a);
	case LISTINGS_WAITING:
		return arena_printf(a,
				    "kubelet did not start the pod within %u s. Is the node down?",
				    b->s->request.timeout_s);
	case LISTINGS_STARTING:
		return arena_printf(a,
				    "the pod's container did not start within %u s. For the cause: "
				    "kubectl -n %s events --types=Warning",
				    b->pod_s, b->namespace);
	case LISTINGS_RUNNING:
		return arena_printf(
			a, "the pod did not finish within %u s. Give a longer --timeout", b->pod_s);
	case LISTINGS_FAILED:
		return arena_printf(a, "the pod does not start: %.*s",
				    (int)strcspn(p->message, "\n"), p->message);
	case LISTINGS_ENDED:
		break;
	}
	return NULL;
}

/* Stores the pod's log as the target's result. Logs come from port 10250 of the node, which a
 * firewall may block. The fallback is the pod's status, which has the last 2 kB of a failed pod's
 * output. */
static void take_log(struct session *s, struct targets_node *n, const struct listings_progress *p)
{
	n->exit_code = p->exit_code;
	if (call_wait(s, n->call))
		n->output = buffer_text(&n->call->out);
	else
		n->output = arena_printf(
			&s->a, "The pod exited with code %d. Its output may be truncated: %s\n%s",
			p->exit_code, messages_reason(n->call, &s->a), p->message);
}

int host_pods_run(struct session *s, struct targets *t, const struct host_pods_spec *spec)
{
	struct session_deletion *earlier = s->deletions;
	struct batch b = {s, t, spec};
	const int r = start(&b, LISTINGS_ENDED);

	if (r < 0)
		return r;
	for (size_t i = 0; i < t->n; i++) {
		const char *failure = failure_of(&b, &b.progress[i]);

		if (failure)
			targets_fail(s, &t->v[i], failure);
		else
			t->v[i].call =
				call_start(s, (struct call_conf){0},
					   WORDS("logs", "-n", b.namespace, pod_name(&b, i)));
	}
	for (size_t i = 0; i < t->n; i++) {
		if (b.progress[i].phase == LISTINGS_ENDED)
			take_log(s, &t->v[i], &b.progress[i]);
	}
	session_delete_now(s, earlier);
	return 0;
}

size_t host_pods_start_agents(struct session *s, struct targets *t, const char **ret_refusal)
{
	const struct host_pods_spec spec = {WORDS("cluster", "wait")};
	struct batch b = {s, t, &spec};
	const int r = start(&b, LISTINGS_RUNNING);
	size_t n_started = 0;

	*ret_refusal = b.create->code == 0 ? NULL : messages_reason(b.create, &s->a);
	for (size_t i = 0; r == 0 && i < t->n; i++) {
		struct agents_pod *agent = arena_new(&s->a, struct agents_pod);

		if (b.progress[i].phase != LISTINGS_RUNNING)
			continue;
		*agent = (struct agents_pod){
			.pod = {.name = pod_name(&b, i), .node = t->v[i].name, .state = "Running"},
			.set = set_of(&b, &t->v[i]),
			.container = CONTAINER,
		};
		t->v[i].agent = agent;
		n_started++;
	}
	return n_started;
}
