/* SPDX-License-Identifier: Apache-2.0 */
#include "os/net/dns.h"

/* Turns off deprecation warnings, because c-ares 1.18 does not have the newer functions. */
#define CARES_NO_DEPRECATED
#include <ares.h>
#include <arpa/inet.h>
#include <event2/event.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include "base/text.h"
#include "model/firewall/own_traffic.h"
#include "os/file.h"
#include "os/net/zone.h"
#include "os/sockaddr.h"

/* syscalls: socket ioctl connect recvfrom writev close */
/* syscalls (cares): openat close read fstat newfstatat lseek uname getrandom */
/* syscalls (cares): socket connect setsockopt getsockname fcntl sendto recvfrom write writev */

/* The timeout for one name server. It is shorter than glibc's 5 s, because the caller can try other
 * endpoints in the time saved. */
#define SERVER_TIMEOUT_MS 1500
#define SERVER_TRIES	  2

/* The most name servers that are read from resolv.conf(5). glibc reads at most three, but other
 * libraries read more. */
#define SERVERS_MAX 8
#define DNS_PORT    53

/* A socket of c-ares that the event loop watches. */
struct watched {
	struct watched *next;
	struct dns_lookup *lookup;
	int fd;
	struct event *event;
};

struct dns_lookup {
	struct dns_conf conf;
	char host[256];
	bool absolute;	      /* the name ended in a dot, so the search list is not used */
	ares_channel channel; /* NULL for "localhost", which needs no lookup */
	struct watched *watched;
	uint32_t links[SERVERS_MAX]; /* interface indexes of servers with link-local addresses */
	size_t n_links;
	struct loop_watch *retry; /* the timer for the timeouts and retries inside c-ares */
	/* The timer that calls conf.done(), after a timeout or an answer. */
	struct loop_watch *deadline;
	bool answered;
	struct ip addresses[DNS_ADDRESSES_MAX];
	size_t n;
	char problem[400];
};

static void add(struct dns_lookup *l, const struct ip *ip)
{
	for (size_t i = 0; i < l->n; i++)
		if (ip_eq(&l->addresses[i], ip))
			return;
	if (l->n < DNS_ADDRESSES_MAX)
		l->addresses[l->n++] = *ip;
}

static void add_family(struct dns_lookup *l, const struct ares_addrinfo_node *found, int family)
{
	for (; found; found = found->ai_next) {
		struct sockaddr_in in4;
		struct sockaddr_in6 in6;
		struct ip ip;

		if (found->ai_family != family)
			continue;
		if (family == AF_INET) {
			memcpy(&in4, found->ai_addr, sizeof(in4));
			ip = ip_from_bytes(&in4.sin_addr, sizeof(in4.sin_addr));
		} else {
			memcpy(&in6, found->ai_addr, sizeof(in6));
			ip = ip_from_bytes(&in6.sin6_addr, sizeof(in6.sin6_addr));
		}
		add(l, &ip);
	}
}

/* Schedules conf.done() to be called from the loop. A direct call is unsafe: c-ares may answer
 * before dns_lookup_new() returns, and c-ares must not be freed in its own callbacks. */
static void answer(struct dns_lookup *l)
{
	l->answered = true;
	loop_timer_at(l->deadline, 0);
}

static void on_answer(void *arg, int code, int n_timeouts _unused_, struct ares_addrinfo *found)
{
	struct dns_lookup *l = arg;

	if (code == ARES_EDESTRUCTION) /* dns_lookup_free() has cancelled the query */
		return;
	if (code == ARES_SUCCESS) {
		add_family(l, found->nodes, AF_INET);
		add_family(l, found->nodes, AF_INET6);
	}
	if (l->n == 0 && (code == ARES_SUCCESS || code == ARES_ENODATA || code == ARES_ENOTFOUND))
		snprintf(l->problem, sizeof(l->problem),
			 "no host of this name, neither in /etc/hosts nor in the DNS");
	else if (l->n == 0)
		snprintf(l->problem, sizeof(l->problem),
			 "the name cannot be looked up by the servers of /etc/resolv.conf: %s",
			 ares_strerror(code));
	ares_freeaddrinfo(found);
	answer(l);
}

static void arm_retry(struct dns_lookup *l)
{
	struct timeval tv, *when = ares_timeout(l->channel, NULL, &tv);

	loop_timer_at(l->retry, when ? loop_now_ms(l->conf.loop) + (uint64_t)when->tv_sec * 1000 +
						(uint64_t)when->tv_usec / 1000 + 1
				     : UINT64_MAX);
}

static void on_socket(evutil_socket_t fd, short what, void *arg)
{
	struct dns_lookup *l = ((struct watched *)arg)->lookup;

	/* This call may free the struct watched, but not the lookup. */
	ares_process_fd(l->channel, what & EV_READ ? fd : ARES_SOCKET_BAD,
			what & EV_WRITE ? fd : ARES_SOCKET_BAD);
	arm_retry(l);
}

