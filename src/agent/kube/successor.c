/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/successor.h"

#include <stdlib.h>
#include <string.h>

#include "wire/kube/netpol.h"

#define NOT_FOUND	404
#define FIND_AGAIN_MS	30000
/* The permissions are checked several times, because Helm deletes them a moment after the
 * DaemonSet. All tries fit into the two seconds of the handover. */
#define CHECK_AGAIN_MS	250
#define CHECK_AGAIN_MAX 6

/* What is last known of this pod's DaemonSet. */
enum daemonset_state {
	DAEMONSET_UNKNOWN,
	DAEMONSET_MAKES_AGENTS,
	DAEMONSET_MAKES_OTHERS,
	DAEMONSET_DELETED,
};

typedef void done_fn(void *arg, const struct kube_answer *answer);

struct kube_successor {
	struct kube_successor_conf conf;
	const char *pod, *namespace;
	/* The name of this pod's DaemonSet; "" = not known, or the pod has none. */
	char daemonset[KUBE_NAME_SIZE];
	enum daemonset_state state;
	bool pod_ends;
	struct kube_request *request;
	struct loop_watch *timer;

	struct kube_watch *watch; /* NULL = none yet */
	struct kube_watch_resource resource;
	char path[KUBE_NAME_SIZE + 50], selector[KUBE_NAME_SIZE + 50], newest[KUBE_VERSION_SIZE];
	bool is_listed; /* the list under way has the DaemonSet */

	source_successor_fn *fn; /* NULL = the agent is not stopping */
	void *arg;
	unsigned n_checks;
};

/* ---- requests ---- */

static void take_daemonset(struct kube_successor *s, const struct kube_read *r)
{
	if (r->event == KUBE_EVENT_DELETED || kube_netpol_is_being_deleted(r->bytes))
		s->state = DAEMONSET_DELETED;
	else if (kube_netpol_makes_others(r->bytes))
		s->state = DAEMONSET_MAKES_OTHERS;
	else
		s->state = DAEMONSET_MAKES_AGENTS;
}

static void on_pod(void *arg, enum kube_read_type type, const struct kube_read *r,
		   const struct err *err _unused_)
{
	struct kube_successor *s = arg;
	char owner[KUBE_NAME_SIZE] = "";

	if (type != KUBE_READ_ITEM)
		return;
	s->pod_ends = kube_netpol_is_being_deleted(r->bytes);
	kube_netpol_daemonset_of(r->bytes, &TEXT(owner));
	if (strcmp(owner, s->daemonset) == 0)
		return;
	text_copy(s->daemonset, sizeof(s->daemonset), owner);
	s->state = DAEMONSET_UNKNOWN;
	kube_watch_free(TAKE_PTR(s->watch));
}

static void on_daemonset(void *arg, enum kube_read_type type, const struct kube_read *r,
			 const struct err *err _unused_)
{
	if (type == KUBE_READ_ITEM)
		take_daemonset(arg, r);
}

static void get(struct kube_successor *s, struct kube_request_conf conf)
{
	conf.method = "GET";
	conf.accept = KUBE_ACCEPT;
	conf.arg = s;
	s->request = kube_client_send(s->conf.client, &conf);
}

static void get_pod(struct kube_successor *s, done_fn *done)
{
	char path[KUBE_PATH_SIZE];

	text_add(&TEXT(path), "/api/v1/namespaces/%s/pods/%s", s->namespace, s->pod);
	get(s,
	    (struct kube_request_conf){.path = path, .whole = "Pod", .item = on_pod, .done = done});
}

static void get_daemonset(struct kube_successor *s, done_fn *done)
{
	char path[KUBE_PATH_SIZE];

	text_add(&TEXT(path), "%s/%s", s->path, s->daemonset);
	get(s, (struct kube_request_conf){
		       .path = path, .whole = "DaemonSet", .item = on_daemonset, .done = done});
}

