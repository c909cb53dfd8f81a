/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin macvlan: gives the pod an interface with its own MAC address, on top of a master
 * interface. */
#include "cni/delegate.h"
#include "cni/link/upper.h"
#include "cni/plugins.h"

static int macvlan_add(struct call *c, struct cni_result *ret)
{
	struct upper *u = arena_new(c->arena, struct upper);
	struct attach *x = attach_new(c);
	struct err err = {0};

	u->kind = NL_LINK_MACVLAN;
	if (cni_links_macvlan(c->root, c->env.args, c->arena, &u->conf, &err) < 0)
		return call_fail(c, &err);
	return upper_add(x, u, ret);
}

static int macvlan_check(struct call *c)
{
	struct upper u = {.kind = NL_LINK_MACVLAN};
	struct err err = {0};

	if (cni_links_macvlan(c->root, c->env.args, c->arena, &u.conf, &err) < 0)
		return call_fail(c, &err);
	return upper_check(c, &u, false);
}

const struct cni_plugin macvlan_plugin = {
	.add = macvlan_add,
	.del = upper_del,
	.check = macvlan_check,
	.status = attach_status,
	.gc = delegate_gc_ipam,
};
