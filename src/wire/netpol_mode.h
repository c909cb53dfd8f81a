/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_NETPOL_MODE_H
#define WIRE_NETPOL_MODE_H
/* Parses the ConfigMap keys about NetworkPolicies, and about acceleration. The functions
 * return 0 or -EINVAL. After an error, the result is unchanged. */

#include "base/err.h"
#include "model/fast/fast.h"
#include "model/netpol/netpol.h"

#define NETPOL_MODE_KEY		"network-policy"
#define NETPOL_CLUSTER_MODE_KEY "cluster-network-policy"
#define NETPOL_ROUTERS_KEY	"network-policy-routers"
#define ACCELERATION_KEY	"acceleration"
#define SHORTCUT_KEY		"shortcut"
#define LIMIT_NETPOL_MODE_BYTES 4096

/* These three functions parse a mode or an on/off switch. They also accept "true" and "false",
 * because YAML converts an unquoted on or off to a boolean. An empty text leaves *ret unchanged. */
int netpol_mode_decode(const char *text, size_t n, enum netpol_mode *ret, struct err *err);
int netpol_mode_cluster(const char *text, size_t n, enum netpol_mode *ret, struct err *err);
int netpol_mode_switch(const char *key, const char *text, size_t n, bool *ret, struct err *err);
/* Parses "off", "shortcut" or "flow-cache". An empty text changes nothing. */
int netpol_mode_acceleration(const char *text, size_t n, enum fast_level *ret, struct err *err);
/* Parses namespaces that are separated by blanks or commas, and writes a line for each. */
int netpol_mode_routers(const char *text, size_t n, struct text *ret, struct err *err);

#endif
