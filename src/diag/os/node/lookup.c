/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/lookup.h"

#define CARES_NO_DEPRECATED /* turns off the deprecation warnings of c-ares, as in os/net/dns.c */
#include <ares.h>
#include <arpa/nameser.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <stdio.h>

#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "diag/os/node/client.h"
#include "diag/os/node/pod.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/proc.h"

#define QUERY_MS    450
/* The timeout for a live server. CoreDNS itself waits 2 s for an upstream server. */
#define UPSTREAM_MS 3000
#define FILE_SIZE   8192
#define CUT	    2 /* the TC (truncated) bit of the DNS header */
#define SILENT	    (-1)
#define CLOSED	    (-2)

struct asker {
	struct ip server;
	int pod_fd;
	bool resolved; /* the last answer had an address */
	bool by_tcp;   /* the last answer did not fit into UDP */
	/* The DNS server has answered before, so a delay may mean that it waits for its upstream
	 * server. */
	bool is_alive;
};

/* Sends the DNS query, and receives the answer into `ret`. Returns the answer's size, SILENT or
 * CLOSED. A lost datagram is sent again. */
static ssize_t exchange(const struct asker *a, const uint8_t *query, size_t n_query,
			uint8_t ret[FILE_SIZE])
{
	const unsigned ms = client_patience(QUERY_MS);
	const uint8_t size[2] = {(uint8_t)(n_query >> 8), (uint8_t)n_query};
	_cleanup_(file_close) int fd = !pod_netns_enter(a->pod_fd) ? -1
				       : a->by_tcp ? client_tcp_once(&a->server, 53, ms)
						   : client_udp(&a->server, 53);

	pod_netns_enter(-1);
	if (a->by_tcp)
		send(fd, size, sizeof(size), MSG_MORE | MSG_NOSIGNAL);
	for (int i = a->by_tcp; i < 2; i++) {
		const unsigned wait_ms = i && a->is_alive ? UPSTREAM_MS : ms;
		ssize_t n;

		if (send(fd, query, n_query, MSG_NOSIGNAL) < 0)
			return CLOSED;
		if (!client_wait(fd, POLLIN, clock_ms() + wait_ms) ||
		    (a->by_tcp &&
		     (recv(fd, ret, 2, 0) != 2 || !client_wait(fd, POLLIN, clock_ms() + ms))))
			continue;
		n = recv(fd, ret, FILE_SIZE, 0);
		return n < HFIXEDSZ ? CLOSED : n;
	}
	return SILENT;
}

/* Sends a DNS query, and describes the result in `words`. Returns the rcode, SILENT or CLOSED. */
static int ask(struct asker *a, const char *name, bool v6, struct text *words)
{
	struct hostent *host = NULL;
	uint8_t *query, answer[FILE_SIZE];
	int n_query, n;

	a->resolved = false;
	if (ares_create_query(name, ns_c_in, v6 ? ns_t_aaaa : ns_t_a, (uint16_t)clock_us(), 1,
			      &query, &n_query, 0)) {
		text_add(words, "rcode %d", ns_r_nxdomain); /* the name is too long */
		return ns_r_nxdomain;
	}
	a->by_tcp = false;
	n = (int)exchange(a, query, (size_t)n_query, answer);
	a->by_tcp = n > 0 && answer[2] & CUT;
	n = a->by_tcp ? (int)exchange(a, query, (size_t)n_query, answer) : n;
	ares_free_string(query);
	if (n < 0) {
		text_add(words, "%s%s", n == SILENT ? "silent" : "refused",
			 a->by_tcp ? " tcp" : "");
		return n;
	}
	a->is_alive = true;
	text_add(words, "rcode %d", answer[3] & 0xf);
	if ((v6 ? ares_parse_aaaa_reply(answer, n, &host, NULL, NULL)
		: ares_parse_a_reply(answer, n, &host, NULL, NULL)) == ARES_SUCCESS &&
	    host->h_addr_list[0]) {
		const struct ip ip = ip_from_bytes(host->h_addr_list[0], (size_t)host->h_length);

		a->resolved = true;
		text_add(words, " address %s", ip_format(&ip, (char[IP_STRLEN]){""}));
	}
	if (host)
		ares_free_hostent(host);
	return answer[3] & 0xf;
}

/* Queries a cluster name first, to check that the server answers at all. */
void lookup_outside(const char *name, const struct ip *server, int pod_fd, struct text *facts)
{
	struct asker a = {*server, pod_fd};
	char words[FACT_VALUE_SIZE];

	if (ask(&a, "kubernetes.default.svc.cluster.local", false, &TEXT(words)) < 0)
		return;
	ask(&a, name, false, &TEXT(words));
	facts_add(facts, "connect/outside", "%s", words);
	facts_add(facts, "connect/outside-name", "%s", name);
}

/* ---- looking a name up as a pod does ---- */

/* Reads the file /etc/NAME as the process `pid` sees it. Returns a number that identifies the
 * file's inode, or 0 if the file cannot be read. A pod can put anything at that path, including a
 * FIFO or a symlink to the files of this program. */
