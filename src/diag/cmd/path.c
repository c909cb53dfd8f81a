/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/cmd/path.h"

#include <linux/rtnetlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/mman.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent/fast/fast.h"
#include "diag/core/doctor/doctor.h"
#include "diag/core/why/ask.h"
#include "diag/core/why/why.h"
#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/distribution.h"
#include "diag/os/node/agent.h"
#include "diag/os/node/declare.h"
#include "diag/os/node/handshakes.h"
#include "diag/os/node/lookup.h"
#include "diag/os/node/pod.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/ptp_pods.h"
#include "diag/os/node/route.h"
#include "diag/os/why/connect.h"
#include "diag/os/why/firewall.h"
#include "diag/os/why/probe.h"
#include "diag/os/why/tables.h"
#include "model/kube.h"
#include "os/agent_socket.h"
#include "os/clock.h"
#include "os/file.h"

#define FACTS_SIZE (512u << 10)
#define WATCH_MS   30000
#define CNI_MS	   300

struct text path_begin(const struct path *path, struct arena *a)
{
	struct text facts = {.buf = arena_array(a, char, FACTS_SIZE), .size_bytes = FACTS_SIZE};

	text_add(&facts, "%s", path->named ? path->named : "");
	pod_network_ask(&path->from, &facts);
	tables_read_local(&path->from, &facts);
	pod_network_ask(&path->to, &facts);
	tables_read_local(&path->to, &facts);

	return facts;
}

bool path_is_here(const struct ip *ip, const struct text *facts)
{
	char buf[IP_STRLEN];

	return why_ask_is_here(facts->buf, ip_format(ip, buf));
}

/* ---- facts that both the sending and the receiving node collect ---- */

struct ends {
	struct tables_ends tables;
	struct pod_netns from, to;
	bool service, frontend;
	uint16_t sealed_port;
	/* The bridge's ifindex if a local pod's network namespace was not found, or else 0. */
	uint32_t from_bridge, to_bridge;
};

static void close_ends(struct ends *e)
{
	pod_netns_close(&e->from);
	pod_netns_close(&e->to);
}

/* Finds the pod with this address, and adds its facts. If the pod is on this node but its network
 * namespace was not found, returns the ifindex of its bridge or ptp veth. Otherwise returns 0. */
static uint32_t add_pod(const char *name, const struct ip *ip, struct pod_netns *pod,
			struct text *facts)
{
	struct pod_netns entered;

	if (route_link_with(ip))
		return 0;
	pod_look(ip, FACT_NAME("inside/%s", name + strlen("pod/")), pod, facts);
	if (!path_is_here(ip, facts)) {
		pod->port = 0;
		return 0;
	}
	pod_find(ip, &entered);
	/* A network namespace whose interface does not lead to this node is no local pod. */
	if (entered.port && !pod->port)
		file_close(&entered.fd);
	if (entered.fd >= 0)
		*pod = entered;
	if (pod->port)
		facts_add(facts, name, "mtu %u link %s", pod->mtu_bytes, FACT_WORD(pod->link));
	if (pod->fd >= 0)
		return 0;
	return ptp_pods_link(ip) ?: route_to(ip).oif;
}

/* Returns the interface on which an external client's packets for path->to arrive. If the address
 * is on lo or on the dummy interface kube-ipvs0, which receive no external packets, the result
 * comes from the routes or from the node's address. */
static uint32_t find_inlet(const struct path *path, struct text *facts)
{
	const uint32_t own = route_link_with(&path->to);
	const struct ip *node = &pod_network()->of[!ip_is_v4(&path->to)].ip;
	char name[IF_NAMESIZE] = "";
	const struct nl_route there = route_to(&path->to);
	uint32_t link = own;

	if (!if_indextoname(own, name) || strcmp(name, "lo") == 0 ||
	    strcmp(name, "kube-ipvs0") == 0)
		link = there.type == RTN_UNICAST && !ip_is_set(&there.via) &&
				       !path_is_here(&path->to, facts)
			       ? there.oif
		       : route_link_with(node) ? route_link_with(node)
					       : route_to(&path->from).oif;
	if (if_indextoname(link, name))
		facts_add(facts, "way/inlet", "%s", FACT_WORD(name));
	return link;
}

static bool joins(const struct fast_agent_flow *f, const struct ip *client, const struct ip *server)
{
	return ip_eq(&f->flow.from, client) &&
	       (ip_eq(&f->flow.to, server) || ip_eq(&f->asked, server));
}

