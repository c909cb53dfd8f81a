/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/kube/nodes.h"

#include <stdlib.h>
#include <string.h>

#define SLOTS_MIN 64

static size_t home(const struct kube_nodes *t, uint64_t id)
{
	return (size_t)id & (t->size - 1);
}

/* The slot that leads to this id, or the free slot where it belongs. */
static size_t slot(const struct kube_nodes *t, uint64_t id)
{
	size_t i = home(t, id);

	while (t->slots[i] && t->known[t->slots[i] - 1].id != id)
		i = (i + 1) & (t->size - 1);
	return i;
}

static void grow(struct kube_nodes *t)
{
	t->size = MAX(t->size * 2, (size_t)SLOTS_MIN);
	t->room = t->size / 4 * 3;
	t->known = MUST(reallocarray(t->known, t->room, sizeof(*t->known)));
	free(t->slots);
	t->slots = MUST(calloc(t->size, sizeof(*t->slots)));
	for (size_t i = 0; i < t->n; i++)
		t->slots[slot(t, t->known[i].id)] = (uint32_t)i + 1;
}

void kube_nodes_fini(struct kube_nodes *t)
{
	free(t->known);
	free(t->slots);
	*t = (struct kube_nodes){0};
}

struct kube_known *kube_nodes_find(const struct kube_nodes *t, uint64_t id)
{
	const uint32_t at = t->known ? t->slots[slot(t, id)] : 0;

	return at ? &t->known[at - 1] : NULL;
}

static bool share(const struct cidr *a, const struct cidr *b)
{
	return cidr_is_set(a) && cidr_is_set(b) && (cidr_covers(a, b) || cidr_covers(b, a));
}

struct kube_known *kube_nodes_sharing(const struct kube_nodes *t, const struct kube_known *k,
				      bool listed)
{
	for (size_t i = 0; i < t->n; i++) {
		struct kube_known *other = &t->known[i];

		if (other->id != k->id && (other->listed || !listed) &&
		    (share(&other->subnet, &k->subnet) || share(&other->subnet6, &k->subnet6)))
			return other;
	}
	return NULL;
}

struct kube_known *kube_nodes_add(struct kube_nodes *t, uint64_t id)
{
	struct kube_known *k = kube_nodes_find(t, id);

	if (k)
		return k;
	if (t->n == t->room)
		grow(t);
	t->slots[slot(t, id)] = (uint32_t)t->n + 1;
	k = &t->known[t->n++];
	*k = (struct kube_known){.id = id};
	return k;
}

/* A later slot moves into the hole, unless that would put it in front of its home. */
static void close_hole(struct kube_nodes *t, size_t hole)
{
	for (size_t i = hole;;) {
		t->slots[hole] = 0;
		do {
			i = (i + 1) & (t->size - 1);
			if (!t->slots[i])
				return;
		} while (((i - home(t, t->known[t->slots[i] - 1].id)) & (t->size - 1)) <
			 ((i - hole) & (t->size - 1)));
		t->slots[hole] = t->slots[i];
		hole = i;
	}
}

void kube_nodes_remove(struct kube_nodes *t, uint64_t id)
{
	struct kube_known *k = kube_nodes_find(t, id), *last;

	if (!k)
		return;
	close_hole(t, slot(t, id));
	last = &t->known[t->n - 1];
	if (k != last) {
		t->slots[slot(t, last->id)] = (uint32_t)(k - t->known) + 1;
		*k = *last;
	}
	t->n--;
}

uint8_t kube_nodes_version(struct kube_nodes *t, const char *version)
{
	uint8_t i = 1;

	if (!version[0])
		return 0;
	while (i < KUBE_VERSIONS && t->versions[i][0] && strcmp(t->versions[i], version) != 0)
		i++;
	return i < KUBE_VERSIONS && text_copy(t->versions[i], REACH_VERSION_SIZE, version) ? i : 0;
}

void kube_nodes_sweep(struct kube_nodes *t)
{
	/* From the end: a removal moves the last Node, which was looked at before. */
	for (size_t i = t->n; i-- > 0;) {
		if (!t->known[i].listed)
			kube_nodes_remove(t, t->known[i].id);
	}
}

void kube_nodes_unlist(struct kube_nodes *t)
{
	for (size_t i = 0; i < t->n; i++)
		t->known[i].listed = false;
}
