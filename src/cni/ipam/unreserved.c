/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/ipam/unreserved.h"

#include <dirent.h>
#include <string.h>

#include "cni/pod.h"
#include "core/cni/ipam.h"
#include "model/own_traffic.h"
#include "wire/nl/port.h"

/* This directory has an entry for each interface, and is much cheaper than a netlink dump. */
#define INTERFACES "/proc/sys/net/ipv4/conf"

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
	for (size_t i = 0; i < known->n; i++) {
		if (strcmp(known->names[i], name) == 0)
			return false;
	}
	return text_begins(name, "veth") && !own_traffic_is_link(name);
}

/* Reads the pod's first address in the set. Further ones do not count: a pod may be able to add all
 * that are free. */
static bool read_address(const struct call *c, struct nlsock *host, const char *veth,
			 const struct ipam_set *set, struct ip *ret)
{
	struct nl_list all = {c->arena};
	struct nl_buf b = NL_REQUEST;
	struct nl_link link;
	struct nl_addr addr;

	if (pod_link(host, 0, veth, &link, NULL) != 0 || !link.peer_elsewhere)
		return false;
	/* Other networks may use the same range, unless it is the node's subnet. */
	if (!c->subnet_file && !cni_plan_is_of(c->conf.name, link.alias))
		return false;
	nl_port_dump_addrs(&b, &(struct nl_port){.peer = link.peer, .peer_nsid = link.peer_nsid},
			   !ip_is_v4(&set->ranges[0].subnet.ip), nlsock_seq(host));
	nlsock_list(host, &b, &all, NULL);
	for (size_t i = 0; i < all.n; i++) {
		if (nl_addr_decode(&all.v[i], &addr) == 0 &&
		    ipam_set_contains(set, &addr.cidr.ip)) {
			*ret = addr.cidr.ip;
			return true;
		}
	}
	return false;
}

static void insert_sorted(struct reserve_view *view, const struct ip *ip, struct arena *a)
{
	struct ip *taken;
	size_t at = 0;

	while (at < view->n_taken && ip_cmp(&view->taken[at], ip) < 0)
		at++;
	if (at < view->n_taken && ip_eq(&view->taken[at], ip))
		return;
	taken = arena_array(a, struct ip, view->n_taken + 1);
	for (size_t i = 0; i < view->n_taken; i++)
		taken[i < at ? i : i + 1] = view->taken[i];
	taken[at] = *ip;
	view->taken = taken;
	view->n_taken++;
}

void unreserved_add(const struct call *c, const struct ipam_set *set, struct reserve_view *view)
{
	const struct veths known = known_veths(c, set, view);
	DIR *dir = opendir(INTERFACES);
	bool is_open = false;
	struct pod p = {0};
	struct ip ip;

	if (!dir)
		return;
	for (const struct dirent *e = readdir(dir); e; e = readdir(dir)) {
		if (!is_unknown_veth(&known, e->d_name))
			continue;
		is_open = is_open || pod_open(&p, NULL) == 0;
		if (is_open && read_address(c, &p.host, e->d_name, set, &ip))
			insert_sorted(view, &ip, c->arena);
	}
	if (is_open)
		pod_close(&p);
	closedir(dir);
}
