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
#include "model/firewall/own_traffic.h"
#include "os/file.h"
#include "wire/cni/conf.h"
#include "wire/nl/port.h"

/* This directory has an entry for each interface. Listing it is much cheaper than a netlink dump. A
 * new interface that reuses a name gets a different inode. */
#define INTERFACES "/proc/sys/net/ipv4/conf"

#define CACHE_NAME   ".loden-veths.%zu"
#define CACHE_FLAGS  (O_CLOEXEC | O_NOFOLLOW | O_NONBLOCK)
#define CACHE_MODE   0600
#define LIMIT_CACHED 1024 /* the most veths in the cache; any others are inspected at each ADD */

/* The record of an inspected veth in the cache file. */
struct cached {
	uint64_t inode; /* the inode of the veth's entry in the directory INTERFACES */
	/* The pod's address in the range set; unset = the pod is of another network. */
	struct ip ip;
	/* The ifindex of the veth's bridge, or of the veth itself if it has no bridge. 0 if the
	 * veth's alias shows that it belongs to another network. */
	uint64_t link;
	uint64_t sum; /* the record's checksum, from sum_of() */
};

struct search {
	const struct call *c;
	const struct ipam_set *set;
	struct reserve_view *view;
	uint64_t context; /* the hash of boot ID and configuration, from context_of() */
	struct cached *old, *new;
	size_t n_old, n_new;
	bool has_skipped; /* the scan has skipped a veth because of its cache record */
	bool is_open;	  /* `pod` and `bridge` are set */
	struct pod pod;
	struct nl_link bridge;
};

struct veths {
	char (*names)[LINK_NAME_SIZE];
	size_t n;
};

/* Lists the veth names of the new pod, and of all pods that have a reservation in the range set. */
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

/* Returns the checksum of a cache record. It also covers the veth's name and s->context, so a
 * record becomes invalid if either changes. */
static uint64_t sum_of(const struct search *s, const char *veth, const struct cached *record)
{
	const uint64_t h = hash_text(s->context ^ record->inode, veth);

	return hash_bytes(h ^ record->link, record->ip.b, sizeof(record->ip.b));
}

static void read_cache(struct search *s, int dir_fd, const char *name)
{
	_cleanup_(file_close) int fd = openat(dir_fd, name, O_RDONLY | CACHE_FLAGS);
	const ssize_t n = fd < 0 ? 0 : read(fd, s->old, LIMIT_CACHED * sizeof(*s->old));

	s->n_old = n < 0 ? 0 : (size_t)n / sizeof(*s->old);
}

/* Overwrites the cache file in place. With O_TRUNC, ext4 would flush the file to disk at once. */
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

/* Returns whether the veth can be skipped. That is the case if its cache record has a reserved
 * address, or no address. */
static bool find_cached(const struct search *s, const struct dirent *veth, struct cached *ret)
{
	for (const struct cached *r = s->old; r < s->old + s->n_old; r++) {
		if (r->inode != veth->d_ino || r->sum != sum_of(s, veth->d_name, r))
			continue;
		if (is_unreserved(s->view, &r->ip))
			return false;
		*ret = *r;
		return true;
	}
	return false;
}

