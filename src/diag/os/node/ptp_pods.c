/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/os/node/ptp_pods.h"

#include <linux/rtnetlink.h>

#include "diag/os/node/agent.h"
#include "diag/os/node/pod_network.h"
#include "diag/os/node/route.h"
#include "os/kernel/ptp.h"

static struct err problem; /* why the list of ptp pods is incomplete */

const struct ports_list *ptp_pods(void)
{
	static struct ports found;
	static bool listed;
	const struct pod_network_family *of = pod_network()->of;

	if (!listed)
		ptp_list(agent_place.run_dir, (struct cidr[]){of[IPV4].subnet, of[IPV6].subnet},
			 &found, &problem);
	listed = true;
	return &found.next;
}

uint32_t ptp_pods_link(const struct ip *ip)
{
	const struct ports_list *pods = ptp_pods();

	for (size_t i = 0; ip_is_set(ip) && i < pods->n; i++) {
		if (ip_eq(&pods->v[i].ip[!ip_is_v4(ip)], ip))
			return pods->v[i].ifindex;
	}
	return 0;
}

static void add_address(const struct port *pod, bool v6, struct text *facts)
{
	const struct ip gateway = node_of_gateway(&pod_network()->of[v6].subnet, false);
	const struct nl_route route = route_to(&pod->ip[v6]);
	const bool by_rule = route.table && route.table != RT_TABLE_MAIN;
	char ip[IP_STRLEN], via[IP_STRLEN];

	facts_add(facts, FACT_NAME("ptp/%s", ip_format(&pod->ip[v6], ip)), "dev %s gateway %s%s",
		  FACT_WORD(pod->name), ip_format(&gateway, via),
		  route.oif == pod->ifindex || by_rule ? "" : " unrouted");
}

void ptp_pods_collect(struct text *facts)
{
	const struct ports_list *pods = ptp_pods();
	size_t n = 0;

	for (size_t i = 0; i < pods->n; i++) {
		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			if (!ip_is_set(&pods->v[i].ip[v6]))
				continue;
			add_address(&pods->v[i], v6, facts);
			n++;
		}
	}
	facts_end(facts, "ptp/", n, problem.text[0] ? problem.text : NULL);
}
