/* SPDX-License-Identifier: Apache-2.0 */
#include "core/doctor/load.h"

#include <stdio.h>
#include <string.h>

#define DAY_S 86400

/* Begins with a number. */
static uint64_t number(const char *s)
{
	uint64_t n = 0;

	for (; *s >= '0' && *s <= '9'; s++)
		n = n * 10 + (uint64_t)(*s - '0');
	return n;
}

/* ---- tables ---- */

/* Is a table filled to this share? Both numbers are proofs. */
static bool is_full(struct ask *a, const char *used, const char *limit, unsigned percent)
{
	struct fact n, max;

	if (!ask_fact(a, used, &n) || !ask_fact(a, limit, &max) || !number(max.value) ||
	    number(n.value) * 100 < number(max.value) * percent)
		return false;
	ask_prove(a, &n);
	ask_prove(a, &max);
	return true;
}

static void set_number(struct ask *a, const char *name, uint64_t n)
{
	char value[32];

	snprintf(value, sizeof(value), "%llu", (unsigned long long)n);
	ask_word(a, name, value);
}

/* The kernel refuses new connections when the table is full. */
bool load_fills_conntrack(struct ask *a)
{
	static const char max[] = "/proc/sys/net/netfilter/nf_conntrack_max";

	if (!is_full(a, "/proc/sys/net/netfilter/nf_conntrack_count", max, 95))
		return false;
	set_number(a, "value", ask_number(a, max) * 2);
	return true;
}

/* The kernel has counted refusals since its start, and the table is still nearly full. Entries that
 * are permanent do not count for the limit, but that is all that can be read. */
bool load_fills_neighbours(struct ask *a)
{
	static const char max[] = "/proc/sys/net/ipv4/neigh/default/gc_thresh3";
	struct fact full;
	uint64_t n;

	if (!ask_fact(a, "/proc/net/stat/arp_cache/table_fulls", &full) || !number(full.value))
		return false;
	ask_prove(a, &full);
	if (!is_full(a, "/proc/net/stat/arp_cache/entries", max, 90))
		return false;
	n = MAX(ask_number(a, max) * 2, UINT64_C(32768));
	set_number(a, "value", n);
	set_number(a, "half", n / 2);
	set_number(a, "quarter", n / 4);
	return true;
}

bool load_uses_up_inotify(struct ask *a)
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
		ask_word(a, "setting", kinds[i].setting);
		set_number(a, "value", MAX(kinds[i].enough, number(limit.value) * 2));
		return true;
	}
	return false;
}

/* ---- memory, disk ---- */

/* Did all programs wait for this share of the last five minutes, or longer? */
static bool waits(struct ask *a, const char *name, unsigned percent)
{
	char share[FACT_VALUE_SIZE];
	struct fact f;

	if (!ask_fact(a, name, &f) || number(fact_after(&f, "avg300", share)) < percent)
		return false;
	ask_prove(a, &f);
	share[strcspn(share, ".")] = '\0';
	ask_word(a, "share", share);
	return true;
}

bool load_has_no_memory(struct ask *a)
{
	return waits(a, "/proc/pressure/memory", 10);
}

/* On an idle machine a single backup waits all the time, and nobody minds. etcd does: it writes
 * each change to the disk before it answers. */
bool load_has_slow_disk(struct ask *a)
{
	return waits(a, "/proc/pressure/io", 60) &&
	       (ask_runs(a, "etcd") || ask_runs(a, "k3s-server"));
}

/* Whose limit is to be raised? Chooses the lines of the remedy. */
static const char *kind_of(const char *program, const struct fact *f)
{
	if (!fact_has(f, "limit"))
		return "node";
	if (strcmp(program, "loden") == 0 || strcmp(program, "flanneld") == 0)
		return "agent";
	return strcmp(program, "coredns") == 0 ? "DNS" : "service";
}

/* Only programs that the pod network needs. That a pod was killed is its owner's business. */
bool load_killed_program(struct ask *a)
{
	static const char *const needed[] = {
		"loden",   "flanneld",	 "kubelet",	   "containerd", "crio",
		"dockerd", "kube-proxy", "k3s-server",	   "k3s-agent",	 "rke2",
		"k0s",	   "etcd",	 "kube-apiserver", "coredns",
	};
	char ago[FACT_VALUE_SIZE];
	const char *at = NULL;
	bool found = false;
	struct fact f;

	while (ask_next(a, &at, "killed/", &f)) {
		const char *program = f.name + strlen("killed/");

		if (number(fact_after(&f, "last", ago)) > DAY_S)
			continue;
		for (size_t i = 0; i < ARRAY_SIZE(needed); i++) {
			if (strcmp(program, needed[i]) != 0)
				continue;
			ask_prove(a, &f);
			ask_word(a, "program", program);
			if (!found)
				ask_word(a, "kind", kind_of(program, &f));
			found = true;
		}
	}
	return found;
}

/* ---- the clock ---- */

/* Some programs keep the clock right without telling the kernel, so it is not enough that the
 * kernel does not know. A node that is a container itself has no kernel threads, and the clock of
 * its host. */
bool load_has_no_time(struct ask *a)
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

/* systemd-timesyncd makes this file at its first answer, which takes seconds. */
bool load_gets_no_time(struct ask *a)
{
	struct fact up;

	return ask_is(a, "clock/", "on its own") && ask_runs(a, "systemd-timesyn") &&
	       ask_is(a, "/run/systemd/timesync/synchronized", "none") &&
	       ask_fact(a, "/proc/uptime", &up) && number(up.value) > 600;
}
