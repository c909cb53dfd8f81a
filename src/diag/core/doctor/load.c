/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether the node runs out of kernel tables, memory or disk bandwidth, and checks its
 * clock. */
#include <stdio.h>
#include <string.h>

#include "diag/core/doctor/check.h"
#include "model/shortage.h"

#define DAY_S 86400

/* ---- tables ---- */

/* Returns whether a kernel table is nearly full. If so, the facts `used` and `limit` become
 * proofs. */
static bool is_full(struct ask *a, struct shortage table, const char *used, const char *limit)
{
	struct fact n, max;

	if (!ask_fact(a, used, &n) || !ask_fact(a, limit, &max))
		return false;
	table.n_entries = text_number(n.value);
	table.limit = text_number(max.value);
	if (!shortage_is_present(&table))
		return false;
	ask_prove(a, &n);
	ask_prove(a, &max);
	shortage_fill(&table, &a->values);
	return true;
}

static void set_number(struct ask *a, const char *name, unsigned long long n)
{
	ask_fill(a, name, FACT_NAME("%llu", n));
}

/* Returns whether the conntrack table is nearly full. A full table drops new connections. */
static bool fills_conntrack(struct ask *a)
{
	return is_full(a, (struct shortage){FAULT_CONNTRACK_FULL},
		       "/proc/sys/net/netfilter/nf_conntrack_count",
		       "/proc/sys/net/netfilter/nf_conntrack_max");
}

/* Returns whether the ARP table has overflowed since boot, and is still nearly full. */
static bool fills_neighbours(struct ask *a)
{
	struct shortage table = {FAULT_NEIGHBOURS_FULL};
	struct fact full;

	if (!ask_fact(a, "/proc/net/stat/arp_cache/table_fulls", &full) || !text_number(full.value))
		return false;
	ask_prove(a, &full);
	table.n_overflows = text_number(full.value);
	return is_full(a, table, "/proc/net/stat/arp_cache/entries",
		       "/proc/sys/net/ipv4/neigh/default/gc_thresh3");
}

static bool uses_up_inotify(struct ask *a)
{
	static const struct {
		const char *fact, *limit, *setting;
		uint64_t enough;
	} kinds[] = {
		{"inotify/instances", "/proc/sys/fs/inotify/max_user_instances",
		 "fs.inotify.max_user_instances", 8192},
		{"inotify/watches", "/proc/sys/fs/inotify/max_user_watches",
		 "fs.inotify.max_user_watches", 1048576},
	};
	struct fact limit;

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		if (!ask_is(a, kinds[i].fact, "used up") || !ask_fact(a, kinds[i].limit, &limit))
			continue;
		ask_prove(a, &limit);
		ask_fill(a, "setting", kinds[i].setting);
		set_number(a, "value", MAX(kinds[i].enough, text_number(limit.value) * 2));
		return true;
	}
	return false;
}

/* ---- memory, disk ---- */

/* Returns whether all processes stalled for at least `percent` of the last five minutes. */
static bool waits(struct ask *a, const char *name, unsigned percent)
{
	char share[FACT_VALUE_SIZE];
	struct fact f;

	if (!ask_fact(a, name, &f) || text_number(fact_after(&f, "avg300", share)) < percent)
		return false;
	ask_prove(a, &f);
	share[strcspn(share, ".")] = '\0';
	ask_fill(a, "share", share);
	return true;
}

static bool has_no_memory(struct ask *a)
{
	return waits(a, "/proc/pressure/memory", 10);
}

/* Returns whether I/O stalls on a node with etcd, which writes each change to disk before it
 * answers. On other nodes I/O pressure is harmless, and a single backup on an idle machine can
 * cause it. */
static bool has_slow_disk(struct ask *a)
{
	return waits(a, "/proc/pressure/io", 60) &&
	       (ask_runs(a, "etcd") || ask_runs(a, "k3s-server"));
}

/* Returns whose memory limit must be raised. The result selects the lines of the fix. */
static const char *kind_of(const char *program, const struct fact *f)
{
	if (!fact_has(f, "limit"))
		return "node";
	if (strcmp(program, "loden") == 0 || strcmp(program, "flanneld") == 0)
		return "agent";
	return strcmp(program, "coredns") == 0 ? "DNS" : "service";
}

/* Returns whether, within the last day, the OOM killer has killed a program that the pod network
 * needs. */
static bool killed_program(struct ask *a)
{
	static const char *const needed[] = {
		"loden",   "flanneld",	 "kubelet",	   "containerd", "crio",
		"dockerd", "kube-proxy", "k3s-server",	   "k3s-agent",	 "rke2",
		"k0s",	   "etcd",	 "kube-apiserver", "coredns",
	};
	/* A node that is a container has no kernel threads, and shares the kernel log with its host
	 * and with other nodes. On such a node, only a pod UID in the log proves that the killed
	 * process belonged to this node. */
	const char *own = ask_runs(a, "kthreadd") ? "killed/" : "killed-in-pod/", *at = NULL;
	bool found = false;
	struct fact f;

	while (ask_next(a, &at, own, &f)) {
		const char *program = f.name + strlen(own);

		if (fact_number(&f, "last") > DAY_S)
			continue;
		for (size_t i = 0; i < ARRAY_SIZE(needed); i++) {
			if (strcmp(program, needed[i]) != 0)
				continue;
			ask_prove(a, &f);
			ask_fill(a, "program", program);
			if (!found)
				ask_fill(a, "kind", kind_of(program, &f));
			found = true;
		}
	}
	return found;
}

/* ---- the clock ---- */

/* Returns whether nothing synchronizes the clock. Some programs synchronize the clock without
 * setting the kernel's flag, so they are searched by name. A node that is a container (no kernel
 * threads) is skipped, because it uses the clock of its host. */
static bool has_no_time(struct ask *a)
{
	static const char *const keepers[] = {
		"systemd-timesyn", "chronyd", "ntpd",	  "openntpd",	 "ntp-daemon",
		"timemaster",	   "phc2sys", "vmtoolsd", "VBoxService", "machined",
	};

	if (!ask_is(a, "clock/", "on its own") || !ask_runs(a, "kthreadd"))
		return false;
	for (size_t i = 0; i < ARRAY_SIZE(keepers); i++) {
		if (ask_runs(a, keepers[i]))
			return false;
	}
	return !a->missing.len;
}

/* Returns whether systemd-timesyncd has had no answer since boot. It creates the file
 * "synchronized" at its first answer, which normally takes seconds. */
static bool gets_no_time(struct ask *a)
{
	struct fact up;

	return ask_is(a, "clock/", "on its own") && ask_runs(a, "systemd-timesyn") &&
	       ask_is(a, "/run/systemd/timesync/synchronized", "none") &&
	       ask_fact(a, "/proc/uptime", &up) && text_number(up.value) > 600;
}

static const struct check checks[] = {
	{FAULT_CONNTRACK_FULL, fills_conntrack, .fix = ""},
	{FAULT_NEIGHBOURS_FULL, fills_neighbours, .fix = ""},
	{FAULT_INOTIFY_USED_UP, uses_up_inotify, .pre = true, .fix = ""},
	{FAULT_MEMORY_SHORT, has_no_memory, .pre = true},
	{FAULT_DISK_SLOW, has_slow_disk, .pre = true},
	{FAULT_KILLED_FOR_MEMORY, killed_program},
	{FAULT_CLOCK_NOT_KEPT, has_no_time, .pre = true},
	{FAULT_TIME_SERVERS_SILENT, gets_no_time, .pre = true},
};

const struct check_group doctor_load_checks = {checks, ARRAY_SIZE(checks)};
