/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/why/probe.h"

#include <errno.h>
#include <linux/virtio_net.h>
#include <net/ethernet.h>
#include <netinet/in.h>
#include <netpacket/packet.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/uio.h>
#include <unistd.h>

#include "diag/os/node/declare.h"
#include "diag/os/node/pod.h"
#include "diag/os/node/route.h"
#include "diag/os/why/tables.h"
#include "model/firewall/own_traffic.h"
#include "os/clock.h"
#include "os/file.h"
#include "os/sockaddr.h"
#include "wire/packet/datagram.h"
#include "wire/packet/packets.h"

#define SENDING_MS  200 /* the packets of each probe are spread over this time */
#define REACTION_MS 20
/* The pause between the two packets of a pair. The first packet may be lost, and only reveal the
 * path MTU. */
#define PAIR_MS	    100

struct probe_state {
	const struct probe *probe;
	struct packet packet;
	int fd;	      /* the probe's socket; -1 = the probe sends nothing */
	bool by_link; /* the probe is sent from a probe veth, so its answers go to the pod */
	int error;    /* the errno of a failed packet */
	struct ip by; /* the host that has reported `error`; unset = the local kernel */
	int unable;   /* the errno if the socket could not be opened; not a fault of the path */
	bool left, refused, decapsulated;
	char via[LINK_NAME_SIZE]; /* the last interface by which the probe has left */
	unsigned n_sent, n_reactions, dns_error;
	uint64_t sent_us[PROBE_PACKETS_MAX], took_us;
	uint32_t answered, failed;
};

/* The state of the follow-up packet pairs (model/probe.h). The first probe sends these pairs after
 * its first answer. */
struct pairs {
	/* The pings need their own raw socket, because a socket has one protocol. */
	struct probe_state pings;
	uint64_t begin_ms; /* when the first pair was sent; 0 = the first probe has no answer yet */
	unsigned n_rounds;
	uint32_t wanted, sent, answered, refused;
	uint64_t sent_ms[PROBE_PACKETS_MAX]; /* by packet number, when the packet was last sent */
	/* The SYN-ACK of each TCP connection. */
	struct packet opened[PROBE_PING_FULL - PROBE_LATER];
	size_t full_bytes;
	/* By packet number, the MTU from an ICMP error; 0 = none. */
	uint16_t mtu[PROBE_PACKETS_MAX];
	bool fragmented; /* an IPv6 reply was fragmented, which only the replying host can do */
};

struct run {
	struct pairs pairs;
	unsigned ports; /* selects which block of PROBE_PACKETS_MAX source ports this run uses */
	bool by_pod;	/* the probes come from the pod, or from a probe veth on the pod's behalf */
	/* The pod's reaction to an answer has reached this node by the bridge. */
	bool reaction_passes;
	bool bridged; /* the target pod is on the same bridge, so the packets are not routed */
	const struct probe_path *path;
	struct watch *watch;
	struct probe_state states[PROBES_MAX];
	size_t n;
	struct sockaddr_ll link;
	struct ether_header frame;
	int pod_fd; /* the sender's network namespace; -1 = this node's */
	/* The socket for packets with checksum offload (PROBE_BY_CARD); -1 = none. */
	int offload_fd;
	/* By packet number, the source port with which the first probe's packet left this node. */
	uint16_t left_ports[PROBE_LATER];
	uint32_t bridge;
	bool ptp;	       /* the sender is a pod of the ptp plugin; see struct probe_sender */
	bool outside;	       /* the sender is outside the cluster */
	struct packet refusal; /* an ICMP error about an encapsulated packet */
};

/* ---- sending ---- */

/* Opens the probe's raw socket, with fragmentation off. The socket is not connected, so it gets no
 * errors that are about other packets. */
