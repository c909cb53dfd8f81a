/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/tiers.h"

#include <stdlib.h>

/* The hashes of the matchers `network` and `known`. Class numbers in the kernel depend on these
 * values, so they must not change. */
#define NETWORK_HASH 0x9e3779b97f4a7c15u
#define KNOWN_HASH   0xc2b2ae3d27d4eb4fu

#define ANY_PEER_HASH 0xd6e8feb86659fd93u /* the index key of rules that need no matcher */

#define IF_KNOWN "-any DoesNotExist\n" /* a selector that matches any known labels */

#define BITS_PER_WORK 16384
/* Units of work for clearing the port sets and reading the result. */
#define FLATTEN_WORK  50

/* ---- the three matchers ---- */

/* Acquires or releases the matcher `rest`, which all addresses pass. Its ipBlocks are split into
 * prefixes, unlike those of an ordinary rule for all addresses. */
static void use_rest(struct matchers *ms, uint64_t hash, bool comes)
{
	const struct netpol_peer all[] = {
		{.is_block = true, .block.ip = ip_from_bytes((const uint8_t[4]){0}, 4)},
		{.is_block = true},
	};
	const struct netpol_rule rule = {all, .n_peers = ARRAY_SIZE(all), .blocks_hash = hash};

	if (comes)
		matchers_use_rule(ms, &rule, NETPOL_IN, NETPOL_CLUSTER);
	else
		matchers_drop_rule(ms, &rule, NETPOL_IN);
}

/* Acquires or releases the matchers `known` and `network`. */
static void use_known(struct matchers *ms, const struct cidr network[IPV__COUNT], bool comes)
{
	const struct netpol_peer peers[] = {
		{IF_KNOWN, IF_KNOWN},
		{.pods = "", .of_nodes = true},
		{.is_block = cidr_is_set(&network[IPV4]), .block = network[IPV4]},
		{.is_block = cidr_is_set(&network[IPV6]), .block = network[IPV6]},
	};
	const struct netpol_rule rule = {peers, .n_peers = ARRAY_SIZE(peers),
					 .selectors_hash = KNOWN_HASH, .blocks_hash = NETWORK_HASH};

	if (comes)
		matchers_use_rule(ms, &rule, NETPOL_IN, NETPOL_CLUSTER);
	else
		matchers_drop_rule(ms, &rule, NETPOL_IN);
}

void tiers_follow(struct tiers *t, struct matchers *ms, const struct cidr network[IPV__COUNT])
{
	const uint64_t denials = ms->denials_hash;
	const struct tiers next = {denials ? netpol_hash(5, &denials, sizeof(denials)) : 0,
				   ms->n_pod_denials > 0};

	if (next.rest_hash != t->rest_hash) {
		use_rest(ms, t->rest_hash, false);
		use_rest(ms, next.rest_hash, true);
	}
	if (next.has_known != t->has_known)
		use_known(ms, network, next.has_known);
	*t = next;
}

/* ---- flattening ---- */

/* An entry in the list of the rules that use one matcher. */
struct user {
	size_t place;
	const struct user *next;
};

struct users {
	uint64_t hash;
	const struct user *first;
};

struct tiers_rules {
	const struct judge_pod *pod;
	enum netpol_direction d;
	bool v6;
	struct arena arena;
	/* The rules of the tier Admin, followed by those of the next tier that applies to the
	 * pod. */
	const struct netpol_rule **v;
	size_t n, n_admin, room;
	struct map by_matcher;
	struct portset for_all;

	/* The remaining fields are the state of tiers_flatten() for one class. */
	size_t *chosen; /* the indexes in `v` of the rules that may match */
	size_t n_chosen, room_chosen;
	struct portset allowed, next;
};

struct flattening {
	const struct tiers_rules *rules;
	const struct classes_class *class;
	bool unknown; /* the class may contain any pod, because labels are unknown */
	struct work *work;
	struct portset *allowed; /* the ports that the rules after the current one allow */
	/* The ports that the later tiers allow; NULL = all ports. */
	const struct portset *next;
};

static enum judge_match match_peers(const struct flattening *f, const struct netpol_rule *r)
{
	const struct classes_class *class = f->class;

