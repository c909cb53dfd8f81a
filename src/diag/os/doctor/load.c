/* SPDX-License-Identifier: Apache-2.0 */
/* Collects which resources this node is running out of: kernel tables, memory, and disk I/O. */
#include <errno.h>
#include <fcntl.h>
#include <glob.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/inotify.h>
#include <sys/timex.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/table_use.h"

/* Adds one column of the ARP table's statistics as the fact "PATH/COLUMN". */
static void add_arp_column(struct text *facts, const char *column, bool sum)
{
	const char *name = FACT_NAME("/proc/net/stat/arp_cache/%s", column);
	uint64_t value;
	const int r = table_use_column(TABLE_USE_ARP_STATISTICS, column, sum, &value);

	if (r < 0)
		facts_add(facts, name, "none");
	else if (r == TABLE_USE_NO_COLUMN)
		facts_unknown(facts, name, "there is no such column");
	else
		facts_add(facts, name, "%" PRIu64, value);
}

/* Adds the line "full" of a pressure stall (PSI) file as a fact. The line shows how long all
 * processes were stalled: "full avg10=0.00 avg60=0.00 avg300=0.00 total=0". */
static void add_pressure(struct text *facts, const char *path)
{
	char text[256], *full;
	int r = file_read(path, text, sizeof(text), NULL);

	full = r < 0 ? NULL : strstr(text, "full ");
	if (!full) {
		/* Some kernels, such as that of Raspberry Pi OS, have PSI turned off. */
		facts_unknown(facts, path, "this kernel does not measure it");
		return;
	}
	full[strcspn(full, "\n")] = '\0';
	for (char *c = full; *c; c++)
		*c = *c == '=' ? ' ' : *c;
	facts_add(facts, path, "%s", full);
}

/* Adds facts about whether inotify instances and watches are still available. The limits are per
 * user, so if this process gets none as root, neither does kubelet. */
static void add_inotify(struct text *facts)
{
	int fd = inotify_init1(IN_CLOEXEC | IN_NONBLOCK);
	bool watches = fd < 0 || inotify_add_watch(fd, "/", IN_DELETE_SELF) >= 0 || errno != ENOSPC;

	if (geteuid() != 0) {
		facts_unknown(facts, "inotify/instances", "needs root");
		facts_unknown(facts, "inotify/watches", "needs root");
		file_close(&fd);
		return;
	}
	facts_add(facts, "inotify/instances", fd < 0 ? "used up" : "free");
	facts_add(facts, "inotify/watches", watches ? "free" : "used up");
	file_close(&fd);
}

static void add_clock(struct text *facts)
{
	/* systemd-timesyncd creates this file when a time server first answers. */
	static const char answered[] = "/run/systemd/timesync/synchronized";
	struct timex t = {0};

	if (adjtimex(&t) < 0)
		facts_unknown(facts, "clock/", strerror(errno));
	else
		facts_add(facts, "clock/", t.status & STA_UNSYNC ? "on its own" : "synchronised");
	facts_add(facts, answered, access(answered, F_OK) == 0 ? "there" : "none");
}

void collect_load(struct text *facts)
{
	static const char *const files[] = {
		TABLE_USE_CONNTRACK_COUNT,
		TABLE_USE_CONNTRACK_MAX,
		TABLE_USE_ARP_MAX,
		"/proc/sys/fs/inotify/max_user_instances",
		"/proc/sys/fs/inotify/max_user_watches",
		"/proc/uptime",
	};

	collect_files(facts, files, ARRAY_SIZE(files));
	add_arp_column(facts, "entries", false);
	add_arp_column(facts, "table_fulls", true);
	add_pressure(facts, "/proc/pressure/memory");
	add_pressure(facts, "/proc/pressure/io");
	add_inotify(facts);
	add_clock(facts);
}

/* ---- the kernel's log ---- */

struct kill {
	char program[16];
	unsigned n;
	uint64_t last_us;
	bool limit; /* the program hit its cgroup's limit, while the node had free memory */
};

struct kills {
	struct kill v[32];
	size_t n;
};

struct kernel_log {
	struct kills all, in_own_pods;
	/* The PID that the OOM killer chose last, if in a pod of this node; else 0. */
	int own_victim_pid;
};

/* Returns whether the cgroup is that of a pod on this node. The cgroup's path contains the pod's
 * UID, which systemd writes with "_" instead of "-". kubelet names a directory of logs after each
 * pod. */
