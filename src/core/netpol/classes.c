/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/classes.h"

#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "core/netpol/blocks.h"

#define PORT_BITS 16

struct passed {
	uint64_t *v;
	size_t n, room;
};

/* Tests that only peers with some property can pass: a label, a namespace or a prefix. So a peer is
 * not tried with all tests. */
struct candidates {
	struct cidr prefix; /* unset = the property is a text */
	uint64_t hash;
	uint32_t *tests;
	size_t n, room;
};

struct build {
	struct classes *c;
	const struct own *own;
	bool v6;
	struct candidates *all;
	size_t n, room;
	struct index by_hash;
	uint64_t lengths; /* of prefixes, a bit for each step */
	uint32_t test;	  /* whose block is being cut */
	struct passed passed;
	struct passed *of_profile; /* by its number; v NULL = not yet known */
	classes_fn *fn;
	void *arg;
};

void classes_fini(struct classes *c)
{
	arena_fini(&c->arena);
	index_fini(&c->by_test);
	index_fini(&c->by_passed);
	index_fini(&c->by_number);
	*c = (struct classes){0};
}

bool classes_are_complete(const struct classes *c)
{
	return c->arena.used_bytes <= c->most_bytes;
}

/* ---- tests ---- */

static uint64_t hash_port(const char *name)
{
	return netpol_hash(4, name, strlen(name));
}

static const struct classes_test *find_test(const struct classes *c, uint64_t hash)
{
	size_t i;

	for (struct index_walk w = index_walk(&c->by_test, hash); index_next(&w, &i);) {
		if (c->tests[i].hash == hash)
			return &c->tests[i];
	}
	return NULL;
}

const struct classes_test *classes_of_peer(const struct classes *c, const struct netpol_peer *peer)
{
	return find_test(c, peer->hash);
}

const struct classes_test *classes_of_port(const struct classes *c, const char *name)
{
	return find_test(c, hash_port(name));
}

static struct candidates *find_candidates(const struct build *b, uint64_t hash,
					  const struct cidr *prefix)
{
	size_t i;

	for (struct index_walk w = index_walk(&b->by_hash, hash); index_next(&w, &i);) {
		if (b->all[i].hash == hash && cidr_eq(&b->all[i].prefix, prefix))
			return &b->all[i];
	}
	return NULL;
}

static void add_candidate(struct build *b, uint64_t hash, const struct cidr *prefix)
{
	struct arena *a = &b->c->arena;
	struct candidates *to = find_candidates(b, hash, prefix);

	if (!to) {
		b->all = arena_room(a, b->all, b->n, &b->room, sizeof(*b->all));
		to = &b->all[b->n];
		*to = (struct candidates){*prefix, hash, arena_new(a, uint32_t), 0, 1};
		index_add(&b->by_hash, hash, b->n++);
	}
	to->tests = arena_room(a, to->tests, to->n, &to->room, sizeof(*to->tests));
	to->tests[to->n++] = b->test;
}

static uint64_t hash_prefix(const struct cidr *prefix)
{
	return hash_bytes(HASH_SEED, prefix, sizeof(*prefix));
}

static void add_prefix(void *arg, const struct cidr *prefix)
{
	struct build *b = arg;

	if (!classes_are_complete(b->c))
		return;
	b->lengths |= 1ull << prefix->len / BLOCKS_STEP;
	add_candidate(b, hash_prefix(prefix), prefix);
}

/* The first label that a selector needs, in `namespace` or anywhere (""). The hash is that of the
 * label's line. If it needs none, that of the namespace alone. */
static uint64_t hash_property(const char *namespace, const char *selector)
{
	const uint64_t h = hash_text(HASH_SEED, namespace);
	const size_t n_key = strcspn(selector, " ");
	const char *value;

	if (!text_begins(selector + n_key, " In "))
		return h;
	value = selector + n_key + strlen(" In ");
	if (value[strcspn(value, ",\n")] == ',')
		return h;
	return hash_bytes(hash_bytes(h, selector, n_key + 1), value, strcspn(value, "\n"));
}

static void add_test(struct build *b, struct classes_test test)
{
	const struct netpol_peer *p = test.peer;
	struct classes *c = b->c;

	if (find_test(c, test.hash))
		return;
	b->test = (uint32_t)c->n_tests;
	if (!p || p->pods) {
		add_candidate(
			b,
			hash_property(p && !p->namespaces ? test.namespace : "", p ? p->pods : ""),
			&(struct cidr){0});
	} else if (p->is_block && ip_is_v4(&p->block.ip) != b->v6) {
		test.too_large =
			blocks_cut(p, LIMIT_NETPOL_PREFIXES, NULL, NULL) > LIMIT_NETPOL_PREFIXES;
		if (!test.too_large)
			blocks_cut(p, LIMIT_NETPOL_PREFIXES, add_prefix, b);
	}
	c->tests = arena_room(&c->arena, c->tests, c->n_tests, &c->room_tests, sizeof(test));
	c->tests[c->n_tests] = test;
	index_add(&c->by_test, test.hash, c->n_tests++);
}

