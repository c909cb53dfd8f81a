/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/pod_network.h"

#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "backend/backend.h"
#include "diag/os/node/agent.h"
#include "diag/os/node/handshakes.h"
#include "diag/os/node/route.h"
#include "os/file.h"
#include "os/subnet_env.h"
#include "wire/envfile.h"
#include "wire/netconf.h"
#include "wire/peers_file.h"

#define NOBODY "no agent answers, and there is no saved state"

/* ---- without an agent ---- */

/* Adds the facts about the pod networks. The uplink and the bridge are found by their addresses.
 * Behind NAT, no interface has the public address, so the default route's interface is used as the
 * uplink. */
static void add_networks(const struct netconf *net, const struct lease *own, struct text *facts)
{
	const bool v6 = !net->enabled[IPV4];
	const struct ip far = route_far(), gateway = ip_add(&own->half[v6].subnet.ip, 1);
	const struct nl_route out = route_to(&far);
	struct uplink uplink = {.ifindex = route_link_with(&own->half[v6].public_ip)};
	char bridge[IF_NAMESIZE];

	for (int i = 0; i < IPV__COUNT; i++)
		uplink.ip[i] = i == IPV4 && !uplink.ifindex ? out.src : own->half[i].public_ip;
	if_indextoname(uplink.ifindex ? uplink.ifindex : out.oif, uplink.name);
	if (!if_indextoname(route_link_with(&gateway), bridge))
		text_copy(bridge, sizeof(bridge), agent_place.bridge);
	node_of_network(net, own, &uplink, bridge, facts);
}

static void add_saved(struct peers_file *f, const struct ip *ip, struct text *facts)
{
	const time_t written = (time_t)f->written_s;
	char when[32], complaints[200] = "";
	struct netconf net = {0}, second;
	struct lease l;
	struct tm tm;
	size_t n = 0;

	strftime(when, sizeof(when), "%F %H:%M", localtime_r(&written, &tm));
	facts_add(facts, "saved", "%s", when);
	if (netconf_decode_given((const char *)f->netconf.p, f->netconf.n, &net,
				 &TEXT(complaints)) == 0)
		add_networks(&net, &f->own, facts);
	if (!ip) {
		while (n++ < NODE_OF_PEERS && peers_file_next(f, &l, NULL)) {
			for (int v6 = 0; v6 < IPV__COUNT; v6++) {
				if (!ip_eq(&l.half[v6].public_ip, &f->own.half[v6].public_ip))
					node_of_peer(&l.half[v6], facts);
			}
		}
		return;
	}
	for (l = f->own; !node_of_has(&l, ip) && peers_file_next(f, &l, NULL);)
		;
	node_of_fact(ip, node_of_has(&l, ip) ? &l : NULL,
		     node_of_has(&f->own, ip) ? PEER_OURS : PEER_OK, facts);
	if (f->second.n && node_of_has(&l, ip) && !backend_is_named(&net, &l) &&
	    netconf_decode_given((const char *)f->second.p, f->second.n, &second,
				 &TEXT(complaints)) == 0)
		node_of_second(ip, &second, facts);
}

static bool read_saved(const struct ip *ip, struct text *facts)
{
	const char *const dirs[] = {agent_place.state_dir, agent_place.run_dir};
	bool known = false;

	for (size_t i = 0; i < ARRAY_SIZE(dirs) && !known; i++) {
		char path[FILE_PATH_SIZE];
		uint8_t *bytes = NULL;
		struct peers_file f;
		size_t n;

		known = file_load(file_in_dir(dirs[i], "peers", path), LIMIT_PEERS_FILE_BYTES,
				  &bytes, &n, NULL) == 0 &&
			peers_file_decode((struct pb_bytes){bytes, n}, &f, NULL) == 0;
		if (known)
			add_saved(&f, ip, facts);
		free(bytes);
	}
	return known;
}

/* Adds the facts about the pod networks from subnet.env. Returns whether the backend is known. */
static bool read_subnet_env(struct text *facts)
{
	struct envfile_previous env;
	struct netconf net = {.enabled[IPV4] = true};
	struct lease own = {0};

	subnet_env_previous(agent_place.subnet_file, &env);
	if (cidr_is_set(&env.subnet) || cidr_is_set(&env.subnet6)) {
		net = (struct netconf){
			.enabled = {cidr_is_set(&env.subnet), cidr_is_set(&env.subnet6)},
			.network = {env.network, env.network6}};
		own.half[IPV4].subnet = env.subnet;
		own.half[IPV6].subnet = env.subnet6;
	} else if (agent_place.pre) {
		backend_choose(&net, BACKEND_USUAL);
	}
	add_networks(&net, &own, facts);
	return net.backend != BACKEND_NONE;
}

