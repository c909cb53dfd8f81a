/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/read.h"

#include <errno.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "os/kernel/culprit.h"
#include "os/nft/fates.h"
#include "wire/nft/guard.h"

#define LIMIT_NFT_FOREIGN 256 /* foreign base chains at hooks forward and input */

struct nft_foreign {
	struct fw_chain chain;
	struct nft_place place;
	bool dormant;		/* its table is switched off: the chain has no effect */
	char table_name[NFT_NAME_SIZE], chain_name[NFT_NAME_SIZE]; /* complete */
};

void nft_read_init(struct nft_read *rd, struct nlsock *sock)
{
	/* The tables and the walk have 160 kB, of which most is never used. init_own() and
	 * fw_walk_begin() clear the rest. */
	memset(rd, 0, offsetof(struct nft_read, own));
	rd->sock = sock;
}

void nft_read_fini(struct nft_read *rd)
{
	free(rd->foreign);
	rd->foreign = NULL;
	for (size_t i = 0; i < FW__COUNT; i++)
		free(rd->peers.of[i].bytes);
	rd->peers = (struct nft_peers){0};
}

static int on_generation(void *arg, const struct nl_msg *m)
{
	struct nft_read *rd = arg;

	return nft_msg_decode(m, &rd->msg) ? 0 : -EBADMSG;
}

