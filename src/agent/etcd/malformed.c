/* SPDX-License-Identifier: Apache-2.0 */
#include "agent/etcd/malformed.h"

#include <string.h>

#include "base/hash.h"

static size_t find(const struct etcd_malformed *m, uint64_t hash)
{
	size_t i = 0;

	while (i < m->n && m->of[i].hash != hash)
		i++;
	return i;
}

void etcd_malformed_put(struct etcd_malformed *m, struct pb_bytes key, const char *problem)
{
	const uint64_t hash = hash_bytes(HASH_SEED, key.p, key.n);
	const size_t i = find(m, hash);
	struct text shown;

	if (i == ETCD_MALFORMED_MAX) {
		m->n_more++;
		return;
	}
	m->n = MAX(m->n, i + 1);
	m->of[i].hash = hash;
	text_add(&TEXT(m->of[i].problem), "%s", problem);
	shown = (struct text)TEXT(m->of[i].key);
	m->of[i].key[0] = '\0';
	text_add_escaped(&shown, (const char *)key.p, key.n);
	if (shown.cut)
		m->of[i].key[0] = '\0';
}

void etcd_malformed_gone(struct etcd_malformed *m, struct pb_bytes key)
{
	const size_t i = find(m, hash_bytes(HASH_SEED, key.p, key.n));

	if (i == m->n)
		return;
	m->n--;
	memmove(&m->of[i], &m->of[i + 1], (m->n - i) * sizeof(m->of[0]));
}

void etcd_malformed_conditions(const struct etcd_malformed *m, const char *prefix,
			       struct conditions *ret)
{
	for (size_t i = 0; i < m->n; i++) {
		const char *key = m->of[i].key;
		struct condition *c;

		c = conditions_add(ret, FAULT_LEASES_MALFORMED,
				   "a lease in etcd cannot be read, and its node gets no route: %s",
				   m->of[i].problem);
		condition_advise(c, "Correct it, or delete it%s", key[0] ? ":" : "");
		/* A key with escapes is quoted as $'…', in which a shell decodes them. */
		if (key[0])
			condition_command(c, "etcdctl del %s'%s%s'", strchr(key, '\\') ? "$" : "",
					  prefix, key);
	}
	if (m->n_more > 0)
		conditions_add(ret, FAULT_LEASES_MALFORMED,
			       "%zu more leases in etcd cannot be read: the log names them",
			       m->n_more);
}