static void add_cached(struct search *s, const struct dirent *veth, struct cached record)
{
	record.inode = veth->d_ino;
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

/* Reads the pod's first address in the range set. Further addresses are ignored, because a pod
 * could otherwise take all free addresses. Returns whether the pod has such an address, or belongs
 * to another network. */
static bool inspect(struct search *s, const char *veth, struct cached *ret)
{
	struct nlsock *host = &s->pod.host;
	struct nl_list all = {s->c->arena};
	struct nl_buf b = NL_REQUEST;
	struct nl_link link;
	struct nl_addr addr;
	int r;

	if (!open_netlink(s) || pod_link(host, 0, veth, &link, NULL) != 0 || !link.peer_elsewhere)
		return false;
	/* Skips the veths of other networks, which may use the same range. The node's pod subnet is
	 * an exception, because no other network may use it. */
	if (!s->c->subnet_file && !cni_plan_is_of(s->c->conf.name, link.alias))
		return true;
	ret->link = link.master ?: link.ifindex;
	nl_port_dump_addrs(&b, &(struct nl_port){.peer = link.peer, .peer_nsid = link.peer_nsid},
			   !ip_is_v4(&s->set->ranges[0].subnet.ip), nlsock_seq(host));
	r = nlsock_list(host, &b, &all, NULL);
	for (size_t i = 0; i < all.n; i++) {
		if (nl_addr_decode(&all.v[i], &addr) == 0 &&
		    ipam_set_contains(s->set, &addr.cidr.ip)) {
			ret->ip = addr.cidr.ip;
			return true;
		}
	}
	/* The veth is on another bridge. */
	return r == 0 && link.master && link.master != s->bridge.ifindex;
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

/* Inspects the veths that belong to no reservation. It adds their unreserved addresses to s->view,
 * and caches the veths that have no such address. */
static void scan(struct search *s)
{
	const struct veths known = known_veths(s->c, s->set, s->view);
	DIR *dir = opendir(INTERFACES);

	if (!dir)
		return;
	for (const struct dirent *e = readdir(dir); e; e = readdir(dir)) {
		struct cached found = {0};

		if (!is_unknown_veth(&known, e->d_name))
			continue;
		if (find_cached(s, e, &found))
			s->has_skipped = true;
		else if (!inspect(s, e->d_name, &found))
			continue;
		if (is_unreserved(s->view, &found.ip))
			insert_sorted(s->view, &found.ip, s->c->arena);
		else
			add_cached(s, e, found);
	}
	closedir(dir);
}

static int on_neigh(void *ret, const struct nl_msg *m)
{
	return nl_neigh_decode(m, ret);
}

static int request_neigh(struct nlsock *host, enum nl_lookup_neigh_verb verb, struct nl_neigh *n)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;

	nl_lookup_neigh(&b, verb, n->ifindex, &n->ip, nlsock_seq(host));
	return nlsock_request(host, &b, on_neigh, n, &ack);
}

/* Returns whether an ARP request or a neighbour solicitation for the address gets no reply. It does
 * not wait, because a veth normally delivers both packets within the system call. */
static bool is_unanswered(struct nlsock *host, uint32_t ifindex, const struct ip *ip)
{
	struct nl_neigh n = {.ifindex = ifindex, .ip = *ip};

	if (request_neigh(host, NL_LOOKUP_NEIGH_GET, &n) == 0) {
		if (mac_is_set(&n.mac) && !n.stale)
			return false;
		request_neigh(host, NL_LOOKUP_NEIGH_DELETE, &n);
	}
	if (request_neigh(host, NL_LOOKUP_NEIGH_RESOLVE, &n) < 0 ||
	    request_neigh(host, NL_LOOKUP_NEIGH_GET, &n) < 0 || mac_is_set(&n.mac))
		return false;
	/* Deletes the incomplete neighbour entry. It would delay packets to the new pod until the
	 * kernel's next ARP request or solicitation. */
	request_neigh(host, NL_LOOKUP_NEIGH_DELETE, &n);
	return true;
}

/* Returns whether a veth that was skipped may have taken this address since the veth was cached. */
static bool is_cache_in_doubt(struct search *s, const struct ip *ip)
{
	struct nl_route route;

	if (!s->has_skipped || !open_netlink(s))
		return false;
	if (nlsock_route(&s->pod.host, &(struct nl_lookup_packet){.to = *ip}, &route) < 0)
		return true;
	for (const struct cached *r = s->old; r < s->old + s->n_old; r++) {
		if (r->link == route.oif)
			return ip_is_set(&route.via) || !is_unanswered(&s->pod.host, route.oif, ip);
	}
	return false;
}

static int scan_and_choose(struct search *s, struct ipam_facts facts, struct cni_ip *ret,
			   struct err *err)
{
	scan(s);
	facts.taken = s->view->taken;
	facts.n_taken = s->view->n_taken;
	return ipam_choose(s->set, &facts, s->c->arena, ret, err);
}

int unreserved_choose(const struct call *c, const struct unreserved_request *request,
		      struct reserve_view *view, struct cni_ip *ret, struct err *err)
{
	static struct cached old[LIMIT_CACHED], new[LIMIT_CACHED]; /* unused pages need no memory */
	const struct reserve *store = request->store;
	const struct ipam_facts facts = {.last = reserve_last(store, request->set_index),
					 .wanted = request->wanted};
	struct search s = {.c = c, .set = request->set, .view = view, .old = old, .new = new};
	struct cni_ip chosen;
	char cache[40];
	int r;

	s.context = context_of(c, s.set, store->boot);
	snprintf(cache, sizeof(cache), CACHE_NAME, request->set_index);
	read_cache(&s, store->dir_fd, cache);
	r = scan_and_choose(&s, facts, &chosen, err);
	if (r == 0 && is_cache_in_doubt(&s, &chosen.address.ip)) {
		unlinkat(store->dir_fd, cache, 0);
		s.n_old = s.n_new = 0;
		r = scan_and_choose(&s, facts, &chosen, err);
	}
	if (s.n_new != s.n_old || memcmp(old, new, s.n_new * sizeof(*new)) != 0)
		write_cache(&s, store->dir_fd, cache);
	if (s.is_open)
		pod_close(&s.pod);
	if (r == 0)
		*ret = chosen;
	return r;
}
