/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/blocks.h"

/* Moves the cursor to the largest prefix that follows the current one. */
static void advance(const struct netpol_peer *b, struct blocks_cursor *c)
{
	const unsigned offset = 128u - cidr_max_len(&b->block);

	for (; c->prefix.len > b->block.len; c->prefix.len--) {
		const unsigned bit = offset + c->prefix.len - 1;
		const uint8_t mask = (uint8_t)(0x80 >> bit % 8);

		c->prefix.ip.b[bit / 8] ^= mask;
		if (c->prefix.ip.b[bit / 8] & mask)
			return;
	}
	c->ended = true;
}

static bool ends_before(const struct cidr *a, const struct cidr *b)
{
	const struct ip last = cidr_last(a);

	return ip_cmp(&last, &b->ip) < 0;
}

bool blocks_next(const struct netpol_peer *block, struct blocks_cursor *c, struct cidr *ret)
{
	if (!c->begun)
		*c = (struct blocks_cursor){.begun = true, .prefix = block->block};
	while (!c->ended) {
		/* Prefixes in ::ffff:0:0/96 are skipped. struct ip cannot distinguish them from
		 * IPv4, and no packet has such an address. */
		const bool is_mapped = ip_is_v4(&c->prefix.ip) != ip_is_v4(&block->block.ip);
		const bool is_aligned = c->prefix.len && c->prefix.len % BLOCKS_STEP == 0;
		bool overlaps;

		while (c->except < block->n_except &&
		       ends_before(&block->except[c->except], &c->prefix))
			c->except++;
		overlaps = c->except < block->n_except &&
			   !ends_before(&c->prefix, &block->except[c->except]);
		if (is_mapped || (overlaps && block->except[c->except].len <= c->prefix.len)) {
			advance(block, c);
		} else if (overlaps || !is_aligned) {
			c->prefix.len++;
		} else {
			*ret = c->prefix;
			advance(block, c);
			return true;
		}
	}
	return false;
}

static unsigned round_up(unsigned len)
{
	return MAX((len + BLOCKS_STEP - 1) / BLOCKS_STEP, 1u) * BLOCKS_STEP;
}

unsigned blocks_common_bits(const struct ip *a, const struct ip *b)
{
	const unsigned offset = ip_is_v4(a) ? 96 : 0;
	unsigned i = offset / 8;

	while (i < sizeof(a->b) && a->b[i] == b->b[i])
		i++;
	if (i == sizeof(a->b))
		return 128 - offset;
	return 8 * i + (unsigned)__builtin_clz((unsigned)(a->b[i] ^ b->b[i]) << 24) - offset;
}

/* The count starts with the prefixes of the whole block. Each exception removes the prefixes that
 * it covers. An exception also splits the prefixes that contain it, unless the previous exception
 * has already split them. */
size_t blocks_count(const struct netpol_peer *block)
{
	const unsigned top = round_up(block->block.len);
	size_t n = (size_t)1 << (top - block->block.len);
	const struct cidr *before = NULL;

	for (size_t i = 0; i < block->n_except; i++) {
		const struct cidr *e = &block->except[i];
		const unsigned first =
			before ? MAX(round_up(blocks_common_bits(&before->ip, &e->ip) + 1), top)
			       : top;

		if (before && !ends_before(before, e))
			continue;
		if (first < e->len)
			n += (size_t)(round_up(e->len) - first) / BLOCKS_STEP *
			     ((1u << BLOCKS_STEP) - 1);
		n -= MIN(n, (size_t)1 << (round_up(e->len) - e->len));
		before = e;
	}
	return n;
}

const uint16_t blocks_port_sizes[BLOCKS_PORT_SIZES] = {1, 32, 1024};

size_t blocks_port_piece(unsigned first, unsigned last)
{
	size_t i = BLOCKS_PORT_SIZES - 1;

	while (i && (first % blocks_port_sizes[i] || first + blocks_port_sizes[i] - 1 > last))
		i--;
	return i;
}

/* Returns how many pieces cover the ports from `first` up to, but not including, `end`. The count
 * starts with single ports. Each larger piece that fits into the range replaces several pieces of
 * the next smaller size. */
static size_t count_range(unsigned first, unsigned end)
{
	size_t n = end - first;

	for (size_t i = 1; i < BLOCKS_PORT_SIZES; i++) {
		const unsigned size = blocks_port_sizes[i];
		const size_t from = (first + size - 1) / size, to = end / size;

		if (from < to)
			n -= (to - from) * (size / blocks_port_sizes[i - 1] - 1);
	}
	return n;
}

size_t blocks_count_ports(const struct netpol_rule *r)
{
	size_t n = !r->n_ports;

	for (size_t i = 0; i < r->n_ports; i++) {
		const struct netpol_port *p = &r->ports[i];

		n += p->name || blocks_is_whole_protocol(p) ? 1
							    : count_range(p->first, p->last + 1u);
	}
	return n;
}
