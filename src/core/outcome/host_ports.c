/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/host_ports.h"

#include <netinet/in.h>

#include "base/hash.h"

void host_ports_fini(struct host_ports *h)
{
	map_fini(&h->all);
	*h = (struct host_ports){0};
}

void host_ports_restore(struct host_ports *h, uint64_t id)
{
	MAP_GET(&h->all, struct host_port, &id)->had_rule = true;
}

void host_ports_begin(struct host_ports *h)
{
	for (size_t i = 0; i < h->all.n; i++)
		host_ports_at(h, i)->is_listed = false;
}

static void add(struct host_ports *h, const struct node_pod *pod, uint8_t index, bool v6)
{
	const uint8_t place[] = {index, v6}; /* the index is stable: a Pod's ports never change */
	const uint64_t id = hash_bytes(pod->id, place, sizeof(place));
	struct host_port *p = MAP_GET(&h->all, struct host_port, &id);

	p->port = pod->host_ports[index];
	p->v6 = v6;
	p->pod_ip = ip_is_v4(&pod->ip) != v6 ? pod->ip : (struct ip){0};
	p->is_listed = true;
	p->is_started = pod->state == NODE_POD_STARTED;
	text_copy(p->pod, sizeof(p->pod), pod->name);
}

void host_ports_add(struct host_ports *h, const struct node_pod *pod)
{
	for (uint8_t i = 0; i < pod->n_host_ports; i++) {
		const struct ip *host_ip = &pod->host_ports[i].host_ip;

		for (int v6 = 0; v6 < IPV__COUNT; v6++) {
			if (!ip_is_set(host_ip) || ip_is_v4(host_ip) != v6)
				add(h, pod, i, v6);
		}
	}
}

void host_ports_end(struct host_ports *h)
{
	struct host_port *p;

	for (size_t at = MAP_END; (p = map_previous(&h->all, &at));) {
		if (!p->is_listed)
			map_remove(&h->all, p);
	}
}

struct fw_packet host_ports_packet(const struct host_port *p)
{
	return (struct fw_packet){
		.hook = FW_HOOK_INPUT,
		.v6 = p->v6,
		.no_service = true,
		.nat = true,
		.daddr = ip_is_any(&p->port.host_ip) ? (struct ip){{0}} : p->port.host_ip,
		.protocol = p->port.is_udp ? IPPROTO_UDP : IPPROTO_TCP,
		.port = p->port.number,
	};
}

/* Returns whether a rule of portmap sends the port to another address than the pod's. */
static bool is_stale(const struct host_port *p, const struct host_port_rule *rule)
{
	return ip_is_set(&p->pod_ip) && ip_is_set(&rule->portmap_to) &&
	       !ip_eq(&p->pod_ip, &rule->portmap_to);
}

uint64_t host_ports_judge(struct host_ports *h, const struct host_port_rule *rules, uint64_t now_ms)
{
	uint64_t wait_ms = HOST_PORTS_EVERY_MS;

	for (size_t i = 0; i < h->all.n; i++) {
		struct host_port *p = host_ports_at(h, i);
		const bool is_rule_gone = p->had_rule && !rules[i].exists;
		const bool is_missing = p->is_started && (is_stale(p, &rules[i]) || is_rule_gone);

		p->stale_ip = is_stale(p, &rules[i]) ? rules[i].portmap_to : (struct ip){0};
		p->had_rule |= rules[i].exists;
		p->missing_ms = is_missing ? p->missing_ms ?: now_ms : 0;
		p->is_lost = is_missing && now_ms >= p->missing_ms + HOST_PORTS_AGAIN_MS;
		if (is_missing && !p->is_lost)
			wait_ms = HOST_PORTS_AGAIN_MS;
	}
	return wait_ms;
}

static void add_stale(const struct host_port *p, struct conditions *ret)
{
	char buf[IP_STRLEN];
	const char *to = ip_format(&p->stale_ip, buf);
	struct condition *c = conditions_add(
		ret, FAULT_STALE_DNAT_RULE,
		"a stale rule of portmap sends hostPort %u/%s to %s instead of the pod %s",
		p->port.number, p->port.is_udp ? "UDP" : "TCP", to, TEXT_ESCAPED(p->pod));

	condition_advise(c, "One of these commands shows it:");
	condition_command(c, "%s-save -t nat | grep -wF %s", p->v6 ? "ip6tables" : "iptables", to);
	condition_command(c, "nft -a list ruleset | grep -wF %s", to);
}

void host_ports_conditions(const struct host_ports *h, struct conditions *ret)
{
	const struct host_port *first = NULL;
	struct condition *c;
	size_t n = 0;

	for (size_t i = 0; i < h->all.n; i++) {
		const struct host_port *p = host_ports_at(h, i);

		if (p->is_lost && !n++)
			first = p;
	}
	if (!first)
		return;
	if (ip_is_set(&first->stale_ip)) {
		add_stale(first, ret);
		return;
	}
	c = conditions_add(ret, FAULT_HOST_PORT_RULE_MISSING,
			   "hostPort %u/%s of the pod %s has lost its %s DNAT rule%s. A firewall "
			   "reload may have deleted the rules of portmap",
			   first->port.number, first->port.is_udp ? "UDP" : "TCP",
			   TEXT_ESCAPED(first->pod), first->v6 ? "IPv6" : "IPv4",
			   n > 1 ? ", and so have others" : "");
	condition_advise(c, "Recreate the pod");
}
