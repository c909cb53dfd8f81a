/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/cli/why.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "agent/cli/names.h"
#include "agent/cli/target.h"
#include "agent/opts.h"
#include "base/arena.h"
#include "core/why/ask.h"
#include "core/why/why.h"
#include "os/doctor/agent.h"
#include "os/doctor/collect.h"
#include "os/doctor/handshakes.h"
#include "os/doctor/pod_network.h"
#include "os/file.h"
#include "os/why/arp.h"
#include "os/why/connect.h"
#include "os/why/firewall.h"
#include "os/why/pod.h"
#include "os/why/probe.h"
#include "os/why/tables.h"

#define FACTS_SIZE  (64u << 10)
#define REPORT_SIZE (16u << 10)

enum {
	EXIT_ARRIVES = 0,
	EXIT_ENDS = 1,
	EXIT_USAGE = 2,
	EXIT_UNKNOWN = 3,
};

struct way {
	struct ip from, to;
	uint16_t port; /* TCP; 0 = any */
};

static const int exits[HOP__COUNT] = {
	[HOP_OK] = EXIT_ARRIVES,
	[HOP_UNKNOWN] = EXIT_UNKNOWN,
	[HOP_ENDS] = EXIT_ENDS,
};

static int usage(const char *complaint, const char *word)
{
	fprintf(stderr, "loden why: %s%s\nSee: loden why --help\n", complaint,
		word ? TEXT_VALUE(word) : "");
	return EXIT_USAGE;
}

static void read_firewall(struct text *facts)
{
	struct fw_question passes[WHY_ASK_PASSES];

	firewall_read(passes, why_ask_firewall(facts->buf, passes), facts);
}

/* The port that was asked about, and the other node's kubelet where pings prove nothing. */
static void connect_to(int pod_fd, struct text *facts)
{
	struct why_ask_tcp ask;

	if (why_ask_port(facts->buf, &ask))
		connect_tcp("connect/to", &ask.to, ask.port, pod_fd, facts);
	if (why_ask_kubelet(facts->buf, &ask))
		connect_tls("tls/node", &ask.to, ask.port, facts);
}

static void add_pod(const char *name, const struct pod *pod, struct text *facts)
{
	if (pod->port)
		facts_add(facts, name, "mtu %u", pod->mtu_bytes);
}

/* Reads the tables, sends probes if they lead there, and reads the tables again: by then the kernel
 * knows which neighbours answer. */
static void gather(const struct way *way, struct text *facts)
{
	struct tables_ends ends = {.from = way->from, .to = way->to};
	struct probe probes[WHY_ASK_PROBES];
	struct pod from_pod = {.fd = -1}, to_pod = {.fd = -1};
	struct why_ask_peer peer;
	char buf[IP_STRLEN], link[LINK_NAME_SIZE];
	struct ip node;
	size_t n, before;

	facts_add(facts, "way/from", "%s", ip_format(&way->from, buf));
	facts_add(facts, "way/to", "%s", ip_format(&way->to, buf));
	if (way->port)
		facts_add(facts, "way/port", "%u", way->port);
	agent_ask("facts\n", facts);
	why_ask_peer(facts->buf, &peer);
	if (peer.link[0]) {
		handshakes_of("endpoint-of/to", peer.link, &way->to, facts);
		why_ask_peer(facts->buf, &peer);
	}
	ends.node = peer.node;
	ends.by_mac = peer.by_mac;
	text_copy(ends.link, sizeof(ends.link), peer.link);
	pod_find(&way->from, &from_pod);
	if (why_ask_is_here(facts->buf, buf))
		pod_find(&way->to, &to_pod);
	if (from_pod.fd < 0 && !collect_sees_node())
		facts_add(facts, "pod/unseen", "yes");
	add_pod("pod/from", &from_pod, facts);
	add_pod("pod/to", &to_pod, facts);
	ends.from_port = from_pod.port;
	ends.to_port = to_pod.port;
	before = facts->len;
	tables_read(&ends, facts);
	n = why_ask_probes(facts->buf, probes);
	if (n) {
		facts->len = before;
		facts->buf[before] = '\0';
		probe_run(probes, n, from_pod.fd, facts);
		connect_to(from_pod.fd, facts);
		tables_read(&ends, facts);
	}
	if (peer.link[0])
		handshakes_of("handshake/to", peer.link, &way->to, facts);
	if (why_ask_arp(facts->buf, &node, link))
		arp_ask("arp/node", &node, link, facts);
	read_firewall(facts);
	file_close(&from_pod.fd);
	file_close(&to_pod.fd);
}

static struct text facts_new(struct arena *a)
{
	return (struct text){.buf = arena_array(a, char, FACTS_SIZE), .size_bytes = FACTS_SIZE};
}

static void look_up(const struct way *way, struct text *facts)
{
	pod_network_ask(&way->from, facts);
	tables_read_local(&way->from, facts);
	pod_network_ask(&way->to, facts);
	tables_read_local(&way->to, facts);
}

