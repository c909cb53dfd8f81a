/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/client.h"

#include <stdlib.h>
#include <string.h>

#include "os/net/call.h"
#include "os/net/dial.h"
#include "wire/kube/patch.h"

/* A watch may be silent for long, so HTTP/2 pings detect a half-open connection. */
#define PING_AFTER_MS	   30000
#define PING_TIMEOUT_MS	   10000
#define HTTP_OK_MIN	   200
#define HTTP_OK_MAX	   299
#define HTTP_UNAUTHORIZED  401
/* The memory limit for partly read objects. Answers arrive interleaved, and each may be in the
 * middle of an object of megabytes. */
#define PARTIAL_BYTES	   (3 << 20)
#define SMALL_OBJECT_BYTES (32 << 10)

struct kube_request {
	struct call_request life;
	struct kube_client *client;
	struct kube_request_conf conf; /* a copy; conf.path and conf.body are not kept */
	struct loop_watch *silence;
	uint64_t heard_ms;
	unsigned http_status;
	uint32_t retry_after_s;
	char location[100]; /* the Location header, escaped and truncated; "" = none */
	bool reading;
	struct kube_read read;
	struct arena arena; /* memory for `read` */
};

struct kube_client {
	struct kube_client_conf conf;
	struct dial_place places[KUBE_ENDPOINTS_MAX];
	struct dial *dial;
	bool up;
	uint64_t busy_ms;
	struct call_request *calls; /* the pending requests; each is a struct kube_request */
};

/* ---- requests ---- */

static void count(struct status_requests *r, unsigned code)
{
	size_t i = 0;

	if (!r)
		return;
	while (i < r->n && r->of[i].code != code)
		i++;
	if (i == STATUS_CODES_MAX)
		i--;
	else if (i == r->n)
		r->of[r->n++].code = code;
	r->of[i].n++;
}

/* Returns the request whose first member is `life`. */
static struct kube_request *request_of(struct call_request *life)
{
	return (struct kube_request *)(void *)life;
}

static void request_free(struct call_request *life)
{
	struct kube_request *request = request_of(life);

	loop_watch_free(request->silence);
	arena_fini(&request->arena);
	free(request);
}

void kube_client_cancel(struct kube_request *request)
{
	call_cancel((struct call_request *)request);
}

static void request_end(struct kube_request *request, const struct kube_answer *answer)
{
	if (!request->life.at)
		return;
	if (!request->http_status)
		count(request->client->conf.requests, 0);
	call_enter(&request->life);
	call_over(&request->life);
	request->conf.done(request->conf.arg, answer);
	call_leave(&request->life);
}

static void request_fail(struct kube_request *request, const char *problem)
{
	request_end(request, &(struct kube_answer){.problem = problem});
}

static bool is_ok(const struct kube_request *request)
{
	return request->http_status >= HTTP_OK_MIN && request->http_status <= HTTP_OK_MAX;
}

static void read_begin(struct kube_request *request)
{
	enum kube_read_mode mode =
		request->conf.watch ? KUBE_READ_MODE_WATCH : KUBE_READ_MODE_OBJECT;

	if (request->reading)
		return;
	request->reading = true;
	kube_read_init(&request->read, is_ok(request) ? mode : KUBE_READ_MODE_FAILURE,
		       request->client->conf.prefix);
	kube_read_whole(&request->read, request->conf.whole, &request->arena);
	if (request->conf.whole && strcmp(request->conf.accept, KUBE_ACCEPT_JSON) == 0)
		kube_read_custom(&request->read);
}

static void on_header(void *arg, const char *name, const char *value)
{
	struct kube_request *request = arg;

	if (strcmp(name, ":status") == 0) {
		request->http_status = (unsigned)strtoul(value, NULL, 10);
		request->heard_ms = loop_now_ms(request->client->conf.loop);
		count(request->client->conf.requests, request->http_status);
		if (request->http_status == KUBE_BUSY && !request->conf.is_custom)
			request->client->busy_ms = request->heard_ms;
		call_enter(&request->life);
		if (is_ok(request) && request->conf.begun)
			request->conf.begun(request->conf.arg);
		call_leave(&request->life);
	} else if (strcmp(name, "retry-after") == 0)
		request->retry_after_s = (uint32_t)MIN(strtoul(value, NULL, 10), 3600ul);
	else if (strcmp(name, "location") == 0) {
		struct text t = TEXT(request->location);

		request->location[0] = '\0';
		text_add_escaped(&t, value, strlen(value));
	}
}

/* Returns whether to end this request, because too many large objects are being read at once. The
 * oldest request with a large object always goes on, so every request completes in the end. */
