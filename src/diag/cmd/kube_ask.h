/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_KUBE_ASK_H
#define DIAG_CMD_KUBE_ASK_H
/* Sends blocking requests to the Kubernetes API, for command-line tools.
 *
 * A command logs in as the agent on this node does: with the flags, variables and ServiceAccount of
 * that process. The command's own --kubeconfig-file or --kube-api-url takes precedence. */

#include <stdio.h>

#include "agent/options/opts.h"
#include "diag/model/kube_ref.h"
#include "diag/wire/kube/kube_objects.h"
#include "model/kube.h"
#include "wire/pb.h"

#define KUBE_ASK_MS 6000 /* the timeout for each response of the API server */

struct kube_ask;

/* Creates a client, but does not connect yet. Returns -errno if the API server is not known. */
int kube_ask_new(const struct opts *o, struct kube_ask **ret, struct err *err);
/* Frees the client. `a` may be NULL. */
void kube_ask_free(struct kube_ask *a);

/* kube_ask_facts() requests objects from the API server, and writes them into `facts`. It returns
 * 0, -errno or KUBE_ASK_NOTHING. */
#define KUBE_ASK_NOTHING 1 /* the object does not exist */
int kube_ask_facts(struct kube_ask *a, enum kube_objects_ask what, const struct kube_ref *t,
		   const char *selector, struct text *facts, struct err *err);

/* kube_ask_nodes() lists the Nodes from the API server's cache, and calls `node` for each Node that
 * arrives. Returns 0 or -errno. */
typedef void kube_ask_node_fn(void *arg, const struct kube_node *n);
int kube_ask_nodes(struct kube_ask *a, kube_ask_node_fn *node, void *arg, struct err *err);
/* Requests the Node with this name, and calls `node` if the Node exists. `name` must be a valid
 * name, or NULL for all Nodes. */
int kube_ask_node(struct kube_ask *a, const char *name, kube_ask_node_fn *node, void *arg,
		  struct err *err);
/* kube_ask_objects() lists objects of any kind, and passes each to `object` as protobuf. */
typedef void kube_ask_object_fn(void *arg, struct pb_bytes object);
int kube_ask_objects(struct kube_ask *a, const char *path, const char *kind,
		     kube_ask_object_fn *object, void *arg, struct err *err);
/* Requests one NetworkPolicy. `ret` gets the JSON of a list with only this policy, allocated in
 * `arena`. Returns 0 or -errno. */
int kube_ask_policy(struct kube_ask *a, const char *space, const char *name, struct arena *arena,
		    const char **ret, struct err *err);
/* Returns whether the API server lets the token of the agent's pod add a label to the agent's Node.
 * The request is a dry run. Returns false if the token is missing or the server does not answer. */
bool kube_ask_may_label(struct kube_ask *a);
/* Writes the pods that match `selector` to `out`, as a JSON Table of the API server without object
 * metadata. Returns 0 or -errno. */
int kube_ask_pods(struct kube_ask *a, const char *space, const char *selector, FILE *out,
		  struct err *err);

#endif
