/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin portmap: forwards ports of the node to the pod.
 *
 * Pods are elements of nf_tables sets (wire/nft/hostport.h), and each element names its attachment.
 * So DEL needs no addresses, and GC no files. Without ports, the plugin does nothing.
 */
#include <errno.h>
#include <linux/netlink.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "cni/chain/portmap.h"
#include "cni/nft.h"
#include "cni/plugins.h"
#include "cni/pod.h"
#include "core/cni/hostports.h"
#include "core/cni/owner.h"
#include "os/file.h"
#include "os/kernel/conntrack.h"
#include "os/nft/hostports.h"
#include "wire/cni/cni.h"
#include "wire/cni/portmap.h"
#include "wire/nl/lookup.h"

#define LIMIT_ATTEMPTS 100 /* other programs change nf_tables, too */

/* In IPVS mode, kube-proxy gives this link the addresses of all Services. */
#define IPVS_LINK "kube-ipvs0"

static uint8_t rx[NLSOCK_RX_BYTES];

struct mapping {
	struct call *c;
	struct portmap_conf conf;
	struct nlsock nft;
	bool deleted; /* something, by this socket */
	char owner[CNI_OWNER_COMMENT_SIZE], key[CNI_OWNER_KEY_SIZE];
};

static struct cni_plan_owner owner_of(const struct call *c)
{
	return (struct cni_plan_owner){
		.network = c->conf.name,
		.container_id = c->env.container_id,
		.ifname = c->env.ifname,
	};
}

static int begin(struct mapping *x, struct call *c, struct err *err)
{
	const struct cni_plan_owner owner = owner_of(c);

	x->c = c;
	x->nft = NLSOCK_CLOSED;
	cni_owner_comment(&owner, x->owner);
	cni_owner_key(&owner, x->key);
	return nlsock_open(&x->nft, NETLINK_NETFILTER, rx, err);
}

/* ---- the kernel's tables ---- */

/* What a table must have. */
struct target {
	const char *table;
	bool v6;
	struct hostports want;
	bool with_services;		/* `want` has all addresses of Services */
	const struct call_valid *valid; /* for GC: only elements of other pods go */
};

static void make_plan(const struct mapping *x, const struct target *t, struct hostports *have,
		      struct hostports_change *ret)
{
	char network[CNI_OWNER_KEY_SIZE];

	*ret = (struct hostports_change){0};
	if (!t->valid) {
		hostports_plan(have, &t->want, x->key, t->with_services, x->c->arena, ret);
		return;
	}
	cni_owner_network_key(x->c->conf.name, network);
	hostports_stale(have, network, t->valid->keys, t->valid->n, x->c->arena, &ret->gone);
}

static int change_once(struct mapping *x, const struct target *t, struct err *err)
{
	struct nft_hostport_change change = {
		.table = t->table, .v6 = t->v6, .conditions = &x->conf.conditions[t->v6]};
	struct hostports_change plan;
	struct hostports_view view;
	struct hostports have;
	int r;

	r = hostports_read(&x->nft, t->table, t->v6, x->c->arena, &view, err);
	if (r < 0)
		return r;
	have = (struct hostports){view.v, view.n};
	make_plan(x, t, &have, &plan);
	change.with_table = t->want.n && !view.complete;
	change.generation = plan.gone.n ? view.generation : 0;
	change.gone = plan.gone.v;
	change.n_gone = plan.gone.n;
	change.new = plan.new.v;
	change.n_new = plan.new.n;
	if (!change.with_table && !change.n_gone && !change.n_new)
		return 0;
	x->deleted |= change.n_gone > 0;
	return hostports_change(&x->nft, &change, x->c->arena, err);
}

/* For all ports of the configuration: an earlier call may have been killed before it came here. */
static void forget_connections(struct mapping *x)
{
	struct hostports changed, now = {0};
	char table[NFT_HOSTPORT_TABLE_SIZE];
	struct hostports_view view;

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		const struct ip any = v6 ? (struct ip){0} : ip_from_v4(0);

		hostports_want(&x->conf, &any, "", x->c->arena, &changed);
		nft_hostport_table(&x->conf.conditions[v6], table);
		if (hostports_read(&x->nft, table, v6, x->c->arena, &view, NULL) == 0)
			now = (struct hostports){view.v, view.n};
		hostport_sort(&now);
		conntrack_forget(&x->nft, v6, &changed, &now, x->c->arena);
	}
}

