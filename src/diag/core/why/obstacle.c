/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/core/why/obstacle.h"

#include <string.h>

#define ITEM(...) ((struct obstacle_item){__VA_ARGS__})

static struct obstacle_item describe_port(struct walk *w, const struct path_obstacle *o)
{
	const char *show = FMT(w, "bridge -d link show dev %s", phrase_shell(w, o->link));

	if (o->stp_state[0])
		return ITEM(FMT(w, "port %s is in STP state %s", o->link, o->stp_state),
			    FMT(w,
				"# the pod bridge needs no STP:\n"
				"ip link set dev %s type bridge stp_state 0\n"
				"bridge link set dev %s state 3",
				phrase_shell(w, w->q.bridge), phrase_shell(w, o->link)),
			    true);
	if (o->mtu)
		return w->r.large_bytes > o->mtu
			       ? ITEM(FMT(w, "port %s with MTU %u", o->link, o->mtu), show)
			       : ITEM(0);
	if (o->isolated)
		return w->q.to_place == PLACE_POD
			       ? ITEM(FMT(w, "isolated port %s", o->link), "bridge -d link")
			       : ITEM(0);
	return ITEM(FMT(w, o->locked ? "locked port %s" : "port %s with flooding off", o->link),
		    show);
}

/* Describes a setting that makes the kernel ignore ARP requests for one of its addresses
 * (net/ipv4/arp.c, arp_process()). */
static struct obstacle_item describe_arp_setting(struct walk *w, const struct path_obstacle *o,
						 const char *local)
{
	const char *name = o->arp_ignore ? "arp_ignore" : "arp_filter",
		   *scope = o->all ? "all" : o->link;
	const bool needs_same_link = o->arp_ignore == 1 || o->arp_ignore == 2;

	if (o->noarp)
		return ITEM(FMT(w, "ARP is disabled on %s", o->link),
			    FMT(w, "ip link set dev %s arp on", phrase_shell(w, o->link)), true);
	if (o->arp_ignore == 1 && SAME(local, o->link))
		return ITEM(0);
	return ITEM(FMT(w, "net.ipv4.conf.%s.%s is %u", scope, name, MAX(o->arp_ignore, 1u)),
		    FMT(w, "sysctl -w net/ipv4/conf/%s/%s=0", phrase_shell(w, scope), name),
		    .proven = o->arp_ignore == 8 || (needs_same_link && !SAME(local, o->link)),
		    .changes = true);
}

static struct obstacle_item describe(struct walk *w, struct obstacle_site site,
				     const struct path_obstacle *o)
{
	const char *link = phrase_shell(w, o->link);
	const char *program = o->program[0] ? o->program : FMT(w, "%u", MAX(o->tcx, o->cgroup));

	if (o->attach == ATTACH_IPSEC)
		return ITEM(FMT(w, "IPsec policy \"%s\" that %s", o->link, o->text),
			    "ip xfrm policy");
	if (o->attach == ATTACH_ARP_TABLE)
		return ITEM(
			FMT(w, "table arp %s %s", o->link, phrase_where(w, site.node, site.netns)),
			"nft list ruleset arp");
	if (o->attach == ATTACH_PORT)
		return describe_port(w, o);
	if (o->attach == ATTACH_ARP_SETTING)
		return describe_arp_setting(w, o, site.local);
	if (o->attach == ATTACH_BRIDGE)
		return ITEM(FMT(w, "the VLAN filter of %s", o->link), "bridge vlan");
	if (o->xdp)
		return ITEM(FMT(w, "XDP program %u on %s", o->xdp, o->link),
			    FMT(w, "ip link show dev %s", phrase_shell(w, o->link)));
	if (o->tcx)
		return ITEM(FMT(w, "tcx program %s on %s", program, o->link),
			    FMT(w, "bpftool net show dev %s", link));
	if (o->cgroup)
		return ITEM(FMT(w, "cgroup program %s", program), "bpftool cgroup tree");
	if (o->qdisc[0])
		return ITEM(
			FMT(w, "qdisc %s on %s (%u drops so far)", o->qdisc, o->link, o->dropped),
			FMT(w, "tc -s qdisc show dev %s", link));
	return ITEM(
		FMT(w, "tc filter %s on %s", phrase_join(w, o->filter, " ", o->program), o->link),
		FMT(w, "tc -s filter show dev %s %s", link,
		    o->attach == ATTACH_INGRESS ? "ingress" : "egress"));
}

