/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_OPTIONS_OPTS_NAMES_H
#define AGENT_OPTIONS_OPTS_NAMES_H
/* Recognizes names that look like a flag or its variable but are not: typing errors, and variables
 * that Kubernetes sets. */

#include "agent/options/opts.h"

/* Returns the flag that a misspelt name probably means; NULL = no flag is similar. `name` has n
 * bytes, without "--" or "FLANNELD_". */
const struct opts_row *opts_names_meant(const char *name, size_t n);

/* Returns whether this "NAME=value" is one of the variables that Kubernetes sets in each container
 * for each Service. A Service called flanneld-healthz gives
 * FLANNELD_HEALTHZ_PORT=tcp://10.96.0.7:80, which must not set --healthz-port. */
bool opts_names_is_service(const char *variable);

#endif
