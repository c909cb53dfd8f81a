/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_NLSOCK_H
#define OS_KERNEL_NLSOCK_H
/* Netlink sockets: requests, batches, dumps and notifications.
 *
 * No function here waits, because the kernel handles a request inside send(). When send() returns,
 * all acknowledgements and the first part of a dump are in the socket's queue, and each recv() of a
 * dump produces the next part. If the queue is empty although an answer is missing, the answer was
 * lost: that is an error. Messages that do not come from the kernel are ignored.
 *
 * Messages are received into a buffer of the caller, which several sockets may share. What a
 * callback gets is in this buffer, and borrowed for the call.
 */

#include "base/arena.h"
#include "base/err.h"
#include "wire/nl/lookup.h"

/* The kernel's limit per recv() of a dump (net/netlink/af_netlink.c, netlink_recvmsg). */
#define NLSOCK_RX_BYTES 32768

/* The receive buffer of a watch holds 2,520 route notifications (measured), a grown one 20,000. */
#define NLSOCK_RCVBUF_BYTES	  (1u << 20)
#define NLSOCK_RCVBUF_GROWN_BYTES (8u << 20)

#define LIMIT_DUMP_TRIES 8

struct nlsock {
	int fd;	       /* -1 = closed */
	uint32_t port; /* our netlink address; notifications of our own changes contain it */
	uint32_t seq;  /* of the last request */
	uint8_t *rx;   /* NLSOCK_RX_BYTES, borrowed */
	bool grown;
};

#define NLSOCK_CLOSED ((struct nlsock){.fd = -1})

/* Called for each answer or notification. A result below 0 ends the reading and is passed on. */
typedef int nlsock_msg_fn(void *arg, const struct nl_msg *m);
/* Called for each request of a batch that failed. `ack` is borrowed. */
typedef void nlsock_fail_fn(void *arg, const struct nl_ack *ack);

/* Opens a socket for `protocol`, such as NETLINK_ROUTE. It is non-blocking and close-on-exec, with
 * extended acknowledgements and strict checks of dump filters if the kernel supports them. */
int nlsock_open(struct nlsock *ret, int protocol, uint8_t *rx, struct err *err);
/* Closes the socket. Accepts NLSOCK_CLOSED. */
void nlsock_close(struct nlsock *s);

/* Joins a multicast group, and makes the receive buffer large. */
int nlsock_join(struct nlsock *s, unsigned group, struct err *err);
/* The next sequence number. Each message needs one. */
uint32_t nlsock_seq(struct nlsock *s);

/* Sends the message in `b`, asks for an acknowledgement, and passes all answers before it to `fn`
 * (NULL ignores them). 0 or -errno. If the kernel refused the request, ret_ack has its text, and
 * ret_ack->seq is that of the request; for all other errors ret_ack->seq is 0. */
int nlsock_request(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, void *arg,
		   struct nl_ack *ret_ack);

/* Like nlsock_request(), but also empties `b`. Stores the interface from the reply in `ret`, unless
 * `ret` is NULL. */
struct nl_link;
int nlsock_link(struct nlsock *s, struct nl_buf *b, struct nl_link *ret);

/* Looks up the route by which the kernel would send a packet. Returns -errno if it would not send
 * it. */
int nlsock_route(struct nlsock *s, const struct nl_lookup_packet *p, struct nl_route *ret);

/* nlsock_batch() sends all messages in `b`. There may be at most NLSOCK_BATCH, so that the replies
 * fit into the default receive buffer. Only the last message is acknowledged, but the kernel
 * reports each failure, and `fn` is called for it. Returns 0 even if requests have failed, and
 * -errno if there is no reply. */
#define NLSOCK_BATCH 128
int nlsock_batch(struct nlsock *s, struct nl_buf *b, nlsock_fail_fn *fn, void *arg,
		 struct err *err);

/* Sends one nf_tables transaction, which the kernel applies completely or not at all. Returns 0 or
 * -errno. If the kernel has refused it, `ret_ack` holds the first error, which causes the later
 * ones. Otherwise ret_ack->code is 0. */
int nlsock_transact(struct nlsock *s, struct nl_buf *b, struct nl_ack *ret_ack, struct err *err);

/* Sends the dump request in `b` and passes all messages to `fn`. NLSOCK_INTERRUPTED if objects
 * changed during the dump: some may be missing, or have come twice (NLM_F_DUMP_INTR). */
#define NLSOCK_INTERRUPTED 1
int nlsock_dump(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, void *arg, struct err *err);

/* A dump that the caller reads at its own pace. `rest` begins empty, and points into s->rx.
 * nlsock_dump_next(): 1 = `ret` has a message, 0 = the dump has ended, or -errno. */
int nlsock_dump_begin(struct nlsock *s, struct nl_buf *b);
int nlsock_dump_next(struct nlsock *s, struct nl_bytes *rest, struct nl_msg *ret);

/* Messages, copied into an arena. */
struct nl_list {
	struct arena *a;
	struct nl_msg *v;
	size_t n, room;
};

/* A nlsock_msg_fn that appends to a struct nl_list. */
int nl_list_add(void *list, const struct nl_msg *m);
/* Appends a whole dump to `to`. Reads again if it was interrupted. */
int nlsock_list(struct nlsock *s, const struct nl_buf *request, struct nl_list *to,
		struct err *err);

/* Passes notifications to `fn` until the queue is empty or a limit is reached; in that case the
 * descriptor stays readable. Returns -ENOBUFS if notifications were lost. The first loss enlarges
 * the receive buffer. */
int nlsock_drain(struct nlsock *s, nlsock_msg_fn *fn, void *arg);

#endif
