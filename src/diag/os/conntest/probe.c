/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/conntest/probe.h"

#include <errno.h>
#include <netinet/in.h>
#include <poll.h>
#include <string.h>

#include "diag/os/node/client.h"
#include "diag/os/node/lookup.h"
#include "diag/os/why/connect.h"
#include "model/health/facts.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/net/dns.h"

/* The timeout of one attempt. It leaves TCP time to resend a lost SYN, which happens after 1 s. */
#define WAIT_MS	 2500
#define PAUSE_MS 200
/* A probe must succeed this many times in a row, which usually reaches each endpoint of a
 * Service. */
#define ROUNDS	 8

struct probing {
	const struct conntest_check *check;
	const char *space;
	struct ip ip; /* where the packets go; unset = the name is not resolved */
	uint16_t port;
	struct err detail;
	struct loop *loop;
	struct ip resolved;
	bool resolves; /* the name has an address in any IP family */
};

static int failed(struct probing *p, int error)
{
	return err_set(&p->detail, CONNTEST_BROKEN, "%s",
		       error == ETIMEDOUT ? "no reply" : strerror(error));
}

static int probe_pod(struct probing *p)
{
	_cleanup_(file_close) int fd = client_tcp_once(&p->ip, p->port, WAIT_MS);
	char name[64] = "";

	if (fd < 0)
		return failed(p, -fd);
	if (!client_wait(fd, POLLIN, clock_ms() + client_patience(WAIT_MS)) ||
	    recv(fd, name, sizeof(name) - 1, 0) <= 0)
		return err_set(&p->detail, CONNTEST_BROKEN, "it connects, but no data arrives");
	if (strcmp(name, p->check->name) != 0)
		return err_set(&p->detail, CONNTEST_BROKEN, "another server replies");
	return CONNTEST_OK;
}

/* Checks that the denied port cannot be reached. A timeout proves a denial only if the allowed port
 * replies before and after the timeout. */
static int probe_denied(struct probing *p)
{
	_cleanup_(file_close) int fd = client_tcp_once(&p->ip, CONNTEST_DENIED_PORT, WAIT_MS);

	if (fd >= 0)
		return err_set(&p->detail, CONNTEST_BROKEN, "a denied connection succeeds");
	return probe_pod(p) == CONNTEST_OK ? CONNTEST_OK : CONNTEST_UNKNOWN;
}

static int probe_full_size(struct probing *p)
{
	static char packet[UINT16_MAX];
	const bool v4 = ip_is_v4(&p->ip);
	const int level = v4 ? IPPROTO_IP : IPPROTO_IPV6, headers_bytes = v4 ? 28 : 48;
	_cleanup_(file_close) int fd = client_udp(&p->ip, p->port);
	int mtu = 0;

	if (fd < 0)
		return failed(p, -fd);
	setsockopt(fd, level, v4 ? IP_MTU_DISCOVER : IPV6_MTU_DISCOVER, &(int){IP_PMTUDISC_DO},
		   sizeof(int));
	getsockopt(fd, level, v4 ? IP_MTU : IPV6_MTU, &mtu, &(socklen_t){sizeof(mtu)});
	mtu = MIN(MAX(mtu, headers_bytes), UINT16_MAX);
	for (int i = 0; i < 2; i++) {
		if (send(fd, packet, (size_t)(mtu - headers_bytes), 0) < 0)
			return failed(p, errno);
		if (client_wait(fd, POLLIN, clock_ms() + WAIT_MS / 2) &&
		    recv(fd, packet, sizeof(packet), 0) == mtu - headers_bytes)
			return err_set(&p->detail, CONNTEST_OK, "%d bytes", mtu);
	}
	return err_set(&p->detail, CONNTEST_BROKEN, "no reply to UDP packets of %d bytes", mtu);
}

static void on_resolved(void *arg, const struct ip *ips, size_t n, const char *problem)
{
	struct probing *p = arg;

	p->resolves = n > 0;
	p->resolved = (struct ip){{0}};
	while (n--) {
		if (ip_is_v4(&ips[n]) == (p->check->family == IPV4))
			p->resolved = ips[n];
	}
	err_set(&p->detail, 0, "%s", problem ?: "the name has no address of this IP family");
	loop_stop(p->loop);
}

static bool resolve(struct probing *p, const char *name)
{
	struct dns_lookup *lookup;

	p->loop = loop_new();
	lookup = dns_lookup_new(&(struct dns_conf){
		.loop = p->loop,
		.host = name,
		.timeout_ms = client_patience(WAIT_MS),
		.done = on_resolved,
		.arg = p,
		.is_probe = true,
	});
	loop_run(p->loop);
	dns_lookup_free(lookup);
	loop_free(p->loop);
	return ip_is_set(&p->resolved);
}

