/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/culprit.h"

#include <string.h>

#include "base/text.h"
#include "os/proc.h"

/* The kernel's upper limit for a pid (PID_MAX_LIMIT). A netlink port is normally the pid. If that
 * port is in use, for example by a process in another container, the kernel picks a random number
 * above this limit. */
#define PID_MAX (4u << 20)

/* Returns the cgroup path of the unified hierarchy ("0::"), or else the path of systemd's own
 * hierarchy. Each line of `lines` is "id:controllers:path" (cgroups(7)). */
static const char *cgroup_path(char *lines)
{
	const char *path = NULL;
	char *save = NULL;

	for (char *p = strtok_r(lines, "\n", &save); p; p = strtok_r(NULL, "\n", &save)) {
		char *systemd = strstr(p, ":name=systemd:");

		if (text_begins(p, "0::") && strcmp(p, "0::/") != 0)
			return p + 3;
		if (systemd)
			path = systemd + strlen(":name=systemd:");
	}
	return path;
}

void culprit_lookup(uint32_t pid, const char *comm, struct culprit *ret)
{
	char name[sizeof(ret->comm)], lines[2048];
	const char *path, *last;

	*ret = (struct culprit){.pid = pid <= PID_MAX ? pid : 0};
	if (ret->pid == 0)
		return;
	proc_read("/proc", (int)pid, "comm", name, sizeof(name));
	name[strcspn(name, "\n")] = '\0';
	text_copy(ret->comm, sizeof(ret->comm), comm && comm[0] ? comm : name);
	if (strcmp(ret->comm, name) != 0)
		return;
	proc_read("/proc", (int)pid, "cgroup", lines, sizeof(lines));
	path = cgroup_path(lines);
	last = path ? strrchr(path, '/') : NULL;
	if (last) {
		struct text t = TEXT(ret->unit);

		text_add(&t, "%s", last + 1);
	}
}
