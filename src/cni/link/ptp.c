/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin ptp: a veth pair between the pod and the host. The host routes the pod's packets. */
#include "cni/link/attach.h"
#include "cni/link/check.h"
#include "cni/plugins.h"
#include "core/cni/plan_ptp.h"
#include "wire/cni/conf.h"
#include "wire/cni/links.h"

static int plan_and_run(struct attach *x, struct err *err)
{
	const struct cni_ptp_conf *conf = x->conf;
	const struct pod_names names = {
		.host = x->host_name,
		.ifname = x->owner.ifname,
		.alias = x->alias,
	};
	struct cni_plan_ptp in = {
		.ifname = x->owner.ifname,
		.host_name = x->host_name,
		.sandbox = x->c->env.netns,
		.ipam = x->ipam,
		.mtu_bytes = conf->mtu_bytes,
	};
	int r;

	r = attach_draw_macs(x, in.random, err);
	if (r == 0)
		r = cni_plan_ptp_attach(&in, x->c->arena, &x->plan, err);
	if (r < 0)
		return r;
	if (conf->has_dns)
		x->plan.result.dns = conf->dns;
	attach_name(x, CNI_PLAN_PTP_HOST, x->host_name, &in.random[CNI_PLAN_HOST]);
	attach_name(x, CNI_PLAN_PTP_POD, x->owner.ifname, &in.random[CNI_PLAN_POD]);
	return pod_run(x->pod, &x->plan, &names, err);
}

static int connect_pod(struct attach *x, struct err *err)
{
	struct nl_link host;
	int r = attach_veth(x, plan_and_run, err);

	/* Waits for the host's end, because the kernel drops packets to the pod until that end is
	 * operational. */
	return r == 0 ? pod_wait_up(x->pod, x->host_name, &host, err) : r;
}

static int ptp_add(struct call *c, struct cni_result *ret)
{
	struct cni_ptp_conf *conf = arena_new(c->arena, struct cni_ptp_conf);
	struct attach *x = attach_new(c);
	struct err err = {0};

	if (cni_links_ptp(c->root, c->arena, conf, &err) < 0)
		return call_fail(c, &err);
	x->conf = conf;
	x->ip_masq = conf->ip_masq;
	x->needs_ipam = true;
	return attach_add(x, connect_pod, ret);
}

static int ptp_del(struct call *c)
{
	struct attach *x = attach_new(c);

	x->ip_masq = cni_conf_masq(c->root);
	return attach_del(x);
}

static int compare(struct link_check *x, struct err *err)
{
	int r = check_pod_link(x, NL_LINK_VETH, err);

	return r == 0 ? check_routing(x, err) : r;
}

static int ptp_check(struct call *c)
{
	return check_run(c, NULL, true, compare);
}

const struct cni_plugin ptp_plugin = {
	.add = ptp_add,
	.del = ptp_del,
	.check = ptp_check,
	.status = attach_status,
	.gc = attach_gc,
};
