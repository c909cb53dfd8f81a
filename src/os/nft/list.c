/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/list.h"

#include <errno.h>
#include <string.h>

#include "wire/nft/content.h"

int list_nft(struct nlsock *s, struct nl_buf *b, nlsock_msg_fn *fn, void *arg, struct err *err)
{
	const int r = nlsock_dump(s, b, fn, arg, err);

	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -ERESTART, "other programs change nf_tables all the time");
	return r == -ENOENT ? 0 : r;
}

void list_add_rule(struct nft_rules *to, const struct nft_msg_rule *rule, struct arena *a)
{
	to->v = arena_room(a, to->v, to->n, &to->room, sizeof(*to->v));
	to->v[to->n].chain = arena_strdup(a, rule->chain);
	to->v[to->n++].rule = nft_content_get(rule, a);
}

struct reading {
	const struct nft_table *table;
	const char *chain;
	struct arena *a;
	struct nft_rules *to;
};

static int on_rule(void *arg, const struct nl_msg *m)
{
	const struct reading *x = arg;
	struct nft_msg msg;

	if (!nft_msg_decode(m, &msg) || msg.type != NFT_IS_RULE ||
	    strcmp(msg.rule.table, x->table->name) != 0 ||
	    (x->chain && strcmp(msg.rule.chain, x->chain) != 0))
		return 0;
	list_add_rule(x->to, &msg.rule, x->a);
	return 0;
}

int list_rules(struct nlsock *s, const struct nft_table *table, const char *chain, struct arena *a,
	       struct nft_rules *to, struct err *err)
{
	struct nl_buf b = NL_REQUEST;

	nft_msg_get_rules(&b, nlsock_seq(s), table->family, table->name, chain);
	return list_nft(s, &b, on_rule, &(struct reading){table, chain, a, to}, err);
}