static int explain(const struct why *w, struct arena *a)
{
	struct text t = {.buf = arena_array(a, char, REPORT_SIZE), .size_bytes = REPORT_SIZE};

	why_report(w, &t);
	fputs(t.buf, stdout);
	return exits[w->result];
}

/* ---- between two addresses ---- */

/* Only the way that begins on this node can be followed. */
static int follow(struct way way, bool raw, struct arena *a)
{
	struct text facts = facts_new(a);
	const struct way back = {.from = way.to, .to = way.from};
	char from[IP_STRLEN], to[IP_STRLEN];
	struct why w;

	look_up(&way, &facts);
	ip_format(&way.from, from);
	ip_format(&way.to, to);
	if (why_ask_is_here(facts.buf, from)) {
		gather(&way, &facts);
	} else if (why_ask_is_here(facts.buf, to)) {
		if (!raw)
			printf("%s is not on this node, so this is the way back. For the way "
			       "there, run on its node:\nloden why %s %s\n\n",
			       from, from, to);
		gather(&back, &facts);
	} else if (!raw) {
		printf("Neither %s nor %s is on this node. Run on the node of one of them:\n"
		       "loden why %s %s\n",
		       from, to, from, to);
		return EXIT_UNKNOWN;
	}
	if (raw) {
		fputs(facts.buf, stdout);
		return 0;
	}
	why(facts.buf, a, &w);
	return explain(&w, a);
}

/* ---- to a Service ---- */

/* False: the sender is not on this node. */
static bool ask_endpoint(struct way way, const struct service_endpoint *e, bool raw,
			 struct arena *a, struct why *ret)
{
	struct text facts = facts_new(a);
	char from[IP_STRLEN];
	struct why w;

	way.to = e->ip;
	way.port = e->port;
	if (!ip_is_set(&way.from))
		way.from = tables_source(&way.to);
	if (ip_eq(&way.from, &way.to)) /* an endpoint asks its own Service */
		way.from = tables_source(&way.to);
	look_up(&way, &facts);
	if (!why_ask_is_here(facts.buf, ip_format(&way.from, from)))
		return false;
	gather(&way, &facts);
	if (raw)
		fputs(facts.buf, stdout);
	why(facts.buf, a, &w);
	service_add_way(e, &w, a, ret);
	return true;
}

/* Does the Service's own address lead to the endpoints? */
static void ask_own(const struct ip *from, const struct service_ways *ways, struct arena *a,
		    struct why *ret)
{
	struct text facts = facts_new(a);
	struct pod pod = {.fd = -1};

	if (!ways->port)
		return;
	if (ip_is_set(from))
		pod_find(from, &pod);
	connect_tcp("connect/service", &ways->ip, ways->port, pod.fd, &facts);
	service_add_own(facts.buf, ways, a, ret);
	file_close(&pod.fd);
}

static bool is_elsewhere(const struct names_end *sender, struct arena *a)
{
	const struct ip *ip = &sender->ip[!ip_is_set(&sender->ip[IPV4])];
	struct text facts = facts_new(a);
	char buf[IP_STRLEN];

	pod_network_ask(ip, &facts);
	tables_read_local(ip, &facts);
	return !why_ask_is_here(facts.buf, ip_format(ip, buf));
}

static int follow_service(struct names *names, struct names_end ends[2], bool raw, struct arena *a)
{
	const bool here = !ip_is_set(&ends[0].ip[IPV4]) && !ip_is_set(&ends[0].ip[IPV6]);
	const struct service_ask ask = {
		.service = &ends[1].thing,
		.port = ends[1].word.port,
		.have = {here || ip_is_set(&ends[0].ip[IPV4]),
			 here || ip_is_set(&ends[0].ip[IPV6])},
		.elsewhere = !here && is_elsewhere(&ends[0], a),
	};
	char from[IP_STRLEN];
	struct why w = {.n = 0};
	struct service_ways ways;
	struct way way = {.port = 0};

	names_endpoints(names, &ends[1], &ask, a, &w, &ways);
	if (raw)
		fputs(ends[1].facts, stdout);
	if (ways.n)
		way.from = ends[0].ip[!ip_is_v4(&ways.of[0].ip)];
	for (size_t i = 0; i < ways.n; i++) {
		if (ask_endpoint(way, &ways.of[i], raw, a, &w))
			continue;
		printf("%s is not on this node. Run the same command on its node\n",
		       ip_format(&way.from, from));
		return EXIT_UNKNOWN;
	}
	if (ways.n)
		ask_own(&way.from, &ways, a, &w);
	return raw ? 0 : explain(&w, a);
}

/* ---- the command line ---- */

