/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/watch.h"

#include <stdlib.h>
#include <string.h>

#include "base/backoff.h"
#include "base/log.h"

#define ACCEPT_LIST KUBE_ACCEPT ";as=PartialObjectMetadataList;g=meta.k8s.io;v=v1"

/* A watch lasts a random time, so that not all watches end at once. client-go's reflector does the
 * same. */
#define WATCH_MIN_S	300
#define WATCH_SPREAD_S	(KUBE_WATCH_MAX_S - WATCH_MIN_S)
/* Repeated lists are spread over time, because what makes one agent list again often affects all
 * agents. */
#define LIST_SPREAD_MS	5000
#define AGENT_SPREAD_MS 100
/* The longest time over which lists are spread. A new node is unreachable until the list. */
#define SPREAD_MAX_MS	60000
/* If a watch ends within SHORT_MS and without progress, the next one waits SHORT_WAIT_MS. Progress
 * matters because the server also ends a watch whose reader lags behind a burst of events. */
#define SHORT_MS	1000
#define SHORT_WAIT_MS	5000
/* A request that lacks an RBAC permission is retried less and less often, up to these waits. */
#define REFUSED_MAX_MS	600000
#define URGENT_MAX_MS	20000
/* A list of objects other than Nodes that fails after SLOW_LIST_MS is retried with a long backoff.
 * The server ends a list after 60 s. A slow list means that the server is overloaded, and a quick
 * retry would prolong the overload. */
#define SLOW_LIST_MS	45000
#define SLOW_MAX_MS	300000
/* For a watch with the callback `changed`, status 429 counts as a refusal after this time. The
 * server answers 429 while it fills the cache of a resource, and permanently if it cannot fill that
 * cache. */
#define CACHE_START_MS	10000
/* After the server has ended a watch, the state becomes KUBE_WATCH_INTERRUPTED if the next watch
 * has not begun within this time. */
#define RENEW_MS	1000
/* The delay before a watch that has begun counts as current. The server accepts a watch before it
 * sends the missed events, or status 410. */
#define CATCH_UP_MS	250

enum state {
	STATE_IDLE,    /* no connection */
	STATE_WAITING, /* waiting for the timer */
	STATE_LISTING,
	STATE_WATCHING,
};

struct kube_watch {
	struct kube_watch_conf conf;
	enum state state;
	enum kube_watch_state reported;
	bool has_begun;	   /* the server has begun to answer the watch */
	bool has_advanced; /* the watch has delivered a newer object */
	bool is_denied;
	struct kube_request *request;
	struct loop_watch *timer;
	struct loop_watch *refresh_timer; /* NULL until the first refresh */
	bool refresh_wanted;
	bool list_wanted, list_full;
	bool of_etcd; /* the next list is read from etcd: the cache lags */
	bool spread;  /* the next list begins at a random time */
	/* The last resourceVersion that was passed on; "" = none yet. */
	char version[KUBE_VERSION_SIZE];
	/* The resourceVersion of the current list; "" = the list has not ended. */
	char listed[KUBE_VERSION_SIZE];
	uint64_t began_ms;
	struct backoff busy;
	/* When the current series of answers with status 429 began; 0 = the last answer had another
	 * status. */
	uint64_t busy_since_ms;
	uint64_t refused_ms;		 /* the last wait after a refusal */
	uint64_t slow_ms, slow_until_ms; /* the backoff after a slow list has failed */
	uint64_t due_ms;		 /* the end of STATE_WAITING, without jitter */
	uint64_t jitter_ms;
	uint64_t watched_ms; /* when the last watch ended; 0 = there was none */
	uint64_t random;
	struct kube_watch_resource pods; /* for kube_watch_new_pods() */
	char newest_pod[KUBE_VERSION_SIZE];
};

static uint64_t random_below(struct kube_watch *w, uint64_t n)
{
	return backoff_random(&w->random) % n;
}

/* Returns a random delay for a list that all agents repeat. */
static uint64_t list_delay_ms(struct kube_watch *w)
{
	const uint64_t n_agents = w->conf.n_agents ? *w->conf.n_agents : 0;
	const uint64_t ms = MIN(n_agents * AGENT_SPREAD_MS, (uint64_t)SPREAD_MAX_MS);

	return random_below(w, MAX(ms, (uint64_t)LIST_SPREAD_MS));
}

static bool is_slow_list(const struct kube_watch *w)
{
	return w->conf.resource && w->state == STATE_LISTING &&
	       loop_now_ms(w->conf.loop) - w->began_ms >= SLOW_LIST_MS;
}