static void on_retry(void *arg)
{
	struct dns_lookup *l = arg;

	ares_process_fd(l->channel, ARES_SOCKET_BAD, ARES_SOCKET_BAD);
	arm_retry(l);
}

static void unwatch(struct watched **at)
{
	struct watched *w = *at;

	*at = w->next;
	event_free(w->event);
	free(w);
}

/* Watches a socket for the events that c-ares waits for. If c-ares waits for no event, it is about
 * to close the socket. */
static void on_want(void *arg, ares_socket_t fd, int readable, int writable)
{
	short what = (short)((readable ? EV_READ : 0) | (writable ? EV_WRITE : 0) | EV_PERSIST);
	struct dns_lookup *l = arg;
	struct watched **at = &l->watched, *w;

	while (*at && (*at)->fd != fd)
		at = &(*at)->next;
	if (*at)
		unwatch(at);
	if (!readable && !writable)
		return;
	w = MUST(calloc(1, sizeof(*w)));
	*w = (struct watched){.next = l->watched, .lookup = l, .fd = fd};
	w->event = event_new(loop_base(l->conf.loop), fd, what, on_socket, w);
	if (!w->event || event_add(w->event, NULL) < 0)
		abort();
	l->watched = w;
}

static int on_probe_socket(ares_socket_t fd, int type _unused_, void *arg _unused_)
{
	sockaddr_set_hops(fd, OWN_TRAFFIC_HOPS);
	return ARES_SUCCESS;
}

/* ---- name servers with link-local addresses, which c-ares 1.18 ignores: fe80::1%eth0 ---- */

/* The socket functions for c-ares begin here. Only on_connect() needs special behaviour, but c-ares
 * 1.18 requires the complete set. */
static ares_socket_t on_open(int family, int type, int protocol, void *arg _unused_)
{
	return socket(family, type | SOCK_NONBLOCK | SOCK_CLOEXEC, protocol);
}

static int on_close(ares_socket_t fd, void *arg _unused_)
{
	return close(fd);
}

/* Returns the interface's position in l->links, counted from 1. Returns 0 if the interface is not
 * listed. */
static uint16_t number_of(const struct dns_lookup *l, uint32_t ifindex)
{
	for (size_t i = 0; i < l->n_links; i++) {
		if (l->links[i] == ifindex)
			return (uint16_t)(i + 1);
	}
	return 0;
}

/* Receives a reply. For a link-local server, it restores the fake port that on_connect() has
 * translated, because c-ares may compare the sender's port with the server's port. */
static ares_ssize_t on_receive(ares_socket_t fd, void *buf, size_t size, int flags,
			       struct sockaddr *from, ares_socklen_t *from_size, void *arg)
{
	const ares_ssize_t n = recvfrom(fd, buf, size, flags, from, from_size);
	struct sockaddr_in6 in6;

	if (n < 0 || !from || *from_size != sizeof(in6))
		return n;
	memcpy(&in6, from, sizeof(in6));
	if (number_of(arg, in6.sin6_scope_id))
		in6.sin6_port = htons(number_of(arg, in6.sin6_scope_id));
	memcpy(from, &in6, sizeof(in6));
	return n;
}

static ares_ssize_t on_send(ares_socket_t fd, const struct iovec *pieces, int n, void *arg _unused_)
{
	return writev(fd, pieces, n);
}

/* Connects to a name server. c-ares cannot store the interface of a link-local server. So the port
 * of such a server holds the interface's position in l->links, counted from 1, and this function
 * translates that number back to the interface. */
static int on_connect(ares_socket_t fd, const struct sockaddr *to, ares_socklen_t size, void *arg)
{
	const struct dns_lookup *l = arg;
	struct sockaddr_in6 in6;
	size_t port;

	if (to->sa_family != AF_INET6)
		return connect(fd, to, size);
	memcpy(&in6, to, sizeof(in6));
	port = ntohs(in6.sin6_port);
	if (port > 0 && port <= l->n_links) {
		in6.sin6_scope_id = l->links[port - 1];
		in6.sin6_port = htons(DNS_PORT);
	}
	return connect(fd, (const struct sockaddr *)&in6, sizeof(in6));
}

/* Parses a name server's address, such as "fe80::1%eth0" or "192.168.0.1". Returns false if `text`
 * is not an address. */
static bool server_parse(struct dns_lookup *l, char *text, struct ares_addr_port_node *ret)
{
	char *zone = strchr(text, '%');
	uint32_t ifindex;

	if (zone)
		*zone++ = '\0';
	*ret = (struct ares_addr_port_node){.family = strchr(text, ':') ? AF_INET6 : AF_INET};
	if (inet_pton(ret->family, text, &ret->addr) != 1)
		return false;
	if (!zone)
		return true;
	ifindex = zone_ifindex(zone);
	if (!ifindex)
		return false;
	if (!number_of(l, ifindex))
		l->links[l->n_links++] = ifindex;
	ret->udp_port = ret->tcp_port = number_of(l, ifindex);
	return true;
}

