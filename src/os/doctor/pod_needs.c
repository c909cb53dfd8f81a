/* SPDX-License-Identifier: Apache-2.0 */
#include "os/doctor/pod_needs.h"

#include <dirent.h>
#include <errno.h>
#include <linux/netlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/statvfs.h>

#include "model/facts.h"
#include "os/doctor/process.h"
#include "os/kernel/nlsock.h"
#include "os/subnet_env.h"
#include "wire/nl/ifaces.h"
#include "wire/nl/link.h"
#include "wire/nl/rt.h"

#define RESERVED_DIR "/var/lib/cni/networks"
#define BRIDGES_MAX  32

/* ---- disks ---- */

/* Only directories that exist: in a pod, the others belong to its image. */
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

/* host-local has a file for each address. Those of an earlier subnet do not matter. */
static size_t count_reserved(const char *network, const struct cidr *subnet)
{
	char path[FILE_PATH_SIZE];
	DIR *d = opendir(file_in_dir(RESERVED_DIR, network, path));
	size_t n = 0;

	for (struct dirent *e = d ? readdir(d) : NULL; e; e = readdir(d)) {
		struct ip ip;

		n += ip_parse(e->d_name, &ip) && cidr_contains(subnet, &ip);
	}
	if (d)
		closedir(d);
	return n;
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
		char name[FACT_NAME_SIZE];

		if (strpbrk(e->d_name, ". \t\r\n") || !cidr_is_set(subnet))
			continue;
		text_add(&TEXT(name), "cni/reserved/%s", e->d_name);
		facts_add(facts, name, "%zu", count_reserved(e->d_name, subnet));
		n++;
	}
	if (d)
		closedir(d);
	facts_add(facts, "cni/reserved/", "%zu", n);
}

/* ---- bridges ---- */

struct bridge {
	uint32_t ifindex;
	char name[LINK_NAME_SIZE], addrs[200];
	size_t n_ports;
};

struct bridges {
	struct bridge v[BRIDGES_MAX];
	size_t n;
	struct devmap none;
};

static struct bridge *find_bridge(struct bridges *b, uint32_t ifindex)
{
	for (size_t i = 0; ifindex && i < b->n; i++) {
		if (b->v[i].ifindex == ifindex)
			return &b->v[i];
	}
	return NULL;
}

static int on_bridge(void *arg, const struct nl_msg *m)
{
	struct bridges *b = arg;
	struct nl_role link;

	if (nl_role_decode(m, &b->none, &link) != 0 || link.link.kind != LINK_BRIDGE ||
	    b->n == BRIDGES_MAX)
		return 0;
	b->v[b->n].ifindex = link.ifindex;
	memcpy(b->v[b->n++].name, link.link.name, LINK_NAME_SIZE);
	return 0;
}

static int on_port(void *arg, const struct nl_msg *m)
{
	struct bridge *bridge;
	struct iface iface;

	if (nl_ifaces_iface(m, &iface) != 0)
		return 0;
	bridge = find_bridge(arg, iface.master);
	if (bridge)
		bridge->n_ports++;
	return 0;
}

static int on_addr(void *arg, const struct nl_msg *m)
{
	struct iface_addr addr;
	struct bridge *bridge;
	char buf[CIDR_STRLEN];
	uint32_t ifindex;

	if (nl_ifaces_addr(m, &ifindex, &addr) != 0 || ip_is_link_local(&addr.cidr.ip))
		return 0;
	bridge = find_bridge(arg, ifindex);
	if (bridge)
		text_add(&(struct text){.buf = bridge->addrs,
					.size_bytes = sizeof(bridge->addrs),
					.len = strlen(bridge->addrs)},
			 " %s", cidr_format(&addr.cidr, buf));
	return 0;
}

static void add_bridges(struct text *facts)
{
	static nlsock_msg_fn *const fns[] = {on_bridge, on_port, on_addr};
	static uint8_t rx[NLSOCK_RX_BYTES];
	static struct bridges bridges;
	struct nlsock s = NLSOCK_CLOSED;
	struct err err = {0};
	int r = nlsock_open(&s, NETLINK_ROUTE, rx, &err);

	for (size_t i = 0; r == 0 && i < ARRAY_SIZE(fns); i++) {
		struct nl_buf b = NL_REQUEST;

		if (fns[i] == on_addr)
			nl_rt_dump(&b, OBJECT_ADDR, 0, false, nlsock_seq(&s));
		else
			nl_link_dump(&b, nlsock_seq(&s));
		r = nlsock_dump(&s, &b, fns[i], &bridges, &err);
	}
	nlsock_close(&s);
	if (r != 0) {
		facts_unknown(facts, "cni/bridge/", r < 0 ? err.text : "links keep changing");
		return;
	}
	for (size_t i = 0; i < bridges.n; i++) {
		char name[40];

		snprintf(name, sizeof(name), "cni/bridge/%s", bridges.v[i].name);
		facts_add(facts, name, "%zu port%s, addresses%s", bridges.v[i].n_ports,
			  bridges.v[i].n_ports == 1 ? "" : "s", bridges.v[i].addrs);
	}
	facts_add(facts, "cni/bridge/", "%zu", bridges.n);
}

/* ---- control groups ---- */

/* If kubelet names the group for systemd, and containerd makes it by itself, it gets the name that
 * was meant for systemd: "kubepods-pod1.slice:cri-containerd:2". */
static void add_wrong_group(struct text *facts)
{
	char path[48], text[4096], *group;
	struct process p;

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
	add_wrong_group(facts);
}
