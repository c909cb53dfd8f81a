/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_PROXY_H
#define WIRE_PROXY_H
/* Determines whether a Go program, such as flannel, would reach a server through a proxy.
 *
 * Loden uses no proxy. If Loden cannot connect, its error message names the variable that
 * configures a proxy. HTTPS_PROXY, HTTP_PROXY and NO_PROXY (also in lower case) are read as in
 * golang.org/x/net/http/httpproxy. */

#include "model/ip.h"

struct proxy_target {
	const char *host;
	struct ip ip; /* unset = the host is a name */
	uint16_t port;
	bool with_tls;
};

/* Returns the name of the variable that sets the proxy; NULL = a Go program would connect
 * directly. */
const char *proxy_variable(char *const environment[], const struct proxy_target *to);

/* Returns the value of a variable; "" = not set. */
const char *proxy_environment(char *const environment[], const char *name);

#endif
