/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_ROUTE_LOOKUP_H
#define MODEL_ROUTE_LOOKUP_H
/* The route that the kernel chooses for a packet, and its form as a fact (model/health/facts.h):
 *
 *	unicast default via 10.8.0.1 dev tun0 table 52 tunnel rule 5270 main 10.244.2.0/24 proto 76
 *	none error 22 Invalid argument main 10.244.2.0/25 proto 3 rejects
 *
 * Releases up to 0.6.0 write nothing from "tunnel" on. */

#include "model/health/facts.h"
#include "model/link.h"

#define ROUTE_LOOKUP_TABLE_MAIN 254 /* linux/rtnetlink.h */

/* A rule of policy routing (ip-rule(8)). */
struct routing_rule {
	unsigned priority, table;
	struct cidr from, to; /* unset = any */
	bool rejects, more_selectors;
};

/* The result of a route lookup. A zeroed struct means that the route is unknown. */
struct route_lookup {
	bool known;
	bool none; /* the kernel does not send the packet, because of `error` */
	bool unicast, local;
	unsigned error, table;
	struct cidr dst; /* unset = a default route */
	struct ip via, src;
	char dev[4 * LINK_NAME_SIZE]; /* escaped as in facts */
	bool tunnel;		      /* `dev` is a tunnel */
	unsigned mtu, configured_mtu; /* `mtu` may be learned from ICMP; 0 = the MTU of `dev` */
	bool has_rule;		      /* a rule has rejected the packet, or has chosen `table` */
	unsigned rule_priority;

	/* The best route of the main table, also if a rule bypasses it. */
	struct main_route {
		struct cidr dst; /* unset = none, or a default route */
		unsigned protocol;
		bool rejects, on_link;
	} main;
};

bool route_lookup_rule_selects(const struct routing_rule *rule, const struct ip *from,
			       const struct ip *to);
/* Returns whether the rule has led to this result for a packet with these addresses. */
bool route_lookup_is_by_rule(const struct route_lookup *r, const struct routing_rule *rule,
			     const struct ip *from, const struct ip *to);
/* Returns whether the route is in a table that none of the kernel's default rules chooses. */
bool route_lookup_is_policy_routed(const struct route_lookup *r);
/* Returns "blackhole", "unreachable" or "prohibit", by the error; NULL = no such route matches. */
const char *route_lookup_reject_type(const struct route_lookup *r);
/* Returns the route's destination as ip(8) prints it. */
const char *route_lookup_label(const struct route_lookup *r, char buf[CIDR_STRLEN]);

/* Writes the value of the fact. `error_text` describes r->error. */
void route_lookup_format(const struct route_lookup *r, const char *error_text, struct text *t);
struct route_lookup route_lookup_parse(const struct fact *f);

#endif