static bool is_custom(const struct kube_watch *w)
{
	return w->conf.resource && w->conf.resource->is_custom;
}

static bool reports_state(const struct kube_watch *w)
{
	return w->conf.resource && w->conf.resource->changed;
}

static void report_state(struct kube_watch *w, enum kube_watch_state state)
{
	if (!reports_state(w) || w->reported == state)
		return;
	w->reported = state;
	w->conf.resource->changed(w->conf.arg, state);
}

static void raise_version(char *version, const char *to)
{
	if (kube_version_is_older(version, to))
		text_copy(version, KUBE_VERSION_SIZE, to);
}

/* Ends the current list or watch, and counts `reason` as the cause of its restart. */
static void stop(struct kube_watch *w, enum status_restart reason)
{
	if (w->conf.n_restarts && (w->state == STATE_LISTING || w->state == STATE_WATCHING))
		w->conf.n_restarts[reason]++;
	if (w->state == STATE_WATCHING)
		w->watched_ms = loop_now_ms(w->conf.loop);
	if (is_slow_list(w)) {
		w->slow_ms = MIN(2 * w->slow_ms + SLOW_LIST_MS, (uint64_t)SLOW_MAX_MS);
		w->slow_until_ms = loop_now_ms(w->conf.loop) +
				   backoff_interval_ms(w->slow_ms, backoff_random(&w->random));
	}
	kube_client_cancel(TAKE_PTR(w->request));
	loop_timer_at(w->timer, UINT64_MAX);
	w->state = STATE_IDLE;
}

static void wait_ms(struct kube_watch *w, enum status_restart reason, uint64_t ms)
{
	const uint64_t jitter_ms = w->list_wanted ? random_below(w, w->jitter_ms + 1) : 0;

	stop(w, reason);
	w->state = STATE_WAITING;
	w->due_ms = MAX(loop_now_ms(w->conf.loop) + ms, w->slow_until_ms);
	loop_timer_at(w->timer, w->due_ms + jitter_ms);
	if (ms)
		report_state(w, KUBE_WATCH_INTERRUPTED);
}

/* ---- answers ---- */

static void list_again(struct kube_watch *w, enum status_restart reason, const char *why)
{
	log_info("kube.list_again", "why=\"%s\"", why);
	w->list_wanted = true;
	wait_ms(w, reason, 1 + list_delay_ms(w));
}

static bool is_of_etcd(const struct kube_watch *w)
{
	return w->conf.name || w->of_etcd;
}

static uint64_t max_backoff_ms(const struct kube_watch *w, const struct kube_status *s)
{
	if (s->code != 403)
		return SHORT_WAIT_MS;
	return w->conf.resource->urgent ? URGENT_MAX_MS : REFUSED_MAX_MS;
}

static void fail(struct kube_watch *w, const struct kube_status *s, const char *problem)
{
	if (!w->conf.resource) {
		kube_client_fail(w->conf.client, problem);
		return;
	}
	w->conf.resource->refused(w->conf.arg, s, problem);
	w->refused_ms = MIN(2 * w->refused_ms + SHORT_MS, max_backoff_ms(w, s));
	w->list_wanted = true;
	wait_ms(w, STATUS_RESTART_RELIST, w->refused_ms + random_below(w, w->refused_ms));
}

static void wait_while_busy(struct kube_watch *w, const struct kube_status *s, const char *problem)
{
	const uint64_t now_ms = loop_now_ms(w->conf.loop);

	w->busy_since_ms = w->busy_since_ms ?: now_ms;
	if (reports_state(w) && now_ms - w->busy_since_ms >= CACHE_START_MS) {
		w->conf.resource->refused(w->conf.arg, s, problem);
		w->list_wanted = true; /* only a list ends the refusal */
	}
	if (w->conf.name)
		wait_ms(w, STATUS_RESTART_BUSY, kube_busy_short_wait_ms(s, &w->busy, &w->random));
	else
		wait_ms(w, STATUS_RESTART_BUSY, kube_busy_wait_ms(s, &w->busy, &w->random));
}

