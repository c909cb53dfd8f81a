/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/canary_label.h"

#include <stdlib.h>

#include "base/log.h"
#include "core/outcome/canary_room.h"
#include "wire/kube/patch.h"

struct canary_label {
	struct loop *loop;
	struct kube_client *client;
	const struct node_pods *pods;
	struct canary_room room;
	char node[KUBE_NAME_SIZE];
	struct kube_request *request;
	struct loop_watch *timer;
};

/* Handles the answer to a patch of the label. The patch is repeated unless the watch of the Node
 * shows its effect. */
static void on_patched(void *arg, const struct kube_answer *answer)
{
	struct canary_label *l = arg;

	l->request = NULL;
	if (!answer->ok)
		log_warn("kube.label_failed", "node=%s label=%s why=\"%s\"", l->node,
			 KUBE_NO_CANARY_LABEL, answer->problem);
	canary_label_update(l);
}

static void patch(struct canary_label *l)
{
	const bool sets = !l->room.is_labelled;
	const char *body = sets ? KUBE_PATCH_SET_NO_CANARY : KUBE_PATCH_REMOVE_NO_CANARY;
	char path[KUBE_NAME_SIZE + 40];

	log_info("kube.label", "node=%s label=%s set=%s", l->node, KUBE_NO_CANARY_LABEL,
		 sets ? "true" : "false");
	text_add(&TEXT(path), "/api/v1/nodes/%s/status", l->node);
	l->room.patched_ms = loop_now_ms(l->loop);
	l->request = kube_client_send(l->client, &(struct kube_request_conf){
							 .method = "PATCH",
							 .path = path,
							 .accept = KUBE_ACCEPT,
							 .body = body,
							 .done = on_patched,
							 .arg = l,
						 });
}

void canary_label_update(struct canary_label *l)
{
	uint64_t due_ms;

	if (!l || l->request || !kube_client_is_up(l->client))
		return;
	due_ms = canary_room_due_ms(&l->room, l->pods);
	if (due_ms <= loop_now_ms(l->loop))
		patch(l);
	else if (due_ms != UINT64_MAX)
		loop_timer_at(l->timer, due_ms);
}

static void on_timer(void *arg)
{
	canary_label_update(arg);
}

void canary_label_set_node(struct canary_label *l, const struct kube_node *node)
{
	if (!l)
		return;
	text_copy(l->node, sizeof(l->node), node->name);
	canary_room_set_node(&l->room, node);
	canary_label_update(l);
}

struct canary_label *canary_label_new(const struct source_conf *conf, struct kube_client *client)
{
	struct canary_label *l;

	if (!conf->opts->canary_node_label)
		return NULL;
	l = MUST(calloc(1, sizeof(*l)));
	l->loop = conf->loop;
	l->client = client;
	l->pods = conf->own_pods;
	l->timer = loop_timer(conf->loop, on_timer, l);
	return l;
}

void canary_label_free(struct canary_label *l)
{
	if (!l)
		return;
	kube_client_cancel(l->request);
	loop_watch_free(l->timer);
	free(l);
}
