/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin dummy: gives the pod an unconnected interface, which holds addresses that are local to
 * the pod. */
#include <errno.h>

#include "cni/delegate.h"
#include "cni/link/attach.h"
#include "cni/link/check.h"
#include "cni/plugins.h"

static int create_link(struct attach *x, struct err *err)
{
	struct nl_pod_new link = {.kind = NL_LINK_DUMMY, .netns_fd = -1};

	return attach_create(x, &link, err);
}

static int connect_pod(struct attach *x, struct err *err)
{
	return attach_configure(x, &(struct cni_plan_pod){0}, NULL, err);
}

static int without_ipam(struct call *c)
{
	return cni_fail(c->error, CNI_CODE_PLAIN, "dummy interface requires an IPAM configuration");
}

static int dummy_add(struct call *c, struct cni_result *ret)
{
	struct attach *x = attach_new(c);

	x->create_link = create_link;
	return *c->conf.ipam_type ? attach_add(x, connect_pod, ret) : without_ipam(c);
}

static int dummy_del(struct call *c)
{
	return attach_del(attach_new(c));
}

static int compare(struct link_check *x, struct err *err)
{
	int r = check_pod_link(x, NL_LINK_DUMMY, err);

	if (r == 0 && !x->link.up)
		r = err_set(err, -ENETDOWN, "Interface %s is down", x->link.name);
	return r == 0 ? check_routing(x, err) : r;
}

static int dummy_check(struct call *c)
{
	return *c->conf.ipam_type ? check_run(c, NULL, true, compare) : without_ipam(c);
}

const struct cni_plugin dummy_plugin = {
	.add = dummy_add,
	.del = dummy_del,
	.check = dummy_check,
	.status = attach_status,
	.gc = delegate_gc_ipam,
};
