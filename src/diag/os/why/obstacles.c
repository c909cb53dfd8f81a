/* SPDX-License-Identifier: Apache-2.0 */
/* Lists what can block packets on the interfaces that the probes have passed or were about to pass.
 * Also lists IPsec policies. */
#include "wire/nl/between.h"

#include <linux/netlink.h>
#include <net/if_arp.h>
#include <string.h>

#include "diag/os/why/impl.h"
#include "model/firewall/own_traffic.h"
#include "model/port.h"
#include "os/file.h"
#include "wire/nl/link.h"

#define LIMIT_BETWEEN_LINKS 16

struct look {
	struct watch_place *place;
	struct text *facts;
	const struct nl_link *link;
	const char *side;
};

static void add(const struct look *l, const char *value)
{
	watch_add(l->facts,
		  FACT_NAME("between/%s/%s/%s", l->place->name, l->side, FACT_PART(l->link->name)),
		  value);
}

static int on_tc(void *arg, const struct nl_msg *m)
{
	/* Ignore these qdiscs, because they drop packets only when their queue is full. */
	static const char usual[] = "noqueue\nmq\nclsact\ningress\npfifo_fast\nfq_codel\nfq";
	const struct look *l = arg;
	char value[FACT_VALUE_SIZE];
	struct between_tc tc;

	if (!between_decode_tc(m, &tc) || tc.ifindex != l->link->ifindex ||
	    text_has_line(usual, tc.kind, strlen(tc.kind)))
		return 0;
	if (tc.is_filter)
		text_add(&TEXT(value), "filter %s priority %u%s%s", FACT_WORD(tc.kind), tc.priority,
			 tc.program[0] ? " program " : "", FACT_WORD(tc.program));
	else
		text_add(&TEXT(value), "queue %s dropped %u", FACT_WORD(tc.kind), tc.n_drops);
	add(l, value);
	return 0;
}

/* Adds facts for the IPv4 sysctl `name` of the interface and of "all", unless the value is 0. The
 * kernel uses the greater of the two values. */
static void add_setting(const struct look *l, const char *name)
{
	const char *const links[] = {l->link->name, "all"};
	char value[32];

	for (size_t i = 0; i < ARRAY_SIZE(links); i++) {
		if (file_read(FACT_NAME("/proc/sys/net/ipv4/conf/%s/%s", links[i], name), value,
			      sizeof(value), NULL) >= 0 &&
		    text_number(value))
			add(l, FACT_NAME("%s %u%s", name, (unsigned)text_number(value),
					 i ? " all" : ""));
	}
}

/* Adds the settings of a bridge port that can block packets, even if no probe has passed the
 * port. */
static int on_port(void *arg, const struct nl_msg *m)
{
	const struct look *bridge = arg;
	struct between_link b;
	struct nl_link port;
	const struct look l = {bridge->place, bridge->facts, &port, "port"};

	if (!between_decode_link(m, &b) || nl_link_decode(m, &port) != 0 ||
	    port.master != bridge->link->ifindex || own_traffic_is_link(port.name))
		return 0;
	if (b.held)
		add(&l, FACT_NAME("held %s", b.held));
	if (b.locked)
		add(&l, "locked");
	if (b.unflooded)
		add(&l, "unflooded");
	if (port.isolated)
		add(&l, "isolated");
	if (port.mtu_bytes < bridge->link->mtu_bytes)
		add(&l, FACT_NAME("mtu %u", port.mtu_bytes));
	return 0;
}

static int on_link(void *arg, const struct nl_msg *m)
{
	struct look *l = arg;
	struct between_link b;

	if (!between_decode_link(m, &b))
		return 0;
	l->side = "before";
	if (b.xdp)
		add(l, FACT_NAME("xdp %u", b.xdp));
	l->side = "hairpin";
	if (l->link->master_kind == NL_LINK_BRIDGE && !l->link->hairpin)
		add(l, "off");
	l->side = "bridge";
	if (b.vlans)
		add(l, "vlans");
	l->side = "answers";
	if (b.no_arp && l->link->type == ARPHRD_ETHER)
		add(l, "noarp");
	if (ip_is_v4(&l->place->watch->ask.path.to) && !l->link->master) {
		add_setting(l, "arp_ignore");
		add_setting(l, "arp_filter");
	}
	return 0;
}

static void add_link(struct look *l)
{
	struct nlsock *s = &l->place->route;
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;

	nl_link_get(&b, l->link->ifindex, NULL, nlsock_seq(s));
	nlsock_request(s, &b, on_link, l, &ack);
	b.len = 0;
	if (l->link->kind == NL_LINK_BRIDGE && nl_link_dump(&b, nlsock_seq(s)))
		nlsock_dump(s, &b, on_port, l, NULL);
	programs_of_link(l->place, l->link, l->facts);
	for (int out = 0; out < 2; out++) {
		l->side = out ? "out" : "in";
		b.len = 0;
		between_get_filters(&b, nlsock_seq(s), l->link->ifindex, out);
		nlsock_dump(s, &b, on_tc, l, NULL);
	}
	b.len = 0;
	between_get_queues(&b, nlsock_seq(s));
	nlsock_dump(s, &b, on_tc, l, NULL);
}

static int on_policy(void *arg, const struct nl_msg *m)
{
	char value[FACT_VALUE_SIZE], from[CIDR_STRLEN], to[CIDR_STRLEN];
	const struct look *l = arg;
	const struct tally *t = l->place->tallies;
	const struct probe_path *path = &l->place->watch->ask.path;
	struct between_policy p;

	if (!between_decode_policy(m, &p))
		return 0;
	while (t && !(cidr_contains(&p.from, &t->first.from) && cidr_contains(&p.to, &t->first.to)))
		t = t->next;
	text_add(&TEXT(value), "%s from %s to %s", p.blocks ? "blocks" : "encrypts",
		 cidr_format(&p.from, from), cidr_format(&p.to, to));
	if (t || (cidr_contains(&p.from, &path->from) && cidr_contains(&p.to, &path->to)))
		watch_add(l->facts, FACT_NAME("between/%s/ipsec/%s", l->place->name, p.direction),
			  value);
	return 0;
}

static int on_table(void *arg, const struct nl_msg *m)
{
	const struct look *l = arg;
	char name[64];

	if (between_decode_arp_table(m, name, sizeof(name)))
		watch_add(l->facts, FACT_NAME("between/%s/arp/%s", l->place->name, FACT_PART(name)),
			  "table");
	return 0;
}

void obstacles_read(struct watch_place *p, struct text *facts)
{
	_cleanup_(nlsock_close) struct nlsock xfrm = NLSOCK_CLOSED;
	struct look l = {p, facts};
	struct nl_buf b = NL_REQUEST;

	for (size_t i = 0; p->fd < 0 && i < ARRAY_SIZE(p->watch->ask.links); i++)
		watch_link(p, p->watch->ask.links[i]);
	for (size_t i = 0; i < MIN(p->n_links, (size_t)LIMIT_BETWEEN_LINKS); i++) {
		l.link = p->links[i];
		if (!own_traffic_is_link(l.link->name))
			add_link(&l);
	}
	nft_msg_get_tables(&b, nlsock_seq(&p->nft));
	nlsock_dump(&p->nft, &b, on_table, &l, NULL);
	b.len = 0;
	if (nlsock_open(&xfrm, NETLINK_XFRM, p->watch->rx, NULL) == 0 &&
	    between_get_policies(&b, nlsock_seq(&xfrm)))
		nlsock_dump(&xfrm, &b, on_policy, &l, NULL);
}
