/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_AGENT_SOCKET_H
#define OS_AGENT_SOCKET_H
/* The client of the agent's control socket (agent/control/control.h). */

#include <stdio.h>

#include "base/err.h"

/* Sends a request. Returns the response after its first line, which is the exit code; the caller
 * closes it. NULL: `err` says why there is none. */
FILE *agent_socket_ask(const char *run_dir, const char *request, int *ret_code, struct err *err);

#endif