static void get_node(struct kube_successor *s, done_fn *done)
{
	char path[KUBE_PATH_SIZE];

	text_add(&TEXT(path), "/api/v1/nodes/%s", s->conf.node);
	get(s, (struct kube_request_conf){.path = path, .done = done});
}

/* ---- while the agent runs: the watch ---- */

static void wait_ms(struct kube_successor *s, uint64_t ms)
{
	loop_timer_at(s->timer, loop_now_ms(s->conf.source->loop) + ms);
}

/* Reads the pod again later if its DaemonSet is deleted, because another DaemonSet may adopt the
 * pod. */
static void expect_adoption(struct kube_successor *s)
{
	if (s->state == DAEMONSET_DELETED && !s->fn)
		wait_ms(s, FIND_AGAIN_MS);
}

static void on_begin(void *arg)
{
	struct kube_successor *s = arg;

	s->is_listed = false;
}

static void on_object(void *arg, const struct kube_read *r)
{
	struct kube_successor *s = arg;

	s->is_listed = true;
	take_daemonset(s, r);
	expect_adoption(s);
}

static void on_bad(void *arg, const struct kube_node *n _unused_, const char *problem _unused_)
{
	struct kube_successor *s = arg;

	s->is_listed = true;
	s->state = DAEMONSET_UNKNOWN;
}

static void on_listed(void *arg)
{
	struct kube_successor *s = arg;

	if (!s->is_listed)
		s->state = DAEMONSET_DELETED;
	expect_adoption(s);
}

/* Ignores a refusal and keeps the DaemonSet's last state, because all requests are refused after an
 * uninstall. */
static void on_refused(void *arg _unused_, const struct kube_status *status _unused_,
		       const char *problem _unused_)
{
}

static void start_watch(struct kube_successor *s)
{
	const struct kube_watch_conf conf = {
		.loop = s->conf.source->loop,
		.client = s->conf.client,
		.resource = &s->resource,
		.seed = s->conf.source->seed,
		.begin = on_begin,
		.listed = on_listed,
		.bad = on_bad,
		.arg = s,
	};

	text_add(&TEXT(s->selector), "&fieldSelector=metadata.name%%3D%s", s->daemonset);
	s->resource = (struct kube_watch_resource){
		.kind = "DaemonSet",
		.plural = "DaemonSets",
		.path = s->path,
		.selector = s->selector,
		.object = on_object,
		.refused = on_refused,
		.newest = s->newest,
	};
	s->watch = kube_watch_new(&conf, KUBE_WATCH_FULL);
	kube_watch_up(s->watch);
}

static void on_found(void *arg, const struct kube_answer *answer)
{
	struct kube_successor *s = arg;

	s->request = NULL;
	if (answer->ok && s->daemonset[0] && !s->watch)
		start_watch(s);
	if (answer->status.code >= KUBE_BUSY)
		wait_ms(s, FIND_AGAIN_MS);
	expect_adoption(s);
}

void kube_successor_up(struct kube_successor *s)
{
	if (!s || s->fn)
		return;
	if (s->watch)
		kube_watch_up(s->watch);
	if (!s->request && (!s->watch || s->state == DAEMONSET_DELETED))
		get_pod(s, on_found);
}

void kube_successor_lost(struct kube_successor *s)
{
	if (s && s->watch)
		kube_watch_lost(s->watch);
}

/* ---- when the agent stops: its pod, its DaemonSet, and then its Node ---- */

static bool has_no_agents(const struct kube_successor *s)
{
	return s->state == DAEMONSET_DELETED || s->state == DAEMONSET_MAKES_OTHERS;
}

/* Reports the successor, or schedules another check. `is_denied` is true if the API server has
 * denied the agent access to its Node. */
