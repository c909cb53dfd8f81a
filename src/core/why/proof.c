/* SPDX-License-Identifier: Apache-2.0 */
/* What probes have shown. */
#include <errno.h>
#include <string.h>

#include "core/why/walk.h"

enum answer {
	ANSWER_UNKNOWN, /* nothing was sent */
	ANSWER_YES,
	ANSWER_SILENCE,
	ANSWER_ERROR,
};

static enum answer read_answer(const struct walk *w, const char *name, struct fact *ret)
{
	if (!walk_fact(w, name, ret))
		return ANSWER_UNKNOWN;
	if (fact_has(ret, "answer"))
		return ANSWER_YES;
	return fact_has(ret, "error") ? ANSWER_ERROR : ANSWER_SILENCE;
}

static bool answers(const struct walk *w, const char *name)
{
	struct fact f;

	return read_answer(w, name, &f) == ANSWER_YES;
}

bool walk_was_probed(const struct walk *w)
{
	struct fact f;

	return walk_fact(w, "probe/to", &f);
}

bool walk_arrived(const struct walk *w)
{
	struct fact from, port;

	/* With a port, pings prove nothing. */
	if (walk_fact(w, "connect/to", &port) ? !walk_connects(w, &port) : !answers(w, "probe/to"))
		return false;
	return walk_fact(w, "probe/from", &from) &&
	       (w->from_place != PLACE_POD || strcmp(from.value, "pod") == 0);
}

static bool add_answer(struct walk *w, const char *what, const char *who, const struct fact *f)
{
	unsigned us = (unsigned)fact_number(f, "answer");

	return walk_add(w, HOP_OK, what, "", "%s answers after %u.%u ms", who, us / 1000,
			us / 100 % 10);
}

/* The other node knows its own tables. */
static const char *ask_there(struct walk *w)
{
	return WALK_TEXT(w, "# on node %s:\nloden why %s %s", w->node, w->to, w->from);
}

static bool is_overlay(const struct walk *w)
{
	return w->overlay[0] && strcmp(w->dev, w->overlay) == 0;
}

bool walk_blame(struct walk *w, const char *what, const char *remedy, const char *seen,
		const char *cause)
{
	if (!w->rule_in_doubt && !w->pings_in_doubt)
		return walk_add(w, HOP_ENDS, what, remedy, "%s: %s", seen, cause);
	walk_add(w, HOP_UNKNOWN, what, w->to_place == PLACE_PEER_POD ? ask_there(w) : "",
		 "%s. A rule above may be the cause", seen);
	return false;
}

/* ---- the other node ---- */

/* What follows `word` in the route to it. */
static const char *under(struct walk *w, const char *word)
{
	char value[FACT_VALUE_SIZE];
	struct fact f;

	walk_fact(w, "route/node", &f);
	return arena_strdup(w->a, fact_after(&f, word, value));
}

/* It sends packets by another link than that which has the address. */
static bool refuses_node(struct walk *w)
{
	return walk_add(w, HOP_ENDS, "rp_filter", walk_loosen(w, "all"),
			"the kernel drops packets from node %s to %s, because this node answers "
			"through another link, %s",
			w->node, under(w, "src"), under(w, "dev"));
}

static bool lacks_gateway(struct walk *w, const char *gateway)
{
	return walk_add(w, HOP_ENDS, "underlay",
			WALK_TEXT(w, "# is this route right?\nip route get %s", w->node),
			"the route to node %s leads to the gateway %s on %s, which does not answer",
			w->node, gateway, under(w, "dev"));
}

/* This node sends to a wrong MAC address: another one answers for the node. */
static bool misses_node(struct walk *w, const char *mac)
{
	const char *dev = under(w, "dev");
	char real[WALK_WORD_SIZE];
	struct fact arp;

	if (!walk_fact(w, "arp/node", &arp) || !strchr(arp.value, ':') ||
	    strcmp(arp.value, mac) == 0 || !dev[0])
		return false;
	walk_nth(&arp, 0, real);
	walk_add(w, HOP_ENDS, "neighbour",
		 WALK_TEXT(w, "ip neigh del %s dev %s", w->node, walk_shell(w, dev)),
		 "packets for node %s go to %s on %s, but %s has its address", w->node, mac, dev,
		 real);
	return true;
}

