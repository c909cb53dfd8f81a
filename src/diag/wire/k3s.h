/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_K3S_H
#define DIAG_WIRE_K3S_H
/* Reads k3s' setting disable-network-policy, which turns its embedded kube-router off. */

#include "base/arena.h"
#include "base/err.h"

#define K3S_CONFIG_PATH "/v1-k3s/config" /* from which each agent gets the server's settings */

enum k3s_policies {
	K3S_POLICIES_UNSET,
	K3S_POLICIES_ENABLED,
	K3S_POLICIES_DISABLED,
};

/* Reads the setting from a command line. `args` is as in diag/wire/flags.h. */
enum k3s_policies k3s_read_flags(char *const args[]);
/* Reads config.yaml, or a file of config.yaml.d. Returns 0, or -EINVAL if it is not YAML. */
int k3s_read_file(const char *bytes, size_t n, const char *path, struct arena *a,
		  enum k3s_policies *ret, struct err *err);
/* Reads the whole HTTP/1.0 response for K3S_CONFIG_PATH. An error counts as unset. */
enum k3s_policies k3s_read_response(const char *response);

#endif
