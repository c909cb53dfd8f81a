/* SPDX-License-Identifier: Apache-2.0 */
/* Which packets do the firewalls of this node drop? The rules are followed as the kernel follows
 * them (os/nft/read.h); no packet is sent. */
#include <inttypes.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "os/doctor/agent.h"
#include "os/doctor/firewall.h"
#include "os/doctor/pod_network.h"
#include "os/kernel/legacy.h"
#include "os/nft/card.h"
#include "os/nft/read.h"

/* syscalls: socket bind getsockname sendto recvmsg ioctl openat fstat read close getsockopt */

#define PEERS_ASKED  32
#define PORT_API     6443
#define PORT_KUBELET 10250

/* The ends of a packet. */
enum end {
	END_NODE,
	END_PEER,
	END_ANYBODY,
	END_POD,
	END_OTHER_POD, /* on another node */
};

struct question {
	const char *name; /* of the fact */
	enum fw_hook hook;
	uint8_t protocol;
	enum end from, to;
	uint16_t port; /* 0 = any */
	bool answers;  /* ask only if something on this node listens to the port */
	bool later;    /* not the first packet of a connection */
};

static const struct question questions[] = {
	{"open", FW_HOOK_INPUT, IPPROTO_TCP, END_ANYBODY, END_NODE, 0, false, .later = true},
	{"vxlan-in", FW_HOOK_INPUT, IPPROTO_UDP, END_PEER, END_NODE, 0, false},
	{"pods-out", FW_HOOK_FORWARD, IPPROTO_TCP, END_POD, END_OTHER_POD, 0, false},
	{"pods-in", FW_HOOK_FORWARD, IPPROTO_TCP, END_OTHER_POD, END_POD, 0, false},
	{"vxlan-out", FW_HOOK_OUTPUT, IPPROTO_UDP, END_NODE, END_PEER, 0, false},
	{"node-to-pods", FW_HOOK_OUTPUT, IPPROTO_TCP, END_NODE, END_POD, 0, false},
	{"pods-to-api", FW_HOOK_INPUT, IPPROTO_TCP, END_POD, END_NODE, PORT_API, true},
	{"pods-to-node", FW_HOOK_INPUT, IPPROTO_TCP, END_POD, END_NODE, 0, false},
	{"api", FW_HOOK_INPUT, IPPROTO_TCP, END_ANYBODY, END_NODE, PORT_API, true},
	{"kubelet", FW_HOOK_INPUT, IPPROTO_TCP, END_ANYBODY, END_NODE, PORT_KUBELET, true},
};

/* ---- the node ---- */

/* Does something accept connections on this port, from other machines, too? Listening sockets come
 * first in these files (net/ipv4/tcp_ipv4.c, tcp_seq_start). */
static bool has_listener(uint16_t port)
{
	static const char *const files[] = {"/proc/net/tcp", "/proc/net/tcp6"};
	bool found = false;

	for (size_t i = 0; i < ARRAY_SIZE(files) && !found; i++) {
		FILE *f = fopen(files[i], "re");
		char line[300], local[40];
		unsigned at, state;

		while (f && !found && fgets(line, sizeof(line), f)) {
			if (sscanf(line, " %*[^:]: %39[^:]:%x %*s %x", local, &at, &state) != 3)
				continue;
			if (state != 0x0a) /* TCP_LISTEN */
				break;
			found = at == port && strcmp(local, "0100007F") != 0;
		}
		if (f)
			fclose(f);
	}
	return found;
}

/* ---- packets ---- */

/* The last address of a subnet that a pod can get: rules that name single pods do not name it. */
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

/* A pod of another node: its subnet is beside ours. */
static struct ip other_pod(const struct pod_network_family *f)
{
	struct cidr beside = f->subnet;
	uint8_t bytes[16];
	size_t n;
	const uint8_t *from = ip_bytes(&f->subnet.ip, &n);

	if (!cidr_is_set(&f->subnet))
		return (struct ip){0};
	memcpy(bytes, from, n);
	bytes[(f->subnet.len - 1) / 8] ^= (uint8_t)(0x80 >> (f->subnet.len - 1) % 8);
	beside.ip = ip_from_bytes(bytes, n);
	return last_pod(&beside);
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
		text_copy(link, LINK_NAME_SIZE, f->bridge);
		return;
	case END_OTHER_POD:
		*ip = other_pod(f);
		text_copy(link, LINK_NAME_SIZE,
			  f->overlay[0] && !(f->n_peers && pod_network_is_direct(f, 0))
				  ? f->overlay
				  : f->uplink);
		return;
	}
}

