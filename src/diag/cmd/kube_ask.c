/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/kube_ask.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "agent/kube/client.h"
#include "diag/cmd/target.h"
#include "wire/kube/netpol_cluster.h"

#define PLUGIN_MS   20	 /* the interval for checking whether a credential plugin has exited */
#define PAGES	    1000 /* the most pages that are read from one API list */
#define NAME_PAGES  64	 /* the most pages of a list that is read only to suggest similar names */
#define TABLE	    "application/json;as=Table;g=meta.k8s.io;v=v1"
#define ACCOUNT_DIR "/var/run/secrets/kubernetes.io/serviceaccount"

#define DRY_RUN_LABEL "{\"metadata\":{\"labels\":{\"loden-doctor\":\"dry-run\"}}}"

struct kube_ask {
	struct loop *loop;
	struct loop_watch *limit;
	struct opts opts;
	bool as_agent;	       /* the client uses the agent's credentials */
	const char *node_name; /* the agent's NODE_NAME; NULL = not known */
	struct kube_exec *exec;
	struct kube_access access;
	struct kube_client *client;
	char prefix[KUBE_PREFIX_SIZE];
	/* The response to the current request. */
	char *json; /* the response body, which this struct must free */
	size_t n, room;
	bool too_long;
	kube_ask_node_fn *node;
	kube_ask_object_fn *object;
	void *node_arg;
	FILE *table;
	int result;
	struct err *err;
};

/* ---- how the agent logs in ---- */

static bool names_server(const struct opts *o)
{
	return o->kubeconfig_file[0] || o->kube_api_url[0];
}

static int load(struct kube_ask *a, struct err *err)
{
	static const char *const no_kubelets[] = {NULL};
	static char dir[64]; /* static, because it is used until the command exits */
	struct kube_host host = {.account_dir = dir, .kubelet_configs = no_kubelets};
	struct opts o;
	int pid;

	if (names_server(&a->opts) || !target_agent(&o, &host.environment, &pid) ||
	    !host.environment[0])
		return kube_access_from_opts(&a->opts, &a->access, err);
	a->opts = o;
	a->as_agent = true;
	for (char *const *variable = host.environment; *variable; variable++) {
		if (text_begins(*variable, "NODE_NAME="))
			a->node_name = *variable + strlen("NODE_NAME=");
	}
	snprintf(dir, sizeof(dir), "/proc/%d/root" ACCOUNT_DIR, pid);
	return kube_access_load(&a->opts, &host, &a->access, err);
}

/* ---- one request ---- */

static void end(struct kube_ask *a, int result)
{
	a->result = result;
	loop_stop(a->loop);
}

static void on_data(void *arg, const void *bytes, size_t n)
{
	struct kube_ask *a = arg;

	a->too_long |= a->n + n > LIMIT_KUBE_OBJECTS_BYTES;
	if (a->too_long)
		return;
	if (a->n + n > a->room) {
		a->room = MAX(2 * a->room, a->n + n);
		a->json = MUST(realloc(a->json, a->room));
	}
	memcpy(a->json + a->n, bytes, n);
	a->n += n;
}

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_ask *a = arg;

	if (answer->ok)
		end(a, 0);
	else if (answer->status.code == 404)
		end(a, KUBE_ASK_NOTHING);
	else if (answer->status.code == 403) /* the caller writes the message */
		end(a, -EACCES);
	else
		end(a, err_set(a->err, -EIO, "%s", answer->problem));
}

static void on_up(void *arg)
{
	struct kube_ask *a = arg;

	kube_client_confirm(a->client);
	loop_stop(a->loop);
}

static void on_lost(void *arg)
{
	(void)arg;
}

static void on_failed(void *arg, const char *problem)
{
	struct kube_ask *a = arg;

	end(a, err_set(a->err, -EIO, "the API server does not answer: %s", problem));
}

static void on_limit(void *arg)
{
	end(arg, -ETIMEDOUT);
}

static int wait(struct kube_ask *a, unsigned ms, struct err *err)
{
	a->result = 0;
	a->err = err;
	loop_timer_at(a->limit, loop_now_ms(a->loop) + ms);
	loop_run(a->loop);
	return a->result;
}

static int wait_for_server(struct kube_ask *a, struct err *err)
{
	const int r = wait(a, KUBE_ASK_MS, err);

	return r == -ETIMEDOUT ? err_set(err, r, "%s has not answered for %d s",
					 kube_client_name(a->client), KUBE_ASK_MS / 1000)
			       : r;
}

static void on_certificate(void *arg)
{
	(void)arg; /* no connection exists yet that would need the new certificate */
}

/* Runs the kubeconfig's credential plugin once, if there is one. The plugin may ask the user to log
 * in. */
static void log_in(struct kube_ask *a)
{
	kube_access_start(&a->access, a->exec, a->loop, on_certificate, a);
	while (a->exec && kube_exec_is_asked(a->exec))
		wait(a, PLUGIN_MS, NULL);
}

