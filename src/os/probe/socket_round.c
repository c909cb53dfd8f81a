/* SPDX-License-Identifier: Apache-2.0 */
#include "os/probe/socket_round.h"

#include <errno.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/random.h>
#include <sys/socket.h>
#include <time.h>

#include <linux/errqueue.h> /* needs time.h */

#include "model/firewall/own_traffic.h"
#include "os/file.h"
#include "os/sockaddr.h"
#include "wire/packet/dns_query.h"

/* syscalls: socket setsockopt getsockopt getsockname bind connect sendto recvfrom recvmsg close
 * syscalls: epoll_create1 epoll_ctl epoll_wait epoll_pwait getrandom */

/* ---- sending ---- */

/* Delays the handshake's last ACK, and makes close() send a RST instead of that ACK. Otherwise the
 * API server would log each accepted connection that has no TLS handshake. Also asks for ICMP
 * errors. */
static void set_tcp_options(int fd)
{
	const struct linger reset = {.l_onoff = 1, .l_linger = 0};
	const int off = 0, on = 1;

	setsockopt(fd, IPPROTO_TCP, TCP_QUICKACK, &off, sizeof(off));
	setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
	setsockopt(fd, IPPROTO_IP, IP_RECVERR, &on, sizeof(on));
	setsockopt(fd, IPPROTO_IPV6, IPV6_RECVERR, &on, sizeof(on));
}

static void note_source(int fd, struct round_probe *p)
{
	union sockaddr_ip from = {0};
	socklen_t size = sizeof(from);

	if (getsockname(fd, &from.any, &size) == 0)
		p->from =
			(struct service_address){sockaddr_address(&from), ntohs(from.v4.sin_port)};
}

/* Sends the probe, and returns whether its socket awaits a reply. If not, p->reply is already
 * final. */
static bool send_probe(int fd, struct round_probe *p, uint16_t query_id)
{
	uint8_t query[DNS_QUERY_BYTES];
	union sockaddr_ip from, to;
	const socklen_t size = sockaddr_fill(&p->to.ip, p->to.port, &to);

	sockaddr_set_hops(fd, OWN_TRAFFIC_HOPS);
	if (!p->name[0])
		set_tcp_options(fd);
	if (ip_is_set(&p->from.ip) && bind(fd, &from.any, sockaddr_fill(&p->from.ip, 0, &from)) < 0)
		return false;
	/* Leaves the result unknown if the node has no route. Pods may still reach the address,
	 * because their packets get DNAT before they are routed. */
	if (connect(fd, &to.any, size) < 0 && errno != EINPROGRESS)
		return false;
	note_source(fd, p);
	if (p->name[0] && sendto(fd, query, dns_query_write(p, query_id, query), 0, NULL, 0) < 0) {
		p->reply = errno == EPERM ? SERVICE_REPLY_BLOCKED : SERVICE_REPLY_UNKNOWN;
		return false;
	}
	p->reply = SERVICE_REPLY_NONE;
	return true;
}

static int open_probe(const struct socket_round *s, struct round_probe *p)
{
	const bool is_query = p->name[0];
	struct epoll_event wanted = {.events = is_query ? EPOLLIN : EPOLLOUT,
				     .data.u32 = (uint32_t)(p - s->round->of)};
	int fd;

	p->reply = SERVICE_REPLY_UNKNOWN;
	if (!ip_is_set(&p->to.ip))
		return -1;
	fd = socket(ip_is_v4(&p->to.ip) ? AF_INET : AF_INET6,
		    (is_query ? SOCK_DGRAM : SOCK_STREAM) | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd < 0 || !send_probe(fd, p, s->query_id)) {
		file_close(&fd);
	} else if (epoll_ctl(s->fd, EPOLL_CTL_ADD, fd, &wanted) < 0) {
		p->reply = SERVICE_REPLY_UNKNOWN;
		file_close(&fd);
	}
	return fd;
}

int socket_round_begin(struct socket_round *s, struct round *round)
{
	*s = (struct socket_round){.fd = epoll_create1(EPOLL_CLOEXEC)};
	if (s->fd < 0)
		return -errno;
	s->round = round;
	if (getrandom(&s->query_id, sizeof(s->query_id), GRND_NONBLOCK) < 0)
		s->query_id = 1;
	for (size_t i = 0; i < ROUND__COUNT; i++)
		s->sockets[i] = open_probe(s, &round->of[i]);
	return 0;
}

/* ---- replies ---- */

/* Returns whether a host on the path, such as this node, has rejected the connection by ICMP. Linux
 * reports such a rejection since 5.8. */
static bool is_rejected_on_path(int fd, const struct ip *to)
{
	union {
		struct cmsghdr header;
		uint8_t bytes[CMSG_SPACE(sizeof(struct sock_extended_err) +
					 sizeof(union sockaddr_ip))];
	} control = {0};
	struct msghdr message = {.msg_control = &control, .msg_controllen = sizeof(control)};
	union sockaddr_ip sender;
	struct ip ip;

	if (recvmsg(fd, &message, MSG_ERRQUEUE) < 0 || !CMSG_FIRSTHDR(&message))
		return false;
	memcpy(&sender, control.bytes + CMSG_LEN(sizeof(struct sock_extended_err)), sizeof(sender));
	ip = sockaddr_address(&sender);
	return !ip_eq(&ip, to);
}

static enum service_reply read_connection(int fd, const struct round_probe *p)
{
	int error = 0;
	socklen_t size = sizeof(error);

	if (getsockopt(fd, SOL_SOCKET, SO_ERROR, &error, &size) < 0)
		return SERVICE_REPLY_UNKNOWN;
	if (error == 0)
		return SERVICE_REPLY_ARRIVED;
	if (error == ECONNREFUSED && !is_rejected_on_path(fd, &p->to.ip))
		return SERVICE_REPLY_NO_LISTENER;
	return SERVICE_REPLY_NONE;
}

static enum service_reply read_answer(int fd, uint16_t query_id)
{
	uint8_t header[DNS_QUERY_BYTES];
	const ssize_t n = recvfrom(fd, header, sizeof(header), 0, NULL, NULL);

	return dns_query_read_reply(header, n < 0 ? 0 : (size_t)n, query_id);
}

bool socket_round_read(struct socket_round *s)
{
	struct epoll_event ready[ROUND__COUNT];
	const int n = epoll_wait(s->fd, ready, ROUND__COUNT, 0);

	for (int i = 0; i < n; i++) {
		struct round_probe *p = &s->round->of[ready[i].data.u32];
		int *fd = &s->sockets[ready[i].data.u32];

		p->reply = p->name[0] ? read_answer(*fd, s->query_id) : read_connection(*fd, p);
		file_close(fd);
	}
	for (size_t i = 0; i < ROUND__COUNT; i++) {
		if (s->sockets[i] >= 0)
			return false;
	}
	return true;
}

void socket_round_end(struct socket_round *s)
{
	if (!s->round)
		return;
	/* Reads late replies, in case this process was paused past the timeout. */
	socket_round_read(s);
	for (size_t i = 0; i < ROUND__COUNT; i++)
		file_close(&s->sockets[i]);
	file_close(&s->fd);
	s->round = NULL;
}
