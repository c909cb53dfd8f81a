/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_CONTEXT_H
#define KUBECTL_CONTEXT_H
/* Reads kubectl's context once, so that all calls of a command reach the same cluster. */

#include "base/base.h"

struct session;

/* All zero = it is not read yet. */
struct kubectl_context {
	const char *namespace; /* "" = it names none */
	bool needs_terminal;   /* its login program refuses to run without one */
	const char *relaxed; /* then a temporary kubeconfig that needs none; NULL = there is none */
	bool is_open;	     /* it is read, and the login has succeeded */
};

/* Sets s->context unless that is done, pins the context for all later calls, and logs in. */
int context_open(struct session *s);
/* Sets the namespace of workloads to kubectl's default, unless -n has. It may stay NULL. */
int context_choose_namespace(struct session *s);

#endif
