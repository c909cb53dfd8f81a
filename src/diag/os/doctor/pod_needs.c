/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/doctor/pod_needs.h"

#include <dirent.h>
#include <errno.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "diag/os/doctor/process.h"
#include "diag/os/node/link_list.h"
#include "diag/os/node/ptp_pods.h"
#include "model/health/facts.h"
#include "os/reserve.h"
#include "os/subnet_env.h"
#include "wire/nl/rt.h"

#define RESERVED_DIR "/var/lib/cni/networks"
#define BRIDGES_MAX  32

/* ---- disks ---- */

/* Adds the free space of each directory that the pod network needs. Missing directories are
 * skipped, because inside a pod their parents would be on the file system of the pod's image. */
static void add_disks(struct text *facts)
{
	size_t n = 0;

	static const char *const dirs[] = {"/var/lib/cni", "/var/lib/kubelet", "/run/flannel",
					   "/etc/cni/net.d", "/opt/cni/bin"};

	for (size_t i = 0; i < ARRAY_SIZE(dirs); i++) {
		char name[40];
		struct statvfs fs;

		if (statvfs(dirs[i], &fs) < 0)
			continue;
		snprintf(name, sizeof(name), "disk%s", dirs[i]);
		facts_add(facts, name, "%s free %llu KiB%s", fs.f_flag & ST_RDONLY ? "ro" : "rw",
			  (unsigned long long)fs.f_bfree * fs.f_frsize >> 10,
			  fs.f_files && fs.f_ffree < 8 ? " no inodes" : "");
		n++;
	}
	facts_add(facts, "disk/", "%zu", n);
}

/* ---- addresses ---- */

static struct cidr add_subnet(const struct pod_needs *p, struct text *facts)
{
	struct envfile_previous env;
	char buf[CIDR_STRLEN];
	const int r = subnet_env_previous(p->subnet_file, &env);

	if (r < 0 && r != -ENOENT)
		facts_add(facts, "cni/subnet", "? %s: %s", p->subnet_file, strerror(-r));
	else if (r < 0)
		facts_add(facts, "cni/subnet", "none, because there is no %s", p->subnet_file);
	else
		facts_add(facts, "cni/subnet", "%s in %s", cidr_format(&env.subnet, buf),
			  p->subnet_file);
	return env.subnet;
}

/* Counts the reserved addresses of one CNI network. host-local has a file for each address.
 * Addresses of an earlier subnet are ignored. */
static void add_network(struct text *facts, const char *network, const struct cidr *subnet)
{
	char path[FILE_PATH_SIZE], name[FACT_NAME_SIZE];
	DIR *d = opendir(file_in_dir(RESERVED_DIR, network, path));
	size_t n = 0, n_untraced = 0;

	for (struct dirent *e = d ? readdir(d) : NULL; e; e = readdir(d)) {
		struct ip ip;

		if (!ip_parse(e->d_name, &ip) || !cidr_contains(subnet, &ip))
			continue;
		n++;
		n_untraced += reserve_is_untraced(dirfd(d), e->d_name);
	}
	if (d)
		closedir(d);
	text_add(&TEXT(name), "cni/reserved/%s", network);
	facts_add(facts, name, "%zu", n);
	text_add(&TEXT(name), "cni/untraced/%s", network);
	facts_add(facts, name, "%zu", n_untraced);
}

static void add_reserved(struct text *facts, const struct cidr *subnet)
{
	DIR *d = opendir(RESERVED_DIR);
	size_t n = 0;

	if (!d && errno != ENOENT) {
		facts_unknown(facts, "cni/reserved/", strerror(errno));
		return;
	}
	for (struct dirent *e = d ? readdir(d) : NULL; e; e = readdir(d)) {
		if (strpbrk(e->d_name, ". \t\r\n") || !cidr_is_set(subnet))
			continue;
		add_network(facts, e->d_name, subnet);
		n++;
	}
	if (d)
		closedir(d);
	facts_add(facts, "cni/reserved/", "%zu", n);
}

/* ---- bridges ---- */

static void add_bridge(struct text *facts, const struct iface *bridge, const struct links *links,
		       const struct nl_list *addrs)
{
	char list[200] = "", buf[CIDR_STRLEN];
	struct text t = TEXT(list);
	size_t n_ports = 0;
	struct nl_addr a;

	for (size_t i = 0; i < links->n; i++)
		n_ports += links->v[i].iface.master == bridge->ifindex;
	for (size_t i = 0; i < addrs->n; i++) {
		if (nl_addr_decode(&addrs->v[i], &a) == 0 && a.ifindex == bridge->ifindex &&
		    !ip_is_link_local(&a.cidr.ip))
			text_add(&t, " %s", cidr_format(&a.cidr, buf));
	}
	facts_add(facts, FACT_NAME("cni/bridge/%s", bridge->name), "%zu port%s, addresses%s",
		  n_ports, n_ports == 1 ? "" : "s", list);
}

static void add_bridges(struct text *facts)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	struct nlsock s = NLSOCK_CLOSED;
	struct nl_buf b = NL_REQUEST;
	struct links links = {0};
	struct nl_list addrs = {&links.arena};
	struct err err = {"links keep changing"};
	int r = nlsock_open(&s, NETLINK_ROUTE, rx, &err);
	size_t n = 0;

	nl_rt_dump(&b, OBJECT_ADDR, 0, false, nlsock_seq(&s));
	if (r == 0)
		r = nlsock_list(&s, &b, &addrs, &err);
	if (r == 0)
		r = links_read(&links, &s, &err);
	for (size_t i = 0; r == 0 && i < links.n && n < BRIDGES_MAX; i++) {
		if (links.v[i].link.kind != LINK_BRIDGE)
			continue;
		add_bridge(facts, &links.v[i].iface, &links, &addrs);
		n++;
	}
	facts_end(facts, "cni/bridge/", n, r != 0 ? err.text : NULL);
	nlsock_close(&s);
	arena_fini(&links.arena);
}

/* ---- control groups ---- */

/* Finds a pod cgroup that shows a mismatch of cgroup drivers. If kubelet uses the systemd driver
 * and containerd does not, the cgroup gets the name that was meant for systemd:
 * "kubepods-pod1.slice:cri-containerd:2". */
static void add_wrong_group(struct text *facts)
{
	char path[48], text[4096], *group;
	struct host_process p;

	for (void *at = NULL; process_next(&at, &p);) {
		snprintf(path, sizeof(path), "/proc/%d/cgroup", p.pid);
		if (file_read(path, text, sizeof(text), NULL) < 0)
			continue;
		group = strstr(text, ".slice:cri-containerd:");
		if (!group)
			continue;
		group[strcspn(group, "\n")] = '\0';
		while (group > text && group[-1] != '\n')
			group--;
		facts_add(facts, "runtime/wrong-group", "%s: %s", path, group);
		return;
	}
	facts_add(facts, "runtime/wrong-group", "none");
}

void pod_needs_collect(const struct pod_needs *p, struct text *facts)
{
	struct cidr subnet;

	add_disks(facts);
	facts_add(facts, "cni/pods-bridge", "%s", p->bridge);
	subnet = add_subnet(p, facts);
	add_reserved(facts, &subnet);
	add_bridges(facts);
	ptp_pods_collect(facts);
	add_wrong_group(facts);
}