static int help(void)
{
	puts("Usage: loden why [A] B[:PORT] [--facts] [--kubeconfig-file FILE]\n"
	     "Why can these two not talk? Follows a packet from A to B, hop by hop, and says "
	     "where it\n"
	     "ends and what to do. Without A it is this node. With PORT, it also tries a TCP "
	     "connection.\n"
	     "A and B are addresses, or names in the cluster:\n"
	     "  web-7d9f, shop/web-7d9f          a pod; the namespace is \"default\" if none is "
	     "given\n"
	     "  node-1                           a node\n"
	     "  shop/cart:80, cart.shop          B can be a Service: which of its endpoints "
	     "answer?\n"
	     "  pod/NAME, node/NAME, svc/NAME    if a name means several things\n"
	     "Names are looked up in the Kubernetes API, as the agent logs in there.\n"
	     "--facts prints what was read. --run-dir or --instance chooses an agent.\n"
	     "Exit code: 0 packets arrive, 1 they do not, 2 wrong usage, 3 not known.");
	return 0;
}

/* Of this node, if `to` is in the pods' network. */
static struct ip own_address(const struct ip *to)
{
	const struct pod_network_family *f = &pod_network()->of[!ip_is_v4(to)];

	return cidr_is_set(&f->network) && cidr_contains(&f->network, to) ? f->ip
									  : (struct ip){{0}};
}

/* Both ends have an address. */
static int follow_addresses(struct names_end ends[2], int n, bool raw, struct arena *a)
{
	struct way way = {.port = 0};
	char *end, buf[IP_STRLEN];

	if (ends[1].word.port[0]) {
		const unsigned long port = strtoul(ends[1].word.port, &end, 10);

		if (*end || port < 1 || port > 65535)
			return usage("this is no TCP port: ", ends[1].word.port);
		way.port = (uint16_t)port;
	}
	for (int v6 = 0; v6 < IPV__COUNT && !ip_is_set(&way.to); v6++) {
		if (n == 1 || ip_is_set(&ends[0].ip[v6]))
			way = (struct way){ends[0].ip[v6], ends[1].ip[v6], way.port};
	}
	if (!ip_is_set(&way.to))
		return usage("one address is IPv4 and the other IPv6", NULL);
	if (n == 1)
		way.from = tables_source(&way.to);
	if (!ip_is_set(&way.from)) /* the hops say why a pod has no route */
		way.from = own_address(&way.to);
	if (!ip_is_set(&way.from)) {
		printf("This node has no route to %s\n", ip_format(&way.to, buf));
		return EXIT_ENDS;
	}
	if (n == 2 && ip_eq(&way.from, &way.to))
		return usage("the two addresses are the same", NULL);
	return follow(way, raw, a);
}

/* `n`: 1 or 2 words. */
static int find_and_follow(const struct opts *o, struct names_end ends[2], char *const words[],
			   int n, bool raw)
{
	struct names *names = names_new(o);
	char complaint[2000] = "";
	struct arena arena;
	int code = 0;

	for (int i = 2 - n; i < 2 && code == 0; i++)
		code = names_find(names, &ends[i], i == 0, &TEXT(complaint));
	arena_init(&arena, 0);
	if (code < 0) {
		fprintf(stderr, "loden why: %s", complaint);
		code = code == -EINVAL ? EXIT_USAGE : EXIT_UNKNOWN;
	} else if (names_is_service(&ends[1])) {
		code = follow_service(names, ends, raw, &arena);
	} else {
		code = follow_addresses(ends, n, raw, &arena);
	}
	if (code == EXIT_UNKNOWN && !complaint[0] && n == 2 && !collect_sees_node()) {
		puts("\nThe agent's pod cannot look into other "
		     "pods. This can, where kubectl works:");
		target_print_debug(arena_printf(&arena, "why %s %s", TEXT_SHELL(words[0]),
						TEXT_SHELL(words[1])));
	}
	arena_fini(&arena);
	names_free(names);
	return code;
}

int why_main(int argc, char *argv[])
{
	static struct names_end ends[2];
	const bool raw = opts_take(&argc, argv, "facts");
	struct opts o;
	struct err err;
	int n;

	opts_flags_first(argc, argv);
	if (opts_parse(argc, argv, &o, &err) < 0)
		return usage(err.text, NULL);
	if (o.help)
		return help();
	n = argc - o.n_read;
	if (n > 2)
		return usage("this is one address too many: ", argv[o.n_read + 2]);
	for (int i = 0; i < n; i++) {
		struct thing_word *w = &ends[2 - n + i].word;

		if (thing_read(argv[o.n_read + i], w, &err) < 0)
			return usage(err.text, NULL);
		if (ip_is_set(&w->ip) && !ip_is_global_unicast(&w->ip))
			return usage("this is no address of a pod or a node: ", argv[o.n_read + i]);
	}
	if (geteuid() != 0) {
		fputs("loden why: this needs root. Try: sudo loden why\n", stderr);
		return EXIT_UNKNOWN;
	}
	if (n == 0)
		return usage("give the address or the name that cannot be reached", NULL);
	if (ends[0].word.port[0])
		return usage("a port belongs to the second address, not to the first", NULL);
	target_choose(&o);
	return find_and_follow(&o, ends, argv + o.n_read, n, raw);
}