static void add_fast(const struct path *path, struct text *facts)
{
	unsigned long long n_packets = 0;
	struct fast_agent_flow f;
	char programs[64];
	size_t n = 0;
	int code;
	FILE *told = agent_socket_ask(agent_place.run_dir, "fast\n", &code, NULL);

	if (!told)
		return;
	if (code == 0 && fgets(programs, sizeof(programs), told))
		facts_add(facts, "way/fast", "%.*s", (int)strcspn(programs, "\n"), programs);
	while (fast_agent_next_flow(told, &f)) {
		if (joins(&f, &path->from, &path->to) || joins(&f, &path->to, &path->from)) {
			n++;
			n_packets += f.n_packets;
		}
	}
	if (agent_socket_close(told, NULL) == 0 && n)
		facts_add(facts, "connect/fast", "flows %zu packets %llu", n, n_packets);
}

/* Makes the agent check for packet captures. The agent pauses the fast path if a capture has begun,
 * and resumes the fast path if the capture has ended. */
static void announce_capture(void)
{
	FILE *told = agent_socket_ask(agent_place.run_dir, "captures\n", &(int){0}, NULL);

	if (told)
		fclose(told);
}

static void find_ends(const struct path *path, struct ends *e, struct text *facts)
{
	const char *udp = path->udp ? " udp" : "";
	struct why_ask_peer peer;
	char buf[IP_STRLEN];

	*e = (struct ends){{path->from, path->to}, {.fd = -1}, {.fd = -1}};
	facts_add(facts, "way/from", "%s", ip_format(&path->from, buf));
	facts_add(facts, "way/to", "%s", ip_format(&path->to, buf));
	if (path->turned)
		facts_add(facts, "way/turned", path->port ? "port %u%s" : "yes", path->port, udp);
	else if (path->port)
		facts_add(facts, "way/port", "%u%s", path->port, udp);
	if (path->service)
		facts_add(facts, "way/service", "yes");
	if (agent_ask("facts\n", facts) == 0)
		add_fast(path, facts);
	why_ask_peer(facts->buf, &peer);
	if (peer.link[0]) {
		handshakes_of("endpoint-of/to", peer.link, &path->to, facts);
		why_ask_peer(facts->buf, &peer);
	}
	if (why_ask_is_outside(facts->buf, &path->from, &path->to))
		e->tables.inlet = find_inlet(path, facts);
	e->service = path->service;
	e->frontend = path->frontend;
	e->sealed_port = peer.sealed_port;
	e->tables.node = peer.node;
	e->tables.by_mac = peer.by_mac;
	text_copy(e->tables.link, sizeof(e->tables.link), peer.link);
	if (ptp_pods()->n)
		ptp_pods_collect(facts);
	e->from_bridge = add_pod("pod/from", &path->from, &e->from, facts);
	e->to_bridge = add_pod("pod/to", &path->to, &e->to, facts);
	e->tables.from_port = e->from.port;
	e->tables.to_port = e->to.port;
}

/* Returns which pods and interfaces to watch while the probes are under way. */
static struct watch_ask watch_of(const struct ends *e, const struct text *facts)
{
	struct watch_ask ask = {
		.pod_fd = e->from.fd,
		.target_fd = e->to.fd,
		.outer = e->tables.node,
		.outer_port = e->sealed_port,
	};

	why_ask_path(facts->buf, &ask.path);
	ask.ms = ask.path.protocol == IPPROTO_UDP ? PROBE_PAUSED_MS : PROBE_MS;
	ask.links[WATCH_LINK_ROUTE_TO] = route_to(&e->tables.to).oif;
	ask.links[WATCH_LINK_ROUTE_FROM] = route_to(&e->tables.from).oif;
	if (ip_is_set(&e->tables.node))
		ask.links[WATCH_LINK_ROUTE_NODE] = route_to(&e->tables.node).oif;
	ask.links[WATCH_LINK_POD_FROM] = e->from.port;
	ask.links[WATCH_LINK_POD_TO] = e->to.port;
	return ask;
}

/* Returns the ARP query for a local pod. The query detects two pods with the same address, and a
 * cached MAC address of a pod that is gone. */
static struct watch_arp_query ask_pod(const char *name, const struct ip *ip, struct text *facts)
{
	const struct pod_network_family *net = &pod_network()->of[!ip_is_v4(ip)];
	const uint32_t link = ptp_pods_link(ip) ?: if_nametoindex(net->bridge);
	const struct mac known = tables_mac(ip, link);
	char buf[MAC_STRLEN];
	const bool asks = link && cidr_is_set(&net->subnet) && cidr_contains(&net->subnet, ip);

