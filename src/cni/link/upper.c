/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/link/upper.h"

#include <errno.h>
#include <linux/rtnetlink.h>

#include "cni/link/check.h"

/* Finds the interface of the first default route. */
static int find_default(struct nlsock *s, struct arena *a, uint32_t *ret_ifindex, struct err *err)
{
	struct nl_route *routes;
	size_t n;
	int r = pod_routes(s, a, &routes, &n, err);

	for (size_t i = 0; r == 0 && i < n; i++) {
		if (routes[i].dst.len == 0 && routes[i].table == RT_TABLE_MAIN && routes[i].oif) {
			*ret_ifindex = routes[i].oif;
			return 0;
		}
	}
	return r < 0 ? r : err_set(err, -ENODEV, "no default route interface found");
}

static int find_master(struct pod *p, const struct cni_upper_conf *conf, struct arena *a,
		       struct nl_link *ret, struct err *err)
{
	struct nlsock *s = conf->in_pod ? &p->inside : &p->host;
	uint32_t ifindex = 0;
	int r = *conf->master ? 0 : find_default(s, a, &ifindex, err);

	if (r == 0)
		r = pod_link(s, ifindex, conf->master, ret, err);
	return r == POD_NO_LINK
		       ? err_set(err, -ENODEV, "failed to lookup master \"%s\": Link not found",
				 conf->master)
		       : r;
}

/* ---- ADD, DEL ---- */

static int create_link(struct attach *x, struct err *err)
{
	const struct upper *u = x->conf;
	const struct cni_upper_conf *conf = &u->conf;
	struct nl_pod_new link = {
		.kind = u->kind,
		.mode = conf->mode,
		.queue_len = conf->queue_len,
		.mtu_bytes = (uint32_t)conf->mtu_bytes,
		.mac = conf->mac,
		.netns_fd = conf->in_pod ? -1 : x->pod->netns_fd,
	};
	struct nl_link master = {0};
	int r;

	r = pod_enter(x->pod, err);
	if (r == 0)
		r = find_master(x->pod, conf, x->c->arena, &master, err);
	if (r < 0)
		return r;
	if (conf->mtu_bytes < 0 || (uint32_t)conf->mtu_bytes > master.mtu_bytes)
		return err_set(err, -EINVAL, "invalid MTU %d, must be [0, master MTU(%u)]",
			       conf->mtu_bytes, master.mtu_bytes);
	link.lower = master.ifindex;
	return attach_create(x, &link, err);
}

static int connect_pod(struct attach *x, struct err *err)
{
	const struct upper *u = x->conf;
	const bool notify = u->kind != NL_LINK_VLAN;
	const struct cni_plan_pod how = {.arp_notify = notify, .ndisc_notify = notify};

	return attach_configure(x, &how, &u->conf.dns, err);
}

int upper_add(struct attach *x, const struct upper *u, struct cni_result *ret)
{
	x->conf = u;
	x->create_link = create_link;
	return attach_add(x, connect_pod, ret);
}

int upper_del(struct call *c)
{
	return attach_del(attach_new(c));
}

/* ---- CHECK ---- */

static int compare(struct link_check *x, struct err *err)
{
	const struct upper *u = x->conf;
	struct nl_link master = {0};
	int r;

	r = check_pod_link(x, u->kind, err);
	if (r == 0 && *u->conf.master)
		r = find_master(x->pod, &u->conf, x->c->arena, &master, err);
	if (r < 0)
		return r;
	if (x->link.mode != u->conf.mode)
		return err_set(err, -EINVAL, "Container %s %s does not match expected value: %s",
			       nl_link_kind_names[u->kind], u->kind == NL_LINK_VLAN ? "ID" : "mode",
			       u->conf.mode_text);
	return check_routing(x, err);
}

int upper_check(struct call *c, const struct upper *u, bool needs_ipam)
{
	return check_run(c, u, needs_ipam, compare);
}
