/* SPDX-License-Identifier: Apache-2.0 */
/* Lists our tables and their contents. If another program changes the tables meanwhile, the dump
 * can mix two states. That is harmless: nft_apply() then refuses the ops, and the notification
 * triggers another dump. */
#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <stdlib.h>
#include <string.h>

#include "base/hash.h"
#include "os/nft/impl.h"
#include "wire/nft/set.h"

struct dump {
	struct nft *n;
	enum object_kind kind;
	os_object_fn *fn;
	void *arg;
	struct err *err;
	struct nft_found *in;
	struct nft_mirror *old;
	struct nft_chain chain;
	struct nft_rules rules; /* the rules of the table `in` */
	struct arena arena;	/* holds `rules` */
};

static void feed(struct dump *d, const void *value)
{
	d->fn(d->arg, &(struct object){.kind = d->kind, .any = value});
}

/* Treats ENOENT as success, because an object may have been deleted meanwhile. */
static int result_of(int r)
{
	return r == -ENOENT ? 0 : MIN(r, 0);
}

static int on_table(void *arg, const struct nl_msg *m)
{
	struct nft *n = arg;
	struct nft_found found;
	struct nft_msg msg;

	if (!nft_msg_decode(m, &msg))
		return -EBADMSG;
	if (msg.type != NFT_IS_TABLE)
		return 0;
	found.handle = msg.table.handle;
	n->tables_hash = hash_bytes(n->tables_hash, &found.handle, sizeof(found.handle));
	if (!nft_find_table(n, msg.family, msg.table.name, &found.table))
		return 0;
	found.table.dormant = msg.table.dormant;
	if (n->n_tables == n->room)
		n->tables = MUST(reallocarray(n->tables, n->room += 4, sizeof(*n->tables)));
	n->tables[n->n_tables++] = found;
	return 0;
}

int nft_dump_begin(struct nft *n, bool only_elements, struct err *err)
{
	const uint64_t before = n->tables_hash;
	struct nl_buf b = NL_BUF(n->tx);
	int r = nft_ensure_open(n, err);

	nft_hostports_forget(n);
	nft_watch_details(n);
	n->sets_known = n->sets_known && only_elements && !n->outdated && n->generation;
	if (r == 0 && n->sets_known)
		return 0;
	n->outdated = 0;
	n->n_tables = 0;
	n->tables_hash = HASH_SEED;
	if (r == 0 && !n->generation)
		r = list_generation(&n->request, &n->generation, err);
	if (r < 0)
		return r == -EOPNOTSUPP ? 0 : r;
	nft_msg_get_tables(&b, nlsock_seq(&n->request));
	r = result_of(nlsock_dump(&n->request, &b, on_table, n, err));
	/* Invalidates the cached chains if the set of tables has changed. A table with the owner
	 * flag disappears without a notification when its process exits. */
	if (n->tables_hash != before)
		nft_forget_chains(n);
	return r < 0 ? err_wrap(err, r, "nf_tables") : 0;
}

static int on_set(void *arg, const struct nl_msg *m)
{
	struct dump *d = arg;
	struct nft_set set = {d->in->table};
	struct nft_msg msg;

	if (!nft_msg_decode(m, &msg))
		return -EBADMSG;
	/* Skips anonymous sets, because each is part of a rule. */
	if (msg.type != NFT_IS_SET || (msg.set.flags & NFT_SET_ANONYMOUS))
		return 0;
	set.name = msg.set.name;
	nft_set_get(&msg.set, &set);
	if (d->kind == OBJECT_NFT_SET)
		feed(d, &set);
	else if (!set.opaque && !set.brief)
		nft_mirror_keep(&d->n->mirrors, &d->old, &set,
				d->in->handle << 32 ^ msg.set.handle);
	return 0;
}

static void on_rule(void *arg, const struct nft_msg_rule *rule)
{
	struct dump *d = arg;

	list_add_rule(&d->rules, rule, &d->arena);
}

