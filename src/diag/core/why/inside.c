/* SPDX-License-Identifier: Apache-2.0 */
/* What decides at an end of the way: the routes of a pod, and the sockets that take packets. */
#include <errno.h>
#include <string.h>

#include "diag/core/why/walk.h"

#define NODE_PORT_MIN 30000 /* by default */

bool walk_pod_routes(struct walk *w)
{
	const struct sighting *s = &w->last;
	/* The parent of a macvlan link shows them, too. */
	const bool sender =
		!s->node ||
		(s->node == w && !s->back &&
		 (walk_is_on(s, "pod") ||
		  (walk_is_at(s, "out") && !strstr(w->facts, "\nseen/there/node/in/"))));
	const bool outside =
		sender && w->to_place == PLACE_ELSEWHERE && !walk_is(w, "way/service", "yes");
	const char *end = sender ? "from" : "to", *pod = sender ? w->from : w->to;
	const char *packets = walk_packets(w, !sender, false);
	struct walk *node = sender ? w : s->node;
	const char *own = walk_get(node, sender || node != w ? "pod/from" : "pod/to", "link"), *dev,
		   *table;
	struct fact route, link;

	if (!walk_has_loss(w) || w->n_lost < w->n_sent || w->reset || w->later ||
	    w->diverted.node || !(sender || walk_is_on(s, "target")) ||
	    !walk_fact(node, sender ? "route/pod/out" : "route/target/out", &route))
		return true;
	/* The kernel has found no port for the socket that asks for the source: inet_autobind(). */
	if (!s->node && walk_asked(w, &link) && fact_number(&link, "error") == EAGAIN)
		return walk_end(w, "pod", walk_in_pod(w, end, "sysctl -a | grep ip_local"),
				"the pod %s has no free source port", pod);
	if (fact_has(&route, "none"))
		return walk_end(
			w, "pod",
			WALK_TEXT(w,
				  "# unless a program in the pod has made it so, delete the pod. "
				  "Its routes:\n%s",
				  walk_in_pod(w, end, WALK_ROUTES)),
			"the pod %s has no route to %s%s", pod,
			sender	       ? w->to
			: w->source[0] ? w->source
				       : w->from,
			walk_refusing_type(&route) ? WALK_TEXT(w, " but one of the type \"%s\"",
							       walk_refusing_type(&route))
						   : "");
	dev = walk_after(w, &route, "dev"), table = walk_after(w, &route, "table");
	if (!own[0] || strcmp(dev, own) == 0)
		return true;
	walk_end(w, "pod",
		 WALK_TEXT(w,
			   "# where that route is made, as by a VPN or a second network, leave the "
			   "cluster's\n"
			   "# networks on %s. The pod's routes:\n%s",
			   own, walk_in_pod(w, end, WALK_ROUTES)),
		 "in the pod %s, the route %s%s takes %s to %s, and not to %s, which leads to its "
		 "node%s",
		 pod, walk_nth(w, &route, 1),
		 strcmp(table, "254") != 0 ? WALK_TEXT(w, " of table %s", table) : "", packets, dev,
		 own, outside ? ". No answer comes" : "");
	return outside && walk_leave_open(w, "what happens beyond that link");
}

static void add_once(struct text *list, const char *word)
{
	if (!strstr(FACT_NAME(" %s,", list->buf), FACT_NAME(" %s,", word)))
		text_add(list, "%s%s", list->len ? ", " : "", word);
}

/* Why no socket has taken the packets where they were delivered; NULL = not known. */
static const char *listeners(struct walk *w, bool *ret_has_port)
{
	const struct sighting *s = &w->last;
	const char *list = WALK_TEXT(w, "listens/%s/", s->place),
		   *protocol = walk_is_udp(w) ? "UDP" : "TCP";
	const unsigned port = (unsigned)fact_number(&s->fact, "port");
	char addresses[150] = "", ports[150] = "";
	const char *to = walk_after(w, &s->fact, "to");
	struct text at_addresses = TEXT(addresses), on_ports = TEXT(ports);
	struct fact all, f;

	*ret_has_port = false;

	if (!walk_fact(s->node, list, &all))
		return NULL;
	for (const char *at = s->node->facts; facts_next(&at, list, &f);) {
		const char *name = f.name + strlen(list);
		const char *number = WALK_TEXT(w, "%.*s", (int)strcspn(name, "/"), name);

		if (text_number(number) == port)
			add_once(&at_addresses, f.value);
		else if (number[0])
			add_once(&on_ports, number);
		if (text_number(number) == port &&
		    (strcmp(f.value, to) == 0 ||
		     strcmp(f.value, strchr(to, ':') ? "::" : "0.0.0.0") == 0))
			return NULL;
	}
	*ret_has_port = addresses[0];
	if (addresses[0])
		return WALK_TEXT(w, "the program listens on %s port %u only at %s%s, and not at %s",
				 protocol, port, addresses,
				 !strchr(addresses, ':') == !strchr(to, ':') ? ""
				 : strchr(to, ':')			     ? " (IPv4)"
									     : " (IPv6)",
				 to);
	return WALK_TEXT(w, "no program listens there on %s port %u. %s %s ports: %s", protocol,
			 port, strcmp(all.value, "all") == 0 ? "Its open" : "Some of its open",
			 protocol, ports[0] ? ports : "none");
}

