/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/nft.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netlink.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "os/nft/send.h"

#define LIMIT_ATTEMPTS 100
#define FIRST_BYTES    32768 /* the initial size of the batch buffer, which grows as needed */

/* How long the child of nft_end() waits before it closes the nf_tables socket. No interface can be
 * deleted during that close(), and the next plugin is about to delete an interface. */
#define CLOSE_AFTER_MS 50

static struct nlsock sock = {.fd = -1};
static bool deleted;

struct nlsock *nft_socket(void)
{
	return &sock;
}

bool nft_is_unsupported(int r)
{
	return r == -EPROTONOSUPPORT || r == -EOPNOTSUPP || r == -EINVAL;
}

struct nft_batch *nft_change_batch(struct nft_change *c, bool exact)
{
	c->t = nft_batch_begin(&c->b, nlsock_seq(&sock), exact ? c->generation : 0);
	return &c->t;
}

static bool deletes(const struct nl_buf *b)
{
	struct nl_bytes rest = {b->bytes, b->len};
	struct nl_msg m;

	while (nl_msg_next(&rest, &m)) {
		if ((uint8_t)m.type == NFT_MSG_DELRULE || (uint8_t)m.type == NFT_MSG_DELSETELEM)
			return true;
	}
	return false;
}

static void make_room(struct nft_change *c, size_t size_bytes)
{
	/* Doubled, because the kernel also counts its own overhead. */
	const int room = (int)size_bytes * 2;

	c->b = (struct nl_buf){arena_array(c->a, uint8_t, size_bytes), .size_bytes = size_bytes};
	/* SO_SNDBUFFORCE needs CAP_NET_ADMIN, as any nf_tables change does. */
	if (size_bytes > FIRST_BYTES)
		setsockopt(sock.fd, SOL_SOCKET, SO_SNDBUFFORCE, &room, sizeof(room));
}

static int attempt(struct nft_change *c, nft_change_fn *fn, void *arg, struct err *err)
{
	int r = list_generation(&sock, &c->generation, err);

	if (r < 0)
		return r;
	c->b.len = 0;
	c->t = (struct nft_batch){0};
	r = fn(c, arg, err);
	if (r < 0 || !c->t.b || c->t.ack) /* `ack` is still set if the batch is empty */
		return r;
	if (!nft_batch_end(&c->t)) {
		make_room(c, c->b.size_bytes * 8);
		return -ERESTART;
	}
	r = nft_send(&sock, &c->b, err);
	deleted |= r == 0 && deletes(&c->b);
	return r == -ERESTART ? err_set(err, r, "other programs change nf_tables all the time") : r;
}

int nft_change(struct arena *a, nft_change_fn *fn, void *arg, struct err *err)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	struct nft_change c = {.s = &sock, .a = a};
	int r = sock.fd < 0 ? nlsock_open(&sock, NETLINK_NETFILTER, rx, err) : 0;

	if (r < 0)
		return r;
	make_room(&c, FIRST_BYTES);
	for (int i = 0; i < LIMIT_ATTEMPTS; i++) {
		r = attempt(&c, fn, arg, err);
		if (r != -ERESTART && r != -ENOENT && r != -EEXIST && r != -EBUSY)
			break;
	}
	return r;
}

void nft_end(void)
{
	int alive[2] = {-1, -1}; /* a pipe that reaches EOF when this process exits */
	char none;

	if (deleted && pipe2(alive, O_CLOEXEC) == 0 && fork() == 0) {
		/* Closes the standard streams, because the runtime waits until all processes have
		 * closed the plugin's output. */
		for (int fd = STDIN_FILENO; fd <= STDERR_FILENO; fd++)
			close(fd);
		close(alive[1]);
		if (read(alive[0], &none, 1) == 0)
			poll(NULL, 0, CLOSE_AFTER_MS);
		_exit(0);
	}
	if (alive[0] >= 0)
		close(alive[0]);
	nlsock_close(&sock);
}
