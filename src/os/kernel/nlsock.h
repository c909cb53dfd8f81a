/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_NLSOCK_H
#define OS_KERNEL_NLSOCK_H
/* Netlink sockets: requests, batches, dumps and notifications.
 *
 * No function here waits, because the kernel handles a request inside send(). When send() returns,
 * all acknowledgements and the first part of a dump are in the socket's queue, and each recv() of a
 * dump produces the next part. If the queue is empty although an answer is missing, the answer was
 * lost, which is an error. Messages that do not come from the kernel are ignored.
 *
 * Messages are received into a buffer of the caller, which several sockets may share. A message
 * that is passed to a callback lies in this buffer, and is valid only during the call. */

#include "base/arena.h"
#include "base/err.h"
#include "wire/nl/lookup.h"

/* The most bytes that one recv() of a dump returns (net/netlink/af_netlink.c, netlink_recvmsg). */
#define NLSOCK_RX_BYTES 32768

/* The receive buffer sizes of a notification socket. The first size holds 2,520 route notifications
 * (measured). After an overflow, the buffer grows to the second size, which holds 20,000. */
#define NLSOCK_RCVBUF_BYTES	  (1u << 20)
#define NLSOCK_RCVBUF_GROWN_BYTES (8u << 20)

#define LIMIT_DUMP_TRIES 8

struct nlsock {
	int fd; /* -1 = closed */
	/* The socket's netlink address, which notifications of our own changes contain. */
	uint32_t port;
	uint32_t seq; /* the sequence number of the last request */
	uint8_t *rx;  /* the receive buffer of NLSOCK_RX_BYTES, which the caller owns */
	bool grown;
};

#define NLSOCK_CLOSED ((struct nlsock){.fd = -1})

/* Called for each answer or notification. A negative result stops the reading, and is returned to
 * the caller. */
typedef int nlsock_msg_fn(void *arg, const struct nl_msg *m);
/* Called for each failed request of a batch. `ack` is valid only during the call. */
typedef void nlsock_fail_fn(void *arg, const struct nl_ack *ack);

/* Opens a socket for `protocol`, such as NETLINK_ROUTE. The socket is non-blocking and
 * close-on-exec. It uses extended acknowledgements and strict checks of dump filters if the kernel
 * supports them. */
int nlsock_open(struct nlsock *ret, int protocol, uint8_t *rx, struct err *err);
/* Closes the socket. Accepts NLSOCK_CLOSED. */
void nlsock_close(struct nlsock *s);

/* Joins a multicast group, and makes the receive buffer large. */
int nlsock_join(struct nlsock *s, unsigned group, struct err *err);
/* Returns the next sequence number. Each message needs its own number. */
uint32_t nlsock_seq(struct nlsock *s);

/* Sends the request in `b`, and reads up to its acknowledgement. Each answer before the
 * acknowledgement is passed to `fn`, which may be NULL. Returns 0 or -errno. If the kernel has
 * refused the request, ret_ack has the kernel's error message and the request's sequence number.
 * After any other error, ret_ack->seq is 0. */
int nlsock_request(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, void *arg,
		   struct nl_ack *ret_ack);

/* Like nlsock_request(), but also empties `b`. Stores the interface from the reply in `ret`, unless
 * `ret` is NULL. */
struct nl_link;
int nlsock_link(struct nlsock *s, struct nl_buf *b, struct nl_link *ret);

/* Looks up the route by which the kernel would send a packet. Returns -errno if the kernel would
 * not send the packet. */
int nlsock_route(struct nlsock *s, const struct nl_lookup_packet *p, struct nl_route *ret);

/* nlsock_batch() sends all messages in `b`. There may be at most NLSOCK_BATCH messages, so that the
 * replies fit into the default receive buffer. Only the last message is acknowledged, but the
 * kernel reports each failure, and `fn` is called for each. Returns 0 even if requests have failed,
 * and -errno if there is no reply. */
#define NLSOCK_BATCH 128
int nlsock_batch(struct nlsock *s, struct nl_buf *b, nlsock_fail_fn *fn, void *arg,
		 struct err *err);

/* Sends one nf_tables transaction, which the kernel applies completely or not at all. Returns 0 or
 * -errno. If the kernel has refused the transaction, `ret_ack` holds the first error, because later
 * errors only follow from the first. Otherwise ret_ack->code is 0. */
int nlsock_transact(struct nlsock *s, struct nl_buf *b, struct nl_ack *ret_ack, struct err *err);

/* nlsock_dump() sends the dump request in `b`, and passes each reply to `fn`. It returns
 * NLSOCK_INTERRUPTED if objects have changed during the dump (NLM_F_DUMP_INTR). Some objects may
 * then be missing, or have been passed twice. */
#define NLSOCK_INTERRUPTED 1
int nlsock_dump(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, void *arg, struct err *err);

/* These functions run a dump that the caller reads one message at a time. `rest` holds the unread
 * bytes in s->rx, and must be empty at first. nlsock_dump_next() returns 1 if `ret` has a message,
 * 0 at the end of the dump, or -errno. */
int nlsock_dump_begin(struct nlsock *s, struct nl_buf *b);
int nlsock_dump_next(struct nlsock *s, struct nl_bytes *rest, struct nl_msg *ret);

/* A list of netlink messages that were copied into an arena. */
struct nl_list {
	struct arena *a;
	struct nl_msg *v;
	size_t n, room;
};

/* A nlsock_msg_fn that appends to a struct nl_list. */
int nl_list_add(void *list, const struct nl_msg *m);
/* Appends all messages of a dump to `to`. An interrupted dump is repeated. */
int nlsock_list(struct nlsock *s, const struct nl_buf *request, struct nl_list *to,
		struct err *err);

/* Passes notifications to `fn` until the queue is empty or a limit for one call is reached. At the
 * limit, the descriptor stays readable. Returns -ENOBUFS if notifications were lost. The first loss
 * enlarges the receive buffer. */
int nlsock_drain(struct nlsock *s, nlsock_msg_fn *fn, void *arg);

#endif
