/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/chains.h"

#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <stdlib.h>
#include <string.h>

void nft_chains_fini(struct nft_chains *c)
{
	free(c->bodies);
	*c = (struct nft_chains){0};
}

bool nft_chains_has(const struct nft_msg_chain *chain)
{
	/* Leaves out the chains of `loden why`. These chains do not affect the agent's decisions,
	 * and reloading the list after they change can take seconds. */
	if (text_begins(chain->table, "loden_why_"))
		return false;
	return chain->base || text_begins(chain->table, "loden") ||
	       text_begins(chain->name, "ufw-") || fw_flannel_chain(chain->table, chain->name) ||
	       fw_enforcers_of(chain->table, chain->name, false);
}

static int keep(void *arg, const struct nl_msg *m)
{
	struct nft_chains *c = arg;
	struct nft_msg msg;

	if (!nft_msg_decode(m, &msg))
		return -EBADMSG;
	if (msg.type != NFT_IS_CHAIN || !nft_chains_has(&msg.chain))
		return 0;
	c->bodies = MUST(realloc(c->bodies, c->n_bytes + sizeof(m->body.n) + m->body.n));
	memcpy(c->bodies + c->n_bytes, &m->body.n, sizeof(m->body.n));
	memcpy(c->bodies + c->n_bytes + sizeof(m->body.n), m->body.p, m->body.n);
	c->n_bytes += sizeof(m->body.n) + m->body.n;
	return 0;
}

int nft_chains_each(struct nft_chains *c, struct nlsock *s, nlsock_msg_fn *fn, void *arg,
		    struct err *err)
{
	struct nl_msg m = {.type = NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWCHAIN};
	int r = 0;

	for (int tries = 0; !c->valid; tries++) {
		struct nl_buf b = NL_REQUEST;

		if (tries == LIMIT_DUMP_TRIES)
			return err_set(err, -EAGAIN,
				       "the chains change faster than they can be read");
		c->n_bytes = 0;
		nft_msg_get_chains(&b, nlsock_seq(s));
		r = nlsock_dump(s, &b, keep, c, err);
		if (r < 0)
			return r;
		c->valid = r != NLSOCK_INTERRUPTED;
	}
	for (size_t at = 0; r == 0 && at < c->n_bytes; at += sizeof(m.body.n) + m.body.n) {
		memcpy(&m.body.n, c->bodies + at, sizeof(m.body.n));
		m.body.p = c->bodies + at + sizeof(m.body.n);
		r = fn(arg, &m);
	}
	return r;
}
