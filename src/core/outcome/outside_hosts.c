/* SPDX-License-Identifier: Apache-2.0 */
#include "core/outcome/outside_hosts.h"

#include <errno.h>

struct ip outside_hosts_internet(bool v6)
{
	struct ip ip = {0};

	ip_parse(v6 ? "2001:503:ba3e::2:30" : "198.41.0.4", &ip); /* a.root-servers.net */
	return ip;
}

static bool is_usable(const struct ip *ip, const struct outside_route *route)
{
	/* A pod cannot reach the link-local addresses of another link. */
	return ip_is_set(ip) && !ip_is_link_local(ip) && ip_is_v4(ip) == ip_is_v4(&route->to);
}

struct service_address outside_hosts_target(const struct outside_hosts *h,
					    const struct round_outside *settings,
					    const struct outside_route *route,
					    const struct ip *name_server)
{
	const struct ip *gateway = &route->lookup.via;
	const bool has_gateway = is_usable(gateway, route) && !route->is_pod_link;

	if (!settings->has_address || ip_is_set(&settings->address.ip))
		return settings->address;
	/* The name server is the fallback, because the gateways of clouds answer nothing. */
	if (is_usable(name_server, route) && (h->is_name_servers_turn || !has_gateway))
		return (struct service_address){*name_server, SERVICE_DNS_PORT};
	return has_gateway ? (struct service_address){*gateway, SERVICE_DNS_PORT}
			   : (struct service_address){0};
}

/* Returns whether no route matches, or a routing rule rejects the packet. Other errors of the
 * lookup do not count, because they have other causes, such as rp_filter. */
static bool is_route_missing(const struct outside_route *r)
{
	return r->lookup.none && (r->lookup.error == ENETUNREACH || r->lookup.has_rule);
}

/* Returns whether the route sends internet traffic to a pod interface or one of Loden's, without a
 * next hop. A route with a next hop is accepted, because a pod may be a router on purpose. */
static bool is_misrouted(const struct outside_route *r)
{
	return r->lookup.unicast && r->is_pod_link && !ip_is_set(&r->lookup.via);
}

void outside_hosts_take(struct outside_hosts *h, const struct observation *o,
			const struct outside_route *route, uint64_t now_ms,
			bool works[WORKED__COUNT])
{
	const bool has_failed = observation_has_failed(ROUND_OUTSIDE_ADDRESS, o);
	const bool lacks_route = is_route_missing(route) || is_misrouted(route);

	/* Keep the first failure of a series, because it names the host that has answered before.
	 * Replace it only with a failure that affects pods but not the node. */
	if (!has_failed || !h->n_failed || observation_is_only_for_pods(ROUND_OUTSIDE_ADDRESS, o))
		h->last = *o;
	h->route = *route;
	h->pause = NULL;
	h->observed_ms = now_ms;
	h->n_failed = has_failed ? h->n_failed + 1 : 0;
	h->n_misrouted = lacks_route ? h->n_misrouted + 1 : 0;
	h->is_name_servers_turn ^= has_failed;
	works[WORKED_DEFAULT_ROUTE] = route->lookup.unicast && !lacks_route;
	works[WORKED_OUTSIDE_ADDRESS] = o->by != OUTCOME_BY_NOBODY &&
					round_is_expected(ROUND_OUTSIDE_ADDRESS, o->probe.reply);
}

static bool has_lost_route(const struct outside_hosts *h, const struct worked *worked)
{
	return h->n_misrouted && (is_misrouted(&h->route) || worked->has[WORKED_DEFAULT_ROUTE]);
}

/* Returns whether the outside host may merely have begun to ignore probes, like a router with a new
 * firewall. That is likely if the node gets no answer either, while outside names still resolve. */
static bool may_ignore_probes(const struct outside_hosts *h)
{
	return h->has_other_evidence &&
	       !observation_is_only_for_pods(ROUND_OUTSIDE_ADDRESS, &h->last);
}

static bool has_lost_host(const struct outside_hosts *h, const struct worked *worked)
{
	return h->n_failed && worked->has[WORKED_OUTSIDE_ADDRESS] && !may_ignore_probes(h);
}

bool outside_hosts_is_failing(const struct outside_hosts *h, const struct worked *worked)
{
	return has_lost_route(h, worked) || has_lost_host(h, worked);
}

static void add_lost_route(const struct outside_route *r, const char *run_dir,
			   struct conditions *ret)
{
	const char *family = ip_is_v4(&r->to) ? "4" : "6";
	char prefix[CIDR_STRLEN], table[12];
	const char *label = route_lookup_label(&r->lookup, prefix);
	struct condition *c;

