/* SPDX-License-Identifier: Apache-2.0 */
#include "os/net/forward.h"

#include <errno.h>
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <netinet/udp.h>
#include <poll.h>
#include <stdlib.h>
#include <string.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "os/kernel/nlsock.h"
#include "os/sandbox.h"
#include "wire/nl/rt.h"
#include "wire/packet/tunnel.h"

/* syscalls (forwarder): ppoll recvmmsg sendmmsg */

#define READS	     64 /* the most reads from the TUN interface before the socket is served */
/* The most messages received in one system call. With UDP_GRO, each message may hold many
 * datagrams. */
#define RECEIVES     16
#define SENDS	     64
#define SEGMENTS_MAX 64	   /* the most datagrams in one message (UDP_MAX_SEGMENTS, linux/udp.h) */
#define MESSAGE_MAX  65507 /* the most bytes in one message: 65535 less the IP and UDP headers */
#define OUT_BYTES    ((size_t)3 * TUNNEL_PACKET_MAX)
#define QUEUE_BYTES  (2 << 20) /* the size of the socket's send buffer and of its receive buffer */

/* A peer's address range and its gateway, in host byte order. */
struct hop {
	uint32_t first, last, gateway;
};

/* A message with several datagrams for one node, which the kernel splits (UDP_SEGMENT). All
 * datagrams have the same size, except that the last may be shorter. */
struct message {
	struct sockaddr_in to;
	struct iovec bytes;
	uint16_t step_bytes;
	_Alignas(struct cmsghdr) char control[CMSG_SPACE(sizeof(uint16_t))];
};

struct forward {
	struct forward_conf conf;
	bool kernel_cuts; /* the kernel supports UDP_SEGMENT: since Linux 4.18 */

	struct nlsock request, watch;
	struct arena arena; /* holds hops[] */
	struct hop *hops;   /* the peers' address ranges, sorted by address */
	size_t n_hops, room;
	bool stale;

	struct message messages[SENDS];
	size_t n_messages, n_out;
	struct tunnel_join join;
	uint8_t rx[NLSOCK_RX_BYTES], frame[TUNNEL_FRAME_MAX], out[OUT_BYTES];
	uint8_t in[RECEIVES][TUNNEL_PACKET_MAX];
};

/* ---- peers ---- */

static bool is_hop(const struct forward *f, const struct nl_msg *m, struct nl_route *ret)
{
	return nl_route_decode(m, ret) == 0 && ret->oif == f->conf.ifindex &&
	       ret->table == RT_TABLE_MAIN && ret->protocol == ROUTE_PROTO_LODEN &&
	       ip_is_v4(&ret->via);
}

static int on_route(void *arg, const struct nl_msg *m)
{
	struct forward *f = arg;
	struct nl_route r;
	struct ip last;

	if (!is_hop(f, m, &r))
		return 0;
	last = cidr_last(&r.dst);
	f->hops = arena_room(&f->arena, f->hops, f->n_hops, &f->room, sizeof(*f->hops));
	f->hops[f->n_hops++] = (struct hop){ip_to_v4(&r.dst.ip), ip_to_v4(&last), ip_to_v4(&r.via)};
	return 0;
}

static int on_news(void *arg, const struct nl_msg *m)
{
	struct forward *f = arg;
	struct nl_route r;

	f->stale |= is_hop(f, m, &r);
	return 0;
}

static int hop_cmp(const void *a, const void *b)
{
	const struct hop *x = a, *y = b;

	return x->last < y->first ? -1 : x->first > y->last;
}

static int learn_hops(struct forward *f, struct err *err)
{
	uint8_t request[64];
	struct nl_buf b = NL_BUF(request);
	int r;

	arena_reset(&f->arena);
	f->hops = NULL;
	f->n_hops = f->room = 0;
	nl_rt_dump(&b, OBJECT_ROUTE, 0, false, nlsock_seq(&f->request));
	r = nlsock_dump(&f->request, &b, on_route, f, err);
	if (f->n_hops)
		qsort(f->hops, f->n_hops, sizeof(*f->hops), hop_cmp);
	f->stale = r == NLSOCK_INTERRUPTED;
	return MIN(r, 0);
}

/* ---- from the link to other nodes ---- */

static struct msghdr header_of(struct message *m)
{
	struct msghdr h = {.msg_name = &m->to,
			   .msg_namelen = sizeof(m->to),
			   .msg_iov = &m->bytes,
			   .msg_iovlen = 1};
	struct cmsghdr *c;

