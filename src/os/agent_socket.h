/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_AGENT_SOCKET_H
#define OS_AGENT_SOCKET_H
/* The client of the agent's control socket (agent/control/control.h). */

#include <stdio.h>

#include "base/err.h"

/* Sends a request to the agent. The first line of the response is an exit code, which is stored in
 * *ret_code. Returns a stream with the rest of the response, which the caller closes. On failure it
 * returns NULL, and sets `err`. */
FILE *agent_socket_ask(const char *run_dir, const char *request, int *ret_code, struct err *err);
/* Closes the stream of a response that was read to its end. `answer` may be NULL. Returns -EPIPE if
 * the response was truncated. */
int agent_socket_close(FILE *answer, struct err *err);

/* Sends a request as ask_socket() does. The stream *ret delivers the whole response. If the
 * response is truncated, the stream ends with a read error. Returns 0, or -errno if the request
 * cannot be sent. */
int agent_socket_open(const char *path, const char *request, unsigned patience_s, FILE **ret);

#endif