/* Two machines have the node's address, and packets reach the wrong one. */
static bool meets_two(struct walk *w, const struct fact *arp)
{
	char first[WALK_WORD_SIZE], second[WALK_WORD_SIZE];

	walk_nth(arp, 0, first);
	walk_nth(arp, 1, second);
	return walk_add(w, HOP_ENDS, "address",
			WALK_TEXT(w,
				  "# on node %s, this shows which of both it is:\nip link\n"
				  "# then give the other machine another address",
				  w->node),
			"two machines have the address %s: %s and %s answer for it", w->node, first,
			second);
}

bool walk_underlay(struct walk *w)
{
	const bool overlay = answers(w, "probe/overlay") || answers(w, "probe/to");
	char mac[WALK_WORD_SIZE], next[WALK_WORD_SIZE];
	struct fact f, neighbour;

	if (!walk_arrived(w) && walk_fact(w, "arp/node", &f) && strchr(f.value, ' '))
		return meets_two(w, &f);

	if (!walk_fact(w, "probe/node", &f))
		return true;
	if (fact_has(&f, "answer"))
		return add_answer(w, "underlay", w->node, &f);
	if (overlay || walk_arrived(w) || walk_meets_kubelet(w))
		return walk_add(w, HOP_OK, "underlay", "",
				"%s does not answer pings, but gets packets", w->node);
	if (walk_fact(w, "tls/node", &f) && fact_has(&f, "stuck"))
		return walk_tls(w);
	if (walk_fact(w, "route/node-back", &f) && fact_number(&f, "error") == EXDEV)
		return refuses_node(w);
	walk_fact(w, is_overlay(w) ? "neighbour/node" : "neighbour/to", &neighbour);
	walk_nth(&neighbour, 0, next);
	walk_nth(&neighbour, 1, mac);
	if (strcmp(mac, "silent") == 0 && is_overlay(w) && strcmp(next, w->node) != 0)
		return lacks_gateway(w, next);
	if (strcmp(mac, "silent") == 0)
		return walk_add(w, HOP_ENDS, "underlay", "",
				"%s is not there: nobody answers for its address in this network",
				w->node);
	if (strcmp(next, w->node) == 0 && misses_node(w, mac))
		return false;
	return walk_blame(w, "underlay",
			  WALK_TEXT(w, "# is the node up? If it is, run there:\nloden why %s %s",
				    w->to, w->from),
			  WALK_TEXT(w, "node %s answers neither pings nor the overlay", w->node),
			  "it is off, or something between the nodes drops all packets");
}

/* ---- its end of the overlay ---- */

static bool blame_port(struct walk *w)
{
	struct fact f;
	enum answer port = read_answer(w, "probe/port", &f);
	const char *first = walk_no_handshake(w);
	const char *seen =
		first[0] ? WALK_TEXT(w, "no handshake with node %s, although it is up", w->node)
			 : WALK_TEXT(w, "node %s is up, but does not answer through %s", w->node,
				     w->dev);
	const char *sort = w->port	 ? WALK_TEXT(w, "UDP port %u", w->port)
			   : w->protocol ? WALK_TEXT(w, "IP protocol %u", w->protocol)
					 : "the overlay";

	if (port == ANSWER_ERROR && fact_number(&f, "error") == EPERM)
		return walk_add(w, HOP_ENDS, "overlay", "nft list ruleset | grep -n drop",
				"%sthe firewall of this node drops what it sends to UDP port %u",
				first, w->port);
	if (port == ANSWER_ERROR && fact_number(&f, "error") == ECONNREFUSED)
		return walk_add(
			w, HOP_ENDS, "overlay", ask_there(w),
			"%snode %s refuses packets to UDP port %u: it has no overlay, or its "
			"firewall rejects them",
			first, w->node, w->port);
	return walk_blame(w, "overlay",
			  WALK_TEXT(w,
				    "%s\n# if it finds no more than this, a firewall between the "
				    "nodes drops %s, such as a security group",
				    ask_there(w), sort),
			  seen,
			  WALK_TEXT(w, "%s is filtered between the nodes, or %s", sort,
				    first[0] ? "that node has another key or PSK"
					     : "something is wrong on that node"));
}