static void add_tests(struct build *b, const struct netpol_item *policy, enum netpol_direction d)
{
	const struct netpol_side *side = &policy->policy->of[d];
	const char *namespace = policy->profile->namespace;

	for (size_t k = 0; k < side->n; k++) {
		const struct netpol_rule *r = &side->rules[k];

		for (size_t i = 0; i < r->n_peers; i++)
			add_test(b,
				 (struct classes_test){r->peers[i].hash, &r->peers[i], namespace});
		for (size_t i = 0; d == NETPOL_OUT && i < r->n_ports; i++) {
			if (r->ports[i].name)
				add_test(b, (struct classes_test){hash_port(r->ports[i].name),
								  .port = r->ports[i].name});
		}
	}
}

/* ---- peers ---- */

static void pass(struct build *b, struct passed *p, uint64_t what)
{
	p->v = arena_room(&b->c->arena, p->v, p->n, &p->room, sizeof(*p->v));
	p->v[p->n++] = what;
}

/* `peer` is filled in when a test first needs it, because finding its namespace takes a SHA-512. */
static void try_pod(struct build *b, uint64_t property, const struct netpol_item *pod,
		    struct judge_peer *peer)
{
	const struct candidates *some = find_candidates(b, property, &(struct cidr){0});

	if (some && !peer->profile)
		*peer = judge_peer(b->own->store, &(struct ip){0}, pod);
	for (size_t i = 0; some && i < some->n; i++) {
		const struct classes_test *t = &b->c->tests[some->tests[i]];
		const uint16_t port = t->peer ? 0 : netpol_resolve(peer->profile->ports, t->port);

		if (t->peer ? judge_matches(t->peer, t->namespace, peer) : port != 0)
			pass(b, &b->passed, (uint64_t)some->tests[i] << PORT_BITS | port);
	}
}

static const struct passed *try_profile(struct build *b, const struct netpol_item *pod)
{
	const struct netpol_profile *p = pod->profile;
	/* A deleted pod's profile is of another store. */
	const bool known =
		p->number < b->own->store->n_profiles && b->own->store->profiles[p->number] == p;
	struct passed *ret =
		known ? &b->of_profile[p->number] : arena_new(&b->c->arena, struct passed);
	struct judge_peer peer = {0};

	if (ret->room)
		return ret;
	b->passed.n = 0;
	for (int anywhere = 0; anywhere < 2; anywhere++) {
		const uint64_t h = hash_text(HASH_SEED, anywhere ? "" : p->namespace);

		try_pod(b, h, pod, &peer);
		for (const char *line = p->labels, *end; (end = strchr(line, '\n')); line = end + 1)
			try_pod(b, hash_bytes(h, line, (size_t)(end - line)), pod, &peer);
	}
	*ret = (struct passed){.n = b->passed.n, .room = 1};
	if (ret->n)
		ret->v = memcpy(arena_array(&b->c->arena, uint64_t, ret->n), b->passed.v,
				ret->n * sizeof(*ret->v));
	return ret;
}

static void try_blocks(struct build *b, const struct cidr *members)
{
	for (unsigned len = BLOCKS_STEP; len <= members->len; len += BLOCKS_STEP) {
		const struct candidates *some;
		struct cidr prefix;

		if (!(b->lengths >> len / BLOCKS_STEP & 1))
			continue;
		prefix = cidr_masked(&(struct cidr){members->ip, (uint8_t)len});
		some = find_candidates(b, hash_prefix(&prefix), &prefix);
		for (size_t i = 0; some && i < some->n; i++)
			pass(b, &b->passed, (uint64_t)some->tests[i] << PORT_BITS);
	}
}

/* ---- classes ---- */

/* The sum does not depend on the order of the tests. If two classes get one number, the later one
 * takes the next. */
static uint32_t free_number(struct classes *c, const struct passed *p)
{
	uint64_t sum = 0;
	uint32_t number;
	size_t i;

	for (size_t k = 0; k < p->n; k++)
		sum += c->tests[p->v[k] >> PORT_BITS].hash * (2 * (p->v[k] & UINT16_MAX) + 1);
	for (number = (uint32_t)(sum >> 32);; number++) {
		bool taken = number == CLASSES_ANY;

		for (struct index_walk w = index_walk(&c->by_number, number); index_next(&w, &i);)
			taken |= c->v[i].number == number;
		if (!taken)
			return number;
	}
}

static int by_value(const void *a, const void *b)
{
	const uint64_t x = *(const uint64_t *)a, y = *(const uint64_t *)b;

	return (x > y) - (x < y);
}

