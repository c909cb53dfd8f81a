/* SPDX-License-Identifier: Apache-2.0 */
/* The packets have left this node. The other probes show how far packets get: to the other node, to
 * its end of the overlay, in full size. */
#include <errno.h>
#include <string.h>

#include "diag/core/why/between.h"

static bool add_answer(struct walk *w, const char *what, const char *who, const struct fact *f)
{
	return walk_add(w, HOP_OK, what, "", "%s answers after %s", who, walk_time(w, f));
}

static bool is_overlay(const struct walk *w)
{
	return w->overlay[0] && strcmp(w->dev, w->overlay) == 0;
}

/* ---- the way to the other node ---- */

/* What follows `word` in the route to it. */
static const char *under(struct walk *w, const char *word)
{
	return walk_get(w, "route/node", word);
}

/* It sends packets by another link than that which has the address. */
static bool refuses_node(struct walk *w)
{
	return walk_end(w, "rp_filter", walk_loosen(w, "all"),
			"the kernel drops packets from node %s to %s, because this node answers "
			"through another link, %s",
			w->node, under(w, "src"), under(w, "dev"));
}

/* This node sends to a wrong MAC address: another one answers for the node. */
static bool misses_node(struct walk *w, const char *mac)
{
	const char *dev = under(w, "dev");

	struct fact arp;

	if (!walk_fact(w, "arp/node", &arp) || !strchr(arp.value, ':') ||
	    text_begins(arp.value, mac) || !strchr(mac, ':') || !dev[0])
		return false;

	walk_end(w, "neighbour",
		 WALK_TEXT(w, "ip neigh del %s dev %s", w->node, walk_shell(w, dev)),
		 "packets for node %s go to %s on %s, but %s has its address", w->node, mac, dev,
		 walk_nth(w, &arp, 0));
	return true;
}

/* The other node's own address on its way to this one, if it publishes another; else NULL. */
static const char *real_address(struct walk *w)
{
	const char *src =
		w->far ? walk_get(w->far, w->far->overlay[0] ? "route/node" : "route/own", "src")
		       : "";

	return src[0] && strcmp(src, w->node) != 0 ? src : NULL;
}

bool walk_next_hop(struct walk *w)
{
	const char *mac, *next;
	struct fact f;

	if (!w->node[0] || !(walk_has_left(w) || w->last.wrapped) || w->last.node != w ||
	    w->last.back || walk_answers(w, "probe/node") || walk_answers(w, "probe/overlay"))
		return true;
	if (walk_fact(w, "route/node-back", &f) && fact_number(&f, "error") == EXDEV)
		return refuses_node(w);
	walk_fact(w, is_overlay(w) ? "neighbour/node" : "neighbour/to", &f);
	next = walk_nth(w, &f, 0), mac = walk_nth(w, &f, 1);
	if (strcmp(mac, "silent") == 0 && strcmp(next, w->node) != 0)
		return walk_end(
			w, "underlay",
			WALK_TEXT(w, "# is this route right?\nip route get %s", w->node),
			"the route to node %s leads to the gateway %s on %s, which does not "
			"answer",
			w->node, next, under(w, "dev"));
	if (!walk_detour(w))
		return false;
	if (strcmp(mac, "silent") != 0)
		return strcmp(next, w->node) != 0 || !misses_node(w, mac);
	if (real_address(w))
		return walk_end(
			w, "underlay",
			"# correct its annotation public-ip-overwrite, or --public-ip, and "
			"restart that agent:\n"
			"kubectl get nodes -o yaml | grep -wF public-ip",
			"node %s publishes the address %s, for which nobody answers on %s. Its "
			"own address is %s",
			w->node, w->node, under(w, "dev"), real_address(w));
	if (w->far)
		return walk_blame(
			w, "underlay",
			"# compare the VLANs and the netmasks of both nodes:\nip -brief address",
			WALK_TEXT(w,
				  "node %s runs, but no answer to ARP for its address %s comes in "
				  "through %s",
				  w->node, w->node, under(w, "dev")),
			"whether the two are in different segments, or a switch or that node "
			"drops ARP");
	return walk_blame(w, "underlay", "",
			  WALK_TEXT(w, "nobody answers for the address of node %s on %s", w->node,
				    under(w, "dev")),
			  "whether it is off, or in another network");
}

/* ---- between the nodes ---- */

/* The packets were last seen as they left one of the two nodes. */
static bool is_between(const struct walk *w)
{
	return w->node[0] && walk_has_loss(w) && walk_has_left(w) && !w->reset &&
	       (w->to_place == PLACE_PEER_POD || (w->far && w->to_place == PLACE_PEER));
}

static const char *sort_of(struct walk *w)
{
	return w->to_place == PLACE_PEER ? walk_asked_for(w)
	       : !is_overlay(w)		 ? "packets with the addresses of pods"
	       : w->port		 ? WALK_TEXT(w, "UDP port %u", w->port)
	       : w->protocol		 ? WALK_TEXT(w, "IP protocol %u", w->protocol)
					 : "the overlay";
}

