/* SPDX-License-Identifier: Apache-2.0 */
/* Checks the routes and routing rules of other programs, and the path MTU to other nodes. */
#include <string.h>

#include "diag/core/doctor/check.h"
#include "model/routing.h"

/* ---- rules and routes of other programs ---- */

/* Parses a fact "way/TO" or "way/TO/from/FROM", which has the result of a route lookup. */
static struct routed_packet packet_of(struct ask *a, const struct fact *way)
{
	struct routed_packet p = {.peer = fact_ip(way, "node"), .route = route_lookup_parse(way)};
	const char *to = way->name + strlen("way/"), *at = NULL;
	char word[FACT_VALUE_SIZE];
	struct cidr network;
	struct fact net;

	ip_parse(FACT_NAME("%.*s", (int)strcspn(to, "/"), to), &p.to);
	if (ip_eq(&p.to, &p.peer)) {
		p.is_link_expected =
			!ask_network(a, "uplink", word) || strcmp(word, p.route.dev) == 0;
		return p;
	}
	p.is_link_expected = ask_is_our_link(a, p.route.dev);
	cidr_parse(fact_after(way, "subnet", word), &p.subnet);
	while (ask_next(a, &at, "network/", &net)) {
		if (cidr_parse(net.name + strlen("network/"), &network) &&
		    cidr_contains(&network, &p.to))
			p.network = network;
	}
	return p;
}

static bool has_fault(struct ask *a, enum fault fault)
{
	const char *at = NULL;
	struct fact f;

	while (ask_next(a, &at, "way/", &f)) {
		struct routed_packet p;

		if (fact_number(&f, "table") == ROUTE_LOOKUP_TABLE_MAIN)
			continue; /* the check for FAULT_ROUTE_HIDES_PODS covers the main table */
		p = packet_of(a, &f);
		if (a->missing.len || routing_fault(&p) != fault)
			continue;
		ask_prove(a, &f);
		routing_fill(&p, &a->values);
		return true;
	}
	return false;
}

/* Returns whether a VPN peer has given Tailscale a route to the pod network or the node network.
 * This node's own networks count even if no other node is known, because the agent may need these
 * networks to learn about other nodes. */
static bool tailscale_takes_packets(struct ask *a)
{
	char by[FACT_VALUE_SIZE], on[FACT_VALUE_SIZE];
	const char *at = NULL;
	struct cidr cidr;
	struct fact f;

	if (has_fault(a, FAULT_TAILSCALE_TAKES_PACKETS))
		return true;
	while (ask_next(a, &at, "addr/", &f)) {
		if (!text_begins(fact_after(&f, "by", by), "tailscale") ||
		    text_begins(fact_after(&f, "on", on), "tailscale") ||
		    !cidr_parse(f.name + strlen("addr/"), &cidr))
			continue;
		ask_prove(a, &f);
		routing_fill(&(struct routed_packet){.to = cidr.ip, .network = cidr_masked(&cidr)},
			     &a->values);
		return true;
	}
	return false;
}

static bool cloud_setup_takes_packets(struct ask *a)
{
	return has_fault(a, FAULT_CLOUD_SETUP_TAKES_PACKETS);
}

static bool rule_takes_packets(struct ask *a)
{
	return has_fault(a, FAULT_IP_RULE);
}

static bool route_rejects_packets(struct ask *a)
{
	return has_fault(a, FAULT_REJECT_ROUTE);
}

/* ---- MTU ---- */

/* Returns whether the overlay packets of this network exceed the path MTU to a peer. */
static bool is_too_large(struct ask *a, const struct fact *net)
{
	char word[FACT_VALUE_SIZE];
	struct fact overlay, peer;
	const char *at = NULL;

	if (!fact_after(net, "link", word)[0] ||
	    !facts_find(a->facts, FACT_NAME("link/%s", word), &overlay))
		return false;
	while (ask_next(a, &at, "peer/", &peer)) {
		if (!strchr(peer.name, ':') != !strchr(net->name, ':') ||
		    fact_has(&peer, "direct") ||
		    fact_number(&peer, "mtu") >=
			    fact_number(&overlay, "mtu") + fact_number(net, "overhead"))
			continue;
		ask_prove(a, &overlay);
		ask_prove(a, &peer);
		ask_fill(a, "peer", peer.name + strlen("peer/"));
		ask_fill(a, "mtu", fact_after(&peer, "mtu", word));
		return true;
	}
	return false;
}

static bool mtu_is_too_large(struct ask *a)
{
	const char *at = NULL;
	struct fact net;

	ask_fact(a, "link/", &net);
	while (ask_next(a, &at, "network/", &net)) {
		if (is_too_large(a, &net))
			return true;
	}
	return false;
}

static const struct check checks[] = {
	{FAULT_TAILSCALE_TAKES_PACKETS, tailscale_takes_packets},
	{FAULT_CLOUD_SETUP_TAKES_PACKETS, cloud_setup_takes_packets},
	{FAULT_IP_RULE, rule_takes_packets},
	{FAULT_REJECT_ROUTE, route_rejects_packets},
	{FAULT_PATH_MTU_LOW, mtu_is_too_large},
};

const struct check_group doctor_routing_checks = {checks, ARRAY_SIZE(checks)};
