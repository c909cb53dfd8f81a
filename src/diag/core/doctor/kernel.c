/* SPDX-License-Identifier: Apache-2.0 */
/* Settings and modules of the kernel. */
#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/agent.h"
#include "diag/core/doctor/check.h"
#include "diag/core/doctor/cluster.h"
#include "model/module.h"

/* ---- forwarding ---- */

static bool forwarding_is_off(struct ask *a)
{
	return ask_is(a, "/proc/sys/net/ipv4/ip_forward", "0");
}

/* Returns whether forwarding is off, unless the agent waits for its subnet: it then turns it on. */
static bool forwarding_is_missing(struct ask *a)
{
	char subnet[FACT_VALUE_SIZE];
	struct fact f;
	const bool is_unready = facts_find(a->facts, "agent/problem", &f) && agent_fact_holds(&f) &&
				f.value[0] != '?';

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

/* Returns whether forwarding is off on the uplink. The ingress interface's setting decides. */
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

/* Reads which kernel runs. Its release becomes a proof. */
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

/* Sets {tool} {verb} {package} to the command that installs the module, or else to one that shows
 * why it does not load. */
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
	ask_fill(a, "file", fact_rest(&f, "by")); /* it may have blanks */
	return true;
}

/* ---- the modules of kube-proxy ---- */

/* Finds the modules of kube-proxy whose fact begins with `state`. They become proofs and values of
 * {module}, each with the {file} that forbids it. A working Service shows that none is lacking. */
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

#define FORWARD CHECK_SET("net.ipv4.ip_forward=1", "99-loden-forwarding")
#define UNFORBID \
	"loden edit {file} comment-out '(blacklist|install)[[:blank:]]+'{module}\nmodprobe {module}"
#define LOAD_AT_BOOT                                                 \
	"# load it at the next boot, before loading is forbidden:\n" \
	"echo {module} >/etc/modules-load.d/loden-{module}.conf\n"   \
	"# then reboot"
#define NO_SERVICES "kube-proxy cannot write its rules, so this node and its pods reach no Service"

