/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/chain/inside.h"

#include <errno.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/file.h>

#include "cni/pod.h"
#include "os/netns.h"

static uint8_t rx[NLSOCK_RX_BYTES];

int inside_enter(const char *netns, struct arena *a, struct inside *ret, struct err *err)
{
	int r;

	*ret = (struct inside){.sock = NLSOCK_CLOSED, .netns_fd = -1, .done = {a}};
	r = netns_open(netns, &ret->netns_fd, err);
	if (r == 0)
		r = netns_enter(ret->netns_fd, err);
	return r == 0 ? nlsock_open(&ret->sock, NETLINK_ROUTE, rx, err) : r;
}

int inside_lock(struct inside *in, struct err *err)
{
	if (flock(in->netns_fd, LOCK_EX) < 0)
		return err_set(err, -errno, "cannot lock the pod's network namespace: %s",
			       strerror(errno));
	return 0;
}

/* ---- changes that can be undone ---- */

int inside_change(struct inside *in, struct nl_buf *b, bool fits, const char *what, struct err *err)
{
	struct nl_bytes bytes = {b->bytes, b->len};
	struct nl_msg m = {0};
	int r;

	if (fits && !nl_msg_next(&bytes, &m))
		fits = false;
	r = pod_request(&in->sock, b, fits, what, err);
	if (r == 0)
		nl_list_add(&in->done, &m);
	return r;
}

void inside_undo(struct inside *in)
{
	while (in->done.n > 0) {
		const struct nl_msg *m = &in->done.v[--in->done.n];
		struct nl_buf b = NL_REQUEST;

		/* Turns RTM_NEW… into RTM_DEL…, or the reverse. The two numbers differ only in the
		 * lowest bit (linux/rtnetlink.h). */
		nl_begin(&b, m->type ^ 1, NLM_F_REQUEST | (m->type & 1 ? NLM_F_CREATE : 0),
			 nlsock_seq(&in->sock), m->body.p, m->body.n);
		pod_request(&in->sock, &b, nl_end(&b), "undo", NULL);
	}
}
