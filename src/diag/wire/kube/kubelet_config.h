/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_KUBE_KUBELET_CONFIG_H
#define DIAG_WIRE_KUBE_KUBELET_CONFIG_H
/* Reads the kubelet settings that matter to the network, in kubelet's own order: the defaults, the
 * file of --config, the files in --config-dir, and finally the flags. */

#include "base/arena.h"
#include "base/err.h"

enum kubelet_config_key {
	KUBELET_CONFIG_FAIL_SWAP_ON, /* the value is "true" or "false" */
	KUBELET_CONFIG_RESOLV_CONF,
	KUBELET_CONFIG_HEALTHZ_ADDRESS,
	KUBELET_CONFIG_HEALTHZ_PORT,
	KUBELET_CONFIG_DNS, /* the first address of clusterDNS */
	KUBELET_CONFIG_DOMAIN,
	KUBELET_CONFIG_RUNTIME,
	KUBELET_CONFIG__COUNT,
};

struct kubelet_config_value {
	const char *text; /* the setting's value; NULL = unknown, because a file cannot be read */
	bool by_flag;
	/* The file that sets the value, or the first file if none sets it. NULL if there is no
	 * file, or if a flag sets the value. */
	const char *file;
};

struct kubelet_config {
	struct kubelet_config_value of[KUBELET_CONFIG__COUNT];
};

void kubelet_config_init(struct kubelet_config *ret);
/* Applies one configuration file. `text` ends with NUL, and `path` is borrowed. Returns 0, or
 * -EINVAL if kubelet would reject the file. */
int kubelet_config_file(struct kubelet_config *c, const char *text, const char *path,
			struct arena *a, struct err *err);
/* Marks all settings as unknown. Call it if a file cannot be read. */
void kubelet_config_forget(struct kubelet_config *c);
/* Applies kubelet's flags. `args` is as in diag/wire/flags.h, and is borrowed. */
void kubelet_config_flags(struct kubelet_config *c, char *const args[], struct arena *a);

#endif