/* Replaces c-ares' list of name servers, if one of them has a link-local address. */
static void add_link_local(struct dns_lookup *l)
{
	static const struct ares_socket_functions functions = {
		.asocket = on_open,
		.aclose = on_close,
		.aconnect = on_connect,
		.arecvfrom = on_receive,
		.asendv = on_send,
	};
	struct ares_addr_port_node servers[SERVERS_MAX];
	char text[4096], *rest;
	size_t n = 0;

	if (file_read("/etc/resolv.conf", text, sizeof(text), NULL) < 0)
		return;
	for (char *line = strtok_r(text, "\r\n", &rest); line && n < SERVERS_MAX;
	     line = strtok_r(NULL, "\r\n", &rest)) {
		char *in_line, *word = strtok_r(line, " \t", &in_line);

		if (!word || strcmp(word, "nameserver") != 0)
			continue;
		word = strtok_r(NULL, " \t", &in_line);
		if (word && server_parse(l, word, &servers[n]) && n++ > 0)
			servers[n - 2].next = &servers[n - 1];
	}
	if (l->n_links == 0)
		return;
	ares_set_socket_functions(l->channel, &functions, l);
	ares_set_servers_ports(l->channel, servers);
}

static void ask(struct dns_lookup *l)
{
	const struct ares_addrinfo_hints hints = {
		.ai_family = AF_UNSPEC, .ai_socktype = SOCK_STREAM, .ai_flags = ARES_AI_NOSORT};
	struct ares_options options = {
		.timeout = SERVER_TIMEOUT_MS,
		.tries = SERVER_TRIES,
		.flags = ARES_FLAG_NOSEARCH, /* takes effect only if l->absolute is set */
		.sock_state_cb = on_want,
		.sock_state_cb_data = l,
	};
	int code = ares_init_options(&l->channel, &options,
				     ARES_OPT_TIMEOUTMS | ARES_OPT_TRIES | ARES_OPT_SOCK_STATE_CB |
					     (l->absolute ? ARES_OPT_FLAGS : 0));

	if (code != ARES_SUCCESS) {
		l->channel = NULL;
		snprintf(l->problem, sizeof(l->problem), "the name cannot be looked up: %s",
			 ares_strerror(code));
		answer(l);
		return;
	}
	add_link_local(l);
	if (l->conf.is_probe)
		ares_set_socket_configure_callback(l->channel, on_probe_socket, NULL);
	ares_getaddrinfo(l->channel, l->host, NULL, &hints, on_answer, l);
	arm_retry(l);
}

static void on_deadline(void *arg)
{
	struct dns_lookup *l = arg;
	struct dns_lookup copy;

	if (!l->answered)
		snprintf(l->problem, sizeof(l->problem),
			 "timed out: the servers of /etc/resolv.conf do not answer for this name");
	copy = *l; /* keeps the result valid if `done` frees the lookup */
	copy.conf.done(copy.conf.arg, copy.addresses, copy.n, copy.n ? NULL : copy.problem);
}

bool dns_lookup_timed_out(const struct dns_lookup *l)
{
	return !l->answered;
}

struct dns_lookup *dns_lookup_new(const struct dns_conf *conf)
{
	static const struct ip loopback6 = {.b = {[15] = 1}};
	const struct ip loopback = ip_from_v4(INADDR_LOOPBACK);
	struct dns_lookup *l = MUST(calloc(1, sizeof(*l)));

	l->conf = *conf;
	if (!text_copy(l->host, sizeof(l->host), conf->host))
		abort();
	/* Removes a trailing dot, because names in /etc/hosts have none. */
	l->absolute = l->host[0] && l->host[strlen(l->host) - 1] == '.';
	if (l->absolute)
		l->host[strlen(l->host) - 1] = '\0';
	l->deadline = loop_timer(conf->loop, on_deadline, l);
	l->retry = loop_timer(conf->loop, on_retry, l);
	loop_timer_at(l->deadline, loop_now_ms(conf->loop) + conf->timeout_ms);
	if (strcasecmp(l->host, "localhost") == 0) {
		add(l, &loopback);
		add(l, &loopback6);
		answer(l);
	} else {
		ask(l);
	}
	return l;
}

void dns_lookup_free(struct dns_lookup *l)
{
	if (!l)
		return;
	if (l->channel)
		ares_destroy(l->channel);
	while (l->watched)
		unwatch(&l->watched);
	loop_watch_free(l->retry);
	loop_watch_free(l->deadline);
	free(l);
}
