/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_CNI_RUNTIME_H
#define DIAG_WIRE_CNI_RUNTIME_H
/* Decodes the CNI settings in a container runtime's configuration: where containerd and CRI-O look
 * for configurations and plugins.
 *
 * Begin with CNI_RUNTIME, and decode the main file, then its imports or drop-in files, in the
 * runtime's order. Builds of containerd differ in their default directory for plugins. So if
 * `needs_default` is set at the end, run `containerd config default`, and decode its output.
 */

#include "base/arena.h"
#include "base/err.h"

#define CNI_RUNTIME_DIRS    16
#define CNI_RUNTIME_IMPORTS 32

struct cni_runtime_dirs {
	const char *conf;
	const char *bins[CNI_RUNTIME_DIRS]; /* the plugin directories, in search order */
	size_t n_bins;
	/* The files that set `conf` and `bins`; NULL = no file sets the value. */
	const char *conf_in, *bins_in;
};

struct cni_runtime {
	struct arena *a; /* the arena for the strings in this struct */
	struct cni_runtime_dirs dirs;
	/* True if `dirs` is uncertain, because versions of the runtime would read the configuration
	 * differently. */
	bool unsure;
	bool needs_default; /* the result depends on containerd's build or version */
	const char *socket; /* the runtime's socket; NULL = no file sets one */
	/* The file that disables containerd's plugin "cri", which serves kubelet; NULL = none. */
	const char *cri_off_in;
	bool has_internal_loopback; /* containerd does not run the CNI plugin "loopback" */
	/* The name of the network that CRI-O uses, regardless of the order of files; "" = CRI-O
	 * uses the first network. */
	const char *network;
	/* The imports of the containerd file that was decoded last. The paths may contain
	 * wildcards. */
	const char *imports[CNI_RUNTIME_IMPORTS];
	size_t n_imports;

	/* containerd's format version: the last one that a file has set, and the highest one. */
	unsigned version, newest;
	bool has_bin_dirs; /* a file sets bin_dirs, which containerd has since 2.1 */
	/* A file sets use_internal_loopback, which older versions of containerd ignore. */
	bool has_loopback_key;
	bool lost; /* a setting was invalid, unsupported or too large, so `dirs` is uncertain */
	struct cni_runtime_dirs whole[2], old_keys, new_keys;
	const char *last_bin; /* the value of CRI-O's deprecated key plugin_dir; NULL = not set */
};

#define CNI_RUNTIME_USUAL \
	((struct cni_runtime_dirs){.conf = "/etc/cni/net.d", .bins = {"/opt/cni/bin"}, .n_bins = 1})
#define CNI_RUNTIME(arena) \
	((struct cni_runtime){.a = (arena), .dirs = CNI_RUNTIME_USUAL, .network = ""})

/* Decodes one configuration file into `r`, which borrows `path`. Returns 0, or -EINVAL if the file
 * is not TOML. After an error, `err` has the line number, and `r` is unchanged. */
int cni_runtime_containerd(const char *text, size_t n, const char *path, struct cni_runtime *r,
			   struct err *err);
/* Decodes the output of `containerd config default`. Call this after decoding all files. Returns 0
 * or -EINVAL. */
int cni_runtime_containerd_default(const char *text, size_t n, struct cni_runtime *r,
				   struct err *err);
int cni_runtime_crio(const char *text, size_t n, const char *path, struct cni_runtime *r,
		     struct err *err);
/* Appends CRI-O's plugin_dir to the plugin directories. Call this after all files and flags. */
void cni_runtime_crio_finish(struct cni_runtime *r);

#endif