	if (m->bytes.iov_len == m->step_bytes)
		return h;
	h.msg_control = m->control;
	h.msg_controllen = sizeof(m->control);
	c = CMSG_FIRSTHDR(&h);
	c->cmsg_len = CMSG_LEN(sizeof(m->step_bytes));
	c->cmsg_level = SOL_UDP;
	c->cmsg_type = UDP_SEGMENT;
	memcpy(CMSG_DATA(c), &m->step_bytes, sizeof(m->step_bytes));
	return h;
}

/* Sends the datagrams one by one. The kernel refuses UDP_SEGMENT if the datagrams need
 * fragmentation, and before Linux 6.11 also on a NIC without checksum offload. */
static void send_singly(const struct forward *f, const struct message *m)
{
	const uint8_t *bytes = m->bytes.iov_base;

	for (size_t at = 0; at < m->bytes.iov_len; at += m->step_bytes)
		sendto(f->conf.socket_fd, bytes + at, MIN(m->step_bytes, m->bytes.iov_len - at), 0,
		       (const struct sockaddr *)&m->to, sizeof(m->to));
}

/* Sends the queued messages. Messages that cannot be sent are dropped, as on any interface. */
static void send_all(struct forward *f)
{
	struct mmsghdr h[SENDS];

	for (size_t i = 0; i < f->n_messages; i++)
		h[i].msg_hdr = header_of(&f->messages[i]);
	for (size_t i = 0; i < f->n_messages;) {
		const int n = sendmmsg(f->conf.socket_fd, h + i, (unsigned)(f->n_messages - i), 0);

		if (n < 0 && h[i].msg_hdr.msg_control &&
		    (errno == EINVAL || errno == EMSGSIZE || errno == EIO))
			send_singly(f, &f->messages[i]);
		i += n > 0 ? (size_t)n : 1;
	}
	f->n_messages = f->n_out = 0;
}

static bool has_room(const struct message *m, uint32_t gateway, size_t n)
{
	const size_t len = m->bytes.iov_len;

	return m->to.sin_addr.s_addr == htonl(gateway) && n <= m->step_bytes &&
	       len % m->step_bytes == 0 && len / m->step_bytes < SEGMENTS_MAX &&
	       len + n <= MESSAGE_MAX;
}

/* Queues the datagram of n bytes that was just written to the end of f->out. */
static void queue(struct forward *f, uint32_t gateway, size_t n)
{
	struct message *next = &f->messages[f->n_messages];

	if (f->kernel_cuts && f->n_messages && has_room(next - 1, gateway, n)) {
		next[-1].bytes.iov_len += n;
	} else {
		*next = (struct message){.to = {AF_INET, htons(f->conf.port), {htonl(gateway)}},
					 .bytes = {f->out + f->n_out, n},
					 .step_bytes = (uint16_t)n};
		f->n_messages++;
	}
	f->n_out += n;
	if (f->n_messages == SENDS || f->n_out + TUNNEL_PACKET_MAX > OUT_BYTES)
		send_all(f);
}

/* Forwards packets from the TUN interface to other nodes. Returns false if the interface was
 * deleted. */
static bool from_link(struct forward *f)
{
	for (int i = 0; i < READS; i++) {
		const ssize_t n = read(f->conf.link_fd, f->frame, sizeof(f->frame));
		const struct hop *hop;
		struct tunnel_cut cut;
		size_t size;

		if (n < 0 && (errno == EBADFD || errno == EFAULT))
			return false;
		if (n < 0)
			break;
		if (!f->n_hops ||
		    !tunnel_frame_decode(f->frame, MIN((size_t)n, sizeof(f->frame)), &cut))
			continue;
		hop = bsearch(&(struct hop){cut.to, cut.to}, f->hops, f->n_hops, sizeof(*hop),
			      hop_cmp);
		while (hop && (size = tunnel_cut_next(&cut, f->out + f->n_out)) > 0)
			queue(f, hop->gateway, size);
	}
	send_all(f);
	return true;
}

/* ---- from other nodes to the link ---- */

static void write_frame(struct forward *f)
{
	const size_t n = tunnel_join_end(&f->join);

	if (n)
		(void)!write(f->conf.link_fd, f->join.frame, n);
}

static void receive(struct forward *f, struct mmsghdr *m)
{
	const struct cmsghdr *c = CMSG_FIRSTHDR(&m->msg_hdr);
	uint8_t *bytes = m->msg_hdr.msg_iov->iov_base;
	int step = (int)m->msg_len;

	if (c && c->cmsg_level == SOL_UDP && c->cmsg_type == UDP_GRO)
		memcpy(&step, CMSG_DATA(c), sizeof(step));
	for (size_t at = 0; step > 0 && at < m->msg_len; at += (size_t)step) {
		const size_t n =
			tunnel_datagram_decode(bytes + at, MIN((size_t)step, m->msg_len - at));

		while (n && !tunnel_join_add(&f->join, bytes + at, n))
			write_frame(f);
	}
}