	if (r->any_peer[f->rules->v6])
		return JUDGE_MATCHES;
	if (!class)
		return JUDGE_MAY_MATCH;
	if (classes_pass(class, r->selectors_hash) || classes_pass(class, r->blocks_hash))
		return JUDGE_MATCHES;
	return f->unknown && r->selects_pods ? JUDGE_MAY_MATCH : JUDGE_MISSES;
}

/* Stores the numbers of the rule's i-th port in `ret`. A named port is resolved at the connection's
 * destination. If the destination pod is not known, the name may match any port. */
static enum judge_match match_port(const struct flattening *f, const struct netpol_rule *r,
				   size_t i, struct netpol_port *ret)
{
	const struct matchers_pass *pass = NULL;

	if (!r->ports[i].name || f->rules->d == NETPOL_IN)
		return judge_port(&r->ports[i], f->rules->pod->item->profile, ret) ? JUDGE_MATCHES
										   : JUDGE_MISSES;
	if (f->class)
		pass = classes_pass(f->class, matchers_hash(r, MATCHERS_PORTS + i));
	if (pass) {
		*ret = (struct netpol_port){r->ports[i].protocol, pass->port, pass->port};
		return JUDGE_MATCHES;
	}
	*ret = (struct netpol_port){r->ports[i].protocol, 0, UINT16_MAX};
	return f->unknown ? JUDGE_MAY_MATCH : JUDGE_MISSES;
}

/* Applies a rule's action to a range of ports. With JUDGE_MAY_MATCH, the rule can deny ports, but
 * never allows any. */
static void decide(const struct flattening *f, enum netpol_action action, enum judge_match match,
		   struct portset_range range)
{
	const bool asks_next = action == NETPOL_PASS && f->next;
	const bool may_deny = asks_next || action == NETPOL_DENY;

	if (match < (may_deny ? JUDGE_MAY_MATCH : JUDGE_MATCHES))
		return;
	f->work->done += range.n / BITS_PER_WORK;
	if (!asks_next)
		portset_fill(f->allowed, range, action != NETPOL_DENY);
	else if (match == JUDGE_MATCHES)
		portset_copy(f->allowed, range, f->next);
	else
		portset_intersect(f->allowed, range, f->next);
}

static void apply_rule(const struct flattening *f, const struct netpol_rule *r)
{
	const enum judge_match peers = match_peers(f, r);
	struct netpol_port p;

	if (!r->n_ports)
		decide(f, r->action, peers, PORTSET_ALL);
	for (size_t i = 0; peers && i < r->n_ports; i++) {
		const enum judge_match port = match_port(f, r, i, &p);

		f->work->done += r->ports[i].name ? 6 : 1;
		if (port)
			decide(f, r->action, MIN(peers, port),
			       portset_range(p.protocol, p.first, p.last));
	}
}

/* Returns whether the rule decides all ports, so that no later rule of its tier counts. */
static bool ends_tier(const struct flattening *f, const struct netpol_rule *r)
{
	const enum judge_match least = r->action == NETPOL_DENY ? JUDGE_MAY_MATCH : JUDGE_MATCHES;

	return !r->n_ports && match_peers(f, r) >= least;
}

/* Applies the rules of one tier. The first matching rule decides, so the rules are applied from the
 * last to the first, and each overwrites the results of the later ones. */
static void apply_tier(const struct flattening *f, const size_t *places, size_t n)
{
	const struct netpol_rule *const *rules = f->rules->v;
	size_t n_reached = 0;

	while (n_reached < n && !ends_tier(f, rules[places[n_reached++]]))
		;
	f->work->done += n_reached;
	while (n_reached)
		apply_rule(f, rules[places[--n_reached]]);
}

static void choose(struct tiers_rules *t, size_t place)
{
	t->chosen = arena_room(&t->arena, t->chosen, t->n_chosen, &t->room_chosen, sizeof(place));
	t->chosen[t->n_chosen++] = place;
}

static void choose_by_hash(struct tiers_rules *t, uint64_t hash)
{
	const struct users *users = map_find(&t->by_matcher, &hash);

	for (const struct user *u = users ? users->first : NULL; u; u = u->next)
		choose(t, u->place);
}

