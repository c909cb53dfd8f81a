/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/sbr.h"

#define FIRST_TABLE 100

static uint32_t free_table(const struct sbr_input *in, uint32_t table)
{
	for (size_t i = 0; i < in->n_tables;) {
		if (in->tables[i++] == table) {
			table++;
			i = 0;
		}
	}
	return table;
}

static bool belongs(const struct sbr_route *r, const struct cidr *subnet)
{
	return cidr_contains(subnet, &r->src) || cidr_contains(subnet, &r->gw) ||
	       (!ip_is_set(&r->src) && !ip_is_set(&r->gw));
}

struct sbr_plan sbr_plan(const struct sbr_input *in, struct arena *a)
{
	struct sbr_plan plan = {0};
	uint32_t table = FIRST_TABLE;

	/* Allocate for the worst case. Each address needs a rule, a gateway, a copy of each route
	 * and a hint. Each route needs one deletion. */
	plan.ops = arena_array(a, struct sbr_op, in->n_ips * (3 + in->n_routes) + in->n_routes);
	for (size_t i = 0; i < in->n_ips; i++) {
		const struct cni_ip *ip = &in->ips[i];
		const struct ip *fixed = &in->gateways[ip_is_v4(&ip->address.ip) ? IPV4 : IPV6];
		const struct ip *gateway = ip_is_set(fixed) ? fixed : &ip->gateway;

		table = free_table(in, table);
		plan.ops[plan.n++] = (struct sbr_op){SBR_RULE, .table = table, .i = i};
		if (ip_is_set(gateway))
			plan.ops[plan.n++] = (struct sbr_op){
				SBR_GATEWAY,
				.table = table,
				.i = i,
				.gateway = *gateway,
			};
		for (size_t k = 0; k < in->n_routes; k++) {
			if (belongs(&in->routes[k], &ip->address))
				plan.ops[plan.n++] =
					(struct sbr_op){SBR_COPY, .table = table, .i = k};
		}
		table++;
	}
	for (size_t i = 0; i < in->n_ips && in->hints; i++)
		plan.ops[plan.n++] = (struct sbr_op){SBR_HINT, .optional = true, .i = i};
	/* Delete the routes with a gateway first. Such a route can be restored only after the route
	 * to the gateway's subnet. */
	for (int with_gw = 1; with_gw >= 0; with_gw--) {
		for (size_t k = 0; k < in->n_routes; k++) {
			const struct sbr_route *r = &in->routes[k];

			if (ip_is_set(&r->gw) == with_gw && (!in->hints || !r->on_link))
				plan.ops[plan.n++] =
					(struct sbr_op){SBR_DELETE, .optional = in->hints, .i = k};
		}
	}
	return plan;
}
