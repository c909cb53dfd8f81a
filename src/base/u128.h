/* SPDX-License-Identifier: Apache-2.0 */
#ifndef BASE_U128_H
#define BASE_U128_H
/* Unsigned numbers of 128 bits, such as IPv6 addresses. Compilers have no such type on 32-bit
 * architectures. Sums and differences wrap around, and a shift is by 0 to 127 bits. */

#include "base/base.h"

struct u128 {
	uint64_t high, low;
};

static inline struct u128 u128_of(uint64_t n)
{
	return (struct u128){.low = n};
}

static inline bool u128_less(struct u128 a, struct u128 b)
{
	return a.high != b.high ? a.high < b.high : a.low < b.low;
}

static inline struct u128 u128_min(struct u128 a, struct u128 b)
{
	return u128_less(a, b) ? a : b;
}

static inline struct u128 u128_max(struct u128 a, struct u128 b)
{
	return u128_less(a, b) ? b : a;
}

static inline struct u128 u128_add(struct u128 a, struct u128 b)
{
	const uint64_t low = a.low + b.low;
	const bool carry = low < a.low;

	return (struct u128){a.high + b.high + carry, low};
}

static inline struct u128 u128_sub(struct u128 a, struct u128 b)
{
	const bool borrow = a.low < b.low;

	return (struct u128){a.high - b.high - borrow, a.low - b.low};
}

static inline struct u128 u128_shift_left(struct u128 a, unsigned bits)
{
	if (bits == 0)
		return a;
	if (bits >= 64)
		return (struct u128){a.low << (bits - 64), 0};
	return (struct u128){a.high << bits | a.low >> (64 - bits), a.low << bits};
}

static inline struct u128 u128_shift_right(struct u128 a, unsigned bits)
{
	if (bits == 0)
		return a;
	if (bits >= 64)
		return (struct u128){0, a.high >> (bits - 64)};
	return (struct u128){a.high >> bits, a.low >> bits | a.high << (64 - bits)};
}

#endif
