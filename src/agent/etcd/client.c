/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/client.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "os/net/call.h"
#include "os/net/dial.h"

/* Keepalive pings cost two wake-ups in 30 s. etcd requires at least 5 s between pings
 * (--grpc-keepalive-min-time). */
#define PING_AFTER_MS	30000
#define PING_TIMEOUT_MS 10000

struct etcd_request {
	struct call_request life;
	struct etcd_client *client;
	struct etcd_request_conf conf;
	struct loop_watch *deadline;
	/* A copy of the request message, for a retry with a new token; NULL = no retry. */
	uint8_t *body;
	size_t n_body;
	bool parked; /* the request waits for a new token */
	struct grpc_split split;
	struct grpc_status status;
	struct pb_stream message;
	unsigned n_messages;
	bool in_message;
	uint8_t room[LIMIT_ETCD_KV_BYTES];
};

struct etcd_client {
	struct etcd_client_conf conf;
	struct dial_place places[ETCD_ENDPOINTS_MAX];
	struct dial *dial;
	bool up; /* connected and logged in */
	struct etcd_request *login;
	struct etcd_auth_reply auth; /* the answer to the login; its token is "" if there is none */
	struct call_request *calls;  /* the pending requests; each is a struct etcd_request */
};

/* ---- requests ---- */

static void login(struct etcd_client *c);

/* Returns the request that has `life` as its first member. */
static struct etcd_request *request_of(struct call_request *life)
{
	return (struct etcd_request *)(void *)life;
}

static void request_free(struct call_request *life)
{
	struct etcd_request *request = request_of(life);

	loop_watch_free(request->deadline);
	free(request->body);
	free(request);
}

void etcd_client_cancel(struct etcd_request *request)
{
	call_cancel((struct call_request *)request);
}

static void request_end(struct etcd_request *request, enum grpc_code code, const char *problem)
{
	char words[sizeof(((struct err *)0)->text)];
	struct text t = TEXT(words);

	if (!request->life.at)
		return;
	call_enter(&request->life);
	call_over(&request->life);
	if (code != GRPC_OK && etcd_access_explain(request->client->conf.access, problem, &t))
		problem = words;
	request->conf.done(request->conf.arg, code, problem);
	call_leave(&request->life);
}

static int message_fields(struct etcd_request *request, struct pb_bytes part)
{
	struct pb_field f;
	int r;

	while ((r = pb_stream_next(&request->message, &part, &f)) > 0) {
		if (f.number == request->conf.repeated)
			request->conf.item(request->conf.arg, &f);
		else if (pb_apply(request->conf.wants, &f, request->conf.reply) < 0)
			return -EBADMSG;
		if (!request->life.at) /* the caller has cancelled the request */
			return 0;
	}
	return r;
}

static int body_feed(struct etcd_request *request, struct pb_bytes piece)
{
	struct pb_bytes part;
	bool last;
	int r;

	while ((r = grpc_split_next(&request->split, &piece, &part, &last)) > 0) {
		if (!request->in_message && request->conf.reply_size > 0)
			memset(request->conf.reply, 0, request->conf.reply_size);
		request->in_message = !last;
		r = message_fields(request, part);
		if (r < 0 || !request->life.at)
			return r;
		if (!last)
			continue;
		if (pb_stream_end(&request->message) < 0)
			return -EBADMSG;
		request->n_messages++;
		if (request->conf.stream)
			request_end(request, GRPC_OK, "");
		if (!request->life.at)
			return 0;
		if (request->conf.message)
			request->conf.message(request->conf.arg);
		if (!request->life.at)
			return 0;
	}
	return r;
}

static void on_header(void *arg, const char *name, const char *value)
{
	struct etcd_request *request = arg;

	grpc_status_header(&request->status, name, value);
}

static void on_data(void *arg, const void *bytes, size_t n)
{
	struct etcd_request *request = arg;

	call_enter(&request->life);
	if (body_feed(request, (struct pb_bytes){bytes, n}) < 0)
		request_end(request, GRPC_INTERNAL, "etcd's answer is not valid protobuf");
	call_leave(&request->life);
}

