/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/sample.h"

#include <net/if.h>
#include <netinet/in.h>

#include <linux/if_ether.h>
#include <linux/if_packet.h>
#include <linux/netlink.h>
#include <poll.h>
#include <string.h>

#include "os/clock.h"
#include "os/file.h"
#include "os/kernel/bpf.h"
#include "os/kernel/impl.h"
#include "wire/nl/nflog.h"
#include "wire/nl/port.h"
#include "wire/packet/packets.h"

#define PORTS_MAX  1024 /* the most ports of a bridge (BR_MAX_PORTS) */
#define HEAD_BYTES 128

struct pods {
	const struct cidr *subnet;
	struct devmap map;
	struct port v[PORTS_MAX];
	size_t n;
};

static int on_link(void *arg, const struct nl_msg *m)
{
	struct pods *pods = arg;
	struct nl_port link;

	if (nl_port_decode(m, &pods->map, &link) != 0 || !link.port.pod || pods->n == PORTS_MAX)
		return 0;
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		link.port.ip[v6] = kernel_port_address(&link, &pods->subnet[v6]);
	pods->v[pods->n++] = link.port;
	return 0;
}

/* Attaches a filter, so that ordinary traffic does not overflow the socket. With many pods, the
 * kernel may refuse the filter as too long. */
static void attach_filter(int fd, const struct pods *pods)
{
	enum {
		N_HEAD = 4,
		N_EACH = 7,
	};
	struct sock_filter code[N_HEAD + N_EACH * PORTS_MAX + 1] = {
		LOAD(BPF_W, SKF_LL_OFF),
		/* Tests the multicast bit of the destination MAC address. */
		BPF_JUMP(BPF_JMP | BPF_JSET | BPF_K, 1u << 24, 0, 1), RETURN(HEAD_BYTES),
		LOAD(BPF_W, SKF_AD_OFF + SKF_AD_IFINDEX)};
	struct sock_fprog filter = {N_HEAD, code};

	for (const struct port *p = pods->v; p < pods->v + pods->n; p++, filter.len += N_EACH) {
		const struct sock_filter one[N_EACH] = {JUMP_EQ(p->ifindex, 0, N_EACH - 1),
							LOAD(BPF_W, IP_TAIL_AT(IPV4, source)),
							JUMP_EQ(IP_TAIL(&p->ip[IPV4]), 3, 0),
							LOAD(BPF_W, IP_TAIL_AT(IPV6, source)),
							JUMP_EQ(IP_TAIL(&p->ip[IPV6]), 1, 0),
							RETURN(HEAD_BYTES),
							RETURN(0)};

		memcpy(code + filter.len, one, sizeof(one));
	}
	code[filter.len++] = (struct sock_filter)RETURN(0);
	setsockopt(fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter));
}

/* Reads one captured packet, and passes it to `fn` if it is relevant. ICMPv6 is left out, because
 * policies always allow neighbour discovery. */
static void receive(int fd, const struct pods *pods, sample_fn *fn, void *arg)
{
	uint8_t head[HEAD_BYTES];
	struct sockaddr_ll from = {0};
	const ssize_t n = recvfrom(fd, head, sizeof(head), 0, (struct sockaddr *)&from,
				   &(socklen_t){sizeof(from)});
	const bool v6 = from.sll_protocol == htons(ETH_P_IPV6),
		   is_ip = v6 || from.sll_protocol == htons(ETH_P_IP);
	const bool to_group =
		from.sll_pkttype == PACKET_MULTICAST || from.sll_pkttype == PACKET_BROADCAST;
	struct netpol_packet packet;

	if (n <= 0 || !is_ip || !nl_nflog_packet((struct nl_bytes){head, (size_t)n}, &packet) ||
	    packet.flow.protocol == IPPROTO_ICMPV6)
		return;
	for (const struct port *p = pods->v; p < pods->v + pods->n; p++) {
		if ((int)p->ifindex == from.sll_ifindex &&
		    (to_group || !ip_eq(&p->ip[v6], &packet.flow.from)))
			fn(arg, &packet.flow, &p->ip[ip_is_set(&p->ip[v6]) ? v6 : !v6]);
	}
}

int sample_pods(const char *bridge, const struct ports_list *ptp,
		const struct cidr subnet[IPV__COUNT], sample_fn *fn, void *arg, struct err *err)
{
	const struct sockaddr_ll all = {.sll_family = AF_PACKET, .sll_protocol = htons(ETH_P_ALL)};
	const uint32_t ifindex = if_nametoindex(bridge);
	_cleanup_(file_close) int fd = -1;
	struct nlsock s = NLSOCK_CLOSED;
	struct nl_buf b = NL_REQUEST;
	uint8_t rx[NLSOCK_RX_BYTES];
	struct pods pods = {subnet};
	int r = nlsock_open(&s, NETLINK_ROUTE, rx, err);

	if (r == 0 && ifindex && nl_port_dump(&b, ifindex, nlsock_seq(&s)))
		r = nlsock_dump(&s, &b, on_link, &pods, err);
	nlsock_close(&s);
	for (size_t i = 0; i < ptp->n && pods.n < PORTS_MAX; i++)
		pods.v[pods.n++] = ptp->v[i];
	if (r < 0 || !pods.n)
		return MIN(r, 0);
	fd = socket(AF_PACKET, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (fd >= 0)
		attach_filter(fd, &pods);
	if (fd < 0 ||
	    setsockopt(fd, SOL_PACKET, PACKET_IGNORE_OUTGOING, &(int){1}, sizeof(int)) < 0 ||
	    bind(fd, (const struct sockaddr *)&all, sizeof(all)) < 0)
		return file_fail(err, "open", "a packet socket");
	for (uint64_t now = clock_ms(), end = now + SAMPLE_MS; now < end; now = clock_ms()) {
		if (poll(&(struct pollfd){fd, POLLIN}, 1, (int)(end - now)) > 0)
			receive(fd, &pods, fn, arg);
	}
	return 0;
}
