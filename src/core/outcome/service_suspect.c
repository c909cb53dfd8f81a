/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/service_suspect.h"

#include <netinet/in.h>

/* The largest Service networks that kube-apiserver accepts. */
#define SHORTEST_PREFIX_V4 12
#define SHORTEST_PREFIX_V6 64

/* Returns the largest network whose first host address is `api`. The agent does not know the
 * Service network, but this one covers it. */
static struct cidr widest_network(const struct ip *api)
{
	struct cidr network = {.ip = *api,
			       .len = ip_is_v4(api) ? SHORTEST_PREFIX_V4 : SHORTEST_PREFIX_V6};

	for (; network.len < cidr_max_len(&network); network.len++) {
		const struct cidr masked = cidr_masked(&network);
		const struct ip first = ip_add(&masked.ip, 1);

		if (ip_eq(&first, api))
			return masked;
	}
	return network;
}

struct service_suspects service_suspects_begin(const struct ip *api, const struct cidr *pods,
					       const struct service_address *previous)
{
	return (struct service_suspects){
		.services = widest_network(api), .pods = *pods, .previous = *previous};
}

static void keep_lower(struct service_address *kept, const struct service_address *other)
{
	if (!ip_is_set(&kept->ip) || service_address_cmp(other, kept) < 0)
		*kept = *other;
}

/* Returns whether the address could be kubelet's clusterDNS. Public addresses are excluded, because
 * a recursive resolver in a pod always has some unanswered queries to them. */
static bool is_internal(const struct service_suspects *s, const struct ip *ip)
{
	static const char *const private[] = {"10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16",
					      "fc00::/7"};
	struct cidr network;

	for (size_t i = 0; i < ARRAY_SIZE(private); i++) {
		if (cidr_parse(private[i], &network) && cidr_contains(&network, ip))
			return true;
	}
	return ip_is_link_local(ip) || cidr_contains(&s->services, ip);
}

static bool is_stray_query(const struct service_suspects *s, const struct service_attempt *a)
{
	const struct node_pod *client;

	if (a->protocol != IPPROTO_UDP || a->to.port != SERVICE_DNS_PORT ||
	    !is_internal(s, &a->to.ip))
		return false;
	client = node_pods_find(s->clients, &a->from.ip);
	return client && client->uses_cluster_dns && !client->is_dns_server;
}

void service_suspects_add(struct service_suspects *s, const struct service_attempt *a)
{
	const struct service_address *to = &a->to;

	if (cidr_contains(&s->pods, &to->ip))
		return;
	if (is_stray_query(s, a)) {
		s->has_stray_query = true;
		if (cidr_contains(&s->services, &to->ip) && !ip_eq(&to->ip, &s->dns))
			s->stray_service = to->ip;
	}
	if (a->protocol != IPPROTO_TCP || !cidr_contains(&s->services, &to->ip))
		return;
	keep_lower(&s->lowest, to);
	if (service_address_cmp(to, &s->previous) > 0)
		keep_lower(&s->next, to);
}

struct service_address service_suspects_choose(const struct service_suspects *s)
{
	return ip_is_set(&s->next.ip) ? s->next : s->lowest;
}
