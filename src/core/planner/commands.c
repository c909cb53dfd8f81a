/* SPDX-License-Identifier: Apache-2.0 */
#include "core/planner/commands.h"

#include <stdlib.h>
#include <string.h>

#include "backend/backend.h"
#include "base/backoff.h"

#define PROBLEM_SIZE 280

struct tries {
	unsigned n_failures;
	struct backoff backoff;
	uint64_t next_ms;
	/* The last error message. Its PROBLEM_SIZE bytes are allocated at the first failure. */
	char *problem;
};

struct side {
	struct command_node node;
	const char *data; /* NULL = this struct holds no values */
};

/* The state of the commands for one subnet of another node. */
struct entry {
	struct cidr subnet; /* the key by which the entries are sorted */
	struct side want;   /* the values in the subnet's current lease */
	struct side have;   /* the values with which ADD was run */
	bool added;	    /* ADD has succeeded with the values in `have` */
	struct tries tries;
};

struct commands {
	struct netconf net;
	bool changed; /* the newest configuration has other commands than `net` */

	/* The startup command to run next. COMMAND_ADD = PRE and POST have succeeded. */
	enum command_kind stage;
	struct command posted;
	struct tries tries;
	char problem[PROBLEM_SIZE];

	struct arena arena; /* holds `entries` */
	struct entry *entries;
	size_t n;
	uint64_t generation;
	bool may_remove;

	bool running;
	struct command run;
	struct cidr run_subnet;
	uint64_t wake_ms; /* when to search `entries` for a due command again */
};

static bool has(const struct commands *c, enum command_kind kind)
{
	return backend_command(&c->net, kind)[0];
}

struct commands *commands_new(const struct netconf *net, struct arena *a)
{
	struct commands *c = arena_new(a, struct commands);

	c->net = *net;
	c->stage = has(c, COMMAND_PRE) ? COMMAND_PRE : COMMAND_POST;
	c->tries.problem = c->problem;
	c->wake_ms = UINT64_MAX;
	return c;
}

void commands_fini(struct commands *c)
{
	if (c)
		arena_fini(&c->arena);
}

void commands_keep(struct commands *c, struct netconf *net)
{
	c->changed = memcmp(net->backend_conf, c->net.backend_conf, BACKEND_CONF_BYTES) != 0;
	memcpy(net->backend_conf, c->net.backend_conf, BACKEND_CONF_BYTES);
}

/* ---- peers ---- */

static_assert(_Alignof(struct command_node) == 1, "it has no padding");

static bool node_eq(const struct command_node *a, const struct command_node *b)
{
	return memcmp(a, b, sizeof(*a)) == 0;
}

static bool side_eq(const struct side *a, const struct side *b)
{
	if (!a->data || !b->data)
		return a->data == b->data;
	return node_eq(&a->node, &b->node) && strcmp(a->data, b->data) == 0;
}

static int entry_cmp(const void *a, const void *b)
{
	return cidr_cmp(&((const struct entry *)a)->subnet, &((const struct entry *)b)->subnet);
}

static struct entry *find(struct entry *entries, size_t n, const struct cidr *subnet)
{
	const struct entry key = {.subnet = *subnet};

	return n ? bsearch(&key, entries, n, sizeof(key), entry_cmp) : NULL;
}

static struct side side_of(const struct leases *t, const struct peer *p, struct arena *a)
{
	struct side s = {.data = arena_strdup(a, offers_at(&t->offers, p->offer)->text)};

	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		if (p->state[v6] != PEER_OK)
			continue;
		s.node.subnet[v6] = p->lease.half[v6].subnet;
		s.node.public_ip[v6] = p->lease.half[v6].public_ip;
	}
	return s;
}

static void carry_over(const struct entry *old, struct entry *e, struct arena *a)
{
	e->subnet = old->subnet;
	e->have = (struct side){old->have.node, arena_strdup(a, old->have.data)};
	e->added = old->added;
	if (!old->tries.n_failures || !side_eq(&old->want, &e->want))
		return;
	e->tries = old->tries;
	e->tries.problem =
		memcpy(arena_array(a, char, PROBLEM_SIZE), old->tries.problem, PROBLEM_SIZE);
}

