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
#define LIMIT_TOML_DEPTH 32 /* arrays and tables inside of a value */

/* Called for each value, in their order. Each item of an array has the array's path. Numbers, dates
 * and booleans are as in the file. `value` is NULL if it does not fit into TOML_TEXT_SIZE, or has
 * an escape for a letter outside of ASCII. With such a path there is no call. */
typedef void toml_fn(void *arg, const char *path, const char *value);

/* 0, or -EINVAL: `err` names the line. Values before it were passed on. */
int toml_read(const char *text, size_t n, toml_fn *fn, void *arg, struct err *err);

#endif
