/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_OPTS_NAMES_H
#define AGENT_OPTIONS_OPTS_NAMES_H
/* Names that look like a flag or its variable but are not: typing errors, and variables of
 * Kubernetes. */

#include "agent/options/opts.h"

/* The flag that is probably meant by a misspelt name of n bytes, which stood behind "--" or
 * "FLANNELD_". NULL = no flag is similar. */
const struct opts_row *opts_names_meant(const char *name, size_t n);

/* Is this "NAME=value" one of the variables that Kubernetes sets in each container for each
 * Service? A Service called flanneld-healthz gives FLANNELD_HEALTHZ_PORT=tcp://10.96.0.7:80, which
 * must not set --healthz-port. */
bool opts_names_is_service(const char *variable);

#endif