static void learn_peers(struct commands *c, const struct commands_input *in)
{
	const struct leases *t = in->leases;
	const bool lead = netconf_leads6(in->net);
	struct arena a = {0};
	struct entry *entries = arena_array(&a, struct entry, t->n + c->n + 1);
	size_t n = 0, n_wanted;

	for (const struct peer *p = t->peers; p && p < t->peers + t->n; p++) {
		if (peer_goes_by(p, lead, in->net))
			entries[n++] =
				(struct entry){p->lease.half[lead].subnet, side_of(t, p, &a)};
	}
	n_wanted = n;
	qsort(entries, n, sizeof(*entries), entry_cmp);
	for (size_t i = 0; i < c->n; i++) {
		struct entry *e = find(entries, n_wanted, &c->entries[i].subnet);

		if (c->entries[i].have.data)
			carry_over(&c->entries[i], e ? e : &entries[n++], &a);
	}
	qsort(entries, n, sizeof(*entries), entry_cmp);
	arena_fini(&c->arena);
	c->arena = a;
	c->entries = entries;
	c->n = n;
	c->generation = in->generation;
	c->wake_ms = 0;
}

/* Returns the command that the entry needs next; COMMAND__COUNT = none. */
static enum command_kind needs(const struct commands *c, const struct entry *e)
{
	if (e->have.data && !side_eq(&e->have, &e->want))
		return e->want.data || c->may_remove ? COMMAND_REMOVE : COMMAND__COUNT;
	return e->want.data && !e->added ? COMMAND_ADD : COMMAND__COUNT;
}

static void begin(struct entry *e, enum command_kind kind)
{
	e->added = false;
	if (kind == COMMAND_ADD)
		e->have = e->want;
}

static void finish(struct entry *e, enum command_kind kind)
{
	e->added = kind == COMMAND_ADD;
	e->tries = (struct tries){.problem = e->tries.problem};
	if (kind == COMMAND_REMOVE)
		e->have.data = NULL;
}

/* Puts the next ADD or REMOVE command into c->run, and returns false if none is due. The command
 * with the fewest failures runs first. In a tie, REMOVE runs before ADD, because subnets may
 * overlap. */
static bool next_for_peers(struct commands *c, uint64_t now_ms)
{
	struct entry *best = NULL;
	unsigned best_rank = 0;

	if (c->wake_ms > now_ms)
		return false;
	c->wake_ms = UINT64_MAX;
	for (size_t i = 0; i < c->n; i++) {
		struct entry *e = &c->entries[i];
		enum command_kind kind;
		unsigned rank;

		while ((kind = needs(c, e)) != COMMAND__COUNT && !has(c, kind)) {
			begin(e, kind);
			finish(e, kind);
		}
		if (kind == COMMAND__COUNT)
			continue;
		c->wake_ms = MIN(c->wake_ms, e->tries.next_ms);
		rank = 2 * e->tries.n_failures + (kind == COMMAND_ADD);
		if (e->tries.next_ms <= now_ms && (!best || rank < best_rank)) {
			best = e;
			best_rank = rank;
		}
	}
	if (!best)
		return false;
	c->run.kind = needs(c, best);
	begin(best, c->run.kind);
	c->run.n_failures = best->tries.n_failures;
	c->run.node = best->have.node;
	text_copy(c->run.data, sizeof(c->run.data), best->have.data);
	c->run_subnet = best->subnet;
	return true;
}

/* ---- running ---- */

static void learn_self(struct commands *c, const struct commands_input *in)
{
	c->run = (struct command){.kind = COMMAND_POST, .network = in->net->network[IPV4]};
	for (int v6 = 0; v6 < IPV__COUNT; v6++) {
		c->run.node.subnet[v6] = in->own->half[v6].subnet;
		c->run.node.public_ip[v6] = in->uplink->public_ip[v6];
	}
	if (node_eq(&c->run.node, &c->posted.node) && cidr_eq(&c->run.network, &c->posted.network))
		return;
	c->posted = c->run;
	c->stage = has(c, COMMAND_POST) ? COMMAND_POST : COMMAND_ADD;
	c->tries = (struct tries){.problem = c->problem};
}