static void open_raw(const struct run *r, struct probe_state *f)
{
	const bool v6 = !ip_is_v4(&f->packet.to);
	const int on = 1, whole = IP_PMTUDISC_PROBE;
	const struct ip far = route_far();
	const struct nl_route outside = f->probe->beside ? route_to(&far) : (struct nl_route){0};
	union sockaddr_ip from;

	static_assert(IP_PMTUDISC_PROBE == IPV6_PMTUDISC_PROBE, "the same for both");
	if (f->probe->beside)
		f->packet.from = outside.src;
	else if (ip_is_set(&f->probe->from))
		f->packet.from = f->probe->from;
	else
		f->error = -route_find_source(&f->probe->to, &f->packet.from);
	if (f->error)
		return;
	f->fd = socket(v6 ? AF_INET6 : AF_INET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK,
		       f->packet.protocol);
	if (f->fd < 0 || bind(f->fd, &from.any, sockaddr_fill(&f->packet.from, 0, &from)) < 0) {
		f->unable = errno;
		file_close(&f->fd);
		return;
	}
	if (outside.oif)
		setsockopt(f->fd, SOL_SOCKET, SO_BINDTOIFINDEX, &outside.oif, sizeof(outside.oif));
	sockaddr_set_hops(f->fd, OWN_TRAFFIC_HOPS);
	watch_filter(f->fd, r->path, v6 ? IP_HEADER_BYTES(v6) : 0);
	if (v6) {
		setsockopt(f->fd, IPPROTO_IPV6, IPV6_DONTFRAG, &on, sizeof(on));
		setsockopt(f->fd, IPPROTO_IPV6, IPV6_RECVFRAGSIZE, &on, sizeof(on));
	}
	setsockopt(f->fd, v6 ? IPPROTO_IPV6 : IPPROTO_IP, v6 ? IPV6_MTU_DISCOVER : IP_MTU_DISCOVER,
		   &whole, sizeof(whole));
}

static void open_probe(struct run *r, const struct probe *p, int pod_fd, struct probe_state *f)
{
	const uint8_t icmp = ip_is_v4(&p->to) ? IPPROTO_ICMP : IPPROTO_ICMPV6;

	*f = (struct probe_state){p, .fd = -1, .by_link = p->inside && (r->bridge || r->outside)};
	f->packet = (struct packet){.probe = f == &r->pairs.pings ? 0 : (uint8_t)r->n++,
				    .run = watch_run(r->watch),
				    .from = r->path->from,
				    .to = p->to,
				    .protocol = p->protocol ? p->protocol : icmp,
				    .to_port = p->port};
	f->packet.from_port = (uint16_t)(PROBE_PORT_MIN + PROBE_PACKETS_MAX * r->ports);
	if (p->bare)
		f->packet.from = p->from;
	/* A socket stays in the network namespace in which it was opened. */
	if (f->by_link || p->bare)
		f->fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	else if (pod_netns_enter(p->inside ? pod_fd : -1))
		open_raw(r, f);
	pod_netns_enter(-1);
	if (f->fd >= 0 && p->inside)
		declare_packets(&f->packet, PROBE_PACKETS_MAX);
}

/* Sends a packet with checksum offload, and returns whether it was sent. Only a packet socket that
 * sends whole frames can request the offload. */
static bool send_offloaded(const struct run *r, const struct packet *p, uint8_t *buf, size_t n)
{
	struct virtio_net_hdr card = {
		VIRTIO_NET_HDR_F_NEEDS_CSUM,
		.csum_start = (uint16_t)(ETH_HLEN + IP_HEADER_BYTES(!ip_is_v4(&p->to))),
		.csum_offset = (uint16_t)packet_leave_sum(p, n, buf)};
	struct iovec parts[] = {{&card, sizeof(card)}, {(void *)&r->frame, ETH_HLEN}, {buf, n}};

	return writev(r->offload_fd, parts, ARRAY_SIZE(parts)) > 0;
}

/* Sends the packet from an ordinary UDP socket, so that the kernel leaves its checksum to the NIC.
 * Returns whether it was sent. */