	/* Record the kernel's entry now, because the ARP reply will correct it. */
	if (asks && mac_is_set(&known))
		facts_add(facts, FACT_NAME("%s/known", name), "%s", mac_format(&known, buf));
	return (struct watch_arp_query){asks ? name : NULL, *ip, link};
}

/* Returns the ARP query for the next machine on the path, or for this node if the client is
 * external. */
static struct watch_arp_query ask_machine(const struct tables_ends *e)
{
	const struct ip *ip = ip_is_set(&e->node) && !e->inlet ? &e->node : &e->to;
	const struct nl_route route = route_to(ip);
	const bool gateway = ip_is_set(&route.via);
	const uint32_t bridge = if_nametoindex(pod_network()->of[!ip_is_v4(ip)].bridge);

	if (e->inlet && route.type == RTN_LOCAL)
		return (struct watch_arp_query){"arp/node", *ip, e->inlet};
	if (route.type != RTN_UNICAST || route.oif == bridge || ptp_pods_link(ip))
		return (struct watch_arp_query){0};
	if (gateway && (e->inlet || ip == &e->node))
		return (struct watch_arp_query){0};
	return (struct watch_arp_query){"arp/node", gateway ? route.via : *ip, route.oif};
}

/* Adds the CNI facts if the port is closed on this node: the hostPort plugin may be missing. */
static void add_cni(const struct path *path, struct text *facts)
{
	if (path->port && route_link_with(&path->to) && why_ask_next(facts->buf).closed_on_node)
		collect_within(collect_cni, CNI_MS, facts);
}

/* ---- the sending node ---- */

static void send_probes(const struct ends *e, const struct probe *probes, size_t n, bool unseen,
			struct text *facts)
{
	struct watch_ask ask = watch_of(e, facts);
	struct probe_sender sender = {e->from.fd, unseen ? e->from_bridge : 0,
				      .other_ports = e->service || e->frontend};
	const bool may_be_node = e->frontend || ip_eq(&e->tables.node, &e->tables.to);
	struct watch *w;
	bool all;

	if (sender.bridge && sender.bridge == e->to_bridge && !e->service &&
	    !tables_is_isolated(e->from.port)) {
		sender.next = tables_mac(&e->tables.to, sender.bridge);
		sender.bridge = mac_is_set(&sender.next) ? sender.bridge : 0;
	}
	if (sender.bridge && tables_has_stp(sender.bridge)) {
		facts_unknown(facts, "probe/link", "STP would hold it");
		sender.bridge = 0;
	}
	sender.inlet = e->tables.inlet;
	sender.ptp = ptp_pods_link(&e->tables.from);
	ask.arp_queries[0] = ask_pod("arp/sender", &e->tables.from, facts);
	ask.arp_queries[1] = ask_pod("arp/pod", &e->tables.to, facts);
	ask.arp_queries[2] = ask_machine(&e->tables);
	ask.flows = ask.path.protocol == IPPROTO_UDP;
	if (ask.path.port && !e->tables.inlet && may_be_node)
		declare_to_node(&e->tables.to);
	w = watch_begin(&ask);
	announce_capture();
	all = probe_run(w, &ask.path, probes, n, &sender, facts);
	/* For a port of this node, collect details even if all probes were answered: a rule may
	 * divert the packets from a listening program. */
	all &= !ask.path.port || !route_link_with(&e->tables.to);
	watch_end(w, !all || (unseen && !sender.bridge), facts);
	announce_capture();
}

/* Opens the network namespace of the pod behind a hostPort. Only the traced DNAT reveals which pod
 * that is. Returns whether the pod can be traced from now on. */
static bool enter_target(struct ends *e, const struct text *facts)
{
	const struct ip target = why_ask_next(facts->buf).target;

	if (!ip_is_set(&target) || e->service || e->frontend || e->to.fd >= 0 || !pod_may_enter())
		return false;
	pod_find(&target, &e->to);
	return e->to.fd >= 0;
}

static void ask_more(const struct ends *e, uint16_t port, struct text *facts)
{
	struct fw_question passes[WHY_ASK_PASSES];
	const struct why_ask_next next = why_ask_next(facts->buf);

	if (next.connects)
		connect_whole(&e->tables.from, &e->tables.to, port, e->from.fd, facts);
	if (next.resolves && *agent_place.probe_name)
		lookup_outside(agent_place.probe_name, &e->tables.to, e->from.fd, facts);
	if (ip_is_set(&next.kubelet))
		connect_tls("tls/node", &next.kubelet, KUBE_PORT_KUBELET, facts);
	firewall_read(passes, why_ask_firewall(facts->buf, passes), facts);
}

