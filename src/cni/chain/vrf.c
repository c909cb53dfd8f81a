/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin vrf: puts an interface, which an earlier plugin has made, into a VRF of the pod. The
 * VRF is deleted when its last interface leaves. */
#include <errno.h>
#include <linux/rtnetlink.h>
#include <string.h>
#include <time.h>

#include "cni/chain/inside.h"
#include "cni/plugins.h"
#include "cni/pod.h"
#include "wire/cni/cni.h"
#include "wire/cni/vrf.h"
#include "wire/nl/pod.h"
#include "wire/nl/rule.h"
#include "wire/nl/vrf.h"

/* The longest single wait for duplicate address detection; all waits take about twice that. */
#define SETTLE_LIMIT_MS 2000

struct vrf {
	struct call *c;
	struct inside in;
	struct cni_vrf conf;
	struct nl_link *links; /* all interfaces of the pod */
	size_t n_links;
	/* The VRF device, and the interface CNI_IFNAME; NULL = missing. */
	struct nl_link *device, *iface;
	/* The addresses and routes that the interface loses when it moves into the VRF. */
	struct nl_list addrs;
	struct nl_route *routes;
	size_t n_routes;
};

/* ---- reading ---- */

static int read_links(struct vrf *x, struct err *err)
{
	const int r = pod_links(&x->in.sock, x->c->arena, &x->links, &x->n_links, err);

	x->device = x->iface = NULL;
	for (struct nl_link *link = x->links; link < x->links + x->n_links; link++) {
		if (strcmp(link->name, x->conf.name) == 0)
			x->device = link;
		if (strcmp(link->name, x->c->env.ifname) == 0)
			x->iface = link;
	}
	return r;
}

static const char *name_of(const struct vrf *x, uint32_t ifindex)
{
	for (size_t i = 0; i < x->n_links; i++) {
		if (x->links[i].ifindex == ifindex)
			return x->links[i].name;
	}
	return "?";
}

/* Reads the interface's global IPv6 addresses. */
static int read_addrs(struct vrf *x, struct nl_list *ret, bool *ret_tentative, struct err *err)
{
	struct nl_list all = {x->c->arena};
	struct nl_buf b = NL_REQUEST;
	int r;

	nl_pod_dump_addrs(&b, true, x->iface->ifindex, nlsock_seq(&x->in.sock));
	r = nlsock_list(&x->in.sock, &b, &all, err);
	*ret_tentative = false;
	ret->n = 0;
	for (size_t i = 0; r == 0 && i < all.n; i++) {
		struct nl_addr addr;

		if (nl_addr_decode(&all.v[i], &addr) != 0 || addr.ifindex != x->iface->ifindex ||
		    !addr.global)
			continue;
		*ret_tentative |= addr.tentative;
		all.v[ret->n++] = all.v[i];
	}
	ret->v = all.v;
	return r;
}

/* Reads the interface's routes in table main. It skips the scopes "link" and "host", because the
 * kernel recreates those routes itself. */
static int read_routes(struct vrf *x, struct err *err)
{
	size_t n;
	const int r = pod_routes(&x->in.sock, x->c->arena, &x->routes, &n, err);

	for (const struct nl_route *route = x->routes; route < x->routes + n; route++) {
		if (route->table == RT_TABLE_MAIN && route->oif == x->iface->ifindex &&
		    route->scope == RT_SCOPE_UNIVERSE)
			x->routes[x->n_routes++] = *route;
	}
	return r;
}

/* ---- ADD ---- */

/* Returns the lowest table number that no VRF uses. */
static uint32_t free_table(const struct vrf *x)
{
	uint32_t table = 1;

	for (size_t i = 0; i < x->n_links;) {
		if (x->links[i].kind == NL_LINK_VRF && x->links[i].mode == table) {
			table++;
			i = 0;
		} else {
			i++;
		}
	}
	return table;
}

