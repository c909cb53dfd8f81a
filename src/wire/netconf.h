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

#define LIMIT_NETCONF_BYTES 65536 /* real ones have a few hundred; etcd allows 1.5 MiB */

/* Decodes n bytes. Missing keys have flannel's defaults, and netconf_derive() checks the result.
 * Adds at most one line for each key to `complaints`, "<key>: <what is wrong>: <value>\n" with the
 * value escaped, and returns how many. 0 = `ret` is set. */
int netconf_decode(const char *json, size_t n, struct netconf *ret, struct text *complaints);
/* Like netconf_decode(), for clusters where Kubernetes assigns the subnets. The keys about subnets
 * have no effect, but their values must have the right type. */
int netconf_decode_given(const char *json, size_t n, struct netconf *ret, struct text *complaints);

/* Writes a configuration that was decoded, with all derived values, as JSON. Decoding this JSON
 * gives the same configuration, except that it always names the backend. It contains secrets. */
#define NETCONF_JSON_SIZE (1000 + 6 * BACKEND_CONF_BYTES) /* an escape has six bytes */
void netconf_encode(const struct netconf *c, struct text *ret);

/* Returns the top-level keys. The keys of Backend are in the backend's row (backend/backend.h). */
const struct netconf_key *netconf_keys(size_t *ret_n);
/* Describes the valid values of this type for messages, such as "true or false". */
const char *netconf_type_wants(enum netconf_type type);

#endif
