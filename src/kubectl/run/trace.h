/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_TRACE_H
#define KUBECTL_RUN_TRACE_H
/* Runs the probes of `why` (docs/design/plugin.md). The agents on the target's nodes watch, while
 * the agent on the client's node sends. The sender then receives what the watchers saw. */

#include "kubectl/answers.h"
#include "kubectl/targets.h"

struct trace_question {
	const char *from, *to; /* as the user has typed them */
	const char *namespace;
	bool json;
	/* How long to wait until the watchers are ready; 0 = --timeout. */
	unsigned watchers_ready_s;
};

/* A connection, with the nodes of its ends. */
struct trace_route {
	struct answers_ends ends;
	struct targets nodes; /* the client's node first, then the node of each path */
};

struct trace_result {
	struct answers_story story;
	int exit_code;
	bool is_unreachable; /* the client's agent has not answered */
};

/* Asks an agent for the nodes of both ends. A positive result is the command's exit code. The agent
 * has then reported what is wrong, and *ret_commands has its suggested commands. */
int trace_locate(struct session *s, const struct trace_question *q, struct trace_route *ret,
		 const char **ret_commands);
/* Sends the probes. The paths beyond `most_watchers` are not watched, and the report says so. */
struct trace_result trace_send(struct session *s, const struct trace_question *q,
			       const struct trace_route *route, size_t most_watchers);

#endif