static int connect_first(struct kube_ask *a, struct err *err)
{
	if (a->client)
		return kube_client_is_up(a->client) ? 0 : wait_for_server(a, err);
	log_in(a);
	a->client = kube_client_new(&(struct kube_client_conf){
		.loop = a->loop,
		.access = &a->access,
		.prefix = a->prefix,
		.seed = (uint64_t)getpid(),
		.up = on_up,
		.lost = on_lost,
		.failed = on_failed,
		.arg = a,
	});
	return wait_for_server(a, err);
}

static int get(struct kube_ask *a, const struct text *path, const char *accept, struct err *err)
{
	struct kube_request *request;
	int r = connect_first(a, err);

	if (r < 0)
		return r;
	if (path->cut)
		return err_set(err, -ENAMETOOLONG, "the request is longer than %d bytes",
			       KUBE_PATH_SIZE - 1);
	a->n = 0;
	a->too_long = false;
	request = kube_client_send(a->client, &(struct kube_request_conf){
						      .method = "GET",
						      .path = path->buf,
						      .accept = accept,
						      .data = on_data,
						      .done = on_done,
						      .arg = a,
					      });
	r = wait_for_server(a, err);
	if (r == -ETIMEDOUT)
		kube_client_cancel(request);
	if (r == 0 && a->too_long)
		return err_set(err, -EFBIG, "an object has more than the %u KiB that Loden reads",
			       LIMIT_KUBE_OBJECTS_BYTES >> 10);
	return r;
}

/* Reads all pages of an answer. A page that is too long is requested again, with fewer items. */
static int get_pages(struct kube_ask *a, enum kube_objects_ask what, const struct kube_ref *t,
		     const char *selector, struct text *facts, struct err *err)
{
	const bool only_names = what == KUBE_OBJECTS_BESIDE || what == KUBE_OBJECTS_NAMESAKES;
	struct kube_objects_page page = {.limit = KUBE_OBJECTS_PAGE_ITEMS};

	for (unsigned n = 0; n < (only_names ? NAME_PAGES : PAGES); n++) {
		char buf[KUBE_PATH_SIZE] = "";
		struct text path = TEXT(buf);
		int r;

		kube_objects_path(what, t, selector, &page, &path);
		r = get(a, &path, kube_objects_accept(what), err);
		if (r == -EFBIG && what != KUBE_OBJECTS_ITSELF && page.limit > 1) {
			page.limit = MAX(page.limit / 4, 1u);
			continue;
		}
		if (r == 0)
			r = kube_objects_read(
				&(struct kube_objects_answer){a->json, a->n, t->kind, a->prefix},
				facts, &page, err);
		if (r != 0 || (!page.next[0] && !facts->cut))
			return r;
		if (facts->cut)
			break;
	}
	return only_names && !facts->cut ? 0
					 : err_set(err, -E2BIG, "there are too many %s",
						   kube_objects_resource(what, t->kind));
}

int kube_ask_facts(struct kube_ask *a, enum kube_objects_ask what, const struct kube_ref *t,
		   const char *selector, struct text *facts, struct err *err)
{
	const struct text before = *facts;
	const int r = get_pages(a, what, t, selector, facts, err);

	if (r != 0) { /* discard a partial list, because it proves nothing */
		*facts = before;
		facts->buf[facts->len] = '\0';
	}
	if (r == -EACCES && !a->as_agent)
		return err_set(err, r, "%s may not read %s",
			       names_server(&a->opts)
				       ? "the user of this kubeconfig"
				       : "no agent is seen here, and this pod's ServiceAccount",
			       kube_objects_resource(what, t->kind));
	if (r == -EACCES)
		return err_set(err, r,
			       "the agent's ServiceAccount may not read %s. Apply the ClusterRole "
			       "in deploy/kube-loden.yml",
			       kube_objects_resource(what, t->kind));
	return r;
}

/* Uses a list with a field selector, because the agent's RBAC permissions allow "list" for
 * NetworkPolicies, but not "get". */
int kube_ask_policy(struct kube_ask *a, const char *space, const char *name, struct arena *arena,
		    const char **ret, struct err *err)
{
	char buf[KUBE_PATH_SIZE] = "";
	struct text path = TEXT(buf);
	int r;

	text_add(&path,
		 "/apis/networking.k8s.io/v1/namespaces/%s/networkpolicies"
		 "?fieldSelector=metadata.name%%3D%s",
		 space, name);
	r = get(a, &path, KUBE_ACCEPT_JSON, err);
	if (r == -EACCES || r == KUBE_ASK_NOTHING)
		return err_set(err, -EACCES,
			       "the agent's ServiceAccount may not list NetworkPolicies");
	if (r == 0)
		*ret = arena_printf(arena, "%.*s", (int)a->n, a->json);
	return r;
}

