/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_K3S_H
#define DIAG_WIRE_K3S_H
/* Reads the k3s setting disable-network-policy, which turns off the kube-router embedded in k3s. */

#include "base/arena.h"
#include "base/err.h"

/* The URL path from which k3s agents get the k3s server's settings. */
#define K3S_CONFIG_PATH "/v1-k3s/config"

enum k3s_policies {
	K3S_POLICIES_UNSET,
	K3S_POLICIES_ENABLED,
	K3S_POLICIES_DISABLED,
};

/* Reads disable-network-policy from a command line. `args` is as in diag/wire/flags.h. */
enum k3s_policies k3s_read_flags(char *const args[]);
/* Reads config.yaml, or a file of config.yaml.d. Returns 0, or -EINVAL if the file is not YAML. */
int k3s_read_file(const char *bytes, size_t n, const char *path, struct arena *a,
		  enum k3s_policies *ret, struct err *err);
/* Reads the whole HTTP/1.0 response for K3S_CONFIG_PATH. Returns K3S_POLICIES_UNSET for an error or
 * an invalid response. */
enum k3s_policies k3s_read_response(const char *response);

#endif
