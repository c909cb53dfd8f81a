/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/ipam/unreserved.h"

#include <dirent.h>
#include <fcntl.h>
#include <stdio.h>
#include <string.h>
#include <unistd.h>

#include "base/hash.h"
#include "cni/pod.h"
#include "core/cni/ipam.h"
#include "model/own_traffic.h"
#include "os/file.h"
#include "wire/cni/conf.h"
#include "wire/nl/port.h"

/* This directory has an entry for each interface, and is much cheaper than a netlink dump. An
 * interface that reuses a name gets another inode. */
#define INTERFACES "/proc/sys/net/ipv4/conf"

#define CACHE_NAME   ".loden-veths.%zu"
#define CACHE_FLAGS  (O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
#define CACHE_MODE   0600
#define LIMIT_CACHED 1024 /* further veths are inspected at each ADD */

/* An inspected veth, as the cache file has it. */
struct cached {
	uint64_t inode; /* in INTERFACES */
	struct ip ip;	/* its address in the set; unset = it belongs to another network */
	uint64_t sum;	/* sum_of() */
};

struct search {
	const struct call *c;
	const struct ipam_set *set;
	const struct reserve_view *view;
	uint64_t context; /* context_of() */
	struct cached *old, *new;
	size_t n_old, n_new;
	bool is_open; /* the next two are set */
	struct pod pod;
	struct nl_link bridge;
};

struct veths {
	char (*names)[LINK_NAME_SIZE];
	size_t n;
};

/* Lists the veths of the pods that have a reservation in the set, and that of the new pod. */
static struct veths known_veths(const struct call *c, const struct ipam_set *set,
				const struct reserve_view *view)
{
	struct veths known = {arena_calloc(c->arena, view->n_entries + 1, LINK_NAME_SIZE)};
	struct cni_plan_owner owner = {.network = c->conf.name,
				       .container_id = c->env.container_id,
				       .ifname = c->env.ifname};

	cni_plan_veth_name(&owner, 0, known.names[known.n++]);
	for (size_t i = 0; i < view->n_entries; i++) {
		const struct reserve_entry *e = &view->entries[i];
		struct ip ip;

		owner.container_id = e->owner.container_id;
		owner.ifname = e->owner.ifname;
		if (owner.ifname && ip_parse(e->name, &ip) && ipam_set_contains(set, &ip))
			cni_plan_veth_name(&owner, 0, known.names[known.n++]);
	}
	return known;
}

static bool is_unknown_veth(const struct veths *known, const char *name)
{
	char padded[LINK_NAME_SIZE] = "";

	text_copy(padded, sizeof(padded), name);
	for (size_t i = 0; i < known->n; i++) {
		if (memcmp(known->names[i], padded, sizeof(padded)) == 0)
			return false;
	}
	return text_begins(name, "veth") && !own_traffic_is_link(name);
}

/* Hashes the boot ID and the network configuration. A change of either invalidates the cache. */
static uint64_t context_of(const struct call *c, const struct ipam_set *set, const char *boot)
{
	uint64_t h = hash_text(HASH_SEED, boot);

	h = hash_text(h, c->subnet_file ?: "");
	h = hash_text(h, cni_conf_bridge_name(c->root));
	return hash_bytes(h, set->ranges, set->n * sizeof(*set->ranges));
}

/* Returns a checksum that fails for a damaged record, and for one of another name or context. */
static uint64_t sum_of(const struct search *s, const char *veth, const struct cached *record)
{
	return hash_bytes(hash_text(s->context ^ record->inode, veth), record->ip.b,
			  sizeof(record->ip.b));
}

static void read_cache(struct search *s, int dir_fd, const char *name)
{
	_cleanup_(file_close) int fd = openat(dir_fd, name, O_RDONLY | CACHE_FLAGS);
	const ssize_t n = fd < 0 ? 0 : read(fd, s->old, LIMIT_CACHED * sizeof(*s->old));

	s->n_old = n < 0 ? 0 : (size_t)n / sizeof(*s->old);
}

/* Overwrites the file in place. After O_TRUNC, ext4 would write it to disk at once. */
static void write_cache(const struct search *s, int dir_fd, const char *name)
{
	_cleanup_(file_close) int fd =
		openat(dir_fd, name, O_WRONLY | O_CREAT | CACHE_FLAGS, CACHE_MODE);
	const size_t size = s->n_new * sizeof(*s->new);

	if (fd < 0 || write(fd, s->new, size) < 0 || ftruncate(fd, (off_t)size) < 0)
		unlinkat(dir_fd, name, 0);
}

