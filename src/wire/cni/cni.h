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

/* These two functions decode the network name and the cniVersion of a configuration. An absent or
 * empty version is "0.1.0". The caller checks whether the plugin supports the version. Both return
 * 0, or -EINVAL and set `e`. */
int cni_decode_name(const json_t *root, const char **ret, struct cni_error *e);
int cni_decode_version(const json_t *root, const char **ret, struct cni_error *e);

/* Decodes the type of the IPAM plugin; "" = none. */
int cni_decode_ipam_type(const json_t *root, const char **ret, struct err *err);
/* Decodes prevResult, the result of earlier plugins, into ret->has_prev and ret->prev. The caller
 * must set ret->version first. The version of prevResult must have the same result format as
 * ret->version (cni_version_same_family()). */
int cni_decode_prev(const json_t *root, struct arena *a, struct cni_conf *ret, struct err *err);

/* The configuration key in which the runtime lists the valid attachments for the GC command. */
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
	const char *value; /* set by cni_decode_args(); unchanged if the key is absent */
};

/* Parses `text`, the value of CNI_ARGS ("K=V;K2=V2"), and sets the value of each key in `args`. The
 * values are copied into `a`. A key that is not in `args` is an error, unless IgnoreUnknown is
 * true. */
int cni_decode_args(const char *text, struct cni_arg *args, size_t n, struct arena *a,
		    struct err *err);

/* Gets the two objects with the runtime's settings for one pod: args.cni and runtimeConfig. An
 * output is unchanged if its object is absent. */
int cni_decode_asked(const json_t *root, json_t **ret_args, json_t **ret_runtime, struct err *err);

/* These two functions decode and encode the JSON error object that a plugin prints. */
int cni_decode_error(const json_t *root, struct cni_error *ret, struct err *err);
const char *cni_encode_error(const struct cni_error *e, struct arena *a);

/* Returns the output of the VERSION command for a plugin that supports `since` and all later CNI
 * versions. The output is one line, with its line feed. */
const char *cni_encode_versions(enum cni_version since, struct arena *a);

#endif
