/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/successor.h"

#include "wire/kube/netpol.h"

static void get(struct kube_successor *s, const char *name);

static void on_object(void *arg, enum kube_read_type type, const struct kube_read *r,
		      const struct err *err)
{
	struct kube_successor *s = arg;

	(void)err;
	if (type != KUBE_READ_ITEM)
		return;
	if (s->asks_daemonset)
		s->is_older = kube_netpol_makes_others(r->bytes);
	else
		kube_netpol_replaced_by(r->bytes, &TEXT(s->daemonset));
}

static void on_done(void *arg, const struct kube_answer *answer)
{
	struct kube_successor *s = arg;

	s->request = NULL;
	if (answer->ok && !s->asks_daemonset && s->daemonset[0]) {
		s->asks_daemonset = true;
		get(s, s->daemonset);
		return;
	}
	s->fn(s->arg, answer->ok && s->is_older, answer->problem);
}

static void get(struct kube_successor *s, const char *name)
{
	char path[KUBE_PATH_SIZE];

	text_add(&TEXT(path), "/%s/v1/namespaces/%s/%s/%s", s->asks_daemonset ? "apis/apps" : "api",
		 s->namespace, s->asks_daemonset ? "daemonsets" : "pods", name);
	s->request = kube_client_send(s->client,
				      &(struct kube_request_conf){
					      .method = "GET",
					      .path = path,
					      .accept = KUBE_ACCEPT,
					      .whole = s->asks_daemonset ? "DaemonSet" : "Pod",
					      .item = on_object,
					      .done = on_done,
					      .arg = s,
				      });
}

void kube_successor_ask(struct kube_successor *s, const char *pod)
{
	get(s, pod);
}

void kube_successor_cancel(struct kube_successor *s)
{
	kube_client_cancel(TAKE_PTR(s->request));
}
