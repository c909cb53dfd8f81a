/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/options/opts_names.h"

#include <string.h>

const struct opts_row *opts_names_meant(const char *name, size_t n)
{
	const struct opts_row *best = NULL;
	size_t least = SIZE_MAX;

	for (size_t i = 0; i < opts_table_n; i++) {
		size_t d = text_distance(name, n, opts_table[i].name);

		if (d < least) {
			least = d;
			best = &opts_table[i];
		}
	}
	return best;
}

static bool ends_with(const char *s, size_t n, const char *end)
{
	const size_t m = strlen(end);

	return n >= m && !memcmp(s + n - m, end, m);
}

/* For a Service X, Kubernetes (pkg/kubelet/envvars) sets X_SERVICE_HOST, X_SERVICE_PORT,
 * X_SERVICE_PORT_<name>, X_PORT=tcp://…, X_PORT_80_TCP=tcp://…, and
 * X_PORT_80_TCP_PROTO, _PORT and _ADDR. */
bool opts_names_is_service(const char *variable)
{
	const size_t n = strcspn(variable, "=");
	const char *port = strstr(variable, "_PORT_"),
		   *service = strstr(variable, "_SERVICE_PORT_");

	if (ends_with(variable, n, "_SERVICE_HOST") || ends_with(variable, n, "_SERVICE_PORT") ||
	    (service && service < variable + n))
		return true;
	if (ends_with(variable, n, "_PORT") && strstr(variable + n, "://"))
		return true;
	return port && port < variable + n && port[6] >= '0' && port[6] <= '9';
}
