/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_FLANNEL_H
#define WIRE_CNI_FLANNEL_H
/* The plugin flannel: its configuration, subnet.env, and the configuration for its delegate.
 *
 * The plugin flannel creates no interfaces. From its own configuration and the node's subnet.env,
 * it makes the configuration of another plugin, usually bridge with host-local. That configuration
 * is byte for byte the same as the original flannel plugin's. It is saved on disk, where the DEL of
 * either implementation must be able to read it. */

#include "model/cni.h"
#include "wire/gojson.h"

struct cni_flannel {
	const char *subnet_file, *data_dir;
	json_t *delegate, *ipam, *runtime; /* borrowed JSON objects; NULL = absent */
	bool builtin_plugins, has_builtin_key;
	bool big_tcp; /* pods may inherit the node's BIG TCP settings */
};

/* Returns whether the key builtinPlugins applies to a plugin of this type. */
bool cni_flannel_is_builtin(const char *type);

/* Decodes the plugin's own configuration. Returns 0, or -EINVAL and `err`. */
int cni_flannel_conf(const json_t *root, struct cni_flannel *ret, struct err *err);

/* Decodes `n` bytes of subnet.env. The file must have all values that flannel writes, for at least
 * one IP family. `path` is only used in error messages. */
int cni_flannel_env(const char *text, size_t n, const char *path, struct flannel_env *ret,
		    struct err *err);

/* Builds the delegate plugin's configuration. The caller must json_decref() *ret. `version` is the
 * cniVersion of the flannel plugin's configuration; "" = none. `env` may be NULL for a DEL whose
 * saved configuration is lost. The result then lacks the values of subnet.env. Returns 0, or
 * -EINVAL and sets `err`. */
int cni_flannel_delegate(const struct cni_flannel *c, const char *name, const char *version,
			 const struct flannel_env *env, json_t **ret, struct err *err);

#endif
