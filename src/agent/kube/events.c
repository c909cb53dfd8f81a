/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/events.h"

#include <stdlib.h>
#include <string.h>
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
#define RETRY_MS       30000

/* The Event about protections that have ended. */
struct protection_event {
	char message[CONDITION_TEXT_SIZE]; /* "" = none has ended */
	bool is_due;
	struct kube_request *request;
	struct loop_watch *retry;
};

struct kube_events {
	struct kube_events_conf conf;
	struct announce announce;
	bool synced;
	bool forbidden; /* a 403 has been logged */
	struct kube_request *request;
	struct loop_watch *timer;
	struct protection_event protection;
};

static void add_name(const struct kube_events *e, struct text *t)
{
	text_add(t, "loden-%016llx", (unsigned long long)hash_text(HASH_SEED, e->conf.node));
}

/* Applies the Event, or with `is_over` marks it as resolved. */
static struct kube_request *send_event(struct kube_events *e, const struct kube_patch_event *event,
				       bool is_over,
				       void (*done)(void *arg, const struct kube_answer *answer))
{
	char path[KUBE_PATH_SIZE], body[BODY_SIZE] = "";

	text_add(&TEXT(path),
		 "/api/v1/namespaces/" KUBE_EVENT_NAMESPACE "/events/%s?fieldManager=loden%s",
		 event->name, is_over ? "" : "&force=true");
	kube_patch_event(event, &TEXT(body));
	return kube_client_send(e->conf.client,
				&(struct kube_request_conf){
					.method = "PATCH",
					.path = path,
					.accept = KUBE_ACCEPT_META,
					.body = is_over ? KUBE_PATCH_EVENT_END : body,
					.type = is_over ? KUBE_PATCH_TYPE : KUBE_APPLY_TYPE,
					.silence_s = KUBE_LIST_SILENCE_S,
					.done = done,
					.arg = e,
				});
}

/* ---- the end of a protection ---- */

static void on_protection_written(void *arg, const struct kube_answer *answer)
{
	struct kube_events *e = arg;

	e->protection.request = NULL;
	if (answer->ok || answer->status.code == HTTP_FORBIDDEN)
		e->protection.is_due = false;
	else
		loop_timer_at(e->protection.retry, loop_now_ms(e->conf.source->loop) + RETRY_MS);
}

static void write_protection_event(void *arg)
{
	struct kube_events *e = arg;
	char name[60];
	struct text t = TEXT(name);
	const struct kube_patch_event event = {
		.name = name,
		.node = e->conf.node,
		.reason = "ProtectionEnded",
		.message = e->protection.message,
		.first_s = (int64_t)time(NULL),
		.count = 1,
		.problem_id = fault_status(FAULT_PROTECTION_ENDED)->id,
	};

	kube_client_cancel(TAKE_PTR(e->protection.request));
	if (!e->protection.is_due || !e->synced || !kube_client_is_up(e->conf.client))
		return;
	add_name(e, &t);
	text_add(&t, "-protection");
	e->protection.request = send_event(e, &event, false, on_protection_written);
}

static void follow_protections(struct kube_events *e, const struct status *s)
{
	const struct condition *c = conditions_find(&s->conditions, FAULT_PROTECTION_ENDED);
	const char *message = c ? c->text : "";

	if (strcmp(message, e->protection.message) == 0)
		return;
	text_copy(e->protection.message, sizeof(e->protection.message), message);
	e->protection.is_due = c != NULL;
	write_protection_event(e);
}

/* ---- the node's problem ---- */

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
	char name[40];
	const struct kube_patch_event patch = {
		.name = name,
		.node = e->conf.node,
		.reason = event->unready ? "NetworkNotReady" : "NetworkProblem",
		.message = event->problem,
		.first_s = now_s - (int64_t)(now_ms - event->first_ms) / 1000,
		.last_s = now_s - (int64_t)(now_ms - event->last_ms) / 1000,
		.count = event->count,
		.problem_id = fault_status(event->id)->id,
	};

	add_name(e, &TEXT(name));
	kube_client_cancel(e->request);
	e->request = send_event(e, &patch, event->is_over, on_written);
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

/* ---- lifecycle ---- */

void kube_events_ready(struct kube_events *e, const struct status *s)
{
	announce_update(&e->announce, s, loop_now_ms(e->conf.source->loop));
	work(e);
	follow_protections(e, s);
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
	write_protection_event(e);
}

struct kube_events *kube_events_new(const struct kube_events_conf *conf)
{
	struct kube_events *e = MUST(calloc(1, sizeof(*e)));

	e->conf = *conf;
	e->timer = loop_timer(conf->source->loop, work, e);
	e->protection.retry = loop_timer(conf->source->loop, write_protection_event, e);
	return e;
}

void kube_events_free(struct kube_events *e)
{
	if (!e)
		return;
	kube_client_cancel(e->request);
	kube_client_cancel(e->protection.request);
	loop_watch_free(e->timer);
	loop_watch_free(e->protection.retry);
	free(e);
}
