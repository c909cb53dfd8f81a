/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/reach.h"

#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "core/reach/cut_off.h"
#include "core/reach/reach.h"
#include "os/net/knock.h"

struct reach_agent {
	struct loop *loop;
	struct brain *brain;
	reach_agent_fn *fn;
	void *arg;
	struct ping ping;
	struct knock knock;
	struct reach reach;
	struct reach_needs needs;
	struct loop_watch *timer;
	uint64_t sent_us;
	uint32_t uplink; /* its index */
	char overlay[LINK_NAME_SIZE];
};

static void on_packet(void *arg, const struct ping_echo *e)
{
	const struct reach_ask ask = {e->from, REACH_ECHO, e->size_bytes};
	struct reach_agent *p = arg;

	if (e->request)
		reach_heard(&p->reach, &e->from, loop_now_ms(p->loop));
	else
		reach_answered(&p->reach, &ask, e->number,
			       e->at_us > p->sent_us ? (uint32_t)(e->at_us - p->sent_us) : 0);
}

static void on_refusal(void *arg, const struct knock_packet *k)
{
	const struct reach_ask ask = {k->to, k->software ? REACH_UDP_SOFTWARE : REACH_UDP,
				      k->size_bytes};
	struct reach_agent *p = arg;

	reach_answered(&p->reach, &ask, k->number, 0);
}

static void choose(struct reach_agent *p)
{
	const struct uplink *uplink = brain_uplink(p->brain);
	struct transport transport;
	uint32_t mtu_bytes[IPV__COUNT];
	struct brain_keep know;

	if (!brain_keep_version(p->brain) || !uplink)
		return;
	brain_keep(p->brain, &know);
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		mtu_bytes[v6] = backend_mtu(know.conf, uplink, v6);
	transport = backend_transport(know.conf);
	memcpy(p->overlay, transport.link[netconf_leads6(know.conf)], sizeof(p->overlay));
	if (memcmp(mtu_bytes, p->reach.mtu_bytes, sizeof(mtu_bytes)) != 0 ||
	    uplink->ifindex != p->uplink)
		reach_forget(&p->reach, mtu_bytes);
	p->uplink = uplink->ifindex;
	reach_choose(&p->reach, know.conf, know.own, know.peers, know.n);
}

static void send_all(struct reach_agent *p)
{
	const uint16_t round = reach_begin(&p->reach);
	struct reach_ask asks[REACH_ASKS];

	p->sent_us = ping_now_us();
	for (size_t i = 0; i < p->reach.n; i++) {
		const size_t n = reach_asks(&p->reach, i, asks);

		for (size_t j = 0; j < n; j++) {
			const struct reach_ask *a = &asks[j];

			if (a->packet == REACH_ECHO)
				ping_send(&p->ping, &a->to, round, a->size_bytes);
			else
				knock_send(&p->knock,
					   &(struct knock_packet){a->to, round, a->size_bytes,
								  a->packet == REACH_UDP_SOFTWARE});
		}
	}
}

static void log_change(const struct reach_peer *was, const struct reach_peer *peer, uint64_t now_ms)
{
	char node[IP_STRLEN], subnet[CIDR_STRLEN];

	ip_format(&peer->node, node);
	cidr_format(&peer->subnet, subnet);
	if (peer->mtu_bytes && peer->mtu_bytes != was->mtu_bytes)
		log_warn("node.narrow", "node=%s subnet=%s mtu=%u", node, subnet, peer->mtu_bytes);
	else if (was->mtu_bytes && !peer->mtu_bytes)
		log_info("node.wide", "node=%s subnet=%s", node, subnet);
	if (peer->n_sums_lost == REACH_SUMS_LOST && was->n_sums_lost != REACH_SUMS_LOST)
		log_warn("node.checksums",
			 "node=%s subnet=%s why=\"packets are lost unless this "
			 "node makes their checksums itself\"",
			 node, subnet);
	if (peer->since_ms != now_ms)
		return;
	if (peer->state == REACH_ANSWERS)
		log_info("node.answers", "node=%s subnet=%s", node, subnet);
	else
		log_warn("node.silent", "node=%s subnet=%s small=%s", node, subnet,
			 peer->state == REACH_SMALL ? "answered" : "lost");
}