	if (is_route_missing(r)) {
		if (r->lookup.has_rule)
			c = conditions_add(
				ret, FAULT_NO_DEFAULT_ROUTE,
				"ip rule %u now rejects the IPv%s traffic of pods to the internet",
				r->lookup.rule_priority, family);
		else
			c = conditions_add(
				ret, FAULT_NO_DEFAULT_ROUTE,
				"this node has lost its IPv%s default route, so pods cannot reach "
				"the internet",
				family);
		condition_advise(c, "Restore the default route, or remove the rule that rejects:");
		condition_command(c, "ip -%s rule; ip -%s route", family, family);
		condition_advise(c, "If that is intended, delete %s/%s", TEXT_ESCAPED(run_dir),
				 worked_file(WORKED_DEFAULT_ROUTE));
		return;
	}
	text_add(&TEXT(table), "%u", r->lookup.table);
	c = conditions_add(ret, FAULT_DEFAULT_ROUTE_TO_POD,
			   "the route %s sends traffic for the internet to the pod interface %s",
			   label, r->lookup.dev);
	condition_set_fix(c, TEMPLATE_OF("family", family, "prefix", label, "link", r->lookup.dev,
					 "table", table));
}

static void add_unreached(const struct observation *o, const struct worked *worked,
			  struct conditions *ret)
{
	const bool has_worked = worked->has[WORKED_OUTSIDE_ADDRESS];
	char ip[IP_STRLEN];
	struct condition *c = conditions_add(
		ret, has_worked ? FAULT_OUTSIDE_UNREACHABLE : FAULT_OUTSIDE_NEVER_REACHED,
		"%s %s the outside host %s on TCP port %u",
		o->by == OUTCOME_BY_NODE ? "this node" : "pods here",
		has_worked ? "can no longer reach" : "cannot reach", ip_format(&o->probe.to.ip, ip),
		o->probe.to.port);
	struct text more = TEXT_MORE(c->text);

	if (observation_is_only_for_pods(ROUND_OUTSIDE_ADDRESS, o))
		text_add(&more, ", but the node itself can");
	else if (o->by == OUTCOME_BY_CANARY)
		text_add(&more, ", nor can the node itself");
	if (has_worked)
		condition_advise(
			c, "If that is intended, set FLANNELD_PROBE_ADDRESS, or delete %s/%s",
			TEXT_ESCAPED(worked->run_dir), worked_file(WORKED_OUTSIDE_ADDRESS));
	text_add(&TEXT(c->diagnose), "loden doctor");
}

/* Returns the outcome without its probe. If no outside host has ever answered, the outcome usually
 * has no reason, so that reports omit it (outcome_is_omitted()). */
static struct outcome judge(const struct outside_hosts *h, const struct worked *worked)
{
	const bool has_answered = h->last.by != OUTCOME_BY_NOBODY &&
				  round_is_expected(ROUND_OUTSIDE_ADDRESS, h->last.probe.reply);
	struct outcome o = {.observed_ms = h->observed_ms,
			    .is_pending = outside_hosts_is_failing(h, worked),
			    .observer = h->last.by};

	if (h->pause)
		o.reason = h->pause;
	else if (has_lost_route(h, worked))
		o.reason = "pods have no route to the internet";
	else if (has_answered)
		o.state = OUTCOME_OK;
	else if (has_lost_host(h, worked))
		o.reason = "the last probe got no answer";
	else if (worked->has[WORKED_OUTSIDE_ADDRESS])
		o.reason = "no gateway or name server answers probes";
	return o;
}

void outside_hosts_status(const struct outside_hosts *h, const struct worked *worked,
			  struct status *s)
{
	struct outcome *o = &s->outcomes[OUTCOME_OUTSIDE];
	const bool stays_without_route = h->n_misrouted >= OBSERVATION_FAILURES;

	*o = judge(h, worked);
	if (has_lost_route(h, worked))
		o->probe = (struct outcome_probe){.from = h->route.from, .to = h->route.to};
	else if (has_lost_host(h, worked))
		o->probe = observation_probe(&h->last);
	if (stays_without_route && has_lost_route(h, worked))
		add_lost_route(&h->route, worked->run_dir, &s->conditions);
	else if (stays_without_route && h->last.by == OUTCOME_BY_NOBODY)
		conditions_add(&s->conditions, FAULT_OUTSIDE_NEVER_REACHED,
			       "pods here have no route to the internet");
	if (h->n_failed >= OBSERVATION_FAILURES &&
	    (has_lost_host(h, worked) || !worked->has[WORKED_OUTSIDE_ADDRESS]))
		add_unreached(&h->last, worked, &s->conditions);
}
