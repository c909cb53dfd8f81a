/* SPDX-License-Identifier: Apache-2.0 */
#include "model/module.h"

#include <string.h>

/* Distributions that have some modules in a separate package. */
static const struct {
	const char *release, *version; /* parts of struct kernel_build's; "" = any */
	const char *tool, *package;    /* the release is added if it ends in "-" */
	bool backport;		       /* of WireGuard, for kernels from before it */
	const char *repository;
} packages[] = {
	{"", "Ubuntu", "apt", "wireguard-dkms", true},
	{"", "Debian", "apt", "wireguard-dkms", true, "buster-backports"},
	/* These fit only the kernels of RHEL 7 and 8, not those of Oracle or of ELRepo itself. */
	{"3.10.0-", "", "yum", "kmod-wireguard", true, "ELRepo"},
	{"4.18.0-", "", "dnf", "kmod-wireguard", true, "ELRepo"},
	{"-raspi", "Ubuntu", "apt", "linux-modules-extra-raspi"},
	{"", "Ubuntu", "apt", "linux-modules-extra-"},
	{".fc", "", "dnf", "kernel-modules-"},
	{".el", "", "dnf", "kernel-modules-"},
};

/* WireGuard came with Linux 5.6. */
static bool needs_backport(const struct kernel_build *k, const char *module)
{
	const char *at = k->release;
	uint32_t major = 0, minor = 0;

	text_take_number(&at, UINT32_MAX, &major);
	at += *at == '.';
	text_take_number(&at, UINT32_MAX, &minor);
	return strcmp(module, "wireguard") == 0 && (major < 5 || (major == 5 && minor < 6));
}

bool module_package(const struct kernel_build *k, const char *module, struct module_package *ret)
{
	for (size_t i = 0; i < ARRAY_SIZE(packages); i++) {
		const char *package = packages[i].package;

		if (!strstr(k->release, packages[i].release) ||
		    !strstr(k->version, packages[i].version) ||
		    packages[i].backport != needs_backport(k, module))
			continue;
		*ret = (struct module_package){packages[i].tool, packages[i].repository};
		text_add(&TEXT(ret->name), "%s%s", package,
			 package[strlen(package) - 1] == '-' ? k->release : "");
		return true;
	}
	return false;
}

void module_explain(const struct kernel_build *k, const char *module, struct text *t)
{
	text_add(t, "this kernel has no module %s; ", module);
	module_explain_remedy(k, module, t);
}

void module_explain_remedy(const struct kernel_build *k, const char *module, struct text *t)
{
	struct module_package p;

	if (k->upgraded) {
		text_add(t, "its modules were removed by an upgrade. Run: reboot");
		return;
	}
	if (k->locked) {
		text_add(t,
			 "loading modules is turned off (sysctl kernel.modules_disabled). Run: "
			 "echo %s >>/etc/modules-load.d/loden.conf; reboot",
			 module);
		return;
	}
	if (module_package(k, module, &p)) {
		text_add(t, "run: %s install %s", p.tool, p.name);
		if (p.repository)
			text_add(t, " (from %s)", p.repository);
	} else if (needs_backport(k, module)) {
		text_add(t, "it came with Linux 5.6. Install a newer kernel");
	} else {
		text_add(t, "run: modprobe %s, which says why", module);
	}
}
