/* SPDX-License-Identifier: Apache-2.0 */
/* The packet got lost in a place that was watched, and no rule has said so: what lies between the
 * point where it was last seen and the next one? */
#include <errno.h>
#include <string.h>

#include "core/why/walk.h"

static bool is_at(const struct sighting *s, const char *points)
{
	return s->point && text_has_line(points, s->point, strlen(s->point));
}

static bool is_on(const struct sighting *s, const char *place)
{
	return s->node && strcmp(s->place, place) == 0;
}

/* ---- has it left what was watched? ---- */

bool walk_is_handed_over(const struct walk *w)
{
	const struct sighting *s = &w->last;

	return is_on(s, "node") && is_at(s, "out") && !s->wrapped &&
	       fact_says(&s->fact, "on", s->node->bridge);
}

bool walk_has_left(const struct walk *w)
{
	const struct sighting *s = &w->last;

	if (!is_on(s, "node") || !is_at(s, "out") || walk_is_handed_over(w) ||
	    (s->node == w) == s->back || strcmp(s->link, s->node->bridge) == 0 ||
	    strcmp(s->link, "lo") == 0)
		return false;
	return s->wrapped || strcmp(s->link, w->overlay) != 0 || !walk_sees_wrapped(w);
}

bool walk_is_delivered(const struct walk *w)
{
	const struct sighting *s = &w->last;

	return is_at(s, "input-end") && !s->wrapped && !s->back;
}

/* ---- what lies there ---- */

#define ROUTING "prerouting-end\nin"
#define HOOKS	"prerouting\ninput\nforward\noutput\npostrouting"

/* Where the kernel counts each loss: net/ipv4, net/netfilter and net/xfrm. */
static const struct counter {
	const char *name, *points, *text, *remedy;
} counters[] = {
	{"IPReversePathFilter", ROUTING, "rp_filter refuses their source"},
	{"drop", HOOKS, "the table of conntrack is full",
	 "# raise this limit:\nsysctl net.netfilter.nf_conntrack_max"},
	{"insert_failed", "input-end\npostrouting-end", "conntrack cannot add their connection"},
	{"table_fulls", "postrouting-end", "the table of neighbours is full",
	 "# raise these limits:\nsysctl -ar 'neigh.default.gc_thresh'"},
	{"InHdrErrors", ROUTING, "the kernel refuses their header, as when they have no hops left"},
	{"InCsumErrors", "input-end\nin", "their checksum is wrong"},
	{"InNoRoutes", ROUTING, "there is no route for them", "ip rule; ip route show table all"},
	{"OutNoRoutes", "input-end", "there is no route for the answers", "ip route"},
	{"ListenOverflows", "input-end", "the program does not accept connections fast enough",
	 "# in the pod or on the node, Recv-Q has those that wait:\nss -ltn"},
	{"RcvbufErrors", "input-end", "the program does not read them fast enough"},
	{"Xfrm", ROUTING "\nforward-end\ninput-end\npostrouting-end\n", "IPsec refuses them",
	 "ip xfrm policy; ip xfrm state"},
};

struct things {
	char said[600], remedy[600];
	bool proven;
};

static void add_counters(struct walk *w, struct things *ret)
{
	const struct sighting *s = &w->last;
	const char *list = WALK_TEXT(w, "counted/%s/", s->place);
	char in[WALK_WORD_SIZE];
	struct fact f;

	for (const char *at = s->node->facts; !ret->proven && facts_next(&at, list, &f);) {
		const struct counter *c = counters;

		while (c < counters + ARRAY_SIZE(counters) &&
		       !(text_begins(f.name + strlen(list), c->name) &&
			 (!s->point || is_at(s, c->points))))
			c++;
		if (c == counters + ARRAY_SIZE(counters) || text_number(f.value) < w->n_lost)
			continue;
		ret->proven = true;
		text_add(&TEXT(ret->said), "%s (%s rose by %s)", c->text, f.name + strlen(list),
			 f.value);
		walk_word(&s->fact, "in", in);
		text_add(&TEXT(ret->remedy), "%s",
			 c == counters ? walk_loosen(s->node, in[0] ? in : "all")
			 : c->remedy   ? c->remedy
				       : "");
	}
}

