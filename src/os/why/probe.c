/* SPDX-License-Identifier: Apache-2.0 */
#include "os/why/probe.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "os/clock.h"
#include "os/file.h"
#include "os/netns.h"
#include "os/sockaddr.h"
#include "wire/icmp.h"

#define PROBES_MAX  8
#define AGAIN_MS    300 /* a packet can get lost */
#define SMALL_BYTES 64
#define LARGE_BYTES 65535
/* No overlay takes a header of zeros for its own, so the other side drops the packet. */
#define ZERO_BYTES  8

struct flight {
	const struct probe *probe;
	int fd;	    /* -1 = done */
	int error;  /* of the packet */
	int unable; /* why nothing could be sent: it says nothing about the way */
	uint16_t id, n_sent;
	uint64_t sent_us[PROBE_MS / AGAIN_MS + 1];
	uint64_t took_us; /* 0 = no answer */
};

/* Errors that hosts on the way report are errors of the socket; packets are never cut. */
static void configure(int fd, bool v6)
{
	const int on = 1, whole = IP_PMTUDISC_PROBE;

	static_assert(IP_PMTUDISC_PROBE == IPV6_PMTUDISC_PROBE, "the same for both");
	if (v6) {
		setsockopt(fd, IPPROTO_IPV6, IPV6_RECVERR, &on, sizeof(on));
		setsockopt(fd, IPPROTO_IPV6, IPV6_MTU_DISCOVER, &whole, sizeof(whole));
		setsockopt(fd, IPPROTO_IPV6, IPV6_DONTFRAG, &on, sizeof(on));
	} else {
		setsockopt(fd, IPPROTO_IP, IP_RECVERR, &on, sizeof(on));
		setsockopt(fd, IPPROTO_IP, IP_MTU_DISCOVER, &whole, sizeof(whole));
	}
}

static void finish(struct flight *f, int error)
{
	f->error = error;
	file_close(&f->fd);
}

static void take_off(struct flight *f, const struct probe *p, uint16_t id)
{
	const bool v6 = !ip_is_v4(&p->to);
	const int icmp = v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP;
	union sockaddr_ip to, from;
	socklen_t n = sockaddr_fill(&p->to, p->port, &to);

	*f = (struct flight){.probe = p, .id = id};
	f->fd = socket(v6 ? AF_INET6 : AF_INET,
		       (p->port ? SOCK_DGRAM : SOCK_RAW) | SOCK_CLOEXEC | SOCK_NONBLOCK,
		       p->port ? 0 : icmp);
	if (f->fd < 0) {
		f->unable = errno;
		return;
	}
	configure(f->fd, v6);
	if (ip_is_set(&p->from) && bind(f->fd, &from.any, sockaddr_fill(&p->from, 0, &from)) < 0) {
		f->unable = errno;
		file_close(&f->fd);
		return;
	}
	if (connect(f->fd, &to.any, n) < 0)
		finish(f, errno);
}

static void send_one(struct flight *f)
{
	static uint8_t buf[LARGE_BYTES];
	const bool v6 = !ip_is_v4(&f->probe->to);
	const size_t header = v6 ? 40 : 20; /* of IP */
	size_t n = (f->probe->size_bytes ? f->probe->size_bytes : SMALL_BYTES) - header;

	if (f->probe->port) {
		memset(buf, 0, ZERO_BYTES);
		memcpy(buf + ZERO_BYTES, ICMP_PAYLOAD, strlen(ICMP_PAYLOAD));
		n = ZERO_BYTES + strlen(ICMP_PAYLOAD);
	} else {
		icmp_request(buf, MIN(n, sizeof(buf)), v6, f->id, f->n_sent);
	}
	f->sent_us[f->n_sent++] = clock_us();
	if (send(f->fd, buf, n, MSG_NOSIGNAL) < 0)
		finish(f, errno);
}

static void receive(struct flight *f)
{
	static uint8_t buf[LARGE_BYTES];
	uint16_t seq;
	ssize_t n;

	while (f->fd >= 0) {
		n = recv(f->fd, buf, sizeof(buf), 0);
		if (n < 0 && (errno == EAGAIN || errno == EINTR))
			return;
		if (n < 0) {
			finish(f, errno);
		} else if (!f->probe->port &&
			   icmp_is_answer(buf, (size_t)n, !ip_is_v4(&f->probe->to), f->id, &seq) &&
			   seq < f->n_sent) {
			f->took_us = MAX(clock_us() - f->sent_us[seq], 1);
			finish(f, 0);
		}
	}
}

/* Waits until `end_us`, or until all have an answer. False: they have. */
static bool wait_until(struct flight *flights, size_t n, uint64_t end_us)
{
	struct pollfd p[PROBES_MAX];
	bool waits = true;

	while (waits && clock_us() < end_us) {
		waits = false;
		for (size_t i = 0; i < n; i++) {
			p[i] = (struct pollfd){.fd = flights[i].fd, .events = POLLIN};
			/* Silence is what a UDP port says if all is well. */
			waits |= flights[i].fd >= 0 && !flights[i].probe->port;
		}
		if (waits && poll(p, n, (int)((end_us - clock_us()) / 1000) + 1) > 0) {
			for (size_t i = 0; i < n; i++)
				receive(&flights[i]);
		}
	}
	return waits;
}

static void add_fact(struct flight *f, struct text *facts)
{
	const struct probe *p = f->probe;

	if (f->unable)
		facts_unknown(facts, p->name, strerror(f->unable));
	else if (f->took_us)
		facts_add(facts, p->name, "answer %llu", (unsigned long long)f->took_us);
	else if (f->error)
		facts_add(facts, p->name, "error %d %s", f->error, strerror(f->error));
	else
		facts_add(facts, p->name, "silent");
	finish(f, 0);
}

void probe_run(const struct probe *probes, size_t n, int pod_fd, struct text *facts)
{
	struct flight flights[PROBES_MAX];
	uint64_t start_us = clock_us();
	int own_fd = -1;

	assert(n <= PROBES_MAX);
	if (pod_fd >= 0 && netns_open_own(&own_fd, NULL) < 0)
		pod_fd = -1;
	/* A socket stays in the namespace where it was opened. */
	for (size_t i = 0; i < n; i++) {
		bool inside = probes[i].inside && pod_fd >= 0 && netns_enter(pod_fd, NULL) == 0;

		take_off(&flights[i], &probes[i], (uint16_t)(getpid() + (int)i));
		if (inside && netns_enter(own_fd, NULL) < 0)
			_exit(3);
	}
	facts_add(facts, "probe/from", "%s", pod_fd >= 0 ? "pod" : "node");
	for (unsigned again = 1; again * AGAIN_MS <= PROBE_MS; again++) {
		for (size_t i = 0; i < n; i++) {
			if (flights[i].fd >= 0)
				send_one(&flights[i]);
		}
		if (!wait_until(flights, n,
				start_us + (again + 1) * AGAIN_MS > PROBE_MS
					? start_us + PROBE_MS * 1000
					: start_us + again * AGAIN_MS * 1000))
			break;
	}
	for (size_t i = 0; i < n; i++)
		add_fact(&flights[i], facts);
	file_close(&own_fd);
}
