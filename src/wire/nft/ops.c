/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/ops.h"

#include "wire/nft/put.h"
#include "wire/nft/set.h"

/* Returns whether the op needs a batch of its own, because the kernel may refuse it. The chains of
 * flow history are all optional, but work only together. */
static bool may_fail_alone(const struct op *op)
{
	return op->object.kind == OBJECT_NFT_CHAIN && op->object.nft_chain->optional &&
	       op->object.nft_chain->table.role != NFT_ROLE_FLOWS;
}

static bool is_alike(const struct op *a, const struct op *b)
{
	if (a->object.kind != b->object.kind || (a->verb == OP_DEL) != (b->verb == OP_DEL))
		return false;
	if (may_fail_alone(a) || may_fail_alone(b))
		return false;
	if (a->object.kind != OBJECT_NFT_ELEMENT)
		return nft_table_cmp(object_nft_table(&a->object), object_nft_table(&b->object)) ==
		       0;
	if (object_nft_table(&a->object)->role == NFT_ROLE_POLICY)
		return a->verb == b->verb && nft_table_cmp(object_nft_table(&a->object),
							   object_nft_table(&b->object)) == 0;
	if (nft_set_cmp(a->object.nft_element->set, b->object.nft_element->set) != 0)
		return false;
	return a->verb == b->verb && object_cmp(&a->object, &b->object) < 0;
}

size_t nft_ops_alike(const struct plan *plan)
{
	size_t n = 1;

	while (n < MIN(plan->n, (size_t)NFT_OPS_MAX) && is_alike(&plan->ops[n - 1], &plan->ops[n]))
		n++;
	return n;
}

struct plan nft_ops_next_set(struct plan *rest)
{
	struct plan part = {rest->ops};

	while (part.n < rest->n && nft_set_cmp(part.ops->object.nft_element->set,
					       part.ops[part.n].object.nft_element->set) == 0)
		part.n++;
	*rest = (struct plan){rest->ops + part.n, rest->n - part.n};
	return part;
}

/* Writes an op on a set. A set's types cannot change, so OP_SET recreates the set. All rules of the
 * table are deleted first, because they may use the set. The next plan restores the rules. */
static void put_set(struct nft_batch *t, const struct op *op)
{
	const struct nft_set *set = op->object.nft_set;

	if (op->verb == OP_SET)
		nft_put_del_rule(t, &(struct nft_chain){.table = set->table}, 0);
	if (op->verb != OP_ADD)
		nft_set_put_del(t, set);
	if (op->verb != OP_DEL)
		nft_set_put(t, set);
}

static void put_elements(struct nft_batch *t, const struct plan *plan)
{
	const enum op_verb verb = plan->ops->verb;
	struct nft_element all[NFT_OPS_MAX];

	for (size_t i = 0; i < plan->n; i++)
		all[i] = *plan->ops[i].object.nft_element;
	if (verb != OP_ADD)
		nft_set_put_elements(t, true, all, plan->n);
	if (verb == OP_DEL)
		return;
	nft_set_put(t, plan->ops->object.nft_element->set);
	nft_set_put_elements(t, false, all, plan->n);
}

/* Writes an op on a chain, and keeps the existing chain if possible. Deleting the only chain at a
 * hook takes milliseconds, because the kernel patches a static key. */
static void put_chain(struct nft_batch *t, const struct op *op)
{
	const struct nft_chain *c = op->object.nft_chain;
	const bool stays = op->verb == OP_SET && nft_chain_same_head(c, op->old.nft_chain);

	if (op->verb != OP_ADD && !stays)
		nft_put_del_chain(t, c);
	if (op->verb == OP_DEL)
		return;
	if (!stays)
		nft_put_chain(t, c);
	for (size_t i = 0; i < c->n_rules; i++) {
		if (c->rules[i].chain)
			nft_put_chain(t, &(struct nft_chain){c->table, c->rules[i].chain});
	}
	nft_put_rules(t, c);
}

void nft_ops_put(struct nft_batch *t, const struct plan *plan)
{
	const struct op *first = plan->ops;
	const struct nft_table *table = object_nft_table(&first->object);
	const enum object_kind kind = first->object.kind;

	if (kind == OBJECT_NFT_TABLE && first->verb == OP_DEL)
		nft_put_del_table(t, table);
	else if (kind == OBJECT_NFT_TABLE && first->verb == OP_SET)
		nft_put_awake(t, table);
	else if (first->verb != OP_DEL)
		nft_put_table(t, table);
	for (struct plan rest = *plan; kind == OBJECT_NFT_ELEMENT && rest.n;) {
		const struct plan part = nft_ops_next_set(&rest);

		put_elements(t, &part);
	}
	for (size_t i = 0; kind == OBJECT_NFT_SET && i < plan->n; i++)
		put_set(t, &plan->ops[i]);
	/* Delete the rules first, because the chains to delete may jump to each other. */
	for (size_t i = 0; kind == OBJECT_NFT_CHAIN && first->verb == OP_DEL && i < plan->n; i++)
		nft_put_del_rule(t, plan->ops[i].object.nft_chain, 0);
	for (size_t i = 0; kind == OBJECT_NFT_CHAIN && i < plan->n; i++)
		put_chain(t, &plan->ops[i]);
}

/* Writes one of our accept rules (core/want/fw.h), with its matches in the order of iptables. */
static void put_accept(struct nft_batch *t, const struct nft_chain *c, uint64_t before,
		       const struct fw_rule *ours)
{
	struct nft_match matches[4];
	size_t n = 0;

	if (ours->iif[0])
		matches[n++] = nft_match_is(NFT_FIELD_IIF, nft_value_name(ours->iif));
	if (cidr_is_set(&ours->saddr))
		matches[n++] = nft_match_saddr(&ours->saddr);
	if (cidr_is_set(&ours->daddr))
		matches[n++] = nft_match_daddr(&ours->daddr);
	if (ours->established_or_dnat)
		matches[n++] = (struct nft_match){.test = NFT_TEST_XT_ESTABLISHED_OR_DNAT};
	nft_put_rule(t, c, before,
		     &(struct nft_rule){.matches = matches,
					.n_matches = n,
					.counter = ours->counter,
					.action = NFT_DO_ACCEPT,
					.comment = ours->comment});
}

void nft_ops_put_foreign(struct nft_batch *t, const struct op *op, const struct fw_place *at)
{
	const struct fw_chain *f = op->object.fw_chain;
	const bool flannels = f->owner == FW_OWNER_FLANNEL;
	struct nft_chain c = {.table = {.family = f->family}};

	text_copy(c.table.name, sizeof(c.table.name), f->table);
	c.name = flannels ? fw_flannel_chain(f->table, f->chain)->base : f->chain;
	for (size_t i = 0; i < at->n_handles; i++)
		nft_put_del_rule(t, &c, at->handles[i]);
	for (size_t i = 0; op->verb != OP_DEL && i < f->n_ours; i++) {
		if (fw_chain_takes(&f->ours[i], at->before, at->policy_drop))
			put_accept(t, &c, f->ours[i].at_end ? 0 : at->before, &f->ours[i]);
	}
	if (flannels) {
		c.name = f->chain;
		nft_put_del_rule(t, &c, 0);
		nft_put_del_chain(t, &c);
	}
}
