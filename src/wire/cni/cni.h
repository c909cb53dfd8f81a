/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_CNI_H
#define WIRE_CNI_CNI_H
/* The Container Network Interface: input and output that are the same for all plugins.
 *
 * Keys match as in Go (wire/gojson.h). Decoded texts point into the json_t. Error texts and the
 * order of the checks are those of the reference plugins; tests/root/cni/oracle.sh compares
 * them.
 */

#include "model/cni.h"
#include "wire/gojson.h"

/* These two decode the network's name and the version ("0.1.0" if it is absent or empty) in a
 * configuration. The caller checks whether the plugin supports that version. 0, or -EINVAL and
 * `e`. */
int cni_decode_name(const json_t *root, const char **ret, struct cni_error *e);
int cni_decode_version(const json_t *root, const char **ret, struct cni_error *e);

/* Decodes the type of the IPAM plugin; "" = none. */
int cni_decode_ipam_type(const json_t *root, const char **ret, struct err *err);
/* Sets ret->has_prev and ret->prev, the result of earlier plugins, if there is one. The caller has
 * set ret->version; the result's version must have the same format (cni_version_same_family()). */
int cni_decode_prev(const json_t *root, struct arena *a, struct cni_conf *ret, struct err *err);

/* The key with the attachments that exist, in the configuration for GC. */
#define CNI_VALID_ATTACHMENTS "cni.dev/valid-attachments"

struct cni_attachment {
	const char *container_id, *ifname;
};

/* Decodes CNI_VALID_ATTACHMENTS, which all runtimes send. If the key is absent, *ret_known is
 * false, and GC deletes only attachments that have certainly ended. */
int cni_decode_attachments(const json_t *root, struct arena *a, struct cni_attachment **ret,
			   size_t *ret_n, bool *ret_known, struct err *err);

/* A key of CNI_ARGS that a plugin supports. */
struct cni_arg {
	const char *key;   /* case-sensitive */
	const char *value; /* result; unchanged if the key is absent */
};

/* Reads the values of `args` from CNI_ARGS, "K=V;K2=V2", and copies them into `a`. Any other key is
 * an error, except if IgnoreUnknown is true. */
int cni_decode_args(const char *text, struct cni_arg *args, size_t n, struct arena *a,
		    struct err *err);

/* Gets the two objects with the runtime's settings for one pod: args.cni and runtimeConfig. An
 * output is unchanged if its object is absent. */
int cni_decode_asked(const json_t *root, json_t **ret_args, json_t **ret_runtime, struct err *err);

/* The error object that a plugin prints. */
int cni_decode_error(const json_t *root, struct cni_error *ret, struct err *err);
const char *cni_encode_error(const struct cni_error *e, struct arena *a);

/* Returns the output of VERSION, for a plugin that supports all versions from `since` on: one line,
 * with its line end. */
const char *cni_encode_versions(enum cni_version since, struct arena *a);

#endif
