/* SPDX-License-Identifier: Apache-2.0 */
/* Lists the BPF programs that no netlink message shows: those attached by tcx or to cgroups.
 * Listing the programs needs CAP_NET_ADMIN, and a seccomp profile that allows bpf(). Reading their
 * names needs CAP_SYS_ADMIN. */
#include <errno.h>
#include <fcntl.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "os/bpf_call.h"
#include "os/file.h"

#include "diag/os/node/pod.h"
#include "diag/os/why/impl.h"
#include "os/proc.h"

#define LIMIT_PROCESSES 256 /* the most processes of one pod whose cgroups are checked */

static void add(const char *name, const char *kind, uint32_t id, const char *more,
		struct text *facts)
{
	_cleanup_(file_close) int fd = -1;
	struct bpf_prog_info info;
	union bpf_attr attr;
	char value[FACT_VALUE_SIZE];

	memset(&attr, 0, sizeof(attr));
	attr.prog_id = id;
	fd = bpf_call(BPF_PROG_GET_FD_BY_ID, &attr);
	info = bpf_call_info(fd);
	text_add(&TEXT(value), "%s %u%s%s%s", kind, id, more, info.name[0] ? " program " : "",
		 FACT_WORD(info.name));
	watch_add(facts, name, value);
}

void programs_of_link(const struct watch_place *p, const struct nl_link *l, struct text *facts)
{
	struct bpf_call_list found;

	for (uint32_t out = 0; out < 2; out++) {
		/* Only EPERM is reported. EINVAL means that the kernel has no tcx. */
		if (bpf_call_list(l->ifindex, BPF_CALL_TCX_INGRESS + out, 0, &found) == -EPERM)
			watch_add(facts, FACT_NAME("between/%s/bpf", p->name), "? not permitted");
		for (size_t i = 0; i < found.n; i++)
			add(FACT_NAME("between/%s/%s/%s", p->name, out ? "out" : "in",
				      FACT_PART(l->name)),
			    "tcx", found.ids[i], "", facts);
	}
}

/* Opens the directory of a process's cgroup v2. Returns -1 if there is none. */
static int open_cgroup(int pid)
{
	char text[4096] = "\n";
	const char *path;

	proc_read("/proc", pid, "cgroup", text + 1, sizeof(text) - 1);
	path = strstr(text, "\n0::/");
	if (!path)
		return -1;
	path += strlen("\n0::");
	return open(FACT_NAME("/sys/fs/cgroup%s%.*s",
			      access("/sys/fs/cgroup/unified", F_OK) == 0 ? "/unified" : "",
			      (int)strcspn(path, "\n"), path),
		    O_RDONLY | O_DIRECTORY | O_CLOEXEC);
}

/* Adds the BPF programs of the cgroup `fd`. A program is marked "unmet" if it is not attached to
 * this process's cgroup, because the probes then do not pass through the program. */
static void add_cgroup(const struct watch_place *p, int fd, int own_fd, struct text *facts)
{
	const bool v6 = !ip_is_v4(&p->watch->ask.path.to);

	const struct {
		uint32_t type;
		const char *name;
	} sides[] = {{BPF_CGROUP_INET_INGRESS, "in"},
		     {BPF_CGROUP_INET_EGRESS, "out"},
		     {v6 ? BPF_CGROUP_INET6_CONNECT : BPF_CGROUP_INET4_CONNECT, "connect"}};
	struct bpf_call_list found, own;

	for (size_t s = 0; s < ARRAY_SIZE(sides); s++) {
		bpf_call_list((uint32_t)fd, sides[s].type, BPF_F_QUERY_EFFECTIVE, &found);
		bpf_call_list((uint32_t)own_fd, sides[s].type, BPF_F_QUERY_EFFECTIVE, &own);
		for (size_t i = 0; i < found.n; i++) {
			bool met = false;

			for (size_t k = 0; k < own.n; k++)
				met |= own.ids[k] == found.ids[i];
			add(FACT_NAME("between/%s/cgroup/%s", p->name, sides[s].name), "cgroup",
			    found.ids[i], met ? "" : " unmet", facts);
		}
	}
}

void programs_of_cgroups(const struct watch_place *p, struct text *facts)
{
	_cleanup_(file_close) int own_fd = open_cgroup(getpid());
	_cleanup_(proc_end) DIR *at = NULL;
	size_t n = 0;

	if (own_fd < 0)
		return;
	add_cgroup(p, own_fd, own_fd, facts);
	for (int pid; n++ < LIMIT_PROCESSES && pod_next_process(p->fd, &at, &pid);) {
		_cleanup_(file_close) int fd = open_cgroup(pid);

		if (fd >= 0)
			add_cgroup(p, fd, own_fd, facts);
	}
}