/* Adds an item, unless the list already has it. The first proven cause replaces all unproven
 * items. */
static void append(struct obstacle_item item, struct obstacle_list *list)
{
	if (item.proven && !list->proven)
		*list = (struct obstacle_list){.proven = true};
	if (!item.text || list->n == ARRAY_SIZE(list->v))
		return;
	for (size_t i = 0; i < list->n; i++)
		if (SAME(list->v[i].text, item.text))
			return;
	list->v[list->n++] = item;
}

static bool is_harmless(const struct walk *node, const struct path_obstacle *o)
{
	for (size_t i = 0; o->tcx && i < ARRAY_SIZE(node->e.fast_programs); i++)
		if (node->e.fast_programs[i] == o->tcx)
			return true;
	return o->unmet && o->netns == NETNS_CLIENT;
}

void obstacle_add(struct walk *w, struct obstacle_site site, enum attach_point attach,
		  const char *link, struct obstacle_list *list)
{
	FOR_EACH(o, site.node->e.obstacles) {
		struct obstacle_item item;

		if (o->netns != site.netns || o->attach != attach || is_harmless(site.node, o))
			continue;
		if (link && !SAME(link, o->link))
			continue;
		item = describe(w, site, o);
		item.changes |= item.proven;
		item.proven &= link != NULL;
		append(item, list);
		list->at_socket |= attach == ATTACH_CGROUP;
	}
}

void obstacle_add_bridge(struct walk *w, struct walk *node, const char *port,
			 struct obstacle_list *list)
{
	obstacle_add(w, ON_NODE(node), ATTACH_PORT, port, list);
	obstacle_add(w, ON_NODE(node), ATTACH_BRIDGE, node->q.bridge, list);
}

const char *obstacle_port_of(const struct walk *node, const struct ip *ip)
{
	const char *port = "";

	if (ip_eq(ip, &node->q.from))
		port = node->e.client.veth;
	else if (ip_eq(ip, &node->q.to))
		port = node->e.server.veth;
	return port[0] ? port : NULL;
}

const char *obstacle_xdp(struct walk *w, struct walk *node)
{
	struct obstacle_list list = {0};

	obstacle_add(w, ON_NODE(node), ATTACH_XDP, NULL, &list);
	return obstacle_text(w, &list);
}

const char *obstacle_untested_program(struct walk *w)
{
	FOR_EACH(o, w->e.obstacles)
		if (o->netns == NETNS_CLIENT && o->unmet)
			return describe(w, ON_NODE(w), o).text;
	return NULL;
}

/* ---- by the point of the last sighting ---- */

static void add_before_routing(struct walk *w, struct obstacle_site site,
			       struct obstacle_list *list)
{
	const struct sighting *s = &w->r.last;

	if (SAME(s->master, s->node->q.bridge))
		obstacle_add_bridge(w, s->node, s->link, list);
	if (s->netns == NETNS_NODE && w->q.to_place == PLACE_POD)
		obstacle_add_bridge(w, s->node, obstacle_port_of(s->node, &s->to), list);
	/* br_netfilter calls prerouting before the bridge interface receives the packet. */
	if (SAME(s->in, s->node->q.bridge))
		obstacle_add(w, site, ATTACH_INGRESS, s->in, list);
	if (s->point != AT_INGRESS)
		return;
	obstacle_add(w, site, ATTACH_INGRESS, s->link, list);
	if (!s->node->e.traced[s->netns].known || !w->r.hooked)
		obstacle_add(w, site, ATTACH_EGRESS, NULL, list);
}