/* Reads the kernel's tables, and sends probes if the tables lead to the destination. Afterwards the
 * tables are read again, because the probes have made the kernel resolve its neighbours. */
void path_gather(const struct path *path, struct text *facts)
{
	_cleanup_(close_ends) struct ends e;
	struct probe probes[PROBES_MAX], all[PROBES_MAX];
	size_t n, n_all, before;
	bool unseen, compares;

	if (pod_may_enter())
		pod_sweep_all();
	find_ends(path, &e, facts);
	unseen = e.from_bridge && (!collect_sees_node() || !pod_may_enter());
	if (unseen)
		facts_add(facts, "pod/unseen", "yes");
	before = facts->len;
	tables_read(&e.tables, facts);
	n = why_ask_probes(facts->buf, !path->is_untrusted, probes);
	n_all = path->is_untrusted ? why_ask_probes(facts->buf, true, all) : 0;
	/* The probes would come from the node, and bypass the pod's policies. */
	if (path->is_untrusted && e.from.fd < 0)
		n = 0;
	if (n) {
		facts->len = before;
		facts->buf[before] = '\0';
		send_probes(&e, probes, n, unseen, facts);
		compares = n_all > n && why_ask_next(facts->buf).lost_outside;
		if (compares || enter_target(&e, facts)) {
			facts->len = before;
			facts->buf[before] = '\0';
			send_probes(&e, compares ? all : probes, compares ? n_all : n, unseen,
				    facts);
		}
		e.tables.mark = why_ask_next(facts->buf).mark;
		tables_read(&e.tables, facts);
	}
	if (e.tables.link[0])
		handshakes_of("handshake/to", e.tables.link, &path->to, facts);
	if (n)
		ask_more(&e, path->port, facts);
	add_cni(path, facts);
}

void path_gather_all(const struct path *paths, struct text *facts, size_t n)
{
	char *shared = mmap(NULL, n * FACTS_SIZE, PROT_READ | PROT_WRITE,
			    MAP_SHARED | MAP_ANONYMOUS, -1, 0);
	int pids[PATHS_MAX];

	assert(n <= PATHS_MAX);
	if (shared == MAP_FAILED)
		abort();
	for (size_t i = 0; i < n; i++) {
		pids[i] = fork();
		if (pids[i] == 0) {
			path_gather(&paths[i], &facts[i]);
			memcpy(shared + i * FACTS_SIZE, facts[i].buf, facts[i].len);
			_exit(0);
		}
	}
	for (size_t i = 0; i < n; i++) {
		if (pids[i] > 0)
			waitpid(pids[i], NULL, 0);
		if (shared[i * FACTS_SIZE]) {
			facts[i].len = 0;
			text_add(&facts[i], "%s", shared + i * FACTS_SIZE);
		} else {
			path_gather(&paths[i], &facts[i]);
		}
	}
	munmap(shared, n * FACTS_SIZE);
}

static const char *peers(struct arena *a)
{
	struct text t = {arena_array(a, char, NODE_OF_FACTS_SIZE), NODE_OF_FACTS_SIZE};
	const struct pod_network *net = pod_network();

	agent_ask("facts\n", &t);
	text_add(&t, "%s", net->facts);
	for (const struct pod_network_family *f = net->of; f < net->of + IPV__COUNT; f++) {
		for (const struct pod_network_peer *p = f->peers; p < f->peers + f->n_peers; p++)
			node_of_peer(&(struct lease_half){.subnet = p->subnet, .public_ip = p->ip},
				     &t);
	}
	return t.buf;
}

/* Returns the finding to trace, or NULL, and sets the destination in `p`. A DNS failure is chosen
 * last, because DNS depends on Services and on other nodes. */
static struct finding *choose_silence(const char *facts, const struct findings *found,
				      struct arena *a, struct path *p)
{
	struct finding *f =
		doctor_find_symptom(facts, found, FAULT_SERVICE_ADDRESS_DEAD, &p->to, &p->port);

	p->service = f;
	if (!f && found->n)
		f = why_find_silence(peers(a), found, &p->to, &p->port);
	if (f)
		return f;
	p->service = p->udp = true;
	return doctor_find_symptom(facts, found, FAULT_CLUSTER_DNS_SILENT, &p->to, &p->port)
		       ?: doctor_find_symptom(facts, found, FAULT_CLUSTER_DNS_REFUSED, &p->to,
					      &p->port);
}