static void on_end(void *arg, const char *problem)
{
	struct etcd_request *request = arg;
	enum grpc_code code = GRPC_UNAVAILABLE;
	struct err err = {""};

	request->life.stream = NULL;
	if (!problem) {
		problem = err.text;
		code = grpc_status_result(&request->status, &err);
	}
	/* Check the answer even after status OK: it may be incomplete, or have too many
	 * messages. */
	if (code == GRPC_OK && !grpc_split_at_end(&request->split)) {
		code = GRPC_INTERNAL;
		problem = "etcd's answer is not complete";
	} else if (code == GRPC_OK && !request->conf.message && request->n_messages != 1) {
		code = GRPC_INTERNAL;
		problem = request->n_messages ? "etcd sent more than one answer"
					      : "etcd's answer is empty";
	}
	if (code != GRPC_OK && request->life.at && request->body && etcd_access_is_stale(problem)) {
		request->parked = true;
		login(request->client);
		return;
	}
	request_end(request, code, problem);
}

static void on_deadline(void *arg)
{
	request_end(arg, GRPC_DEADLINE_EXCEEDED, "timed out: no complete answer within 10 s");
}

static void request_send(struct etcd_request *request, const uint8_t *body, size_t n_body)
{
	const struct h2_header headers[] = {
		{"content-type", "application/grpc"},
		{"te", "trailers"},
		{"user-agent", "loden"},
		/* With this header, a member that has no leader fails the request, instead of
		 * answering with stale data. */
		{"hasleader", "true"},
		{"token", request->client->auth.token},
		{"grpc-timeout", "10S"},
	};
	struct h2_header used[ARRAY_SIZE(headers)];
	struct h2_request h2 = {
		.method = "POST",
		.path = request->conf.method,
		.headers = used,
		.body = body,
		.n_body = n_body,
		.keep_open = request->conf.watch || request->conf.stream,
		.endless = request->conf.watch,
		.header = on_header,
		.data = on_data,
		.end = on_end,
		.arg = request,
	};

	static_assert(ETCD_CLIENT_DEADLINE_S == 10, "also in grpc-timeout");
	for (size_t i = 0; i < ARRAY_SIZE(headers) - request->conf.watch; i++)
		if (headers[i].value[0])
			used[h2.n_headers++] = headers[i];
	request->life.stream = h2_send(dial_conn(request->client->dial), &h2);
}

static struct etcd_request *request_new(struct etcd_client *c, const struct etcd_request_conf *conf,
					bool again)
{
	struct etcd_request *request = MUST(calloc(1, sizeof(*request)));
	uint8_t body[GRPC_HEAD_SIZE + 4096];
	const size_t n_body = GRPC_HEAD_SIZE + conf->body->n;

	assert(!conf->body->cut && n_body <= sizeof(body));
	grpc_head_encode(body, conf->body->n);
	memcpy(body + GRPC_HEAD_SIZE, conf->body->buf, conf->body->n);
	request->client = c;
	request->conf = *conf;
	request->message =
		(struct pb_stream){.buf = request->room, .size_bytes = sizeof(request->room)};
	call_begin(&request->life, &c->calls, request_free);
	if (again) {
		request->body = MUST(malloc(n_body));
		memcpy(request->body, body, n_body);
		request->n_body = n_body;
	}
	request_send(request, body, n_body);
	explicit_bzero(body, n_body); /* the body may contain a password */
	if (!conf->watch) {
		request->deadline = loop_timer(c->conf.loop, on_deadline, request);
		loop_timer_at(request->deadline,
			      loop_now_ms(c->conf.loop) + ETCD_CLIENT_DEADLINE_S * 1000);
	}
	return request;
}

struct etcd_request *etcd_client_send(struct etcd_client *c, const struct etcd_request_conf *conf)
{
	assert(c->up);
	return request_new(c, conf, etcd_access_has_user(c->conf.access));
}

/* ---- connection ---- */

static void on_broken(void *arg, const char *problem)
{
	struct etcd_client *c = arg;
	bool was_up = c->up;

	c->up = false;
	call_all_broken(c->calls);
	etcd_client_cancel(TAKE_PTR(c->login));
	while (c->calls)
		request_end(request_of(c->calls), GRPC_UNAVAILABLE, problem);
	c->auth.token[0] = '\0';
	if (was_up)
		c->conf.lost(c->conf.arg);
}

/* Disconnects from an endpoint that is connected but does not work. */
static void leave_endpoint(struct etcd_client *c, const char *why)
{
	char problem[sizeof(((struct err *)0)->text)] = "";
	struct text t = TEXT(problem);

	if (!etcd_access_explain(c->conf.access, why, &t))
		text_add(&t, "%s", why);
	dial_leave(c->dial, problem);
}

/* ---- logging in ---- */

