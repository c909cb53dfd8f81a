/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the kernel's settings and modules. */
#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"
#include "model/module.h"

/* ---- forwarding ---- */

static bool forwarding_is_off(struct ask *a)
{
	return ask_is(a, "/proc/sys/net/ipv4/ip_forward", "0");
}

/* Returns whether forwarding is off. It returns false while the agent waits for its subnet, because
 * the agent turns forwarding on afterwards. */
static bool forwarding_is_missing(struct ask *a)
{
	char subnet[FACT_VALUE_SIZE];
	struct fact f;
	const bool is_unready = facts_find(a->facts, "agent/problem", &f) &&
				strcmp(f.value, "none") != 0 && f.value[0] != '?';

	return forwarding_is_off(a) && (!is_unready || ask_network(a, "subnet", subnet));
}

/* Returns whether a file turns forwarding off: "0 by line 3 of /etc/sysctl.d/60-x.conf". */
static bool file_turns_it_off(struct ask *a)
{
	char line[FACT_VALUE_SIZE];
	struct fact f;

	if (!ask_fact(a, "sysctl.d/net.ipv4.ip_forward", &f) || !text_begins(f.value, "0 ") ||
	    !fact_has(&f, "of"))
		return false;
	ask_prove(a, &f);
	ask_fill(a, "line", fact_after(&f, "line", line));
	if (forwarding_is_off(a))
		ask_fill(a, "forwarding", "off");
	ask_fill(a, "file", fact_rest(&f, "of"));
	return true;
}

static bool file_is_not_read(struct ask *a)
{
	struct fact read, unread;

	if (!forwarding_is_off(a) || !ask_fact(a, "sysctl.d/net.ipv4.ip_forward", &read) ||
	    !ask_fact(a, "sysctl.conf-unread/net.ipv4.ip_forward", &unread))
		return false;
	ask_prove(a, &unread);
	return strcmp(read.value, "none") == 0 && text_begins(unread.value, "1 ");
}

/* Returns whether IPv4 forwarding is off on the uplink. The kernel uses the setting of the
 * interface on which a packet arrives. */
static bool uplink_does_not_forward(struct ask *a)
{
	struct fact uplink, all;
	char name[FACT_NAME_SIZE];

	if (!ask_uplink(a, &uplink) || !ask_fact(a, "/proc/sys/net/ipv4/ip_forward", &all) ||
	    strcmp(all.value, "1") != 0)
		return false;
	snprintf(name, sizeof(name), "/proc/sys/net/ipv4/conf/%.64s/forwarding", uplink.value);
	ask_fill(a, "link", uplink.value);
	return ask_is(a, name, "0");
}

/* ---- modules ---- */

static bool kernel_was_upgraded(struct ask *a)
{
	return ask_is(a, "/lib/modules", "upgraded since the start");
}

/* Reads the fact about the module that the overlay needs, and sets {module} to its name. */
static bool ask_module(struct ask *a, struct fact *ret)
{
	char module[FACT_VALUE_SIZE];

	if (!ask_network(a, "module", module) || !ask_fact(a, FACT_NAME("module/%s", module), ret))
		return false;
	ask_fill(a, "module", module);
	ask_prove(a, ret);
	return true;
}

static bool modules_are_locked(struct ask *a)
{
	struct fact module;

	return ask_is(a, "/proc/sys/kernel/modules_disabled", "1") && ask_module(a, &module) &&
	       strcmp(module.value, "can be loaded") == 0;
}

/* Reads the release and version of the running kernel. The release is kept as a proof. */
static bool ask_kernel(struct ask *a, struct kernel_build *ret)
{
	struct fact release, version;

	if (!ask_fact(a, "kernel/release", &release) || !ask_fact(a, "kernel/version", &version))
		return false;
	ask_prove(a, &release);
	*ret = (struct kernel_build){0};
	snprintf(ret->release, sizeof(ret->release), "%.64s", release.value);
	snprintf(ret->version, sizeof(ret->version), "%.64s", version.value);
	return true;
}

/* Sets {tool}, {verb} and {package} to the words of a command that installs the module. If no
 * package is known, the command shows why the module does not load. */
static bool name_package(struct ask *a, const char *module)
{
	struct module_package p = {.tool = "modprobe"};
	struct kernel_build k;

	if (!ask_kernel(a, &k))
		return false;
	text_copy(p.name, sizeof(p.name), module);
	ask_fill(a, "verb", module_package(&k, module, &p) ? "install" : "-v");
	ask_fill(a, "tool", p.tool);
	ask_fill(a, "package", p.name);
	ask_fill(a, "repository", p.repository ?: "none");
	return true;
}

static const char *module_of(const struct fact *f)
{
	return strrchr(f->name, '/') + 1;
}

static bool module_is_missing(struct ask *a)
{
	struct fact module;

	return ask_module(a, &module) && strcmp(module.value, "missing") == 0 &&
	       name_package(a, module_of(&module));
}

static bool fips_forbids_module(struct ask *a)
{
	struct kernel_build k;
	struct fact module;

	if (!ask_is(a, "/proc/sys/crypto/fips_enabled", "1") || !ask_module(a, &module) ||
	    strcmp(module.value, "there") == 0 || !ask_kernel(a, &k))
		return false;
	k.fips = true;
	return module_fips_forbids(&k, module_of(&module));
}

