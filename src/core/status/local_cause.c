/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/local_cause.h"

#include <inttypes.h>
#include <string.h>

#include "backend/backend.h"
#include "core/planner/questions.h"

/* The time allowed for kubelet to report the container runtime's state. By default it needs 15
 * s. */
#define KUBELET_DELAY_MS 60000
/* How long a full conntrack or neighbour table is still reported as the cause of lost probes. Each
 * round reports the probes of the round before, so a loss is still reported after the table has
 * room again. */
#define SHORTAGE_MS	 45000

static bool is_on_link(const struct uplink *u, const struct ip *ip)
{
	const bool v6 = !ip_is_v4(ip);

	return u->len[v6] && cidr_contains(&(struct cidr){u->ip[v6], u->len[v6]}, ip);
}

static struct condition *add_no_carrier(const struct learnt *l, struct conditions *ret)
{
	const bool has_outage = l->losses.n || l->losses.all_silent || l->source_problem[0];

	if (!l->uplink.no_carrier || !has_outage)
		return NULL;
	return conditions_add(ret, FAULT_UPLINK_NO_CARRIER,
			      "%s, the interface to the other nodes, has no carrier",
			      TEXT_ESCAPED(l->uplink.name));
}

static bool loses_probes(const struct learnt *l)
{
	return l->losses.n || reach_is_cut_off(l->pods.forward_probe[IPV4]) ||
	       reach_is_cut_off(l->pods.forward_probe[IPV6]);
}

void local_cause_record_shortage(struct planner *pl, const struct shortage *shortage)
{
	struct learnt *l = &pl->learnt;
	const bool has_loss = loses_probes(l) || l->losses.n_unanswering;

	if (shortage->fault)
		l->shortage_ms = pl->now_ms;
	if (shortage->fault || !has_loss || pl->now_ms > l->shortage_ms + SHORTAGE_MS)
		l->shortage = *shortage;
}

/* Reports a full conntrack or neighbour table. If the table still has room and no probe is lost,
 * the severity is only a risk. */
static struct condition *add_shortage(const struct learnt *l, struct conditions *ret)
{
	const struct shortage *s = &l->shortage;
	const bool is_conntrack = s->fault == FAULT_CONNTRACK_FULL;
	struct template_values values = {0};
	struct condition *c;

	if (!s->fault)
		return NULL;
	c = conditions_add(ret, s->fault, "this node's %s table is full: %s is %" PRIu64,
			   is_conntrack ? "conntrack" : "neighbour (ARP)",
			   is_conntrack ? "nf_conntrack_max" : "gc_thresh3", s->limit);
	if (!loses_probes(l) && s->n_entries < s->limit)
		c->severity = SEVERITY_RISK;
	shortage_fill(s, &values);
	condition_set_fix(c, &values);
	return c;
}

/* Returns whether this is one of Loden's interfaces. The uplink is not. */
static bool is_own_link(const struct planner *pl, const char *link)
{
	char names[DEV__COUNT][LINK_NAME_SIZE];

	planner_names(pl, names);
	for (size_t dev = 0; dev < DEV__COUNT; dev++) {
		if (dev != DEV_UPLINK && strcmp(link, FACT_WORD(names[dev])) == 0)
			return true;
	}
	return false;
}

void local_cause_find_misrouted(const struct planner *pl, const struct reach_peer *p,
				struct routed_packet *ret)
{
	const struct routed_packet for_pods = {
		.to = p->to,
		.peer = p->node,
		.network = pl->learnt.net.network[!ip_is_v4(&p->to)],
		.subnet = p->subnet,
		.route = p->pod_route,
		.is_link_expected = is_own_link(pl, p->pod_route.dev),
		.is_lost = true,
	};
	const struct routed_packet for_node = {
		.to = p->node,
		.peer = p->node,
		.route = p->node_route,
		.is_link_expected = !strcmp(p->node_route.dev, FACT_WORD(pl->learnt.uplink.name)),
		.is_lost = true,
	};

	if (!backend_transport(&pl->learnt.net).unrouted && routing_fault(&for_pods))
		*ret = for_pods;
	else if (routing_fault(&for_node))
		*ret = for_node;
}

static void describe_route(const struct routed_packet *p, struct text *t)
{
	const char *whom = cidr_is_set(&p->subnet) ? "its pods" : "it";
	const struct route_lookup *r = &p->route;
	char dst[CIDR_STRLEN];

	if (r->none) {
		text_add(t, "a %s of this node rejects packets for %s",
			 r->has_rule ? "routing rule" : "route", whom);
		return;
	}
	text_add(t, "the route %s", route_lookup_label(r, dst));
	if (route_lookup_is_policy_routed(r))
		text_add(t, " in table %u", r->table);
	text_add(t, " sends packets for %s to %s", whom, r->dev);
}