/* `peer` is unset if no other node is known. */
static struct fw_packet make(const struct pod_network *net, const struct question *q, bool v6,
			     const struct ip *peer)
{
	struct fw_packet p = {.hook = q->hook,
			      .v6 = v6,
			      .protocol = q->protocol,
			      .port = q->port,
			      .later = q->later};

	set_end(&net->of[v6], q->from, peer, &p.saddr, p.iif);
	set_end(&net->of[v6], q->to, peer, &p.daddr, p.oif);
	if (q->protocol == IPPROTO_UDP)
		p.port = net->port;
	p.iif_index = p.iif[0] ? if_nametoindex(p.iif) : 0;
	p.oif_index = p.oif[0] ? if_nametoindex(p.oif) : 0;
	return p;
}

/* ---- answers ---- */

struct answers {
	struct text *facts;
	const struct question *question;
	const struct fw_packet *packet;
	const struct cidr *network; /* of the pods; unset = they are no end */
	size_t n;
	char unknown[FACT_VALUE_SIZE]; /* why a chain leaves the answer open; "" = none does */
};

static const char *owner_of(const struct fw_chain *c)
{
	if (strcmp(c->table, "firewalld") == 0)
		return "firewalld";
	if (c->ufw)
		return "UFW";
	if (c->table_owned)
		return c->owner_name[0] ? c->owner_name : "another-process";
	return c->family != FW_INET &&
			       text_has_line("filter\nmangle\nraw\nsecurity", c->table,
					     strlen(c->table)) &&
			       strcasecmp(c->chain, fw_hook_names[c->hook]) == 0 &&
			       c->chain[0] < 'a'
		       ? "iptables"
		       : "nftables";
}

/* The chain that drops a packet. */
struct drop {
	const char *family, *table, *chain;
	const char *by; /* the chain whose rule does it; "" = the policy */
	const char *owner;
	uint64_t n_packets;
	const char *zone; /* of firewalld; NULL or "" = none */
	uint64_t rule;	  /* its number in `by`, as iptables counts; 0 = not known */
};

/* "firewall/vxlan-in/inet/filter/input drops port 8472 …" */
static void add_drop(struct answers *a, const struct drop *d)
{
	const struct fw_packet *p = a->packet;
	char name[FACT_NAME_SIZE], value[FACT_VALUE_SIZE] = "", ip[IP_STRLEN], net[CIDR_STRLEN];
	struct text t = TEXT(value);

	text_add(&TEXT(name), "firewall/%s/%s/%s/%s", a->question->name, d->family,
		 FACT_PART(d->table), FACT_PART(d->chain));
	text_add(&t, "drops");
	if (p->port)
		text_add(&t, " port %u", p->port);
	if (ip_is_set(&p->saddr))
		text_add(&t, " from %s", ip_format(&p->saddr, ip));
	if (ip_is_set(&p->daddr))
		text_add(&t, " to %s", ip_format(&p->daddr, ip));
	if (cidr_is_set(a->network))
		text_add(&t, " network %s", cidr_format(a->network, net));
	text_add(&t, " by %s%s", d->by[0] ? "chain " : "policy", FACT_WORD(d->by));
	if (d->rule)
		text_add(&t, " rule %" PRIu64, d->rule);
	text_add(&t, " of %s", FACT_WORD(d->owner));
	if (d->zone && d->zone[0])
		text_add(&t, " zone %s", FACT_WORD(d->zone));
	if (d->n_packets)
		text_add(&t, " packets %" PRIu64, d->n_packets);
	facts_add(a->facts, name, "%s", value);
	a->n++;
}

static void add_unknown(struct answers *a, const char *family, const char *table, const char *chain)
{
	text_add(&TEXT(a->unknown), "chain %s %s %s: " FW_WALK_UNKNOWN, family, FACT_WORD(table),
		 FACT_WORD(chain));
}

static void on_fate(void *arg, const struct nft_fate *fate)
{
	const struct fw_chain *c = fate->chain;

	if (fate->unknown)
		add_unknown(arg, fw_family_names[c->family], c->table, c->chain);
	if (c->drops)
		add_drop(arg, &(struct drop){fw_family_names[c->family], c->table, c->chain,
					     fate->by, owner_of(c), fate->dropper->rule.n_packets,
					     fate->dropper->zone});
}