static const char *open_path(struct walk *w)
{
	if (w->to_place == PLACE_PEER)
		return "# let these packets pass between the nodes, as in their security group";
	if (!is_overlay(w))
		return "# in a cloud, let the security group admit the pods' network, and turn the "
		       "source/destination check of both nodes off.\n"
		       "# Else use the backend vxlan without DirectRouting";
	return WALK_TEXT(w, "# let %s pass between the nodes, as in their security group",
			 sort_of(w));
}

static const char *publish_other(struct walk *w)
{
	const char *node = walk_get(w, "named/to", "on"),
		   *external = walk_get(w, "named/to", "external");
	const char *internal = walk_get(w, "named/to", "internal");

	/* The InternalIP does not help if the node sends from it already, as behind NAT. */
	if (!external[0] && !(real_address(w) && strcmp(real_address(w), internal) == 0))
		external = internal;
	return WALK_TEXT(
		w,
		"# if it is behind NAT, or has another link to this node, publish that address:\n"
		"kubectl annotate node %s flannel.alpha.coreos.com/public-ip-overwrite=%s\n"
		"# else:\n%s",
		node[0] ? walk_shell(w, node) : "NAME", external[0] ? external : "ADDRESS",
		open_path(w));
}

/* Both ends were watched, so the place is proven. */
static bool blame_network(struct walk *w)
{
	const struct sighting *s = &w->last;
	const char *xdp = between_before_links(w, s->back ? w : w->far), *how = "";
	const char *remedy = open_path(w);

	if (w->n_lost < w->n_sent)
		remedy = "# look for errors of the network cards and the switch:\nip -s link";
	else if (w->large_bytes)
		how = ". Small ones pass", remedy = walk_find_mtu(w, w->node);
	else if (w->later ||
		 (walk_answers(w, is_overlay(w) ? "probe/overlay" : "probe/to") && walk_port(w)))
		how = w->later ? "" : ". Pings pass",
		remedy = is_overlay(w) || w->later
				 ? "# look for a device that filters what is inside"
				 : "# open that port between the nodes, as in their security group";
	else if (!walk_answers(w, "probe/node") && !walk_meets_kubelet(w) && !s->back && !xdp[0])
		how = WALK_TEXT(w, ". Its published address %s answers nothing at all%s%s", w->node,
				real_address(w) ? ", and it sends from " : "",
				real_address(w) ? real_address(w) : ""),
		remedy = publish_other(w);
	else if (walk_answers(w, "probe/node"))
		how = WALK_TEXT(w, ". Pings between the nodes pass, so %s drops %s",
				xdp[0] ? "something" : "the network", sort_of(w));
	else if (!xdp[0] && s->wrapped)
		how = WALK_TEXT(w, ". %s the network drops %s",
				walk_meets_kubelet(w) ? "TCP between the nodes passes, so" : "So",
				sort_of(w));
	return walk_end(w, "network", xdp[0] ? "ip link" : remedy,
			"%s get lost between the nodes, on the way %s: they leave %s through %s, "
			"and do not reach %s%s%s%s",
			walk_packets(w, s->back, s->wrapped), s->back ? "back" : "there",
			s->back ? WALK_TEXT(w, "node %s", w->node) : "this node", s->link,
			s->back ? "this node" : WALK_TEXT(w, "node %s", w->node), how,
			xdp[0] ? ". Before it sees them: " : "", xdp);
}

static bool has_outer(const struct walk *node, const char *name)
{
	struct fact f;

	return walk_fact(node, name, &f) && text_number(f.value);
}

/* Nobody sees into encrypted packets. But if none at all gets across, the place is proven. */
static bool crosses(struct walk *w)
{
	const bool there = has_outer(w, "outer/out") && walk_is(w->far, "outer/in", "0");

	/* The other node has watched for longer, so its answers must have been seen. */
	if (!there &&
	    !(w->last.back && has_outer(w->far, "outer/out") && walk_is(w, "outer/in", "0")))
		return true;
	return walk_end(
		w, "network", walk_answers(w, "probe/node") ? open_path(w) : publish_other(w),
		"the overlay's packets get lost between the nodes, on the way %s: some leave %s, "
		"and none reaches %s%s",
		there ? "there" : "back", there ? "this node" : WALK_TEXT(w, "node %s", w->node),
		there ? WALK_TEXT(w, "node %s", w->node) : "this node",
		walk_answers(w, "probe/node")
			? WALK_TEXT(w, ". Pings between the nodes pass, so the network drops %s",
				    sort_of(w))
			: "");
}

