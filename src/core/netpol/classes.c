/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/classes.h"

#include <stdlib.h>

struct entry {
	uint32_t number;
	struct classes_class *class;
};

struct classes_class *classes_at(const struct classes *c, size_t place)
{
	return ((const struct entry *)map_at(&c->by_number, place))->class;
}

struct classes_class *classes_find(const struct classes *c, uint32_t number)
{
	const struct entry *e = map_find(&c->by_number, &number);

	return e ? e->class : NULL;
}

void classes_fini(struct classes *c)
{
	for (size_t i = 0; i < c->by_number.n; i++)
		shared_unref(classes_at(c, i));
	map_fini(&c->by_number);
	*c = (struct classes){0};
}

static void link_first(struct classes_link *link)
{
	struct matcher *m = link->pass.matcher;

	link->next = m->classes;
	link->back = &m->classes;
	if (link->next)
		link->next->back = &link->next;
	m->classes = link;
	m->n_classes++;
}

static void unlink_class(const struct classes_link *link)
{
	*link->back = link->next;
	if (link->next)
		link->next->back = link->back;
	link->pass.matcher->n_classes--;
}

static int by_matcher(const void *a, const void *b)
{
	const uint64_t x = ((const struct matchers_pass *)a)->matcher->hash;
	const uint64_t y = ((const struct matchers_pass *)b)->matcher->hash;

	return (x > y) - (x < y);
}

static int by_hash(const void *hash, const void *link)
{
	const uint64_t x = *(const uint64_t *)hash;
	const uint64_t y = ((const struct classes_link *)link)->pass.matcher->hash;

	return (x > y) - (x < y);
}

const struct matchers_pass *classes_pass(const struct classes_class *class, uint64_t hash)
{
	const struct classes_link *link =
		bsearch(&hash, class->links, class->n_links, sizeof(*link), by_hash);

	return link ? &link->pass : NULL;
}

uint16_t classes_port(const struct classes_class *class, struct matcher *port)
{
	const struct matchers_pass *pass = classes_pass(class, port->hash);

	return pass ? pass->port : 0;
}

/* Sorts the matchers, removes duplicates, and returns their hash. */
static uint32_t normalize(struct matchers_passes *p)
{
	uint64_t sum = 0;
	size_t n = 0;

	qsort(p->v, p->n, sizeof(*p->v), by_matcher);
	for (size_t i = 0; i < p->n; i++) {
		p->v[i].matcher->work++;
		if (n && p->v[i].matcher == p->v[n - 1].matcher)
			continue;
		sum += p->v[i].matcher->hash * (2u * p->v[i].port + 1);
		p->v[n++] = p->v[i];
	}
	p->n = n;
	return (uint32_t)(sum >> 32);
}

static bool has_passes(const struct classes_class *class, const struct matchers_passes *p)
{
	bool same = class->n_links == p->n;

	for (size_t i = 0; same && i < p->n; i++) {
		const struct matchers_pass *has = &class->links[i].pass;

		same = has->matcher == p->v[i].matcher && has->port == p->v[i].port;
	}
	return same;
}

/* Returns `number`, or a substitute if it is CLASSES_ANY or reserved for port sets. */
static uint32_t next_valid(uint32_t number)
{
	if ((number & CLASSES_RESERVED) == CLASSES_RESERVED)
		number &= ~CLASSES_RESERVED;
	return number == CLASSES_ANY ? number + 1 : number;
}

struct classes_class *classes_get(struct classes *c, struct matchers_passes *passes)
{
	uint32_t number = next_valid(normalize(passes));
	struct classes_class *class;

	/* If the number belongs to a different class, try the next number. */
	for (; (class = classes_find(c, number)); number = next_valid(number + 1)) {
		if (has_passes(class, passes))
			return class;
	}
	class = shared_new(sizeof(*class) + passes->n * sizeof(*class->links));
	class->number = number;
	class->n_links = passes->n;
	for (size_t i = 0; i < passes->n; i++) {
		class->links[i] = (struct classes_link){passes->v[i], class};
		link_first(&class->links[i]);
	}
	MAP_GET(&c->by_number, struct entry, &number)->class = class;
	c->bytes += shared_bytes(class);
	return class;
}

/* Adds the class to the list of changed classes. Also moves it to the front of the class list of
 * each of its matchers. */
static void mark_changed(struct classes *c, struct classes_class *class)
{
	if (class->changed)
		return;
	class->changed = true;
	class->next_changed = c->changed;
	c->changed = class;
	for (size_t i = 0; i < class->n_links; i++) {
		unlink_class(&class->links[i]);
		link_first(&class->links[i]);
	}
}

void classes_move(struct classes *c, bool v6, struct classes_class *from, struct classes_class *to)
{
	if (from && --from->n_members[v6] == 0)
		mark_changed(c, from);
	if (to && to->n_members[v6]++ == 0)
		mark_changed(c, to);
}

void classes_end_update(struct classes *c, struct matchers *ms)
{
	while (c->changed) {
		struct classes_class *class = c->changed;

		c->changed = class->next_changed;
		class->changed = false;
		for (int v6 = 0; v6 < IPV__COUNT; v6++)
			class->had_members[v6] = class->n_members[v6];
		if (class->had_members[IPV4] || class->had_members[IPV6])
			continue;
		for (size_t i = 0; i < class->n_links; i++) {
			unlink_class(&class->links[i]);
			matchers_collect(ms, class->links[i].pass.matcher);
		}
		map_remove(&c->by_number, map_find(&c->by_number, &class->number));
		c->bytes -= shared_bytes(class);
		shared_unref(class);
	}
}