/* Handles a list or a watch that the server refuses, by its status or by an event in the watch. */
static void refused(struct kube_watch *w, const struct kube_status *s, const char *problem)
{
	w->is_denied = kube_is_denied(s);
	if (s->code == 410)
		list_again(w, STATUS_RESTART_GONE, problem);
	else if (s->code == KUBE_BUSY)
		wait_while_busy(w, s, problem);
	else if (s->code == 504 && w->state == STATE_LISTING && !is_of_etcd(w) &&
		 !is_slow_list(w)) {
		w->of_etcd = true;
		list_again(w, STATUS_RESTART_BACK, "the API server's cache lags behind its etcd");
	} else
		fail(w, s, problem);
}

/* Handles a Status object that a watch delivers in place of a Node. */
static void refused_within(struct kube_watch *w, const struct kube_status *s)
{
	char words[sizeof(s->message) + sizeof(s->reason) + 60];
	struct text t = TEXT(words);

	text_add(&t, "the API server reports an error");
	if (s->code)
		text_add(&t, ": %lld", (long long)s->code);
	if (s->reason[0])
		text_add(&t, "%s %s", s->code ? "" : ":", s->reason);
	if (s->message[0])
		text_add(&t, ": %s", s->message);
	refused(w, s, words);
}

/* Records the resource version of a watch event. If it is older than the last one, the watch fails,
 * and this returns false. */
static bool take_version(struct kube_watch *w, const char *version)
{
	if (kube_version_is_older(version, w->version)) {
		fail(w, &(struct kube_status){0}, "its watch shows older data than before");
		return false;
	}
	text_copy(w->version, sizeof(w->version), version);
	return true;
}

static void on_node(struct kube_watch *w, const struct kube_read *r)
{
	w->has_advanced |=
		w->conf.resource && kube_version_is_older(w->version, r->node.resource_version);
	if (w->state == STATE_WATCHING && !take_version(w, r->node.resource_version))
		return;
	if (w->conf.resource) {
		raise_version(w->conf.resource->newest, r->node.resource_version);
		w->conf.resource->object(w->conf.arg, r);
	} else if (r->event == KUBE_EVENT_DELETED) {
		w->conf.gone(w->conf.arg, &r->node);
	} else {
		w->conf.node(w->conf.arg, &r->node);
	}
}

static void on_item(void *arg, enum kube_read_type type, const struct kube_read *r,
		    const struct err *err)
{
	struct kube_watch *w = arg;

	switch (type) {
	case KUBE_READ_ITEM:
		on_node(w, r);
		break;
	case KUBE_READ_BOOKMARK:
		take_version(w, r->node.resource_version);
		break;
	case KUBE_READ_LIST_END:
		if (!r->list.continue_token[0])
			text_copy(w->listed, sizeof(w->listed), r->list.resource_version);
		break;
	case KUBE_READ_STATUS:
		refused_within(w, &r->status);
		break;
	case KUBE_READ_SERVER:
		break; /* only the answer to GET /api has such items */
	case KUBE_READ_BAD:
		if (w->conf.bad)
			w->conf.bad(w->conf.arg, &r->node, err->text);
		break;
	}
}

static void on_begun(void *arg)
{
	struct kube_watch *w = arg;

	backoff_reset(&w->busy);
	w->busy_since_ms = 0;
	w->is_denied = false;
	if (w->state == STATE_WATCHING)
		w->refused_ms = 0;
	w->has_begun = w->state == STATE_WATCHING;
	if (w->has_begun && reports_state(w))
		loop_timer_at(w->timer, loop_now_ms(w->conf.loop) + CATCH_UP_MS);
	if (w->state != STATE_WATCHING || !w->conf.watching)
		return;
	kube_client_confirm(w->conf.client);
	w->conf.watching(w->conf.arg);
}

static void watch(struct kube_watch *w);

static void list_end(struct kube_watch *w)
{
	const bool back = kube_version_is_older(w->listed, w->version);

	if (!w->listed[0]) {
		char words[100];

		text_add(&TEXT(words),
			 "the list of %s is not complete, though all of it was asked for",
			 w->conf.resource ? w->conf.resource->plural : "Nodes");
		fail(w, &(struct kube_status){0}, words);
		return;
	}
	memcpy(w->version, w->listed, sizeof(w->version));
	w->list_wanted = w->list_full = w->of_etcd = false;
	w->slow_ms = 0;
	w->reported = KUBE_WATCH_CURRENT;
	/* After etcd was restored, lower `newest`. Otherwise each list would wait for that
	 * version. */
	if (w->conf.resource && back)
		memcpy(w->conf.resource->newest, w->listed, sizeof(w->listed));
	else if (w->conf.resource)
		raise_version(w->conf.resource->newest, w->listed);
	w->conf.listed(w->conf.arg);
	if (back && w->conf.n_restarts)
		w->conf.n_restarts[STATUS_RESTART_BACK]++;
	if (back && w->conf.back)
		w->conf.back(w->conf.arg);
	if (w->state == STATE_LISTING) /* a callback may have changed the state */
		watch(w);
}

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_watch *w = arg;
	bool brief = !w->has_advanced && loop_now_ms(w->conf.loop) - w->began_ms < SHORT_MS;

	w->request = NULL;
	if (!kube_client_is_up(w->conf.client)) /* kube_watch_lost() will be called */
		return;
	w->list_wanted |= is_custom(w);
	if (!answer->ok)
		refused(w, &answer->status, answer->problem);
	else if (w->state == STATE_LISTING)
		list_end(w);
	else
		wait_ms(w, STATUS_RESTART_ENDED, brief ? SHORT_WAIT_MS : 0);
}

