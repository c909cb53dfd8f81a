/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_FIX_H
#define DIAG_CMD_FIX_H
/* `loden doctor --fix`: runs the fixes of findings. diag/core/doctor/check.h defines which fixes
 * may run. They write only files whose names contain "loden", and change other files with `loden
 * edit`. */

#include "base/text.h"
#include "model/health/finding.h"

/* Runs doctor's checks again. The memory of earlier findings stays valid. */
typedef void fix_check_fn(void *arg, struct findings *ret);

/* Returns whether the finding has a fix that this module may run, possibly only with --allow. */
bool fix_is_possible(const struct finding *f);
/* Prints the fixes that would run. `allowed` is the comma-separated value of --allow. `ret_flags`
 * gets the command-line flags that would run all fixes. It stays empty if there is no fix. */
void fix_preview(const struct findings *all, const char *allowed, struct text *ret_flags);
/* Runs the allowed fixes. Returns false if a finding with an automatic fix remains, or if the node
 * has a fault and no finding has an automatic fix. `ret_flags` gets the command-line flags that
 * would allow the skipped fixes. */
bool fix_run(const struct findings *all, const char *allowed, fix_check_fn *again, void *arg,
	     struct text *ret_flags);
/* Deletes the files that fixes have written, and prints their names, for `loden uninstall`. */
void fix_remove_files(void);

#endif
