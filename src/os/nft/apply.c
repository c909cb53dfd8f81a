/* SPDX-License-Identifier: Apache-2.0 */
/* Applies ops to nf_tables, and explains a refusal. */
#include <errno.h>
#include <string.h>

#include "os/kernel/culprit.h"
#include "os/kernel/module.h"
#include "os/nft/impl.h"
#include "os/nft/send.h"
#include "wire/nft/ops.h"

static int too_large(struct err *err)
{
	return err_set(err, -EMSGSIZE, "the change is too large for one transaction");
}

/* Changes our rules in a foreign chain. It reads the rules' positions again, because the last dump
 * may be out of date. */
static int put_foreign(struct nft *n, const struct op *op, struct err *err)
{
	const struct fw_chain *c = op->object.fw_chain;
	struct nl_buf b = NL_BUF(n->tx);
	struct fw_place at;
	struct nft_batch t;
	int r;

	/* Otherwise all rules without a comment would count as ours. */
	assert(n->names->fw_comment[0]);
	r = nft_foreign_place(&n->foreign, n->names, c, &at, err);
	if (r < 0 || (c->owner != FW_OWNER_FLANNEL && op->verb == OP_DEL && at.n_handles == 0))
		return r;
	t = nft_batch_begin(&b, nlsock_seq(&n->request), n->foreign.generation);
	nft_ops_put_foreign(&t, op, &at);
	return nft_batch_end(&t) ? nft_send(&n->request, &b, err) : too_large(err);
}

/* Applies ops to one of our tables, and shortens the plan to the ops that fit into one
 * transaction. */
static int put_ours(struct nft *n, struct plan *plan, struct err *err)
{
	const struct object *first = &plan->ops->object;
	_cleanup_(arena_fini) struct arena a = {0};
	struct nl_buf b = NL_BUF(n->tx);
	int r;

	if (n->outdated & 1u << object_nft_table(first)->role)
		return err_set(err, -EAGAIN, "another program has changed the table meanwhile");
	if (first->kind == OBJECT_NFT_CHAIN && plan->n > 1)
		b = (struct nl_buf){.bytes = arena_array(&a, uint8_t, NFT_OPS_CHAINS_BYTES),
				    .size_bytes = NFT_OPS_CHAINS_BYTES};
	for (;; plan->n = (plan->n + 1) / 2) {
		struct nft_batch t = nft_batch_begin(&b, nlsock_seq(&n->request), n->generation);

		nft_ops_put(&t, plan);
		if (nft_batch_end(&t))
			break;
		if (plan->n == 1)
			return too_large(err);
	}
	r = nft_send(&n->request, &b, err);
	if (object_nft_table(first)->role == NFT_ROLE_POLICY)
		return r;
	if (first->kind != OBJECT_NFT_ELEMENT)
		n->sets_known = false;
	for (struct plan rest = *plan; first->kind == OBJECT_NFT_ELEMENT && rest.n;) {
		const struct plan part = nft_ops_next_set(&rest);

		if (r == 0 && nft_mirror_apply(n->mirrors, &part))
			continue;
		n->sets_known = false;
		if (r != -ERESTART)
			nft_mirror_forget(n->mirrors, part.ops->object.nft_element->set);
	}
	return r;
}

/* Returns whether the plan adds or deletes a chain, which invalidates the cached list of chains.
 * New rules do not invalidate that list. */
static bool changes_chains(const struct plan *plan)
{
	for (const struct op *op = plan->ops; op < plan->ops + plan->n; op++) {
		if (op->object.kind == OBJECT_FW_CHAIN)
			return op->object.fw_chain->owner == FW_OWNER_FLANNEL;
		if (op->object.kind == OBJECT_NFT_CHAIN &&
		    (op->verb != OP_SET ||
		     !nft_chain_same_head(op->object.nft_chain, op->old.nft_chain)))
			return true;
	}
	return false;
}

static int on_table(void *arg, const struct nl_msg *m)
{
	return nft_msg_decode(m, arg) ? 0 : -EBADMSG;
}

/* Explains EPERM: CAP_NET_ADMIN is missing, or a process owns the table. Returns false if neither
 * applies. */
static bool explain_owner(struct nft *n, const struct object *o, struct text *t)
{
	const struct nft_table *ours = object_nft_table(o);
	const enum fw_family family = ours ? ours->family : o->fw_chain->family;
	const char *name = ours ? ours->name : o->fw_chain->table;
	struct nft_msg msg = {.type = NFT_IS_OTHER};
	struct nl_buf b = NL_BUF(n->tx);
	struct culprit owner;
	struct nl_ack ack;

	nft_msg_get_table(&b, nlsock_seq(&n->request), family, name);
	if (nlsock_request(&n->request, &b, on_table, &msg, &ack) == -EPERM) {
		text_add(t, "not permitted (CAP_NET_ADMIN is missing)");
		return true;
	}
	if (msg.type != NFT_IS_TABLE || !msg.table.owned)
		return false;
	culprit_lookup(msg.table.owner_port, NULL, &owner);
	text_add(t, "table %s %s belongs to %s%spid %u (owner flag): nobody else can change it",
		 fw_family_names[family], name, TEXT_ESCAPED(owner.comm), owner.comm[0] ? ", " : "",
		 msg.table.owner_port);
	return true;
}

int nft_apply(struct nft *n, const struct plan *plan, size_t *ret_n, struct text *why)
{
	const bool foreign = plan->ops->object.kind == OBJECT_FW_CHAIN;
	struct plan part = {plan->ops, foreign ? 1 : nft_ops_alike(plan)};
	struct err err = {""};
	int r = nft_ensure_open(n, &err);

	/* Retries after ERESTART, with which the kernel refuses our transaction if another one was
	 * committed first. */
	for (int tries = 0; r == 0 || (r == -ERESTART && tries < LIMIT_DUMP_TRIES); tries++) {
		nft_watch_details(n);
		r = foreign ? put_foreign(n, part.ops, &err) : put_ours(n, &part, &err);
		if (r == 0)
			break;
	}
	*ret_n = part.n;
	if (changes_chains(&part))
		nft_forget_chains(n);
	if (r == -ERESTART) {
		n->generation = 0;
		r = err_set(&err, -EAGAIN, "other programs change the rules all the time");
	}
	/* Checks whether nf_tables is missing. The kernel then returns EINVAL or EOPNOTSUPP,
	 * depending on the request. */
	if ((r == -EINVAL || r == -EOPNOTSUPP) && !nft_is_there(n)) {
		text_add(why, "this kernel has no nf_tables; ");
		module_remedy("nf_tables", why);
	} else if (r < 0 && !(r == -EPERM && n->request.fd >= 0 &&
			      explain_owner(n, &part.ops->object, why))) {
		text_add(why, "%s", err.text);
	}
	return r;
}
