/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/blame.h"

/* Limits the time of count_classes(): it reads about this many links between a class and a
 * matcher. */
#define SAMPLE_LINKS 100000

struct tenant {
	struct store_key key;
	/* A hash of the namespace's matchers in the class that count_classes() is reading. */
	uint64_t hash;
	uint64_t n_classes, cost;
	const struct netpol_item *worst;
	uint64_t worst_cost;
};

struct use {
	const struct netpol_policy *policy;
	const struct netpol_item *item;
	uint64_t n_pods;
};

struct ranking {
	const struct matchers *matchers;
	enum blame_resource resource;
	struct map tenants;
};

static struct tenant *tenant_of(struct ranking *r, const char *namespace)
{
	const struct store_key key = store_key(namespace);

	return MAP_GET(&r->tenants, struct tenant, &key);
}

/* Counts, for each namespace, the classes that would exist if there were only the matchers of that
 * namespace. */
static void count_classes(struct ranking *r, const struct classes *classes)
{
	struct map seen = {0};

	for (size_t i = 0, n = 0; i < classes->by_number.n && n < SAMPLE_LINKS; i++) {
		const struct classes_class *c = classes_at(classes, i);

		for (size_t k = 0; k < c->n_links; k++, n++) {
			const struct matchers_pass *pass = &c->links[k].pass;

			tenant_of(r, pass->matcher->namespace)->hash +=
				pass->matcher->hash + pass->port;
		}
		for (size_t k = 0; k < c->n_links; k++) {
			struct tenant *t = tenant_of(r, c->links[k].pass.matcher->namespace);

			t->n_classes += t->hash && !map_find(&seen, &t->hash);
			MAP_GET(&seen, uint64_t, &t->hash);
			t->hash = 0;
		}
	}
	map_fini(&seen);
}

/* Estimates how many class members a matcher is responsible for. The members of a class are divided
 * among its matchers. Only a sample of the classes is read. */
static uint64_t count_members(const struct matcher *m)
{
	const struct classes_link *link = m->classes;
	uint64_t sum = 0, n = 0;

	for (; link && n < 100; link = link->next, n++)
		sum += (link->class->n_members[IPV4] + link->class->n_members[IPV6]) /
		       link->class->n_links;
	return n ? sum * m->n_classes / n : 0;
}

static uint64_t cost_of_rule(const struct ranking *r, const struct netpol_rule *rule,
			     enum netpol_direction d, const struct tenant *t, uint64_t n_pods)
{
	const uint64_t n_cells = r->resource == BLAME_CELLS ? n_pods * blocks_count_ports(rule) : 0;
	uint64_t cost = n_pods + (rule->any_peer[IPV4] || rule->any_peer[IPV6] ? n_cells : 0);

	for (size_t slot = 0; slot < matchers_slots(rule, d); slot++) {
		const struct matcher *m = matchers_find(r->matchers, rule, slot);
		const uint64_t n_users = m ? MAX(m->n_users, n_pods) : 0;

		if (!n_users)
			continue;
		switch (r->resource) {
		case BLAME_MEMBERS:
			cost += (m->n_candidates + (m->is_blocks ? 0 : count_members(m))) * n_pods /
				n_users;
			break;
		case BLAME_CELLS:
			cost += MIN(m->n_classes, t->n_classes + 1) *
				(slot < MATCHERS_PORTS ? n_cells : n_pods);
			break;
		case BLAME_MATCHING:
			cost += m->work * n_pods / n_users;
			break;
		}
	}
	return cost;
}

/* Adds the cost of a policy to its namespace, and tracks the namespace's costliest policy. */
static void charge(struct ranking *r, const struct use *u)
{
	struct tenant *t = tenant_of(r, u->item->profile->namespace);
	/* Prefixes are counted from the policy, because its matchers may not exist yet. */
	uint64_t cost = u->n_pods + (r->resource == BLAME_MEMBERS ? u->policy->size.prefixes : 0);

	for (enum netpol_direction d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		for (size_t i = 0; i < u->policy->of[d].n; i++)
			cost += cost_of_rule(r, &u->policy->of[d].rules[i], d, t, u->n_pods);
	}
	t->cost += cost;
	if (cost > t->worst_cost) {
		t->worst = u->item;
		t->worst_cost = cost;
	}
}

const struct netpol_item *blame_policy(const struct local_pods *own, const struct matchers *ms,
				       const struct classes *classes, enum blame_resource resource)
{
	struct ranking r = {ms, resource};
	struct tenant worst = {0};
	struct map uses = {0};
	uint64_t n_tiered = 0;

	for (const struct local_pod *p = own->v; p < own->v + own->n; p++) {
		n_tiered += !p->pod.over && (p->pod.tiered[NETPOL_IN] || p->pod.tiered[NETPOL_OUT]);
		for (size_t i = 0; !p->pod.over && i < p->pod.n_policies; i++) {
			struct use *u;

			if (!judge_enforces(&p->pod, p->pod.policies[i]))
				break;
			u = map_get(&uses, &p->pod.policies[i]->policy, sizeof(void *), sizeof(*u));
			u->item = p->pod.policies[i];
			u->n_pods++;
		}
	}
	if (resource == BLAME_CELLS)
		count_classes(&r, classes);
	for (size_t i = 0; i < uses.n; i++)
		charge(&r, map_at(&uses, i));
	for (size_t i = 0; i < r.tenants.n; i++) {
		struct tenant *t = map_at(&r.tenants, i);

		/* Each class needs cells for every local pod that has ClusterNetworkPolicy
		 * rules. */
		t->cost += t->n_classes * n_tiered;
		if (t->worst && t->cost > worst.cost)
			worst = *t;
	}
	map_fini(&uses);
	map_fini(&r.tenants);
	return worst.worst;
}
