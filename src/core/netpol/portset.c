/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/portset.h"

#include <netinet/in.h>
#include <string.h>

#include "model/netpol/netpol.h"

const uint8_t portset_protocols[PORTSET_PROTOCOLS] = {IPPROTO_TCP, IPPROTO_UDP, IPPROTO_SCTP};

struct portset_range portset_range(uint8_t protocol, unsigned first, unsigned last)
{
	uint32_t i = 0;

	while (i < PORTSET_PROTOCOLS - 1 && portset_protocols[i] != protocol)
		i++;
	return (struct portset_range){i * PORTSET_PORTS + first, last - first + 1};
}

/* Consecutive words of a port set that share one mask. A range of bits consists of up to three such
 * runs: a partial word, whole words, and another partial word. */
struct run {
	uint32_t first, end; /* the index of the first word, and the index after the last */
	uint64_t mask;	     /* the bits of each word that are in the range */
};

/* Removes the next run from the range, and stores it in `ret`. Returns false if the range is
 * empty. */
static bool next_run(struct portset_range *r, struct run *ret)
{
	const uint32_t word = r->first / 64, offset = r->first % 64;
	const bool is_whole = !offset && r->n >= 64;
	const uint32_t n = is_whole ? r->n - r->n % 64 : MIN(r->n, 64 - offset);

	if (!n)
		return false;
	*ret = is_whole ? (struct run){word, word + n / 64, UINT64_MAX}
			: (struct run){word, word + 1, UINT64_MAX >> (64 - n) << offset};
	*r = (struct portset_range){r->first + n, r->n - n};
	return true;
}

void portset_fill(struct portset *s, struct portset_range r, bool value)
{
	for (struct run run; next_run(&r, &run);) {
		uint64_t *word = &s->words[run.first];

		if (run.mask == UINT64_MAX)
			memset(word, value ? 0xff : 0, (run.end - run.first) * sizeof(*word));
		else
			*word = value ? *word | run.mask : *word & ~run.mask;
	}
}

void portset_copy(struct portset *s, struct portset_range r, const struct portset *other)
{
	for (struct run run; next_run(&r, &run);) {
		for (uint32_t i = run.first; i < run.end; i++)
			s->words[i] ^= (s->words[i] ^ other->words[i]) & run.mask;
	}
}

void portset_intersect(struct portset *s, struct portset_range r, const struct portset *other)
{
	for (struct run run; next_run(&r, &run);) {
		for (uint32_t i = run.first; i < run.end; i++)
			s->words[i] &= other->words[i] | ~run.mask;
	}
}

bool portset_is_full(const struct portset *s, struct portset_range r)
{
	for (struct run run; next_run(&r, &run);) {
		for (uint32_t i = run.first; i < run.end; i++) {
			if (~s->words[i] & run.mask)
				return false;
		}
	}
	return true;
}

bool portset_exceeds(const struct portset *s, struct portset_range r, const struct portset *other)
{
	for (struct run run; next_run(&r, &run);) {
		for (uint32_t i = run.first; i < run.end; i++) {
			if (s->words[i] & run.mask & ~(other ? other->words[i] : 0))
				return true;
		}
	}
	return false;
}

/* To save time, only words that differ from the previous word are hashed. Most words equal the
 * previous one. */
uint64_t portset_hash(const struct portset *s)
{
	struct change {
		uint64_t place, word;
	} changes[64];

	uint64_t hash = 0, last = 0;
	size_t n = 0;

	for (size_t i = 0; i < ARRAY_SIZE(s->words); i++) {
		if (s->words[i] == last)
			continue;
		last = s->words[i];
		changes[n++] = (struct change){i, last};
		if (n == ARRAY_SIZE(changes)) {
			hash = netpol_hash(hash, changes, sizeof(changes));
			n = 0;
		}
	}
	return netpol_hash(hash, changes, n * sizeof(*changes));
}
