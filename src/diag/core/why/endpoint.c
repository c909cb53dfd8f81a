/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the two ends of the path: the routes in a pod, and the listening sockets. */
#include <errno.h>
#include <string.h>

#include "backend/node_of.h"
#include "diag/core/why/netfilter.h"
#include "diag/core/why/routing.h"

#define NODE_PORT_MIN 30000 /* the start of Kubernetes' default NodePort range */

/* ---- routes in a pod ---- */

static bool never_left_client(const struct walk *w)
{
	const struct sighting *s = &w->r.last;

	if (!s->known || track_other_link(w))
		return true;
	if (s->node != w || s->reply)
		return false;
	if (s->netns == NETNS_CLIENT)
		return true;
	/* Packets of a macvlan interface are also seen at the egress of its parent. */
	return s->point == AT_EGRESS &&
	       !evidence_seen(&w->e, TRAFFIC_REQUEST, AT_INGRESS, NULL)->known;
}

/* Checks a pod's route to the other end. `link` is the pod's interface to its node. */
static enum hop_flow check_pod_route(struct walk *w, bool client, const struct route_lookup *route,
				     const char *link)
{
	const char *show = phrase_run_in_pod(w, client ? &w->e.client : &w->e.server, WALK_ROUTES);
	const char *pod = client ? w->from : w->to, *type = route_lookup_reject_type(route);
	const bool external = client && w->q.to_place == PLACE_EXTERNAL && !w->q.service;

	w->r.subject = phrase_name(w, client ? &w->q.from : &w->q.to);
	if (route->none)
		return hop_loss(
			w, FAULT_POD_ROUTE_MISSING,
			FMT(w, "# unless that is intended, recreate the pod. Its routes:\n%s",
			    show),
			"pod %s has no route to %s%s", pod, client ? w->to : phrase_source(w),
			type ? FMT(w, " except of type %s", type) : "");
	if (!route->known || !link[0] || SAME(route->dev, link))
		return CONTINUE;
	hop_loss(
		w, FAULT_POD_ROUTE_CONFLICT,
		external ? show
			 : FMT(w,
			       "# make the pod's VPN or second network keep "
			       "cluster traffic on %s:\n%s",
			       link, show),
		"in pod %s, route %s%s sends %s via %s instead of %s%s", pod, ROUTE_LABEL(w, route),
		route->table != ROUTE_LOOKUP_TABLE_MAIN ? FMT(w, " of table %u", route->table) : "",
		phrase_packets(w, !client, false), route->dev, link,
		external ? ", without a reply" : "");
	return external ? hop_leave_open(w, "what happens beyond that interface") : STOP;
}

enum hop_flow step_pod_routes(struct walk *w)
{
	const struct walk *node = w->r.last.node;

	if (!track_is_total_loss(w) || w->r.dnat.known)
		return CONTINUE;
	/* EAGAIN means that the kernel's inet_autobind() found no free source port. */
	if (!node && w->e.client.route.known && w->r.probe->error == EAGAIN)
		return hop_loss(w, FAULT_SOURCE_PORTS_EXHAUSTED,
				phrase_run_in_pod(w, &w->e.client, "sysctl -a | grep ip_local"),
				"connect() in pod %s returns EAGAIN", w->from);
	if (never_left_client(w))
		return check_pod_route(w, true, &w->e.client.route, w->e.client.link);
	if (!node || w->r.last.netns != NETNS_SERVER)
		return CONTINUE;
	return check_pod_route(w, false, &node->e.server.route,
			       node == w ? w->e.server.link : node->e.client.link);
}

/* ---- closed ports ---- */

static bool is_first_on_port(const struct listen_socket *list, const struct listen_socket *s)
{
	while (list->netns != s->netns || list->port != s->port)
		list = list->next;
	return list == s;
}

/* Returns the reason why no socket accepted the delivered packets, or NULL if the reason is
 * unknown. */
