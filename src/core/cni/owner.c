/* SPDX-License-Identifier: Apache-2.0 */
#include "core/cni/owner.h"

#include <stdio.h>
#include <string.h>

#include "base/sha512.h"

#define HASH_DIGITS 16
#define NETWORK_LEN (HASH_DIGITS + 1) /* the length of the key's network part, with the "-" */

/* Writes the first HASH_DIGITS hex digits of the SHA-512 of `a` followed by `b`. */
static void hash(const char *a, const char *b, char ret[HASH_DIGITS + 1])
{
	uint8_t sum[SHA512_BYTES];
	char text[512];
	size_t n;

	snprintf(text, sizeof(text), "%s%s", a, b);
	n = strlen(text);
	sha512(text, n, sum);
	for (size_t i = 0; i < HASH_DIGITS / 2; i++)
		snprintf(ret + 2 * i, 3, "%02x", sum[i]);
}

void cni_owner_key(const struct cni_plan_owner *o, char ret[CNI_OWNER_KEY_SIZE])
{
	char network[HASH_DIGITS + 1], instance[HASH_DIGITS + 1], prefix[LINK_NAME_SIZE + 1];

	hash(o->network, "", network);
	snprintf(prefix, sizeof(prefix), "%s:", o->ifname);
	hash(prefix, o->container_id, instance);
	snprintf(ret, CNI_OWNER_KEY_SIZE, "%s-%s", network, instance);
}

void cni_owner_network_key(const char *network, char ret[CNI_OWNER_KEY_SIZE])
{
	cni_owner_key(&(struct cni_plan_owner){network, "", ""}, ret);
	ret[NETWORK_LEN] = '\0';
}

bool cni_owner_has(const char *key, const char *comment)
{
	const size_t skip = strlen(key) > NETWORK_LEN ? NETWORK_LEN : 0;

	return strnlen(comment, skip) == skip &&
	       strncmp(comment + skip, key + skip, strlen(key + skip)) == 0;
}

bool cni_owner_ends(const char *key, const char *const *valid, size_t n, const char *comment)
{
	bool ends = comment && cni_owner_has(key, comment);

	for (size_t i = 0; ends && i < n; i++)
		ends = !cni_owner_has(valid[i], comment);
	return ends;
}

void cni_owner_comment(const struct cni_plan_owner *o, char ret[CNI_OWNER_COMMENT_SIZE])
{
	char key[CNI_OWNER_KEY_SIZE];
	struct text t = {.buf = ret, .size_bytes = CNI_OWNER_COMMENT_SIZE};
	size_t kept = 0;

	cni_owner_key(o, key);
	text_add(&t, "%s, net: %s, if: %s, id: %s", key, o->network, o->ifname, o->container_id);
	/* Remove quotes, because nft cannot read a comment that has one. */
	for (size_t i = 0; i < t.len; i++) {
		if (ret[i] != '"')
			ret[kept++] = ret[i];
	}
	ret[kept] = '\0';
}
