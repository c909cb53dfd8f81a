/* SPDX-License-Identifier: Apache-2.0 */
/* Where the two addresses are. */
#include <string.h>

#include "backend/backend.h"
#include "diag/core/why/walk.h"
#include "model/ip.h"

/* The cluster's network that has the address. */
static bool find_network(const char *facts, const char *address, struct fact *ret)
{
	const char *at = facts;
	struct cidr net;
	struct ip ip;

	while (ip_parse(address, &ip) && facts_next(&at, "network/", ret)) {
		if (cidr_parse(ret->name + strlen("network/"), &net) && cidr_contains(&net, &ip))
			return true;
	}
	return false;
}

enum place walk_place(const char *facts, const char *address, struct fact *ret_node)
{

	struct fact f;

	if (!facts_find(facts, FACT_NAME("holder/%s", address), ret_node))
		*ret_node = (struct fact){0};
	if (facts_find(facts, FACT_NAME("local/%s", address), &f) && text_begins(f.value, "yes"))
		return PLACE_NODE;
	if (!ret_node->value[0] || text_begins(ret_node->value, "?"))
		return PLACE_UNKNOWN;
	if (text_begins(ret_node->value, "none"))
		return find_network(facts, address, &f) ? PLACE_NOBODY : PLACE_ELSEWHERE;
	if (text_begins(ret_node->value, "ours"))
		return PLACE_POD;
	if (fact_says(ret_node, "node", address))
		return PLACE_PEER;
	return text_begins(ret_node->value, "ok") ? PLACE_PEER_POD : PLACE_LEFT_OUT;
}

static const char *describe(struct walk *w, enum place place, const char *node)
{
	switch (place) {
	case PLACE_NODE:
		return "is this node";
	case PLACE_POD:
		return "belongs to pods on this node";
	case PLACE_PEER:
		return "is another node";
	case PLACE_PEER_POD:
	case PLACE_LEFT_OUT:
		return WALK_TEXT(w, "belongs to pods on node %s", node);
	case PLACE_NOBODY:
		return "belongs to no node";
	case PLACE_ELSEWHERE:
		return "is outside of the cluster";
	case PLACE_UNKNOWN:
	case PLACE__COUNT:
		break;
	}
	return "is unknown here";
}

const char *walk_frontend(struct walk *w)
{
	struct fact f;

	if (!walk_fact(w, "named/door", &f) || w->to_place == PLACE_POD ||
	    w->to_place == PLACE_PEER_POD || !text_begins(f.value, "svc/"))
		return NULL;
	return WALK_TEXT(w, "%s of the Service %.*s",
			 fact_has(&f, "NodePort")   ? "the NodePort"
			 : fact_has(&f, "balancer") ? "the load balancer"
						    : "an external IP",
			 (int)strcspn(f.value + 4, " "), f.value + 4);
}

void walk_places(struct walk *w)
{
	struct fact f, net, from;

	if (facts_find(w->facts, "way/from", &f))
		text_copy(w->from, sizeof(w->from), f.value);
	if (facts_find(w->facts, "way/to", &f))
		text_copy(w->to, sizeof(w->to), f.value);
	w->agent_away = facts_find(w->facts, "saved", &f);
	w->from_place = walk_place(w->facts, w->from, &from);

	if (fact_has(&from, "ours"))
		walk_word(&from, "mac", w->own_mac);
	w->to_place = walk_place(w->facts, w->to, &f);
	walk_word(&f, "subnet", w->subnet);
	walk_word(&f, "node", w->node);
	walk_word(&f, "mac", w->mac);
	if (facts_find(w->facts, FACT_NAME("transport/%s", w->to), &net) ||
	    find_network(w->facts, w->to, &net) || find_network(w->facts, w->from, &net)) {
		walk_word(&net, "link", w->overlay);
		w->port = (uint16_t)fact_number(&net, "port");
		w->protocol = w->port ? TRANSPORT_UDP : (uint8_t)fact_number(&net, "protocol");
		w->overhead_bytes = (unsigned)fact_number(&net, "overhead");
	}
	w->uplink = w->own = "";
	if (facts_next(&(const char *){w->facts}, "network/", &net)) {
		w->uplink = walk_after(w, &net, "uplink");
		w->own = walk_after(w, &net, "node");
		w->encrypted = fact_has(&net, "encrypted");
		w->unrouted = fact_has(&net, "unrouted");
		walk_word(&net, "bridge", w->bridge);
	}
	w->ret->head = WALK_TEXT(w, "%s %s, %s %s", w->from,
				 describe(w, w->from_place, walk_after(w, &from, "node")), w->to,
				 describe(w, w->to_place, w->node));
	if (walk_frontend(w))
		w->ret->head = WALK_TEXT(w, "%s. With port %u it is %s", w->ret->head, walk_port(w),
					 walk_frontend(w));
	/* Packets go to where the node was last heard from: behind NAT, or in the other family. */
	if (walk_fact(w, "endpoint-of/to", &f) &&
	    ip_parse(walk_after(w, &f, "at"), &(struct ip){{0}}))
		walk_word(&f, "at", w->node);
	walk_count(w);
}

bool walk_is_foreign_source(const struct walk *w)
{
	struct fact net;

	return w->encrypted && w->from_place == PLACE_NODE && w->to_place == PLACE_PEER_POD &&
	       !find_network(w->facts, w->from, &net);
}

bool walk_is_dns_cache(const struct walk *w)
{
	return walk_port(w) == 53 && !w->diverted.node &&
	       walk_is(w, FACT_NAME("local/%s", w->to), "yes dev nodelocaldns");
}

bool walk_is_of_cluster(const struct walk *w, const char *address)
{
	struct fact net;

	return find_network(w->facts, address, &net) ||
	       (find_network(w->facts, w->to, &net) && fact_says(&net, "node", address));
}
