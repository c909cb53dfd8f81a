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
	const char *bins[CNI_RUNTIME_DIRS]; /* in the order of search */
	size_t n_bins;
	const char *conf_in, *bins_in; /* the files that set them; NULL = no file does */
};

struct cni_runtime {
	struct arena *a; /* for its texts */
	struct cni_runtime_dirs dirs;
	/* The directories are not certain: versions of the runtime read these files differently. */
	bool unsure;
	bool needs_default; /* containerd: the result depends on its build or version */
	const char *socket; /* NULL = no file sets it */
	/* containerd: the file that disables its plugin "cri", which serves kubelet; or NULL. */
	const char *cri_off_in;
	bool has_internal_loopback; /* containerd: it does not run the plugin loopback */
	/* CRI-O: the name of the network that it uses, regardless of the order of files; "" = the
	 * first network. */
	const char *network;
	/* containerd: what the last file imports. The names may have wildcards. */
	const char *imports[CNI_RUNTIME_IMPORTS];
	size_t n_imports;

	/* What the decoder remembers for the next file. */
	unsigned version, newest;
	bool has_bin_dirs;     /* a file sets bin_dirs, which containerd has since 2.1 */
	bool has_loopback_key; /* older versions ignore use_internal_loopback */
	bool lost;	       /* a value could not be kept */
	struct cni_runtime_dirs whole[2], old_keys, new_keys;
	const char *last_bin; /* CRI-O's deprecated key plugin_dir; NULL = none */
};

#define CNI_RUNTIME_USUAL \
	((struct cni_runtime_dirs){.conf = "/etc/cni/net.d", .bins = {"/opt/cni/bin"}, .n_bins = 1})
#define CNI_RUNTIME(arena) \
	((struct cni_runtime){.a = (arena), .dirs = CNI_RUNTIME_USUAL, .network = ""})

/* Decodes one configuration file into `r`, which borrows `path`. Returns 0, or -EINVAL if the file
 * is not TOML. Then `err` has the line number, and `r` is unchanged. */
int cni_runtime_containerd(const char *text, size_t n, const char *path, struct cni_runtime *r,
			   struct err *err);
/* Decodes the output of `containerd config default`, after all files. 0, or -EINVAL. */
int cni_runtime_containerd_default(const char *text, size_t n, struct cni_runtime *r,
				   struct err *err);
int cni_runtime_crio(const char *text, size_t n, const char *path, struct cni_runtime *r,
		     struct err *err);
/* Appends CRI-O's plugin_dir to the directories. Call it after all files and flags. */
void cni_runtime_crio_finish(struct cni_runtime *r);

#endif