static bool send_datagram(const struct run *r, const struct packet *p, const uint8_t *buf, size_t n)
{
	const size_t skip = IP_HEADER_BYTES(!ip_is_v4(&p->to)) + sizeof(struct udp_header);
	_cleanup_(file_close) int fd = -1;
	union sockaddr_ip from, to;
	const socklen_t size = sockaddr_fill(&p->to, p->to_port, &to);

	if (pod_netns_enter(r->pod_fd))
		fd = socket(to.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	pod_netns_enter(-1);
	sockaddr_set_hops(fd, OWN_TRAFFIC_HOPS);
	return bind(fd, &from.any, sockaddr_fill(&p->from, p->from_port, &from)) == 0 &&
	       sendto(fd, buf + skip, n - skip, 0, &to.any, size) >= 0;
}

/* Sends a packet directly to the next hop's MAC address, so that no NAT changes the packet. The
 * other probes make the kernel resolve that MAC address. */
static void send_bare(const struct probe_state *f, const uint8_t *buf, size_t n)
{
	const struct ip *to = &f->packet.to;
	const struct nl_route route = route_to(to);
	const struct mac next = tables_mac(ip_is_set(&route.via) ? &route.via : to, route.oif);
	struct sockaddr_ll link = {AF_PACKET, htons(ip_is_v4(to) ? ETH_P_IP : ETH_P_IPV6),
				   (int)route.oif, .sll_halen = ETH_ALEN};

	memcpy(link.sll_addr, next.b, ETH_ALEN);
	if (mac_is_set(&next))
		sendto(f->fd, buf, n, 0, (struct sockaddr *)&link, sizeof(link));
}

static bool sends_datagrams(const struct run *r)
{
	return r->path->protocol == IPPROTO_UDP && !r->states[0].by_link;
}

/* Sends one packet of a probe. Returns the packet's size, or 0 and sets errno. For a later TCP
 * segment, `opened` is the SYN-ACK of its connection. */
static size_t send_packet(const struct run *r, const struct probe_state *f, unsigned number,
			  const struct packet *opened, enum packet_kind kind)
{
	static uint8_t buf[65535];
	const size_t skip = f->by_link ? 0 : IP_HEADER_BYTES(!ip_is_v4(&f->packet.to));
	const uint32_t full = PROBE_PAIR(PROBE_LATER_FULL) | PROBE_PAIR(PROBE_PING_FULL);
	const size_t full_bytes = r->pairs.mtu[number] ?: f->probe->size_bytes;
	struct packet p = f->packet;
	union sockaddr_ip to;
	const socklen_t n_to = sockaddr_fill(&p.to, 0, &to);
	size_t n;

	p.kind = kind;
	p.number = (uint8_t)number;
	p.from_port += p.number;
	p.sequence = opened ? opened->sequence : 0;
	p.mss_bytes = opened ? opened->mss_bytes : 0;
	n = packet_write(r->path, &p, p.probe || full >> number & 1 ? full_bytes : 0, buf);
	if (f->probe->bare)
		return send_bare(f, buf, n), n; /* the capture shows whether the packet has left */
	if (!p.probe)
		watch_sends(r->watch, number);
	if (!p.probe && r->offload_fd >= 0 && PROBE_BY_CARD >> number & 1)
		return send_offloaded(r, &p, buf, n) ? n : 0;
	if (!p.probe && sends_datagrams(r) && PROBE_BY_CARD >> number & 1 &&
	    send_datagram(r, &p, buf, n))
		return n;
	if (sendto(f->fd, buf + skip, n - skip, 0,
		   f->by_link ? (const struct sockaddr *)&r->link : &to.any,
		   f->by_link ? sizeof(r->link) : n_to) >= 0)
		return n;
	/* EPERM means that a firewall rule in the sender's namespace dropped the packet. A pair's
	 * packet then counts as sent and lost. */
	return number >= PROBE_LATER && errno == EPERM ? n : 0;
}

static void send_one(const struct run *r, struct probe_state *f)
{
	f->sent_us[f->n_sent] = clock_us();
	if (!send_packet(r, f, f->n_sent, NULL, PACKET_REQUEST)) {
		f->error = errno;
		f->failed |= 1u << f->n_sent;
	}
	f->n_sent++;
}

/* ---- answers ---- */

static void answer(struct probe_state *f, const struct packet *p)
{
	if ((p->kind != PACKET_ANSWER && p->kind != PACKET_RESET) || p->number >= f->n_sent ||
	    (!f->packet.probe && !ip_eq(&p->from, &f->packet.to)))
		return;
	if (!f->answered)
		f->took_us = MAX(clock_us() - f->sent_us[p->number], 1);
	f->refused |= p->kind == PACKET_RESET;
	if (p->kind == PACKET_RESET && !f->packet.probe) {
		f->failed |= 1u << p->number;
	} else {
		f->answered |= 1u << p->number;
	}
	f->dns_error = p->dns_error;
	f->decapsulated |= !p->wrapped;
}

static void answer_pair(struct run *r, const struct packet *p)
{
	struct pairs *s = &r->pairs;
	const uint32_t bit = 1u << p->number;

	if (p->wrapped || !ip_eq(&p->from, &r->path->to))
		return;
	if (p->mss_bytes && !(s->sent & bit)) {
		const size_t n = send_packet(r, r->states, p->number, p, PACKET_REQUEST);

		s->opened[p->number - PROBE_LATER] = *p;
		s->sent |= n ? bit : 0;
		s->sent_ms[p->number] = clock_ms();
		s->full_bytes = MAX(s->full_bytes, n);
	}
	s->answered |= p->kind == PACKET_ANSWER ? bit & s->sent : 0;
	s->refused |= p->kind == PACKET_RESET ? bit & s->sent : 0;
}

/* Resends a packet at the MTU that an ICMP error reports, as the client's path MTU discovery would.
 * The smaller packet can still be lost. */
static void resend_smaller(struct run *r, const struct packet *error)
{
	struct pairs *s = &r->pairs;
	const unsigned i = error->number;

	if (!error->mtu || (s->mtu[i] && error->mtu >= s->mtu[i]))
		return;
	s->mtu[i] = error->mtu;
	if (i >= PROBE_PING_FULL)
		send_packet(r, &s->pings, i, NULL, PACKET_REQUEST);
	else
		send_packet(r, r->states, i, &s->opened[i - PROBE_LATER], PACKET_REQUEST);
	s->sent_ms[i] = clock_ms();
}

static void on_link(void *arg, const struct packet *p, const struct nl_link *link, bool leaves)
{
	struct run *r = arg;
	struct probe_state *f = &r->states[p->probe];
	const uint32_t pod_side = r->ptp ? link->ifindex : link->master;
	const bool frontend = r->outside || (r->bridge && pod_side == r->bridge);
	const bool home = f->by_link && leaves && frontend && ip_eq(&p->to, &r->path->from);

	if (p->probe >= r->n)
		return;
	if (link->ifindex == r->bridge && !leaves && ip_eq(&p->from, &r->path->from))
		r->reaction_passes |=
			p->kind == (r->path->protocol ? PACKET_REACTION : PACKET_ANSWER) &&
			!packet_is_later(p);
	if (!p->probe && p->number >= PROBE_LATER) {
		const bool reaches_client = !r->by_pod || (leaves && link->kind == NL_LINK_VETH);

		if (p->error == EMSGSIZE && p->wrapped) /* the tunnel will lower its own MTU */
			r->pairs.answered |= 1u << p->number;
		else if (p->error == EMSGSIZE && reaches_client)
			resend_smaller(r, p);
		if (home)
			answer_pair(r, p);
		return;
	}
	if (p->kind == PACKET_ERROR && p->wrapped) {
		r->refusal = *p;
	} else if (p->kind == PACKET_ERROR) {
		f->error = p->error;
		f->by = p->from;
		f->failed |= 1u << p->number;
	} else if (p->kind == PACKET_REQUEST) {
		f->left |= leaves;
		if (leaves)
			text_copy(f->via, sizeof(f->via), link->name);
		if (leaves && !p->probe)
			r->left_ports[p->number] = p->from_port;
	} else if (p->kind == PACKET_REACTION) {
		f->n_reactions += !leaves && frontend;
	} else if (p->probe ? !leaves : home) {
		answer(f, p);
	}
}

/* Reads the answers from the probe's socket. Raw IPv6 sockets omit the IP header, so the header is
 * rebuilt. */
static void receive(struct run *r, struct probe_state *f)
{
	const size_t skip = ip_is_v4(&f->packet.to) ? 0 : IP_HEADER_BYTES(true);
	uint8_t buf[PACKET_HEAD_BYTES];
	union sockaddr_ip from = {0};
	struct packet p;
	struct iovec part = {buf + skip, sizeof(buf) - skip};
	struct msghdr m = {
		.msg_name = &from, .msg_namelen = sizeof(from), .msg_iov = &part, .msg_iovlen = 1};
	ssize_t n;

	while ((n = recvmsg(f->fd, &m, 0)) >= 0) {
		const struct datagram d = {sockaddr_address(&from), f->packet.from,
					   f->packet.protocol};

		if (skip)
			datagram_write_header(&d, (size_t)n, buf);
		if (!packet_read(r->path, buf, skip + (size_t)n, &p) ||
		    p.probe != f->packet.probe || !watch_takes(r->watch, &p))
			continue;
		/* MSG_CTRUNC shows a fragmented reply, because IPV6_RECVFRAGSIZE is the only
		 * control message that is enabled. */
		r->pairs.fragmented |= f == &r->pairs.pings && m.msg_flags & MSG_CTRUNC;
		if (!p.probe && p.number >= PROBE_LATER)
			answer_pair(r, &p);
		else if (f != &r->pairs.pings)
			answer(f, &p);
	}
}

static uint32_t all_of(const struct probe_state *f)
{
	return UINT32_MAX >> (PROBE_PACKETS_MAX - f->probe->n_packets);
}

/* Returns whether the probe has finished. All but the first probe need only one answer. */
static bool is_done(const struct probe_state *f)
{
	if (f->fd < 0 || (f->packet.probe && (f->answered || f->failed)))
		return true;
	return f->probe->mute ? f->n_sent : (f->answered | f->failed) == all_of(f);
}

/* Returns a bit for each unanswered packet of the pairs. Unanswered pings count only if another
 * ping was answered, because a host may ignore all pings. */
static uint32_t missing(const struct pairs *s)
{
	return s->sent & ~s->answered & (s->answered & PROBE_PINGS ? UINT32_MAX : PROBE_SEGMENTS);
}

/* Sends the packet pairs that are due. Returns the milliseconds until the next call, or 0 if
 * nothing is pending. */
static unsigned send_pairs(struct run *r)
{
	struct pairs *s = &r->pairs;
	const uint64_t now_ms = clock_ms(), took_ms = r->states[0].took_us / 1000;

	if (!s->wanted || !r->states[0].answered)
		return 0;
	s->begin_ms = s->begin_ms ? s->begin_ms : now_ms;
	if (s->n_rounds < 2 && now_ms >= s->begin_ms + (uint64_t)s->n_rounds * PAIR_MS) {
		for (unsigned i = PROBE_LATER + s->n_rounds++; i < PROBE_PACKETS_MAX; i += 2) {
			const bool ping = i >= PROBE_PING_FULL;

			if (s->wanted >> i & 1 &&
			    send_packet(r, ping ? &s->pings : r->states, i, NULL, PACKET_REQUEST) &&
			    ping)
				s->sent |= 1u << i;
			s->sent_ms[i] = clock_ms();
		}
	}
	if (s->n_rounds < 2 || now_ms < s->begin_ms + PAIR_MS + 4 * took_ms + REACTION_MS)
		return REACTION_MS;
	return missing(s) & ~s->refused ? REACTION_MS : 0;
}

/* Counts an unanswered packet as not sent if its answer could not have arrived by `read_ms`. On a
 * busy node or a long path, the time limit can expire right after a packet was sent. */
static void forget_recent_pairs(struct run *r, uint64_t read_ms)
{
	struct pairs *s = &r->pairs;
	const uint32_t unanswered = s->sent & ~s->answered & ~s->refused;
	const uint64_t patience_ms = PAIR_MS + r->states[0].took_us / 1000;

	for (unsigned i = PROBE_LATER; i < PROBE_PACKETS_MAX; i++) {
		if (unanswered >> i & 1 && s->sent_ms[i] + patience_ms > read_ms)
			s->sent &= ~(1u << i);
	}
}

static void end_pairs(struct run *r, struct text *facts)
{
	struct pairs *s = &r->pairs;

	for (unsigned i = 0; i < ARRAY_SIZE(s->opened); i++) {
		if (s->opened[i].mss_bytes)
			send_packet(r, r->states, PROBE_LATER + i, &s->opened[i], PACKET_RESET);
	}
	file_close(&s->pings.fd);
	if (s->n_rounds)
		facts_add(facts, "probe/pairs",
			  "sent %x which %x reset %x segment %zu ping %u resent %u%s", s->sent,
			  s->answered, s->refused, s->full_bytes,
			  s->mtu[PROBE_PING_FULL] ?: r->states[0].probe->size_bytes,
			  s->mtu[PROBE_LATER_FULL], s->fragmented ? " fragmented" : "");
}

/* Returns the time limit for the probes. UDP replies come from a process, which a busy node can
 * pause. So the limit is extended if UDP replies have arrived without a gap and then stopped: the
 * rest may only be late. */
static uint64_t time_limit_ms(const struct run *r)
{
	const struct probe_state *f = r->states;
	const bool has_gap = f->answered & (f->answered + 1);
	const bool replies_stopped = f->answered && !has_gap && !is_done(f);

	return r->path->protocol == IPPROTO_UDP && replies_stopped ? PROBE_PAUSED_MS : PROBE_MS;
}

static void send_and_wait(struct run *r)
{
	const uint64_t start_ms = clock_ms();
	uint64_t read_ms = start_ms;
	bool waits = true;

	for (uint64_t ms = 0; waits && ms < time_limit_ms(r); ms = clock_ms() - start_ms) {
		struct pollfd fds[PROBES_MAX + 1];
		const unsigned pairs_ms = send_pairs(r);
		const uint64_t limit_ms = time_limit_ms(r);
		uint64_t next_ms = pairs_ms ? MIN(ms + pairs_ms, limit_ms) : limit_ms;

		for (size_t i = 0; i < r->n; i++) {
			struct probe_state *f = &r->states[i];
			const unsigned gap_ms = SENDING_MS / f->probe->n_packets;

			fds[i] = (struct pollfd){f->by_link ? -1 : f->fd, POLLIN};
			if (is_done(f) || f->n_sent == f->probe->n_packets)
				continue;
			if (f->n_sent * gap_ms <= ms)
				send_one(r, f);
			next_ms = MIN(next_ms, (uint64_t)f->n_sent * gap_ms);
		}
		fds[r->n] =
			(struct pollfd){r->pairs.pings.by_link ? -1 : r->pairs.pings.fd, POLLIN};
		read_ms = clock_ms();
		watch_wait(r->watch, fds, r->n + 1, next_ms > ms ? (unsigned)(next_ms - ms) : 0,
			   on_link, r);
		if (fds[r->n].revents)
			receive(r, &r->pairs.pings);
		waits = false;
		for (size_t i = 0; i < r->n; i++) {
			if (fds[i].revents)
				receive(r, &r->states[i]);
			waits |= !is_done(&r->states[i]);
		}
		waits |= send_pairs(r) > 0;
	}
	if (waits)
		forget_recent_pairs(r, read_ms);
	for (uint64_t end_ms = clock_ms() + REACTION_MS;
	     r->states[0].by_link && clock_ms() < end_ms;)
		watch_wait(r->watch, NULL, 0, REACTION_MS, on_link, r);
}

static void add_fact(struct probe_state *f, struct text *facts)
{
	char value[FACT_VALUE_SIZE], buf[IP_STRLEN];
	struct text t = TEXT(value);

	file_close(&f->fd);
	if (f->unable)
		text_add(&t, "? %s", strerror(f->unable));
	else if (f->took_us)
		text_add(&t, "%s %llu", f->answered ? "answer" : "refused",
			 (unsigned long long)f->took_us);
	else if (f->error)
		text_add(&t, "error %d %s", f->error, strerror(f->error));
	else
		text_add(&t, "%s", f->left || !f->packet.probe ? "silent" : "? it has not left");
	if (ip_is_set(&f->by))
		text_add(&t, " by %s", ip_format(&f->by, buf));
	if (!f->packet.probe && f->n_sent)
		text_add(&t, " packets %u which %x", f->n_sent, f->answered);
	if (f->refused && f->packet.probe)
		text_add(&t, " reset");
	if (f->answered && !f->decapsulated)
		text_add(&t, " outer-only");
	if (f->n_reactions)
		text_add(&t, " reactions %u", f->n_reactions);
	if (f->dns_error)
		text_add(&t, " rcode %u", f->dns_error);
	if (f->left && f->packet.probe)
		text_add(&t, " via %s", FACT_WORD(f->via));
	facts_add(facts, f->probe->name, "%s", value);
}

/* ---- one run ---- */

static void open_offload(struct run *r)
{
	struct sockaddr_ll own = {AF_PACKET, 0, r->link.sll_ifindex};

	r->offload_fd = socket(AF_PACKET, SOCK_RAW | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (setsockopt(r->offload_fd, SOL_PACKET, PACKET_VNET_HDR, &(int){1}, sizeof(int)) < 0 ||
	    bind(r->offload_fd, (struct sockaddr *)&own, sizeof(own)) < 0 ||
	    getsockname(r->offload_fd, (struct sockaddr *)&own, &(socklen_t){sizeof(own)}) < 0)
		file_close(&r->offload_fd);
	memcpy(r->frame.ether_dhost, r->link.sll_addr, ETH_ALEN);
	memcpy(r->frame.ether_shost, own.sll_addr, ETH_ALEN);
	r->frame.ether_type = r->link.sll_protocol;
}

static void add_ports(const struct run *r, struct text *facts)
{
	char value[FACT_VALUE_SIZE] = "";
	struct text t = TEXT(value);

	for (unsigned i = 0; i < r->states[0].n_sent; i++)
		text_add(&t, " %u", r->left_ports[i]);
	if (r->path->port)
		facts_add(facts, "probe/ports", "%s", value);
	if (r->offload_fd >= 0 || sends_datagrams(r))
		facts_add(facts, "probe/card", "yes");
}

static void join_link(struct run *r, const struct probe_sender *sender, struct text *facts)
{
	const bool v6 = !ip_is_v4(&r->path->to);
	struct cleanup *cleanup = watch_cleanup(r->watch);
	struct mac to;
	const uint32_t inlet = sender->ptp ? sender->bridge : sender->inlet;
	const int code = inlet ? cleanup_add_inlet(cleanup, inlet, v6, &to)
			       : cleanup_add_link(cleanup, sender->bridge, &to);

	if (code < 0) {
		facts_unknown(facts, "probe/link", strerror(-code));
		return;
	}
	r->outside = sender->inlet;
	r->bridge = sender->bridge;
	r->ptp = sender->ptp;
	r->bridged = mac_is_set(&sender->next);
	r->link = (struct sockaddr_ll){AF_PACKET, htons(v6 ? ETH_P_IPV6 : ETH_P_IP),
				       (int)cleanup->ifindex, .sll_halen = ETH_ALEN};
	memcpy(r->link.sll_addr, mac_is_set(&sender->next) ? sender->next.b : to.b, ETH_ALEN);
	if (r->path->port && r->bridge)
		open_offload(r);
}

static bool all_answered(const struct run *r)
{
	const struct pairs *s = &r->pairs;
	const struct probe_state *f = r->states;

	if (f->by_link && !r->reaction_passes && !(r->bridged && f->n_reactions))
		return false;
	return f->answered == all_of(f) && !missing(s);
}

bool probe_run(struct watch *w, const struct probe_path *path, const struct probe *probes, size_t n,
	       const struct probe_sender *sender, struct text *facts)
{
	struct run r = {.path = path, .watch = w, .pod_fd = sender->pod_fd, .offload_fd = -1};
	struct probe pings = probes[0];
	char buf[IP_STRLEN];

	assert(n >= 1 && n <= PROBES_MAX);
	/* Choose the source ports by the time. That avoids the ports of the last two minutes, which
	 * conntrack may still track. */
	r.ports = (clock_ms() / 1000 + (sender->other_ports ? 64 : 0)) % 128;
	if (sender->pod_fd < 0 && (sender->bridge || sender->inlet))
		join_link(&r, sender, facts);
	if (sender->inlet && !r.outside)
		return false;
	facts_add(facts, "probe/from", "%s",
		  sender->pod_fd >= 0 ? "pod"
		  : r.outside	      ? "outside"
		  : r.bridge	      ? "link"
				      : "node");
	for (size_t i = 0; i < n; i++)
		open_probe(&r, &probes[i], sender->pod_fd, &r.states[i]);
	pings.protocol = 0;
	open_probe(&r, &pings, sender->pod_fd, &r.pairs.pings);
	r.by_pod = sender->pod_fd >= 0 || r.bridge;
	r.pairs.wanted = probes[0].pairs & (watch_is_marked(w) ? UINT32_MAX : PROBE_PINGS);
	send_and_wait(&r);
	end_pairs(&r, facts);
	add_ports(&r, facts);
	file_close(&r.offload_fd);
	for (size_t i = 0; i < n; i++)
		add_fact(&r.states[i], facts);
	if (r.refusal.error)
		facts_add(facts, "probe/port", "error %d %s by %s", r.refusal.error,
			  strerror(r.refusal.error), ip_format(&r.refusal.from, buf));
	return all_answered(&r);
}