static struct condition *add_misrouted(const struct learnt *l, struct conditions *ret)
{
	const struct routed_packet *p = &l->losses.misrouted;
	const enum fault fault = routing_fault(p);
	const bool is_cut_off = reach_is_cut_off(l->pods.forward_probe[!ip_is_v4(&p->to)]);
	struct template_values values = {0};
	char ip[IP_STRLEN];
	struct condition *c;
	struct text text;

	if (!fault || (!l->losses.n && !is_cut_off))
		return NULL;
	c = conditions_add(ret, fault, "pod traffic to node %s fails, and ",
			   ip_format(&p->peer, ip));
	c->peer = p->peer;
	text = TEXT_MORE(c->text);
	describe_route(p, &text);
	routing_fill(p, &values);
	condition_set_fix(c, &values);
	if (cidr_is_set(&p->subnet))
		text_add(&TEXT(c->diagnose), "loden why %s", ip_format(&p->to, ip));
	else
		text_add(&TEXT(c->diagnose), "loden doctor");
	return c;
}

static struct condition *add_duplicate(const struct learnt *l, struct conditions *ret)
{
	char ip[IP_STRLEN], mac[MAC_STRLEN];

	if (!l->losses.n || !mac_is_set(&l->losses.duplicate))
		return NULL;
	return conditions_add(
		ret, FAULT_NODE_IP_DUPLICATE,
		"pod traffic fails, and another host on %s has this node's address %s: "
		"%s answers ARP for it",
		TEXT_ESCAPED(l->uplink.name), ip_format(&l->uplink.ip[IPV4], ip),
		mac_format(&l->losses.duplicate, mac));
}

/* Reports that this node publishes an address that it does not have. An address outside the
 * uplink's network is not reported, because it may belong to a NAT gateway. */
static struct condition *add_stale_address(const struct planner *pl, struct conditions *ret)
{
	const struct uplink *u = &pl->learnt.uplink;
	const struct ip *overwritten = &pl->wanted.verdict.overwritten;
	const struct ip *published = ip_is_set(overwritten) ? overwritten : &u->public_ip[IPV4];
	const struct cidr address = cidr_host(published);
	char theirs[IP_STRLEN], ours[IP_STRLEN];

	if (!pl->learnt.losses.all_silent || !is_on_link(u, published) ||
	    host_link_in(&pl->learnt.host, &address))
		return NULL;
	return conditions_add(ret, FAULT_PUBLIC_IP_WRONG,
			      "other nodes send pod traffic to %s%s, but this node's address is %s",
			      ip_format(published, theirs),
			      ip_is_set(overwritten) ? " (public-ip-overwrite)" : "",
			      ip_format(&u->ip[IPV4], ours));
}

/* Reports that the peers may be out of date: the silent node may have a new address, MAC address or
 * key, which this agent has missed. */
static struct condition *add_stale_peers(const struct learnt *l, struct conditions *ret)
{
	char node[IP_STRLEN];

	if (l->losses.first.state != REACH_SILENT || !l->source_problem[0])
		return NULL;
	return conditions_add(ret, FAULT_PEERS_STALE,
			      "pod traffic to node %s fails, and peers may be out of date: %s",
			      ip_format(&l->losses.first.node, node), l->source_problem);
}

struct condition *local_cause_add(const struct planner *pl, struct conditions *ret)
{
	struct condition *c = add_no_carrier(&pl->learnt, ret);

	if (!c)
		c = add_misrouted(&pl->learnt, ret);
	if (!c)
		c = add_duplicate(&pl->learnt, ret);
	if (!c)
		c = add_stale_address(pl, ret);
	if (!c)
		c = add_shortage(&pl->learnt, ret);
	return c ? c : add_stale_peers(&pl->learnt, ret);
}

void local_cause_add_runtime(const char *conf_dir, uint64_t unready_ms, struct status *s)
{
	const bool has_conf =
		s->ready == READY_YES && !conditions_find(&s->conditions, FAULT_CNI_UNUSABLE);

	if (!has_conf || unready_ms > s->started_ms + KUBELET_DELAY_MS ||
	    !conditions_find(&s->conditions, FAULT_RUNTIME_WITHOUT_NETWORK))
		return;
	conditions_add(&s->conditions, FAULT_RUNTIME_NEEDS_RESTART,
		       "no pod can start: %s was removed and is back, but the container runtime "
		       "has not read it again",
		       TEXT_ESCAPED(conf_dir));
}