/* The runtime takes the first file. */
static bool misses_host_port(struct walk *w, const char *seen, const struct fact *frontend)
{
	const struct walk *node = w->last.node;
	const char *at = node->facts;
	const char *address = walk_after(w, frontend, "at");
	struct fact f, first = {.name = ""};

	seen = WALK_TEXT(w, "%s: %s has this hostPort", seen, walk_nth(w, frontend, 0));

	if (address[0] && strcmp(address, "0.0.0.0") != 0 && strcmp(address, w->to) != 0)
		return walk_end(w, "port", "# take hostIP out of the pod's port",
				"%s only on its hostIP %s", seen, address);
	while (facts_next(&at, "cni/conf/", &f)) {
		if (text_begins(f.value, "plugins ") &&
		    (!first.name[0] || strcmp(f.name, first.name) < 0))
			first = f;
	}
	seen = WALK_TEXT(w, "%s, and no rule sends the packets there", seen);
	if (!first.name[0])
		return walk_blame(
			w, "port", "", seen,
			"whether the CNI file lacks the plugin portmap, or its rules are gone");
	if (!fact_has(&first, "portmap"))
		return walk_end(
			w, "port",
			"# add portmap, with the capability portMappings, to that list. Then "
			"delete the pod",
			"%s: the CNI file %s lacks the plugin portmap", seen,
			first.name + strlen("cni/conf/"));
	return walk_end(w, "port", "# delete the pod, so that a new one gets new rules",
			"%s, although the CNI file has portmap: its rules are missing", seen);
}

/* They were for the node itself, and no rule has sent them elsewhere. */
static bool closed_on_node(struct walk *w, const char *seen, const char *cause)
{
	struct fact f;

	if (walk_is_dns_cache(w))
		return walk_end(w, "port", "# start its pod on this node again:\n" WALK_DNS_CACHE,
				"%s: NodeLocal DNSCache has left that address on this node, but %s",
				seen, cause);
	if (w->to_place == PLACE_NODE && walk_answers(w, "probe/published") &&
	    !walk_has(w, "probe/published", "reset"))
		return walk_end(
			w, "port",
			text_begins(w->to, "127.") || strcmp(w->to, "::1") == 0
				? "# ask the node's address. kube-proxy serves NodePorts on "
				  "127.0.0.1 only in the mode iptables\n"
				  "# with localhostNodePorts, and never on ::1"
				: "# add this address to kube-proxy's nodePortAddresses. In the "
				  "mode nftables it serves only the primary one",
			"%s: the rule of %s serves this port on the node's published address, "
			"and not on %s",
			seen, walk_frontend(w) ? walk_frontend(w) : "a NodePort or a hostPort",
			w->to);
	if (walk_frontend(w))
		return walk_end(
			w, "port",
			"# does kube-proxy run there, what does its log say, and has "
			"nodePortAddresses this address?\n" WALK_PROXY,
			"%s: it is %s, but kube-proxy has no rule %s that takes these packets",
			seen, walk_frontend(w), walk_where(w, w->last.node, "node"));
	if (walk_fact(w, "named/door", &f) && fact_has(&f, "hostPort"))
		return misses_host_port(w, seen, &f);
	if (fact_has(&f, "instead"))
		return walk_end(
			w, "port",
			WALK_TEXT(w,
				  "# if you mean that Service, ask port %u. Port %u of nodes needs "
				  "a hostPort or a load balancer",
				  (unsigned)fact_number(&f, "instead"), walk_port(w)),
			"%s: %s. The Service %s has that port, but on nodes only as the NodePort "
			"%u",
			seen, cause, walk_after(w, &f, "of"), (unsigned)fact_number(&f, "instead"));
	return walk_end(
		w, "port",
		walk_port(w) >= NODE_PORT_MIN
			? "# if it is a NodePort: does kube-proxy run there, and has "
			  "nodePortAddresses this address?"
			: "# start the program there, or let it open that port.\n"
			  "# If it is a pod's hostPort, delete the pod, so that a new one gets "
			  "new rules",
		"%s: no rule of a hostPort or a NodePort sends them to a pod, and %s", seen, cause);
}

bool walk_closed(struct walk *w, const char *seen)
{
	const char *remedy =
		"# compare the port, or the Service's targetPort, with the program's settings";
	bool has_port;
	const char *cause = listeners(w, &has_port);

	if (!cause)
		return walk_blame(
			w, "port", WALK_LISTEN,
			WALK_TEXT(w, "%s: they pass all rules, and no socket takes them", seen),
			"whether no program listens on this address, or its socket is bound to "
			"another link");
	if (w->ret->nat_rule.for_api && w->last.node == w && walk_is_on(&w->last, "node") &&
	    !has_port)
		return walk_end(
			w, "port",
			"# if the API server runs on another machine, correct its "
			"--advertise-address. Else start it",
			"the API server advertises that address, but this node has it itself, "
			"and %s",
			cause);
	if (w->diverted.node && !walk_is_on(&w->diverted, "node"))
		remedy = "# the rule is that of a proxy in the pod, such as a sidecar. Does it "
			 "run yet?";
	else if (has_port)
		remedy = "# make the program listen on all addresses, "
			 "as [::]; 0.0.0.0 is only for IPv4";
	else if (walk_is_on(&w->last, "node") && !w->diverted.node)
		return closed_on_node(w, seen, cause);
	return walk_end(w, "port", remedy, "%s: %s", seen, cause);
}
