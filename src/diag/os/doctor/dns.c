/* SPDX-License-Identifier: Apache-2.0 */
/* Tests lookups at the cluster DNS. Each fact is named after the client, and holds the result of
 * the lookup's last query:
 *
 *	dns/inside/10.244.1.5 rcode 0 address 10.96.0.1
 *	dns/outside/node rcode 0 address 203.0.113.9 search lan
 *
 * The servers and names come only from the node's files, never from a pod's. A pod with other
 * settings is skipped. */
#include <net/if.h>
#include <netinet/in.h>
#include <stdio.h>
#include <string.h>

#include "diag/os/doctor/collect.h"
#include "diag/os/doctor/kubelet.h"
#include "diag/os/node/agent.h"
#include "diag/os/node/firewall.h"
#include "diag/os/node/lookup.h"
#include "diag/os/node/pod.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/route.h"
#include "model/service.h"
#include "os/file.h"
#include "os/netns.h"
#include "os/proc.h"

#define PODS_MAX	2 /* the most pods to query from; each may take a second */
#define POD_NDOTS	5 /* the ndots option that kubelet gives to pods by default */
#define CLUSTER_DOMAINS 3 /* kubelet begins a pod's search list with this many domains */

/* Derives the resolv.conf that kubelet gives to pods, without the cluster's own search domains.
 * Returns false if kubelet has no clusterDNS. */
static bool read_defaults(const struct kubelet *k, struct resolv_conf *ret)
{
	const char *domain = k->settings.of[KUBELET_CONFIG_DOMAIN].text;

	resolv_conf_read(k->settings.of[KUBELET_CONFIG_RESOLV_CONF].text, ret);
	text_add(&TEXT(ret->domain), "%s", domain && *domain ? domain : "cluster.local");
	if (text_ends(ret->domain, "."))
		ret->domain[strlen(ret->domain) - 1] = '\0';
	ret->ndots = POD_NDOTS;
	return ip_parse(k->settings.of[KUBELET_CONFIG_DNS].text ?: "", &ret->server);
}

/* Looks up a name, and writes the fact. Returns whether the last query has succeeded. */
static bool add_lookup(struct text *facts, const char *fact, struct lookup_ask ask,
		       const struct resolv_conf *conf)
{
	char queries[16 << 10] = "", *result;
	const char *at = queries, *suffix;
	struct fact f, last = {0};

	lookup_with(&ask, conf, &TEXT(queries));
	while (facts_next(&at, "lookup/asked/", &f))
		last = f;
	result = last.value;
	suffix = strsep(&result, " ") + strlen(ask.name);
	if (!result)
		return false;
	if (*suffix)
		facts_add(facts, fact, "%s search %s", result, suffix + 1);
	else
		facts_add(facts, fact, "%s", result);
	return text_begins(result, "rcode 0");
}

/* Looks up a cluster name from this client, and after a success also an external name. Returns
 * whether the cluster name resolves. */
static bool add_client(struct text *facts, const char *client, int pod_fd,
		       const struct resolv_conf *conf)
{
	const struct lookup_ask inside = {FACT_NAME("kubernetes.default.svc.%s.", conf->domain),
					  pod_fd};
	const struct lookup_ask outside = {agent_place.probe_name, pod_fd, .is_alive = true};

	if (!add_lookup(facts, FACT_NAME("dns/inside/%s", client), inside, conf))
		return false;
	if (*outside.name)
		add_lookup(facts, FACT_NAME("dns/outside/%s", client), outside, conf);
	return true;
}

/* ---- from pods ---- */

/* Returns whether a pod has only the nameserver and the search domains that kubelet gives it. */
static bool has_defaults(const struct resolv_conf *pod, const struct resolv_conf *defaults)
{
	char search[sizeof(pod->search)], of_node[sizeof(search) + 2], *rest = search;
	size_t n = 0;

	if (!ip_eq(&pod->server, &defaults->server) || strcmp(pod->domain, defaults->domain) != 0)
		return false;
	memcpy(search, pod->search, sizeof(search));
	snprintf(of_node, sizeof(of_node), " %s ", defaults->search);
	for (const char *d; (d = strsep(&rest, " "));) {
		const bool is_of_cluster =
			n++ < CLUSTER_DOMAINS &&
			text_ends(FACT_NAME(".%s", d), FACT_NAME(".%s", pod->domain));

		if (!is_of_cluster && !strstr(of_node, FACT_NAME(" %s ", d)) &&
		    !strstr(of_node, FACT_NAME(" %s. ", d)))
			return false;
	}
	return true;
}

