/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_RUN_TRACE_H
#define KUBECTL_RUN_TRACE_H
/* Runs the probes of `why` (docs/design/plugin.md). The agents on the target's nodes watch, while
 * the agent on the client's node sends. The sender then receives what the watchers saw. */

#include "kubectl/answers.h"
#include "kubectl/targets.h"

struct trace_question {
	const char *from, *to; /* the ends of the connection, as the user has typed them */
	const char *namespace;
	bool json;
	/* How long to wait until the agents on the target's nodes are watching; 0 = use
	 * --timeout. */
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

/* Queries an agent for the nodes of both ends of the connection. A positive result means that the
 * agent has reported a problem, and is the command's exit code. *ret_commands then has the commands
 * that the agent suggests. */
int trace_locate(struct session *s, const struct trace_question *q, struct trace_route *ret,
		 const char **ret_commands);
/* Sends the probes. At most `most_watchers` paths are watched. The report names the unwatched
 * paths. */
struct trace_result trace_send(struct session *s, const struct trace_question *q,
			       const struct trace_route *route, size_t most_watchers);

#endif