static const char *describe_sockets(struct walk *w, bool *ret_has_port)
{
	const struct sighting *at = &w->r.last;
	const char *protocol = w->q.udp ? "UDP" : "TCP", *addresses = "", *ports = "";
	const char *family = w->q.v6 ? " (IPv4)" : " (IPv6)";
	const struct listen_socket *end = NULL;

	FOR_EACH(s, at->node->e.sockets) {
		if (s->netns != at->netns)
			continue;
		if (s->list_complete || s->list_partial)
			end = s;
		if (!s->port)
			continue;
		if (is_first_on_port(at->node->e.sockets, s))
			ports = phrase_join(w, ports, ", ", FMT(w, "%u", s->port));
		if (s->port != at->port)
			continue;
		addresses =
			phrase_join(w, addresses, ", ", ip_is_set(&s->ip) ? ADDR(w, s->ip) : "::");
		if (ip_is_v4(&s->ip) != ip_is_v4(&at->to))
			continue;
		if (ip_is_any(&s->ip) || ip_eq(&s->ip, &at->to))
			return NULL;
		family = "";
	}
	if (!end)
		return NULL;
	*ret_has_port = addresses[0];
	if (addresses[0])
		return FMT(w, "%s port %u is bound to %s%s, not to %s", protocol, at->port,
			   addresses, family, ADDR(w, at->to));
	return FMT(w, "nothing listens on %s port %u. %s %s ports: %s", protocol, at->port,
		   end->list_complete ? "Open" : "Some open", protocol, ports[0] ? ports : "none");
}

static enum hop_flow report_host_port(struct walk *w, const char *seen)
{
	const struct ip *host_ip = &w->e.frontend.host_ip;
	/* The CNI file that sorts first, which the runtime uses. */
	const struct node_setting *first = NULL;

	seen = FMT(w, "%s: %s has this hostPort", seen, w->e.frontend.ref);
	if (!ip_is_any(host_ip) && !ip_eq(host_ip, &w->q.to))
		return hop_loss(w, FAULT_PORT_ON_OTHER_ADDRESS, "# remove hostIP from the port",
				"%s only on hostIP %s", seen, ADDR(w, *host_ip));
	FOR_EACH(file, w->r.last.node->e.cni_files)
		if (file->plugins && (!first || strcmp(file->name, first->name) < 0))
			first = file;
	seen = FMT(w, "%s, but no DNAT rule", seen);
	if (!first)
		return hop_open(w, FAULT_HOST_PORT_RULE_MISSING, "", seen,
				"whether portmap is not configured, or its rules were deleted");
	if (!first->portmap)
		return hop_loss(w, FAULT_HOST_PORT_RULE_MISSING,
				"# add portmap with the portMappings capability, then recreate the "
				"pod",
				"%s: CNI file %s lacks the portmap plugin", seen, first->name);
	return hop_loss(w, FAULT_HOST_PORT_RULE_MISSING, "# recreate the pod",
			"%s, although portmap is configured", seen);
}

static enum hop_flow report_closed_on_node(struct walk *w, const char *seen, const char *sockets)
{
	const struct api_frontend *f = &w->e.frontend;
	const char *frontend = phrase_frontend(w);

	if (walk_is_dns_cache(w))
		return hop_loss(w, FAULT_NODE_LOCAL_DNS_DOWN, FIX_OF_FAULT,
				"%s: the address is configured, but %s", seen, sockets);
	if (w->q.to_place == PLACE_NODE && w->e.probe.public_ip.answered &&
	    !w->e.probe.public_ip.reset)
		return hop_loss(w, FAULT_PORT_ON_OTHER_ADDRESS,
				ip_is_loopback(&w->q.to)
					? "# use the node IP: kube-proxy serves 127.0.0.1 only "
					  "with iptables and localhostNodePorts, never ::1"
					: "# add it to kube-proxy's nodePortAddresses (nftables "
					  "mode defaults to the primary IP)",
				"%s: %s works on the node's public IP, but not on %s", seen,
				frontend ? frontend : "a NodePort or a hostPort", w->to);
	if (frontend)
		return hop_loss(w, FAULT_NODE_PORT_RULE_MISSING, FIX_OF_FAULT,
				"%s: it is %s, but no rule %s matches", seen, frontend,
				phrase_where(w, w->r.last.node, NETNS_NODE));
	if (f->host_port)
		return report_host_port(w, seen);
	if (f->other_node_port)
		return hop_loss(w, FAULT_PORT_CLOSED,
				FMT(w,
				    "# for that Service, use port %u. Port %u needs a hostPort or "
				    "a load balancer",
				    f->other_node_port, w->q.port),
				"%s: %s. Service %s exposes that port as NodePort %u", seen,
				sockets, f->other_service, f->other_node_port);
	return hop_loss(w, FAULT_PORT_CLOSED,
			w->q.port >= NODE_PORT_MIN
				? "# for a NodePort, check kube-proxy and its nodePortAddresses"
				: "# start the server. For a hostPort, recreate the pod",
			"%s: no hostPort or NodePort rule matches, and %s", seen, sockets);
}

