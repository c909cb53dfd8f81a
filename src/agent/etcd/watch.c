/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/watch.h"

#include <stdlib.h>
#include <string.h>

#include "base/text.h"

#define KEY_SIZE 1024

struct etcd_watch {
	struct etcd_watch_conf conf;
	struct etcd_request *request;
	int64_t revision;
	int64_t newest; /* the newest revision in the current message; 0 = no event */
	struct etcd_watch_reply reply;
};

static void on_item(void *arg, const struct pb_field *f)
{
	struct etcd_watch *w = arg;
	struct etcd_event ev = {0};
	bool broken = f->type != PB_BYTES || etcd_decode_event(f->bytes, &ev) < 0 || f->cut;

	w->newest = MAX(MAX(w->newest, 1), ev.kv.mod_revision);
	w->conf.event(w->conf.arg, &ev, broken);
}

static void refused(struct etcd_watch *w)
{
	char problem[sizeof(w->reply.cancel_reason) + 50];
	struct text t = TEXT(problem);

	text_add(&t, "etcd refuses the watch: ");
	text_add_escaped(&t, w->reply.cancel_reason, strlen(w->reply.cancel_reason));
	w->conf.refused(w->conf.arg, problem);
}

static void on_message(void *arg)
{
	struct etcd_watch *w = arg;
	const struct etcd_watch_reply *r = &w->reply;
	const bool notification = w->newest == 0 && !r->created && !r->canceled;

	/* Advance the revision only at the end of a message, which has all events of a revision. */
	w->revision = MAX(w->revision, notification ? r->header.revision : w->newest);
	w->newest = 0;
	if (r->compact_revision > 0)
		w->conf.compacted(w->conf.arg);
	else if (r->canceled)
		refused(w);
	else if (r->created)
		w->conf.up(w->conf.arg, &r->header);
}

static void on_done(void *arg, enum grpc_code code, const char *problem)
{
	struct etcd_watch *w = arg;

	w->request = NULL;
	etcd_client_fail(w->conf.client, code == GRPC_OK ? "etcd ended the watch" : problem);
}

void etcd_watch_start(struct etcd_watch *w)
{
	const char *from = w->conf.from, *to = w->conf.to ? w->conf.to : "";
	const struct etcd_range range = {
		.key = {(const uint8_t *)from, strlen(from)},
		.end = {(const uint8_t *)to, strlen(to)},
	};
	uint8_t buf[2 * KEY_SIZE + 50];
	struct pb_out body = PB_OUT(buf);
	const struct etcd_request_conf request = {
		.method = ETCD_METHOD_WATCH,
		.body = &body,
		.wants = etcd_watch_wants,
		.reply = &w->reply,
		.reply_size = sizeof(w->reply),
		.repeated = ETCD_WATCH_EVENTS,
		.watch = true,
		.item = on_item,
		.message = on_message,
		.done = on_done,
		.arg = w,
	};

	assert(strlen(from) < KEY_SIZE && strlen(to) < KEY_SIZE);
	etcd_watch_stop(w);
	w->newest = 0;
	etcd_encode_watch(&range, w->revision + 1, &body);
	w->request = etcd_client_send(w->conf.client, &request);
}

void etcd_watch_stop(struct etcd_watch *w)
{
	etcd_client_cancel(TAKE_PTR(w->request));
}

void etcd_watch_set_revision(struct etcd_watch *w, int64_t revision)
{
	w->revision = revision;
}

int64_t etcd_watch_revision(const struct etcd_watch *w)
{
	return w->revision;
}

struct etcd_watch *etcd_watch_new(const struct etcd_watch_conf *conf)
{
	struct etcd_watch *w = MUST(calloc(1, sizeof(*w)));

	w->conf = *conf;
	return w;
}

void etcd_watch_free(struct etcd_watch *w)
{
	if (!w)
		return;
	etcd_watch_stop(w);
	free(w);
}
