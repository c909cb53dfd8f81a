/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_TOML_H
#define DIAG_WIRE_TOML_H
/* Reads TOML, in which container runtimes have their configuration.
 *
 *	[plugins."io.containerd.grpc.v1.cri".cni]
 *	bin_dir = "/opt/cni/bin"
 *
 * gives the path "plugins/io.containerd.grpc.v1.cri/cni/bin_dir" and the value "/opt/cni/bin".
 */

#include "base/err.h"

#define TOML_TEXT_SIZE	 512
#define LIMIT_TOML_DEPTH 32 /* the maximum nesting of arrays and inline tables in a value */

/* Called for each value, in file order. Each item of an array has the array's path. Numbers, dates
 * and booleans are passed as written. `value` is NULL if it does not fit into TOML_TEXT_SIZE, or
 * has an escape for a non-ASCII character. If the path is too long or has such an escape, the
 * callback is skipped. */
typedef void toml_fn(void *arg, const char *path, const char *value);

/* Parses the text, and calls `fn` for each value. Returns 0, or -EINVAL with the line number in
 * `err`. After an error, `fn` has already been called for the preceding values. */
int toml_read(const char *text, size_t n, toml_fn *fn, void *arg, struct err *err);

#endif