void path_explain_silence(const char *facts, struct findings *found, struct arena *a)
{
	struct path path = {0};
	struct finding *f = choose_silence(facts, found, a, &path);
	const struct pod_network_family *net;
	struct text seen;
	struct why w;

	if (!f || geteuid() != 0)
		return;
	net = &pod_network()->of[!ip_is_v4(&path.to)];
	/* Probe from a pod if there is one, because only the packets of pods are forwarded. */
	if (cidr_is_set(&net->network) && cidr_contains(&net->network, &path.to))
		path.from = tables_any_pod(&net->subnet, if_nametoindex(net->bridge));
	if (!ip_is_set(&path.from) && cidr_contains(&net->network, &path.to) && ptp_pods()->n)
		path.from = ptp_pods()->v->ip[!ip_is_v4(&path.to)];
	if (!ip_is_set(&path.from))
		path.from = tables_source(&path.to);
	seen = path_begin(&path, a);
	if (!path_is_here(&path.from, &seen))
		return;
	path_gather(&path, &seen);
	why(seen.buf, a, &w);
	why_adapt_fixes(&w, distribution_is_talos(a), a);
	why_explain_finding(&w, found, f, a);
}

/* ---- the receiving node ---- */

static const char *head_of(const struct path *path, char ret[FACT_NAME_SIZE])
{
	char from[IP_STRLEN], to[IP_STRLEN];

	return fact_name(ret, "watched %s %s %u%s\n", ip_format(&path->from, from),
			 ip_format(&path->to, to), path->port, path->udp ? " udp" : "");
}

static void add_doctor_firewall(struct text *facts, struct arena *a)
{
	struct text firewall = {arena_array(a, char, FACTS_SIZE), FACTS_SIZE};
	const char *at = firewall.buf;

	collect_within(collect_firewall, FIREWALL_MS, &firewall);
	for (struct fact f; facts_next(&at, "", &f);)
		facts_add(facts, FACT_NAME("doctor/%s", f.name), "%s", f.value);
}

void path_watch(const struct path *path, struct arena *a)
{
	const struct path back = {path->to, path->from, path->port, path->udp};
	const uint64_t end_ms = clock_ms() + WATCH_MS;
	struct pollfd input = {STDIN_FILENO, POLLIN};
	struct text facts = path_begin(&back, a);
	_cleanup_(close_ends) struct ends e;
	struct fw_question passes[WHY_ASK_PASSES];
	char line[FACT_NAME_SIZE];
	struct watch_ask ask;
	struct watch *w;

	find_ends(&back, &e, &facts);
	if (distribution_is_talos(a))
		facts_add(&facts, "way/talos", "yes");
	ask = watch_of(&e, &facts);
	ask.path.from = path->from;
	ask.path.to = path->to;
	ask.target_fd = ask.pod_fd;
	ask.pod_fd = -1;
	ask.receives = true;
	ask.ms = WATCH_MS;
	ask.arp_queries[0] = ask_pod("arp/pod", &path->to, &facts);
	w = watch_begin(&ask);
	announce_capture();
	puts("watching");
	fflush(stdout);
	for (uint64_t now_ms; (now_ms = clock_ms()) < end_ms;) {
		watch_wait(w, &input, 1, (unsigned)(end_ms - now_ms), NULL, NULL);
		if (input.revents) /* a line "end", or end of file */
			break;
	}
	watch_end(w, true, &facts);
	if (path->port && !path->udp && e.from_bridge && why_ask_next(facts.buf).unanswered)
		connect_near("connect/near", &path->to, path->port, &facts);
	tables_read(&e.tables, &facts);
	firewall_read(passes, why_ask_sealed(facts.buf, passes), &facts);
	add_cni(path, &facts);
	if (why_sees_firewall_drop(facts.buf))
		add_doctor_firewall(&facts, a);
	/* Print the facts only if the trace did not time out. A trace that ends before the probes
	 * do proves nothing. */
	if (clock_ms() < end_ms)
		printf("%s%swatched all\n", head_of(path, line), facts.buf);
}

void path_add_far(const struct path *path, const char *outputs, struct text *facts)
{
	char head[FACT_NAME_SIZE];
	const char *at = strstr(outputs, head_of(path, head));
	const char *end = at ? strstr(at, "\nwatched ") : NULL;
	struct fact f;

	if (!end || !text_begins(end, "\nwatched all\n"))
		return;
	for (at += strlen(head); at < end && facts_next(&at, "", &f);)
		facts_add(facts, FACT_NAME("far/%s", f.name), "%s", f.value);
}