static void tell(struct reach_agent *p)
{
	const struct reach_needs before = p->needs;

	reach_find_needs(&p->reach, &p->needs);
	p->fn(p->arg, reach_needs_eq(&before, &p->needs) ? NULL : &p->needs);
}

static void on_time(void *arg)
{
	struct reach_agent *p = arg;
	const uint64_t now_ms = loop_now_ms(p->loop);
	struct reach_peer was[REACH_PEERS];

	ping_read(&p->ping, on_packet, p);
	knock_read(&p->knock, on_refusal, p);
	memcpy(was, p->reach.peers, sizeof(was));
	reach_end(&p->reach, now_ms);
	for (size_t i = 0; i < p->reach.n; i++)
		log_change(&was[i], &p->reach.peers[i], now_ms);
	choose(p);
	send_all(p);
	loop_timer_at(p->timer, now_ms + reach_wait_ms(&p->reach));
	tell(p);
}

struct reach_agent *reach_agent_new(struct loop *loop, struct ping *ping, struct brain *brain,
				    reach_agent_fn *fn, void *arg)
{
	struct reach_agent *p;

	if (ping->fd[IPV4] < 0 && ping->fd[IPV6] < 0)
		return NULL;
	p = MUST(calloc(1, sizeof(*p)));
	p->loop = loop;
	p->brain = brain;
	p->fn = fn;
	p->arg = arg;
	p->ping = *ping;
	*ping = PING_CLOSED;
	knock_open(&p->knock);
	p->timer = loop_timer(loop, on_time, p);
	loop_timer_at(p->timer, loop_now_ms(loop) + REACH_SOON_MS);
	return p;
}

void reach_agent_free(struct reach_agent *p)
{
	if (!p)
		return;
	loop_watch_free(p->timer);
	ping_close(&p->ping);
	knock_close(&p->knock);
	free(p);
}

void reach_agent_notes(const struct reach_agent *p, struct text *t)
{
	char subnet[CIDR_STRLEN];

	for (size_t i = 0; p && i < p->needs.n; i++)
		text_add(t,
			 "a link on the way to %s loses packets larger than %u bytes, so the route "
			 "there has that MTU. For full speed find the link: its MTU is too small\n",
			 cidr_format(&p->needs.narrow[i].subnet, subnet),
			 p->needs.narrow[i].mtu_bytes);
	if (p && p->needs.sums == LINK_SUMS_SOFTWARE && p->overlay[0])
		text_add(t,
			 "packets get lost if the network card makes their checksums, so %s makes "
			 "them: ethtool -K %s tx off\n",
			 p->overlay, TEXT_SHELL(p->overlay));
}

size_t reach_agent_problem(const struct reach_agent *p, struct text *t)
{
	const uint64_t now_ms = p ? loop_now_ms(p->loop) : 0;
	const struct uplink *uplink = p ? brain_uplink(p->brain) : NULL;
	const struct reach_peer *first = NULL;
	char node[IP_STRLEN];
	size_t n = 0;

	for (size_t i = 0; p && i < p->reach.n; i++) {
		if (p->reach.peers[i].state < REACH_SMALL &&
		    reach_cause(&p->reach.peers[i], now_ms) != REACH_CARD)
			continue;
		first = first ? first : &p->reach.peers[i];
		n++;
	}
	if (!n)
		return 0;
	text_add(t,
		 "packets get lost on the way to %zu of %zu nodes that this one watches: %s%s: ", n,
		 p->reach.n, n > 1 ? "loden nodes names them; " : "",
		 ip_format(&first->node, node));
	reach_explain(first, now_ms, t);
	/* It belongs to the node, so Loden leaves it alone. */
	if (reach_cause(first, now_ms) == REACH_CARD && uplink)
		text_add(t, ". Let the kernel make them: ethtool -K %s tx off",
			 TEXT_SHELL(uplink->name));
	return n;
}

size_t reach_agent_witnesses(const struct reach_agent *p, uint64_t ret[REACH_PEERS])
{
	return p ? cut_off_witnesses(p->reach.peers, p->reach.n, ret) : 0;
}

size_t reach_agent_peers(const struct reach_agent *p, struct reach_peer ret[REACH_PEERS])
{
	if (!p)
		return 0;
	memcpy(ret, p->reach.peers, p->reach.n * sizeof(*ret));
	return p->reach.n;
}