static void add_thing(struct walk *w, const char *side, const char *link, const struct fact *f,
		      struct things *ret)
{
	struct text said = TEXT_MORE(ret->said), remedy = TEXT_MORE(ret->remedy);
	char kind[WALK_WORD_SIZE], program[WALK_WORD_SIZE];
	const char *show;

	walk_nth(f, 1, kind);
	walk_word(f, "program", program);
	text_add(&said, "%s",
		 !said.len					    ? ""
		 : ret->proven && !strstr(ret->said, ". There is ") ? ". There is "
								    : "; ");
	if (strcmp(side, "ipsec") == 0) {
		text_add(&said, "the IPsec policy \"%s\" that %s", link, f->value);
		show = "ip xfrm policy";
	} else if (strcmp(side, "arp") == 0) {
		text_add(&said, "the table arp %s of this node", link);
		show = "nft list ruleset arp";
	} else if (strcmp(side, "port") == 0) {
		text_add(&said, "the isolated port %s", link);
		show = "bridge -d link";
	} else if (fact_has(f, "xdp")) {
		text_add(&said, "the XDP program %s on %s", kind, link);
		show = WALK_TEXT(w, "ip link show dev %s", walk_shell(w, link));
	} else if (fact_has(f, "queue")) {
		text_add(&said, "the tc queue %s on %s (%u dropped so far)", kind, link,
			 (unsigned)fact_number(f, "dropped"));
		show = WALK_TEXT(w, "tc -s qdisc show dev %s", walk_shell(w, link));
	} else {
		text_add(&said, "the tc filter %s%s%s on %s", kind, program[0] ? " " : "", program,
			 link);
		show = WALK_TEXT(w, "tc -s filter show dev %s %s", walk_shell(w, link),
				 strcmp(side, "in") == 0 ? "ingress" : "egress");
	}
	if (!strstr(ret->remedy, show))
		text_add(&remedy, "%s%s", remedy.len ? "\n" : "# to see it:\n", show);
}

/* `link` NULL = any. */
static void add_things(struct walk *w, const struct sighting *s, const char *side, const char *link,
		       struct things *ret)
{
	const char *list = WALK_TEXT(w, "between/%s/%s/", s->place, side);
	char name[WALK_WORD_SIZE];
	struct fact f;

	for (const char *at = s->node->facts; facts_next(&at, list, &f);) {
		text_add(&TEXT(name), "%.*s", (int)strcspn(f.name + strlen(list), "/"),
			 f.name + strlen(list));
		if (!link || strcmp(link, name) == 0)
			add_thing(w, side, name, &f, ret);
	}
}

const char *walk_before_links(struct walk *w, struct walk *node)
{
	struct things found = {0};

	add_things(w, &(struct sighting){node, "node"}, "before", NULL, &found);
	return arena_strdup(w->a, found.said);
}

static void find_things(struct walk *w, struct things *ret)
{
	const struct sighting *s = &w->last;
	const bool blind = !walk_is(s->node, WALK_TEXT(w, "traced/%s", s->place), "yes");
	const struct sighting node = {s->node, "node"};
	char in[WALK_WORD_SIZE], out[WALK_WORD_SIZE];
	struct fact port;

	add_counters(w, ret);
	walk_word(&s->fact, "in", in);
	walk_word(&s->fact, "out", out);
	if (is_at(s, "in"))
		add_things(w, s, "in", s->link, ret);
	/* A bridge calls the hook before its own link gets the packet. */
	if (is_at(s, "prerouting-end") && strcmp(in, s->node->bridge) == 0)
		add_things(w, s, "in", in, ret);
	if (is_at(s, "postrouting-end") && strcmp(out, s->node->bridge) != 0)
		add_things(w, s, "out", out, ret);
	else if (is_at(s, "postrouting-end\nout") || (is_at(s, "in") && (blind || !s->hooked)))
		add_things(w, s, "out", NULL, ret);
	if (is_at(s, "out") && !is_on(s, "node"))
		add_things(w, &node, "before", NULL, ret);
	/* A pod keeps its packets while its ARP gets no answer. */
	if (is_at(s, "postrouting-end") && is_on(s, "pod") && walk_fact(w, "port/from", &port))
		add_things(w, &node, "in", port.value, ret);
	if (is_at(s, "postrouting-end") && !ret->said[0])
		add_things(w, &node, "arp", NULL, ret);
	if (is_at(s, ROUTING) && w->to_place == PLACE_POD)
		add_things(w, s, "port", NULL, ret);
	if (!is_at(s, HOOKS "\nin") || blind)
		add_things(w, s, "ipsec", NULL, ret);
}

