/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin ipvlan: gives the pod an interface on top of a master interface, with the master's MAC
 * address. */
#include <errno.h>

#include "cni/delegate.h"
#include "cni/link/upper.h"
#include "cni/plugins.h"
#include "wire/cni/cni.h"

/* Takes the master and the addresses from prevResult, if an earlier plugin has run and the
 * configuration does not set these values. */
static int take_prev(struct attach *x, struct cni_upper_conf *conf, struct err *err)
{
	struct call *c = x->c;
	const struct cni_result *prev = &c->conf.prev;
	int r = cni_decode_prev(c->root, c->arena, &c->conf, err);

	if (r < 0 || !c->conf.has_prev)
		return r;
	if (!*conf->master) {
		if (prev->n_ifaces != 1 || !*prev->ifaces[0].name)
			return err_set(err, -EINVAL,
				       "chained master failure. PrevResult lacks a single named "
				       "interface");
		conf->master = prev->ifaces[0].name;
	}
	if (!*c->conf.ipam_type && prev->n_ips > 0)
		x->ipam = prev;
	return 0;
}

static int ipvlan_add(struct call *c, struct cni_result *ret)
{
	struct upper *u = arena_new(c->arena, struct upper);
	struct attach *x = attach_new(c);
	struct err err = {0};

	u->kind = NL_LINK_IPVLAN;
	if (cni_links_ipvlan(c->root, c->arena, &u->conf, &err) < 0 ||
	    take_prev(x, &u->conf, &err) < 0)
		return call_fail(c, &err);
	x->needs_ipam = !x->ipam;
	return upper_add(x, u, ret);
}

static int ipvlan_check(struct call *c)
{
	struct upper u = {.kind = NL_LINK_IPVLAN};
	struct err err = {0};

	if (cni_links_ipvlan(c->root, c->arena, &u.conf, &err) < 0)
		return call_fail(c, &err);
	return upper_check(c, &u, false);
}

const struct cni_plugin ipvlan_plugin = {
	.add = ipvlan_add,
	.del = upper_del,
	.check = ipvlan_check,
	.status = attach_status,
	.gc = delegate_gc_ipam,
};
