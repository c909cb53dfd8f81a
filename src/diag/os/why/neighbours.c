/* SPDX-License-Identifier: Apache-2.0 */
/* Captures ARP and neighbour discovery, and sends its own queries to find all owners of an address.
 * The kernel remembers only the host that has answered last. */
#include <linux/rtnetlink.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <string.h>
#include <sys/socket.h>

#include "diag/os/why/impl.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/bpf.h"
#include "os/probe/arp_probe.h"
#include "wire/packet/packets.h"

/* How long to capture, so that the kernel's repeated ARP request after one second is seen. */
#define AGAIN_MS 1100

static bool ask_nd(const struct watch_arp_query *q, const struct mac *own)
{
	_cleanup_(file_close) int fd = socket(AF_INET6, SOCK_RAW | SOCK_CLOEXEC, IPPROTO_ICMPV6);
	const struct ip group = neighbour_group(&q->ip);
	struct sockaddr_in6 to = {AF_INET6, .sin6_scope_id = q->ifindex};
	uint8_t bytes[NEIGHBOUR_BYTES];

	memcpy(&to.sin6_addr, group.b, sizeof(group.b));
	setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_HOPS, &(int){255}, sizeof(int));
	setsockopt(fd, IPPROTO_IPV6, IPV6_MULTICAST_LOOP, &(int){0}, sizeof(int));
	return sendto(fd, bytes, neighbour_write(&q->ip, own, bytes), 0, (struct sockaddr *)&to,
		      sizeof(to)) > 0;
}

static bool put_question(const struct watch_arp_query *q)
{
	_cleanup_(file_close) int fd = arp_probe_open();
	struct mac own;

	if (ip_is_v4(&q->ip))
		return arp_probe_send(fd, q->ifindex, &q->ip);
	return arp_probe_bind(fd, q->ifindex, &own) && ask_nd(q, &own);
}

void neighbours_begin(struct watch_place *p)
{
	static struct sock_filter code[] = {
		LOAD(BPF_H, (uint32_t)(SKF_AD_OFF + SKF_AD_PROTOCOL)),
		JUMP_EQ(ETH_P_ARP, 6, 0),
		JUMP_EQ(ETH_P_IPV6, 0, 6),
		LOAD(BPF_B, offsetof(struct ip6_header, next_header)),
		JUMP_EQ(IPPROTO_ICMPV6, 0, 4),
		LOAD(BPF_B, sizeof(struct ip6_header) + offsetof(struct icmp_header, type)),
		JUMP_EQ(ND_NEIGHBOR_SOLICIT, 1, 0),
		JUMP_EQ(ND_NEIGHBOR_ADVERT, 0, 1),
		RETURN(NEIGHBOUR_BYTES),
		RETURN(0),
	};

	p->neighbours_fd = watch_open_links(&(struct sock_fprog){ARRAY_SIZE(code), code});
}

void neighbours_ask(struct watch *w)
{
	w->asked_ms = clock_ms();
	for (struct watch_arp_query *q = w->ask.arp_queries;
	     q < w->ask.arp_queries + WATCH_ARP_QUERIES; q++) {
		if (q->name && !put_question(q))
			q->name = NULL;
	}
}

static bool concerns(const struct watch_ask *ask, const struct ip *ip)
{
	bool found = ip_eq(ip, &ask->path.from) || ip_eq(ip, &ask->path.to);

	for (size_t i = 0; i < WATCH_ARP_QUERIES; i++)
		found |= ask->arp_queries[i].name && ip_eq(ip, &ask->arp_queries[i].ip);
	return found;
}

/* Returns whether outgoing ARP or neighbour requests on this interface should be recorded. They are
 * recorded inside pods and on the expected path only, because a bridge floods each request to all
 * its ports. */
static bool is_expected(const struct watch_place *p, uint32_t ifindex)
{
	bool found = p->fd >= 0;

	for (size_t i = 0; i < ARRAY_SIZE(p->watch->ask.links); i++)
		found |= p->watch->ask.links[i] == ifindex;
	return found;
}

static bool is_known(const struct watch_place *p, const struct arp_event *h)
{
	for (const struct arp_event *old = p->arp_events; old < p->arp_events + p->n_arp_events;
	     old++) {
		if (old->ifindex != h->ifindex || old->leaves != h->leaves)
			continue;
		if (old->said.answer == h->said.answer && mac_eq(&old->said.mac, &h->said.mac) &&
		    ip_eq(&old->said.about, &h->said.about) &&
		    ip_eq(&old->said.asker, &h->said.asker))
			return true;
	}
	return false;
}

