/* SPDX-License-Identifier: Apache-2.0 */
/* Evaluates the firewall rules for each packet that must pass for pods and Kubernetes to work. */
#include <net/if.h>
#include <netinet/in.h>
#include <string.h>

#include "diag/os/node/agent.h"
#include "diag/os/node/firewall.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/ptp_pods.h"
#include "diag/os/node/route.h"
#include "model/kube.h"
#include "os/kernel/ptp.h"
#include "os/proc.h"

#define PEERS_ASKED 32
#define OVERLAY	    0

/* The source or destination of a packet. */
enum end {
	END_NODE,
	END_PEER,
	END_ANYBODY,
	END_POD,
	END_OTHER_POD, /* a pod on another node */
};

struct question {
	const char *name; /* the name of the fact list for this packet */
	enum fw_hook hook;
	uint8_t protocol; /* the IP protocol; OVERLAY = the backend's protocol */
	enum end from, to;
	uint16_t port; /* the destination port; 0 = any */
	bool answers;  /* evaluate the packet only if a socket on this node listens on the port */
	bool later;    /* the packet is not the first of its connection */
	bool after_dnat;
};

static const struct question questions[] = {
	{"open", FW_HOOK_INPUT, IPPROTO_TCP, END_ANYBODY, END_NODE, 0, false, .later = true},
	{"vxlan-in", FW_HOOK_INPUT, OVERLAY, END_PEER, END_NODE, 0, false},
	{"pods-out", FW_HOOK_FORWARD, IPPROTO_TCP, END_POD, END_OTHER_POD, 0, false},
	{"pods-in", FW_HOOK_FORWARD, IPPROTO_TCP, END_OTHER_POD, END_POD, 0, false},
	{"vxlan-out", FW_HOOK_OUTPUT, OVERLAY, END_NODE, END_PEER, 0, false},
	{"node-to-pods", FW_HOOK_OUTPUT, IPPROTO_TCP, END_NODE, END_POD, 0, false},
	{"pods-to-api", FW_HOOK_INPUT, IPPROTO_TCP, END_POD, END_NODE, KUBE_PORT_API, true},
	{"pods-to-node", FW_HOOK_INPUT, IPPROTO_TCP, END_POD, END_NODE, 0, false},
	{"api", FW_HOOK_INPUT, IPPROTO_TCP, END_ANYBODY, END_NODE, KUBE_PORT_API, true},
	{"kubelet", FW_HOOK_INPUT, IPPROTO_TCP, END_ANYBODY, END_NODE, KUBE_PORT_KUBELET, true},
	{"node-dnat", FW_HOOK_OUTPUT, IPPROTO_TCP, END_NODE, END_ANYBODY, .after_dnat = true},
	{"pods-dnat", FW_HOOK_FORWARD, IPPROTO_TCP, END_POD, END_OTHER_POD, .after_dnat = true},
};

/* Returns the last address in `subnet` that a pod can get. Rules for individual pods rarely match
 * that address. */
static struct ip last_pod(const struct cidr *subnet)
{
	struct ip last = cidr_last(subnet);
	const uint8_t *from;
	uint8_t bytes[16];
	size_t n;

	if (!cidr_is_set(subnet))
		return (struct ip){0};
	from = ip_bytes(&last, &n);
	memcpy(bytes, from, n);
	bytes[n - 1]--;
	return ip_from_bytes(bytes, n);
}

/* Inverts one bit of the address. `number` counts from 1 for the most significant bit. */
static struct ip flip_bit(const struct ip *ip, unsigned number)
{
	uint8_t bytes[16];
	size_t n;
	const uint8_t *from = ip_bytes(ip, &n);

	memcpy(bytes, from, n);
	bytes[(number - 1) / 8] ^= (uint8_t)(0x80 >> (number - 1) % 8);
	return ip_from_bytes(bytes, n);
}

/* Returns a pod address of another node, from the subnet next to this node's subnet. */
static struct ip other_pod(const struct pod_network_family *f)
{
	struct cidr beside = f->subnet;

