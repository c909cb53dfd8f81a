/* SPDX-License-Identifier: Apache-2.0 */
/* Measures new TCP connections between pods, on several paths.
 *
 *	connect ROUNDS NAME FROM TO ADDRESS [NAME FROM TO ADDRESS]…
 *
 * As in traffic.c, the paths take turns, and one thread connects, accepts and resets. Prints for
 * each path its name and the microseconds of a connection: the tenth percentile of the rounds.
 * The second path differs little from the first, so it is compared round by round: its figure is
 * the first one's, times the median of their ratios.
 */
#include <arpa/inet.h>
#include <fcntl.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <time.h>
#include <unistd.h>

#define PORT	   7001
#define PATHS_MAX  4
#define ROUNDS_MAX 1000
#define BATCH	   20

static struct path {
	int from, listener;
	struct sockaddr_in to;
	double us[ROUNDS_MAX];
} paths[PATHS_MAX];

static int must(int result, const char *what)
{
	if (result < 0) {
		perror(what);
		exit(1);
	}
	return result;
}

static double now_us(void)
{
	struct timespec t;

	clock_gettime(CLOCK_MONOTONIC, &t);
	return (double)t.tv_sec * 1e6 + (double)t.tv_nsec / 1e3;
}

static void open_path(struct path *p, char *const words[])
{
	const int to = must(open(words[2], O_RDONLY), words[2]);

	p->from = must(open(words[1], O_RDONLY), words[1]);
	p->to = (struct sockaddr_in){AF_INET, htons(PORT), {inet_addr(words[3])}};
	must(setns(to, CLONE_NEWNET), "setns");
	close(to);
	p->listener = must(socket(AF_INET, SOCK_STREAM, 0), "socket");
	must(bind(p->listener, (struct sockaddr *)&p->to, sizeof(p->to)), "bind");
	must(listen(p->listener, BATCH), "listen");
}

static double batch_us(const struct path *p)
{
	static const struct linger reset = {1, 0};
	static const struct timeval patience = {5};
	double begin;

	must(setns(p->from, CLONE_NEWNET), "setns");
	begin = now_us();
	for (int i = 0; i < BATCH; i++) {
		const int fd = must(socket(AF_INET, SOCK_STREAM, 0), "socket");
		int other;

		setsockopt(fd, SOL_SOCKET, SO_LINGER, &reset, sizeof(reset));
		setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &patience, sizeof(patience));
		must(connect(fd, (const struct sockaddr *)&p->to, sizeof(p->to)), "connect");
		other = must(accept(p->listener, NULL, NULL), "accept");
		close(fd);
		close(other);
	}
	return (now_us() - begin) / BATCH;
}

static int by_value(const void *a, const void *b)
{
	const double x = *(const double *)a, y = *(const double *)b;

	return (x > y) - (x < y);
}

int main(int argc, char *argv[])
{
	const size_t n = argc > 2 ? (size_t)(argc - 2) / 4 : 0,
		     rounds = n ? strtoul(argv[1], NULL, 10) : 0;

	if (!rounds || rounds > ROUNDS_MAX || n > PATHS_MAX) {
		fputs("usage: connect ROUNDS NAME FROM TO ADDRESS…\n", stderr);
		return 2;
	}
	for (size_t i = 0; i < n; i++)
		open_path(&paths[i], argv + 2 + 4 * i);
	for (size_t round = 0; round < rounds * n; round++)
		paths[round % n].us[round / n] = batch_us(&paths[round % n]);
	for (size_t round = 0; n > 1 && round < rounds; round++)
		paths[1].us[round] /= paths[0].us[round];
	for (size_t i = 0; i < n; i++) {
		qsort(paths[i].us, rounds, sizeof(double), by_value);
		printf("%s %.1f\n", argv[2 + 4 * i],
		       i == 1 ? paths[0].us[rounds / 10] * paths[1].us[rounds / 2]
			      : paths[i].us[rounds / 10]);
	}
	return 0;
}
