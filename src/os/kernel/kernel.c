/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/kernel.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "os/kernel/impl.h"

/* syscalls: access faccessat */

void kernel_sysctl_path(const struct os *os, const char *path, char ret_path[FILE_PATH_SIZE])
{
	snprintf(ret_path, FILE_PATH_SIZE, "%s/%s",
		 os->names.proc_sys ? os->names.proc_sys : "/proc/sys", path);
}

/* ---- roles ---- */

struct lookup {
	struct os *os;
	enum dev dev;
	struct nl_role link; /* ifindex 0 = not found */
};

static int found_link(void *arg, const struct nl_msg *m)
{
	struct lookup *l = arg;

	return MIN(nl_role_decode(m, &l->os->map, &l->link), 0);
}

/* The uplink must be looked up first, because decoding a VXLAN interface needs the index of its
 * lower interface. */
static_assert(DEV_UPLINK == DEV_NONE + 1, "the uplink is looked up first");

static int by_name(struct lookup *l, const char *name, struct err *err)
{
	struct nl_buf b = kernel_tx(l->os);
	struct nl_ack ack;
	int r;

	nl_link_get(&b, 0, name, nlsock_seq(&l->os->request));
	r = nlsock_request(&l->os->request, &b, found_link, l, &ack);
	if (r == 0 || r == -ENODEV)
		return 0;
	return err_set(err, r, "cannot look up link %s: %s", name,
		       ack.text[0] ? ack.text : strerror(-r));
}

/* Returns whether the link is ours, and of the kind that the role needs. */
static bool is_marked(const struct lookup *l, const struct nl_role *found)
{
	const struct link *link = &found->link;

	if (strcmp(link->alias, l->os->names.link_alias) != 0)
		return false;
	for (enum dev d = DEV_NONE + 1; d < DEV__COUNT; d++) {
		if (strcmp(link->name, l->os->names.dev[d]) == 0)
			return false;
	}
	if (l->dev == DEV_BRIDGE)
		return link->kind == LINK_BRIDGE;
	for (enum dev d = DEV_OVERLAY; d < l->dev; d++) {
		if (found->ifindex == l->os->map.dev[d].ifindex)
			return false;
	}
	if (link->kind == LINK_VXLAN)
		return ip_is_v4(&link->vxlan.local) != dev_is_ipv6(l->dev);
	/* For other kinds, only the name shows the IP family. A renamed interface gets the first
	 * free role. */
	return link_is_overlay(link->kind) &&
	       (dev_is_ipv6(l->dev) || !text_ends(link->name, "-v6"));
}

static int maybe_marked(void *arg, const struct nl_msg *m)
{
	struct lookup *l = arg;
	struct nl_role found;
	const int r = nl_role_decode(m, &l->os->map, &found);

	if (r == 0 && is_marked(l, &found))
		l->link = found;
	return MIN(r, 0);
}

/* Finds the role's link by our alias. This dumps all links, which is slow, so call by_name()
 * first. */
static int by_mark(struct lookup *l, struct err *err)
{
	struct nl_buf b = kernel_tx(l->os);
	int r;

	if (l->os->names.link_alias[0] == '\0' || l->dev == DEV_UPLINK || l->dev >= DEV_SPARE)
		return 0;
	nl_link_dump(&b, nlsock_seq(&l->os->request));
	r = nlsock_dump(&l->os->request, &b, maybe_marked, l, err);
	return r < 0 ? err_wrap(err, r, "cannot list links") : 0;
}

static bool seeks_mark(const struct os *os, enum dev dev)
{
	return os->names.dev[dev][0] || (os->names.leftovers && dev_is_second(dev));
}

int kernel_roles(struct os *os, struct err *err)
{
	bool moved = false;

	for (enum dev d = DEV_NONE + 1; d < DEV__COUNT; d++) {
		struct lookup l = {.os = os, .dev = d};
		int r = 0;

		if (os->names.dev[d][0])
			r = by_name(&l, os->names.dev[d], err);
		if (r == 0 && l.link.ifindex == 0 && seeks_mark(os, d))
			r = by_mark(&l, err);
		if (r < 0)
			return r;
		l.link.link.dev = d;
		moved |= os->map.dev[d].ifindex != l.link.ifindex;
		os->map.dev[d].ifindex = l.link.ifindex;
		if (!os->names.dev[d][0]) /* an interface left by an earlier configuration */
			memcpy(os->map.dev[d].name, l.link.link.name, LINK_NAME_SIZE);
		os->link[d] = l.link;
	}
	if (moved || !os->roles_known)
		kernel_watch_filter(os, os->muted);
	os->roles_known = true;
	return 0;
}

void kernel_set_names(struct os *os, const struct os_names *names)
{
	const struct os_names was = os->names;

	os->names = *names;
	for (enum dev d = DEV_NONE + 1; d < DEV__COUNT; d++) {
		if (strcmp(was.dev[d], names->dev[d]) == 0 &&
		    (names->dev[d][0] || names->leftovers == was.leftovers))
			continue;
		os->map.dev[d].ifindex = 0;
		memcpy(os->map.dev[d].name, names->dev[d], LINK_NAME_SIZE);
		os->link[d] = os->seen[d] = (struct nl_role){0};
		os->roles_known = false;
	}
}

const struct devmap *kernel_devmap(struct os *os)
{
	return &os->map;
}

void kernel_watch_fds(struct os *os, int ret_fds[OS_WATCH_FDS])
{
	ret_fds[0] = os->watch.fd;
	ret_fds[1] = nft_watch_fd(os->nft);
	ret_fds[2] = os->envfile.fd;
}

/* ---- open and close ---- */

static void close_os(struct os **os)
{
	kernel_close(*os);
}

bool kernel_has_nf_tables(const struct os *os)
{
	return nft_is_there(os->nft);
}

bool kernel_has_realms(void)
{
	return access("/proc/net/rt_acct", F_OK) == 0;
}

int kernel_open(struct os **ret_os, struct err *err)
{
	_cleanup_(close_os) struct os *os = calloc(1, sizeof(*os));
	int r;

	if (!os)
		return err_set(err, -ENOMEM, "out of memory");
	os->request.fd = os->watch.fd = os->envfile.fd = -1;
	r = nlsock_open(&os->request, NETLINK_ROUTE, os->rx, err);
	if (r == 0)
		r = kernel_watch_open(os, err);
	if (r == 0)
		r = nft_open(os->rx, &os->names, &os->nft, err);
	if (r == 0)
		r = filewatch_open(&os->envfile, err);
	if (r < 0)
		return r;
	*ret_os = TAKE_PTR(os);
	return 0;
}

void kernel_close(struct os *os)
{
	if (!os)
		return;
	nlsock_close(&os->request);
	nlsock_close(&os->watch);
	nft_close(os->nft);
	filewatch_close(&os->envfile);
	ports_close(&os->ports);
	free(os->kept_routes.v);
	free(os);
}
