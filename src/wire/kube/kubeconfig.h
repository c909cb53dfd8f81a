/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_KUBE_KUBECONFIG_H
#define WIRE_KUBE_KUBECONFIG_H
/* A kubeconfig: the address of the API server, how to verify it, and our credentials.
 *
 * The file is YAML or JSON (wire/yaml_tree.h), read as in client-go (tools/clientcmd): only the
 * context that current-context names is used, unknown keys are ignored, paths are relative to the
 * file's directory, and embedded data overrides a reference to a file.
 *
 * Loden accepts more files than client-go: a number in place of a string, embedded data together
 * with a file reference, and merge keys (<<) at any place. A mapping's own keys always override
 * merged ones. */

#include "base/arena.h"
#include "base/err.h"

#define LIMIT_KUBECONFIG_BYTES (1 << 20) /* real kubeconfigs have 5 to 50 kB */

/* A certificate or key that is embedded in the kubeconfig. `bytes` is NULL if there is none. */
struct kubeconfig_data {
	const uint8_t *bytes;
	size_t n;
};

struct kubeconfig_env {
	const char *name, *value;
};

enum kubeconfig_version {
	KUBECONFIG_EXEC_V1,
	KUBECONFIG_EXEC_V1BETA1,
	KUBECONFIG_EXEC__COUNT,
};

/* Values of apiVersion: "client.authentication.k8s.io/v1" … */
extern const char *const kubeconfig_version_names[KUBECONFIG_EXEC__COUNT];

/* A credential plugin: a program that prints credentials. */
struct kubeconfig_exec {
	enum kubeconfig_version version;
	const char *command;	 /* "" = no plugin. A name without a slash is searched in PATH */
	const char *const *args; /* the arguments, not including the command name */
	size_t n_args;
	const struct kubeconfig_env *env;
	size_t n_env;
	const char *install_hint;
	const char *interactive_mode; /* "Never", "IfAvailable", "Always" or "" */
	bool with_cluster; /* provideClusterInfo: the plugin's input describes the cluster */
	const char *cluster_config; /* JSON from the cluster's entry, for the plugin; "" = none */
};

/* An absent text is "". Paths are absolute if the kubeconfig's own path is absolute. */
struct kubeconfig {
	const char *context, *cluster, *user; /* the names of the entries in use */

	const char *server;
	const char *ca_file;
	struct kubeconfig_data ca_data;
	bool insecure; /* do not verify the server's certificate */
	const char *tls_server_name;
	const char *proxy_url;

	const char *cert_file, *key_file;
	struct kubeconfig_data cert_data, key_data; /* PEM */
	const char *token, *token_file;
	const char *username, *password;
	struct kubeconfig_exec exec;
	const char *unsupported; /* an unsupported key in the user entry; "" = none */
};

/* Decodes a kubeconfig. Copies all strings into `a`, also in case of an error. `path` is the file's
 * name, for messages and for relative paths. Takes O(n) time, and returns 0 or -EINVAL. The message
 * in `err` shows no secret. It begins with "PATH:LINE:COLUMN: " if the problem has a position in
 * the file. */
int kubeconfig_decode(const char *bytes, size_t n, const char *path, struct arena *a,
		      struct kubeconfig *ret, struct err *err);

#endif
