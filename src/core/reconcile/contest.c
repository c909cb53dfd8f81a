/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reconcile/contest.h"

#include <string.h>

void contest_init(struct contest *c)
{
	*c = (struct contest){0};
	for (size_t i = 0; i < CONTEST_ENTRIES; i++)
		c->entries[i].kind = OBJECT__COUNT;
}

void contest_begin(struct contest *c)
{
	c->pass++;
}

static bool is_quiet(const struct contest_entry *e, uint64_t now_ms)
{
	return now_ms - e->last_ms > CONTEST_WINDOW_MS;
}

uint64_t contest_held(const struct contest *c, const struct object *o, uint64_t now_ms)
{
	uint64_t key, until = 0;

	if (!c->n_contested)
		return 0;
	key = object_key_hash(o);
	for (size_t i = 0; i < CONTEST_ENTRIES; i++) {
		const struct contest_entry *e = &c->entries[i];

		if (e->kind == o->kind && (!e->key || e->key == key) && e->until_ms > now_ms &&
		    e->pass < c->pass)
			until = MAX(until, e->until_ms);
	}
	return until;
}

/* Returns the entry for this key, and creates it if necessary. A new entry takes the place of an
 * unused or expired entry, or else of the oldest. */
static struct contest_entry *entry_for(struct contest *c, enum object_kind kind, uint64_t key,
				       uint64_t now_ms)
{
	struct contest_entry *oldest = &c->entries[0];

	for (size_t i = 0; i < CONTEST_ENTRIES; i++) {
		struct contest_entry *e = &c->entries[i];

		if (e->kind != OBJECT__COUNT && is_quiet(e, now_ms)) {
			c->n_contested -= e->until_ms > 0;
			*e = (struct contest_entry){.kind = OBJECT__COUNT};
		}
		if (e->kind == kind && e->key == key)
			return e;
		if (e->pass < oldest->pass) /* several passes may have the same time */
			oldest = e;
	}
	c->n_contested -= oldest->until_ms > 0;
	*oldest = (struct contest_entry){.kind = kind, .key = key};
	return oldest;
}

/* Writes the object's name to e->what, such as "route 10.244.1.0/24", or "each route" for a whole
 * kind. All objects in an nftables table get the table's name, such as "table ip loden". */
static void name(struct contest_entry *e, const struct op *op, const struct devmap *devs)
{
	const struct nft_table *table = object_nft_table(&op->object);
	struct text t = TEXT(e->what);

	if (table) {
		text_add(&t, "table %s %s", fw_family_names[table->family],
			 TEXT_ESCAPED(table->name));
		return;
	}
	text_add(&t, "%s%s", e->key ? "" : "each ", object_kind_name(op->object.kind));
	if (!e->key)
		return;
	text_add(&t, " ");
	object_format_key(&op->object, devs, &t);
}

void contest_repaired(struct contest *c, const struct op *op, bool crowd, const struct devmap *devs,
		      const struct culprit *who, uint64_t now_ms)
{
	uint64_t key = crowd ? 0 : object_key_hash(&op->object), fifth_last, wait = CONTEST_WAIT_MS;
	struct contest_entry *e = entry_for(c, op->object.kind, key, now_ms);

	fifth_last = e->repaired_ms[e->next];
	e->repaired_ms[e->next] = now_ms;
	e->next = (e->next + 1) % CONTEST_REPAIRS;
	e->last_ms = now_ms;
	e->pass = c->pass;
	if (!e->until_ms && (!fifth_last || now_ms - fifth_last > CONTEST_WINDOW_MS))
		return;
	if (!e->until_ms) {
		c->n_contested++;
		e->label = object_label(&op->object);
		name(e, op, devs);
	}
	for (unsigned i = 0; i < e->level && wait < CONTEST_MAX_MS; i++)
		wait *= 2;
	wait = MIN(wait, CONTEST_MAX_MS);
	e->level++;
	e->until_ms = now_ms + wait;
	if (who->pid || !e->who.pid)
		e->who = *who;
}

static bool is_contested(const struct contest_entry *e, uint64_t now_ms)
{
	return e->kind != OBJECT__COUNT && e->until_ms && !is_quiet(e, now_ms);
}

void contest_count(const struct contest *c, uint64_t now_ms, size_t ret[OBJECT_LABELS])
{
	memset(ret, 0, OBJECT_LABELS * sizeof(*ret));
	for (size_t i = 0; c->n_contested && i < CONTEST_ENTRIES; i++) {
		if (is_contested(&c->entries[i], now_ms))
			ret[c->entries[i].label]++;
	}
}

static bool is_named(const struct contest *c, const struct contest_entry *e, uint64_t now_ms)
{
	const struct contest_entry *first = c->entries;

	while (first < e && (!is_contested(first, now_ms) || strcmp(first->what, e->what) != 0))
		first++;
	return first < e;
}

void contest_conditions(const struct contest *c, uint64_t now_ms, struct conditions *ret)
{
	for (size_t i = 0; c->n_contested && i < CONTEST_ENTRIES; i++) {
		const struct contest_entry *e = &c->entries[i];
		char by[CONDITION_TEXT_SIZE] = "";
		struct text t = TEXT(by);

		if (!is_contested(e, now_ms) || is_named(c, e, now_ms))
			continue;
		if (e->who.pid)
			text_add(&t, ", last by pid %u", e->who.pid);
		if (e->who.pid && e->who.comm[0])
			text_add(&t, " (%s)", TEXT_ESCAPED(e->who.comm));
		if (e->who.pid && e->who.unit[0])
			text_add(&t, " of %s", TEXT_ESCAPED(e->who.unit));
		conditions_add(
			ret, FAULT_OBJECT_CONTESTED,
			"contested: %s is changed repeatedly%s. Loden keeps repairing it, with "
			"backoff",
			e->what, by);
	}
}