static void come_up(struct etcd_client *c)
{
	if (!c->up) {
		c->up = true;
		c->conf.up(c->conf.arg);
		return;
	}
	for (struct call_request *life = c->calls; life; life = life->next) {
		struct etcd_request *request = request_of(life);

		if (!request->parked)
			continue;
		request->parked = false;
		request->split = (struct grpc_split){0};
		request->status = (struct grpc_status){0};
		request_send(request, request->body, request->n_body);
		free(TAKE_PTR(request->body)); /* a request is repeated only once */
	}
}

/* Returns whether the text is a valid token. A token must be usable as an HTTP header value. */
static bool is_token(const char *text)
{
	size_t n = strlen(text);

	for (size_t i = 0; i < n; i++)
		if (text[i] <= ' ' || text[i] > '~')
			return false;
	return n > 0 && n < ETCD_TOKEN_SIZE - 1;
}

static void on_login(void *arg, enum grpc_code code, const char *problem)
{
	struct etcd_client *c = arg;

	c->login = NULL;
	if (code == GRPC_OK && !is_token(c->auth.token)) {
		code = GRPC_INTERNAL;
		problem = "etcd sent an invalid token at login";
	}
	if (code != GRPC_OK)
		c->auth.token[0] = '\0';
	if (code != GRPC_OK && !etcd_access_is_off(problem))
		leave_endpoint(c, problem);
	else
		come_up(c);
}

static void login(struct etcd_client *c)
{
	uint8_t buf[2 * ETCD_PASSWORD_SIZE + 16];
	struct pb_out body = PB_OUT(buf);
	const struct etcd_request_conf request = {
		.method = ETCD_METHOD_AUTHENTICATE,
		.body = &body,
		.wants = etcd_auth_wants,
		.reply = &c->auth,
		.reply_size = sizeof(c->auth),
		.done = on_login,
		.arg = c,
	};
	char password[ETCD_PASSWORD_SIZE];
	struct err err;

	if (c->login)
		return;
	if (etcd_access_password(c->conf.access, password, &err) < 0) {
		leave_endpoint(c, err.text);
		return;
	}
	c->auth.token[0] = '\0';
	etcd_encode_authenticate(c->conf.access->username, password, &body);
	c->login = request_new(c, &request, false);
	explicit_bzero(password, sizeof(password));
	explicit_bzero(buf, sizeof(buf));
}

/* ---- connecting, creation and release ---- */

static void on_connected(void *arg)
{
	struct etcd_client *c = arg;

	if (etcd_access_has_user(c->conf.access))
		login(c);
	else
		come_up(c);
}

static void on_failed(void *arg, const char *problem)
{
	struct etcd_client *c = arg;

	c->conf.failed(c->conf.arg, problem);
}

struct etcd_client *etcd_client_new(const struct etcd_client_conf *conf)
{
	const struct etcd_access *access = conf->access;
	struct etcd_client *c = MUST(calloc(1, sizeof(*c)));

	c->conf = *conf;
	for (size_t i = 0; i < access->endpoints.n; i++) {
		const struct etcd_endpoint *e = &access->endpoints.of[i];

		c->places[i] = (struct dial_place){
			.name = e->authority,
			.authority = e->authority,
			.host = e->host,
			.ip = e->ip,
			.zone = e->zone,
			.port = e->port,
			.tls = access->with_tls ? &access->tls : NULL,
			.proves = e->host,
		};
	}
	c->dial = dial_new(&(struct dial_conf){
		.loop = conf->loop,
		.places = c->places,
		.n_places = access->endpoints.n,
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

void etcd_client_free(struct etcd_client *c)
{
	if (!c)
		return;
	while (c->calls)
		call_cancel(c->calls);
	dial_free(c->dial);
	explicit_bzero(&c->auth, sizeof(c->auth));
	free(c);
}

bool etcd_client_is_up(const struct etcd_client *c)
{
	return c->up;
}

struct ip etcd_client_address(const struct etcd_client *c)
{
	return dial_address(c->dial);
}

struct dial_unreached etcd_client_unreached(const struct etcd_client *c)
{
	return dial_unreached(c->dial);
}

const char *etcd_client_name(const struct etcd_client *c)
{
	return dial_place(c->dial)->name;
}

void etcd_client_confirm(struct etcd_client *c)
{
	dial_well(c->dial);
}

void etcd_client_fail(struct etcd_client *c, const char *problem)
{
	if (c->up)
		leave_endpoint(c, problem);
}