/* ---- requests ---- */

static void ask(struct kube_watch *w, const char *accept, const char *query)
{
	const struct kube_watch_resource *other = w->conf.resource;
	bool is_watch = w->state == STATE_WATCHING;
	unsigned silence_s = is_watch	    ? KUBE_WATCH_SILENCE_S
			     : w->conf.name ? KUBE_CLIENT_SILENCE_S
					    : KUBE_LIST_SILENCE_S;
	char path[KUBE_PATH_SIZE];
	struct text t = TEXT(path);

	text_add(&t, "%s?%s%s", other ? other->path : "/api/v1/nodes", query,
		 other ? other->selector : "");
	if (w->conf.name)
		text_add(&t, "&fieldSelector=metadata.name%%3D%s", w->conf.name);
	if (is_watch)
		text_add(&t, "&watch=true&allowWatchBookmarks=true&timeoutSeconds=%u",
			 (unsigned)(WATCH_MIN_S + random_below(w, WATCH_SPREAD_S)));
	w->began_ms = loop_now_ms(w->conf.loop);
	w->has_begun = w->has_advanced = false;
	if (reports_state(w))
		loop_timer_at(w->timer, w->began_ms + RENEW_MS);
	w->request = kube_client_send(w->conf.client,
				      &(struct kube_request_conf){
					      .method = "GET",
					      .path = path,
					      .accept = is_custom(w) ? KUBE_ACCEPT_JSON : accept,
					      .whole = other ? other->kind : NULL,
					      .watch = is_watch,
					      .is_custom = is_custom(w),
					      .silence_s = silence_s,
					      .begun = on_begun,
					      .item = on_item,
					      .done = on_done,
					      .arg = w,
				      });
}

static void list(struct kube_watch *w)
{
	bool metadata = w->conf.metadata && !w->list_full;
	char query[KUBE_VERSION_SIZE + 60];
	struct text t = TEXT(query);

	w->state = STATE_LISTING;
	w->listed[0] = '\0';
	w->refresh_wanted = false;
	w->conf.begin(w->conf.arg);
	if (w->conf.resource)
		raise_version(w->version, w->conf.resource->newest);
	if (is_of_etcd(w))
		text_add(&t, "resourceVersion=");
	else if (w->version[0])
		text_add(&t, "resourceVersion=%s&resourceVersionMatch=NotOlderThan", w->version);
	else
		text_add(&t, "resourceVersion=0");
	ask(w, metadata ? ACCEPT_LIST : KUBE_ACCEPT, query);
}

static void watch(struct kube_watch *w)
{
	char query[KUBE_VERSION_SIZE + 20];
	struct text t = TEXT(query);

	w->state = STATE_WATCHING;
	text_add(&t, "resourceVersion=%s", w->version);
	ask(w, w->conf.metadata ? KUBE_ACCEPT_META : KUBE_ACCEPT, query);
}

static void go(struct kube_watch *w)
{
	if (w->list_wanted)
		list(w);
	else
		watch(w);
}

static void on_timer(void *arg)
{
	struct kube_watch *w = arg;

	if (w->state == STATE_WAITING)
		go(w);
	else if (w->state != STATE_IDLE)
		report_state(w, w->has_begun ? KUBE_WATCH_CURRENT : KUBE_WATCH_INTERRUPTED);
}

static void schedule_refresh(struct kube_watch *w, uint64_t ms)
{
	loop_timer_at(w->refresh_timer,
		      loop_now_ms(w->conf.loop) + ms + random_below(w, w->jitter_ms + 1));
}

