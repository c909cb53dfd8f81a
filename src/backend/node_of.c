/* SPDX-License-Identifier: Apache-2.0 */
#include "backend/node_of.h"

#include "backend/backend.h"
#include "model/facts.h"

bool node_of_has(const struct lease *l, const struct ip *ip)
{
	const struct lease_half *h = &l->half[ip_is_v4(ip) ? IPV4 : IPV6];

	return cidr_contains(&h->subnet, ip) || ip_eq(&h->public_ip, ip);
}

void node_of_fact(const struct ip *ip, const struct lease *l, enum peer_state state,
		  struct text *facts)
{
	char name[FACT_NAME_SIZE] = "", buf[IP_STRLEN], subnet[CIDR_STRLEN], mac[MAC_STRLEN];
	const struct lease_half *h;

	text_add(&TEXT(name), "holder/%s", ip_format(ip, buf));
	if (!l) {
		facts_add(facts, name, "none");
		return;
	}
	h = &l->half[ip_is_v4(ip) ? IPV4 : IPV6];
	facts_add(facts, name, "%s subnet %s node %s%s%s", peer_state_names[state],
		  cidr_format(&h->subnet, subnet), ip_format(&h->public_ip, buf),
		  mac_is_set(&h->mac) ? " mac " : "",
		  mac_is_set(&h->mac) ? mac_format(&h->mac, mac) : "");
}

struct ip node_of_gateway(const struct cidr *subnet, bool overlay)
{
	return ip_add(&subnet->ip, overlay ? 0 : 1);
}

void node_of_network(const struct netconf *net, struct text *facts)
{
	const struct transport t = backend_transport(net);
	char name[FACT_NAME_SIZE], buf[CIDR_STRLEN];

	for (int i = 0; i < IPV__COUNT; i++) {
		if (!net->enabled[i])
			continue;
		name[0] = '\0';
		text_add(&TEXT(name), "network/%s", cidr_format(&net->network[i], buf));
		if (t.link[i][0])
			facts_add(facts, name, "%s link %s port %u", backend_name(net->backend),
				  t.link[i], t.port);
		else
			facts_add(facts, name, "%s", backend_name(net->backend));
	}
}
