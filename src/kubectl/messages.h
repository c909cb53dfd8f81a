/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_MESSAGES_H
#define KUBECTL_MESSAGES_H
/* The only module that parses human-readable text: kubectl's errors, which have no codes, the
 * refusals of older agents, and the agents' advice.
 *
 * If an older agent rejects a command or flag, the plugin uses a fallback. The columns are the
 * last version without support, the command or flag, and the fallback:
 *
 *	0.4.0	cluster nodes		kubectl lists the Nodes, and reads a filter's Service
 *	0.4.0	cluster records,	a report takes three calls for each node, and shows no
 *		cluster deniers		policies
 *	0.3.0	--tagged		the call is repeated without it, and printed unmerged
 *	0.3.0	cluster resolve		deploy/NAME is refused: `cluster where` would misread it */

#include "kubectl/call.h"

/* Returns why the call has failed, in one line. */
const char *messages_reason(const struct kubectl_call *c, struct arena *a);
/* Returns whether the command has run in the pod, so that the exit code is the command's and not
 * kubectl's. */
bool messages_has_run(const struct kubectl_call *c);
/* Returns what the command in the pod has written to standard error, without kubectl's log. */
const char *messages_warnings(const struct kubectl_call *c, struct arena *a);

bool messages_is_exec_forbidden(const struct kubectl_call *c);
bool messages_is_list_forbidden(const char *errors);
/* Returns whether the line is from client-go's log. */
bool messages_is_log(const char *line);
/* Returns whether kubectl's `errors` show that the API server was down. The same call may then
 * succeed later. */
bool messages_is_outage(const char *errors);
bool messages_is_not_found(const struct kubectl_call *c);
/* Returns whether the call has failed because the cluster lacks the CRD of the requested
 * resource. */
bool messages_lacks_resource(const struct kubectl_call *c);

/* Returns whether an older loden has refused the command, or a subcommand of `loden cluster`. */
bool messages_lacks_command(const char *errors);
/* Returns whether an older loden has refused this flag, such as "--export". */
bool messages_lacks_flag(const char *errors, const char *flag);

/* Parses an error line in which loden rejects its standard input. Returns the text after the
 * input's name, such as ":4: invalid key". Returns NULL for any other line. */
const char *messages_input_error(const char *line);
/* Returns the line without the prefix "loden COMMAND: ". */
const char *messages_without_program(const char *line);

/* Copies the text, and rewrites suggested loden commands as `kubectl loden` commands for `node`, at
 * most one in each line. If `node` is "", the commands query all nodes. */
void messages_adapt_advice(const char *text, const char *node, struct buffer *out);

#endif