static void on_refresh_timer(void *arg)
{
	struct kube_watch *w = arg;

	if (!w->refresh_wanted)
		return;
	if (w->state != STATE_WATCHING) { /* do not cut a list or a backoff short */
		schedule_refresh(w, SHORT_WAIT_MS);
		return;
	}
	stop(w, STATUS_RESTART_RELIST);
	w->list_wanted = true;
	list(w);
	report_state(w, KUBE_WATCH_INTERRUPTED);
}

/* ---- connection and lifecycle ---- */

void kube_watch_up(struct kube_watch *w)
{
	if (w->state != STATE_IDLE)
		return;
	if (w->spread)
		wait_ms(w, STATUS_RESTART_RELIST, list_delay_ms(w));
	else if (w->jitter_ms || w->slow_ms)
		wait_ms(w, STATUS_RESTART_RELIST, 0);
	else
		go(w);
	w->spread = false;
}

void kube_watch_lost(struct kube_watch *w)
{
	stop(w, STATUS_RESTART_LOST);
	w->of_etcd = false;
	report_state(w, KUBE_WATCH_INTERRUPTED);
}

void kube_watch_relist(struct kube_watch *w, enum kube_watch_list how, uint64_t spread_ms)
{
	w->list_wanted = true;
	w->list_full |= how == KUBE_WATCH_FULL;
	if (w->state != STATE_IDLE)
		wait_ms(w, STATUS_RESTART_RELIST, random_below(w, spread_ms + 1));
}

void kube_watch_refresh(struct kube_watch *w, uint64_t delay_ms)
{
	if (!w->refresh_timer)
		w->refresh_timer = loop_timer(w->conf.loop, on_refresh_timer, w);
	if (!w->refresh_wanted)
		schedule_refresh(w, delay_ms);
	w->refresh_wanted = true;
}

void kube_watch_narrow(struct kube_watch *w)
{
	if (!w->request)
		return;
	stop(w, STATUS_RESTART_RELIST);
	go(w);
}

void kube_watch_set_jitter(struct kube_watch *w, uint64_t ms)
{
	if (w->jitter_ms && !ms && w->state == STATE_WAITING)
		loop_timer_at(w->timer, w->due_ms);
	w->jitter_ms = ms;
}

uint64_t kube_watch_stale_ms(const struct kube_watch *w)
{
	return w->list_wanted && w->watched_ms ? loop_now_ms(w->conf.loop) - w->watched_ms : 0;
}

bool kube_watch_is_denied(const struct kube_watch *w)
{
	return w->is_denied;
}

void kube_watch_check(struct kube_watch *w, const struct kube_watch *other)
{
	assert(w->state == STATE_IDLE);
	w->list_wanted = true;
	if (kube_version_is_older(w->version, other->version))
		memcpy(w->version, other->version, sizeof(w->version));
}

void kube_watch_since(struct kube_watch *w, const char *version)
{
	if (!w->version[0])
		text_copy(w->version, sizeof(w->version), version);
}

void kube_watch_restart(struct kube_watch *w, const struct kube_watch *other)
{
	memcpy(w->version, other->version, sizeof(w->version));
	w->list_wanted = w->spread = true;
	if (w->state == STATE_IDLE)
		return;
	stop(w, STATUS_RESTART_BACK);
	kube_watch_up(w);
}

struct kube_watch *kube_watch_new(const struct kube_watch_conf *conf, enum kube_watch_list first)
{
	struct kube_watch *w = MUST(calloc(1, sizeof(*w)));

	w->conf = *conf;
	w->random = conf->seed | 1; /* the generator's state must not be 0 */
	w->list_wanted = true;
	w->list_full = first == KUBE_WATCH_FULL;
	w->timer = loop_timer(conf->loop, on_timer, w);
	return w;
}

struct kube_watch *kube_watch_new_pods(const struct kube_watch_conf *conf)
{
	struct kube_watch *w = kube_watch_new(conf, KUBE_WATCH_FULL);

	w->pods = *conf->resource;
	w->pods.kind = "Pod";
	w->pods.plural = "Pods";
	w->pods.path = "/api/v1/pods";
	w->pods.newest = w->newest_pod;
	w->conf.resource = &w->pods;
	return w;
}

void kube_watch_free(struct kube_watch *w)
{
	if (!w)
		return;
	kube_client_cancel(w->request);
	loop_watch_free(w->timer);
	loop_watch_free(w->refresh_timer);
	free(w);
}