/* Resolves the name of a test Service. The name is absolute and in the cluster's domain, so no
 * query is forwarded to an upstream server. */
static int probe_dns(struct probing *p)
{
	struct resolv_conf conf;

	resolv_conf_read("/etc/resolv.conf", &conf);
	p->ip = conf.server;
	if (!text_begins(conf.search, FACT_NAME("%s.svc.", p->space)) || !ip_is_set(&p->ip))
		return err_set(&p->detail, CONNTEST_BROKEN,
			       "kubelet has not set the cluster DNS in the pod's resolv.conf");
	p->port = 53;
	if (!resolve(p, FACT_NAME("%s.%s.svc.%s.", p->check->name, p->space, conf.domain)))
		return CONNTEST_BROKEN;
	if (!ip_eq(&p->resolved, &p->check->ip))
		return err_set(&p->detail, CONNTEST_BROKEN, "the name resolves to a wrong address");
	return err_set(&p->detail, CONNTEST_OK, "from %s", conf.servers[0]);
}

static int probe_tls(struct probing *p)
{
	char facts[FACT_VALUE_SIZE] = "";
	struct fact f = {0};

	connect_tls("tls", &p->ip, p->port, &TEXT(facts));
	facts_find(facts, "tls", &f);
	if (fact_has(&f, "answer"))
		return CONNTEST_OK;
	return err_set(&p->detail, CONNTEST_BROKEN, "the TLS handshake fails: %s", f.value);
}

static int probe_target(struct probing *p)
{
	_cleanup_(file_close) int fd = -1;

	if (ip_parse(p->check->name, &p->resolved))
		p->resolves = true;
	else
		resolve(p, p->check->name);
	p->ip = p->resolved;
	if (!p->resolves)
		return CONNTEST_BROKEN;
	if (!ip_is_set(&p->ip) || ip_is_v4(&p->ip) != (p->check->family == IPV4))
		return err_set(&p->detail, CONNTEST_SKIPPED, "the target has no IPv%d address",
			       p->check->family == IPV4 ? 4 : 6);
	fd = client_tcp_once(&p->ip, p->port, 2 * WAIT_MS);
	return fd < 0 ? failed(p, -fd) : err_set(&p->detail, CONNTEST_OK, "%s", "");
}

static int repeat(struct probing *p, int (*probe)(struct probing *p), unsigned settle_ms)
{
	const uint64_t end_ms = clock_ms() + settle_ms;

	for (int n_ok = 0; n_ok < ROUNDS;) {
		p->detail.text[0] = '\0';
		if (probe(p) == CONNTEST_OK)
			n_ok++;
		else if (n_ok)
			return err_wrap(&p->detail, CONNTEST_BROKEN, "it works only sometimes");
		else if (clock_ms() >= end_ms)
			return CONNTEST_BROKEN;
		else
			poll(NULL, 0, PAUSE_MS);
	}
	return CONNTEST_OK;
}

static int run(struct probing *p, unsigned settle_ms)
{
	int result = CONNTEST_UNKNOWN;

	switch (p->check->probe) {
	case CONNTEST_PROBE_POD:
		return repeat(p, probe_pod, settle_ms);
	case CONNTEST_PROBE_FULL_SIZE:
		return repeat(p, probe_full_size, settle_ms);
	case CONNTEST_PROBE_DNS:
		return repeat(p, probe_dns, settle_ms);
	case CONNTEST_PROBE_TLS:
		return repeat(p, probe_tls, settle_ms);
	case CONNTEST_PROBE_TARGET:
		return probe_target(p);
	case CONNTEST_PROBE_DENIED:
		if (repeat(p, probe_pod, settle_ms) == CONNTEST_OK)
			result = probe_denied(p);
	}
	if (result == CONNTEST_UNKNOWN)
		err_set(&p->detail, 0,
			"a denial cannot be shown, because allowed traffic fails, too");
	return result;
}

void conntest_probe(const struct conntest_check *c, const char *space, unsigned settle_ms,
		    struct text *t)
{
	struct probing p = {c, space, c->ip, c->port};
	const int result = run(&p, settle_ms);
	const bool is_dns = c->probe == CONNTEST_PROBE_DNS;

	text_add(t, "result %s %s ", c->key, conntest_results[result]);
	if (ip_is_set(&p.ip))
		text_add(t, ip_is_v4(&p.ip) ? "%s:%u%s" : "[%s]:%u%s",
			 ip_format(&p.ip, (char[IP_STRLEN]){""}), p.port, is_dns ? "/udp" : "");
	else if (is_dns)
		text_add(t, "%s.%s.svc:%u", c->name, space, p.port);
	else
		text_add(t, "%s:%u", c->name, p.port);
	text_add(t, " %s\n", p.detail.text);
}
