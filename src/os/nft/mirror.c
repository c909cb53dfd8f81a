/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/mirror.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "os/clock.h"
#include "wire/nft/set.h"

struct nft_mirror {
	struct nft_mirror *next;
	struct nft_set set;
	uint64_t identity, read_ms;
	bool valid, doubted;
	uint8_t *bytes; /* n elements of `stride` bytes each, sorted by key */
	size_t n, room, stride;
	size_t key_bytes;
	char name[];
};

void nft_mirror_free(struct nft_mirror *list)
{
	while (list) {
		struct nft_mirror *m = list;

		list = m->next;
		free(m->bytes);
		free(m);
	}
}

void nft_mirror_keep(struct nft_mirror **list, struct nft_mirror **old, const struct nft_set *set,
		     uint64_t identity)
{
	const size_t name_bytes = strlen(set->name) + 1;
	struct nft_mirror *m;

	while (*old && ((*old)->identity != identity || nft_set_cmp(&(*old)->set, set) != 0 ||
			!nft_set_eq(&(*old)->set, set)))
		old = &(*old)->next;
	m = *old;
	if (m) {
		*old = m->next;
	} else {
		m = MUST(calloc(1, sizeof(*m) + name_bytes));
		m->set = *set;
		m->set.name = memcpy(m->name, set->name, name_bytes);
		m->identity = identity;
		m->key_bytes = nft_set_bytes(set->key);
		m->stride = m->key_bytes + nft_set_bytes(set->data) + 1;
	}
	m->next = *list;
	*list = m;
}

static uint8_t *at(const struct nft_mirror *m, size_t i)
{
	return m->bytes + i * m->stride;
}

/* Makes room for n elements, each as long as `e`. */
static void make_room(struct nft_mirror *m, size_t n, const struct nft_element *e)
{
	const size_t before = m->stride;

	if (nft_element_bytes(e) > m->stride)
		m->stride += NFT_COMMENT_SIZE - 1;
	if (n <= m->room && m->stride == before)
		return;
	m->room = MAX(m->room, n + n / 4);
	m->bytes = MUST(reallocarray(m->bytes, m->room, m->stride));
	for (size_t i = m->n; m->stride != before && i-- > 0;)
		memmove(at(m, i), m->bytes + i * before, before);
}

/* ---- reading ---- */

static int on_elements(void *arg, const struct nl_msg *nl)
{
	struct nft_mirror *m = arg;
	uint8_t bytes[NFT_ELEMENT_MAX];
	const struct nft_element e = {&m->set, bytes};
	struct nft_msg msg;

	if (!nft_msg_decode(nl, &msg))
		return -EBADMSG;
	while (msg.type == NFT_IS_ELEMENTS && nft_set_next(&msg.elements.list, &m->set, bytes)) {
		make_room(m, m->n + 1, &e);
		memcpy(at(m, m->n++), bytes, nft_element_bytes(&e));
	}
	return 0;
}

static int by_key(const void *a, const void *b, void *key_bytes)
{
	return memcmp(a, b, *(size_t *)key_bytes);
}

/* Reads a set from the kernel. An interrupted dump is accepted, because any transaction interrupts
 * a dump. A transaction that changes this set invalidates the copy anyway. Duplicates are removed,
 * because the kernel lists some elements twice while it resizes the set's hash table. */
static int read_set(struct nft_mirror *m, struct nlsock *s, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	size_t n = 0;
	int r;

	m->n = 0;
	nft_msg_get_elements(&b, nlsock_seq(s), m->set.table.family, m->set.table.name, m->name);
	r = nlsock_dump(s, &b, on_elements, m, err);
	m->valid = r >= 0;
	m->doubted = false;
	m->read_ms = clock_ms();
	if (m->n > 1)
		qsort_r(m->bytes, m->n, m->stride, by_key, &m->key_bytes);
	for (size_t i = 0; i < m->n; i++) {
		if (n == 0 || memcmp(at(m, n - 1), at(m, i), m->key_bytes) != 0)
			memmove(at(m, n++), at(m, i), m->stride);
	}
	m->n = n;
	return r == -ENOENT ? 0 : MIN(r, 0);
}

int nft_mirror_dump(struct nft_mirror *list, struct nlsock *s, os_object_fn *fn, void *arg,
		    struct err *err)
{
	for (struct nft_mirror *m = list; m; m = m->next) {
		/* Limits how often a large set is read again. Host port sets are exempt, because
		 * the portmap plugin changes them, and the planner sees these changes only in the
		 * dump. */
		const bool due = m->n <= NFT_LARGE_SET || m->set.table.role == NFT_ROLE_HOSTPORTS ||
				 clock_ms() - m->read_ms >= NFT_LARGE_SET_MS;
		const int r = !m->valid || (m->doubted && due) ? read_set(m, s, err) : 0;

		if (r < 0)
			return r;
		for (size_t i = 0; i < m->n; i++)
			fn(arg, &(struct object){.kind = OBJECT_NFT_ELEMENT,
						 .nft_element =
							 &(struct nft_element){&m->set, at(m, i)}});
	}
	return 0;
}

/* ---- changes ---- */

static struct nft_mirror *find(struct nft_mirror *list, const struct nft_set *set)
{
	while (list && nft_set_cmp(&list->set, set) != 0)
		list = list->next;
	return list;
}

/* Returns the number of elements whose key is less than `key`. */
static size_t count_less(const struct nft_mirror *m, const uint8_t *key)
{
	size_t first = 0;

	for (size_t end = m->n; first < end;) {
		const size_t middle = first + (end - first) / 2;

		if (memcmp(at(m, middle), key, m->key_bytes) < 0)
			first = middle + 1;
		else
			end = middle;
	}
	return first;
}

bool nft_mirror_apply(struct nft_mirror *list, const struct plan *plan)
{
	struct nft_mirror *m = find(list, plan->ops->object.nft_element->set);
	size_t from, to, end;

	if (!m || !m->valid || !nft_set_eq(&m->set, plan->ops->object.nft_element->set))
		return false;
	for (size_t i = 0; i < plan->n; i++)
		make_room(m, m->n + plan->n, plan->ops[i].object.nft_element);
	/* Shifts the later elements towards the end to make room, and then merges these elements
	 * with the ops from the front. */
	to = count_less(m, plan->ops->object.nft_element->bytes);
	from = to + plan->n;
	end = m->n + plan->n;
	memmove(at(m, from), at(m, to), (m->n - to) * m->stride);
	for (size_t i = 0; i < plan->n; i++) {
		const struct nft_element *e = plan->ops[i].object.nft_element;
		size_t less = 0;

		while (from + less < end && memcmp(at(m, from + less), e->bytes, m->key_bytes) < 0)
			less++;
		memmove(at(m, to), at(m, from), less * m->stride);
		to += less;
		from += less;
		if (from < end && memcmp(at(m, from), e->bytes, m->key_bytes) == 0) {
			/* Adding an existing element does not change it in the kernel. */
			if (plan->ops[i].verb == OP_ADD)
				continue;
			from++;
		}
		if (plan->ops[i].verb != OP_DEL)
			memcpy(at(m, to++), e->bytes, nft_element_bytes(e));
	}
	memmove(at(m, to), at(m, from), (end - from) * m->stride);
	m->n = to + end - from;
	return true;
}

void nft_mirror_forget(struct nft_mirror *list, const struct nft_set *set)
{
	struct nft_mirror *m = find(list, set);

	if (m)
		m->valid = false;
}

void nft_mirror_doubt(struct nft_mirror *list)
{
	for (; list; list = list->next)
		list->doubted = true;
}
