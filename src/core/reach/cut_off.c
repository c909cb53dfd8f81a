/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/cut_off.h"

#include <string.h>

/* For how many rounds a node counts as down: the last round in which it was NotReady, and one
 * more. */
#define DOWN_ROUNDS 2

/* Returns the node's index, or c->n if it is not listed. */
static size_t find(const struct cut_off *c, uint64_t node)
{
	size_t i = 0;

	while (i < c->n && c->nodes[i] != node)
		i++;
	return i;
}

static bool is_silent(const struct reach_peer *p)
{
	return p->state == REACH_SILENT || p->n_lost >= REACH_LOST;
}

static struct cut_off find_silent(const struct reach_peer *peers, size_t n)
{
	struct cut_off c = {0};
	bool any_answers = false;

	for (const struct reach_peer *p = peers; p < peers + n; p++)
		any_answers |= p->state == REACH_ANSWERS || p->state == REACH_SMALL;
	for (const struct reach_peer *p = peers; p < peers + n; p++) {
		const size_t i = find(&c, p->id); /* a node has a path for each family */
		const bool has_stopped = p->state == REACH_SILENT && !p->is_blocked;
		const bool runs_loden = p->request_ms; /* flannel sends no requests */

		if (!is_silent(p))
			continue;
		if (i == c.n)
			c.nodes[c.n++] = p->id;
		c.may_prove_cut_off[i] |= has_stopped && runs_loden && !any_answers;
	}
	return c;
}

bool cut_off_take_round(struct cut_off *c, const struct reach_peer *peers, size_t n)
{
	const struct cut_off was = *c;

	*c = find_silent(peers, n);
	for (size_t i = 0; i < was.n; i++) {
		const size_t place = find(c, was.nodes[i]);

		if (place < c->n && was.n_down_rounds[i])
			c->n_down_rounds[place] = was.n_down_rounds[i] - 1;
		cut_off_set_readiness(c, was.nodes[i], was.readiness[i]);
	}
	return memcmp(c->nodes, was.nodes, sizeof(was.nodes)) != 0;
}

void cut_off_set_readiness(struct cut_off *c, uint64_t node, enum reach_readiness readiness)
{
	const size_t i = find(c, node);

	if (i == c->n)
		return;
	/* A silent but Ready node is no evidence that this node is cut off once any peer answers
	 * again. */
	if (readiness == REACH_READY && !c->may_prove_cut_off[i])
		readiness = REACH_READINESS_UNKNOWN;
	c->readiness[i] = readiness;
	if (readiness == REACH_NOT_READY)
		c->n_down_rounds[i] = DOWN_ROUNDS;
}

bool cut_off_is_peer_down(const struct cut_off *c, const struct reach_peer *peer)
{
	const size_t i = find(c, peer->id);

	return i < c->n && c->n_down_rounds[i] && is_silent(peer);
}

bool cut_off_is_proven(const struct cut_off *c)
{
	size_t n_ready = 0;

	for (size_t i = 0; i < c->n; i++)
		n_ready += c->readiness[i] == REACH_READY;
	return n_ready >= CUT_OFF_NODES;
}