static bool is_unreserved(const struct reserve_view *view, const struct ip *ip)
{
	for (size_t i = 0; i < view->n_taken; i++) {
		if (ip_eq(&view->taken[i], ip))
			return false;
	}
	return ip_is_set(ip);
}

/* Returns whether the veth can be skipped: its cached address is reserved, or it has none. */
static bool find_cached(const struct search *s, const struct dirent *veth, struct ip *ret)
{
	for (const struct cached *r = s->old; r < s->old + s->n_old; r++) {
		if (r->inode != veth->d_ino || r->sum != sum_of(s, veth->d_name, r))
			continue;
		if (is_unreserved(s->view, &r->ip))
			return false;
		*ret = r->ip;
		return true;
	}
	return false;
}

static void add_cached(struct search *s, const struct dirent *veth, const struct ip *ip)
{
	struct cached record = {.inode = veth->d_ino, .ip = *ip};

	record.sum = sum_of(s, veth->d_name, &record);
	if (s->n_new < LIMIT_CACHED)
		s->new[s->n_new++] = record;
}

static bool open_netlink(struct search *s)
{
	if (!s->is_open && pod_open(&s->pod, NULL) == 0) {
		s->is_open = true;
		pod_link(&s->pod.host, 0, cni_conf_bridge_name(s->c->root), &s->bridge, NULL);
	}
	return s->is_open;
}

/* Reads the pod's first address in the set. Further ones do not count: a pod may be able to add all
 * that are free. Returns whether it has one, or belongs to another network. */
static bool inspect(struct search *s, const char *veth, struct ip *ret)
{
	struct nlsock *host = &s->pod.host;
	struct nl_list all = {s->c->arena};
	struct nl_buf b = NL_REQUEST;
	struct nl_link link;
	struct nl_addr addr;
	int r;

	if (!open_netlink(s) || pod_link(host, 0, veth, &link, NULL) != 0 || !link.peer_elsewhere)
		return false;
	/* Other networks may use the same range, unless it is the node's subnet. */
	if (!s->c->subnet_file && !cni_plan_is_of(s->c->conf.name, link.alias))
		return true;
	nl_port_dump_addrs(&b, &(struct nl_port){.peer = link.peer, .peer_nsid = link.peer_nsid},
			   !ip_is_v4(&s->set->ranges[0].subnet.ip), nlsock_seq(host));
	r = nlsock_list(host, &b, &all, NULL);
	for (size_t i = 0; i < all.n; i++) {
		if (nl_addr_decode(&all.v[i], &addr) == 0 &&
		    ipam_set_contains(s->set, &addr.cidr.ip)) {
			*ret = addr.cidr.ip;
			return true;
		}
	}
	return r == 0 && link.master && link.master != s->bridge.ifindex; /* on another bridge */
}

static void insert_sorted(struct reserve_view *view, const struct ip *ip, struct arena *a)
{
	struct ip *taken;
	size_t at = 0;

	while (at < view->n_taken && ip_cmp(&view->taken[at], ip) < 0)
		at++;
	taken = arena_array(a, struct ip, view->n_taken + 1);
	for (size_t i = 0; i < view->n_taken; i++)
		taken[i < at ? i : i + 1] = view->taken[i];
	taken[at] = *ip;
	view->taken = taken;
	view->n_taken++;
}

void unreserved_add(const struct call *c, const struct reserve *store, const struct ipam_set *set,
		    size_t set_index, struct reserve_view *view)
{
	static struct cached old[LIMIT_CACHED], new[LIMIT_CACHED]; /* unused pages cost nothing */
	const struct veths known = known_veths(c, set, view);
	struct search s = {.c = c, .set = set, .view = view, .old = old, .new = new};
	DIR *dir = opendir(INTERFACES);
	char cache[40];

	if (!dir)
		return;
	s.context = context_of(c, set, store->boot);
	snprintf(cache, sizeof(cache), CACHE_NAME, set_index);
	read_cache(&s, store->dir_fd, cache);
	for (const struct dirent *e = readdir(dir); e; e = readdir(dir)) {
		struct ip ip = {{0}};

		if (!is_unknown_veth(&known, e->d_name))
			continue;
		if (!find_cached(&s, e, &ip) && !inspect(&s, e->d_name, &ip))
			continue;
		if (is_unreserved(view, &ip))
			insert_sorted(view, &ip, c->arena);
		else
			add_cached(&s, e, &ip);
	}
	if (s.n_new != s.n_old || memcmp(old, new, s.n_new * sizeof(*new)) != 0)
		write_cache(&s, store->dir_fd, cache);
	if (s.is_open)
		pod_close(&s.pod);
	closedir(dir);
}