static void conclude(struct kube_successor *s, bool is_denied, const char *problem)
{
	if (is_denied && s->state == DAEMONSET_DELETED)
		s->fn(s->arg, SUCCESSOR_NONE, "");
	else if (is_denied && s->state == DAEMONSET_MAKES_OTHERS)
		s->fn(s->arg, SUCCESSOR_OLDER, "");
	else if (has_no_agents(s) && s->n_checks++ < CHECK_AGAIN_MAX)
		wait_ms(s, CHECK_AGAIN_MS);
	else
		s->fn(s->arg, SUCCESSOR_AGENT, problem);
}

static void on_node_checked(void *arg, const struct kube_answer *answer)
{
	struct kube_successor *s = arg;

	s->request = NULL;
	conclude(s, kube_is_denied(&answer->status),
		 answer->ok ? "the DaemonSet is deleted, but the agent's permissions are not"
			    : answer->problem);
}

/* Returns whether a retry is pointless: the request has succeeded, the object does not exist, or
 * access is denied. */
static bool is_final(const struct kube_answer *answer)
{
	return answer->ok || answer->status.code == NOT_FOUND || kube_is_denied(&answer->status);
}

static void on_daemonset_checked(void *arg, const struct kube_answer *answer)
{
	struct kube_successor *s = arg;

	s->request = NULL;
	if (answer->status.code == NOT_FOUND)
		s->state = DAEMONSET_DELETED;
	if (!is_final(answer))
		conclude(s, false, answer->problem);
	else if (s->state == DAEMONSET_DELETED)
		get_node(s, on_node_checked);
	else if (s->state == DAEMONSET_MAKES_OTHERS)
		s->fn(s->arg, SUCCESSOR_OLDER, "");
	else
		s->fn(s->arg, SUCCESSOR_AGENT, answer->problem);
}

static void on_pod_checked(void *arg, const struct kube_answer *answer)
{
	struct kube_successor *s = arg;
	const bool only_restarts = answer->ok && !s->pod_ends;

	s->request = NULL;
	if (!is_final(answer))
		conclude(s, false, answer->problem);
	else if (only_restarts || !s->daemonset[0])
		s->fn(s->arg, SUCCESSOR_AGENT, answer->problem);
	else
		get_daemonset(s, on_daemonset_checked);
}

static void check(struct kube_successor *s)
{
	/* Without a connection, use the last answer to the watch of our Node: the client drops its
	 * connection when that watch is denied. */
	if (kube_client_is_up(s->conf.client))
		get_pod(s, on_pod_checked);
	else
		conclude(s, kube_watch_is_denied(s->conf.node_watch),
			 "the API server is not connected");
}

bool kube_successor_ask(struct kube_successor *s, source_successor_fn *fn, void *arg)
{
	if (!s || !(kube_client_is_up(s->conf.client) || has_no_agents(s)))
		return false;
	kube_client_cancel(TAKE_PTR(s->request));
	s->fn = fn;
	s->arg = arg;
	wait_ms(s, 0);
	return true;
}

/* ---- lifecycle ---- */

static void on_timer(void *arg)
{
	struct kube_successor *s = arg;

	if (s->fn)
		check(s);
	else if (kube_client_is_up(s->conf.client))
		kube_successor_up(s);
}

struct kube_successor *kube_successor_new(const struct kube_successor_conf *conf)
{
	const char *pod = getenv("POD_NAME"), *namespace = getenv("POD_NAMESPACE");
	struct kube_successor *s;

	if (!kube_is_name(pod) || !kube_is_name(namespace))
		return NULL;
	s = MUST(calloc(1, sizeof(*s)));
	s->conf = *conf;
	s->pod = pod;
	s->namespace = namespace;
	s->timer = loop_timer(conf->source->loop, on_timer, s);
	text_add(&TEXT(s->path), "/apis/apps/v1/namespaces/%s/daemonsets", namespace);
	return s;
}

void kube_successor_free(struct kube_successor *s)
{
	if (!s)
		return;
	kube_client_cancel(s->request);
	kube_watch_free(s->watch);
	loop_watch_free(s->timer);
	free(s);
}
