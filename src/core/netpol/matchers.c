/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/matchers.h"

#include <string.h>

#include "core/netpol/copy.h"

/* If more candidates than this have changed, using the index is faster than testing each of
 * them. */
#define FEW_CHANGED 32
#define AHEAD	    8 /* how many prefixes are prefetched, so that their cache misses overlap */

struct hash_entry {
	uint64_t hash;
	struct matcher *matcher;
};

/* An entry of the index. It lists the matchers' candidates that a peer may pass if it has one
 * label, or lies inside one prefix. */
struct bucket {
	union {
		uint64_t label;

		struct {
			struct cidr prefix;
			bool changed;
			uint32_t n;
		};
	};

	union {
		struct matchers_candidate *one; /* used instead of `many` if `n` is 1 */
		struct matchers_candidate **many;
	};
};

static struct matchers_candidate *const *candidates_of(const struct bucket *b)
{
	return b->n > 1 ? b->many : &b->one;
}

static void bucket_add(struct bucket *b, struct matchers_candidate *c)
{
	struct matchers_candidate *first = b->n ? candidates_of(b)[0] : c;
	const bool is_full = (b->n & (b->n - 1)) == 0;

	if (!b->n++) {
		b->one = c;
		return;
	}
	if (is_full)
		b->many = shared_resize(b->n > 2 ? b->many : NULL, 2 * sizeof(void *) * (b->n - 1));
	b->many[0] = first;
	b->many[b->n - 1] = c;
}

static void bucket_remove(struct bucket *b, const struct matchers_candidate *c)
{
	struct matchers_candidate **many = b->many;
	size_t i = --b->n;

	if (!b->n)
		return;
	while (many[i] != c)
		i--;
	many[i] = many[b->n];
	if (b->n == 1) {
		b->one = many[0];
		shared_unref(many);
	}
}

static void buckets_fini(struct map *buckets)
{
	const struct bucket *b;

	for (size_t at = MAP_END; (b = map_previous(buckets, &at));)
		shared_unref(b->n > 1 ? b->many : NULL);
	map_fini(buckets);
}

/* ---- creating and freeing matchers ---- */

/* Returns the memory of a matcher, including its entries in the index. */
static size_t bytes_of(const struct matcher *m)
{
	return shared_bytes(m) + shared_bytes(m->peers) + sizeof(void *) * m->n_prefixes;
}

static void destroy(struct matchers *ms, struct matcher *m)
{
	ms->bytes -= bytes_of(m);
	ms->n_prefixes -= m->n_prefixes;
	map_remove(&ms->by_hash, map_find(&ms->by_hash, &m->hash));
	shared_unref(m->peers);
	shared_unref(m);
}

void matchers_fini(struct matchers *ms)
{
	const struct hash_entry *entry;

	for (size_t at = MAP_END; (entry = map_previous(&ms->by_hash, &at));)
		destroy(ms, entry->matcher);
	map_fini(&ms->by_hash);
	buckets_fini(&ms->by_label);
	buckets_fini(&ms->by_prefix);
	*ms = (struct matchers){0};
}

size_t matchers_bytes(const struct matchers *ms)
{
	return ms->bytes + map_bytes(&ms->by_hash) + map_bytes(&ms->by_label) +
	       map_bytes(&ms->by_prefix);
}

void matchers_collect(struct matchers *ms, struct matcher *m)
{
	if (!m->n_users && !m->n_classes && !m->touched)
		destroy(ms, m);
}

size_t matchers_slots(const struct netpol_rule *r, enum netpol_direction d)
{
	return MATCHERS_PORTS + (d == NETPOL_OUT ? r->n_ports : 0);
}

uint64_t matchers_hash(const struct netpol_rule *r, size_t slot)
{
	const char *name;

	if (slot < MATCHERS_PORTS)
		return slot == MATCHERS_BLOCKS ? r->blocks_hash : r->selectors_hash;
	name = r->ports[slot - MATCHERS_PORTS].name;
	return name ? netpol_hash(4, name, strlen(name)) : 0;
}

