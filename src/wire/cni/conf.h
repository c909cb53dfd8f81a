/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_CONF_H
#define WIRE_CNI_CONF_H
/* Configurations of the plugins bridge and host-local: keys, defaults and error texts of the
 * reference plugins.
 *
 * Results point into `root`. All functions return 0, or -EINVAL and `err`.
 */

#include "model/cni.h"
#include "wire/gojson.h"

/* ---- bridge ---- */

/* Decodes the configuration of the bridge plugin. `args` is the value of CNI_ARGS. */
int cni_conf_bridge(const json_t *root, const char *args, struct arena *a, struct bridge_conf *ret,
		    struct err *err);
/* Returns the name of the bridge, or the default if it is absent or invalid. */
const char *cni_conf_bridge_name(const json_t *root);
/* Returns the value of macspoofchk, for DEL. An invalid value counts as false. */
bool cni_conf_mac_check(const json_t *root);

/* ---- keys that several plugins have ---- */

/* Returns the value of ipMasq, for DEL. An invalid value counts as false. */
bool cni_conf_masq(const json_t *root);
/* Checks ipMasqBackend, which matters only with ipMasq. Loden uses nftables for either backend. */
int cni_conf_masq_backend(const json_t *root, struct err *err);
/* Decodes mtu; 0 = the kernel's default. */
int cni_conf_mtu(const json_t *root, uint32_t *ret, struct err *err);

/* ---- host-local ---- */

/* Decodes the configuration of host-local. ipam_check() (core/cni/ipam.h) must then check the
 * address ranges. */
int cni_conf_ipam(const json_t *root, const char *args, struct arena *a, struct ipam_conf *ret,
		  struct err *err);
/* Decodes only the data directory of host-local, for CNI commands that need no address ranges. */
int cni_conf_ipam_dir(const json_t *root, const char **ret, struct err *err);

/* Parses `n` bytes of a resolv.conf file. The strings in `ret` are allocated from `a`. */
void cni_conf_resolv(const char *text, size_t n, struct arena *a, struct cni_dns *ret);

#endif