/* Reads the rules of all chains of the table, with one request. */
static int read_rules(struct dump *d)
{
	const struct nft_table *table = &d->in->table;
	const struct list_chain all = {
		.family = table->family, .table = table->name, .fn = on_rule, .arg = d};

	arena_reset(&d->arena);
	d->rules = (struct nft_rules){0};
	return result_of(list_each_rule(&d->n->request, all, d->err));
}

/* Copies the rules of d->chain from d->rules into that chain. */
static void collect_rules(struct dump *d)
{
	struct nft_chain *c = &d->chain;

	for (size_t i = 0; i < d->rules.n; i++) {
		if (strcmp(d->rules.v[i].chain, c->name) != 0)
			continue;
		c->rules = arena_room(&d->arena, c->rules, c->n_rules, &c->room, sizeof(*c->rules));
		c->rules[c->n_rules++] = d->rules.v[i].rule;
	}
}

static int on_chain(void *arg, const struct nl_msg *m)
{
	struct dump *d = arg;
	struct nft_table *table = &d->in->table;
	struct nft_msg msg;
	const struct nft_msg_chain *c = &msg.chain;

	if (!nft_msg_decode(m, &msg) || c->family != table->family ||
	    strcmp(c->table, table->name) != 0)
		return 0;
	if (d->kind == OBJECT_NFT_TABLE) {
		*(c->nat ? &table->nats : &table->filters) = true;
		return 0;
	}
	d->chain = (struct nft_chain){
		.table = *table,
		.name = c->name,
		.type = !c->base ? NFT_CHAIN_REGULAR
			: c->nat ? NFT_CHAIN_NAT
				 : NFT_CHAIN_FILTER,
		.hook = c->hook,
		.priority = c->priority,
		.policy_drop = c->policy_drop,
	};
	collect_rules(d);
	feed(d, &d->chain);
	return 0;
}

/* Dumps one table. For flannel's table, only the table itself is reported, without its contents. */
static int dump_table(struct dump *d)
{
	const struct nft_table *table = &d->in->table;
	const bool ours = table->role != NFT_ROLE_OTHERS;
	const bool mirrored = ours && table->role != NFT_ROLE_POLICY;
	struct nft *n = d->n;
	struct nl_buf b = NL_BUF(n->tx);
	int r = 0;

	if (ours && d->kind == OBJECT_NFT_CHAIN)
		r = read_rules(d);
	if (r == 0 && d->kind == (ours ? OBJECT_NFT_CHAIN : OBJECT_NFT_TABLE))
		r = nft_chains_each(&n->foreign.chains, &n->request, on_chain, d, d->err);
	if (r == 0 && d->kind == OBJECT_NFT_TABLE)
		feed(d, table);
	if ((ours && d->kind == OBJECT_NFT_SET) || (mirrored && d->kind == OBJECT_NFT_ELEMENT)) {
		nft_msg_get_sets(&b, nlsock_seq(&n->request), table->family, table->name);
		r = result_of(nlsock_dump(&n->request, &b, on_set, d, d->err));
	}
	return r;
}

int nft_dump(struct nft *n, enum object_kind kind, os_object_fn *fn, void *arg, struct err *err)
{
	struct dump d = {
		.n = n,
		.kind = kind,
		.fn = fn,
		.arg = arg,
		.err = err,
	};
	int r = 0;

	if (kind == OBJECT_FW_CHAIN)
		return n->request.fd < 0 ? 0
					 : nft_foreign_dump(&n->foreign, n->names, fn, arg, err);
	if (kind == OBJECT_NFT_ELEMENT && n->sets_known)
		goto out;
	if (kind == OBJECT_NFT_ELEMENT)
		d.old = TAKE_PTR(n->mirrors);
	for (size_t i = 0; r == 0 && i < n->n_tables; i++) {
		d.in = &n->tables[i];
		r = dump_table(&d);
	}
	nft_mirror_free(d.old);
	arena_fini(&d.arena);
out:
	if (r == 0 && kind == OBJECT_NFT_ELEMENT) {
		r = nft_mirror_dump(n->mirrors, &n->request, fn, arg, err);
		n->sets_known = r == 0;
	}
	return r < 0 ? err_wrap(err, r, "nf_tables") : 0;
}