struct matcher *matchers_find(const struct matchers *ms, const struct netpol_rule *r, size_t slot)
{
	const uint64_t hash = matchers_hash(r, slot);
	const struct hash_entry *entry = hash ? map_find(&ms->by_hash, &hash) : NULL;

	return entry ? entry->matcher : NULL;
}

static bool needs_prefixes(const struct matcher *m, const struct netpol_peer *p)
{
	return m->is_blocks && p->is_block && !m->any_peer[!ip_is_v4(&p->block.ip)];
}

/* Creates the matcher for a slot of a rule. The rule's peers are copied, because a reference to
 * them would keep a whole deleted policy in memory. */
static struct matcher *create(struct matchers *ms, const struct netpol_rule *r, size_t slot,
			      const char *namespace)
{
	const bool is_port = slot >= MATCHERS_PORTS;
	const char *port = is_port ? r->ports[slot - MATCHERS_PORTS].name : "";
	const size_t n = is_port ? 1 : r->n_peers;
	const size_t port_bytes = strlen(port) + 1, name_bytes = strlen(namespace) + 1;
	struct matcher *m =
		shared_new(sizeof(*m) + n * sizeof(*m->candidates) + port_bytes + name_bytes);
	char *texts = (char *)(m->candidates + n);

	m->hash = matchers_hash(r, slot);
	m->is_blocks = slot == MATCHERS_BLOCKS;
	memcpy(m->any_peer, r->any_peer, sizeof(m->any_peer));
	m->port = memcpy(texts, port, port_bytes);
	m->namespace = memcpy(texts + port_bytes, namespace, name_bytes);
	m->peers = is_port ? NULL : copy_peers(r);
	m->n_candidates = n;
	for (size_t i = 0; i < n; i++) {
		m->candidates[i].matcher = m;
		if (m->peers && needs_prefixes(m, &m->peers[i]))
			m->n_prefixes += blocks_count(&m->peers[i]);
	}
	MAP_GET(&ms->by_hash, struct hash_entry, &m->hash)->matcher = m;
	ms->bytes += bytes_of(m);
	ms->n_prefixes += m->n_prefixes;
	return m;
}

static void push(struct matcher **list, struct matcher *m)
{
	m->touched = true;
	m->next_touched = *list;
	*list = m;
}

static struct matcher *pop(struct matcher **list)
{
	struct matcher *m = *list;

	*list = m->next_touched;
	m->touched = false;
	return m;
}

void matchers_use_rule(struct matchers *ms, const struct netpol_rule *r, enum netpol_direction d,
		       const char *namespace)
{
	for (size_t slot = 0; slot < matchers_slots(r, d); slot++) {
		struct matcher *m = matchers_find(ms, r, slot);

		if (!m && matchers_hash(r, slot))
			m = create(ms, r, slot, namespace);
		if (m && m->n_users++ == 0 && !m->touched)
			push(&ms->touched, m);
		if (m && r->action != NETPOL_ACCEPT && m->n_denials++ == 0)
			ms->denials_hash += m->hash;
	}
	ms->n_pod_denials += r->action != NETPOL_ACCEPT && r->needs_pods;
}

void matchers_drop_rule(struct matchers *ms, const struct netpol_rule *r, enum netpol_direction d)
{
	for (size_t slot = 0; slot < matchers_slots(r, d); slot++) {
		struct matcher *m = matchers_find(ms, r, slot);

		if (m && --m->n_users == 0)
			push(&ms->touched, m);
		if (m && r->action != NETPOL_ACCEPT && --m->n_denials == 0)
			ms->denials_hash -= m->hash;
	}
	ms->n_pod_denials -= r->action != NETPOL_ACCEPT && r->needs_pods;
}

size_t matchers_unused_prefixes(const struct matchers *ms)
{
	size_t n = 0;

	for (const struct matcher *m = ms->touched; m; m = m->next_touched)
		n += m->indexed && !m->n_users ? m->n_prefixes : 0;
	return n;
}

