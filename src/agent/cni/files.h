/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_FILES_H
#define AGENT_CNI_FILES_H
/* Installs the CNI plugins in --cni-bin-dir. agent/cni/conflist.h installs the CNI configuration.
 *
 * Each plugin is a complete copy of the program loden-cni, which is in the same directory as loden.
 * Our flannel plugin replaces any other flannel plugin. A distribution's own bridge, host-local and
 * loopback plugins stay, unless --cni-replace is given. Older versions of our plugins are
 * recognised by a mark (os/install.h) and replaced. A foreign file that is replaced gets a backup,
 * for agent/cni/restore.h. */

#include "agent/options/opts.h"
#include "model/health/condition.h"
#include "os/file.h"
#include "os/install.h"
#include "wire/cni/keys.h"
#include "wire/gojson.h"

#define CNI_FILES_CONFLIST   "10-flannel.conflist"
/* A record of what was last installed into the conflist. Runtimes ignore a file of this name. */
#define CNI_FILES_RECORD     "." CNI_FILES_CONFLIST ".loden"
#define CNI_FILES_CONF_MAX   (1 << 20)
#define CNI_FILES_PLUGINS    CNI_KEYS__COUNT
/* The plugin directories that Loden's manifests install into. */
#define CNI_FILES_USUAL_DIR  "/opt/cni/bin"
#define CNI_FILES_DEBIAN_DIR "/usr/lib/cni"

/* What the installer found when it last checked a plugin file. */
struct cni_files_seen {
	struct file_id there, program; /* the installed file and loden-cni, before the check */
	/* The check found nothing to do, so it is not repeated until one of the two files changes.
	 * A plugin that was just installed is not settled, because another program may already have
	 * removed it. */
	bool is_settled;
	bool ours, is_invalid;
};

struct cni_files {
	const struct opts *opts;
	char program[FILE_PATH_SIZE]; /* path of loden-cni */
	/* Called for each file that was installed, and for each foreign plugin that was left alone.
	 * `why` describes what was at `path` before, with a text of install_found_names. */
	void (*fn)(const char *path, const char *why, bool was_put);
	/* The node has pods that use the bridge or the ptp plugin. The caller sets this field. */
	bool pods_run;
	/* The conflist as last read, if it has entries of other programs. Owned by this struct. */
	json_t *extended;
	struct cni_files_seen seen[CNI_FILES_PLUGINS];
};

/* Returns whether to install a plugin, given what was `found` at its path. It has no side
 * effects. */
bool cni_files_is_to_put(enum install_found found, bool always_ours, bool replace);

/* Initialises `f`. Returns false if the path of this program is unknown. */
bool cni_files_init(struct cni_files *f, const struct opts *o, struct err *err);

/* Installs the plugins that are missing or differ, in one pass. Adds a condition to `problems` for
 * each file that cannot be written, and for what will not work. */
void cni_files_put_plugins(struct cni_files *f, struct conditions *problems);
/* Reports the foreign plugins that are not executable programs, according to the last
 * cni_files_put_plugins(). They are not replaced, because another program may still be writing
 * them. */
void cni_files_report_invalid(const struct cni_files *f, struct conditions *problems);
/* Installs the missing plugins, and updates Loden's own. Replaces no foreign file, not even the
 * flannel plugin. Stops at the first plugin that cannot be written. */
int cni_files_add_plugins(const struct cni_files *f, struct err *err);
/* Returns whether the plugin of this type was ours after cni_files_put_plugins(). `files` is a
 * struct cni_files. */
bool cni_files_is_ours(void *files, const char *type);

/* Adds a condition for a failed installation. `what` begins the condition's text. `pods_start` is
 * true if pods can start despite the failure. */
void cni_files_fail(const char *what, const struct err *err, bool pods_start,
		    struct conditions *problems);

#endif
