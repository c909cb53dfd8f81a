/* SPDX-License-Identifier: Apache-2.0 */
/* The plugin tap: an interface whose packets go to a program in the pod, such as a virtual machine.
 */
#include <errno.h>
#include <fcntl.h>
#include <linux/if_tun.h>
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>

#include "cni/delegate.h"
#include "cni/link/attach.h"
#include "cni/link/check.h"
#include "cni/plugins.h"
#include "os/file.h"
#include "wire/cni/links.h"

#define TUN "/dev/net/tun"

/* Creates the TAP interface in the namespace of this process. It uses /dev/net/tun, because
 * rtnetlink cannot create a TAP interface. Until the interface is made persistent, closing the
 * descriptor deletes it. */
static int create(const struct cni_tap_conf *conf, const char *name, struct err *err)
{
	_cleanup_(file_close) int fd = open(TUN, O_RDWR | O_CLOEXEC);
	struct ifreq req = {
		.ifr_flags = IFF_TAP | IFF_NO_PI | IFF_TUN_EXCL |
			     (conf->multi_queue ? IFF_MULTI_QUEUE : 0),
	};

	if (fd < 0)
		return file_fail(err, "open", TUN);
	text_copy(req.ifr_name, sizeof(req.ifr_name), name);
	if (ioctl(fd, TUNSETIFF, &req) < 0 ||
	    (conf->has_owner && ioctl(fd, TUNSETOWNER, conf->owner) < 0) ||
	    (conf->has_group && ioctl(fd, TUNSETGROUP, conf->group) < 0) ||
	    ioctl(fd, TUNSETPERSIST, 1) < 0)
		return err_set(err, -errno, "failed to create tap: %s", strerror(errno));
	return 0;
}

/* Applies the settings that cannot be given at creation: MTU, MAC address and bridge. */
static int complete(struct attach *x, const struct cni_tap_conf *conf, struct err *err)
{
	struct nl_pod_change c = {
		.netns_fd = -1,
		.mtu_bytes = conf->mtu_bytes,
		.mac = conf->mac,
	};
	struct nlsock *s = &x->pod->inside;
	struct nl_link bridge;
	struct nl_buf b = NL_REQUEST;
	int r;

	if (*conf->bridge) {
		r = pod_link(s, 0, conf->bridge, &bridge, err);
		if (r == POD_NO_LINK)
			r = err_set(err, -ENODEV, "failed to get bridge %s: Link not found",
				    conf->bridge);
		if (r < 0)
			return r;
		c.master = bridge.ifindex;
	}
	r = pod_request(s, &b, nl_pod_change(&b, x->pod->made.ifindex, &c, nlsock_seq(s)),
			"failed to set up the tap", err);
	if (mac_is_set(&conf->mac))
		x->pod->made.mac = conf->mac;
	return r;
}

static int create_link(struct attach *x, struct err *err)
{
	const struct cni_tap_conf *conf = x->conf;
	int r = pod_enter(x->pod, err);

	if (r == 0)
		r = create(conf, x->owner.ifname, err);
	if (r < 0)
		return r;
	x->pod->created = true;
	r = attach_find(x, x->owner.ifname, err);
	if (r == 0)
		r = complete(x, conf, err);
	return r == 0 ? attach_up_for_ipam(x, err) : r;
}

static int connect_pod(struct attach *x, struct err *err)
{
	const struct cni_tap_conf *conf = x->conf;

	return attach_configure(x, &(struct cni_plan_pod){.arp_notify = true}, &conf->dns, err);
}

static int tap_add(struct call *c, struct cni_result *ret)
{
	struct cni_tap_conf *conf = arena_new(c->arena, struct cni_tap_conf);
	struct attach *x = attach_new(c);
	struct err err = {0};

	if (cni_links_tap(c->root, c->env.args, c->arena, conf, &err) < 0)
		return call_fail(c, &err);
	x->conf = conf;
	x->create_link = create_link;
	return attach_add(x, connect_pod, ret);
}

static int tap_del(struct call *c)
{
	return attach_del(attach_new(c));
}

static int compare(struct link_check *x, struct err *err)
{
	int r = check_pod_link(x, NL_LINK_TUN, err);

	return r == 0 ? check_routing(x, err) : r;
}

static int tap_check(struct call *c)
{
	return check_run(c, NULL, false, compare);
}

const struct cni_plugin tap_plugin = {
	.add = tap_add,
	.del = tap_del,
	.check = tap_check,
	.status = attach_status,
	.gc = delegate_gc_ipam,
};