void matchers_end_update(struct matchers *ms)
{
	while (ms->changed)
		matchers_collect(ms, pop(&ms->changed));
	while (ms->changed_blocks)
		matchers_collect(ms, pop(&ms->changed_blocks));
	ms->n_changed = ms->changed_lengths = 0;
}

/* ---- the index ---- */

/* Returns the entry of a rule's `from` or `to` that the candidate stands for. Returns NULL if the
 * candidate stands for a named port. */
static const struct netpol_peer *peer_of(const struct matchers_candidate *c)
{
	return c->matcher->peers ? &c->matcher->peers[c - c->matcher->candidates] : NULL;
}

/* Returns the index key of a namespace. "" stands for any namespace. */
static uint64_t hash_namespace(const char *namespace)
{
	return index_hash(0, namespace, strlen(namespace));
}

static uint64_t hash_label(uint64_t namespace, const char *key, const char *value)
{
	return index_hash(index_hash(namespace, key, strcspn(key, " ")), value,
			  strcspn(value, "\n"));
}

/* Returns the index key of a candidate. The key includes the namespace if the peer is limited to
 * the policy's namespace. It also includes the first label for which the selector accepts exactly
 * one value, if there is such a label. */
static uint64_t label_of(const struct matchers_candidate *c)
{
	const struct netpol_peer *p = peer_of(c);
	const uint64_t namespace = hash_namespace(p && !p->namespaces ? c->matcher->namespace : "");
	const char *selector = p ? p->pods : "";

	for (struct netpol_term term; netpol_next_term(&selector, "", &term);) {
		if (term.values && !term.excludes &&
		    term.values[strcspn(term.values, ",\n")] != ',')
			return hash_label(namespace, term.key, term.values);
	}
	return namespace;
}

/* Adds the candidate to the bucket. If the candidate's matcher is already in the index, removes the
 * candidate instead. */
static void toggle(struct bucket *b, struct matchers_candidate *c, struct work *work)
{
	work->done += 2 + (c->matcher->indexed ? b->n / 128 : 0);
	if (c->matcher->indexed)
		bucket_remove(b, c);
	else
		bucket_add(b, c);
}

static void index_selector(struct matchers *ms, struct matchers_candidate *c, struct work *work)
{
	const uint64_t label = label_of(c);
	struct bucket *b = MAP_GET(&ms->by_label, struct bucket, &label);

	toggle(b, c, work);
	if (!b->n)
		map_remove(&ms->by_label, b);
}

static void index_prefix(struct matchers *ms, struct matchers_candidate *c,
			 const struct cidr *prefix, struct work *work)
{
	struct bucket *b = MAP_GET(&ms->by_prefix, struct bucket, prefix);

	toggle(b, c, work);
	b->changed = true;
	ms->trail.absent = 0;
	ms->lengths[!ip_is_v4(&prefix->ip)] |= 1ull << prefix->len / BLOCKS_STEP;
	ms->changed_lengths |= 1ull << prefix->len / BLOCKS_STEP;
}

static bool index_block(struct matchers *ms, struct matchers_candidate *c, struct work *work)
{
	struct cidr batch[AHEAD];
	size_t n;

	do {
		if (work_is_over(work))
			return false;
		for (n = 0; n < AHEAD && blocks_next(peer_of(c), &ms->block, &batch[n]); n++)
			map_prefetch(&ms->by_prefix, &batch[n]);
		for (size_t i = 0; i < n; i++)
			index_prefix(ms, c, &batch[i], work);
	} while (n == AHEAD);
	ms->block = (struct blocks_cursor){0};
	return true;
}

/* Adds all candidates of a matcher to the index. If the matcher is already in the index, removes
 * them instead. */
