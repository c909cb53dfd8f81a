/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_BPF_CALL_H
#define OS_BPF_CALL_H
/* Wrappers for bpf(2). The kernel refuses a union bpf_attr whose unused bytes are not zero. */

#include <errno.h>
#include <linux/bpf.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "base/base.h"

#define BPF_CALL_TCX_INGRESS 46 /* BPF_TCX_INGRESS of Linux 6.6. BPF_TCX_EGRESS is one higher. */
/* The most programs at one hook (BPF_MPROG_MAX, BPF_CGROUP_MAX_PROGS). */
#define BPF_CALL_PROGRAMS    64

/* Calls bpf(2), and returns its result, or -errno. */
static inline int bpf_call(int command, union bpf_attr *attr)
{
	const long r = syscall(SYS_bpf, command, attr, sizeof(*attr));

	return r < 0 ? -errno : (int)r;
}

struct bpf_call_list {
	uint32_t ids[BPF_CALL_PROGRAMS]; /* in the order in which the programs run */
	size_t n;
};

/* Lists the programs that are attached to `target`: an interface index, or the descriptor of a
 * cgroup directory. Returns -EINVAL if the kernel does not support this attach type. */
static inline int bpf_call_list(uint32_t target, uint32_t type, uint32_t flags,
				struct bpf_call_list *ret)
{
	union bpf_attr attr;
	int r;

	memset(&attr, 0, sizeof(attr));
	attr.query.target_fd = target;
	attr.query.attach_type = type;
	attr.query.query_flags = flags;
	attr.query.prog_ids = (uintptr_t)ret->ids;
	attr.query.prog_cnt = BPF_CALL_PROGRAMS;
	r = bpf_call(BPF_PROG_QUERY, &attr);
	ret->n = r < 0 ? 0 : MIN(attr.query.prog_cnt, (uint32_t)BPF_CALL_PROGRAMS);
	return r;
}

/* Returns the kernel's information about a program. The result is all zeroes if the call fails. */
static inline struct bpf_prog_info bpf_call_info(int fd)
{
	struct bpf_prog_info info;
	union bpf_attr attr;

	memset(&info, 0, sizeof(info));
	memset(&attr, 0, sizeof(attr));
	attr.info.bpf_fd = (uint32_t)fd;
	attr.info.info_len = sizeof(info);
	attr.info.info = (uintptr_t)&info;
	bpf_call(BPF_OBJ_GET_INFO_BY_FD, &attr);
	return info;
}

#endif