/* Creates the VRF, or checks the VRF if it already exists. */
static int make_device(struct vrf *x, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	uint32_t table = x->conf.table;
	char what[60] = "";
	bool fits;
	int r;

	if (x->device && x->device->kind != NL_LINK_VRF)
		return err_set(err, -EEXIST, "Netlink %s is not a VRF", x->conf.name);
	if (x->device && table && x->device->mode != table)
		return err_set(err, -EEXIST, "VRF %s already exist with different routing table %u",
			       x->conf.name, x->device->mode);
	if (x->device)
		return 0;
	if (!table)
		table = free_table(x);
	text_add(&TEXT(what), "could not add VRF %s", x->conf.name);
	fits = nl_vrf_add(&b, x->conf.name, table, nlsock_seq(&x->in.sock));
	r = inside_change(&x->in, &b, fits, what, err);
	if (r == 0)
		r = read_links(x, err);
	if (r == 0 && (!x->device || !x->iface))
		r = err_set(err, -ENODEV, "%s was deleted meanwhile",
			    x->device ? x->c->env.ifname : x->conf.name);
	return r;
}

static int move(struct vrf *x, uint32_t vrf, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	bool fits = nl_vrf_move(&b, x->iface->ifindex, vrf, nlsock_seq(&x->in.sock));
	char what[100] = "";

	text_add(&TEXT(what), "could not set vrf %s as master of %s", x->conf.name,
		 x->c->env.ifname);
	return pod_request(&x->in.sock, &b, fits, what, err);
}

/* Waits until duplicate address detection has finished. Until then, an address cannot be the source
 * address of a route. */
static int settle(struct vrf *x, struct err *err)
{
	struct nl_list addrs;
	bool tentative = true;

	for (long ms = 1;; ms *= 2) {
		const struct timespec t = {.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000};
		int r = read_addrs(x, &addrs, &tentative, err);

		if (r < 0 || !tentative)
			return r;
		if (call_stopped())
			return err_set(err, -EINTR, "stopped by a signal");
		if (ms > SETTLE_LIMIT_MS)
			return err_set(err, -ETIMEDOUT,
				       "the IPv6 addresses of %s are still tentative: another host "
				       "may have them",
				       x->c->env.ifname);
		nanosleep(&t, NULL);
	}
}

/* Restores the addresses and routes that the interface has lost. Continues after an error, and
 * `err` describes the last error. */
static int restore(struct vrf *x, uint32_t table, struct err *err)
{
	int worst = 0, r;

	for (size_t i = 0; i < x->addrs.n; i++) {
		struct nl_buf b = NL_REQUEST;
		bool fits = nl_vrf_restore_addr(&b, &x->addrs.v[i], nlsock_seq(&x->in.sock));

		r = pod_request(&x->in.sock, &b, fits, "could not restore address", err);
		/* Ignores EEXIST: with the sysctl keep_addr_on_down, the address was never lost. */
		if (r != -EEXIST)
			worst = MIN(worst, r);
	}
	if (worst == 0 && x->addrs.n > 0)
		worst = settle(x, err);
	for (size_t i = 0; i < x->n_routes; i++) {
		struct nl_buf b = NL_REQUEST;
		bool fits = nl_rule_set_route(&b, &x->routes[i], table, nlsock_seq(&x->in.sock));

		r = pod_request(&x->in.sock, &b, fits, "could not add route", err);
		worst = MIN(worst, r);
	}
	return worst;
}

static int attach(struct vrf *x, struct err *err)
{
	const char *ifname = x->c->env.ifname;
	bool tentative;
	int r;

	if (!x->iface)
		return err_set(err, -ENODEV, "could not get link by name %s", ifname);
	if (x->iface->master)
		return err_set(err, -EBUSY, "interface %s has already a master set: %s", ifname,
			       name_of(x, x->iface->master));
	if ((r = make_device(x, err)) < 0 || (r = read_addrs(x, &x->addrs, &tentative, err)) < 0 ||
	    (r = read_routes(x, err)) < 0 || (r = move(x, x->device->ifindex, err)) < 0)
		return r;
	r = restore(x, x->device->mode, err);
	if (r < 0) {
		move(x, 0, NULL);
		restore(x, RT_TABLE_MAIN, NULL);
	}
	return r;
}