static bool module_is_forbidden(struct ask *a)
{
	struct fact f;

	if (!ask_module(a, &f) || !fact_says(&f, "forbidden", "by"))
		return false;
	ask_fill(a, "file", fact_rest(&f, "by")); /* the file's path may contain spaces */
	return true;
}

/* ---- the modules of kube-proxy ---- */

/* Finds the kernel modules of kube-proxy whose fact begins with `state`. Each module becomes a
 * proof and a value of {module}, and {file} gets the file that forbids the module. Finds nothing if
 * a Service works, because then no module is missing. */
static bool proxy_has_modules(struct ask *a, const char *state, struct fact *ret_first)
{
	const char *at = NULL;
	bool found = false;
	struct fact f;

	if (facts_find(a->facts, "service/kubernetes/connect", &f) &&
	    strcmp(f.value, "connected") == 0)
		return false;
	while (ask_next(a, &at, "kube-proxy/module/", &f)) {
		if (!text_begins(f.value, state))
			continue;
		ask_prove(a, &f);
		ask_fill(a, "module", module_of(&f));
		if (fact_has(&f, "by"))
			ask_fill(a, "file", fact_rest(&f, "by"));
		if (!found)
			*ret_first = f;
		found = true;
	}
	return found;
}

/* Returns whether kube-proxy's mode is known, and sets {mode} to it. */
static bool ask_proxy_mode(struct ask *a)
{
	struct fact mode;

	if (!ask_fact(a, "kube-proxy/mode", &mode) || strcmp(mode.value, "none") == 0)
		return false;
	ask_prove(a, &mode);
	ask_fill(a, "mode", mode.value);
	return true;
}

static bool proxy_modules_are_missing(struct ask *a)
{
	struct fact first;

	return ask_proxy_mode(a) && proxy_has_modules(a, "missing", &first) &&
	       name_package(a, module_of(&first));
}

static bool default_proxy_modules_are_missing(struct ask *a)
{
	struct fact first;

	return cluster_is_expected(a) && ask_is(a, "kube-proxy/mode", "none") &&
	       proxy_has_modules(a, "missing", &first) && name_package(a, module_of(&first));
}

static bool proxy_modules_are_forbidden(struct ask *a)
{
	struct fact first;

	return ask_proxy_mode(a) && proxy_has_modules(a, "forbidden", &first);
}

static bool proxy_modules_are_locked(struct ask *a)
{
	struct fact first;

	return ask_is(a, "/proc/sys/kernel/modules_disabled", "1") && ask_proxy_mode(a) &&
	       proxy_has_modules(a, "can be loaded", &first);
}

/* ---- IPv6 ---- */

/* Returns whether the cluster uses IPv6, and the uplink's disable_ipv6 is `off` ("1" or "none"). */
static bool ipv6_is(struct ask *a, const char *off)
{
	char link[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct fact net;

	while (ask_next(a, &at, "network/", &net)) {
		if (!strchr(net.name, ':') || !fact_after(&net, "uplink", link)[0])
			continue;
		ask_prove(a, &net);
		ask_fill(a, "link", link);
		return ask_is(a, FACT_NAME("/proc/sys/net/ipv6/conf/%s/disable_ipv6", link), off);
	}
	return false;
}

static bool ipv6_is_off_on_link(struct ask *a)
{
	return ipv6_is(a, "1");
}

static bool ipv6_is_off_in_kernel(struct ask *a)
{
	return ipv6_is(a, "none");
}

static const struct check checks[] = {
	{FAULT_FORWARDING_SET_OFF, file_turns_it_off, .pre = true},
	{FAULT_SYSCTL_CONF_UNREAD, file_is_not_read},
	{FAULT_FORWARDING_OFF, forwarding_is_missing, .fix = ""},
	{FAULT_UPLINK_FORWARDING_OFF, uplink_does_not_forward, .pre = true, .fix = ""},
	{FAULT_KERNEL_UPGRADED, kernel_was_upgraded, .pre = true},
	{FAULT_MODULES_LOCKED, modules_are_locked, .pre = true, .overlay = true},
	{FAULT_VXLAN_MISSING, module_is_missing, .pre = true, .overlay = true},
	{FAULT_VXLAN_FORBIDDEN, module_is_forbidden, .pre = true, .overlay = true},
	{FAULT_FIPS_FORBIDS_WIREGUARD, fips_forbids_module, .overlay = true},
	{FAULT_KUBE_PROXY_MODULES_MISSING, proxy_modules_are_missing, .pre = true},
	{FAULT_IPTABLES_MODULES_MISSING, default_proxy_modules_are_missing, .pre = true},
	{FAULT_KUBE_PROXY_MODULES_FORBIDDEN, proxy_modules_are_forbidden, .pre = true},
	{FAULT_KUBE_PROXY_MODULES_LOCKED, proxy_modules_are_locked, .pre = true},
	{FAULT_IPV6_OFF, ipv6_is_off_on_link, .fix = ""},
	{FAULT_IPV6_OFF_IN_KERNEL, ipv6_is_off_in_kernel},
};

const struct check_group doctor_kernel_checks = {checks, ARRAY_SIZE(checks)};