const struct command *commands_next(struct commands *c, const struct commands_input *in)
{
	if (c->running)
		return NULL;
	if (c->stage == COMMAND_PRE) {
		c->run = (struct command){.kind = COMMAND_PRE};
	} else if (in->own && in->uplink) {
		learn_self(c, in);
	} else {
		c->wake_ms = UINT64_MAX;
		c->generation = 0;
		return NULL;
	}
	if (c->stage != COMMAND_ADD) {
		c->run.n_failures = c->tries.n_failures;
		c->wake_ms = c->tries.next_ms;
		c->running = c->wake_ms <= in->now_ms;
		return c->running ? &c->run : NULL;
	}
	if (in->leases && (in->generation != c->generation || in->may_remove != c->may_remove)) {
		c->may_remove = in->may_remove;
		learn_peers(c, in);
	}
	c->running = next_for_peers(c, in->now_ms);
	return c->running ? &c->run : NULL;
}

static void fail(struct tries *t, const char *problem, uint64_t now_ms, uint64_t random)
{
	t->n_failures++;
	t->next_ms = now_ms + backoff_next_ms(&t->backoff, random);
	text_add(&(struct text){.buf = t->problem, .size_bytes = PROBLEM_SIZE}, "%s", problem);
}

void commands_done(struct commands *c, const char *problem, uint64_t now_ms, uint64_t random)
{
	const enum command_kind kind = c->run.kind;
	struct entry *e;

	c->running = false;
	c->wake_ms = 0;
	if (kind < COMMAND_ADD && problem) {
		fail(&c->tries, problem, now_ms, random);
		return;
	}
	if (kind < COMMAND_ADD) {
		c->stage++;
		c->tries = (struct tries){.problem = c->problem};
		return;
	}
	/* The entry still exists, because entries[] does not change while a command runs. */
	e = MUST(find(c->entries, c->n, &c->run_subnet));
	if (!problem || (kind == COMMAND_REMOVE &&
			 (e->want.data || e->tries.n_failures + 1 == COMMANDS_REMOVE_TRIES))) {
		finish(e, kind);
		return;
	}
	if (!e->tries.problem)
		e->tries.problem = arena_array(&c->arena, char, PROBLEM_SIZE);
	fail(&e->tries, problem, now_ms, random);
}

uint64_t commands_wake_ms(const struct commands *c)
{
	return c->running ? UINT64_MAX : c->wake_ms;
}

/* ---- status ---- */

bool commands_may_publish(const struct commands *c)
{
	return c->stage != COMMAND_PRE;
}

bool commands_have_started(const struct commands *c)
{
	return c->stage == COMMAND_ADD;
}

void commands_say_start(const struct commands *c, struct text *t)
{
	const char *key = backend_command_key(&c->net, c->stage);

	if (c->tries.n_failures)
		text_add(t, "%s %s", key, c->problem);
	else if (c->running)
		text_add(t, "%s runs", key);
	else
		text_add(t, "the extension commands wait for this node's lease");
}

void commands_say_peers(const struct commands *c, struct text *t)
{
	const struct entry *first = NULL;
	char subnet[CIDR_STRLEN];
	size_t n = 0;

	for (size_t i = 0; i < c->n; i++) {
		if (c->entries[i].tries.n_failures && !n++)
			first = &c->entries[i];
	}
	if (!first)
		return;
	text_add(t, "%s for %s %s",
		 backend_command_key(&c->net, first->want.data ? COMMAND_ADD : COMMAND_REMOVE),
		 cidr_format(&first->subnet, subnet), first->tries.problem);
	if (n > 1)
		text_add(t, " (and %zu more)", n - 1);
}

void commands_conditions(const struct commands *c, struct conditions *ret)
{
	struct condition *changed;

	if (!c->changed)
		return;
	changed = conditions_add(
		ret, FAULT_SETTING_IGNORED,
		"the commands in the configuration have changed. This agent still uses the old "
		"ones");
	condition_advise(changed, "restart it to use the new ones");
}

size_t commands_count_added(const struct commands *c)
{
	size_t n = 0;

	for (size_t i = 0; i < c->n; i++)
		n += c->entries[i].want.data && c->entries[i].added;
	return n;
}