static int by_place(const void *a, const void *b)
{
	const size_t x = *(const size_t *)a, y = *(const size_t *)b;

	return (x > y) - (x < y);
}

/* Lists the rules that may match the class in t->chosen, in their order. A rule may be listed
 * twice, which does no harm. */
static void choose_rules(struct tiers_rules *t, const struct flattening *f)
{
	t->n_chosen = 0;
	if (f->unknown) {
		while (t->n_chosen < t->n)
			choose(t, t->n_chosen);
		return;
	}
	choose_by_hash(t, ANY_PEER_HASH);
	for (size_t i = 0; i < f->class->n_links; i++)
		choose_by_hash(t, f->class->links[i].pass.matcher->hash);
	f->work->done += f->class->n_links + t->n_chosen;
	if (t->n_chosen)
		qsort(t->chosen, t->n_chosen, sizeof(*t->chosen), by_place);
}

/* Returns whether the class may contain any pod. The result is true if `class` is NULL, which
 * stands for all peers. */
static bool is_unknown(const struct classes_class *class)
{
	return !class || (classes_pass(class, NETWORK_HASH) && !classes_pass(class, KNOWN_HASH));
}

const struct portset *tiers_flatten(struct tiers_rules *t, const struct classes_class *class,
				    struct work *work)
{
	struct flattening f = {.rules = t,
			       .class = class,
			       .unknown = is_unknown(class),
			       .work = work,
			       .allowed = &t->allowed};
	size_t n_admin = 0;

	choose_rules(t, &f);
	while (n_admin < t->n_chosen && t->chosen[n_admin] < t->n_admin)
		n_admin++;
	work->done += FLATTEN_WORK;
	portset_fill(&t->allowed, PORTSET_ALL, !t->pod->by_namespace[t->d]);
	if (n_admin < t->n_chosen)
		apply_tier(&f, t->chosen + n_admin, t->n_chosen - n_admin);
	t->next = t->allowed;
	f.next = &t->next;
	apply_tier(&f, t->chosen, n_admin);
	return &t->allowed;
}

const struct portset *tiers_for_all(const struct tiers_rules *t)
{
	return &t->for_all;
}

/* Records that the rule that add_rule() is about to add uses the matcher with this hash. */
static void add_user(struct tiers_rules *t, uint64_t hash)
{
	struct users *users;
	struct user *u;

	if (!hash)
		return;
	users = MAP_GET(&t->by_matcher, struct users, &hash);
	u = arena_new(&t->arena, struct user);
	*u = (struct user){t->n, users->first};
	users->first = u;
}

static void add_rule(struct tiers_rules *t, const struct netpol_rule *r)
{
	add_user(t, r->any_peer[t->v6] ? ANY_PEER_HASH : r->blocks_hash);
	add_user(t, r->selectors_hash);
	t->v = arena_room(&t->arena, t->v, t->n, &t->room, sizeof(const struct netpol_rule *));
	t->v[t->n++] = r;
}

static void add_tier(struct tiers_rules *t, enum netpol_tier tier)
{
	for (size_t i = 0; i < t->pod->n_policies; i++) {
		const struct netpol_policy *policy = t->pod->policies[i]->policy;

		for (size_t k = 0; policy->cluster.tier == tier && k < policy->of[t->d].n; k++)
			add_rule(t, &policy->of[t->d].rules[k]);
	}
}

struct tiers_rules *tiers_rules_new(const struct judge_pod *pod, enum netpol_direction d, bool v6,
				    struct work *work)
{
	struct tiers_rules *t = shared_new(sizeof(*t));

	t->pod = pod;
	t->d = d;
	t->v6 = v6;
	add_tier(t, NETPOL_TIER_ADMIN);
	t->n_admin = t->n;
	add_tier(t, pod->by_namespace[d] ? NETPOL_TIER_NAMESPACE : NETPOL_TIER_BASELINE);
	work->done += t->n;
	t->for_all = *tiers_flatten(t, NULL, work);
	return t;
}

void tiers_rules_free(struct tiers_rules *t)
{
	if (!t)
		return;
	arena_fini(&t->arena);
	map_fini(&t->by_matcher);
	shared_unref(t);
}
