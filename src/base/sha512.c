/* SPDX-License-Identifier: Apache-2.0 */
#include "base/sha512.h"

#include <string.h>

#include "base/byte_order.h"

#define BLOCK_BYTES 128
#define ROUNDS	    80

/* Fractions of the square roots of the first 8 primes (FIPS 180-4, 5.3.5). */
static const uint64_t initial[8] = {
	0x6a09e667f3bcc908, 0xbb67ae8584caa73b, 0x3c6ef372fe94f82b, 0xa54ff53a5f1d36f1,
	0x510e527fade682d1, 0x9b05688c2b3e6c1f, 0x1f83d9abfb41bd6b, 0x5be0cd19137e2179,
};

/* Fractions of the cube roots of the first 80 primes (FIPS 180-4, 4.2.3). */
static const uint64_t k[ROUNDS] = {
	0x428a2f98d728ae22, 0x7137449123ef65cd, 0xb5c0fbcfec4d3b2f, 0xe9b5dba58189dbbc,
	0x3956c25bf348b538, 0x59f111f1b605d019, 0x923f82a4af194f9b, 0xab1c5ed5da6d8118,
	0xd807aa98a3030242, 0x12835b0145706fbe, 0x243185be4ee4b28c, 0x550c7dc3d5ffb4e2,
	0x72be5d74f27b896f, 0x80deb1fe3b1696b1, 0x9bdc06a725c71235, 0xc19bf174cf692694,
	0xe49b69c19ef14ad2, 0xefbe4786384f25e3, 0x0fc19dc68b8cd5b5, 0x240ca1cc77ac9c65,
	0x2de92c6f592b0275, 0x4a7484aa6ea6e483, 0x5cb0a9dcbd41fbd4, 0x76f988da831153b5,
	0x983e5152ee66dfab, 0xa831c66d2db43210, 0xb00327c898fb213f, 0xbf597fc7beef0ee4,
	0xc6e00bf33da88fc2, 0xd5a79147930aa725, 0x06ca6351e003826f, 0x142929670a0e6e70,
	0x27b70a8546d22ffc, 0x2e1b21385c26c926, 0x4d2c6dfc5ac42aed, 0x53380d139d95b3df,
	0x650a73548baf63de, 0x766a0abb3c77b2a8, 0x81c2c92e47edaee6, 0x92722c851482353b,
	0xa2bfe8a14cf10364, 0xa81a664bbc423001, 0xc24b8b70d0f89791, 0xc76c51a30654be30,
	0xd192e819d6ef5218, 0xd69906245565a910, 0xf40e35855771202a, 0x106aa07032bbd1b8,
	0x19a4c116b8d2d0c8, 0x1e376c085141ab53, 0x2748774cdf8eeb99, 0x34b0bcb5e19b48a8,
	0x391c0cb3c5c95a63, 0x4ed8aa4ae3418acb, 0x5b9cca4f7763e373, 0x682e6ff3d6b2b8a3,
	0x748f82ee5defb2fc, 0x78a5636f43172f60, 0x84c87814a1f0ab72, 0x8cc702081a6439ec,
	0x90befffa23631e28, 0xa4506cebde82bde9, 0xbef9a3f7b2c67915, 0xc67178f2e372532b,
	0xca273eceea26619c, 0xd186b8c721c0c207, 0xeada7dd6cde0eb1e, 0xf57d4f7fee6ed178,
	0x06f067aa72176fba, 0x0a637dc5a2c898a6, 0x113f9804bef90dae, 0x1b710b35131c471b,
	0x28db77f523047d84, 0x32caab7b40c72493, 0x3c9ebe0a15c9bebc, 0x431d67c49c100d4c,
	0x4cc5d4becb3e42b6, 0x597f299cfc657e2a, 0x5fcb6fab3ad6faec, 0x6c44198c4a475817,
};

static uint64_t rotate(uint64_t x, unsigned n)
{
	return x >> n | x << (64 - n);
}

/* Hashes one block (FIPS 180-4, 6.4.2). The variable names are those of the standard. */
static void block(uint64_t sum[8], const uint8_t *p)
{
	uint64_t a = sum[0], b = sum[1], c = sum[2], d = sum[3];
	uint64_t e = sum[4], f = sum[5], g = sum[6], h = sum[7], w[ROUNDS];

	for (size_t t = 0; t < 16; t++)
		w[t] = get_be64(p + 8 * t);
	for (size_t t = 16; t < ROUNDS; t++) {
		uint64_t x = w[t - 15], y = w[t - 2];

		w[t] = (rotate(y, 19) ^ rotate(y, 61) ^ y >> 6) + w[t - 7] +
		       (rotate(x, 1) ^ rotate(x, 8) ^ x >> 7) + w[t - 16];
	}
	for (size_t t = 0; t < ROUNDS; t++) {
		const uint64_t t1 = h + (rotate(e, 14) ^ rotate(e, 18) ^ rotate(e, 41)) +
				    ((e & f) ^ (~e & g)) + k[t] + w[t];
		const uint64_t t2 = (rotate(a, 28) ^ rotate(a, 34) ^ rotate(a, 39)) +
				    ((a & b) ^ (a & c) ^ (b & c));

		h = g, g = f, f = e, e = d + t1;
		d = c, c = b, b = a, a = t1 + t2;
	}
	sum[0] += a, sum[1] += b, sum[2] += c, sum[3] += d;
	sum[4] += e, sum[5] += f, sum[6] += g, sum[7] += h;
}

void sha512(const void *data, size_t n, uint8_t ret[SHA512_BYTES])
{
	const uint64_t bits = (uint64_t)n * 8;
	const uint8_t *p = data;
	uint8_t last[2 * BLOCK_BYTES] = {0};
	uint64_t h[8];
	size_t tail;

	memcpy(h, initial, sizeof(h));
	for (; n >= BLOCK_BYTES; n -= BLOCK_BYTES, p += BLOCK_BYTES)
		block(h, p);
	/* Padding: a one bit, zeroes, and the length in bits (FIPS 180-4, 5.1.2). */
	if (n > 0)
		memcpy(last, p, n);
	last[n] = 0x80;
	tail = n + 17 <= BLOCK_BYTES ? BLOCK_BYTES : 2 * BLOCK_BYTES;
	for (size_t i = 0; i < 8; i++)
		last[tail - 1 - i] = (uint8_t)(bits >> (8 * i));
	for (size_t i = 0; i < tail; i += BLOCK_BYTES)
		block(h, last + i);
	for (size_t i = 0; i < SHA512_BYTES; i++)
		ret[i] = (uint8_t)(h[i / 8] >> (56 - 8 * (i % 8)));
}
