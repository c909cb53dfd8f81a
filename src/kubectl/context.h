/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_CONTEXT_H
#define KUBECTL_CONTEXT_H
/* Reads kubectl's context once, so that all calls of a command reach the same cluster. */

#include "base/base.h"

struct session;

/* All zero = the context has not been read yet. */
struct kubectl_context {
	const char *namespace; /* the context's default namespace; "" = none */
	bool needs_terminal;   /* its credential plugin refuses to run without a terminal */
	/* A temporary kubeconfig that needs no terminal; NULL = there is none. */
	const char *relaxed;
	bool is_open; /* the context has been read, and the login has succeeded */
};

/* Sets s->context, pins the context for all later calls, and logs in. Does nothing if that has been
 * done already. */
int context_open(struct session *s);
/* Sets the namespace of workloads to kubectl's default, unless -n has set it. It may stay NULL. */
int context_choose_namespace(struct session *s);

#endif
