/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_RESTORE_H
#define AGENT_CNI_RESTORE_H
/* Restores the CNI files that Loden has replaced, from their backups (os/install.h).
 *
 * Each file is restored by one rename, so the file is never missing, and overlayfs gets no
 * whiteout. After a crash, repeating the call finishes the work. */

#include "agent/options/opts.h"

/* Called for each file that has a backup. `problem` is NULL if the file was restored. */
typedef void cni_restore_fn(const char *path, const char *problem);

/* Returns whether there is anything to restore. */
bool cni_restore_is_needed(const struct opts *o);

/* The next three functions return false if a file could not be written. */

/* Restores the plugins. If another program has replaced our plugin in the meantime, the other
 * program's plugin and the backup both stay. */
bool cni_restore_plugins(const char *dir, cni_restore_fn *fn);
/* Restores the conflist, and removes the record of our entries. */
bool cni_restore_conflist(const char *dir, cni_restore_fn *fn);
/* Restores the plugins for a rollback. Also restores the conflist, unless another program has
 * changed the conflist. */
bool cni_restore_all(const struct opts *o, cni_restore_fn *fn);

#endif
