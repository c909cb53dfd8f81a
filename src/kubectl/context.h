/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_CONTEXT_H
#define KUBECTL_CONTEXT_H
/* Reads kubectl's context once, so that all calls of a command reach the same cluster. */

#include "base/base.h"

struct session;

/* kubectl's context. The struct is zeroed until the context has been read. */
struct kubectl_context {
	const char *namespace; /* the context's default namespace; "" = none */
	bool needs_terminal; /* the context's credential plugin refuses to run without a terminal */
	/* The path of a temporary kubeconfig in which the credential plugin needs no terminal; NULL
	 * = none. */
	const char *relaxed;
	bool is_open; /* the context has been read, and the login has succeeded */
};

/* Sets s->context, pins the context for all later calls, and logs in. Does nothing if the context
 * is already open. */
int context_open(struct session *s);
/* Sets s->request.namespace to kubectl's default namespace, unless -n was given. Outside a pod, the
 * namespace stays NULL if the context names none. */
int context_choose_namespace(struct session *s);

#endif
