/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_MODULE_H
#define OS_KERNEL_MODULE_H
/* Identifies the running kernel, for messages about missing kernel modules (model/module.h). */

#include "model/module.h"

/* Describes the running kernel. `module_dir` is "/lib/modules". */
struct kernel_build module_kernel(const char *module_dir);
/* These call module_explain() and module_explain_remedy() for the running kernel. */
void module_missing(const char *module, struct text *t);
void module_remedy(const char *module, struct text *t);

#endif
