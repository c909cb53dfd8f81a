/* SPDX-License-Identifier: Apache-2.0 */
/* CHECK of the plugin bridge. */
#include <errno.h>
#include <string.h>

#include "cni/link/check.h"
#include "cni/plugins.h"
#include "wire/cni/conf.h"

/* Finds the bridge in prevResult, and in the kernel. */
static int check_bridge(struct link_check *x, struct nl_link *ret, struct err *err)
{
	const struct bridge_conf *conf = x->conf;
	const struct cni_iface *i = NULL;
	int r;

	for (size_t j = 0; j < x->prev->n_ifaces; j++) {
		if (strcmp(x->prev->ifaces[j].name, conf->name) == 0)
			i = &x->prev->ifaces[j];
	}
	if (!i)
		return err_set(err, -EINVAL, "Interface name missing");
	r = check_link(&x->pod->host, i, false, ret, err);
	if (r < 0)
		return r;
	if (ret->kind != NL_LINK_BRIDGE)
		return err_set(err, -EINVAL, "Interface %s does not have link type of bridge",
			       i->name);
	if (check_mac_differs(i, ret))
		return err_set(err, -EINVAL, "Bridge interface %s Mac doesn't match: %s", i->name,
			       i->mac);
	if (ret->promisc != conf->promisc)
		return err_set(
			err, -EINVAL,
			"Bridge interface %s configured Promisc Mode %s doesn't match current "
			"state: %s",
			i->name, conf->promisc ? "true" : "false", ret->promisc ? "true" : "false");
	return 0;
}

/* Checks that prevResult lists the host's end of the veth pair, besides the bridge and the pod's
 * interface. */
static int check_host_end(struct link_check *x, const struct nl_link *bridge, struct err *err)
{
	for (size_t i = 0; i < x->prev->n_ifaces; i++) {
		const struct cni_iface *iface = &x->prev->ifaces[i];
		struct nl_link link = {0};
		int r;

		if (strcmp(iface->name, bridge->name) == 0 ||
		    strcmp(iface->name, x->link.name) == 0)
			continue;
		r = check_link(&x->pod->host, iface, false, &link, err);
		if (r < 0)
			return r;
		if (link.kind != NL_LINK_VETH || link.ifindex != x->link.peer ||
		    link.peer != x->link.ifindex || link.master != bridge->ifindex)
			continue;
		if (check_mac_differs(iface, &link))
			return err_set(err, -EINVAL, "Interface %s Mac doesn't match: %s not found",
				       iface->name, iface->mac);
		return 0;
	}
	return err_set(err, -ENODEV, "CNI veth created for bridge %s was not found", bridge->name);
}

static int compare(struct link_check *x, struct err *err)
{
	struct nl_link bridge = {0};
	int r;

	r = check_bridge(x, &bridge, err);
	if (r == 0)
		r = check_pod_link(x, NL_LINK_VETH, err);
	if (r == 0)
		r = check_host_end(x, &bridge, err);
	return r == 0 ? check_routing(x, err) : r;
}

int bridge_check(struct call *c)
{
	struct bridge_conf conf;
	struct err err = {0};

	if (cni_conf_bridge(c->root, c->env.args, c->arena, &conf, &err) < 0)
		return call_fail(c, &err);
	return check_run(c, &conf, false, compare);
}
