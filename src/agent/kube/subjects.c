/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/subjects.h"

#include "wire/kube/netpol.h"

/* How long the answer that a policy selects pods is valid. An expired answer is used until the next
 * one arrives, so that no pod waits. */
#define SOME_VALID_MS 60000
#define NONE_VALID_MS 2000
#define PATIENCE_MS   1000
#define POLL_MS	      10

static void on_item(void *arg, enum kube_read_type type, const struct kube_read *r,
		    const struct err *err _unused_)
{
	struct kube_subject *e = arg;

	e->has_item |= type != KUBE_READ_LIST_END || r->list.continue_token[0];
}

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_subject *e = arg;

	e->request = NULL;
	e->has_pods = e->has_item || !answer->ok;
}

static void list(struct kube_subject *e, struct kube_client *client,
		 const struct netpol_subject *subject)
{
	char path[KUBE_PATH_SIZE];
	struct text t = TEXT(path);

	text_add(&t, "/api/v1/namespaces/%s/pods?limit=1", subject->namespace);
	kube_netpol_selector(NETPOL_OWN_POD, NULL, &t);
	kube_netpol_label_selector(subject->pods, &t);
	if (t.cut || !kube_client_is_up(client)) {
		e->has_pods = true;
		return;
	}
	e->has_item = false;
	e->request = kube_client_send(client, &(struct kube_request_conf){
						      .method = "GET",
						      .path = path,
						      .accept = KUBE_ACCEPT,
						      .whole = "Pod",
						      .silence_s = KUBE_LIST_SILENCE_S,
						      .item = on_item,
						      .done = on_done,
						      .arg = e,
					      });
}

static bool has_expired(const struct kube_subject *e, uint64_t now_ms)
{
	const uint64_t valid_ms = e->has_pods ? SOME_VALID_MS : NONE_VALID_MS;

	return !e->asked_ms || (!e->request && now_ms >= e->asked_ms + valid_ms);
}

/* Returns the entry with this key. If there is none, a new entry replaces the oldest. Returns NULL
 * if the oldest entry is still in use. */
static struct kube_subject *find(struct kube_subjects *s, uint64_t key, uint64_t now_ms)
{
	struct kube_subject *oldest = s->v;

	for (struct kube_subject *e = s->v; e < s->v + KUBE_SUBJECTS_MAX; e++) {
		if (e->key == key)
			return e;
		if (e->asked_ms < oldest->asked_ms)
			oldest = e;
	}
	if (!has_expired(oldest, now_ms))
		return NULL;
	*oldest = (struct kube_subject){key};
	return oldest;
}

uint64_t kube_subjects_ask(struct kube_subjects *s, struct kube_client *client,
			   const struct netpol_subject *subject, uint64_t now_ms)
{
	struct kube_subject *e = find(s, netpol_id(subject->namespace, subject->pods), now_ms);

	if (e && has_expired(e, now_ms)) {
		e->asked_ms = now_ms;
		list(e, client, subject);
	}
	if (!e || e->has_pods)
		return 0;
	if (!e->request)
		return e->asked_ms + NONE_VALID_MS;
	return now_ms < e->asked_ms + PATIENCE_MS ? now_ms + POLL_MS : 0;
}

void kube_subjects_fini(struct kube_subjects *s)
{
	for (size_t i = 0; i < KUBE_SUBJECTS_MAX; i++)
		kube_client_cancel(s->v[i].request);
}