bool walk_underlay(struct walk *w)
{
	struct fact f;

	if (walk_has_loss(w) && walk_has_left(w) && !walk_next_hop(w))
		return false;
	if (walk_answers(w, "probe/node") && walk_fact(w, "probe/node", &f))
		add_answer(w, "underlay", w->node, &f);
	if (is_between(w) && w->far && !crosses(w))
		return false;
	if (is_between(w) && w->far && (!is_overlay(w) || walk_sees_wrapped(w)))
		return blame_network(w);
	if (!is_between(w) || !walk_has(w, "probe/node", "silent") ||
	    walk_answers(w, "probe/overlay") || walk_answers(w, "probe/to") || walk_arrived(w) ||
	    walk_meets_kubelet(w) || w->far)
		return true;
	if (walk_has(w, "tls/node", "stuck"))
		return walk_tls(w);
	return walk_blame(w, "underlay", walk_ask_there(w),
			  WALK_TEXT(w, "node %s answers neither pings nor the overlay", w->node),
			  "whether it is off, or something between the nodes or on it drops all "
			  "packets");
}

/* ---- its end of the overlay ---- */

static bool blame_overlay(struct walk *w)
{
	const bool greeted = !walk_no_handshake(w)[0];
	const char *seen = WALK_TEXT(w, "node %s is up, but does not answer %s", w->node,
				     is_overlay(w) ? WALK_TEXT(w, "through %s", w->dev)
						   : "at the gateway of its pods");
	struct fact f;

	if (walk_fact(w, "probe/port", &f) && fact_has(&f, "by") && is_overlay(w))
		return walk_blame(w, "overlay", walk_ask_there(w),
				  WALK_TEXT(w, "%s refuses packets to %s of node %s (%s)",
					    walk_after(w, &f, "by"), sort_of(w), w->node,
					    walk_error(w, &f)),
				  "whether its firewall rejects them, or it has no overlay");
	if (!walk_answers(w, "probe/node") && !walk_meets_kubelet(w))
		seen = WALK_TEXT(w, "node %s does not answer through %s", w->node, w->dev);
	if (walk_fact(w, FACT_NAME("agent/one-way/%s", w->to), &f))
		seen = WALK_TEXT(
			w, "%s. Its own probes got here %s s ago, so the way there is at fault",
			seen, f.value);
	if (w->far && !w->last.back && has_outer(w->far, "outer/in"))
		return walk_blame(
			w, "overlay",
			"# compare PSK in the configuration of both agents, and the keys:\nwg show",
			WALK_TEXT(
				w,
				"the overlay's packets reach node %s, and it unwraps none of ours",
				w->node),
			"whether its firewall drops them, it has another key or PSK, or its "
			"part of the handshake gets lost");
	return walk_blame(w, "overlay",
			  WALK_TEXT(w, "%s\n# if the packets do not get there:\n%s",
				    walk_ask_there(w), open_path(w)),
			  seen,
			  WALK_TEXT(w, "whether something between the nodes drops %s, or %s",
				    sort_of(w),
				    greeted ? "that node does"
					    : "that node does, or has another key or PSK"));
}

bool walk_overlay(struct walk *w)
{
	struct fact f;

	if (!walk_fact(w, "probe/overlay", &f))
		return true;
	if (fact_has(&f, "answer"))
		return add_answer(w, "overlay",
				  is_overlay(w) ? WALK_TEXT(w, "the other end of %s", w->dev)
						: "the gateway of its pods",
				  &f);
	return !is_between(w) || w->unrouted || walk_answers(w, "probe/to") ||
	       walk_answers(w, "probe/like") || walk_answers(w, "probe/near") || walk_arrived(w) ||
	       blame_overlay(w);
}

bool walk_size(struct walk *w)
{
	const unsigned mtu = walk_mtu_there(w);
	struct fact f;

	if (!walk_answers(w, "probe/overlay") || !facts_find(w->facts, "probe/full", &f))
		return true;
	if (walk_large_dropped(w, mtu))
		return false;
	if (fact_has(&f, "answer"))
		return walk_add(w, HOP_OK, "size", "", "packets of %u bytes arrive, too", mtu);
	if (text_begins(f.value, "? "))
		return walk_add(w, HOP_UNKNOWN, "size", "",
				"Not known: whether packets of %u bytes arrive (%s)", mtu,
				f.value + 2);
	return walk_blame(w, "size", walk_find_mtu(w, w->node),
			  WALK_TEXT(w, "small packets arrive, those of %u bytes do not", mtu),
			  "which link between the nodes has a smaller MTU");
}

bool walk_mtu(struct walk *w)
{
	const char *link = under(w, "dev");
	const unsigned inner = walk_mtu_there(w);
	unsigned outer = (unsigned)text_number(under(w, "mtu"));

	if (!outer)
		outer = walk_mtu_of(w, link);
	/* Packets for a relay pass the overlay twice, and are meant to be cut. */
	if (!outer || !inner || strcmp(link, w->dev) == 0 || !w->overhead_bytes ||
	    inner + w->overhead_bytes <= outer)
		return true;
	walk_add(
		w, HOP_UNKNOWN, "MTU",
		w->agent_away
			? walk_ask_agent(w)
			: WALK_TEXT(w, "# set MTU in the configuration's Backend to %u", outer),
		"packets of %u bytes become %u in the overlay, and %s carries %u: at best they are "
		"cut, which is slow",
		inner, inner + w->overhead_bytes, link, outer);
	return true;
}