static enum hop_flow report_closed(struct walk *w, const char *seen)
{
	const bool on_node = w->r.last.netns == NETNS_NODE;
	bool has_port = false;
	const char *sockets = describe_sockets(w, &has_port);

	if (!sockets)
		return hop_open(w, FAULT_CONNECTION_REFUSED, WALK_LISTEN,
				FMT(w, "%s, after all rules accepted them", seen),
				"whether nothing listens, or the socket is bound to another "
				"interface");
	if (w->r.dnat.known && w->r.dnat.netns != NETNS_NODE)
		return hop_loss(w, FAULT_SIDECAR_NOT_LISTENING, FIX_OF_FAULT, "%s: %s", seen,
				sockets);
	if (has_port)
		return hop_loss(w, FAULT_LISTEN_ADDRESS, FIX_OF_FAULT, "%s: %s", seen, sockets);
	if (w->ret->nat_rule.for_api && w->r.last.node == w && on_node)
		return hop_loss(w, FAULT_API_REFUSES, FIX_OF_FAULT,
				"that address is on this node, and %s", sockets);
	if (on_node && !w->r.dnat.known)
		return report_closed_on_node(w, seen, sockets);
	return hop_loss(w, FAULT_PORT_CLOSED,
			"# compare the port or targetPort with the server's settings", "%s: %s",
			seen, sockets);
}

/* Returns a name for the sender of the ICMP error. The server's node sends errors from its public
 * IP, or from its address in the pod network. */
static const char *error_sender(struct walk *w)
{
	const struct ip *from = &w->r.probe->error_from;
	bool is_peer = ip_eq(from, &w->q.peer);

	if (w->q.to_place == PLACE_PEER_POD) {
		const struct ip gateway = node_of_gateway(&w->q.lease->subnet, w->q.overlay[0]);

		is_peer |= ip_eq(from, &gateway);
	}
	return is_peer ? FMT(w, "node %s", phrase_peer(w)) : phrase_node(w, from);
}

/* Explains a TCP reset or an ICMP error that came back. */
enum hop_flow step_refusal(struct walk *w)
{
	const char *seen = FMT(w, "%s refuses %s", w->to, phrase_traffic(w));

	w->r.subject = FMT(w, "%s returns ICMP %s", error_sender(w), phrase_icmp(w, w->r.probe));
	if (!w->r.reset && w->r.probe->error != ECONNREFUSED)
		return hop_open(w, FAULT_ICMP_ERROR, phrase_trace_both(w),
				FMT(w, "%s rejects packets to %s (ICMP %s)",
				    ADDR(w, w->r.probe->error_from), w->to,
				    phrase_icmp(w, w->r.probe)),
				"which firewall rule, route or neighbour there causes it");
	if (w->r.nat_text && w->r.dnat.known)
		seen = FMT(w, "%s refuses them", ADDR(w, w->r.dnat.to));
	if (w->r.delivered)
		return report_closed(w, seen);
	if (w->r.at_pod_port)
		return hop_open(w, FAULT_CONNECTION_REFUSED,
				phrase_run_in_pod(w, &w->e.server, "netstat -ltun"),
				FMT(w, "%s. The pod itself responds%s", seen,
				    w->r.reset ? " with a TCP reset" : ""),
				"whether it listens on another port or on localhost, or has a "
				"reject rule");
	return hop_open(w, FAULT_CONNECTION_REFUSED,
			w->q.has_peer ? phrase_trace_both(w) : WALK_LISTEN,
			FMT(w, "%s, from beyond this node", seen),
			"whether nothing listens, or a rule rejects it");
}