static bool must_yield(struct kube_request *request)
{
	size_t bytes = 0;
	bool is_older = false, has_older = false;

	if (request->arena.used_bytes <= SMALL_OBJECT_BYTES)
		return false;
	for (struct call_request *call = request->client->calls; call; call = call->next) {
		const size_t used_bytes = request_of(call)->arena.used_bytes;

		bytes += used_bytes;
		has_older |= is_older && used_bytes > SMALL_OBJECT_BYTES;
		is_older |= call == &request->life;
	}
	return has_older && bytes > PARTIAL_BYTES;
}

static void on_data(void *arg, const void *bytes, size_t n)
{
	struct kube_request *request = arg;
	struct pb_bytes piece = {bytes, n};
	struct err err = {""};
	int r;

	request->heard_ms = loop_now_ms(request->client->conf.loop);
	call_enter(&request->life);
	if (is_ok(request) && request->conf.data) {
		request->conf.data(request->conf.arg, bytes, n);
		call_leave(&request->life);
		return;
	}
	read_begin(request);
	while (request->life.at && (r = kube_read_next(&request->read, &piece, &err)) != 0) {
		if (r < 0)
			request_fail(request, err.text);
		else if (request->conf.item)
			request->conf.item(request->conf.arg, (enum kube_read_type)r,
					   &request->read, &err);
		/* An idle watch must not hold its last object, which can have megabytes. */
		if (r == KUBE_READ_ITEM && request->conf.watch)
			arena_reset(&request->arena);
	}
	if (request->life.at && must_yield(request))
		request_end(request, &(struct kube_answer){
					     .status.code = KUBE_BUSY,
					     .problem = "too many large objects arrive at once"});
	call_leave(&request->life);
}

/* Describes a refused request: "403 Forbidden: nodes is forbidden: …". After status 401 it also
 * renews the credentials. */
static void explain_refusal(struct kube_request *request, struct text *ret)
{
	struct kube_status *s = &request->read.status;

	if (!s->code)
		s->code = request->http_status;
	if (!s->retry_after_s)
		s->retry_after_s = request->retry_after_s;
	text_add(ret, "%u", request->http_status);
	if (s->reason[0])
		text_add(ret, " %s", s->reason);
	if (s->message[0])
		text_add(ret, ": %s", s->message);
	/* An API server does not redirect, but a portal or a proxy does. The redirect is not
	 * followed, because its target is not trusted. */
	if (request->location[0])
		text_add(ret,
			 "; it redirects to \"%s\", which an API server does not do: set the API "
			 "server's own address",
			 request->location);
	kube_access_explain(request->client->conf.access, request->http_status, ret);
	if (request->http_status == HTTP_UNAUTHORIZED)
		kube_access_renew(request->client->conf.access);
}

static void on_end(void *arg, const char *problem)
{
	struct kube_request *request = arg;
	struct kube_answer answer = {.problem = problem};
	struct err err = {""};
	char words[sizeof(err.text)];
	struct text t = TEXT(words);

	request->life.stream = NULL;
	if (!problem && is_ok(request) && request->conf.data) {
		answer = (struct kube_answer){.ok = true, .problem = ""};
	} else if (!problem) {
		read_begin(request);
		answer.ok = kube_read_end(&request->read, &err) >= 0 && is_ok(request);
		answer.problem = err.text;
	}
	if (!problem && !is_ok(request)) {
		explain_refusal(request, &t);
		answer.status = request->read.status;
		answer.problem = words;
	}
	request_end(request, &answer);
}

static uint64_t silence_ms(const struct kube_request *request)
{
	const unsigned s = request->conf.silence_s;

	return (s ? s : KUBE_CLIENT_SILENCE_S) * 1000ull;
}

static void on_silence(void *arg)
{
	struct kube_request *request = arg;
	uint64_t until_ms = request->heard_ms + silence_ms(request);

	if (loop_now_ms(request->client->conf.loop) < until_ms)
		loop_timer_at(request->silence, until_ms);
	else
		dial_leave(request->client->dial,
			   "connected, but no answer: its etcd may be slow or down. Check on that "
			   "machine: kubectl get --raw \'/readyz?verbose\'");
}

