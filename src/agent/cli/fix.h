/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CLI_FIX_H
#define AGENT_CLI_FIX_H
/* `loden doctor --fix`: runs the remedies of findings (core/doctor/check.h says which ones may be
 * run). They write only files whose names contain "loden", and change others with `loden edit`. */

#include "model/finding.h"

/* Looks at the node again. Earlier findings stay valid. */
typedef void fix_check_fn(void *arg, struct findings *ret);

/* Prints what would be run; with `yes` also runs it. `allowed`: words of --allow, with commas
 * between them. Returns how many remedies have failed, or have not made their finding go. */
int fix_findings(const struct findings *f, const char *allowed, bool yes, fix_check_fn *again,
		 void *arg);
/* Deletes the files of remedies, and prints their names: for `loden uninstall`. */
void fix_remove_files(void);

#endif
