/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NETCONF_H
#define WIRE_NETCONF_H
/* Reads and writes the configuration of the cluster's network: net-conf.json, or <prefix>/config in
 * etcd (docs/design/flannel.md).
 *
 * JSON is read as Go reads it (wire/gojson.h). flannel stops at the first error; here all errors
 * are reported at once, because an operator edits this configuration for a whole cluster.
 */

#include "base/text.h"
#include "model/netconf.h"

/* A real configuration has a few hundred bytes. etcd would allow 1.5 MiB. */
#define LIMIT_NETCONF_BYTES 65536

/* Decodes `n` bytes of configuration. Missing keys get flannel's defaults, and netconf_derive()
 * checks the result. For each invalid key, appends at most one line to `complaints`: "<key>: <what
 * is wrong>: <escaped value>\n". Returns the number of these lines. `ret` is set if that number is
 * 0. */
int netconf_decode(const char *json, size_t n, struct netconf *ret, struct text *complaints);
/* Like netconf_decode(), for clusters where Kubernetes assigns the subnets. The keys about subnets
 * have no effect, but their values must have the right type. */
int netconf_decode_given(const char *json, size_t n, struct netconf *ret, struct text *complaints);

/* Writes a configuration that was decoded, with all derived values, as JSON. Decoding this JSON
 * gives the same configuration, except that the backend is always named. The JSON contains
 * secrets. */
#define NETCONF_JSON_SIZE (1000 + 6 * BACKEND_CONF_BYTES) /* a JSON escape takes six bytes */
void netconf_encode(const struct netconf *c, struct text *ret);

/* Returns the top-level keys. The keys of Backend are in the backend's row (backend/backend.h). */
const struct netconf_key *netconf_keys(size_t *ret_n);
/* Describes the valid values of this type for messages, such as "true or false". */
const char *netconf_type_wants(enum netconf_type type);

#endif
