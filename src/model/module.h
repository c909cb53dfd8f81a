/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_MODULE_H
#define MODEL_MODULE_H
/* Explains how to get a module that the running kernel does not have. */

#include "base/text.h"

/* The running kernel, as uname(2) and the host's files describe it. */
struct kernel_build {
	char release[65]; /* "6.8.0-1013-raspi" */
	char version[65]; /* "#15-Ubuntu SMP …", with the name of the distribution */
	bool upgraded;	  /* /lib/modules has only modules of other kernels */
	bool locked;	  /* kernel.modules_disabled: no module can be loaded until a reboot */
	bool fips;	  /* the kernel runs in FIPS mode */
};

/* Writes the fix, such as "run: apt install linux-modules-extra-raspi". */
void module_explain_remedy(const struct kernel_build *k, const char *module, struct text *t);
/* Writes the problem and the fix: "this kernel has no module vxlan; run: apt install …". */
void module_explain(const struct kernel_build *k, const char *module, struct text *t);

/* The package that has modules which the distribution leaves out. */
struct module_package {
	const char *tool;	/* "apt" */
	const char *repository; /* a repository to add first, such as "ELRepo"; or NULL */
	char name[96];		/* "linux-modules-extra-raspi" */
};

/* Returns whether FIPS mode keeps this module from loading. Then no package helps. */
bool module_fips_forbids(const struct kernel_build *k, const char *module);
/* Finds the package that has the module. Returns false if none is known. */
bool module_package(const struct kernel_build *k, const char *module, struct module_package *ret);

#endif
