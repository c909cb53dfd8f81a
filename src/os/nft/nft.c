/* SPDX-License-Identifier: Apache-2.0 */
#include <errno.h>
#include <linux/netlink.h>
#include <stdlib.h>

#include "os/nft/impl.h"

static void close_sockets(struct nft *n)
{
	nlsock_close(&n->request);
	nlsock_close(&n->watch);
	nlsock_close(&n->details);
}

int nft_ensure_open(struct nft *n, struct err *err)
{
	int r;

	if (n->request.fd >= 0)
		return 0;
	r = nlsock_open(&n->request, NETLINK_NETFILTER, n->rx, err);
	if (r == 0)
		r = nft_watch_open(n, err);
	if (r == 0)
		return 0;
	close_sockets(n);
	if (r == -EPROTONOSUPPORT) /* the kernel has neither nfnetlink nor nf_tables */
		return err_set(err, -EOPNOTSUPP, "this kernel has no nf_tables");
	return err_wrap(err, r, "nf_tables");
}

int nft_open(uint8_t *rx, const struct os_names *names, struct nft **ret, struct err *err)
{
	struct nft *n = MUST(calloc(1, sizeof(*n)));
	int r;

	n->rx = rx;
	n->names = names;
	n->request = n->watch = n->details = NLSOCK_CLOSED;
	n->foreign.sock = &n->request;
	r = nft_ensure_open(n, err);
	if (r < 0 && r != -EOPNOTSUPP) {
		nft_close(n);
		return r;
	}
	*ret = n;
	return 0;
}

void nft_close(struct nft *n)
{
	if (!n)
		return;
	close_sockets(n);
	nft_foreign_fini(&n->foreign);
	nft_mirror_free(n->mirrors);
	arena_fini(&n->heard.arena);
	arena_fini(&n->misled.arena);
	free(n->tables);
	free(n);
}

bool nft_is_there(struct nft *n)
{
	uint32_t generation;

	return nft_ensure_open(n, NULL) != -EOPNOTSUPP &&
	       list_generation(&n->request, &generation, NULL) != -EOPNOTSUPP;
}

bool nft_find_table(const struct nft *n, enum fw_family family, const char *name,
		    struct nft_table *ret)
{
	const enum nft_role role = nft_role_of(n->names->tables, name);

	if (role == NFT_ROLE_OTHERS && !fw_is_flannel_table(family, name))
		return false;
	*ret = (struct nft_table){.family = family, .role = role};
	return text_copy(ret->name, sizeof(ret->name), name);
}

void nft_forget_chains(struct nft *n)
{
	n->foreign.chains.valid = n->foreign.valid = false;
}

const struct fw_exemptions *nft_exemptions(const struct nft *n)
{
	return &n->foreign.exemptions;
}

unsigned nft_enforcers(const struct nft *n)
{
	return n->foreign.enforcers;
}
