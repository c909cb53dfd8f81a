/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/fetch.h"

#include <stdlib.h>
#include <string.h>

struct wanted {
	char name[KUBE_NAME_SIZE], version[KUBE_VERSION_SIZE];
};

struct kube_fetch {
	struct kube_fetch_conf conf;
	struct wanted *queue; /* owned */
	size_t n, room;
	struct kube_request *request; /* the request for the first Node in the queue */
	struct loop_watch *timer;
	bool waiting; /* the queue waits for the timer */
	struct backoff backoff;
	uint64_t random;
};

static void wait_ms(struct kube_fetch *f, uint64_t ms)
{
	f->waiting = true;
	loop_timer_at(f->timer, loop_now_ms(f->conf.loop) + ms);
}

static void on_item(void *arg, enum kube_read_type type, const struct kube_read *r,
		    const struct err *err)
{
	struct kube_fetch *f = arg;

	if (type == KUBE_READ_ITEM)
		f->conf.node(f->conf.arg, &r->node);
	else if (type == KUBE_READ_BAD)
		f->conf.bad(f->conf.arg, &r->node, err->text);
}

static void next(struct kube_fetch *f);

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_fetch *f = arg;

	f->request = NULL;
	if (!kube_client_is_up(f->conf.client))
		return;
	if (answer->status.code == KUBE_BUSY) {
		wait_ms(f, kube_busy_short_wait_ms(&answer->status, &f->backoff, &f->random));
		return;
	}
	if (!answer->ok && answer->status.code != 404) { /* 404: Node is deleted */
		kube_client_fail(f->conf.client, answer->problem);
		return;
	}
	backoff_reset(&f->backoff);
	memmove(f->queue, f->queue + 1, --f->n * sizeof(*f->queue));
	next(f);
}

static void next(struct kube_fetch *f)
{
	char path[KUBE_PATH_SIZE];
	struct text t = TEXT(path);

	if (f->n == 0) {
		kube_fetch_clear(f);
		f->conf.idle(f->conf.arg);
		return;
	}
	text_add(&t, "/api/v1/nodes/%s?resourceVersion=%s", f->queue[0].name, f->queue[0].version);
	f->request = kube_client_send(f->conf.client, &(struct kube_request_conf){
							      .method = "GET",
							      .path = path,
							      .accept = KUBE_ACCEPT,
							      .item = on_item,
							      .done = on_done,
							      .arg = f,
						      });
}

static void on_timer(void *arg)
{
	struct kube_fetch *f = arg;

	if (!f->waiting)
		return;
	f->waiting = false;
	next(f);
}

void kube_fetch_add(struct kube_fetch *f, const char *name, const char *version, uint64_t spread_ms)
{
	struct wanted *w = f->queue;

	while (w < f->queue + f->n && strcmp(w->name, name) != 0)
		w++;
	if (w < f->queue + f->n)
		return;
	if (f->n == f->room) {
		f->room = MAX(2 * f->room, (size_t)4);
		f->queue = MUST(realloc(f->queue, f->room * sizeof(*f->queue)));
	}
	w = &f->queue[f->n++];
	text_copy(w->name, sizeof(w->name), name);
	text_copy(w->version, sizeof(w->version), version);
	if (f->request || f->waiting)
		return;
	if (spread_ms > 0)
		wait_ms(f, backoff_random(&f->random) % spread_ms);
	else
		next(f);
}

size_t kube_fetch_n(const struct kube_fetch *f)
{
	return f->n;
}

void kube_fetch_clear(struct kube_fetch *f)
{
	kube_client_cancel(TAKE_PTR(f->request));
	loop_timer_at(f->timer, UINT64_MAX);
	f->waiting = false;
	free(TAKE_PTR(f->queue));
	f->n = f->room = 0;
}

struct kube_fetch *kube_fetch_new(const struct kube_fetch_conf *conf)
{
	struct kube_fetch *f = MUST(calloc(1, sizeof(*f)));

	f->conf = *conf;
	f->random = conf->seed | 1; /* the generator's state must not be 0 */
	f->timer = loop_timer(conf->loop, on_timer, f);
	return f;
}

void kube_fetch_free(struct kube_fetch *f)
{
	if (!f)
		return;
	kube_fetch_clear(f);
	loop_watch_free(f->timer);
	free(f);
}
