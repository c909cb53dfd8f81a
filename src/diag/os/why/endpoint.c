/* SPDX-License-Identifier: Apache-2.0 */
/* Collects what matters at each end of the path: a pod's routes, and the listening sockets. */
#include <linux/rtnetlink.h>
#include <netinet/in.h>
#include <string.h>

#include "diag/os/node/pod.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/route.h"
#include "diag/os/why/impl.h"
#include "diag/os/why/tables.h"
#include "os/file.h"
#include "os/proc.h"

#define LIMIT_INSIDE_SOCKETS 8192
#define LIMIT_INSIDE_PODS    8
#define LIMIT_INSIDE_PORTS   12 /* the most listening ports to report besides the probed port */

struct listeners {
	const struct watch_place *place;
	uint16_t wanted;
	size_t n, n_others;
	struct text *facts;
};

/* Adds a fact for a listening socket. Returns true to stop after LIMIT_INSIDE_SOCKETS sockets. */
static bool add_listener(void *arg, const struct proc_net_socket *s)
{
	struct listeners *l = arg;
	const bool is_asked = s->port == l->wanted || s->port == l->place->watch->ask.path.port;
	const bool listens = s->state == PROC_NET_LISTEN || s->state == PROC_NET_CLOSED;
	char buf[IP_STRLEN];

	if (listens && (is_asked || l->n_others++ < LIMIT_INSIDE_PORTS))
		watch_add(l->facts, FACT_NAME("listens/%s/%u", l->place->name, s->port),
			  ip_is_set(&s->ip) ? ip_format(&s->ip, buf) : "::");
	return ++l->n == LIMIT_INSIDE_SOCKETS;
}

static void add_listeners(const struct watch_place *p, const struct packet *request,
			  struct text *facts)
{
	struct listeners l = {.place = p, .wanted = request->to_port, .facts = facts};
	char value[8];

	if (!p->watch->ask.path.protocol) {
		if (file_read(ip_is_v4(&request->to) ? "/proc/sys/net/ipv4/icmp_echo_ignore_all"
						     : "/proc/sys/net/ipv6/icmp/echo_ignore_all",
			      value, sizeof(value), NULL) >= 0 &&
		    text_number(value))
			facts_add(facts, FACT_NAME("listens/%s/ping", p->name), "no");
	} else if (!proc_each_socket("/proc", request->protocol == IPPROTO_TCP, add_listener, &l)) {
		facts_add(facts, FACT_NAME("listens/%s/", p->name), "%s",
			  l.n_others > LIMIT_INSIDE_PORTS ? "some" : "all");
	}
}

/* Adds a fact for each NAT destination whose pod no longer exists. The bridge floods packets for
 * such an address to the other pods. */
static void add_gone(const struct watch_place *p, struct text *facts)
{
	const struct probe_path *path = &p->watch->ask.path;
	const struct cidr *subnet = &pod_network()->of[!ip_is_v4(&path->to)].subnet;
	char buf[IP_STRLEN], links[FACT_VALUE_SIZE];
	size_t n = 0;

	for (const struct tally *t = p->tallies; t && cidr_is_set(subnet); t = t->next) {
		const struct ip *to = &t->first.to;
		struct pod_netns pod = {.fd = -1};

		if (!text_ends(t->name, "there/node/prerouting-end") &&
		    !text_ends(t->name, "there/node/output-end"))
			continue;
		if (ip_eq(to, &path->to) || !cidr_contains(subnet, to) || route_link_with(to) ||
		    n++ >= LIMIT_INSIDE_PODS)
			continue;
		pod_look(to, "inside/gone", &pod, &TEXT(links));
		if (!pod.port)
			watch_add(facts, FACT_NAME("gone/%s", ip_format(to, buf)), "yes");
	}
}

void endpoint_read(struct watch_place *p, struct text *facts)
{
	const struct probe_path *path = &p->watch->ask.path;
	const struct packet *request = NULL;

	for (const struct tally *t = p->tallies; t; t = t->next) {
		if (text_begins(t->name, "seen/there/") && !t->first.wrapped &&
		    (!request || text_ends(t->name, "/input-end")))
			request = &t->first;
	}
	if (p->fd < 0)
		add_gone(p, facts);
	if (strcmp(p->name, "pod") == 0)
		tables_read_pod(p->name, &path->from, &path->to, false, facts);
	else if (request && p->fd >= 0)
		tables_read_pod(p->name, &path->to, &request->from, true, facts);
	if (request && (strstr(facts->buf, FACT_NAME("\nseen/there/%s/input-end ", p->name)) ||
			(p->fd < 0 && path->port && route_to(&path->to).type == RTN_LOCAL)))
		add_listeners(p, request, facts);
}