int nft_read_generation(struct nft_read *rd, uint32_t *ret, struct err *err)
{
	uint8_t bytes[NFT_REQUEST_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;
	int r;

	rd->msg.type = NFT_IS_OTHER;
	nft_msg_get_gen(&b, nlsock_seq(rd->sock));
	r = nlsock_request(rd->sock, &b, on_generation, rd, &ack);
	if (r == -EINVAL || r == -EOPNOTSUPP) /* nfnetlink without nf_tables */
		return err_set(err, -EOPNOTSUPP, "this kernel has no nf_tables");
	if (r == -EPERM)
		return err_set(err, r, "nf_tables: not permitted (CAP_NET_ADMIN is missing)");
	if (r == 0 && rd->msg.type != NFT_IS_GEN)
		r = -ENOMSG;
	if (r < 0)
		return err_set(err, r, "nf_tables: cannot read the generation: %s", strerror(-r));
	*ret = rd->msg.gen.id;
	return 0;
}

/* Cuts a name that is too long: it is only shown to people. */
static void cut_copy(char *dst, size_t size_bytes, const char *s)
{
	struct text t = {.buf = dst, .size_bytes = size_bytes};

	text_add(&t, "%s", s);
}

/* The table if it is ours or flannel's, else NULL. */
static struct nft_own *find_own(struct nft_read *rd, enum fw_family family, const char *table)
{
	if (strcmp(table, rd->fw_table) == 0)
		return &rd->own[family];
	return fw_is_flannel_table(family, table) ? &rd->flannel[family] : NULL;
}

static void add_own_chain(struct nft_own *o, const struct nft_msg_chain *c)
{
	struct fw_table *t = &o->table;
	struct fw_own_chain own = {
		.nat = c->nat,
		.hook = c->hook,
		.priority = c->priority,
		.policy_drop = c->policy_drop,
	};
	size_t at;

	o->use++;
	if (!c->base || t->n_chains == FW_CHAINS_MAX ||
	    !text_copy(own.name, sizeof(own.name), c->name)) {
		t->extra = true;
		return;
	}
	for (at = t->n_chains++; at > 0 && strcmp(t->chains[at - 1].name, own.name) > 0; at--)
		t->chains[at] = t->chains[at - 1];
	t->chains[at] = own;
}

static int add_foreign(struct nft_read *rd, const struct nft_msg_chain *c)
{
	struct nft_foreign *f;

	if (rd->n_foreign == LIMIT_NFT_FOREIGN)
		return -E2BIG;
	if (rd->n_foreign == rd->n_space) {
		size_t space = rd->n_space ? 2 * rd->n_space : 4;

		f = reallocarray(rd->foreign, space, sizeof(*f));
		if (!f)
			return -ENOMEM;
		rd->foreign = f;
		rd->n_space = space;
	}
	f = &rd->foreign[rd->n_foreign++];
	*f = (struct nft_foreign){
		.chain =
			{
				.family = c->family,
				.hook = c->hook,
				.priority = c->priority,
				.policy_drop = c->policy_drop,
				.owner = FW_OWNER_NATIVE,
			},
	};
	if (c->family != FW_INET && strcmp(c->table, "filter") == 0 &&
	    strcmp(c->name, "FORWARD") == 0)
		f->chain.owner = FW_OWNER_IPTABLES;
	if (!c->base)
		f->chain.owner = FW_OWNER_FLANNEL;
	cut_copy(f->chain.table, sizeof(f->chain.table), c->table);
	cut_copy(f->chain.chain, sizeof(f->chain.chain), c->name);
	text_copy(f->table_name, sizeof(f->table_name), c->table);
	text_copy(f->chain_name, sizeof(f->chain_name), c->name);
	return 0;
}

static bool is_guard(const struct nft_read *rd, const char *table)
{
	return rd->guard_table[0] && strcmp(table, rd->guard_table) == 0;
}

static void add_guard_chain(struct nft_read *rd, const struct nft_msg_chain *c)
{
	struct nft_guard *g = &rd->guard[c->family];

	if (strcmp(c->name, NFT_GUARD_CHAIN) != 0)
		return;
	g->have_chain = true;
	g->chain_altered = !c->base || c->nat || c->hook != FW_HOOK_INPUT ||
			   c->priority != NFT_GUARD_PRIORITY || c->policy_drop;
}

/* Does this base chain see our packets, and so may drop them? Those of pods are forwarded, VXLAN
 * packets from peers are input. */
static bool is_in_our_way(const struct nft_read *rd, const struct nft_msg_chain *c)
{
	const bool vxlan_arrives = rd->arrival.port != 0;

	return c->base &&
	       (c->hook == FW_HOOK_FORWARD || (c->hook == FW_HOOK_INPUT && vxlan_arrives));
}

/* Did flannel make this chain, in a table of iptables? */
static bool is_left_by_flannel(const struct nft_msg_chain *c)
{
	return !c->base && c->family != FW_INET && fw_flannel_chain(c->table, c->name);
}

static int on_chain(void *arg, const struct nl_msg *m)
{
	struct nft_read *rd = arg;
	const struct nft_msg_chain *c = &rd->msg.chain;
	struct nft_own *own;

	if (!nft_msg_decode(m, &rd->msg))
		return -EBADMSG;
	if (rd->msg.type != NFT_IS_CHAIN || c->family == FW_BRIDGE)
		return 0;
	if (!c->base && strncmp(c->name, "ufw-", 4) == 0 && strcmp(c->table, "filter") == 0)
		rd->ufw[c->family] = true;
	own = find_own(rd, c->family, c->table);
	if (own)
		add_own_chain(own, c);
	else if (is_guard(rd, c->table))
		add_guard_chain(rd, c);
	else if (is_in_our_way(rd, c) || is_left_by_flannel(c))
		return add_foreign(rd, c);
	return 0;
}

static void set_table(struct nft_foreign *f, const struct nft_msg_table *t)
{
	struct culprit owner;

	f->dormant = t->dormant;
	f->chain.table_owned = t->owned;
	if (!t->owned)
		return;
	culprit_lookup(t->owner_port, NULL, &owner);
	text_copy(f->chain.owner_name, sizeof(f->chain.owner_name), owner.comm);
}

static int on_table(void *arg, const struct nl_msg *m)
{
	struct nft_read *rd = arg;
	const struct nft_msg_table *t = &rd->msg.table;
	struct nft_own *own;

	if (!nft_msg_decode(m, &rd->msg))
		return -EBADMSG;
	if (rd->msg.type != NFT_IS_TABLE)
		return 0;
	own = find_own(rd, t->family, t->name);
	if (own) {
		own->have = true;
		own->table.dormant = t->dormant;
		if (t->use != own->use) /* it has more than chains, for example sets */
			own->table.extra = true;
		return 0;
	}
	if (is_guard(rd, t->name)) {
		rd->guard[t->family].have_table = true;
		rd->guard[t->family].dormant = t->dormant;
		return 0;
	}
	for (size_t i = 0; i < rd->n_foreign; i++) {
		struct nft_foreign *f = &rd->foreign[i];

		if (f->chain.family == t->family && strcmp(f->table_name, t->name) == 0)
			set_table(f, t);
	}
	return 0;
}

static int on_own_rule(void *arg, const struct nl_msg *m)
{
	struct nft_read *rd = arg;
	const struct nft_msg_rule *rule = &rd->msg.rule;
	struct nft_own *own;
	struct fw_table *t;

	if (!nft_msg_decode(m, &rd->msg))
		return -EBADMSG;
	own = rd->msg.type == NFT_IS_RULE ? find_own(rd, rule->family, rule->table) : NULL;
	if (!own)
		return 0;
	t = &own->table;
	for (size_t i = 0; i < t->n_chains; i++) {
		struct fw_own_chain *c = &t->chains[i];

		if (strcmp(c->name, rule->chain) != 0)
			continue;
		if (c->n_rules < FW_OWN_RULES_MAX)
			c->rules[c->n_rules++] = rule->rule;
		else
			t->extra = true;
	}
	return 0; /* for a chain that is not listed, t->extra is set already */
}

/* The chain whose rules are being read, and the foreign base chain that leads to it. */
struct walk {
	struct nft_read *rd;
	struct nft_foreign *f;
	const char *chain;
	bool base;
};

static void add_ours(struct nft_foreign *f, const struct nft_msg_rule *rule)
{
	if (f->place.n_handles < LIMIT_NFT_HANDLES)
		f->place.handles[f->place.n_handles++] = rule->handle;
	if (f->chain.n_ours < FW_RULES_MAX)
		f->chain.ours[f->chain.n_ours++] = rule->rule;
	else
		f->chain.ours_extra = true;
}

static int on_foreign_rule(void *arg, const struct nl_msg *m)
{
	struct walk *w = arg;
	struct nft_read *rd = w->rd;
	const struct nft_msg_rule *rule = &rd->msg.rule;
	struct fw_walk_rule step = {.rule = &rule->rule, .step = &rule->step};

	if (!nft_msg_decode(m, &rd->msg))
		return -EBADMSG;
	/* Linux before 4.15 ignores the filter of the request and dumps all rules. */
	if (rd->msg.type != NFT_IS_RULE || rule->family != w->f->chain.family ||
	    strcmp(rule->table, w->f->table_name) != 0 || strcmp(rule->chain, w->chain) != 0)
		return 0;
	step.handle = rule->handle;
	step.ours = w->base && rd->fw_comment[0] && strcmp(rule->rule.comment, rd->fw_comment) == 0;
	if (step.ours)
		add_ours(w->f, rule);
	fw_walk_rule(&rd->walk, &step);
	return 0;
}

/* Collects the jumps from a base chain to the chain that flannel made. */
static int on_jump(void *arg, const struct nl_msg *m)
{
	struct walk *w = arg;
	const struct nft_msg_rule *rule = &w->rd->msg.rule;
	struct nft_place *place = &w->f->place;

	if (!nft_msg_decode(m, &w->rd->msg))
		return -EBADMSG;
	if (w->rd->msg.type != NFT_IS_RULE || rule->family != w->f->chain.family ||
	    strcmp(rule->table, w->f->table_name) != 0 || strcmp(rule->chain, w->chain) != 0)
		return 0;
	if ((rule->step.effect == FW_EFFECT_JUMP || rule->step.effect == FW_EFFECT_GOTO) &&
	    strcmp(rule->step.chain, w->f->chain_name) == 0 && place->n_handles < LIMIT_NFT_HANDLES)
		place->handles[place->n_handles++] = rule->handle;
	return 0;
}

static int read_jumps(struct nft_read *rd, struct nft_foreign *f, struct err *err)
{
	uint8_t bytes[NFT_REQUEST_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	struct walk w = {
		.rd = rd, .f = f, .chain = fw_flannel_chain(f->table_name, f->chain_name)->base};
	int r;

	nft_msg_get_rules(&b, nlsock_seq(rd->sock), f->chain.family, f->table_name, w.chain);
	r = nlsock_dump(rd->sock, &b, on_jump, &w, err);
	return r == -ENOENT ? 0 : r; /* no such base chain, so no jumps */
}

/* Does this chain at hook input drop the overlay's packets? */
static bool closes_port(struct nft_read *rd, const struct nft_foreign *f)
{
	const struct fw_arrival *a = &rd->arrival;
	bool drops = false;

	for (int v6 = 0; v6 < IPV__COUNT && !drops && !f->dormant; v6++) {
		struct fw_packet p = {.hook = FW_HOOK_INPUT,
				      .v6 = v6,
				      .no_service = true,
				      .saddr = a->peer[v6],
				      .daddr = a->local[v6],
				      .protocol = IPPROTO_UDP,
				      .port = a->port};

		memcpy(p.iif, a->iif, sizeof(p.iif));
		drops = cidr_is_set(&rd->networks[v6]) &&
			fates_chain_drops(rd->sock, f->table_name, f->chain_name, &f->chain, &p);
	}
	return drops;
}

static int walk_foreign(struct nft_read *rd, struct nft_foreign *f, struct err *err)
{
	uint8_t bytes[NFT_REQUEST_BYTES];
	struct walk w = {.rd = rd, .f = f, .chain = f->chain_name, .base = true};
	struct fw_chain *c = &f->chain;

	c->ufw = rd->ufw[c->family] && strcmp(f->table_name, "filter") == 0;
	if (c->hook == FW_HOOK_INPUT) {
		c->drops = closes_port(rd, f);
		return 0;
	}
	fw_walk_begin(&rd->walk, c->policy_drop, rd->networks);
	for (; w.chain; w.chain = fw_walk_next(&rd->walk), w.base = false) {
		struct nl_buf b = NL_BUF(bytes);
		int r;

		nft_msg_get_rules(&b, nlsock_seq(rd->sock), c->family, f->table_name, w.chain);
		r = nlsock_dump(rd->sock, &b, on_foreign_rule, &w, err);
		if (r != 0)
			return r;
	}
	c->drops = rd->walk.drops && !f->dormant;
	c->drops_before_ours = rd->walk.drops_before_ours && !f->dormant;
	c->n_before = rd->walk.n_before;
	f->place.before = rd->walk.drop_handle;
	return 0;
}

struct exempt_walk {
	struct nft_read *rd;
	struct fw_exempt walk;
};

static int on_nat_rule(void *arg, const struct nl_msg *m)
{
	struct exempt_walk *w = arg;
	const struct nft_msg *msg = &w->rd->msg;

	if (!nft_msg_decode(m, &w->rd->msg))
		return -EBADMSG;
	if (msg->type == NFT_IS_RULE)
		fw_exempt_rule(&w->walk, &msg->rule.rule, &msg->rule.step);
	return 0;
}

static int read_exemptions(struct nft_read *rd, bool v6, struct err *err)
{
	uint8_t bytes[NFT_REQUEST_BYTES];
	struct exempt_walk w = {.rd = rd};
	const char *chain;
	int r = 0;

	if (!rd->masquerades || !cidr_is_set(&rd->networks[v6]))
		return 0;
	fw_exempt_begin(&w.walk, &rd->networks[v6], false, &rd->exemptions);
	while (r == 0 && (chain = fw_exempt_next(&w.walk))) {
		struct nl_buf b = NL_BUF(bytes);

		nft_msg_get_rules(&b, nlsock_seq(rd->sock), v6 ? FW_IP6 : FW_IP, "nat", chain);
		r = nlsock_dump(rd->sock, &b, on_nat_rule, &w, err);
	}
	return r == -ENOENT ? 0 : r;
}

static void init_own(struct nft_own *o, enum fw_family family, const char *name)
{
	memset(o, 0, offsetof(struct nft_own, table.chains));
	o->table.family = family;
	text_copy(o->table.name, sizeof(o->table.name), name);
}

static int read_rules(struct nft_read *rd, const struct nft_own *o, struct err *err)
{
	uint8_t bytes[NFT_REQUEST_BYTES];
	struct nl_buf b = NL_BUF(bytes);

	if (!o->have)
		return 0;
	nft_msg_get_rules(&b, nlsock_seq(rd->sock), o->table.family, o->table.name, NULL);
	return nlsock_dump(rd->sock, &b, on_own_rule, rd, err);
}

static int on_guard_rule(void *arg, const struct nl_msg *m)
{
	struct nft_read *rd = arg;
	const struct nft_msg_rule *rule = &rd->msg.rule;
	struct nft_guard *g;

	if (!nft_msg_decode(m, &rd->msg))
		return -EBADMSG;
	if (rd->msg.type != NFT_IS_RULE || !is_guard(rd, rule->table) ||
	    strcmp(rule->chain, NFT_GUARD_CHAIN) != 0)
		return 0;
	g = &rd->guard[rule->family];
	g->n_rules++;
	g->n_ours += nft_guard_read_comment(rule->rule.comment, &g->rule);
	g->n_dropped = rule->rule.n_packets;
	return 0;
}

static int read_guards(struct nft_read *rd, struct err *err)
{
	uint8_t bytes[NFT_REQUEST_BYTES];
	int r = 0;

	for (unsigned i = 0; r == 0 && i < FW__COUNT; i++) {
		struct nl_buf b = NL_BUF(bytes);

		rd->guard[i].n_rules = rd->guard[i].n_ours = 0;
		rd->guard[i].rule = (struct guard){0};
		if (!rd->guard[i].have_chain)
			continue;
		nft_msg_get_rules(&b, nlsock_seq(rd->sock), (enum fw_family)i, rd->guard_table,
				  NULL);
		r = nlsock_dump(rd->sock, &b, on_guard_rule, rd, err);
	}
	return r;
}

/* Reads the counters of dropped packets again: they change without a new generation. */
static void recount_guards(struct nft_read *rd)
{
	struct nft_guard was[FW__COUNT];
	struct err ignored = {0};

	memcpy(was, rd->guard, sizeof(was));
	if (read_guards(rd, &ignored) != 0)
		memcpy(rd->guard, was, sizeof(was));
}

/* Returns 0, NLSOCK_INTERRUPTED or -errno. */
static int read_all(struct nft_read *rd, struct err *err)
{
	uint8_t bytes[NFT_REQUEST_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	int r;

	rd->n_foreign = rd->exemptions.n = 0;
	memset(rd->ufw, 0, sizeof(rd->ufw));
	memset(rd->guard, 0, sizeof(rd->guard));
	for (unsigned i = 0; i < FW__COUNT; i++) {
		init_own(&rd->own[i], (enum fw_family)i, rd->fw_table);
		init_own(&rd->flannel[i], (enum fw_family)i,
			 i == FW_IP6 ? "flannel-ipv6" : "flannel-ipv4");
	}

	nft_msg_get_chains(&b, nlsock_seq(rd->sock));
	r = nlsock_dump(rd->sock, &b, on_chain, rd, err);
	if (r != 0)
		return r;
	b = NL_BUF(bytes);
	nft_msg_get_tables(&b, nlsock_seq(rd->sock));
	r = nlsock_dump(rd->sock, &b, on_table, rd, err);
	for (unsigned i = 0; r == 0 && i < FW__COUNT; i++)
		r = read_rules(rd, &rd->own[i], err);
	for (unsigned i = 0; r == 0 && i < FW__COUNT; i++)
		r = read_rules(rd, &rd->flannel[i], err);
	if (r == 0)
		r = read_guards(rd, err);
	for (int v6 = 0; r == 0 && v6 < IPV__COUNT; v6++)
		r = read_exemptions(rd, v6, err);
	for (size_t i = 0; r == 0 && i < rd->n_foreign; i++)
		r = rd->foreign[i].chain.owner == FW_OWNER_FLANNEL
			    ? read_jumps(rd, &rd->foreign[i], err)
			    : walk_foreign(rd, &rd->foreign[i], err);
	return r;
}

/* Is the last reading still right? It is if generation and names are the same. But a table with the
 * owner flag disappears without a new generation when its owner ends (nft_rcv_nl_event). */
static bool still_valid(const struct nft_read *rd, uint32_t generation,
			const struct os_names *names)
{
	if (!rd->valid || rd->generation != generation || rd->masquerades != names->masquerades ||
	    strcmp(rd->fw_table, names->fw_table) != 0 ||
	    strcmp(rd->guard_table, names->guard_table) != 0 ||
	    strcmp(rd->fw_comment, names->fw_comment) != 0 ||
	    !cidr_eq(&rd->networks[0], &names->networks[0]) ||
	    !cidr_eq(&rd->networks[1], &names->networks[1]) ||
	    !fw_arrival_eq(&rd->arrival, &names->arrival))
		return false;
	for (size_t i = 0; i < rd->n_foreign; i++) {
		if (rd->foreign[i].chain.table_owned)
			return false;
	}
	return true;
}

/* Reads everything again if it has changed, all from one generation. */
static int read_consistent(struct nft_read *rd, const struct os_names *names, struct err *err)
{
	uint32_t before = 0, after = 0;
	int r;

	for (int tries = 0; tries < LIMIT_DUMP_TRIES; tries++) {
		r = nft_read_generation(rd, &before, err);
		if (r < 0)
			return r;
		if (still_valid(rd, before, names))
			return 0;
		rd->valid = false;
		text_copy(rd->fw_table, sizeof(rd->fw_table), names->fw_table);
		text_copy(rd->guard_table, sizeof(rd->guard_table), names->guard_table);
		text_copy(rd->fw_comment, sizeof(rd->fw_comment), names->fw_comment);
		memcpy(rd->networks, names->networks, sizeof(rd->networks));
		rd->arrival = names->arrival;
		rd->masquerades = names->masquerades;
		r = read_all(rd, err);
		if (r < 0)
			return err_wrap(err, r, "nf_tables");
		if (r == NLSOCK_INTERRUPTED)
			continue;
		r = nft_read_generation(rd, &after, err);
		if (r < 0)
			return r;
		if (before == after) {
			rd->generation = after;
			rd->valid = true;
			return 0;
		}
	}
	return err_set(err, -EAGAIN, "nf_tables: the rules change faster than they can be read");
}

int nft_read_place(struct nft_read *rd, const struct os_names *names, const struct fw_chain *c,
		   struct nft_place *ret, struct err *err)
{
	struct nft_place place = {0};
	int r = read_consistent(rd, names, err);

	if (r < 0)
		return r;
	for (size_t i = 0; i < rd->n_foreign; i++) {
		const struct nft_foreign *f = &rd->foreign[i];

		if (f->chain.family == c->family && strcmp(f->table_name, c->table) == 0 &&
		    strcmp(f->chain_name, c->chain) == 0)
			place = f->place;
	}
	place.generation = rd->generation;
	*ret = place;
	return 0;
}

static void feed_guards(const struct nft_read *rd, os_object_fn *fn, void *arg)
{
	for (unsigned i = 0; i < FW__COUNT; i++) {
		const struct nft_guard *have = &rd->guard[i];
		const struct guard g = {
			.family = (enum fw_family)i,
			.port = have->rule.port,
			.vni = have->rule.vni,
			.n_dropped = have->n_dropped,
			.altered = have->dormant || have->chain_altered ||
				   have->n_rules != NFT_GUARD_RULES ||
				   have->n_ours != NFT_GUARD_RULES,
		};

		if (have->have_chain)
			fn(arg, &(struct object){.kind = OBJECT_GUARD, .guard = &g});
	}
}

int nft_read_dump(struct nft_read *rd, const struct os_names *names, unsigned kinds,
		  os_object_fn *fn, void *arg, struct err *err)
{
	int r = read_consistent(rd, names, err);

	if (r == -EOPNOTSUPP)
		return 0; /* nothing to dump */
	if (r < 0)
		return r;
	for (unsigned i = 0; i < FW__COUNT && (kinds & OBJECT_BIT(OBJECT_FW_TABLE)); i++) {
		struct object own = {.kind = OBJECT_FW_TABLE, .fw_table = &rd->own[i].table};
		struct object left = {.kind = OBJECT_FW_TABLE, .fw_table = &rd->flannel[i].table};

		if (rd->own[i].have)
			fn(arg, &own);
		if (rd->flannel[i].have)
			fn(arg, &left);
	}
	if (kinds & OBJECT_BIT(OBJECT_GUARD)) {
		recount_guards(rd);
		feed_guards(rd, fn, arg);
	}
	for (size_t i = 0; i < rd->n_foreign && (kinds & OBJECT_BIT(OBJECT_FW_CHAIN)); i++) {
		struct object o = {.kind = OBJECT_FW_CHAIN, .fw_chain = &rd->foreign[i].chain};

		fn(arg, &o);
	}
	return 0;
}