/* Finds the source address that DNS queries from the network namespace `pod_fd` would have, without
 * sending a query. Returns whether the source is a pod address of this node. */
static bool find_source(int pod_fd, const struct ip *server, struct ip *ret)
{
	const struct cidr *subnet = &pod_network()->of[!ip_is_v4(server)].subnet;
	const bool has_route = pod_netns_enter(pod_fd) && route_find_source(server, ret) == 0;

	pod_netns_enter(-1);
	return has_route && cidr_is_set(subnet) && cidr_contains(subnet, ret) &&
	       !route_link_with(ret);
}

/* Tests cluster DNS from pods of different Kubernetes namespaces, until one pod resolves a cluster
 * name. */
void collect_pod_dns(struct text *facts)
{
	_cleanup_(arena_fini) struct arena a = {0};
	_cleanup_(proc_end) DIR *at = NULL;
	struct resolv_conf defaults, conf, previous = {0};
	struct kubelet k;
	size_t n = 0;

	if (kubelet_read(&a, &k, &(struct err){""}) == KUBELET_NONE ||
	    !read_defaults(&k, &defaults))
		return;
	for (int pid; n < PODS_MAX && proc_next(&at, "/proc", &pid);) {
		_cleanup_(file_close) int fd = -1;
		struct ip ip;

		lookup_read_conf(pid, &conf);
		if (!has_defaults(&conf, &defaults) ||
		    strncmp(conf.search, previous.search, strcspn(conf.search, ".") + 1) == 0)
			continue;
		if (netns_open(FACT_NAME("/proc/%d/ns/net", pid), &fd, NULL) != 0 ||
		    !find_source(fd, &conf.server, &ip))
			continue;
		if (add_client(facts, ip_format(&ip, (char[IP_STRLEN]){""}), fd, &conf))
			return;
		previous = conf;
		n++;
	}
}

/* ---- from the node, for comparison ---- */

/* Adds facts about this node's firewall rules that drop a DNS query to `to`. */
static void add_dns_rules(struct text *facts, const struct ip *to)
{
	static struct firewall fw;
	struct firewall_list l = {facts, "dns", .skips_leak_guard = true};
	struct fw_packet p = {.hook = FW_HOOK_OUTPUT,
			      .v6 = !ip_is_v4(to),
			      .daddr = *to,
			      .protocol = IPPROTO_UDP,
			      .port = SERVICE_DNS_PORT};

	if_indextoname(route_to(to).oif, p.oif);
	firewall_open(&fw);
	firewall_follow(&fw, &p, &l);
	facts_end(facts, "firewall/dns/", l.n, fw.unknown);
}

/* Returns whether `server` is an address of NodeLocal DNSCache. A link-local address counts even
 * while the cache's interface is missing. */
static bool is_cache(const struct ip *server)
{
	const uint32_t link = if_nametoindex(SERVICE_DNS_CACHE_LINK);

	return ip_is_link_local(server) || (link && route_link_with(server) == link);
}

void collect_dns(struct text *facts)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct resolv_conf defaults, upstream, own;
	struct kubelet k;

	if (kubelet_read(&a, &k, &(struct err){""}) == KUBELET_NONE)
		return;
	if (!read_defaults(&k, &defaults)) {
		facts_unknown(facts, "service/dns",
			      k.settings.of[KUBELET_CONFIG_DNS].text
				      ? "kubelet's configuration names none"
				      : k.err.text);
		return;
	}
	facts_add(facts, "service/dns", "%s", k.settings.of[KUBELET_CONFIG_DNS].text);
	if (is_cache(&defaults.server))
		facts_add(facts, "dns/cache", "yes");
	/* Query the upstream server first. It then has the answer in its cache when cluster DNS
	 * forwards the same query. */
	resolv_conf_read(k.settings.of[KUBELET_CONFIG_RESOLV_CONF].text, &upstream);
	if (ip_is_set(&upstream.server) && *agent_place.probe_name)
		add_lookup(facts, "dns/upstream",
			   (struct lookup_ask){FACT_NAME("%s.", agent_place.probe_name), -1},
			   &upstream);
	if (!add_client(facts, "node", -1, &defaults))
		add_dns_rules(facts, &defaults.server);
	resolv_conf_read("/etc/resolv.conf", &own);
	if (ip_is_loopback(&own.server))
		add_lookup(facts, "dns/stub", (struct lookup_ask){"localhost.", -1}, &own);
}
