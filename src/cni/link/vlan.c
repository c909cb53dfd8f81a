/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin vlan: gives the pod a VLAN interface on top of a master interface. */
#include "cni/delegate.h"
#include "cni/link/upper.h"
#include "cni/plugins.h"

static int vlan_add(struct call *c, struct cni_result *ret)
{
	struct upper *u = arena_new(c->arena, struct upper);
	struct attach *x = attach_new(c);
	struct err err = {0};

	u->kind = NL_LINK_VLAN;
	if (cni_links_vlan(c->root, c->arena, &u->conf, &err) < 0)
		return call_fail(c, &err);
	x->needs_ipam = true;
	return upper_add(x, u, ret);
}

static int vlan_check(struct call *c)
{
	struct upper u = {.kind = NL_LINK_VLAN};
	struct err err = {0};

	if (cni_links_vlan(c->root, c->arena, &u.conf, &err) < 0)
		return call_fail(c, &err);
	return upper_check(c, &u, true);
}

const struct cni_plugin vlan_plugin = {
	.add = vlan_add,
	.del = upper_del,
	.check = vlan_check,
	.status = attach_status,
	.gc = delegate_gc_ipam,
};
