/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_REQUEST_H
#define KUBECTL_REQUEST_H
/* The command line. It takes flags as kubectl does: anywhere, and with or without "=". */

#include "base/err.h"
#include "kubectl/commands.h"
#include "kubectl/words.h"

struct request {
	const struct commands_row *command; /* NULL = none is given */
	bool wants_help, json, is_verbose, allows_partial;
	struct words operands;
	const char *node;   /* the operand NODE or --node; NULL = none */
	struct words flags; /* the command's own, as "--all" or "--since=90m"; with --json */

	struct words connection; /* kubectl's flags */
	/* `connection` for printing, without secrets: "" or " --context=a". */
	const char *cluster_flags;
	const char *kuberc;    /* "--kuberc=FILE", for kubectl/context.h; NULL = not given */
	bool names_user;       /* with --user */
	const char *namespace; /* of workloads; here and in the next two, NULL = not given */
	const char *loden_namespace;
	const char *maybe_loden_namespace; /* -n; selects the agents if that namespace has them */
	unsigned timeout_s, given_timeout_s;

	/* Tests override these with environment variables, such as LODEN_TEST_NODES_MAX. */
	unsigned nodes_max; /* the most nodes that a diagnostic command visits */
	unsigned list_max;  /* the most agents and Nodes that kubectl lists itself */
	unsigned job_s;	    /* the lifetime of temporary pods; 0 = derived from --timeout */
};

/* Parses the arguments after the program's name. Returns 0 or -EINVAL; `ret` is always usable. */
int request_parse(struct words words, struct arena *a, struct request *ret, struct err *err);

bool request_has(const struct request *r, const char *flag);
/* Returns the last value of a flag of the command; NULL = it is not given. */
const char *request_value(const struct request *r, const char *flag);

#endif
