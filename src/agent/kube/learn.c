/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/learn.h"

#include <stdlib.h>

#include "base/log.h"
#include "os/child.h"

struct kube_learn {
	struct kube_client *client;
	struct loop *loop;
	const char *state_dir;
	bool asked; /* the query was already sent on this connection */
	struct kube_request *request;
	struct child *writer;
	/* The servers that the current answer advertises. */
	struct kube_server advertised[KUBE_SERVERS_MAX];
	size_t n_advertised;
	/* The servers to write to the file, the newest first. */
	struct kube_server servers[KUBE_SERVERS_MAX];
	size_t n;
};

static bool is_server(const struct kube_server *a, const struct kube_server *b)
{
	return ip_eq(&a->ip, &b->ip) && a->port == b->port;
}

/* Appends `s`, unless it is in the list or the list is full. */
static size_t add(struct kube_server *list, size_t n, const struct kube_server *s)
{
	for (size_t i = 0; i < n; i++)
		if (is_server(&list[i], s))
			return n;
	if (n < KUBE_SERVERS_MAX)
		list[n++] = *s;
	return n;
}

static int write_out(void *arg, struct err *err)
{
	const struct kube_learn *l = arg;

	return kube_servers_write(l->state_dir, l->servers, l->n, err);
}

static void on_written(void *arg, int code, const struct err *err)
{
	(void)arg;
	if (code < 0)
		log_warn("kube.servers_not_kept", "why=\"%s\"", err->text);
}

/* Fills l->servers with the servers of this answer, and then those in the file. Returns whether the
 * file has to be written. */
static bool merge(struct kube_learn *l)
{
	struct kube_server known[KUBE_SERVERS_MAX];
	const size_t n_known = kube_servers_read(l->state_dir, known, NULL);
	bool same;

	l->n = 0;
	for (size_t i = 0; i < l->n_advertised; i++)
		l->n = add(l->servers, l->n, &l->advertised[i]);
	for (size_t i = 0; i < n_known; i++)
		l->n = add(l->servers, l->n, &known[i]);
	same = l->n == n_known;
	for (size_t i = 0; i < l->n && same; i++)
		same = is_server(&l->servers[i], &known[i]);
	return !same;
}

static void on_item(void *arg, enum kube_read_type type, const struct kube_read *r,
		    const struct err *err)
{
	struct kube_learn *l = arg;
	struct kube_server s;

	(void)err;
	if (type == KUBE_READ_SERVER && kube_server_parse(r->server, &s))
		l->n_advertised = add(l->advertised, l->n_advertised, &s);
}

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_learn *l = arg;

	l->request = NULL;
	if (!answer->ok)
		log_debug("kube.servers_not_told", "why=\"%s\"", answer->problem);
	/* If the file is being written, the next connection will update it. */
	if (!answer->ok || l->writer || !merge(l))
		return;
	log_info("kube.servers", "of=\"%s\" known=%zu", kube_client_name(l->client), l->n);
	child_run(&(struct child_conf){l->loop, write_out, on_written, l}, &l->writer);
}

void kube_learn_ask(struct kube_learn *l)
{
	if (l->asked)
		return;
	l->asked = true;
	l->n_advertised = 0;
	l->request = kube_client_send(l->client, &(struct kube_request_conf){
							 .method = "GET",
							 .path = "/api",
							 .accept = KUBE_ACCEPT,
							 .item = on_item,
							 .done = on_done,
							 .arg = l,
						 });
}

void kube_learn_lost(struct kube_learn *l)
{
	l->asked = false;
	kube_client_cancel(TAKE_PTR(l->request));
}

struct kube_learn *kube_learn_new(struct kube_client *client, struct loop *loop,
				  const char *state_dir)
{
	struct kube_learn *l = MUST(calloc(1, sizeof(*l)));

	l->client = client;
	l->loop = loop;
	l->state_dir = state_dir;
	return l;
}

void kube_learn_free(struct kube_learn *l)
{
	if (!l)
		return;
	kube_client_cancel(l->request);
	child_free(l->writer);
	free(l);
}