static bool is_of_own_pod(const char *cgroup)
{
	const char *pod = strstr(cgroup, "kubepods");
	char uid[64] = "";
	glob_t found = {0};
	bool is_own;

	pod = pod ? strstr(pod + strlen("kubepods"), "/pod") ?: strstr(pod, "-pod") : NULL;
	if (!pod || sscanf(pod + strlen("/pod"), "%63[0-9a-f_-]", uid) != 1)
		return false;
	for (char *c = uid; *c; c++)
		*c = *c == '_' ? '-' : *c;
	is_own = glob(FACT_NAME("/var/log/pods/*_%s", uid), GLOB_NOSORT, NULL, &found) == 0;
	globfree(&found);
	return is_own;
}

/* Records whether the OOM killer's victim is in a pod of this node. `text` has the form
 * "oom-kill:constraint=…,task_memcg=/kubepods/pod…/…,task=loden,pid=812,uid=0". */
static void read_victim(struct kernel_log *log, const char *text)
{
	const char *at = strstr(text, ",task_memcg=");
	char cgroup[1024];
	int pid;

	if (at && sscanf(at, ",task_memcg=%1023[^,],task=%*[^,],pid=%d", cgroup, &pid) == 2)
		log->own_victim_pid = is_of_own_pod(cgroup) ? pid : 0;
}

static void count_kill(struct kills *k, const struct kill *kill)
{
	size_t i = 0;
	unsigned before;

	while (i < k->n && strcmp(k->v[i].program, kill->program) != 0)
		i++;
	if (i == ARRAY_SIZE(k->v))
		return;
	k->n = MAX(k->n, i + 1);
	before = k->v[i].n;
	k->v[i] = *kill;
	k->v[i].n = before + 1;
}

/* Parses a kmsg record such as "6,1234,5140900,-;Memory cgroup out of memory: Killed process 812
 * (kubelet) total-vm: …". The third number is the time since boot, in µs. */
static void read_record(struct kernel_log *log, const char *record)
{
	const char *text = strchr(record, ';'),
		   *killed = text ? strstr(text, "Killed process ") : 0;
	struct kill kill = {0};
	int pid;

	if (text && text_begins(text, ";oom-kill:"))
		read_victim(log, text);
	if (!killed || sscanf(record, "%*u,%*u,%" SCNu64, &kill.last_us) != 1 ||
	    sscanf(killed, "Killed process %d (%15[A-Za-z0-9:._-])", &pid, kill.program) != 2)
		return;
	kill.limit = strstr(text, "cgroup") && strstr(text, "cgroup") < killed;
	count_kill(&log->all, &kill);
	if (pid == log->own_victim_pid)
		count_kill(&log->in_own_pods, &kill);
}

static void add_kills(struct text *facts, const char *prefix, const struct kills *kills)
{
	const uint64_t now = clock_us();

	for (size_t i = 0; i < kills->n; i++) {
		const struct kill *k = &kills->v[i];

		facts_add(facts, FACT_NAME("%s%s", prefix, k->program),
			  "last %llu seconds ago, %u in all, %s",
			  (unsigned long long)(now - MIN(k->last_us, now)) / 1000000, k->n,
			  k->limit ? "at its own limit" : "because the node had no memory left");
	}
	facts_add(facts, prefix, "%zu", kills->n);
}

void collect_kernel_log(struct text *facts)
{
	static struct kernel_log log;
	char buf[8192], *rest, *line;
	int fd = open("/dev/kmsg", O_RDONLY | O_NONBLOCK | O_CLOEXEC);
	ssize_t n;

	if (fd < 0) {
		const char *reason = strerror(errno);

		facts_unknown(facts, "killed/", reason);
		facts_unknown(facts, "killed-in-pod/", reason);
		return;
	}
	/* Each read() returns one record. EPIPE means that the kernel has overwritten the next
	 * record. */
	while ((n = read(fd, buf, sizeof(buf) - 1)) > 0 || (n < 0 && errno == EPIPE)) {
		buf[MAX(n, 0)] = '\0';
		for (rest = buf; (line = strsep(&rest, "\n"));)
			read_record(&log, line);
	}
	close(fd);
	add_kills(facts, "killed/", &log.all);
	add_kills(facts, "killed-in-pod/", &log.in_own_pods);
}
