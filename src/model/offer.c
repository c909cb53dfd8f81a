/* SPDX-License-Identifier: Apache-2.0 */
#include "model/offer.h"

#include <string.h>

#include "base/base64.h"

#define KEY_TEXT_MAX 128 /* the longest text of a key, including white space */

bool wg_key_is_set(const struct wg_key *k)
{
	return !wg_key_eq(k, &offer_none.half[0].key);
}

int wg_key_cmp(const struct wg_key *a, const struct wg_key *b)
{
	return memcmp(a->b, b->b, WG_KEY_BYTES);
}

bool wg_key_eq(const struct wg_key *a, const struct wg_key *b)
{
	return wg_key_cmp(a, b) == 0;
}

struct wg_key wg_key_clamped(struct wg_key k)
{
	k.b[0] &= 248;
	k.b[WG_KEY_BYTES - 1] = (k.b[WG_KEY_BYTES - 1] & 127) | 64;
	return k;
}

bool wg_key_parse(const char *text, size_t n, struct wg_key *ret)
{
	uint8_t bytes[BASE64_DECODED_SIZE(KEY_TEXT_MAX)];
	size_t n_bytes;

	if (n > KEY_TEXT_MAX || !base64_decode(text, n, bytes, &n_bytes) || n_bytes != WG_KEY_BYTES)
		return false;
	memcpy(ret->b, bytes, WG_KEY_BYTES);
	return true;
}

const char *wg_key_format(const struct wg_key *k, char buf[WG_KEY_STRLEN])
{
	static_assert(WG_KEY_STRLEN == BASE64_ENCODED_SIZE(WG_KEY_BYTES), "");
	base64_encode(k->b, WG_KEY_BYTES, buf);
	return buf;
}

const struct offer offer_none = {0};

struct ip offer_local(const struct offer_half *half)
{
	const bool is_set = memcmp(half->local, offer_none.half[0].local, sizeof(half->local)) != 0;

	return is_set ? ip_from_bytes(half->local, sizeof(half->local)) : (struct ip){0};
}

void offer_set_local(struct offer_half *half, const struct ip *ip)
{
	const struct ip v4 = ip_is_v4(ip) ? *ip : (struct ip){0};

	memcpy(half->local, v4.b + sizeof(v4.b) - sizeof(half->local), sizeof(half->local));
}

size_t offer_size(const struct offer *o)
{
	if (!o || (!o->text[0] && memcmp(o->half, offer_none.half, sizeof(o->half)) == 0))
		return 0;
	return offsetof(struct offer, text) + (strlen(o->text) + 2) / 2 * 2;
}

bool offer_eq(const struct offer *a, const struct offer *b)
{
	a = a ? a : &offer_none;
	b = b ? b : &offer_none;
	return memcmp(a->half, b->half, sizeof(a->half)) == 0 && strcmp(a->text, b->text) == 0;
}

const struct offer *offers_at(const struct offers *all, uint32_t at)
{
	return at ? (const void *)(all->bytes + at - 1) : &offer_none;
}
