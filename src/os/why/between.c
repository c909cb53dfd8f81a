/* SPDX-License-Identifier: Apache-2.0 */
/* What lies on the links that the packets have passed, or were about to; and policies of IPsec. */
#include "wire/why/between.h"

#include <linux/netlink.h>
#include <string.h>

#include "os/why/impl.h"
#include "wire/nl/link.h"

#define LIMIT_BETWEEN_LINKS 16

struct look {
	struct place *place;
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
	/* These drop only when they are full. */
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

static int on_link(void *arg, const struct nl_msg *m)
{
	char value[32];

	text_add(&TEXT(value), "xdp %u", between_decode_xdp(m));
	if (between_decode_xdp(m))
		add(arg, value);
	return 0;
}

static void add_link(struct look *l)
{
	struct nlsock *s = &l->place->route;
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;

	l->side = "port";
	if (l->link->isolated)
		add(l, "isolated");
	l->side = "before";
	nl_link_get(&b, l->link->ifindex, NULL, nlsock_seq(s));
	nlsock_request(s, &b, on_link, l, &ack);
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
	const struct probe_way *way = &l->place->watch->ask.way;
	struct between_policy p;

	if (!between_decode_policy(m, &p))
		return 0;
	while (t && !(cidr_contains(&p.from, &t->first.from) && cidr_contains(&p.to, &t->first.to)))
		t = t->next;
	text_add(&TEXT(value), "%s from %s to %s", p.blocks ? "blocks" : "encrypts",
		 cidr_format(&p.from, from), cidr_format(&p.to, to));
	if (t || (cidr_contains(&p.from, &way->from) && cidr_contains(&p.to, &way->to)))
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

void between_read(struct place *p, struct text *facts)
{
	_cleanup_(nlsock_close) struct nlsock xfrm = NLSOCK_CLOSED;
	struct look l = {p, facts};
	struct nl_buf b = NL_REQUEST;

	for (size_t i = 0; p->fd < 0 && i < ARRAY_SIZE(p->watch->ask.links); i++)
		watch_link(p, p->watch->ask.links[i]);
	for (size_t i = 0; i < MIN(p->n_links, (size_t)LIMIT_BETWEEN_LINKS); i++) {
		l.link = p->links[i];
		add_link(&l);
	}
	nft_msg_get_tables(&b, nlsock_seq(&p->nft));
	nlsock_dump(&p->nft, &b, on_table, &l, NULL);
	b.len = 0;
	if (nlsock_open(&xfrm, NETLINK_XFRM, p->watch->rx, NULL) == 0 &&
	    between_get_policies(&b, nlsock_seq(&xfrm)))
		nlsock_dump(&xfrm, &b, on_policy, &l, NULL);
}
