/* SPDX-License-Identifier: Apache-2.0 */
#include "core/netpol/copy.h"

#include <string.h>

#include "base/index.h"
#include "base/shared.h"
#include "core/netpol/blocks.h"

#define SELECTOR_BYTES 8 /* bytes that each selector counts in addition to its text */

/* ---- measuring ---- */

static size_t aligned(size_t bytes)
{
	return (bytes + 7) & ~(size_t)7;
}

static size_t text_bytes(const char *s)
{
	return s ? aligned(strlen(s) + 1) : 0;
}

static uint32_t selector_bytes(const char *s)
{
	return s ? (uint32_t)strlen(s) + SELECTOR_BYTES : 0;
}

static size_t peers_bytes(const struct netpol_rule *r)
{
	size_t bytes = aligned(r->n_peers * sizeof(*r->peers));

	for (size_t i = 0; i < r->n_peers; i++) {
		const struct netpol_peer *p = &r->peers[i];

		bytes += text_bytes(p->namespaces) + text_bytes(p->pods) +
			 aligned(p->n_except * sizeof(*p->except));
	}
	return bytes;
}

static size_t measure_rule(const struct netpol_rule *r, struct netpol_size *size)
{
	size_t bytes =
		peers_bytes(r) + aligned(r->n_ports * sizeof(*r->ports)) + text_bytes(r->name);

	for (size_t i = 0; i < r->n_peers; i++) {
		const struct netpol_peer *p = &r->peers[i];

		size->prefixes += p->is_block ? (uint32_t)blocks_count(p) : 0;
		size->selector_bytes += selector_bytes(p->namespaces) + selector_bytes(p->pods);
	}
	for (size_t i = 0; i < r->n_ports; i++) {
		bytes += text_bytes(r->ports[i].name);
		size->selector_bytes += selector_bytes(r->ports[i].name);
	}
	size->port_pieces += (uint32_t)blocks_count_ports(r);
	return bytes;
}

size_t copy_measure(const struct netpol_policy *p, struct netpol_size *ret)
{
	size_t bytes = aligned(sizeof(*p)) + text_bytes(p->pods) + text_bytes(p->flaw) +
		       text_bytes(p->cluster.namespaces) + aligned(p->spec_bytes);

	*ret = (struct netpol_size){.selector_bytes = selector_bytes(p->pods)};
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		bytes += aligned(p->of[d].n * sizeof(struct netpol_rule));
		for (size_t i = 0; i < p->of[d].n; i++)
			bytes += measure_rule(&p->of[d].rules[i], ret);
	}
	return bytes;
}

/* ---- copying ---- */

static void *put(uint8_t **at, const void *bytes, size_t n)
{
	void *copy = n ? memcpy(*at, bytes, n) : *at;

	*at += aligned(n);
	return copy;
}

static const char *put_text(uint8_t **at, const char *s)
{
	return s ? put(at, s, strlen(s) + 1) : NULL;
}

static const struct netpol_peer *put_peers(uint8_t **at, const struct netpol_rule *r)
{
	struct netpol_peer *peers = put(at, r->peers, r->n_peers * sizeof(*peers));

	for (struct netpol_peer *p = peers; p < peers + r->n_peers; p++) {
		p->namespaces = put_text(at, p->namespaces);
		p->pods = put_text(at, p->pods);
		p->except = put(at, p->except, p->n_except * sizeof(*p->except));
	}
	return peers;
}

const struct netpol_peer *copy_peers(const struct netpol_rule *r)
{
	uint8_t *at = shared_new(peers_bytes(r));

	return put_peers(&at, r);
}

/* Adds a peer to the rule's blocks_hash or selectors_hash, which identify the rule's matchers. The
 * constants 1, 2 and 3 give different hashes to different fields with the same bytes. */
static void hash_peer(struct netpol_rule *r, const struct netpol_peer *p, const char *namespace)
{
	if (p->is_block) {
		r->blocks_hash = netpol_hash(r->blocks_hash + 1, &p->block, sizeof(p->block));
		if (p->n_except)
			r->blocks_hash = netpol_hash(r->blocks_hash, p->except,
						     p->n_except * sizeof(*p->except));
		r->any_peer[!ip_is_v4(&p->block.ip)] |= !p->block.len && !p->n_except;
	} else if (p->pods) {
		const char *where = p->namespaces ?: namespace;
		const uint64_t h = netpol_hash(r->selectors_hash + (p->namespaces ? 2 : 3), where,
					       strlen(where));

		r->selectors_hash = netpol_hash(h, p->pods, strlen(p->pods));
	}
}

static void put_rule(uint8_t **at, struct netpol_rule *r, const char *namespace)
{
	struct netpol_port *ports = put(at, r->ports, r->n_ports * sizeof(*ports));

	for (size_t i = 0; i < r->n_ports; i++)
		ports[i].name = put_text(at, ports[i].name);
	r->ports = ports;
	r->peers = put_peers(at, r);
	r->name = put_text(at, r->name);
	r->selectors_hash = r->blocks_hash = 0;
	r->any_peer[IPV4] = r->any_peer[IPV6] = !r->n_peers;
	for (size_t i = 0; i < r->n_peers; i++)
		hash_peer(r, &r->peers[i], namespace);
}

const struct netpol_policy *copy_policy(const struct netpol_policy *p, const char *namespace)
{
	struct netpol_size size;
	uint8_t *at = shared_new(copy_measure(p, &size));
	struct netpol_policy *copy = put(&at, p, sizeof(*p));

	copy->size = size;
	copy->spec_hash = index_hash(0, p->spec, p->spec_bytes);
	copy->pods = put_text(&at, p->pods);
	copy->cluster.namespaces = put_text(&at, p->cluster.namespaces);
	copy->flaw = put_text(&at, p->flaw);
	copy->spec = put(&at, p->spec, p->spec_bytes);
	for (size_t d = 0; d < NETPOL_DIRECTION__COUNT; d++) {
		struct netpol_rule *rules = put(&at, p->of[d].rules, p->of[d].n * sizeof(*rules));

		for (size_t i = 0; i < p->of[d].n; i++)
			put_rule(&at, &rules[i], namespace);
		copy->of[d].rules = rules;
	}
	return copy;
}
