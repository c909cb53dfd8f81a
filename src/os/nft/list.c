/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/list.h"

#include <errno.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/content.h"
#include "wire/nft/set.h"

static int on_generation(void *arg, const struct nl_msg *m)
{
	struct nft_msg msg;

	if (!nft_msg_decode(m, &msg) || msg.type != NFT_IS_GEN)
		return -EBADMSG;
	*(uint32_t *)arg = msg.gen.id;
	return 0;
}

int list_generation(struct nlsock *s, uint32_t *ret, struct err *err)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;
	int r;

	nft_msg_get_gen(&b, nlsock_seq(s));
	r = nlsock_request(s, &b, on_generation, ret, &ack);
	if (r == -EINVAL || r == -EOPNOTSUPP) /* the kernel has nfnetlink, but no nf_tables */
		return err_set(err, -EOPNOTSUPP, "this kernel has no nf_tables");
	if (r == -EPERM)
		return err_set(err, r, "nf_tables: not permitted (CAP_NET_ADMIN is missing)");
	return r < 0 ? err_set(err, r, "cannot read nf_tables: %s", strerror(-r)) : 0;
}

static int result_of(int r, struct err *err)
{
	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -ERESTART, "other programs change nf_tables all the time");
	return r == -ENOENT ? 0 : r;
}

int list_nft(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, void *arg, struct err *err)
{
	return result_of(nlsock_dump(s, b, fn, arg, err), err);
}

static int on_message(void *arg, const struct nl_msg *m)
{
	const struct list_chain *x = arg;
	struct nft_msg msg;

	if (!nft_msg_decode_any(m, &msg))
		return -EBADMSG;
	/* Checks the table and chain of each rule, because Linux before 4.15 ignores the request's
	 * filter and dumps all rules. */
	if (msg.type == NFT_IS_RULE && strcmp(msg.rule.table, x->table) == 0 &&
	    (!x->chain || strcmp(msg.rule.chain, x->chain) == 0))
		x->fn(x->arg, &msg.rule);
	return 0;
}

int list_each_rule(struct nlsock *s, struct list_chain c, struct err *err)
{
	struct nl_buf b = NL_REQUEST;

	nft_msg_get_rules(&b, nlsock_seq(s), c.family, c.table, c.chain);
	return nlsock_dump(s, &b, on_message, &c, err);
}

void list_add_rule(struct nft_rules *to, const struct nft_msg_rule *rule, struct arena *a)
{
	to->v = arena_room(a, to->v, to->n, &to->room, sizeof(*to->v));
	to->v[to->n].chain = arena_strdup(a, rule->chain);
	to->v[to->n++].rule = nft_content_get(rule, a);
}

struct reading {
	struct arena *a;
	struct nft_rules *to;
};

static void on_rule(void *arg, const struct nft_msg_rule *rule)
{
	const struct reading *x = arg;

	list_add_rule(x->to, rule, x->a);
}

int list_rules(struct nlsock *s, const struct nft_table *table, const char *chain, struct arena *a,
	       struct nft_rules *to, struct err *err)
{
	struct reading x = {a, to};
	const struct list_chain c = {
		.family = table->family,
		.table = table->name,
		.chain = chain,
		.fn = on_rule,
		.arg = &x,
	};

	return result_of(list_each_rule(s, c, err), err);
}

static int ask_elements(struct list_elements *l, const struct nft_set *set)
{
	struct nl_buf b = NL_REQUEST;
	int r = 0;

	if (l->reading) /* closing the socket is the only way to end a dump early */
		nlsock_close(&l->socket);
	if (l->socket.fd < 0)
		r = nlsock_open(&l->socket, NETLINK_NETFILTER, NULL, NULL);
	nft_msg_get_elements(&b, nlsock_seq(&l->socket), set->table.family, set->table.name,
			     set->name);
	return r < 0 ? r : nlsock_dump_begin(&l->socket, &b);
}

static void pass_elements(const struct list_elements *l, const struct nft_set *set,
			  struct nl_bytes list)
{
	uint8_t bytes[NFT_ELEMENT_MAX];
	struct nft_counted counted;

	while (l->counted && nft_set_next_counted(&list, set, &counted))
		l->counted(l->arg, set, &counted);
	while (!l->counted && nft_set_next(&list, set, bytes))
		l->fn(l->arg, bytes);
}

int list_elements(struct list_elements *l, const struct nft_set *set, bool continues)
{
	uint8_t rx[NLSOCK_RX_BYTES];
	int r = continues ? 0 : ask_elements(l, set);
	struct nl_bytes rest = {0};
	struct nft_msg msg;
	struct nl_msg m;

	l->socket.rx = rx;
	while (r >= 0 && (r = nlsock_dump_next(&l->socket, &rest, &m)) > 0) {
		if (nft_msg_decode(&m, &msg) && msg.type == NFT_IS_ELEMENTS)
			pass_elements(l, set, msg.elements.list);
		if (!rest.n)
			break;
	}
	l->socket.rx = NULL;
	r = r == -ENOENT ? 0 : r;
	l->reading = r != 0;
	return r;
}