static int vrf_add(struct call *c, struct cni_result *ret)
{
	struct vrf x = {.c = c};
	struct err err = {0};
	int r;

	if (cni_vrf_conf(c->root, &x.conf, &err) < 0 ||
	    cni_decode_prev(c->root, c->arena, &c->conf, &err) < 0)
		return call_fail(c, &err);
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN, "missing prevResult from earlier plugin");
	r = inside_enter(c->env.netns, c->arena, &x.in, &err);
	/* Locks the pod's namespace, so that two calls do not choose the same routing table. */
	if (r == 0)
		r = inside_lock(&x.in, &err);
	if (r == 0)
		r = read_links(&x, &err);
	if (r == 0)
		r = attach(&x, &err);
	if (r != 0) {
		inside_undo(&x.in);
		err_wrap(&err, r, "cmdAdd failed");
		return call_fail(c, &err);
	}
	*ret = c->conf.prev;
	return 0;
}

/* ---- DEL, CHECK ---- */

static bool is_member(const struct vrf *x, const struct nl_link *link)
{
	return link && x->device && x->device->kind == NL_LINK_VRF &&
	       link->master == x->device->ifindex;
}

static int detach(struct vrf *x, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	size_t n_others = 0;
	bool fits;
	int r = 0;

	if (!x->device || x->device->kind != NL_LINK_VRF)
		return 0;
	for (size_t i = 0; i < x->n_links; i++)
		n_others += is_member(x, &x->links[i]) && &x->links[i] != x->iface;
	if (is_member(x, x->iface))
		r = move(x, 0, err);
	if (r < 0 || n_others > 0)
		return r;
	fits = nl_pod_del(&b, x->device->ifindex, nlsock_seq(&x->in.sock));
	r = pod_request(&x->in.sock, &b, fits, "could not delete VRF", err);
	return r == -ENODEV ? 0 : r;
}

static int vrf_del(struct call *c)
{
	struct vrf x = {.c = c};
	struct err err = {0};
	int r;

	/* With an invalid configuration, no ADD can have created anything. */
	if (cni_vrf_conf(c->root, &x.conf, NULL) < 0)
		return 0;
	r = inside_enter(c->env.netns, c->arena, &x.in, &err);
	if (r == 0)
		r = read_links(&x, &err);
	if (r == 0)
		r = detach(&x, &err);
	return r < 0 ? call_fail(c, &err) : 0;
}

static int vrf_check(struct call *c)
{
	struct vrf x = {.c = c};
	struct err err = {0};

	if (cni_vrf_conf(c->root, &x.conf, &err) < 0 ||
	    cni_decode_prev(c->root, c->arena, &c->conf, &err) < 0)
		return call_fail(c, &err);
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN, "missing prevResult from earlier plugin");
	if (inside_enter(c->env.netns, c->arena, &x.in, &err) != 0 || read_links(&x, &err) < 0)
		return call_fail(c, &err);
	if (!x.device)
		return cni_fail(c->error, CNI_CODE_PLAIN, "Link not found");
	if (x.device->kind != NL_LINK_VRF)
		return cni_fail(c->error, CNI_CODE_PLAIN, "Netlink %s is not a VRF", x.conf.name);
	return is_member(&x, x.iface) ? 0
				      : cni_fail(c->error, CNI_CODE_PLAIN,
						 "failed to find %s associated to vrf %s",
						 c->env.ifname, x.conf.name);
}

const struct cni_plugin vrf_plugin = {
	.add = vrf_add,
	.del = vrf_del,
	.check = vrf_check,
};