	if (!cidr_is_set(&f->subnet))
		return (struct ip){0};
	beside.ip = flip_bit(&f->subnet.ip, f->subnet.len);
	return last_pod(&beside);
}

/* Returns whether the i-th peer is reached without the overlay, and will stay so. Before and during
 * a change of backend, a direct route may be about to be removed. */
static bool stays_direct(const struct pod_network_family *f, size_t i)
{
	return (!f->overlay[0] || pod_network()->direct) && pod_network_is_direct(f, i);
}

static void set_end(const struct pod_network_family *f, enum end end, const struct ip *peer,
		    struct ip *ip, char link[LINK_NAME_SIZE])
{
	switch (end) {
	case END_NODE:
		*ip = f->ip;
		return;
	case END_PEER:
		*ip = *peer;
		text_copy(link, LINK_NAME_SIZE, f->uplink);
		return;
	case END_ANYBODY:
		text_copy(link, LINK_NAME_SIZE, f->uplink);
		return;
	case END_POD:
		*ip = last_pod(&f->subnet);
		text_copy(link, LINK_NAME_SIZE, ptp_pods()->n ? PTP_ANY_LINK : f->bridge);
		return;
	case END_OTHER_POD:
		*ip = other_pod(f);
		text_copy(link, LINK_NAME_SIZE,
			  f->overlay[0] && !(f->n_peers && stays_direct(f, 0)) ? f->overlay
									       : f->uplink);
		if (pod_network()->unrouted && f->n_peers)
			if_indextoname(route_to(&f->peers[0].subnet.ip).oif, link);
		return;
	}
}

/* Builds the packet for a question. `peer` is unset if no other node is known. */
static struct fw_packet make(const struct pod_network *net, const struct question *q, bool v6,
			     const struct ip *peer)
{
	struct fw_packet p = {.hook = q->hook,
			      .v6 = v6,
			      .no_service = true,
			      .protocol = q->protocol,
			      .port = q->port,
			      .later = q->later,
			      .after_dnat = q->after_dnat};

	set_end(&net->of[v6], q->from, peer, &p.saddr, p.iif);
	set_end(&net->of[v6], q->to, peer, &p.daddr, p.oif);
	if (q->protocol == OVERLAY) {
		p.protocol = net->of[v6].protocol;
		p.port = net->of[v6].port;
	}
	return p;
}

/* Returns whether the packets of `q` occur on this node. Before the node joins a cluster, returns
 * true for IPv4, because such packets will occur soon. */
static bool matters(const struct pod_network *net, const struct question *q, bool v6)
{
	const struct pod_network_family *f = &net->of[v6];

	if ((q->protocol == OVERLAY && !f->protocol) ||
	    (q->answers && !proc_find_socket("/proc", true, q->port, &(struct proc_net_socket){0})))
		return false;
	if (!net->joined)
		return !v6;
	return cidr_is_set(&f->subnet) && (q->protocol != OVERLAY || f->n_peers);
}

/* Returns whether a firewall drops the packet, without adding a fact. */
static bool is_dropped(struct firewall *fw, const struct fw_packet *p)
{
	char unused[4 * FACT_VALUE_SIZE] = "";
	struct firewall_list l = {&TEXT(unused), "", .skips_leak_guard = true};

	firewall_follow(fw, p, &l);
	return l.n_drops > 0;
}

/* Returns whether the packet is dropped for all sources outside the pod network `pods`. Tests one
 * source range for each bit of the network's prefix: the addresses that first differ from the
 * prefix in that bit. */
static bool drops_all_but_pods(struct firewall *fw, struct fw_packet p, const struct cidr *pods)
{
	for (p.saddr_len = 1; p.saddr_len <= pods->len; p.saddr_len++) {
		p.saddr = flip_bit(&pods->ip, p.saddr_len);
		if (!is_dropped(fw, &p))
			return false;
	}
	return pods->len > 0;
}

