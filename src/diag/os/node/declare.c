/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/declare.h"

#include <linux/netlink.h>

#include "diag/os/node/agent.h"
#include "diag/os/node/client.h"
#include "diag/os/node/pod.h"
#include "diag/os/node/route.h"
#include "model/firewall/own_sets.h"
#include "model/firewall/own_traffic.h"
#include "os/file.h"
#include "os/netns.h"
#include "os/nft/send.h"
#include "os/sockaddr.h"
#include "wire/nft/set.h"

/* Room for PROBE_PACKETS_MAX set elements in each of three messages. */
#define BATCH_BYTES	 8192
#define ECHO_REQUEST(v6) ((v6) ? 0x8000 : 0x0800) /* the ICMP type and code of an echo request */

static struct own_sets sets_for(const struct ip *ip)
{
	struct nft_table table = {ip_is_v4(ip) ? FW_IP : FW_IP6};

	text_copy(table.name, sizeof(table.name), agent_place.table);
	return own_sets_of(&table);
}

/* Adds the elements, and restarts their timeouts. Adding an existing element would keep its old
 * timeout. So each element is added, deleted and added again. */
static void add_elements(const struct nft_element *elements, size_t n)
{
	uint8_t rx[NLSOCK_RX_BYTES], bytes[BATCH_BYTES];
	_cleanup_(nlsock_close) struct nlsock sock = NLSOCK_CLOSED;
	struct nl_buf b = NL_BUF(bytes);
	struct nft_batch batch;

	if (nlsock_open(&sock, NETLINK_NETFILTER, rx, NULL) < 0)
		return;
	batch = nft_batch_begin(&b, nlsock_seq(&sock), 0);
	nft_set_put_elements(&batch, false, elements, n);
	nft_set_put_elements(&batch, true, elements, n);
	nft_set_put_elements(&batch, false, elements, n);
	if (nft_batch_end(&batch))
		nft_send(&sock, &b, NULL);
}

void declare_packets(const struct packet *first, unsigned n_ports)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct nft_set set = sets_for(&first->to).probes;
	const bool is_ping = first->protocol == IPPROTO_ICMP || first->protocol == IPPROTO_ICMPV6;
	const uint16_t port = is_ping ? ECHO_REQUEST(!ip_is_v4(&first->to)) : first->from_port;
	const size_t n = is_ping ? 1 : n_ports;
	struct nft_element *elements = arena_array(&a, struct nft_element, n);

	for (size_t i = 0; i < n; i++) {
		const struct nft_value key[] = {nft_value_ip(&first->from),
						nft_value_ip(&first->to),
						nft_value_port((uint16_t)(port + i)),
						nft_value_port(is_ping ? 0 : first->to_port)};

		elements[i] = nft_element_make(&set, key, "", &a);
	}
	add_elements(elements, n);
}

void declare_socket(int fd, const struct ip *to, uint16_t port)
{
	struct packet first = {.to = *to, .to_port = port};
	union sockaddr_ip own = {.v6 = {0}};
	socklen_t size = sizeof(own);
	_cleanup_(file_close) int pod = -1;

	sockaddr_set_hops(fd, OWN_TRAFFIC_HOPS);
	if (!pod_netns_is_entered() || getsockname(fd, &own.any, &size) < 0)
		return;
	/* The caller has already bound the socket. sin_port and sin6_port have the same offset. */
	if (own.v4.sin_port)
		first.from = sockaddr_address(&own);
	else if (route_find_source(to, &first.from) < 0 || bind(fd, &own.any, size) < 0)
		return;
	if (getsockname(fd, &own.any, &size) < 0 || netns_open_own(&pod, NULL) < 0)
		return;
	first.from_port = ntohs(own.v4.sin_port);
	pod_netns_enter(-1);
	declare_packets(&first, 1);
	pod_netns_enter(pod);
}

void declare_test_pod(const struct ip *ip)
{
	_cleanup_(arena_fini) struct arena a = {0};
	const struct nft_set set = sets_for(ip).test_pods;
	const struct nft_value key = nft_value_ip(ip);
	const struct nft_element element = nft_element_make(&set, &key, "", &a);

	add_elements(&element, 1);
}

void declare_to_node(const struct ip *node)
{
	_cleanup_(file_close) int fd = client_udp(node, OWN_TRAFFIC_ANNOUNCE_PORT);

	send(fd, "", 0, 0);
}