static void from_nodes(struct forward *f)
{
	_Alignas(struct cmsghdr) char control[RECEIVES][CMSG_SPACE(sizeof(int))];
	struct iovec bytes[RECEIVES];
	struct mmsghdr h[RECEIVES];
	int n;

	for (size_t i = 0; i < RECEIVES; i++) {
		bytes[i] = (struct iovec){f->in[i], sizeof(f->in[i])};
		h[i].msg_hdr = (struct msghdr){.msg_iov = &bytes[i],
					       .msg_iovlen = 1,
					       .msg_control = control[i],
					       .msg_controllen = sizeof(control[i])};
	}
	n = recvmmsg(f->conf.socket_fd, h, RECEIVES, 0, NULL);
	for (int i = 0; i < n; i++)
		receive(f, &h[i]);
	write_frame(f);
}

/* ---- the loop ---- */

static bool set(const struct forward *f, int level, int name, int value)
{
	return setsockopt(f->conf.socket_fd, level, name, &value, sizeof(value)) == 0;
}

static void confine(void)
{
#define CALL(name) {SYS_##name, #name}
	static const struct sandbox_call calls[] = {
		CALL(ppoll),
		CALL(read),
		CALL(write),
		CALL(writev),
		CALL(recvmmsg),
		CALL(sendmmsg),
		CALL(recvmsg),
		CALL(sendto),
		CALL(setsockopt),
		CALL(brk),
		CALL(mremap),
		CALL(munmap),
		CALL(sysinfo),
		CALL(clock_gettime),
		CALL(restart_syscall),
		CALL(rt_sigreturn),
		CALL(rt_sigprocmask),
		CALL(getpid),
		CALL(gettid),
		CALL(tgkill),
		CALL(exit_group),
#ifdef __arm__ /* 32-bit Arm uses other system calls; see agent/calls.awk */
		CALL(mmap2),
		CALL(ppoll_time64),
		CALL(recvmmsg_time64),
		CALL(clock_gettime64),
		CALL(send),
#else
		CALL(mmap),
#endif
	};

	if (sandbox_is_entered())
		(void)sandbox_enter(&(struct sandbox){0, calls, ARRAY_SIZE(calls)}, NULL);
}

static int carry(struct forward *f, struct err *err)
{
	enum {
		END,
		NEWS,
		LINK,
		NODES
	};
	struct pollfd fds[] = {
		[END] = {f->conf.end_fd, POLLIN, 0},
		[NEWS] = {f->watch.fd, POLLIN, 0},
		[LINK] = {f->conf.link_fd, POLLIN, 0},
		[NODES] = {f->conf.socket_fd, POLLIN, 0},
	};

	for (;;) {
		if (ppoll(fds, ARRAY_SIZE(fds), f->stale ? &(struct timespec){0} : NULL, NULL) <
			    0 &&
		    errno != EINTR)
			return err_set(err, -errno, "cannot wait: %s", strerror(errno));
		if (fds[END].revents)
			return 0;
		if (fds[NEWS].revents && nlsock_drain(&f->watch, on_news, f) < 0)
			f->stale = true;
		if (f->stale && learn_hops(f, err) < 0)
			return err_wrap(err, -EIO, "cannot list routes");
		if (fds[LINK].revents && !from_link(f))
			return 0;
		if (fds[NODES].revents)
			from_nodes(f);
	}
}

int forward_run(const struct forward_conf *conf, struct err *err)
{
	struct forward *f = MUST(calloc(1, sizeof(*f)));
	int r;

	f->conf = *conf;
	f->stale = true;
	f->kernel_cuts = set(f, SOL_UDP, UDP_SEGMENT, 0);
	/* Failures are ignored, because these options only improve speed. */
	set(f, SOL_UDP, UDP_GRO, 1);
	set(f, SOL_SOCKET, SO_RCVBUFFORCE, QUEUE_BYTES);
	set(f, SOL_SOCKET, SO_SNDBUFFORCE, QUEUE_BYTES);
	r = nlsock_open(&f->request, NETLINK_ROUTE, f->rx, err);
	if (r == 0)
		r = nlsock_open(&f->watch, NETLINK_ROUTE, f->rx, err);
	if (r == 0)
		r = nlsock_join(&f->watch, RTNLGRP_IPV4_ROUTE, err);
	if (r == 0) {
		confine();
		r = carry(f, err);
	}
	arena_fini(&f->arena);
	free(f);
	return r;
}