/* Evaluates the rules for a packet from any source to a port of this node. The port counts as open
 * if at least one source reaches the port. Pods do not count as sources, because a firewall that
 * trusts only pods keeps all other machines out. */
static void follow_from_machines(struct firewall *fw, struct fw_packet p,
				 const struct pod_network_family *f, struct firewall_list *l)
{
	const size_t before = l->n_drops;

	firewall_follow(fw, &p, l);
	if (l->n_drops > before || !drops_all_but_pods(fw, p, &f->network))
		return;
	p.saddr = f->n_peers ? f->peers[0].ip : flip_bit(&f->network.ip, 1);
	firewall_follow(fw, &p, l);
}

/* Returns whether a packet to or from the peer is dropped on the uplink, but would pass in another
 * program's tunnel that may carry the packet. If so, adds a fact that the result is unknown. */
static bool depends_on_tunnel(struct firewall *fw, const struct fw_packet *p, const struct ip *peer,
			      const struct route_marks *marks, struct firewall_list *l)
{
	const char *name = FACT_NAME("firewall/%s/tunnel", l->name);
	struct fw_packet outside = *p, inside = *p;
	char *tunnel = p->hook == FW_HOOK_INPUT ? inside.iif : inside.oif;
	struct fact earlier;

	if (p->hook == FW_HOOK_INPUT)
		outside.saddr = inside.saddr = *peer;
	if (!route_find_tunnel(peer, marks, tunnel) || !is_dropped(fw, &outside) ||
	    is_dropped(fw, &inside))
		return false;
	if (!facts_find(l->facts->buf, name, &earlier)) {
		facts_add(l->facts, name, "? it is dropped unless it uses %s", FACT_WORD(tunnel));
		l->n++;
	}
	return true;
}

/* Evaluates the firewall rules for the packet of `q` in one IP family. A packet from or to a peer
 * is evaluated for up to PEERS_ASKED peers, until the first drop is found. */
static void ask_family(struct firewall *fw, const struct question *q, bool v6,
		       const struct route_marks *marks, struct firewall_list *l)
{
	static const struct ip nobody;
	const struct pod_network_family *f = &pod_network()->of[v6];
	const bool each = (q->from == END_PEER || q->to == END_PEER) && f->n_peers;
	const bool to_node_port = q->from == END_ANYBODY && q->port;
	const bool between_nodes = each || (to_node_port && f->n_peers);
	const size_t before = l->n_drops;

	for (size_t i = 0, n = 0; i < (each ? f->n_peers : 1) && n < PEERS_ASKED; i++) {
		const struct fw_packet p =
			make(pod_network(), q, v6, each ? &f->peers[i].ip : &nobody);

		if (l->n_drops > before || (each && stays_direct(f, i)))
			continue;
		n++;
		if (between_nodes && depends_on_tunnel(fw, &p, &f->peers[i].ip, marks, l))
			continue;
		if (to_node_port)
			follow_from_machines(fw, p, f, l);
		else
			firewall_follow(fw, &p, l);
	}
}

static void ask(struct firewall *fw, const struct question *q, const struct route_marks *marks,
		struct text *facts)
{
	const struct pod_network *net = pod_network();
	const bool of_pods = q->from >= END_POD || q->to >= END_POD;
	const char *name = FACT_NAME("firewall/%s/", q->name);
	struct firewall_list l = {facts, q->name, .skips_leak_guard = true};

	if (of_pods && !net->joined) {
		facts_add(facts, name, "? there is no %s", agent_place.subnet_file);
		return;
	}
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (of_pods)
			l.network = net->of[v6].network;
		if (matters(net, q, v6))
			ask_family(fw, q, v6, marks, &l);
	}
	facts_end(facts, name, l.n,
		  !fw->unknown && q->protocol == OVERLAY ? net->unknown : fw->unknown);
}

void firewall_packets(struct firewall *fw, struct text *facts)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct route_marks marks = route_list_marks(&a);

	for (size_t i = 0; i < ARRAY_SIZE(questions); i++)
		ask(fw, &questions[i], &marks, facts);
}