/* ---- the verdict ---- */

static const char *gap_of(struct walk *w)
{
	const struct sighting *s = &w->last;
	char out[WALK_WORD_SIZE];

	walk_word(&s->fact, "out", out);
	if (!s->point)
		return "before its firewall";
	if (is_at(s, "in"))
		return WALK_TEXT(w, "right after they have come in through %s", s->link);
	if (is_at(s, "out"))
		return WALK_TEXT(w, "in or behind the link %s", s->link);
	if (is_at(s, HOOKS))
		return WALK_TEXT(w, "in the hook %s, outside of nf_tables", s->point);
	if (is_at(s, "prerouting-end"))
		return "after the hook prerouting, where their route is chosen";
	if (is_at(s, "postrouting-end"))
		return WALK_TEXT(w, "after the firewall, before they leave through %s", out);
	if (is_at(s, "input-end") && s->wrapped)
		return WALK_TEXT(w, "after the firewall, before %s unwraps them", w->overlay);
	return WALK_TEXT(w, "after the hook %.*s", (int)strcspn(s->point, "-"), s->point);
}

/* What no fact can show there. */
static const char *unseen_at(const struct sighting *s)
{
	if (is_at(s, HOOKS))
		return "whether IPVS, conntrack or a BPF program takes them";
	if (is_at(s, "in\nout\nprerouting-end") &&
	    (fact_has(&s->fact, "on") || fact_says(&s->fact, "in", s->node->bridge) ||
	     strcmp(s->link, s->node->bridge) == 0))
		return "whether a port of the bridge is down, isolated or in another VLAN, or a "
		       "BPF program takes them";
	if (is_at(s, "postrouting-end"))
		return "whether the next hop answers ARP, or a BPF program takes them";
	if (is_at(s, "input-end") && s->wrapped)
		return "whether both nodes agree on the overlay's settings and MAC addresses";
	return "what takes them there";
}

/* NAT has changed the packet, but not its answer. */
static bool misses_nat(struct walk *w)
{
	char from[WALK_WORD_SIZE];
	const char *six = strchr(w->to, ':') ? "6" : "";
	struct fact f;
	const bool bridged =
		!walk_fact(w, "seen/back/node/prerouting", &f) &&
		walk_is(w, "traced/node", "yes") &&
		!walk_is(w, WALK_TEXT(w, "/proc/sys/net/bridge/bridge-nf-call-ip%stables", six),
			 "1");

	walk_word(&w->last.fact, "from", from);
	if (!w->last.back || w->last.wrapped || w->last.node != w || strcmp(from, w->to) == 0 ||
	    !(is_on(&w->last, "pod") || walk_is_handed_over(w) || is_at(&w->last, "input-end")))
		return false;
	walk_end(w, "NAT",
		 bridged ? WALK_TEXT(w,
				     "modprobe br_netfilter\n"
				     "sysctl -w net.bridge.bridge-nf-call-ip%stables=1",
				     six)
			 : "",
		 "the answers come from %s, and not from %s%s", from, w->to,
		 bridged ? ": the bridge does not show them to the firewall, which would undo the "
			   "NAT (bridge-nf-call-iptables)"
			 : "");
	return true;
}

/* The sender's node has taken the answers for its own. */
static bool keeps_answers(struct walk *w)
{
	const struct sighting *s = &w->last;
	const char *remedy = "", *rule = walk_untracked(w, &remedy);

	if (!s->back || s->wrapped || s->node != w || !is_at(s, "input-end") ||
	    fact_says(&s->fact, "to", w->from) || !walk_takes_way(w))
		return false;
	walk_end(w, "NAT", remedy,
		 "the answers of %s stay on this node: their NAT is not undone%s%s%s", w->to,
		 rule ? ", because " : "", rule ? rule : "",
		 rule ? " keeps them from being tracked" : "");
	return true;
}