/* ---- for commands and collectors ---- */

void pod_network_ask(const struct ip *ip, struct text *facts)
{
	char buf[IP_STRLEN], request[64];

	snprintf(request, sizeof(request), "facts %s\n", ip_format(ip, buf));
	if (agent_ask(request, facts) != 0 && !read_saved(ip, facts))
		facts_unknown(facts, FACT_NAME("holder/%s", buf), NOBODY);
}

static void take_link(const struct fact *f, const char *word, char ret[LINK_NAME_SIZE])
{
	char value[FACT_VALUE_SIZE], name[FACT_VALUE_SIZE];

	fact_after(f, word, value);
	text_copy(ret, LINK_NAME_SIZE, fact_unescape(value, strlen(value), name));
}

static void take_network(const struct fact *f, struct pod_network *net)
{
	struct pod_network_family *of = &net->of[strchr(f->name, ':') != NULL];
	char word[FACT_VALUE_SIZE];

	cidr_parse(f->name + strlen("network/"), &of->network);
	net->joined |= cidr_parse(fact_after(f, "subnet", word), &of->subnet);
	of->ip = fact_ip(f, "node");
	take_link(f, "link", of->overlay);
	take_link(f, "uplink", of->uplink);
	take_link(f, "bridge", of->bridge);
	of->port = (uint16_t)fact_number(f, "port");
	of->protocol = of->port ? TRANSPORT_UDP : (uint8_t)fact_number(f, "protocol");
	net->direct = fact_has(f, "direct");
	net->unrouted = fact_has(f, "unrouted");
	net->encrypted = fact_has(f, "encrypted");
	text_copy(net->module, sizeof(net->module), fact_after(f, "module", word));
}

static void take_peer(const struct fact *f, struct pod_network *net)
{
	struct pod_network_family *of = &net->of[strchr(f->name, ':') != NULL];

	if (of->n_peers < NODE_OF_PEERS &&
	    ip_parse(f->name + strlen("lease/"), &of->peers[of->n_peers].ip))
		cidr_parse(f->value, &of->peers[of->n_peers++].subnet);
}

static void take_networks(const char *facts, struct pod_network *net)
{
	static char networks[3 * FACT_VALUE_SIZE];
	struct text list = TEXT(networks);
	struct fact f;
	size_t n = 0;

	for (; facts_next(&facts, "network/", &f); n++) {
		take_network(&f, net);
		facts_add(&list, f.name, "%s", f.value);
	}
	if (!n)
		net->unknown = "the saved configuration cannot be read";
	facts_end(&list, "network/", n, net->unknown);
	net->facts = networks;
}

static struct pod_network known;

const struct pod_network *pod_network(void)
{
	static char all[NODE_OF_FACTS_SIZE];
	struct text facts = TEXT(all);
	struct fact f;

	if (known.facts)
		return &known;
	/* An agent that has no configuration yet returns no facts. */
	agent_ask("facts network\n", &facts);
	if (!facts.len && !read_saved(NULL, &facts) && !read_subnet_env(&facts))
		known.unknown = NOBODY;
	take_networks(all, &known);
	for (const char *at = all; facts_next(&at, "lease/", &f);)
		take_peer(&f, &known);
	/* One WireGuard interface may carry IPv4 and IPv6, while all its endpoints are in one
	 * family. The family without endpoints then gets no peers. */
	for (int v6 = 0; v6 < IPV__COUNT && known.encrypted; v6++) {
		if (strcmp(known.of[IPV4].overlay, known.of[IPV6].overlay) == 0 &&
		    handshakes_avoid(known.of[v6].overlay, v6))
			known.of[v6].n_peers = 0;
	}
	return &known;
}

bool pod_network_suppose(const struct netconf *net)
{
	const struct pod_network_family *of = pod_network()->of, *lead = &of[!net->enabled[IPV4]];
	char text[3 * FACT_VALUE_SIZE] = "";
	struct uplink uplink = {0};
	struct lease own = {0};

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		own.half[v6].subnet = of[v6].subnet;
		uplink.ip[v6] = of[v6].ip;
	}
	text_copy(uplink.name, sizeof(uplink.name), lead->uplink);
	node_of_network(net, &own, &uplink, lead->bridge, &TEXT(text));
	if (text_begins(known.facts, text))
		return false;
	take_networks(text, &known);
	return true;
}

bool pod_network_is_direct(const struct pod_network_family *f, size_t i)
{
	const struct ip pod = ip_add(&f->peers[i].subnet.ip, 2);
	const struct nl_route route = route_to(&pod);

	return !f->overlay[0] ||
	       (ip_eq(&route.via, &f->peers[i].ip) && route.oif != if_nametoindex(f->overlay));
}
