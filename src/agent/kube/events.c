/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/events.h"

#include <stdlib.h>
#include <time.h>

#include "base/hash.h"
#include "base/log.h"
#include "core/status/announce.h"
#include "wire/kube/patch.h"

/* The size of an Event's JSON: six bytes for each byte of the longest problem, for escapes, plus
 * 600 bytes. */
#define BODY_SIZE      4096
#define HTTP_FORBIDDEN 403
#define HTTP_NOT_FOUND 404 /* means that the Event to be ended does not exist */

struct kube_events {
	struct kube_events_conf conf;
	struct announce announce;
	bool synced;
	bool forbidden; /* a 403 has been logged */
	struct kube_request *request;
	struct loop_watch *timer;
};

static void on_written(void *arg, const struct kube_answer *answer)
{
	const bool forbidden = answer->status.code == HTTP_FORBIDDEN;
	struct kube_events *e = arg;
	char why[sizeof(answer->status.message) + 150];

	e->request = NULL;
	if (kube_client_is_up(e->conf.client))
		e->conf.written(e->conf.arg, forbidden);
	if (answer->ok || answer->status.code == HTTP_NOT_FOUND || (forbidden && e->forbidden))
		return;
	if (!forbidden)
		announce_retry(&e->announce);
	e->forbidden |= forbidden;
	if (forbidden)
		text_add(&TEXT(why),
			 "the ServiceAccount may not create Events: %s. It needs the Role in "
			 "deploy/kube-loden.yml, and no admission policy may deny them",
			 answer->status.message);
	log_info("kube.no_event", "why=\"%s\"", forbidden ? why : answer->problem);
}

static void write_event(struct kube_events *e, const struct announce_event *event, uint64_t now_ms)
{
	const int64_t now_s = (int64_t)time(NULL);
	char name[40], path[KUBE_PATH_SIZE], body[BODY_SIZE] = "";
	struct text t = TEXT(body);

	text_add(&TEXT(name), "loden-%016llx",
		 (unsigned long long)hash_text(HASH_SEED, e->conf.node));
	text_add(&TEXT(path),
		 "/api/v1/namespaces/" KUBE_EVENT_NAMESPACE "/events/%s?fieldManager=loden%s", name,
		 event->is_over ? "" : "&force=true");
	kube_patch_event(
		&(struct kube_patch_event){
			.name = name,
			.node = e->conf.node,
			.reason = event->unready ? "NetworkNotReady" : "NetworkProblem",
			.message = event->problem,
			.first_s = now_s - (int64_t)(now_ms - event->first_ms) / 1000,
			.last_s = now_s - (int64_t)(now_ms - event->last_ms) / 1000,
			.count = event->count,
			.problem_id = fault_status(event->id)->id,
		},
		&t);
	kube_client_cancel(e->request);
	e->request = kube_client_send(
		e->conf.client, &(struct kube_request_conf){
					.method = "PATCH",
					.path = path,
					.accept = KUBE_ACCEPT_META,
					.body = event->is_over ? KUBE_PATCH_EVENT_END : body,
					.type = event->is_over ? KUBE_PATCH_TYPE : KUBE_APPLY_TYPE,
					.silence_s = KUBE_LIST_SILENCE_S,
					.done = on_written,
					.arg = e,
				});
}

static void work(void *arg)
{
	struct kube_events *e = arg;
	const uint64_t now_ms = loop_now_ms(e->conf.source->loop);
	const struct announce_event *event;
	uint64_t wake_ms;

	if (!e->synced || !kube_client_is_up(e->conf.client))
		return;
	event = announce_next(&e->announce, now_ms, &wake_ms);
	if (event) {
		write_event(e, event, now_ms);
		announce_next(&e->announce, now_ms, &wake_ms);
	}
	if (wake_ms)
		loop_timer_at(e->timer, wake_ms);
}

void kube_events_ready(struct kube_events *e, const struct status *s)
{
	announce_update(&e->announce, s, loop_now_ms(e->conf.source->loop));
	work(e);
}

void kube_events_adopt(struct kube_events *e)
{
	announce_adopt(&e->announce);
}

void kube_events_synced(struct kube_events *e, bool synced)
{
	if (synced && !e->synced)
		announce_begin(&e->announce, loop_now_ms(e->conf.source->loop));
	if (!synced)
		kube_client_cancel(TAKE_PTR(e->request));
	e->synced = synced;
	work(e);
}

struct kube_events *kube_events_new(const struct kube_events_conf *conf)
{
	struct kube_events *e = MUST(calloc(1, sizeof(*e)));

	e->conf = *conf;
	e->timer = loop_timer(conf->source->loop, work, e);
	return e;
}

void kube_events_free(struct kube_events *e)
{
	if (!e)
		return;
	kube_client_cancel(e->request);
	loop_watch_free(e->timer);
	free(e);
}
