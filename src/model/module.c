/* SPDX-License-Identifier: Apache-2.0 */
#include "model/module.h"

#include <string.h>

/* Distributions that have some modules in a separate package. The first matching row is used. */
static const struct {
	/* Substrings of the kernel's release and version; "" = any. */
	const char *release, *version;
	const char *tool, *package; /* a package that ends in "-" gets the release appended */
	bool backport;		    /* the package backports WireGuard to kernels before 5.6 */
	const char *repository;
	const char *modules[7]; /* name prefixes of the package's modules; empty = all modules */
} packages[] = {
	{"", "Ubuntu", "apt", "wireguard-dkms", true},
	{"", "Debian", "apt", "wireguard-dkms", true, "buster-backports"},
	/* RHEL 7 and 8. */
	{"3.10.0-", "", "yum", "kmod-wireguard", true, "ELRepo"},
	{"4.18.0-", "", "dnf", "kmod-wireguard", true, "ELRepo"},
	{"-raspi", "Ubuntu", "apt", "linux-modules-extra-raspi"},
	{"", "Ubuntu", "apt", "linux-modules-extra-"},
	/* RHEL 10; see redhat/rhel_files/def_variants.yaml.rhel in its kernel source. */
	{".el10", "", "dnf", "kernel-modules-extra-",
	 .modules = {"br_netfilter", "nft_compat", "xt_", "ip_set", "ip_tables", "ip6_tables"}},
	{".el10", "", "dnf", "kernel-modules-core-"},
	{".fc", "", "dnf", "kernel-modules-"},
	{".el", "", "dnf", "kernel-modules-"},
};

/* Returns whether the module is wireguard, and the kernel is older than 5.6, the first version with
 * WireGuard. */
static bool needs_backport(const struct kernel_build *k, const char *module)
{
	const char *at = k->release;
	uint32_t major = 0, minor = 0;

	text_take_number(&at, UINT32_MAX, &major);
	at += *at == '.';
	text_take_number(&at, UINT32_MAX, &minor);
	return strcmp(module, "wireguard") == 0 && (major < 5 || (major == 5 && minor < 6));
}

/* Returns whether the kernel is Oracle's or ELRepo's for RHEL. These have their own packages and
 * patches. */
static bool is_third_party(const struct kernel_build *k)
{
	return strstr(k->release, "uek.") || strstr(k->release, ".elrepo.");
}

static bool is_listed(const char *const beginnings[], const char *module)
{
	for (size_t i = 0; beginnings[i]; i++) {
		if (text_begins(module, beginnings[i]))
			return true;
	}
	return !beginnings[0];
}

/* Red Hat's kernels refuse WireGuard in FIPS mode, by a patch to wg_mod_init() in
 * drivers/net/wireguard/main.c. */
bool module_fips_forbids(const struct kernel_build *k, const char *module)
{
	return k->fips && strstr(k->release, ".el") && !is_third_party(k) &&
	       strcmp(module, "wireguard") == 0;
}

/* Writes the package's name. For the variant "RELEASE+64k" of an RPM kernel, "kernel-modules-"
 * becomes "kernel-64k-modules-RELEASE". */
static void add_package(const char *package, const char *release, struct text *t)
{
	const char *variant = strchr(release, '+');

	if (!text_ends(package, "-"))
		text_add(t, "%s", package);
	else if (variant && text_begins(package, "kernel-"))
		text_add(t, "kernel-%s%s%.*s", variant + 1, package + strlen("kernel"),
			 (int)(variant - release), release);
	else
		text_add(t, "%s%s", package, release);
}

bool module_package(const struct kernel_build *k, const char *module, struct module_package *ret)
{
	for (size_t i = 0; i < ARRAY_SIZE(packages) && !is_third_party(k); i++) {
		if (!strstr(k->release, packages[i].release) ||
		    !strstr(k->version, packages[i].version) ||
		    packages[i].backport != needs_backport(k, module) ||
		    !is_listed(packages[i].modules, module))
			continue;
		*ret = (struct module_package){packages[i].tool, packages[i].repository};
		add_package(packages[i].package, k->release, &TEXT(ret->name));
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

	if (text_ends(k->release, "-talos")) {
		text_add(t, "add %s to machine.kernel.modules in the machine configuration",
			 module);
		return;
	}
	if (module_fips_forbids(k, module)) {
		text_add(t, "it does not load in FIPS mode. Use another backend");
		return;
	}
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