static uint32_t class_of(struct classes *c, struct passed *p, const struct netpol_profile *profile)
{
	const size_t bytes = p->n * sizeof(*p->v);
	struct classes_class new = {.profile = profile, .n_passed = p->n};
	uint64_t hash;
	size_t i;

	p->v = arena_room(&c->arena, p->v, p->n, &p->room, sizeof(*p->v)); /* never NULL */
	qsort(p->v, p->n, sizeof(*p->v), by_value);
	hash = hash_bytes(HASH_SEED, p->v, bytes);
	for (struct index_walk w = index_walk(&c->by_passed, hash); index_next(&w, &i);) {
		if (c->v[i].n_passed == p->n && memcmp(c->v[i].passed, p->v, bytes) == 0)
			return c->v[i].number;
	}
	new.number = free_number(c, p);
	new.passed = memcpy(arena_calloc(&c->arena, 1, bytes), p->v, bytes);
	for (i = 0; i < p->n; i++) {
		struct classes_test *t = &c->tests[p->v[i] >> PORT_BITS];

		t->classes = arena_room(&c->arena, t->classes, t->n_classes, &t->room,
					sizeof(*t->classes));
		t->classes[t->n_classes++] = (uint32_t)c->n;
	}
	c->v = arena_room(&c->arena, c->v, c->n, &c->room, sizeof(new));
	c->v[c->n] = new;
	index_add(&c->by_passed, hash, c->n);
	index_add(&c->by_number, new.number, c->n++);
	return new.number;
}

/* A pod that passes no test of its own has the class of its prefix. */
static bool has_own_class(struct build *b, const struct netpol_item *pod)
{
	return pod && classes_are_complete(b->c) && try_profile(b, pod)->n;
}

/* `pod` NULL = the members are those of a prefix. */
static uint32_t number_of(struct build *b, const struct cidr *members,
			  const struct netpol_item *pod)
{
	const struct passed *own = pod ? try_profile(b, pod) : &(struct passed){0};

	b->passed.n = 0;
	for (size_t i = 0; i < own->n; i++)
		pass(b, &b->passed, own->v[i]);
	try_blocks(b, members);
	return class_of(b->c, &b->passed, pod ? pod->profile : NULL);
}

static void sort_in(struct build *b, const struct cidr *members, const struct netpol_item *pod)
{
	b->fn(b->arg, members, number_of(b, members, pod));
}

static void sort_pod(struct build *b, const struct netpol_item *pod, const struct ip *ip)
{
	if (ip_is_set(ip) && has_own_class(b, pod) && own_item_at(b->own, ip) == pod)
		sort_in(b, &(struct cidr[]){cidr_host(ip)}[0], pod);
}

static void sort_waiting(struct build *b)
{
	const struct own *own = b->own;
	const struct cidr *subnet = &own->subnet[b->v6];

	for (size_t i = 0; i < b->n; i++) {
		const struct cidr *prefix = &b->all[i].prefix;

		if (prefix->len > subnet->len && cidr_contains(subnet, &prefix->ip))
			return;
	}
	b->c->of_waiting = arena_array(&b->c->arena, uint32_t, own->n);
	for (size_t i = 0; i < own->n; i++) {
		if (own_waits(&own->v[i]) && has_own_class(b, own->v[i].pod.item))
			b->c->of_waiting[i] = number_of(b, subnet, own->v[i].pod.item);
	}
}

void classes_build(struct classes *c, const struct own *own, bool v6, classes_fn *fn, void *arg)
{
	struct build b = {.c = c, .own = own, .v6 = v6, .fn = fn, .arg = arg};
	const struct netpol_item *item;
	bool *done;

	b.of_profile = arena_array(&c->arena, struct passed, own->store->n_profiles);
	done = arena_array(&c->arena, bool, own->store->n);
	for (const struct own_pod *p = own->v; p < own->v + own->n; p++) {
		if (!ip_is_set(&p->ip[v6]) && !own_waits(p))
			continue;
		for (size_t i = 0; i < p->pod.n_policies; i++) {
			item = p->pod.policies[i];
			if (done[item - own->store->items])
				continue;
			done[item - own->store->items] = true;
			add_tests(&b, item, NETPOL_IN);
			add_tests(&b, item, NETPOL_OUT);
		}
	}
	for (size_t i = 0; i < b.n && classes_are_complete(c); i++) {
		const struct cidr *prefix = &b.all[i].prefix;
		const bool host = prefix->len == cidr_max_len(prefix);

		if (prefix->len && !(host && has_own_class(&b, own_item_at(own, &prefix->ip))))
			sort_in(&b, prefix, NULL);
	}
	for (size_t i = 0; i < own->n; i++)
		sort_pod(&b, own->v[i].pod.item, &own->v[i].ip[v6]);
	for (size_t at = 0; (item = store_next(own->store, NETPOL_BIT(NETPOL_POD), &at));)
		sort_pod(&b, item, &item->ip[v6]);
	sort_waiting(&b);
	index_fini(&b.by_hash);
}
