/* SPDX-License-Identifier: Apache-2.0 */
#include "model/port.h"

#include <string.h>

#include "base/hash.h"

void port_mark(const struct port *p, const char *bridge, struct text *t)
{
	text_add(t, " %s %s%s%s", p->place == PORT_ELSEWHERE ? "left" : "on", bridge,
		 p->hairpin ? " hairpin" : "", p->isolated ? " isolated" : "");
}

bool port_read_mark(const char *text, const char *bridge, struct port *ret)
{
	for (unsigned i = 0; i < 8; i++) {
		struct port p = *ret;
		char mark[64] = "";
		struct text t = TEXT(mark);

		p.place = i & 1 ? PORT_ELSEWHERE : PORT_ON;
		p.hairpin = i & 2;
		p.isolated = i & 4;
		port_mark(&p, bridge, &t);
		if (strlen(text) < t.len || strcmp(text + strlen(text) - t.len, mark) != 0)
			continue;
		*ret = p;
		return true;
	}
	return false;
}

bool port_is_routed(const char *alias)
{
	return text_begins(alias, "loden:") && strstr(alias, PORT_ROUTED " on ");
}

bool port_is_marked_isolated(const char *alias, const char *bridge)
{
	struct port marked = {0};

	return text_begins(alias, "loden:") && port_read_mark(alias, bridge, &marked) &&
	       marked.isolated;
}

uint64_t port_hash_id(const char *id, size_t n)
{
	return hash_bytes(HASH_SEED, id, MIN(n, (size_t)PORT_ID_CHARS));
}

uint64_t port_container(const char *alias)
{
	const char *id = text_begins(alias, "loden:") ? strchr(alias, '/') : NULL;
	const char *end = id ? strchr(++id, '/') : NULL;

	return end ? port_hash_id(id, (size_t)(end - id)) : 0;
}

static bool has_vlans(const char *alias)
{
	const size_t n = strlen(alias), end = strlen(PORT_VLANS);

	return text_begins(alias, "loden:") && strcmp(alias + n - end, PORT_VLANS) == 0;
}

bool port_judge(struct port *p, const char *alias, const char *bridge, const struct port *known)
{
	struct port was = {0};

	if (p->place == PORT_OFF && known && known->place == PORT_PTP)
		p->place = PORT_PTP;
	if (p->place == PORT_ON || p->place == PORT_PTP)
		return true;
	/* Reattach only pod interfaces without VLANs. An administrator may have detached any other
	 * interface on purpose. */
	if (!p->pod || has_vlans(alias))
		return false;
	if (known)
		was = *known;
	else if (!text_begins(alias, "loden:") || !port_read_mark(alias, bridge, &was))
		return false;
	if (was.place == PORT_ELSEWHERE)
		p->place = PORT_ELSEWHERE;
	p->hairpin = was.hairpin;
	p->isolated = was.isolated;
	return true;
}

bool port_is_ptp_gateway(const struct cidr *address, const struct cidr subnets[IPV__COUNT])
{
	const struct cidr *subnet = &subnets[!ip_is_v4(&address->ip)];
	const struct ip gateway = ip_add(&subnet->ip, 1);

	return cidr_is_set(subnet) && ip_eq(&address->ip, &gateway) &&
	       address->len == cidr_max_len(address);
}

struct port_mtu port_pods_mtu(const struct port_summary *all)
{
	if (all->bridged.bytes == all->ptp.bytes)
		return (struct port_mtu){all->ptp.bytes, all->bridged.n + all->ptp.n};
	return all->bridged.n ? all->bridged : all->ptp;
}

uint64_t port_older_owner(const struct port *ports, size_t n, const struct port *p)
{
	for (size_t i = 0; p->netns && i < n; i++) {
		if (ports[i].netns == p->netns && ports[i].ifindex < p->ifindex)
			return ports[i].owner;
	}
	return 0;
}
