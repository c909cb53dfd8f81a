/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_RESULT_H
#define WIRE_CNI_RESULT_H
/* Results of ADD, in the three formats of the CNI specification.
 *
 *	0.1.0, 0.2.0	one block for IPv4 and one for IPv6, each with its routes; no interfaces
 *	0.3.0 to 0.4.0	interfaces, ips with "version", routes
 *	1.0.0, 1.1.0	the same without "version", with more optional fields
 *
 * The written text is that of the reference plugins, byte for byte: indented by four blanks per
 * level, no line end after the last line. In 0.x the keys have the order of the specification, and
 * "dns" is always there. In 1.x the keys are sorted, and an empty "dns" is left out.
 */

#include "model/cni.h"
#include "wire/gojson.h"

/* Decodes the CNI result `root` in the format of its cniVersion, or in the format of `assumed` if
 * cniVersion is absent. *ret_version is the version used. Strings point into `root`. Returns 0, or
 * -EINVAL and sets `err`. */
int cni_result_decode(const json_t *root, enum cni_version assumed, struct arena *a,
		      struct cni_result *ret, enum cni_version *ret_version, struct err *err);

/* Encodes a result. Returns -EINVAL if `version` cannot express the result: 0.1.0 and 0.2.0 need an
 * address. */
int cni_result_encode(const struct cni_result *r, enum cni_version version, struct arena *a,
		      const char **ret, struct err *err);

/* ---- parts that results and configurations have in common ---- */

/* These getters leave *ret unchanged if the key is absent or null. cni_result_get_ip() also leaves
 * *ret unchanged for "". In an array of strings, null becomes "". Error messages name `key`. */
int cni_result_get_ip(const json_t *o, const char *key, struct ip *ret, struct err *err);
int cni_result_get_cidr(const json_t *o, const char *key, struct cidr *ret, struct err *err);
int cni_result_get_strings(const json_t *o, const char *key, struct arena *a,
			   struct cni_strings *ret, struct err *err);
/* Decodes the array of routes under "routes". */
int cni_result_get_routes(const json_t *o, struct arena *a, struct cni_route **ret, size_t *ret_n,
			  struct err *err);
/* Decodes the object under "dns". *ret_any is whether any of its fields has a value. */
int cni_result_get_dns(const json_t *o, struct arena *a, struct cni_dns *ret, bool *ret_any,
		       struct err *err);
json_t *cni_result_route_json(const struct cni_route *r);

#endif
