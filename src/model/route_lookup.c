/* SPDX-License-Identifier: Apache-2.0 */
#include "model/route_lookup.h"

#include <errno.h>

/* Routing table numbers from linux/rtnetlink.h. The main table, 254, lies between these two. */
#define TABLE_DEFAULT 253
#define TABLE_LOCAL   255

bool route_lookup_rule_selects(const struct routing_rule *rule, const struct ip *from,
			       const struct ip *to)
{
	if (rule->from.len && !cidr_contains(&rule->from, from))
		return false;
	return !rule->to.len || cidr_contains(&rule->to, to);
}

bool route_lookup_is_by_rule(const struct route_lookup *r, const struct routing_rule *rule,
			     const struct ip *from, const struct ip *to)
{
	if (!route_lookup_rule_selects(rule, from, to))
		return false;
	if (r->none)
		return rule->rejects && !rule->more_selectors;
	return route_lookup_is_policy_routed(r) && rule->table == r->table;
}

bool route_lookup_is_policy_routed(const struct route_lookup *r)
{
	return r->table && (r->table < TABLE_DEFAULT || r->table > TABLE_LOCAL);
}

const char *route_lookup_reject_type(const struct route_lookup *r)
{
	switch (r->error) {
	case EINVAL:
		return "blackhole";
	case EHOSTUNREACH:
		return "unreachable";
	case EACCES:
		return "prohibit";
	}
	return NULL;
}

const char *route_lookup_label(const struct route_lookup *r, char buf[CIDR_STRLEN])
{
	return r->dst.len ? cidr_format(&r->dst, buf) : "default";
}

static void format_route(const struct route_lookup *r, struct text *t)
{
	const char *type = r->local ? "local" : "other";
	char buf[CIDR_STRLEN];

	text_add(t, "%s %s", r->unicast ? "unicast" : type, route_lookup_label(r, buf));
	if (ip_is_set(&r->via))
		text_add(t, " via %s", ip_format(&r->via, buf));
	text_add(t, " dev %s table %u", r->dev, r->table);
	if (ip_is_set(&r->src))
		text_add(t, " src %s", ip_format(&r->src, buf));
	if (r->mtu)
		text_add(t, " mtu %u", r->mtu);
	if (r->configured_mtu)
		text_add(t, " limit %u", r->configured_mtu);
	if (r->tunnel)
		text_add(t, " tunnel");
}

void route_lookup_format(const struct route_lookup *r, const char *error_text, struct text *t)
{
	char buf[CIDR_STRLEN];

	if (r->none)
		text_add(t, "none error %u %s", r->error, error_text);
	else
		format_route(r, t);
	if (r->has_rule)
		text_add(t, " rule %u", r->rule_priority);
	if (r->main.dst.len)
		text_add(t, " main %s proto %u%s%s", cidr_format(&r->main.dst, buf),
			 r->main.protocol, r->main.rejects ? " rejects" : "",
			 r->main.on_link ? " on-link" : "");
}

struct route_lookup route_lookup_parse(const struct fact *f)
{
	char word[FACT_VALUE_SIZE];
	struct route_lookup r = {
		.known = true,
		.none = fact_has(f, "none"),
		.unicast = fact_has(f, "unicast"),
		.local = fact_has(f, "local"),
		.error = (unsigned)fact_number(f, "error"),
		.table = (unsigned)fact_number(f, "table"),
		.via = fact_ip(f, "via"),
		.src = fact_ip(f, "src"),
		.tunnel = fact_has(f, "tunnel"),
		.mtu = (unsigned)fact_number(f, "mtu"),
		.configured_mtu = (unsigned)fact_number(f, "limit"),
		.has_rule = fact_has(f, "rule"),
		.rule_priority = (unsigned)fact_number(f, "rule"),
		.main = {.protocol = (unsigned)fact_number(f, "proto"),
			 .rejects = fact_has(f, "rejects"),
			 .on_link = fact_has(f, "on-link")},
	};

	if (text_begins(f->value, "? "))
		return (struct route_lookup){0};
	cidr_parse(fact_after(f, r.local ? "local" : "unicast", word), &r.dst);
	cidr_parse(fact_after(f, "main", word), &r.main.dst);
	if (!*fact_after(f, "dev", word))
		fact_after(f, "by", word); /* doctor up to 0.6.0 wrote "by" for "dev" */
	text_copy(r.dev, sizeof(r.dev), word);
	return r;
}
