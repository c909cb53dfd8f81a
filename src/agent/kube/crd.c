/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/crd.h"

#include "wire/kube/netpol_cluster.h"

#define FORBIDDEN   403
#define NOT_FOUND   404
#define MIN_WAIT_MS 1000
/* The size limit of a document. The CRD has about 100 kB. */
#define BODY_BYTES  (1 << 20)

static void on_data(void *arg, const void *bytes, size_t n)
{
	struct kube_crd *c = arg;

	for (size_t i = 0; i < n && c->n_body < BODY_BYTES; i++) {
		c->body = arena_room(&c->arena, c->body, c->n_body, &c->room, 1);
		c->body[c->n_body++] = ((const char *)bytes)[i];
	}
}

static void get(struct kube_crd *c, const char *path,
		void (*done)(void *arg, const struct kube_answer *answer))
{
	c->request =
		kube_client_send(c->client, &(struct kube_request_conf){.method = "GET",
									.path = path,
									.accept = KUBE_ACCEPT_JSON,
									.data = on_data,
									.done = done,
									.arg = c});
}

static void end_request(struct kube_crd *c)
{
	c->request = NULL;
	c->body = NULL;
	c->n_body = c->room = 0;
	arena_fini(&c->arena);
}

static void on_done(void *arg, const struct kube_answer *answer);

static void send_next(struct kube_crd *c)
{
	char path[KUBE_PATH_SIZE];
	struct text t = TEXT(path);

	text_add(&t, KUBE_NETPOL_CLUSTER_API);
	if (c->left.n)
		text_add(&t, "/%s", c->left.v[c->left.n - 1]);
	get(c, path, on_done);
}

/* Parses a discovery document. Returns 1 for a known version that has the resource, else 0 or
 * -EBADMSG. */
static int take_document(struct kube_crd *c)
{
	const struct pb_bytes body = {(const uint8_t *)c->body, c->n_body};
	const char *version;
	int r;

	if (!c->left.n)
		return kube_netpol_discovery_read_group(body, &c->left);
	version = c->left.v[--c->left.n];
	r = kube_netpol_discovery_read_version(body);
	if (r <= 0 || kube_netpol_cluster_knows(version))
		return r;
	text_copy(c->other_version, sizeof(c->other_version), version);
	return 0;
}

/* Handles a discovery response. Status 404 for a version that the group lists is a failure: the CRD
 * is just being changed. */
static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_crd *c = arg;
	const bool lacks_group = answer->status.code == NOT_FOUND && !c->left.n;
	const int r = answer->ok ? take_document(c) : -1;

	end_request(c);
	if (answer->status.code == FORBIDDEN)
		c->answer(c->arg, KUBE_CRD_FORBIDDEN);
	else if (r < 0 && !lacks_group)
		kube_crd_ask_later(c);
	else if (r > 0)
		c->answer(c->arg, KUBE_CRD_SERVED);
	else if (c->left.n)
		send_next(c);
	else
		c->answer(c->arg, c->other_version[0] ? KUBE_CRD_OTHER_VERSION : KUBE_CRD_MISSING);
}

static void on_timer(void *arg)
{
	struct kube_crd *c = arg;

	if (!kube_client_is_up(c->client) || c->reads_crd) {
		kube_crd_ask_later(c);
	} else if (!c->request) {
		c->left.n = 0;
		c->other_version[0] = '\0';
		send_next(c);
	}
}

void kube_crd_ask(struct kube_crd *c, uint64_t ms)
{
	c->timer = c->timer ?: loop_timer(c->loop, on_timer, c);
	c->wait_ms = ms;
	loop_timer_at(c->timer, loop_now_ms(c->loop) + ms);
}

void kube_crd_ask_later(struct kube_crd *c)
{
	kube_crd_ask(c, MIN(MAX(2 * c->wait_ms, (uint64_t)MIN_WAIT_MS), c->max_wait_ms));
}

static void on_crd(void *arg, const struct kube_answer *answer)
{
	struct kube_crd *c = arg;

	if (answer->ok) {
		c->webhook[0] = '\0';
		kube_netpol_discovery_read_webhook(
			(struct pb_bytes){(const uint8_t *)c->body, c->n_body}, &TEXT(c->webhook));
	}
	c->reads_crd = false;
	end_request(c);
	if (answer->ok)
		c->answer(c->arg, KUBE_CRD_WEBHOOK);
}

void kube_crd_ask_webhook(struct kube_crd *c)
{
	if (c->request || !kube_client_is_up(c->client))
		return;
	c->reads_crd = true;
	get(c, KUBE_NETPOL_CRD_PATH, on_crd);
}

void kube_crd_fini(struct kube_crd *c)
{
	kube_client_cancel(TAKE_PTR(c->request));
	loop_watch_free(TAKE_PTR(c->timer));
	arena_fini(&c->arena);
}
