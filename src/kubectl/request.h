/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_REQUEST_H
#define KUBECTL_REQUEST_H
/* Parses the plugin's command line. As in kubectl, flags may appear anywhere, with or without
 * "=". */

#include "base/err.h"
#include "kubectl/commands.h"
#include "kubectl/words.h"

struct request {
	const struct commands_row *command; /* NULL = no command is given */
	bool wants_help, json, is_verbose, allows_partial;
	struct words operands;
	const char *node; /* the value of the operand NODE or of --node; NULL = none */
	/* The command's own flags, such as "--all" or "--since=90m". Includes "--json" if JSON is
	 * wanted. */
	struct words flags;

	/* The connection flags that are passed to kubectl, such as --context. */
	struct words connection;
	/* The connection flags without secrets, as text for printed commands. The text is empty, or
	 * has a form such as " --context=a". */
	const char *cluster_flags;
	const char *kuberc; /* "--kuberc=FILE", for kubectl/context.h; NULL = not given */
	bool names_user;    /* --user is given */
	/* The namespace of workloads. This field and the next two are NULL if their flag is not
	 * given. */
	const char *namespace;
	const char *loden_namespace;
	/* The value of -n, which selects the agents if that namespace has a DaemonSet of Loden. */
	const char *maybe_loden_namespace;
	unsigned timeout_s, given_timeout_s;

	/* Tests override the next three limits with environment variables, such as
	 * LODEN_TEST_NODES_MAX. */
	unsigned nodes_max; /* the most nodes that a diagnostic command visits */
	/* The most agent pods and Nodes that kubectl lists. In a larger cluster, an agent lists
	 * them. */
	unsigned list_max;
	unsigned job_s; /* the lifetime of temporary pods; 0 = derived from --timeout */
};

/* Parses the arguments after the program's name. Returns 0 or -EINVAL; `ret` is always usable. */
int request_parse(struct words words, struct arena *a, struct request *ret, struct err *err);

bool request_has(const struct request *r, const char *flag);
/* Returns the last value of a flag of the command; NULL = it is not given. */
const char *request_value(const struct request *r, const char *flag);

#endif