bool kube_ask_may_label(struct kube_ask *a)
{
	char path[KUBE_PATH_SIZE] = "";
	struct kube_request *request;
	struct err err;
	int r;

	if (!a->node_name || names_server(&a->opts) || connect_first(a, &err) < 0)
		return false;
	text_add(&TEXT(path), "/api/v1/nodes/%s/status?dryRun=All", a->node_name);
	request = kube_client_send(a->client, &(struct kube_request_conf){
						      .method = "PATCH",
						      .path = path,
						      .accept = KUBE_ACCEPT_META,
						      .body = DRY_RUN_LABEL,
						      .done = on_done,
						      .arg = a,
					      });
	r = wait_for_server(a, &err);
	if (r == -ETIMEDOUT)
		kube_client_cancel(request);
	return r == 0;
}

/* ---- lists of any length ---- */

static void on_item(void *arg, enum kube_read_type type, const struct kube_read *r,
		    const struct err *err)
{
	struct kube_ask *a = arg;

	(void)err;
	if (type == KUBE_READ_ITEM && r->kind)
		a->object(a->node_arg, r->bytes);
	else if (type == KUBE_READ_ITEM)
		a->node(a->node_arg, &r->node);
	loop_timer_at(a->limit, loop_now_ms(a->loop) + KUBE_ASK_MS);
}

static void on_table(void *arg, const void *bytes, size_t n)
{
	struct kube_ask *a = arg;

	fwrite(bytes, 1, n, a->table);
	loop_timer_at(a->limit, loop_now_ms(a->loop) + KUBE_ASK_MS);
}

static int list(struct kube_ask *a, struct kube_request_conf conf, struct err *err)
{
	struct kube_request *request;
	int r = connect_first(a, err);

	if (r < 0)
		return r;
	conf.method = "GET";
	conf.done = on_done;
	conf.arg = a;
	request = kube_client_send(a->client, &conf);
	r = wait_for_server(a, err);
	if (r == -ETIMEDOUT)
		kube_client_cancel(request);
	if (r == -EACCES || r == KUBE_ASK_NOTHING)
		return err_set(err, -EACCES, "this account may not list %.*s",
			       (int)strcspn(conf.path, "?"), conf.path);
	return r;
}

int kube_ask_node(struct kube_ask *a, const char *name, kube_ask_node_fn *node, void *arg,
		  struct err *err)
{
	char path[KUBE_PATH_SIZE];
	struct text t = TEXT(path);

	text_add(&t, "/api/v1/nodes?resourceVersion=0");
	if (name)
		text_add(&t, "&fieldSelector=metadata.name%%3D%s", name);
	a->node = node;
	a->node_arg = arg;
	return list(
		a, (struct kube_request_conf){.path = path, .accept = KUBE_ACCEPT, .item = on_item},
		err);
}

int kube_ask_nodes(struct kube_ask *a, kube_ask_node_fn *node, void *arg, struct err *err)
{
	return kube_ask_node(a, NULL, node, arg, err);
}

int kube_ask_objects(struct kube_ask *a, const char *path, const char *kind,
		     kube_ask_object_fn *object, void *arg, struct err *err)
{
	const bool is_custom = text_begins(path, KUBE_NETPOL_CLUSTER_API);

	a->object = object;
	a->node_arg = arg;
	return list(a,
		    (struct kube_request_conf){.path = path,
					       .accept = is_custom ? KUBE_ACCEPT_JSON : KUBE_ACCEPT,
					       .whole = kind,
					       .item = on_item},
		    err);
}

int kube_ask_pods(struct kube_ask *a, const char *space, const char *selector, FILE *out,
		  struct err *err)
{
	char path[KUBE_PATH_SIZE];

	if (snprintf(path, sizeof(path),
		     "/api/v1/namespaces/%s/pods?labelSelector=%s&includeObject=None"
		     "&resourceVersion=0",
		     space, selector) >= (int)sizeof(path))
		return err_set(err, -ENAMETOOLONG, "the selector is too long");
	a->table = out;
	return list(a, (struct kube_request_conf){.path = path, .accept = TABLE, .data = on_table},
		    err);
}

/* ---- creating and freeing ---- */

int kube_ask_new(const struct opts *o, struct kube_ask **ret, struct err *err)
{
	struct kube_ask *a = MUST(calloc(1, sizeof(*a)));
	int r;

	a->opts = *o;
	r = load(a, err);
	if (r == 0)
		r = kube_prefix_parse(a->opts.kube_annotation_prefix, a->prefix, err);
	if (r == 0)
		r = kube_exec_new(&a->opts, &a->exec, err);
	if (r < 0) {
		free(a);
		return r;
	}
	a->loop = loop_new();
	a->limit = loop_timer(a->loop, on_limit, a);
	*ret = a;
	return 0;
}

void kube_ask_free(struct kube_ask *a)
{
	if (!a)
		return;
	kube_client_free(a->client);
	loop_watch_free(a->limit);
	kube_access_fini(&a->access);
	kube_exec_free(a->exec);
	loop_free(a->loop);
	free(a->json);
	free(a);
}