static bool index_matcher(struct matchers *ms, struct matcher *m, struct work *work)
{
	for (; ms->candidate < m->n_candidates; ms->candidate++) {
		struct matchers_candidate *c = &m->candidates[ms->candidate];
		const struct netpol_peer *p = peer_of(c);

		if (work_is_over(work))
			return false;
		if (!p || (p->pods && !m->is_blocks))
			index_selector(ms, c, work);
		else if (needs_prefixes(m, p) && !index_block(ms, c, work))
			return false;
	}
	ms->candidate = 0;
	m->indexed = !m->indexed;
	return true;
}

bool matchers_index(struct matchers *ms, struct work *work)
{
	while (ms->touched) {
		struct matcher *m = ms->touched;
		const bool changes = m->indexed != (m->n_users > 0);

		if (changes && !index_matcher(ms, m, work))
			return false;
		pop(&ms->touched);
		if (!changes)
			continue;
		push(m->is_blocks ? &ms->changed_blocks : &ms->changed, m);
		ms->n_changed += m->is_blocks ? 0 : m->n_candidates;
	}
	return true;
}

/* ---- pods ---- */

void matchers_add_pass(struct matchers_passes *to, struct matchers_pass pass)
{
	to->v = arena_room(&to->arena, to->v, to->n, &to->room, sizeof(pass));
	to->v[to->n++] = pass;
}

struct trial {
	const struct store *store;
	struct work *work;
	const struct netpol_profile *profile;
	struct judge_peer peer;
};

static struct trial begin_trial(const struct store *s, const struct netpol_item *item,
				struct work *work)
{
	if (item->kind == NETPOL_NODE)
		return (struct trial){s, work, item->profile, {.node = item->profile}};
	return (struct trial){s, work, item->profile, {.profile = item->profile}};
}

/* Returns whether the pod or Node passes a candidate's test. For a named port, the port number is
 * stored in `ret_port`. */
static bool passes(struct trial *t, const struct matchers_candidate *c, uint16_t *ret_port)
{
	const struct netpol_profile *profile = t->profile;
	const struct netpol_peer *p = peer_of(c);
	const uint64_t work =
		p ? work_of_text(strlen(p->pods ?: "") + strlen(p->namespaces ?: "")) : 1;

	c->matcher->work += work;
	t->work->done += work;
	*ret_port = p ? 0 : netpol_resolve(profile->ports, c->matcher->port);
	if (!p || !p->pods)
		return *ret_port;
	/* Look up the namespace's labels only if the selector needs them, because the lookup
	 * computes a SHA-512 hash. */
	if (p->namespaces && p->namespaces[0] && !t->peer.namespace_labels)
		t->peer.namespace_labels = store_namespace(t->store, profile->namespace);
	return judge_matches(p, c->matcher->namespace, &t->peer);
}

static void try_label(const struct matchers *ms, struct trial *t, uint64_t label,
		      struct matchers_passes *ret)
{
	const struct bucket *b = map_find(&ms->by_label, &label);
	uint16_t port;

	t->work->done++;
	for (size_t i = 0; b && i < b->n; i++) {
		if (passes(t, candidates_of(b)[i], &port))
			matchers_add_pass(
				ret, (struct matchers_pass){candidates_of(b)[i]->matcher, port});
	}
}

void matchers_try_pod(const struct matchers *ms, const struct store *s,
		      const struct netpol_item *pod, struct work *work, struct matchers_passes *ret)
{
	struct trial t = begin_trial(s, pod, work);

	for (int anywhere = 0; ms->by_label.n && anywhere < 2; anywhere++) {
		const uint64_t namespace = hash_namespace(anywhere ? "" : pod->profile->namespace);

		try_label(ms, &t, namespace, ret);
		for (const char *line = pod->profile->labels, *end; (end = strchr(line, '\n'));
		     line = end + 1)
			try_label(ms, &t,
				  hash_label(namespace, line, line + strcspn(line, " ") + 1), ret);
	}
}