void neighbours_read(struct watch_place *p)
{
	const struct watch_ask *ask = &p->watch->ask;
	uint8_t bytes[NEIGHBOUR_BYTES];

	for (size_t i = 0; i < WATCH_READS_MAX; i++) {
		struct sockaddr_ll at = {0};
		const ssize_t n = recvfrom(p->neighbours_fd, bytes, sizeof(bytes), 0,
					   (struct sockaddr *)&at, &(socklen_t){sizeof(at)});
		struct arp_event h = {.ifindex = (uint32_t)at.sll_ifindex,
				      .leaves = at.sll_pkttype == PACKET_OUTGOING};

		if (n < 0)
			return;
		if (!neighbour_read(bytes, (size_t)n, &h.said) ||
		    !(concerns(ask, &h.said.about) || concerns(ask, &h.said.asker)))
			continue;
		if (h.leaves && !h.said.answer && !is_expected(p, h.ifindex))
			continue;
		if (h.said.answer && !mac_is_set(&h.said.mac))
			memcpy(h.said.mac.b, at.sll_addr, ETH_ALEN);
		if (is_known(p, &h))
			continue;
		if (p->n_arp_events < ARRAY_SIZE(p->arp_events))
			p->arp_events[p->n_arp_events++] = h;
		else
			p->arp_overflow = true;
	}
}

/* Adds a fact that lists the distinct MAC addresses that have answered the query. On a bridge, the
 * answer is seen on the port first, so the fact names the port. Answers on a veth with both ends in
 * this namespace are skipped, because they come from this node itself. */
static void add_owners(struct watch_place *p, const struct watch_arp_query *q, struct text *facts)
{
	char owners[FACT_VALUE_SIZE] = "", all[FACT_VALUE_SIZE] = "", mac[MAC_STRLEN];
	struct text t = TEXT(owners), macs = TEXT(all);

	for (const struct arp_event *h = p->arp_events; h < p->arp_events + p->n_arp_events; h++) {
		const struct nl_link *l = watch_link(p, h->ifindex);

		if (!h->said.answer || h->leaves || !ip_eq(&h->said.about, &q->ip))
			continue;
		if ((h->ifindex != q->ifindex && l->master != q->ifindex) ||
		    strstr(all, mac_format(&h->said.mac, mac)))
			continue;
		text_add(&macs, "%s ", mac);
		if (l->kind != NL_LINK_VETH || l->peer_elsewhere)
			text_add(&t, " %s on %s", mac, FACT_WORD(l->name));
	}
	if (t.len || !p->arp_overflow)
		facts_add(facts, q->name, "%s", t.len ? owners : "silent");
}

/* Returns the index of the interface that has this address in the place's namespace; 0 = none. */
static uint32_t link_with(struct watch_place *p, const struct ip *ip)
{
	struct nl_route route;

	return nlsock_route(&p->route, &(struct nl_lookup_packet){.to = *ip, .match = true},
			    &route) == 0 &&
			       route.type == RTN_LOCAL
		       ? route.oif
		       : 0;
}

static void add_heard(struct watch_place *p, const struct arp_event *h, struct text *facts)
{
	const struct nl_link *l = watch_link(p, h->ifindex);
	const uint32_t own = h->said.answer || h->leaves ? 0 : link_with(p, &h->said.about);
	char value[FACT_VALUE_SIZE], about[IP_STRLEN], asker[IP_STRLEN];
	struct text t = TEXT(value);

	text_add(&t, "%s for %s by %s %s %s", h->said.answer ? "answer" : "question",
		 ip_format(&h->said.about, about),
		 ip_is_set(&h->said.asker) ? ip_format(&h->said.asker, asker) : "nobody",
		 h->leaves ? "out" : "in", FACT_WORD(l->name));
	if (l->master)
		text_add(&t, " on %s", FACT_WORD(watch_link(p, l->master)->name));
	if (own)
		text_add(&t, " local %s", FACT_WORD(watch_link(p, own)->name));
	watch_add(facts, FACT_NAME("heard/%s/%s", p->name, about), value);
}

void neighbours_end(struct watch_place *p, bool all, struct text *facts)
{
	const uint64_t end_ms = p->watch->asked_ms + AGAIN_MS, now_ms = clock_ms();

	if (all && now_ms < end_ms) {
		poll(NULL, 0, (int)(end_ms - now_ms));
		neighbours_read(p);
	}
	for (size_t i = 0; i < WATCH_ARP_QUERIES && p->fd < 0 && p->neighbours_fd >= 0; i++) {
		if (p->watch->ask.arp_queries[i].name)
			add_owners(p, &p->watch->ask.arp_queries[i], facts);
	}
	for (size_t i = 0; all && i < p->n_arp_events; i++)
		add_heard(p, &p->arp_events[i], facts);
	if (all && p->arp_overflow)
		facts_unknown(facts, "heard/", "more came than could be kept");
	file_close(&p->neighbours_fd);
}