static uint64_t read_etc(int pid, const char *name, char ret[FILE_SIZE])
{
	const bool ours = pid == 1 || pid == getpid();
	_cleanup_(file_close) int fd =
		open(FACT_NAME("/proc/%d/root/etc/%s", pid, name),
		     O_RDONLY | O_CLOEXEC | O_NONBLOCK | (ours ? 0 : O_NOFOLLOW));
	struct stat s;

	memset(ret, 0, FILE_SIZE);
	return fstat(fd, &s) == 0 && S_ISREG(s.st_mode) && read(fd, ret, FILE_SIZE - 1) >= 0
		       ? s.st_ino ^ (uint64_t)s.st_dev << 40
		       : 0;
}

/* Returns the PID of a process in the pod that has a resolv.conf other than the node's; 0 = none.
 * For a hostNetwork pod, any hostNetwork pod of the same Kubernetes namespace is accepted, because
 * their files are equal. */
static int find_process(const struct lookup_ask *a)
{
	_cleanup_(file_close) int own = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
	_cleanup_(proc_end) DIR *at = NULL;
	char text[FILE_SIZE];
	const uint64_t nodes = read_etc(1, "resolv.conf", text);
	const uint64_t ours = read_etc(getpid(), "resolv.conf", text);

	for (int pid; pod_next_process(a->space ? own : a->pod_fd, &at, &pid);) {
		const uint64_t its = read_etc(pid, "resolv.conf", text);

		if (its && its != nodes && its != ours &&
		    (!a->space || strstr(text, FACT_NAME("search %s.svc.", a->space))))
			return pid;
	}
	return 0;
}

static bool is_in_hosts(int pid, const struct lookup_ask *a, struct text *facts)
{
	char text[FILE_SIZE], *lines = text;
	struct ip ip;

	read_etc(pid, "hosts", text);
	for (char *line; (line = strsep(&lines, "\n"));) {
		const char *address = strsep(&line, " \t"), *name;

		while (ip_parse(address, &ip) && ip_is_v4(&ip) != a->v6 &&
		       (name = strsep(&line, " \t")) && *name != '#') {
			if (strcmp(name, a->name) != 0)
				continue;
			facts_add(facts, "lookup/hosts", "address %s", address);
			return true;
		}
	}
	return false;
}

/* Queries the second and later nameservers, and adds a fact for the first of them that does not
 * answer. */
static void ask_spares(const struct lookup_ask *a, const char servers[][IP_STRLEN],
		       const char *name, struct text *facts)
{
	char words[FACT_VALUE_SIZE];

	for (size_t i = 1; i < RESOLV_CONF_SERVERS_MAX; i++) {
		struct asker asker = {.pod_fd = a->pod_fd};

		if (ip_parse(servers[i], &asker.server) &&
		    ask(&asker, name, a->v6, &TEXT(words)) < 0) {
			facts_add(facts, "lookup/spare", "%s %s", servers[i], words);
			return;
		}
	}
}

void lookup_read_conf(int pid, struct resolv_conf *ret)
{
	char text[FILE_SIZE];

	read_etc(pid, "resolv.conf", text);
	resolv_conf_parse(text, ret);
}

void lookup_with(const struct lookup_ask *a, const struct resolv_conf *conf, struct text *facts)
{
	char order[sizeof(conf->search) + 4] = "", *rest = order;
	struct asker asker = {.server = conf->server, .pod_fd = a->pod_fd, .is_alive = a->is_alive};
	bool found = false;
	unsigned dots = 0, n = 0;

	for (const char *c = a->name; *c; c++)
		dots += *c == '.';
	text_add(&TEXT(order), dots >= conf->ndots ? ". %s" : "%s .",
		 text_ends(a->name, ".") ? "" : conf->search);

	for (const char *d; (a->all || !found) && (d = strsep(&rest, " "));) {
		const char *name =
			FACT_NAME("%s%s%s", a->name, *d == '.' ? "" : ".", *d == '.' ? "" : d);
		char words[FACT_VALUE_SIZE] = "";
		const int code = *d ? ask(&asker, name, a->v6, &TEXT(words)) : 0;

		if (*d)
			facts_add(facts, FACT_NAME("lookup/asked/%u", ++n), "%s %s", name, words);
		if (code < 0)
			return;
		if (found || !*d || !asker.resolved)
			continue;
		found = true;
		if (a->spares)
			ask_spares(a, conf->servers, name, facts);
		if (ask(&asker, name, !a->v6, &TEXT(words)) != 0)
			facts_add(facts, "lookup/other", "%s %s", name, words);
	}
}

void lookup_name(const struct lookup_ask *a, struct text *facts)
{
	const int own = find_process(a), pid = own ? own : getpid();
	struct resolv_conf conf;

	if ((!own && !a->any) || is_in_hosts(pid, a, facts))
		return;
	lookup_read_conf(pid, &conf);
	if (!ip_is_set(&conf.server)) {
		text_copy(conf.servers[0], sizeof(conf.servers[0]), "127.0.0.1");
		ip_parse(conf.servers[0], &conf.server);
	}
	facts_add(facts, "lookup/conf", "server %s%s%s", conf.servers[0],
		  conf.domain[0] ? " domain " : "", conf.domain);
	if (!conf.domain[0] && conf.search[0])
		facts_add(facts, "lookup/search", "%s", conf.search);
	lookup_with(a, &conf, facts);
}
