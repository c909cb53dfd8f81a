/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/conntest/serve.h"

#include <errno.h>
#include <poll.h>
#include <sys/socket.h>

#include "diag/model/conntest.h"
#include "os/file.h"
#include "os/sockaddr.h"

/* Opens a server socket. The socket is dual-stack, unless the kernel has no IPv6. */
static int open_port(int type, uint16_t port)
{
	_cleanup_(file_close) int fd = socket(AF_INET6, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	const struct ip any = fd >= 0 ? (struct ip){{0}} : ip_from_v4(INADDR_ANY);
	union sockaddr_ip address;

	if (fd >= 0)
		setsockopt(fd, IPPROTO_IPV6, IPV6_V6ONLY, &(int){0}, sizeof(int));
	else
		fd = socket(AF_INET, type | SOCK_NONBLOCK | SOCK_CLOEXEC, 0);
	setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(fd, &address.any, sockaddr_fill(&any, port, &address)) < 0 ||
	    (type == SOCK_STREAM && listen(fd, SOMAXCONN) < 0))
		return -errno;
	return TAKE_FD(fd);
}

static void greet(int listener, const char *name)
{
	_cleanup_(file_close) int fd = accept4(listener, NULL, NULL, SOCK_NONBLOCK | SOCK_CLOEXEC);

	if (fd >= 0)
		send(fd, name, strlen(name), MSG_NOSIGNAL);
}

static void echo(int fd)
{
	char packet[UINT16_MAX];
	union sockaddr_ip from;
	socklen_t size = sizeof(from);
	const ssize_t n = recvfrom(fd, packet, sizeof(packet), 0, &from.any, &size);

	if (n >= 0)
		sendto(fd, packet, (size_t)n, 0, &from.any, size);
}

int conntest_serve(const char *name, struct err *err)
{
	struct pollfd ports[] = {
		{open_port(SOCK_STREAM, CONNTEST_PORT), POLLIN},
		{open_port(SOCK_STREAM, CONNTEST_DENIED_PORT), POLLIN},
		{open_port(SOCK_DGRAM, CONNTEST_PORT), POLLIN},
	};

	for (size_t i = 0; i < ARRAY_SIZE(ports); i++) {
		if (ports[i].fd < 0)
			return err_set(err, ports[i].fd, "cannot listen on ports %d and %d: %s",
				       CONNTEST_PORT, CONNTEST_DENIED_PORT, strerror(-ports[i].fd));
	}
	for (;;) {
		poll(ports, ARRAY_SIZE(ports), -1);
		greet(ports[0].fd, name);
		greet(ports[1].fd, name);
		echo(ports[2].fd);
	}
}