static void on_legacy(void *arg, const struct legacy_fate *fate)
{
	struct answers *a = arg;
	const char *family = a->packet->v6 ? "legacy6" : "legacy";

	if (fate->unknown)
		add_unknown(a, family, fate->table, fate->chain);
	if (fate->drops)
		add_drop(a, &(struct drop){family, fate->table, fate->chain, fate->by,
					   fate->owner ? fate->owner : "iptables-legacy",
					   fate->n_packets, .rule = fate->rule});
}

struct reader {
	struct nlsock sock, set_sock;
	struct nft_read rd;
	const struct pod_network *net;
	struct text *facts;
};

/* Asks about each peer until the packets of one are dropped. */
static int ask_family(struct reader *r, struct answers *a, bool v6, struct err *err)
{
	static const struct ip nobody;
	const struct question *q = a->question;
	const struct pod_network_family *f = &r->net->of[v6];
	static const struct cidr none;
	bool each = q->from == END_PEER || q->to == END_PEER;
	struct nft_card_drop card;
	size_t before = a->n, i = 0;
	int e = 0;

	a->network = q->from >= END_POD || q->to >= END_POD ? &f->network : &none;
	do {
		struct fw_packet p = make(r->net, q, v6, f->n_peers ? &f->peers[i].ip : &nobody);

		if (each && f->n_peers && pod_network_is_direct(f, i))
			continue;
		a->packet = &p;
		e = nft_read_fates(&r->rd, &r->set_sock, &p, on_fate, a, err);
		if (e == 0 && nft_card_drops(&r->set_sock, &p, &card))
			add_drop(a, &(struct drop){"netdev", card.table, card.chain,
						   card.handle ? card.chain : "", "nftables", 0});
		if (e == 0)
			e = legacy_fates("/proc", &p, on_legacy, a, err);
	} while (++i < MIN(f->n_peers, (size_t)PEERS_ASKED) && each && e == 0 && a->n == before);
	return e;
}

/* Does anybody send such packets? Before the node joins a cluster, others are about to. */
static bool matters(const struct reader *r, const struct question *q, bool v6)
{
	const struct pod_network_family *f = &r->net->of[v6];

	if (q->protocol == IPPROTO_UDP && !r->net->port)
		return false;
	if (!r->net->joined)
		return !v6 && (!q->answers || has_listener(q->port));
	return cidr_is_set(&f->subnet) && (q->protocol != IPPROTO_UDP || f->n_peers) &&
	       (!q->answers || has_listener(q->port));
}

static void ask(struct reader *r, const struct question *q)
{
	struct answers a = {.facts = r->facts, .question = q};
	bool of_pods = q->from >= END_POD || q->to >= END_POD;
	char name[FACT_NAME_SIZE];
	struct err err = {0};
	int e = 0;

	snprintf(name, sizeof(name), "firewall/%s/", q->name);
	if (of_pods && !r->net->joined) {
		facts_add(r->facts, name, "? there is no %s", agent_place.subnet_file);
		return;
	}
	if (q->protocol == IPPROTO_UDP && r->net->unknown) {
		facts_unknown(r->facts, name, r->net->unknown);
		return;
	}
	for (int v6 = 0; v6 < IPV__COUNT && e == 0; v6++) {
		if (matters(r, q, v6))
			e = ask_family(r, &a, v6, &err);
	}
	if (e < 0 || a.unknown[0])
		facts_unknown(r->facts, name, e < 0 ? err.text : a.unknown);
	else
		facts_add(r->facts, name, "%zu", a.n);
}

void firewall_packets(struct text *facts)
{
	static uint8_t rx[NLSOCK_RX_BYTES], set_rx[NLSOCK_RX_BYTES];
	static struct reader r;
	struct err err = {0};

	r = (struct reader){.sock = NLSOCK_CLOSED, .set_sock = NLSOCK_CLOSED, .facts = facts};
	r.net = pod_network();
	if (nlsock_open(&r.sock, NETLINK_NETFILTER, rx, &err) < 0 ||
	    nlsock_open(&r.set_sock, NETLINK_NETFILTER, set_rx, &err) < 0) {
		for (size_t i = 0; i < ARRAY_SIZE(questions); i++) {
			char name[FACT_NAME_SIZE];

			snprintf(name, sizeof(name), "firewall/%s/", questions[i].name);
			facts_unknown(facts, name, err.text);
		}
		return;
	}
	nft_read_init(&r.rd, &r.sock);
	for (size_t i = 0; i < ARRAY_SIZE(questions); i++)
		ask(&r, &questions[i]);
	nft_read_fini(&r.rd);
	nlsock_close(&r.sock);
	nlsock_close(&r.set_sock);
}
