/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/report.h"

#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "base/hash.h"
#include "base/log.h"
#include "model/health/status_report.h"
#include "os/file.h"
#include "wire/kube/patch.h"
#include "wire/status/status.h"
#include "wire/status/status_summary.h"

#define RENEW_MS       (STATUS_REPORT_RENEW_S * 1000)
/* The interval of the check for status changes that cause no event. */
#define CHECK_MS       (RENEW_MS / 3)
/* The pause before each write. A random part makes it up to twice as long. */
#define PAUSE_MS       3000
#define FORBIDDEN_MS   150000 /* replaces PAUSE_MS after status 403 */
/* Nothing is written for this long after status 429, so that other requests go first. */
#define BUSY_MS	       15000
#define HTTP_FORBIDDEN 403

struct kube_report {
	const struct source_conf *conf;
	struct kube_client *client;
	char namespace[NETPOL_NAMESPACE_SIZE];
	char node[KUBE_NAME_SIZE]; /* our Node's name; "" = no report is written */
	char uid[sizeof(((struct kube_node *)0)->uid)];
	struct kube_request *request;
	struct loop_watch *timer;
	uint64_t written; /* hash_state() of the last request */
	uint64_t renew_ms, paused_until_ms;
	bool has_failed; /* the last write failed, and that was logged */
	struct backoff backoff;
	uint64_t random;
};

static uint64_t hash_state(const struct status *s)
{
	const uint8_t node[] = {s->ready, s->has_pods};
	uint64_t hash = hash_bytes(HASH_SEED, node, sizeof(node));

	for (const struct condition *c = s->conditions.first; c; c = c->next) {
		const uint8_t condition[] = {c->fault >> 8, c->fault & 0xff, c->severity};

		hash = hash_bytes(hash, condition, sizeof(condition));
	}
	for (const struct outcome *o = s->outcomes; o < s->outcomes + OUTCOME__COUNT; o++) {
		const uint8_t outcome[] = {o->state, o->is_pending, o->observer};

		hash = hash_bytes(hash, outcome, sizeof(outcome));
	}
	return hash;
}

static void pause_for(struct kube_report *r, uint64_t ms)
{
	r->paused_until_ms = loop_now_ms(r->conf->loop) + ms + backoff_random(&r->random) % ms;
	loop_timer_at(r->timer, r->paused_until_ms);
}

static void on_written(void *arg, const struct kube_answer *answer)
{
	const bool is_forbidden = answer->status.code == HTTP_FORBIDDEN;
	struct kube_report *r = arg;
	uint64_t wait_ms;

	r->request = NULL;
	if (answer->ok) {
		r->has_failed = false;
		backoff_reset(&r->backoff);
		pause_for(r, PAUSE_MS);
		return;
	}
	if (!r->has_failed)
		log_info("kube.no_report", "why=\"%s%s\"",
			 is_forbidden ? answer->status.message : answer->problem,
			 is_forbidden ? ". See the Role loden-reports in deploy/kube-loden.yml"
				      : "");
	r->has_failed = true;
	r->renew_ms = 0;
	wait_ms = PAUSE_MS + kube_busy_wait_ms(&answer->status, &r->backoff, &r->random);
	pause_for(r, is_forbidden ? FORBIDDEN_MS : wait_ms);
}

static void write_report(struct kube_report *r, const struct status *s)
{
	char *status = MUST(status_encode(s));
	char *summary = status_summary_reduce(status);
	char *body = kube_patch_report(r->node, r->uid, summary, (int64_t)time(NULL));
	char path[KUBE_PATH_SIZE];

	text_add(&TEXT(path),
		 STATUS_REPORT_PATH "/" STATUS_REPORT_PREFIX
				    "%s?force=true&fieldManager=" STATUS_REPORT_MANAGER,
		 r->namespace, r->node);
	r->request = kube_client_send(r->client, &(struct kube_request_conf){
							 .method = "PATCH",
							 .path = path,
							 .accept = KUBE_ACCEPT_META,
							 .body = body,
							 .type = KUBE_APPLY_TYPE,
							 .silence_s = KUBE_LIST_SILENCE_S,
							 .done = on_written,
							 .arg = r,
						 });
	free(body);
	free(summary);
	free(status);
}

void kube_report_take(struct kube_report *r, const struct status *s)
{
	const uint64_t now_ms = loop_now_ms(r->conf->loop);
	const bool name_fits = strlen(STATUS_REPORT_PREFIX) + strlen(r->node) < KUBE_NAME_SIZE;
	const bool can_write = kube_is_name(r->node) && name_fits && r->namespace[0] &&
			       kube_client_is_up(r->client);
	const uint64_t busy_ms = kube_client_busy_ms(r->client);
	const uint64_t state = hash_state(s);

	if (!can_write || r->request || now_ms < r->paused_until_ms)
		return;
	if (state == r->written && now_ms < r->renew_ms) {
		loop_timer_at(r->timer, MIN(now_ms + CHECK_MS, r->renew_ms));
		return;
	}
	if (busy_ms && now_ms < busy_ms + BUSY_MS) {
		pause_for(r, PAUSE_MS);
		return;
	}
	r->written = state;
	r->renew_ms = now_ms + RENEW_MS - backoff_random(&r->random) % PAUSE_MS;
	write_report(r, s);
}

void kube_report_set_node(struct kube_report *r, const struct kube_node *n)
{
	if (n && !r->node[0]) {
		r->renew_ms = 0;
		pause_for(r, PAUSE_MS);
	}
	text_copy(r->node, sizeof(r->node), n ? n->name : "");
	text_copy(r->uid, sizeof(r->uid), n ? n->uid : "");
}

static void on_timer(void *arg)
{
	const struct kube_report *r = arg;

	if (r->conf->ask_status)
		r->conf->ask_status(r->conf->arg);
}

/* Reads the pod's namespace from POD_NAMESPACE, or else from the ServiceAccount's directory. A
 * migrated DaemonSet may lack the variable. */
static void read_namespace(struct kube_report *r)
{
	const char *namespace = getenv("POD_NAMESPACE");
	uint8_t *bytes = NULL;
	size_t n;

	if (!namespace &&
	    file_load(KUBE_ACCOUNT_DIR "/namespace", sizeof(r->namespace), &bytes, &n, NULL) == 0)
	namespace = (const char *)bytes;
	if (kube_is_name(namespace))
		text_copy(r->namespace, sizeof(r->namespace), namespace);
	free(bytes);
}

struct kube_report *kube_report_new(const struct source_conf *conf, struct kube_client *client)
{
	struct kube_report *r = MUST(calloc(1, sizeof(*r)));

	r->conf = conf;
	r->client = client;
	r->random = conf->seed | 1; /* the generator's state must not be 0 */
	r->timer = loop_timer(conf->loop, on_timer, r);
	read_namespace(r);
	return r;
}

void kube_report_free(struct kube_report *r)
{
	kube_client_cancel(r->request);
	loop_watch_free(r->timer);
	free(r);
}