bool walk_overlay(struct walk *w)
{
	struct fact f;
	enum answer answer = read_answer(w, "probe/overlay", &f);

	if (!is_overlay(w) || answer == ANSWER_UNKNOWN)
		return true;
	if (answer == ANSWER_YES)
		return add_answer(w, "overlay", WALK_TEXT(w, "the other end of %s", w->dev), &f);
	return answers(w, "probe/to") || walk_arrived(w) || blame_port(w);
}

bool walk_size(struct walk *w)
{
	const unsigned mtu = walk_mtu_of(w, w->dev);
	struct fact f;

	if (!answers(w, "probe/overlay") || read_answer(w, "probe/full", &f) == ANSWER_UNKNOWN)
		return true;
	if (fact_has(&f, "answer"))
		return walk_add(w, HOP_OK, "size", "", "packets of %u bytes arrive, too", mtu);
	return walk_blame(w, "size",
			  WALK_TEXT(w,
				    "# find the largest packet that arrives:\n"
				    "ping -c 1 -M do -s 1372 %s\n"
				    "# then make that link's MTU larger, or set MTU in the "
				    "configuration's Backend",
				    w->node),
			  WALK_TEXT(w, "small packets arrive, those of %u bytes do not", mtu),
			  "a link between the nodes has a smaller MTU");
}

/* ---- the address itself ---- */

/* The pod's own kernel tables refuse the packet. Routers may say the same about other networks. */
static bool pod_has_no_route(const struct walk *w, const struct fact *to)
{
	struct fact from;

	return walk_fact(w, "probe/from", &from) && strcmp(from.value, "pod") == 0 &&
	       w->to_place != PLACE_ELSEWHERE && fact_number(to, "error") == ENETUNREACH;
}

#define SET_IP_MASQ                                                     \
	"# set FLANNELD_IP_MASQ=true in /etc/loden/loden.conf, then:\n" \
	"systemctl restart loden\n"                                     \
	"# or where it runs as a pod: add --ip-masq to its args"

/* With encryption, the address of a pod and that of a node can talk only through masquerade. */
static bool needs_masquerade(const struct walk *w)
{
	return walk_is_foreign_source(w) ||
	       (w->encrypted && w->from_place == PLACE_POD && w->to_place == PLACE_PEER);
}

static bool blame_masquerade(struct walk *w)
{
	const bool on = walk_is(w, "masquerade", "true");
	const char *remedy =
		on ? "# does --no-masq name the nodes, or does a policy drop the packets?\nloden "
		     "status"
		   : SET_IP_MASQ;
	const char *seen = WALK_TEXT(w, "%s answers this node, but not its %s %s", w->to,
				     w->from_place == PLACE_POD ? "pod" : "address", w->from);

	if (!answers(w, "probe/near"))
		return walk_add(
			w, HOP_UNKNOWN, "arrives", "",
			"%s does not answer pings, so it is not known whether %s gets answers",
			w->to, w->from);
	return walk_blame(
		w, "masquerade", remedy, seen,
		"with encryption, addresses of pods and of other nodes reach each other only "
		"through masquerade");
}