static const struct check checks[] = {
	{
		.id = "forwarding-set-off",
		.severity = SEVERITY_RISK,
		.pre = true,
		.found = file_turns_it_off,
		.cause = "The file {file} turns IPv4 forwarding off at every boot",
		.effect = "Pods on this node are cut off until Loden turns it on again",
		.remedy =
			"# make line {line} a comment:\n"
			"loden edit {file} comment-out "
			"'-?net.ipv4.(ip_forward|conf.all.forwarding)[[:blank:]]*=[[:blank:]]*0'\n"
			"echo net.ipv4.ip_forward=1 >/etc/sysctl.d/99-loden-forwarding.conf\n"
			"{forwarding=off}sysctl -w net.ipv4.ip_forward=1",
	},
	{
		.id = "sysctl-conf-unread",
		.severity = SEVERITY_RISK,
		.found = file_is_not_read,
		.cause = "Nothing reads /etc/sysctl.conf, which turns IPv4 forwarding on",
		.effect = "Forwarding is off after every boot",
		.remedy = "# other settings in that file have no effect either\n" FORWARD,
	},
	{
		.id = "forwarding-off", /* not before a node joins: the agent turns it on */
		.fix = "",
		.severity = SEVERITY_BROKEN,
		.after = "forwarding-set-off sysctl-conf-unread",
		.found = forwarding_is_missing,
		.cause = "The kernel does not forward IPv4 packets",
		.effect = "Pods on this node reach only each other",
		.remedy = FORWARD,
	},
	{
		.id = "uplink-forwarding-off",
		.fix = "",
		.severity = SEVERITY_FAULT,
		.pre = true,
		.found = uplink_does_not_forward,
		.cause = "The kernel does not forward packets that arrive on {link}",
		.effect = "Pods on this node get no answers from outside the cluster",
		.remedy = CHECK_SET("net/ipv4/conf/{link}/forwarding=1", "99-loden-uplink"),
	},
	{
		.id = "kernel-upgraded",
		.severity = SEVERITY_RISK,
		.pre = true,
		.found = kernel_was_upgraded,
		.cause = "An upgrade has removed the modules of the running kernel",
		.effect = "The kernel can load no more modules, so pods or services can fail",
		.remedy = "# reboot this node, when it suits you",
	},
	{
		.id = "modules-locked",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.pre = true,
		.found = modules_are_locked,
		.cause = "Kernel module loading is disabled, and {module} is not loaded",
		.effect = "Loden cannot create its overlay interface, so pods reach no other node",
		.remedy = LOAD_AT_BOOT,
	},
	{
		.id = "vxlan-missing",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.pre = true,
		.after = "kernel-upgraded fips-forbids-wireguard",
		.found = module_is_missing,
		.cause = "The kernel module {module} is not installed",
		.effect = "Loden cannot create its overlay interface, so pods reach no other node",
		.remedy =
			"{repository=ELRepo}# first add the repository ELRepo\n"
			"{repository=buster-backports}# first add the repository buster-backports\n"
			"{tool} {verb} {package}",
	},
	{
		.id = "vxlan-forbidden",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.pre = true,
		.found = module_is_forbidden,
		.cause = "{file} blacklists the kernel module {module}",
		.effect = "Loden cannot create its overlay interface, so pods reach no other node",
		.remedy = UNFORBID,
	},
	{
		.id = "fips-forbids-wireguard",
		.severity = SEVERITY_BROKEN,
		.overlay = true,
		.found = fips_forbids_module,
		.cause = "This kernel does not load {module} in FIPS mode",
		.effect = "Loden cannot create its overlay interface, so pods reach no other node",
		.remedy = "# change Backend.Type for the cluster. No other backend encrypts pod "
			  "traffic",
	},
	{
		.id = "kube-proxy-modules-missing",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.after = "kernel-upgraded",
		.found = proxy_modules_are_missing,
		.cause = "Kernel modules that kube-proxy needs in {mode} mode are not installed",
		.effect = NO_SERVICES,
		.remedy = "{tool} {verb} {package}\n"
			  "{mode=iptables}# or set kube-proxy's mode to nftables, which needs "
			  "none of them",
	},
	{
		.id = "iptables-modules-missing",
		.severity = SEVERITY_RISK,
		.pre = true,
		.after = "kernel-upgraded",
		.found = default_proxy_modules_are_missing,
		.cause = "Kernel modules that kube-proxy needs in its default mode are not "
			 "installed",
		.effect = "In iptables mode, " NO_SERVICES,
		.remedy = "{tool} {verb} {package}\n"
			  "# or set kube-proxy's mode to nftables, which needs none of them",
	},
	{
		.id = "kube-proxy-modules-forbidden",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = proxy_modules_are_forbidden,
		.cause = "A kernel module that kube-proxy needs in {mode} mode is blacklisted",
		.effect = NO_SERVICES,
		.remedy = UNFORBID,
	},
	{
		.id = "kube-proxy-modules-locked",
		.severity = SEVERITY_BROKEN,
		.pre = true,
		.found = proxy_modules_are_locked,
		.cause = "Kernel module loading is disabled, and a module that kube-proxy needs "
			 "is not loaded",
		.effect = NO_SERVICES,
		.remedy = LOAD_AT_BOOT,
	},
	{
		.id = "ipv6-off",
		.fix = "",
		.severity = SEVERITY_FAULT,
		.found = ipv6_is_off_on_link,
		.cause = "IPv6 is turned off on {link}, and the cluster uses IPv6",
		.effect = "Pods on this node reach no other node by IPv6",
		.remedy = CHECK_SET("net/ipv6/conf/{link}/disable_ipv6=0", "99-zz-loden-ipv6"),
	},
	{
		.id = "ipv6-off-in-kernel",
		.severity = SEVERITY_FAULT,
		.found = ipv6_is_off_in_kernel,
		.cause = "The kernel has IPv6 turned off, and the cluster uses IPv6",
		.effect = "Pods on this node have no IPv6",
		.remedy =
			"# remove ipv6.disable=1 from the kernel's command line. It is in one of:\n"
			"grep -rls ipv6.disable=1 /etc/default/grub /etc/kernel /boot\n"
			"# then run update-grub, if that is installed, and reboot",
	},
};

const struct check_group doctor_kernel_checks = {"kernel", checks, ARRAY_SIZE(checks)};