/* The kernel has named another link than that which they took. */
static bool go_astray(struct walk *w)
{
	const struct sighting *s = &w->last;
	struct fact f;

	if (s->back || s->node != w || w->diverted.node || !is_on(s, "node") || !is_at(s, "out") ||
	    !w->dev[0] || w->to_place == PLACE_POD ||
	    walk_fact(w, WALK_TEXT(w, "seen/there/node/out/%s", w->dev), &f))
		return false;
	if (walk_is_handed_over(w))
		walk_end(w, "pod", walk_there(w, w, "pod", "ip neigh; ip route"),
			 "the pod %s sends its packets to another MAC address than that of %s, so "
			 "they stay on the bridge",
			 w->from, w->bridge);
	else if (w->to_place == PLACE_PEER_POD)
		walk_end(w, "rule", "ip rule",
			 "%s leave through %s, although the route of other packets leads to %s%s",
			 walk_packets(w, false, false), s->link, w->dev, walk_picky_rule(w));
	return walk_is_handed_over(w) || w->to_place == PLACE_PEER_POD;
}

static bool lacks_route(struct walk *w, const struct fact *asked)
{
	if (fact_number(asked, "error") != ENETUNREACH || !walk_is(w, "probe/from", "pod"))
		return false;
	walk_end(w, "pod",
		 WALK_TEXT(w,
			   "# delete the pod, so that a new one starts. Its name:\n"
			   "kubectl get pods -A -o wide | grep -wF %s",
			   w->from),
		 "the pod %s has no route to %s", w->from, w->to);
	return true;
}

bool walk_lost(struct walk *w)
{
	struct sighting *s = &w->last;
	struct things found = {0};
	const char *seen;
	struct fact asked, f;

	if (!walk_asked(w, &asked) || !walk_has_loss(w))
		return true;
	if ((!s->node && lacks_route(w, &asked)) || misses_nat(w) || keeps_answers(w) ||
	    go_astray(w))
		return false;
	if (!s->node)
		*s = (struct sighting){w, walk_is(w, "probe/from", "pod") ? "pod" : "node"};
	if (!s->back && !w->reset && is_at(s, "postrouting-end\nout") && !w->diverted.node &&
	    walk_is(s->node, "arp/pod", "silent"))
		return walk_blame(w, "neighbour", walk_find_pod(w, w->to),
				  WALK_TEXT(w, "nobody answers for %s on %s %s", w->to,
					    s->node->bridge, walk_where(w, s->node, "node")),
				  "whether a pod has this address");
	if (walk_has_left(w) ||
	    (walk_is_handed_over(w) && !s->back && !walk_fact(s->node, "traced/target", &f)))
		return true;
	find_things(w, &found);
	if (walk_is_delivered(w) && !found.proven)
		return true;
	if (s->node == w && is_on(s, "node") && !found.proven && !walk_next_hop(w))
		return false;
	seen = WALK_TEXT(w, "%s get lost %s, %s", walk_packets(w, s->back, s->wrapped),
			 walk_where(w, s->node, s->place), gap_of(w));
	if (fact_has(&s->fact, "for-others") && !fact_has(&s->fact, "on"))
		return walk_end(w, "link", "", "%s: they are for another MAC address", seen);
	if (s->back && !found.said[0] && s->node == w &&
	    ((is_at(s, "input-end") && !s->wrapped) ||
	     (walk_is_handed_over(w) && walk_is(w, "probe/from", "link")))) {
		walk_add(w, HOP_UNKNOWN, "arrives", "", "%s answers, but only after a second",
			 w->to);
		return false;
	}
	/* Without all sightings, or from a link of our own, the place may be wrong. */
	if (!walk_is(s->node, WALK_TEXT(w, "traced/%s", s->place), "yes") ||
	    (!s->hooked && !s->back && s->node == w && walk_is(w, "probe/from", "link")))
		w->unsure = true;
	if (found.said[0])
		return walk_end(w, "lost", walk_there(w, s->node, s->place, found.remedy), "%s%s%s",
				seen, found.proven ? ": " : ". What lies there: ", found.said);
	return walk_blame(w, "lost", "", seen, unseen_at(s));
}
