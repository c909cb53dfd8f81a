/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_CANARY_LABEL_H
#define AGENT_KUBE_CANARY_LABEL_H
/* Labels this Node while it has no room for the canary (core/outcome/canary_room.h). */

#include "agent/kube/client.h"
#include "agent/source.h"

struct canary_label;

/* Returns NULL without --canary-node-label; the other functions accept NULL. The arguments are
 * borrowed. */
struct canary_label *canary_label_new(const struct source_conf *conf, struct kube_client *client);
/* Frees `l`. Call it before the Kubernetes client is freed. */
void canary_label_free(struct canary_label *l);

void canary_label_set_node(struct canary_label *l, const struct kube_node *node);
/* Checks the label again. Call it after each change of source_conf.own_pods. */
void canary_label_update(struct canary_label *l);

#endif