bool matchers_affect_pod(const struct matchers *ms, const struct store *s,
			 const struct netpol_item *pod, struct work *work)
{
	struct trial t = begin_trial(s, pod, work);
	bool any = ms->n_changed > FEW_CHANGED;
	uint16_t port;

	for (const struct matcher *m = ms->changed; m && !any; m = m->next_touched) {
		for (size_t i = 0; i < m->n_candidates && !any; i++)
			any = passes(&t, &m->candidates[i], &port);
	}
	return any;
}

/* ---- prefixes ---- */

/* Returns a mask of the prefix lengths up to `len`. Bit n stands for the length n * BLOCKS_STEP. */
static uint64_t lengths_up_to(unsigned len)
{
	return (2ull << len / BLOCKS_STEP) - 1;
}

/* Begins a search for the prefixes that contain `inner`. Returns the mask `lengths` without the
 * prefix lengths that the previous search has ruled out. */
static uint64_t begin_search(struct matchers *ms, const struct cidr *inner, uint64_t lengths)
{
	struct matchers_trail *t = &ms->trail;
	const bool same_family = ip_is_v4(&t->ip) == ip_is_v4(&inner->ip);

	t->absent &= same_family ? lengths_up_to(blocks_common_bits(&t->ip, &inner->ip)) : 0;
	t->ip = inner->ip;
	return lengths & lengths_up_to(inner->len) & ~t->absent;
}

/* Returns the next bucket whose prefix contains the address of begin_search(), or NULL. Each prefix
 * length that was tried is removed from the mask `lengths`. */
static const struct bucket *next_around(struct matchers *ms, uint64_t *lengths)
{
	const struct bucket *b = NULL;

	for (; *lengths && !b; *lengths &= *lengths - 1) {
		const unsigned step = (unsigned)__builtin_ctzll(*lengths);
		const struct cidr prefix =
			cidr_masked(&(struct cidr){ms->trail.ip, (uint8_t)(BLOCKS_STEP * step)});

		b = map_find(&ms->by_prefix, &prefix);
		ms->trail.absent |= (uint64_t)!b << step;
	}
	return b;
}

void matchers_try_prefix(struct matchers *ms, const struct cidr *prefix, struct work *work,
			 struct matchers_passes *ret)
{
	uint64_t lengths = ms->lengths[!ip_is_v4(&prefix->ip)];
	const struct bucket *b;

	work->done += lengths ? prefix->len / BLOCKS_STEP / 4 : 0;
	lengths = begin_search(ms, prefix, lengths);
	while ((b = next_around(ms, &lengths))) {
		for (size_t i = 0; i < b->n; i++)
			matchers_add_pass(ret,
					  (struct matchers_pass){candidates_of(b)[i]->matcher});
	}
}

bool matchers_has_prefix(const struct matchers *ms, const struct cidr *prefix)
{
	const struct bucket *b = map_find(&ms->by_prefix, prefix);

	return b && b->n;
}

bool matchers_affect_prefix(struct matchers *ms, const struct cidr *prefix)
{
	const uint64_t shorter = lengths_up_to(prefix->len - 1u);
	uint64_t lengths = begin_search(ms, prefix, ms->changed_lengths & shorter);
	const struct bucket *b;

	while ((b = next_around(ms, &lengths)) && !b->changed)
		;
	return b;
}

bool matchers_changed_prefix(struct matchers *ms, size_t *at, struct cidr *ret)
{
	struct bucket *b;

	while (ms->changed_lengths && (b = map_previous(&ms->by_prefix, at))) {
		if (!b->changed)
			continue;
		*ret = b->prefix;
		b->changed = false;
		if (!b->n)
			map_remove(&ms->by_prefix, b);
		return true;
	}
	return false;
}

const struct cidr *matchers_prefetch_prefix(const struct matchers *ms, size_t at)
{
	const struct bucket *b = at >= AHEAD ? map_at(&ms->by_prefix, at - AHEAD) : NULL;

	if (!b || !b->changed)
		return NULL;
	map_prefetch(&ms->by_prefix, &b->prefix);
	return &b->prefix;
}