static void add_after_postrouting(struct walk *w, struct obstacle_site site,
				  struct obstacle_list *list)
{
	const struct sighting *s = &w->r.last;
	const bool from_socket = s->netns != NETNS_NODE || w->q.from_place == PLACE_NODE;

	obstacle_add(w, site, ATTACH_EGRESS, SAME(s->out, s->node->q.bridge) ? NULL : s->out, list);
	/* A pod queues its packets while its ARP request is unanswered. */
	if (s->netns == NETNS_CLIENT)
		obstacle_add(w, ON_NODE(s->node), ATTACH_INGRESS, w->e.client.veth, list);
	if (!list->n)
		obstacle_add(w, ON_NODE(s->node), ATTACH_ARP_TABLE, NULL, list);
	if (from_socket && !s->encapsulated && !s->in[0])
		obstacle_add(w, site, ATTACH_CGROUP, "out", list);
}

void obstacle_find(struct walk *w, struct obstacle_list *list)
{
	const struct sighting *s = &w->r.last;
	const struct obstacle_site site = {s->node, s->netns, ""};

	obstacle_add_counters(w, list);
	if (s->point & AT_ROUTING)
		add_before_routing(w, site, list);
	if (s->point == AT_POSTROUTING_END)
		add_after_postrouting(w, site, list);
	if (s->point == AT_EGRESS) {
		if (s->netns == NETNS_NODE && SAME(s->link, s->node->q.bridge))
			obstacle_add_bridge(w, s->node, obstacle_port_of(s->node, &s->to), list);
		obstacle_add(w, site, ATTACH_EGRESS, NULL, list);
		if (s->netns != NETNS_NODE)
			obstacle_add(w, ON_NODE(s->node), ATTACH_XDP, NULL, list);
	}
	if (!(s->point & (AT_HOOK | AT_INGRESS)) || !s->node->e.traced[s->netns].known)
		obstacle_add(w, site, ATTACH_IPSEC, NULL, list);
	if (s->point == AT_INPUT_END && !s->encapsulated)
		obstacle_add(w, site, ATTACH_CGROUP, "in", list);
	if (list->proven)
		return;
	/* Without a trace it is unknown which queue got the packets, so list each candidate. */
	FOR_EACH(c, s->node->e.counters)
		if (c->netns == s->netns && SAME(c->counter, "queued") && c->n >= w->r.n_lost)
			append(ITEM(FMT(w, "netfilter queue %s (%u new packets)", c->instance,
					c->n),
				    "cat /proc/net/netfilter/nfnetlink_queue"),
			       list);
}

const char *obstacle_text(struct walk *w, const struct obstacle_list *list)
{
	/* The texts of the unproven items [0] and the proven items [1]. */
	const char *text[2] = {"", ""};

	for (const struct obstacle_item *o = list->v; o < list->v + list->n; o++)
		text[o->proven] = phrase_join(w, text[o->proven], "; ", o->text);
	return phrase_join(w, text[true], ". Also there: ", text[false]);
}

const char *obstacle_fix(struct walk *w, const struct obstacle_list *list)
{
	const char *fix = list->v[0].changes ? "" : "# inspect it:";

	for (const struct obstacle_item *o = list->v; o < list->v + list->n; o++)
		if (!text_begins(fix, o->fix) && !text_has_line(fix, o->fix, strlen(o->fix)))
			fix = phrase_join(w, fix, "\n", o->fix);
	return fix;
}

enum hop_flow obstacle_report(struct walk *w, enum fault cause, struct obstacle_site site,
			      const char *seen, const struct obstacle_list *list)
{
	w->r.subject = list->v[0].summary ? list->v[0].summary : list->v[0].text;
	hop_loss(w, cause, hop_at(w, site.node, site.netns, obstacle_fix(w, list)), "%s. %s: %s",
		 seen, list->proven ? "Cause" : "Candidates", obstacle_text(w, list));
	hop_last(w)->open = !list->proven;
	hop_last(w)->doctor.fault = list->v[0].suspect;
	return STOP;
}