static void request_send(struct kube_request *request, const char *path, const char *body)
{
	struct kube_client *c = request->client;
	char authorization[KUBE_AUTHORIZATION_SIZE] = "";
	struct h2_header headers[] = {
		{"accept", request->conf.accept},
		{"user-agent", "loden"},
		{"authorization", authorization},
		{"content-type", request->conf.type ? request->conf.type : KUBE_PATCH_TYPE},
	};
	struct h2_header used[ARRAY_SIZE(headers)];
	struct h2_request h2 = {
		.method = request->conf.method,
		.path = path,
		.headers = used,
		.body = body,
		.n_body = body ? strlen(body) : 0,
		.endless = request->conf.watch,
		.header = on_header,
		.data = on_data,
		.end = on_end,
		.arg = request,
	};

	kube_access_authorization(c->conf.access, authorization);
	for (size_t i = 0; i < ARRAY_SIZE(headers) - !body; i++)
		if (headers[i].value[0])
			used[h2.n_headers++] = headers[i];
	request->life.stream = h2_send(dial_conn(c->dial), &h2);
	explicit_bzero(authorization, sizeof(authorization));
}

struct kube_request *kube_client_send(struct kube_client *c, const struct kube_request_conf *conf)
{
	const char *base = c->conf.access->endpoints[dial_place(c->dial) - c->places].path;
	struct kube_request *request = MUST(calloc(1, sizeof(*request)));
	char path[KUBE_PATH_SIZE];
	struct text t = TEXT(path);

	assert(c->up);
	request->client = c;
	request->conf = *conf;
	call_begin(&request->life, &c->calls, request_free);
	request->heard_ms = loop_now_ms(c->conf.loop);
	request->silence = loop_timer(c->conf.loop, on_silence, request);
	loop_timer_at(request->silence, request->heard_ms + silence_ms(request));
	text_add(&t, "%s%s", base, conf->path);
	request_send(request, path, conf->body);
	return request;
}

/* ---- connection and lifecycle ---- */

static void on_connected(void *arg)
{
	struct kube_client *c = arg;
	char why[sizeof(((struct err *)0)->text)];
	struct text t = TEXT(why);

	if (!kube_access_is_ready(c->conf.access, &t)) {
		dial_leave(c->dial, why);
		return;
	}
	c->up = true;
	c->conf.up(c->conf.arg);
}

static void on_broken(void *arg, const char *problem)
{
	struct kube_client *c = arg;

	if (!c->up)
		return;
	c->up = false;
	call_all_broken(c->calls);
	while (c->calls)
		request_fail(request_of(c->calls), problem);
	c->conf.lost(c->conf.arg);
}

static size_t list_places(struct kube_client *c)
{
	const struct kube_access *a = c->conf.access;

	for (size_t i = 0; i < a->n_endpoints; i++) {
		const struct kube_endpoint *e = &a->endpoints[i];

		c->places[i] = (struct dial_place){
			.name = e->name,
			.authority = e->authority,
			.host = e->host,
			.ip = e->ip,
			.zone = e->zone,
			.port = e->port,
			.tls = e->with_tls ? &e->tls : NULL,
			.proves = e->tls_name,
		};
	}
	return a->n_endpoints;
}

static void on_failed(void *arg, const char *problem)
{
	struct kube_client *c = arg;
	char words[sizeof(((struct err *)0)->text)];
	struct text t = TEXT(words);

	kube_access_look_again(c->conf.access);
	dial_set_places(c->dial, c->places, list_places(c));

	text_add(&t, "%s", problem);
	kube_access_explain_proxy(c->conf.access, &t);
	c->conf.failed(c->conf.arg, words);
}

struct kube_client *kube_client_new(const struct kube_client_conf *conf)
{
	struct kube_client *c = MUST(calloc(1, sizeof(*c)));

	c->conf = *conf;
	c->dial = dial_new(&(struct dial_conf){
		.loop = conf->loop,
		.places = c->places,
		.n_places = list_places(c),
		.seed = conf->seed,
		.ping_after_ms = PING_AFTER_MS,
		.ping_timeout_ms = PING_TIMEOUT_MS,
		.connected = on_connected,
		.broken = on_broken,
		.failed = on_failed,
		.arg = c,
	});
	return c;
}

void kube_client_free(struct kube_client *c)
{
	if (!c)
		return;
	while (c->calls)
		call_cancel(c->calls);
	dial_free(c->dial);
	free(c);
}

bool kube_client_is_up(const struct kube_client *c)
{
	return c->up;
}

struct ip kube_client_address(const struct kube_client *c)
{
	return dial_address(c->dial);
}

struct dial_unreached kube_client_unreached(const struct kube_client *c)
{
	return dial_unreached(c->dial);
}

const char *kube_client_name(const struct kube_client *c)
{
	return dial_place(c->dial)->name;
}

uint64_t kube_client_busy_ms(const struct kube_client *c)
{
	return c->busy_ms;
}

void kube_client_confirm(struct kube_client *c)
{
	dial_well(c->dial);
}

void kube_client_fail(struct kube_client *c, const char *problem)
{
	dial_leave(c->dial, problem);
}
