/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/outcome/canary_client.h"

#include <sys/socket.h>

#include "model/firewall/own_traffic.h"
#include "os/file.h"
#include "os/sockaddr.h"
#include "wire/status/canary.h"

/* syscalls: socket setsockopt bind connect sendto recvfrom close */

bool canary_client_ask(struct canary_client *c, const struct node_pod *canary,
		       const struct canary_message *request)
{
	const uint32_t number = c->request.number + 1;
	uint8_t bytes[CANARY_MESSAGE_BYTES];
	union sockaddr_ip from, to;
	/* Send from the pod's host IP, the only source that the canary accepts. NAT never gives
	 * this source to a packet for a local pod. */
	const socklen_t size = sockaddr_fill(&canary->host_ip, 0, &from);

	c->request = *request;
	c->request.key = canary->keys.request;
	c->request.number = number;
	c->reply_key = canary->keys.reply;
	c->ip = canary->ip;
	canary_encode(&c->request, bytes);
	c->fd = socket(from.any.sa_family, SOCK_DGRAM | SOCK_CLOEXEC | SOCK_NONBLOCK, 0);
	if (c->fd < 0)
		return false;
	sockaddr_set_hops(c->fd, OWN_TRAFFIC_HOPS);
	if (bind(c->fd, &from.any, size) < 0 ||
	    connect(c->fd, &to.any, sockaddr_fill(&canary->ip, CANARY_PORT, &to)) < 0 ||
	    sendto(c->fd, bytes, sizeof(bytes), 0, NULL, 0) < 0)
		file_close(&c->fd);
	return c->fd >= 0;
}

/* Returns whether the canary has probed what was requested. The canary may choose only the values
 * that come from its resolv.conf. */
static bool has_followed(const struct round *asked, const struct round *got)
{
	static const enum round_probe_id connections[] = {ROUND_API, ROUND_OUTSIDE_ADDRESS};

	const char *outside = got->of[ROUND_OUTSIDE_NAME].name;

	for (size_t i = 0; i < ARRAY_SIZE(connections); i++) {
		const struct round_probe *p = &got->of[connections[i]];

		if (p->name[0] || service_address_cmp(&p->to, &asked->of[connections[i]].to) != 0)
			return false;
	}
	for (enum round_probe_id id = ROUND_INSIDE_NAME; id <= ROUND_SEARCH_DOMAIN; id++) {
		const struct round_probe *p = &got->of[id];

		if (p->reply != SERVICE_REPLY_UNKNOWN &&
		    (!p->name[0] || p->to.port != SERVICE_DNS_PORT))
			return false;
	}
	return !*outside || strcmp(outside, asked->of[ROUND_OUTSIDE_NAME].name) == 0;
}

bool canary_client_read(struct canary_client *c, struct canary_message *ret)
{
	uint8_t bytes[CANARY_MESSAGE_BYTES];
	const ssize_t n = recvfrom(c->fd, bytes, sizeof(bytes), 0, NULL, NULL);
	struct canary_message m;

	if (n < 0 || !canary_decode(bytes, (size_t)n, &m) || m.key != c->reply_key ||
	    m.number != c->request.number || !has_followed(&c->request.round, &m.round))
		return false;
	for (size_t i = 0; i < ROUND_CANARY_PROBES; i++)
		m.round.of[i].from.ip = c->ip;
	*ret = m;
	return true;
}

void canary_client_close(struct canary_client *c)
{
	file_close(&c->fd);
}
