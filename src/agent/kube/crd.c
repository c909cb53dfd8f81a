/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/crd.h"

#define NOT_FOUND 404

static void on_data(void *arg, const void *bytes, size_t n)
{
	(void)arg, (void)bytes, (void)n;
}

void kube_crd_ask_later(struct kube_crd *c)
{
	kube_crd_ask(c, c->wait_ms ? MIN(2 * c->wait_ms, c->max_wait_ms) : c->max_wait_ms);
}

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_crd *c = arg;
	const bool is_answered = answer->ok || answer->status.code;

	c->request = NULL;
	if (!is_answered || answer->status.code == NOT_FOUND)
		kube_crd_ask_later(c);
	if (is_answered)
		c->answer(c->arg, answer->status.code != NOT_FOUND);
}

static void on_timer(void *arg)
{
	struct kube_crd *c = arg;

	if (!kube_client_is_up(c->client))
		kube_crd_ask_later(c);
	else if (!c->request)
		c->request = kube_client_send(
			c->client, &(struct kube_request_conf){.method = "GET",
							       .path = c->path,
							       .accept = KUBE_ACCEPT_JSON,
							       .data = on_data,
							       .done = on_done,
							       .arg = c});
}

void kube_crd_ask(struct kube_crd *c, uint64_t ms)
{
	c->timer = c->timer ?: loop_timer(c->loop, on_timer, c);
	c->wait_ms = ms;
	loop_timer_at(c->timer, loop_now_ms(c->loop) + ms);
}

void kube_crd_fini(struct kube_crd *c)
{
	kube_client_cancel(TAKE_PTR(c->request));
	loop_watch_free(TAKE_PTR(c->timer));
}
