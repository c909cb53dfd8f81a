/* SPDX-License-Identifier: Apache-2.0 */
/* Measures packets between pods of two nodes, on several paths.
 *
 *	traffic ROUNDS NAME FROM TO ADDRESS [NAME FROM TO ADDRESS]…
 *
 * A path leads from the network namespace FROM to the namespace TO, which has ADDRESS. Each round
 * measures each path for less than a millisecond, so that other load on the machine affects all
 * paths. The median of all rounds is the result. One thread on one processor sends and receives:
 * the scheduler plays no part, and only the kernel's work on the path is measured. Prints one JSON
 * object for each path and kind:
 *
 *	udp	packets of 64 bytes a second
 *	tcp	megabytes a second
 *	rtt	microseconds from a request of 64 bytes to its answer
 */
#include <arpa/inet.h>
#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <sched.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define PORT	    7000
#define PATHS_MAX   16
#define ROUNDS_MAX  10000
#define PACKET	    64
#define UDP_PACKETS 32
#define TCP_BYTES   (512u << 10)
#define PATIENCE_MS 2000

enum kind {
	KIND_UDP,
	KIND_TCP,
	KIND_RTT,
	KIND__COUNT,
};

static const char *const kind_names[KIND__COUNT] = {"udp", "tcp", "rtt"};

struct path {
	const char *name;
	int udp[2], tcp[2]; /* from, to */
	double values[KIND__COUNT][ROUNDS_MAX];
};

static struct path paths[PATHS_MAX];
static char buf[TCP_BYTES];

static void die(const char *what)
{
	fprintf(stderr, "traffic: %s: %s\n", what, strerror(errno));
	exit(1);
}

static double now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec * 1e6 + (double)t.tv_nsec / 1e3;
}

static int cmp_double(const void *a, const void *b)
{
	double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

/* ---- sockets, each in its pod ---- */

static int socket_in(const char *netns, int type)
{
	int ns = open(netns, O_RDONLY | O_CLOEXEC), fd;

	if (ns < 0 || setns(ns, CLONE_NEWNET) < 0)
		die(netns);
	close(ns);
	fd = socket(AF_INET, type | SOCK_CLOEXEC, 0);
	if (fd < 0)
		die("socket");
	return fd;
}

static void open_path(struct path *p, const char *from, const char *to, const char *address)
{
	struct sockaddr_in sa = {.sin_family = AF_INET, .sin_port = htons(PORT)}, any = sa, peer;
	socklen_t n = sizeof(peer);
	int listener;

	if (inet_pton(AF_INET, address, &sa.sin_addr) != 1)
		die(address);
	p->udp[1] = socket_in(to, SOCK_DGRAM);
	listener = socket_in(to, SOCK_STREAM);
	setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
	if (bind(p->udp[1], (void *)&any, sizeof(any)) < 0 ||
	    bind(listener, (void *)&any, sizeof(any)) < 0 || listen(listener, 1) < 0)
		die("bind");
	p->udp[0] = socket_in(from, SOCK_DGRAM);
	p->tcp[0] = socket_in(from, SOCK_STREAM);
	if (connect(p->udp[0], (void *)&sa, sizeof(sa)) < 0 ||
	    connect(p->tcp[0], (void *)&sa, sizeof(sa)) < 0)
		die("connect");
	p->tcp[1] = accept4(listener, NULL, NULL, SOCK_CLOEXEC);
	if (p->tcp[1] < 0)
		die("accept");
	close(listener);
	/* The receiver is connected, too, and can answer. */
	if (send(p->udp[0], buf, PACKET, 0) < 0 ||
	    recvfrom(p->udp[1], buf, PACKET, 0, (void *)&peer, &n) < 0 ||
	    connect(p->udp[1], (void *)&peer, n) < 0)
		die("first packet");
}

static void await(int fd)
{
	struct pollfd p = {.fd = fd, .events = POLLIN};

	if (poll(&p, 1, PATIENCE_MS) <= 0) {
		errno = ETIMEDOUT;
		die("a packet is lost");
	}
}

/* ---- one batch each ---- */

/* Usually the packet is there when send() returns. */
static size_t take(int fd, size_t size)
{
	ssize_t n;

	while ((n = recv(fd, buf, size, MSG_DONTWAIT)) < 0) {
		if (errno != EAGAIN)
			die("recv");
		await(fd);
	}
	return (size_t)n;
}

static void give(int fd)
{
	if (send(fd, buf, PACKET, 0) != PACKET)
		die("send");
}

static void send_packets(const struct path *p)
{
	for (int i = 0; i < UDP_PACKETS; i++)
		give(p->udp[0]);
	for (int i = 0; i < UDP_PACKETS; i++)
		take(p->udp[1], PACKET);
}

static void send_stream(const struct path *p)
{
	size_t sent = 0, got = 0;

	while (got < TCP_BYTES) {
		ssize_t n = 0;

		if (sent < TCP_BYTES)
			n = send(p->tcp[0], buf, TCP_BYTES - sent, MSG_DONTWAIT | MSG_NOSIGNAL);
		if (n < 0 && errno != EAGAIN)
			die("send");
		sent += n > 0 ? (size_t)n : 0;
		got += take(p->tcp[1], TCP_BYTES);
	}
}

static void ask(const struct path *p)
{
	give(p->udp[0]);
	take(p->udp[1], PACKET);
	give(p->udp[1]);
	take(p->udp[0], PACKET);
}

static double measure(const struct path *p, enum kind kind)
{
	double start = now_us();

	switch (kind) {
	case KIND_UDP:
		send_packets(p);
		return UDP_PACKETS * 1e6 / (now_us() - start);
	case KIND_TCP:
		send_stream(p);
		return TCP_BYTES / (now_us() - start);
	case KIND_RTT:
		ask(p);
		return now_us() - start;
	case KIND__COUNT:
		break;
	}
	return 0;
}

static void use_one_processor(void)
{
	cpu_set_t set;

	CPU_ZERO(&set);
	CPU_SET((unsigned)sched_getcpu(), &set);
	sched_setaffinity(0, sizeof(set), &set);
}

int main(int argc, char **argv)
{
	unsigned rounds = argc > 5 ? (unsigned)atoi(argv[1]) : 0, n = (unsigned)(argc - 2) / 4;

	if (rounds < 1 || rounds > ROUNDS_MAX || n > PATHS_MAX || (argc - 2) % 4 != 0) {
		fprintf(stderr, "usage: traffic ROUNDS NAME FROM TO ADDRESS…\n");
		return 2;
	}
	use_one_processor();
	for (unsigned i = 0; i < n; i++) {
		char **arg = argv + 2 + i * 4;

		paths[i].name = arg[0];
		open_path(&paths[i], arg[1], arg[2], arg[3]);
	}
	for (unsigned r = 0; r < rounds; r++) {
		for (unsigned k = 0; k < KIND__COUNT; k++) {
			for (unsigned i = 0; i < n; i++) {
				struct path *p = &paths[(i + r) % n];

				p->values[k][r] = measure(p, (enum kind)k);
			}
		}
	}
	for (unsigned i = 0; i < n; i++) {
		for (unsigned k = 0; k < KIND__COUNT; k++) {
			double *v = paths[i].values[k];

			qsort(v, rounds, sizeof(*v), cmp_double);
			printf("{\"path\":\"%s\",\"what\":\"%s\",\"median\":%.2f,"
			       "\"low\":%.2f,\"high\":%.2f}\n",
			       paths[i].name, kind_names[k], v[rounds / 2], v[rounds / 4],
			       v[rounds * 3 / 4]);
		}
	}
	return 0;
}
