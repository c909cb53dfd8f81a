/* SPDX-License-Identifier: Apache-2.0 */
/* Finds the program or interface that uses the UDP port that the overlay needs. */
#include <dirent.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/process.h"
#include "diag/os/node/handshakes.h"
#include "diag/os/node/link_list.h"
#include "diag/os/node/pod_network.h"
#include "os/proc.h"

/* Returns whether the process has a descriptor of `file`, such as "socket:[5678]". */
static bool has_file(const struct host_process *p, const char *file)
{
	char path[64], target[64];
	struct dirent *e;
	bool found = false;
	ssize_t n;
	DIR *d;

	snprintf(path, sizeof(path), "/proc/%d/fd", p->pid);
	d = opendir(path);
	while (d && !found && (e = readdir(d))) {
		n = readlinkat(dirfd(d), e->d_name, target, sizeof(target) - 1);
		target[MAX(n, 0)] = '\0';
		found = strcmp(target, file) == 0;
	}
	if (d)
		closedir(d);
	return found;
}

static void add_program(struct text *facts, const char *name, unsigned long inode)
{
	struct host_process p;
	char file[64];

	snprintf(file, sizeof(file), "socket:[%lu]", inode);
	for (void *at = NULL; process_next(&at, &p);) {
		if (!has_file(&p, file))
			continue;
		p.name[strcspn(p.name, " ")] = '\0';
		facts_add(facts, name, "by program %s process %d", FACT_WORD(p.name), p.pid);
		return;
	}
	facts_unknown(facts, name, "its program cannot be seen from here");
}

static void add_port(struct text *facts, const struct links *l, const struct pod_network_family *of)
{
	const char *name = FACT_NAME("udp/%u", of->port);
	struct proc_net_socket socket;

	/* A tunnel interface holds its UDP port only while it is up. */
	for (size_t i = 0; i < l->n; i++) {
		const struct link *link = &l->v[i].link;

		if (link->up && (strcmp(link->name, of->overlay) == 0 ||
				 (link->kind == LINK_VXLAN && link->vxlan.port == of->port))) {
			facts_add(facts, name, "by link %s", link->name);
			return;
		}
		if (link->up && link->kind == LINK_WIREGUARD &&
		    handshakes_port(link->name) == of->port) {
			facts_add(facts, name, "by wireguard %s", FACT_WORD(link->name));
			return;
		}
	}
	if (proc_find_socket("/proc", false, of->port, &socket))
		add_program(facts, name, socket.inode);
	else
		facts_add(facts, name, "free");
}

void collect_udp_port(struct text *facts, const struct links *l)
{
	const struct pod_network_family *of = pod_network()->of;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (of[v6].port && (!v6 || of[IPV6].port != of[IPV4].port))
			add_port(facts, l, &of[v6]);
	}
}
