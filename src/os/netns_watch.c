/* SPDX-License-Identifier: Apache-2.0 */
#include "os/netns_watch.h"

#include <linux/rtnetlink.h>
#include <sys/inotify.h>
#include <unistd.h>

#include "base/text.h"
#include "os/file.h"

/* syscalls: inotify_init1 inotify_add_watch read close */

#define NETNS_DIR  "/run/netns"
#define POD_PREFIX "cni-" /* how containerd's namespace names begin (pkg/netns) */

static bool watch_directory(int fd)
{
	return inotify_add_watch(fd, "/host" NETNS_DIR, IN_CREATE) >= 0 ||
	       inotify_add_watch(fd, NETNS_DIR, IN_CREATE) >= 0;
}

bool netns_watch_open(struct netns_watch *w)
{
	w->fd = inotify_init1(IN_NONBLOCK | IN_CLOEXEC);
	w->ids = NLSOCK_CLOSED;
	if (watch_directory(w->fd) && nlsock_open(&w->ids, NETLINK_ROUTE, NULL, NULL) == 0 &&
	    nlsock_join(&w->ids, RTNLGRP_NSID, NULL) == 0)
		return true;
	netns_watch_close(w);
	return false;
}

void netns_watch_close(struct netns_watch *w)
{
	file_close(&w->fd);
	nlsock_close(&w->ids);
}

bool netns_watch_read_created(struct netns_watch *w)
{
	_Alignas(struct inotify_event) char buf[4096];
	bool is_created = false;

	for (ssize_t n; (n = read(w->fd, buf, sizeof(buf))) > 0;) {
		for (const char *at = buf; at < buf + n;) {
			const struct inotify_event *e = (const void *)at;

			is_created |= e->len && text_begins(e->name, POD_PREFIX);
			at += sizeof(*e) + e->len;
		}
	}
	return is_created;
}

/* Detects a new namespace ID. The kernel assigns an ID when it announces a veth whose peer is in
 * another namespace (net/core/rtnetlink.c, rtnl_fill_link_netnsid). */
static int on_message(void *is_connected, const struct nl_msg *m)
{
	*(bool *)is_connected |= m->type == RTM_NEWNSID;
	return 0;
}

bool netns_watch_read_connected(struct netns_watch *w)
{
	uint8_t rx[NLSOCK_RX_BYTES];
	bool is_connected = false;

	w->ids.rx = rx;
	if (nlsock_drain(&w->ids, on_message, &is_connected) < 0)
		/* Assumes a new veth, so that a lost notification does not lead to a false fault
		 * report. */
		is_connected = true;
	w->ids.rx = NULL;
	return is_connected;
}