static int change(struct mapping *x, const struct target *t, struct err *err)
{
	int r = HOSTPORTS_OUTDATED;

	for (int i = 0; i < LIMIT_ATTEMPTS && r == HOSTPORTS_OUTDATED; i++)
		r = change_once(x, t, err);
	if (r == HOSTPORTS_OUTDATED)
		r = err_set(err, -EAGAIN, "other programs change nf_tables all the time");
	return r < 0 ? err_wrap(err, r, "cannot change the host ports in nf_tables") : 0;
}

/* Deletes what the pod has in all tables, or with `valid` what pods have that are gone. There is a
 * table for each set of conditions that a configuration had. */
static int clean(struct mapping *x, const struct call_valid *valid, struct err *err)
{
	struct hostports_tables *tables = arena_new(x->c->arena, struct hostports_tables);
	int r = NLSOCK_INTERRUPTED;

	for (int i = 0; i < LIMIT_ATTEMPTS && r == NLSOCK_INTERRUPTED; i++)
		r = hostports_tables(&x->nft, tables, err);
	if (r != 0)
		return nft_is_unsupported(r)
			       ? 0
			       : err_wrap(err, r < 0 ? r : -EAGAIN, "cannot list the tables");
	for (size_t i = 0; r == 0 && i < tables->n; i++) {
		const struct target t = {
			.table = tables->v[i].name, .v6 = tables->v[i].v6, .valid = valid};

		r = change(x, &t, err);
	}
	return r;
}

/* ---- ADD ---- */

/* Adds the addresses of Services on this node, to which host ports do not apply. */
static int add_services(struct pod *host, struct target *t, struct arena *a, struct err *err)
{
	struct pod_addrs addrs = {0};
	struct nl_link link;
	struct hostport *all;
	int r = pod_link(&host->host, 0, IPVS_LINK, &link, err);

	if (r == 0)
		r = pod_addrs(&host->host, link.ifindex, t->v6, a, &addrs, err);
	if (r != 0)
		return MIN(r, 0);
	t->with_services = true;
	all = arena_array(a, struct hostport, t->want.n + addrs.n);
	for (size_t i = 0; i < addrs.n; i++)
		all[t->want.n + i] = (struct hostport){
			.set = HOSTPORT_SERVICE, .at = addrs.v[i].ip, .owner = ""};
	if (t->want.n)
		memcpy(all, t->want.v, t->want.n * sizeof(*all));
	t->want.v = all;
	t->want.n += addrs.n;
	return 0;
}

static int on_route(void *arg, const struct nl_msg *m)
{
	return MIN(nl_route_decode(m, arg), 0);
}

/* Lets packets from 127.0.0.1 leave by the link that leads to the pod. */
static int allow_loopback(struct pod *host, const struct ip *pod, struct err *err)
{
	struct nl_link link;
	struct nl_route route = {0};
	uint8_t bytes[128];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;
	char path[96], value[4];
	int r;

	nl_lookup_ask(&b, &(struct nl_lookup_packet){.to = *pod}, nlsock_seq(&host->host));
	if (nlsock_request(&host->host, &b, on_route, &route, &ack) < 0 || !route.oif)
		return 0; /* no route: nobody reaches the pod */
	r = pod_link(&host->host, route.oif, NULL, &link, err);
	if (r != 0)
		return MIN(r, 0);
	snprintf(path, sizeof(path), "/proc/sys/net/ipv4/conf/%s/route_localnet", link.name);
	if (file_read(path, value, sizeof(value), NULL) >= 0 && value[0] == '1')
		return 0;
	r = file_write(path, "1", err);
	return r < 0 ? err_wrap(err, r, "unable to enable route_localnet") : 0;
}

static int add_family(struct mapping *x, struct pod *host, const struct ip *pod, struct err *err)
{
	char table[NFT_HOSTPORT_TABLE_SIZE];
	struct target t = {.table = table, .v6 = !ip_is_v4(pod)};
	int r;

	nft_hostport_table(&x->conf.conditions[t.v6], table);
	hostports_want(&x->conf, pod, x->owner, x->c->arena, &t.want);
	if (!t.want.n)
		return 0;
	r = add_services(host, &t, x->c->arena, err);
	if (r == 0)
		r = change(x, &t, err);
	return r == 0 && x->conf.snat && !t.v6 ? allow_loopback(host, pod, err) : r;
}

static int add(struct mapping *x, struct pod *host, struct err *err)
{
	struct cidr pod[IPV__COUNT];
	int r = pod_open(host, err);

	hostports_pod(&x->c->conf.prev, x->c->env.ifname, pod);
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (r == 0 && cidr_is_set(&pod[v6]))
			r = add_family(x, host, &pod[v6].ip, err);
	}
	if (r == 0 && call_stopped())
		r = err_set(err, -EINTR, "stopped by a signal");
	if (r < 0)
		clean(x, NULL, NULL);
	forget_connections(x);
	return r;
}

