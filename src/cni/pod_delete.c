/* SPDX-License-Identifier: Apache-2.0 */
/* Deletes an interface without waiting until the kernel has freed its memory.
 *
 * For RTM_DELLINK, the kernel sets the interface down, sends a notification, and unlinks the
 * interface from all lists. Then the kernel waits twice until nothing refers to the device. The
 * first wait takes 1 ms or more with the rtnl lock held, and is followed by the removal of the
 * bridge port. The second takes about 20 ms without the lock. Only then does the kernel answer the
 * request (net/core/dev.c: unregister_netdevice_many_notify(), netdev_run_todo()).
 *
 * So a child process sends the request. The parent continues as soon as the interface is unlinked.
 * A process that then queries or creates an interface, such as the next ADD or GC, waits for the
 * rtnl lock, and finds both ends gone (tests/root/assume/deleted_link_is_gone_early.c).
 *
 * The child keeps the caller's socket, and the parent gets a new one. On a shared socket, each
 * could read the other's replies.
 *
 * If the kernel refuses the deletion, the child reports the error. If the interface was already
 * down, the first notification is missing, and the parent waits for the notification of the
 * deletion. */
#include <errno.h>
#include <fcntl.h>
#include <linux/rtnetlink.h>
#include <net/if.h>
#include <poll.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "cni/pod.h"

#define LOOK_NS 50000

struct deleting {
	struct nlsock *s;    /* the socket on which the child sends the request */
	struct nlsock watch; /* the socket on which the parent receives notifications */
	uint32_t ifindex;
	int answer[2]; /* a pipe, through which the child sends a struct nl_ack */
	bool begun;    /* a notification about the interface has arrived */
	bool done;     /* the link is deleted */
};

static int on_news(void *arg, const struct nl_msg *m)
{
	struct deleting *d = arg;
	struct nl_link link;

	if (nl_link_decode(m, &link) == 0 && link.ifindex == d->ifindex) {
		d->begun = true;
		d->done |= m->type == RTM_DELLINK;
	}
	return 0;
}

/* Returns whether the kernel has unlinked the interface. This does not wait for the rtnl lock. */
static bool is_gone(const struct deleting *d)
{
	struct ifreq link = {.ifr_ifindex = (int)d->ifindex};

	return ioctl(d->watch.fd, SIOCGIFNAME, &link) < 0 && errno == ENODEV;
}

/* Sends the delete request, writes the result to the pipe, and exits. It runs in the child. */
static void make_request(struct deleting *d)
{
	struct nl_ack ack = {0};
	struct nl_buf b = NL_REQUEST;

	/* Closes the standard streams, because the runtime waits until all processes have closed
	 * the plugin's output. */
	for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
		close(fd);
	nl_pod_del(&b, d->ifindex, nlsock_seq(d->s));
	ack.code = nlsock_request(d->s, &b, NULL, NULL, &ack);
	if (ack.code == -ENODEV)
		ack.code = 0;
	_exit(write(d->answer[1], &ack, sizeof(ack)) == sizeof(ack) ? 0 : 1);
}

/* Waits for the child's answer. */
static int read_answer(struct deleting *d, struct err *err)
{
	struct nl_ack ack;
	ssize_t n = read(d->answer[0], &ack, sizeof(ack));

	if (n != sizeof(ack))
		return err_set(err, -EIO, "the process that deletes the link died");
	d->done = true;
	if (ack.code < 0)
		return err_set(err, ack.code, "%s%s%s", strerror(-ack.code),
			       ack.text[0] ? ": " : "", ack.text);
	return 0;
}

static int wait_for_end(struct deleting *d, struct err *err)
{
	const struct timespec soon = {.tv_nsec = LOOK_NS};

	while (!d->done) {
		struct pollfd fds[2] = {
			{.fd = d->watch.fd, .events = POLLIN},
			{.fd = d->answer[0], .events = POLLIN},
		};

		if (ppoll(fds, ARRAY_SIZE(fds), d->begun ? &soon : NULL, NULL) < 0 &&
		    errno != EINTR)
			return err_set(err, -errno, "poll: %s", strerror(errno));
		if (fds[1].revents)
			return read_answer(d, err);
		if (fds[0].revents)
			nlsock_drain(&d->watch, on_news, d);
		d->done |= d->begun && is_gone(d);
	}
	return 0;
}

int pod_delete(struct nlsock *s, uint32_t ifindex, struct err *err)
{
	struct deleting d = {
		.s = s,
		.watch = NLSOCK_CLOSED,
		.ifindex = ifindex,
		.answer = {-1, -1},
	};
	struct nlsock replacement = NLSOCK_CLOSED;
	pid_t child;
	int r;

	if (pipe2(d.answer, O_CLOEXEC) < 0)
		return err_set(err, -errno, "pipe: %s", strerror(errno));
	r = nlsock_open(&d.watch, NETLINK_ROUTE, s->rx, err);
	if (r == 0)
		r = nlsock_join(&d.watch, RTNLGRP_LINK, err);
	if (r == 0)
		r = nlsock_open(&replacement, NETLINK_ROUTE, s->rx, err);
	child = r == 0 ? fork() : -1;
	if (child == 0)
		make_request(&d);
	close(d.answer[1]);
	if (r == 0 && child < 0)
		r = err_set(err, -errno, "fork: %s", strerror(errno));
	if (r == 0) {
		nlsock_close(s);
		*s = replacement;
		r = wait_for_end(&d, err);
	} else {
		nlsock_close(&replacement);
	}
	close(d.answer[0]);
	nlsock_close(&d.watch);
	return r;
}
