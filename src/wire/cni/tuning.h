/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_TUNING_H
#define WIRE_CNI_TUNING_H
/* The plugin tuning: its configuration, and the file with the old settings of a link.
 *
 * Runtimes may override the configured values. From lowest to highest precedence, the sources are:
 * the configuration, MAC in CNI_ARGS, runtimeConfig.mac, args.cni. */

#include "model/cni.h"
#include "wire/gojson.h"
#include "wire/nl/settings.h"

struct cni_sysctl {
	const char *key, *value; /* as configured, such as "net.ipv4.conf.IFNAME.arp_filter" */
};

struct cni_tuning {
	const char *mac; /* the MAC address as configured, for the CNI result; "" = not set */
	struct cni_sysctl *sysctls;
	size_t n_sysctls;
	struct nl_settings link; /* the settings to apply to the interface */
};

/* Decodes the tuning plugin's configuration. `args` is the value of CNI_ARGS. Returns 0, or -EINVAL
 * and sets `err`. */
int cni_tuning_conf(const json_t *root, const char *args, struct arena *a, struct cni_tuning *ret,
		    struct err *err);
/* Returns -EINVAL if a sysctl key occurs twice. This needs `text`, the n bytes from which `root`
 * was parsed, because jansson keeps only the last of equal keys. */
int cni_tuning_refuse_twice(const json_t *root, const char *text, size_t n, struct err *err);
/* Decodes only dataDir, the directory of the files with old settings. */
int cni_tuning_dir(const json_t *root, const char **ret, struct err *err);

/* Builds the path of a sysctl, such as "/proc/sys/net/ipv4/conf/eth0/arp_filter". Returns -EINVAL
 * if the path is not below /proc/sys/net. */
int cni_tuning_path(const char *key, const char *ifname, struct arena *a, const char **ret,
		    struct err *err);
/* Returns whether two sysctl values have the same words. The kernel separates words with tabs,
 * where people write blanks. */
bool cni_tuning_same(const char *x, const char *y);

/* The JSON key of each interface setting. */
extern const char *const cni_tuning_keys[NL_SETTING__COUNT];
/* Appends a setting's value: "1400", "true" or a MAC address. */
void cni_tuning_show(const struct nl_settings *s, enum nl_setting which, struct text *t);

/* Encodes the file that saves an interface's previous settings. Unlike the reference plugin's file,
 * this file includes the network name. */
const char *cni_tuning_save(const struct nl_settings *s, const char *network, struct arena *a);
/* Decodes a file that cni_tuning_save() has written. *ret_network is "" if the file has no network
 * name. Returns 0 or -EINVAL. */
int cni_tuning_load(const char *text, struct arena *a, struct nl_settings *ret,
		    const char **ret_network);

#endif