bool walk_arrival(struct walk *w)
{
	struct fact f, port;
	const enum answer ping = read_answer(w, "probe/to", &f);

	if (walk_fact(w, "connect/to", &port) &&
	    (ping == ANSWER_YES || fact_has(&port, "answer") || fact_has(&port, "refused")))
		return walk_connection(w, &port);
	if (ping == ANSWER_YES && walk_arrived(w))
		return add_answer(w, "arrives", w->to, &f);
	if (ping == ANSWER_YES && walk_is(w, "pod/unseen", "yes"))
		return walk_add(w, HOP_UNKNOWN, "arrives", "",
				"%s answers this node. The agent's pod cannot look into other "
				"pods, so it is not known whether %s gets answers",
				w->to, w->from);
	if (ping == ANSWER_YES)
		return walk_add(w, HOP_UNKNOWN, "arrives", "",
				"%s answers this node. No pod with the address %s was found here, "
				"so it is not known whether that one gets answers",
				w->to, w->from);
	if (ping == ANSWER_UNKNOWN)
		return walk_add(w, HOP_UNKNOWN, "arrives", "", "nothing could be sent to %s",
				w->to);
	if (pod_has_no_route(w, &f))
		return walk_add(w, HOP_ENDS, "pod",
				WALK_TEXT(w,
					  "# delete the pod, so that a new one starts. Its name:\n"
					  "kubectl get pods -A -o wide | grep -wF %s",
					  w->from),
				"the pod %s has no route to %s: somebody deleted the routes in the "
				"pod",
				w->from, w->to);
	if (needs_masquerade(w) && (answers(w, "probe/near") || !walk_is(w, "masquerade", "true")))
		return blame_masquerade(w);
	if ((w->rule_in_doubt || w->pings_in_doubt) && !walk_meets_kubelet(w))
		return walk_blame(w, "arrives", "", WALK_TEXT(w, "%s does not answer pings", w->to),
				  "");
	if (w->to_place == PLACE_ELSEWHERE && answers(w, "probe/near") &&
	    walk_is(w, "masquerade", "true"))
		return walk_add(
			w, HOP_ENDS, "masquerade",
			"# does --no-masq name it, or does a rule keep packets of pods from NAT?\n"
			"loden status\n"
			"nft list ruleset | grep -in notrack",
			"%s answers this node, but not the pod, although masquerading is on",
			w->to);
	if (w->to_place == PLACE_ELSEWHERE && answers(w, "probe/near"))
		return walk_add(w, HOP_ENDS, "masquerade", SET_IP_MASQ,
				"%s answers this node, but not the pod: packets leave with the "
				"address of the pod, which nobody outside knows",
				w->to);
	if (w->to_place == PLACE_PEER_POD && read_answer(w, "probe/own", &f) == ANSWER_SILENCE)
		return walk_add(w, HOP_UNKNOWN, "pod",
				"# rules of this node, also of its bridge:\n"
				"nft list ruleset | grep -n drop\n"
				"kubectl get networkpolicies -A",
				"%s does not even answer its own node: the pod itself, a policy or "
				"a rule of the bridge drops packets",
				w->from);
	if (w->to_place == PLACE_PEER_POD && w->unrouted && !answers(w, "probe/overlay"))
		return walk_add(
			w, HOP_UNKNOWN, "arrives", ask_there(w),
			"nothing in %s answers through %s. With this backend, others than Loden "
			"make the routes there and back",
			w->subnet, w->dev);
	if (w->to_place == PLACE_PEER_POD)
		return walk_add(w, HOP_UNKNOWN, "arrives", ask_there(w),
				"%s does not answer pings. Its node gets them, so ask there: the "
				"pod is gone, or a policy or the pod itself drops them",
				w->to);
	if (w->to_place == PLACE_ELSEWHERE)
		return walk_add(w, HOP_UNKNOWN, "arrives",
				WALK_TEXT(w,
					  "# if it is a Service, ask about the pods behind it:\n"
					  "kubectl get services -A -o wide | grep -wF %s",
					  w->to),
				"%s does not answer pings. It is no pod and no node, and Services "
				"never answer",
				w->to);
	if (w->to_place == PLACE_PEER && walk_meets_kubelet(w))
		return walk_add(w, HOP_OK, "arrives", "", "%s answers, though not to pings", w->to);
	return walk_add(w, HOP_UNKNOWN, "arrives", "",
			"%s does not answer pings: it is off, or it drops them", w->to);
}
