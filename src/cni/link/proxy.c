/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/link/proxy.h"

#include <string.h>

#include "cni/plugins.h"
#include "cni/pod.h"
#include "os/file.h"
#include "os/reserve.h"
#include "wire/cni/conf.h"
#include "wire/nl/proxy.h"

static void change(struct nlsock *s, uint32_t bridge, const struct ip *ip, bool add)
{
	struct nl_buf b = NL_REQUEST;

	pod_request(s, &b, nl_proxy_put(&b, bridge, ip, add, nlsock_seq(s)), "proxy", NULL);
}

static void follow(struct nlsock *s, uint32_t bridge, const struct nl_list *all,
		   const struct reserve_view *want)
{
	struct nl_neigh *have = arena_array(all->a, struct nl_neigh, all->n);
	bool *is_wanted = arena_array(all->a, bool, all->n);
	size_t n = 0;

	for (size_t i = 0; i < all->n; i++)
		n += nl_neigh_decode(&all->v[i], &have[n]) == 0 && have[n].ifindex == bridge;
	for (size_t i = 0; i < want->n_taken; i++) {
		size_t at = 0;

		if (ip_is_v4(&want->taken[i]))
			continue;
		while (at < n && !ip_eq(&have[at].ip, &want->taken[i]))
			at++;
		if (at < n)
			is_wanted[at] = true;
		else
			change(s, bridge, &want->taken[i], true);
	}
	for (size_t i = 0; i < n; i++) {
		if (have[i].protocol == ROUTE_PROTO_LODEN && !is_wanted[i])
			change(s, bridge, &have[i].ip, false);
	}
}

void proxy_follow(struct call *c)
{
	_cleanup_(reserve_close) struct reserve store = RESERVE_CLOSED;
	struct nl_list all = {c->arena};
	struct nl_buf b = NL_REQUEST;
	struct reserve_view want = {0};
	struct nl_link link;
	struct bridge_conf conf;
	struct err err = {0};
	struct pod p = {0};

	/* host_local_look_up() locks the reservations. That lock also keeps other calls from
	 * changing the proxy entries. */
	if (!c->subnet_file || strcmp(c->conf.ipam_type, "host-local") != 0 ||
	    cni_conf_bridge(c->root, "", c->arena, &conf, &err) < 0 ||
	    !file_is_on("/proc/sys/net/ipv6/conf/%s/proxy_ndp", conf.gateway) ||
	    host_local_look_up(c, &store, &want, &err) < 0 || pod_open(&p, &err) < 0)
		return;
	if (pod_link(&p.host, 0, conf.gateway, &link, &err) == 0) {
		nl_proxy_dump(&b, nlsock_seq(&p.host));
		if (nlsock_list(&p.host, &b, &all, &err) == 0)
			follow(&p.host, link.ifindex, &all, &want);
	}
	pod_close(&p);
}