/* Sets c->conf.prev, too. */
static int decode(struct call *c, struct portmap_conf *ret, struct err *err)
{
	int r = cni_decode_prev(c->root, c->arena, &c->conf, err);

	return r == 0 ? cni_portmap_conf(c->root, c->arena, ret, err) : r;
}

static int portmap_add(struct call *c, struct cni_result *ret)
{
	struct mapping *x = arena_new(c->arena, struct mapping);
	struct pod *host = arena_new(c->arena, struct pod);
	struct err err = {0};
	int r;

	if (decode(c, &x->conf, &err) < 0) {
		err_wrap(&err, -EINVAL, "failed to parse config");
		return call_fail(c, &err);
	}
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN, "must be called as chained plugin");
	*ret = c->conf.prev;
	if (!x->conf.n_ports)
		return 0;
	r = begin(x, c, &err);
	if (r == 0) {
		r = add(x, host, &err);
		pod_close(host);
	}
	nft_close(&x->nft, x->deleted);
	return r < 0 ? call_fail(c, &err) : 0;
}

/* ---- DEL ---- */

static int portmap_del(struct call *c)
{
	struct mapping *x = arena_new(c->arena, struct mapping);
	struct err err = {0};
	int r;

	/* The configuration may have become invalid since the ADD. */
	if (decode(c, &x->conf, NULL) == 0 && !x->conf.n_ports)
		return 0;
	r = begin(x, c, &err);
	if (r == 0)
		r = clean(x, NULL, &err);
	if (r == 0)
		portmap_remove_reference(&x->nft, c->conf.name, c->env.container_id, c->arena);
	forget_connections(x);
	nft_close(&x->nft, x->deleted);
	return r < 0 ? call_fail(c, &err) : 0;
}

/* ---- CHECK ---- */

static int check_family(struct mapping *x, const struct ip *pod, struct err *err)
{
	const bool v6 = !ip_is_v4(pod);
	char table[NFT_HOSTPORT_TABLE_SIZE];
	struct hostports_change plan;
	struct hostports_view view;
	struct hostports have, want;
	int r;

	nft_hostport_table(&x->conf.conditions[v6], table);
	hostports_want(&x->conf, pod, x->owner, x->c->arena, &want);
	r = hostports_read(&x->nft, table, v6, x->c->arena, &view, err);
	if (r < 0 || !want.n)
		return r;
	if (!view.complete)
		return err_set(err, -ENOENT, "the nf_tables table %s is missing or was changed",
			       table);
	have = (struct hostports){view.v, view.n};
	hostports_plan(&have, &want, x->key, false, x->c->arena, &plan);
	if (!plan.new.n)
		return 0;
	return err_set(err, -ENOENT, "host port %u does not lead to the pod", plan.new.v[0].port);
}

static int portmap_check(struct call *c)
{
	struct mapping *x = arena_new(c->arena, struct mapping);
	struct cidr pod[IPV__COUNT];
	struct err err = {0};
	int r;

	if (decode(c, &x->conf, &err) < 0)
		return call_fail(c, &err);
	if (!c->conf.has_prev)
		return cni_fail(c->error, CNI_CODE_PLAIN, "Required prevResult missing");
	if (!x->conf.n_ports)
		return 0;
	hostports_pod(&c->conf.prev, c->env.ifname, pod);
	r = begin(x, c, &err);
	for (int v6 = 0; r == 0 && v6 < IPV__COUNT; v6++) {
		if (cidr_is_set(&pod[v6]))
			r = check_family(x, &pod[v6].ip, &err);
	}
	nft_close(&x->nft, x->deleted);
	return r < 0 ? call_fail(c, &err) : 0;
}

/* ---- GC ---- */

static int portmap_gc(struct call *c)
{
	struct mapping *x = arena_new(c->arena, struct mapping);
	struct call_valid valid;
	struct err err = {0};
	int r;

	if (decode(c, &x->conf, &err) < 0)
		return call_fail(c, &err);
	r = call_decode_valid(c, &valid);
	if (r < 0 || !valid.known)
		return r;
	r = begin(x, c, &err);
	if (r == 0)
		r = clean(x, &valid, &err);
	nft_close(&x->nft, x->deleted);
	return r < 0 ? call_fail(c, &err) : 0;
}

const struct cni_plugin portmap_plugin = {
	.add = portmap_add,
	.del = portmap_del,
	.check = portmap_check,
	.gc = portmap_gc,
};
