/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_KUBE_LEARN_H
#define AGENT_KUBE_LEARN_H
/* Queries the API server's own address, and remembers it for the time when the service network does
 * not work (kube/servers.h).
 *
 * The endpoints of default/kubernetes have these addresses, but flannel's role may not read them.
 * `GET /api` may be read by everybody who can log in (ClusterRole system:discovery). Its
 * serverAddressByClientCIDRs is the address that the server advertises. If there are several
 * servers behind one service, each server names only itself. So a new address is put in front of
 * the known ones, and the oldest is dropped.
 *
 * The query is sent once for each connection. A failure is harmless, and is logged only for
 * debugging. */

#include "agent/kube/client.h"

struct kube_learn;

/* The arguments are borrowed. Never returns NULL. */
struct kube_learn *kube_learn_new(struct kube_client *client, struct loop *loop,
				  const char *state_dir);
/* Frees `l`, which may be NULL. Call it before the Kubernetes client is freed. */
void kube_learn_free(struct kube_learn *l);

/* Sends the query, unless it was already sent on this connection. Call it when the client is up and
 * its endpoint works. */
void kube_learn_ask(struct kube_learn *l);
void kube_learn_lost(struct kube_learn *l);

#endif
