/* SPDX-License-Identifier: Apache-2.0 */
#include "os/proc.h"

#include <stdio.h>
#include <string.h>

#include "base/text.h"
#include "os/file.h"

/* syscalls: openat newfstatat fstat getdents64 read close */

#define PATH_SIZE      128
#define TCP_LISTEN     0x0a
#define NO_LIMIT_BYTES (1ull << 60) /* version 1 writes about 2^63 */

bool proc_next(DIR **at, const char *proc, int *ret_pid)
{
	if (!*at)
		*at = opendir(proc);
	for (const struct dirent *e; *at && (e = readdir(*at));) {
		const char *name = e->d_name;
		uint32_t pid;

		if (text_take_number(&name, INT32_MAX, &pid) && !*name) {
			*ret_pid = (int)pid;
			return true;
		}
	}
	return false;
}

void proc_end(DIR **at)
{
	if (*at)
		closedir(*at);
}

bool proc_read(const char *proc, int pid, const char *file, char *ret, size_t size_bytes)
{
	char path[PATH_SIZE];

	snprintf(path, sizeof(path), "%s/%d/%s", proc, pid, file);
	if (file_read(path, ret, size_bytes, NULL) >= 0)
		return true;
	ret[0] = '\0';
	return false;
}

/* A container has only its own cgroup, at the root. Version 2 writes "max" for no limit. */
static uint64_t smallest_limit(const char *root, char *cgroup, const char *file)
{
	char path[FILE_PATH_SIZE], number[32];
	uint64_t least = UINT64_MAX;

	for (char *end = cgroup + strcspn(cgroup, "\n"); end; end = strrchr(cgroup, '/')) {
		*end = '\0';
		snprintf(path, sizeof(path), "%s%s/%s", root, cgroup, file);
		if (file_read(path, number, sizeof(number), NULL) >= 0 && text_number(number))
			least = MIN(least, text_number(number));
	}
	return least < NO_LIMIT_BYTES ? least : 0;
}

/* The lines are "id:controllers:path" (cgroups(7)). */
uint64_t proc_memory_limit_bytes(void)
{
	char lines[2048] = "\n", *at;

	file_read("/proc/self/cgroup", lines + 1, sizeof(lines) - 1, NULL);
	if ((at = strstr(lines, ":memory:")))
		return smallest_limit("/sys/fs/cgroup/memory", at + strlen(":memory:"),
				      "memory.limit_in_bytes");
	at = strstr(lines, "\n0::");
	return at ? smallest_limit("/sys/fs/cgroup", at + strlen("\n0::"), "memory.max") : 0;
}

static bool find_in(const char *path, bool tcp, uint16_t port, struct proc_socket *ret)
{
	FILE *f = fopen(path, "re");
	char line[256], local[40];
	unsigned at, state;
	struct proc_socket s;
	bool found = false;

	while (f && !found && fgets(line, sizeof(line), f)) {
		/* "12: 00000000:2118 00000000:0000 07 … 1000 0 5678 …": a number, the local address
		 * and port, the remote ones, the state; the uid, the timeout, the inode. */
		if (sscanf(line, "%*u: %39[0-9A-F]:%x %*s %x %*s %*s %*x %u %*u %lu", local, &at,
			   &state, &s.uid, &s.inode) != 5)
			continue;
		/* Those that listen come first (net/ipv4/tcp_ipv4.c, tcp_seq_start). */
		if (tcp && state != TCP_LISTEN)
			break;
		found = at == port &&
			!(tcp && (strcmp(local, "0100007F") == 0 ||
				  strcmp(local, "00000000000000000000000001000000") == 0));
	}
	if (f)
		fclose(f);
	if (found)
		*ret = s;
	return found;
}

bool proc_find_socket(const char *proc, bool tcp, uint16_t port, struct proc_socket *ret)
{
	char path[PATH_SIZE];

	for (int v6 = 0; v6 < 2; v6++) {
		snprintf(path, sizeof(path), "%s/net/%s%s", proc, tcp ? "tcp" : "udp",
			 v6 ? "6" : "");
		if (find_in(path, tcp, port, ret))
			return true;
	}
	return false;
}
