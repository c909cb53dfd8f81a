/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the notifications of nf_tables, to find out which cached state is outdated and which
 * process has changed it. */
#include <arpa/inet.h>
#include <errno.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>
#include <sys/socket.h>

#include "os/kernel/bpf.h"
#include "os/kernel/culprit.h"
#include "os/nft/impl.h"

/* syscalls: setsockopt */

/* Opens a socket for NEWGEN messages, and with `details` also for the changes of other programs.
 * NEWGEN ends a transaction, and has a datagram of its own. The transaction's other messages share
 * datagrams regardless of their tables, so a filter cannot select the messages about our tables. */
static int listen_to(struct nft *n, struct nlsock *s, bool details, struct err *err)
{
	struct sock_filter code[] = {
		LOAD(BPF_H, offsetof(struct nlmsghdr, nlmsg_type)),
		JUMP_EQ(ntohs(NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_NEWGEN), 2, details ? 0 : 3),
		LOAD(BPF_W, offsetof(struct nlmsghdr, nlmsg_pid)),
		JUMP_EQ(ntohl(n->request.port), 1, 0),
		RETURN(UINT32_MAX),
		RETURN(0),
	};
	struct sock_fprog filter = {ARRAY_SIZE(code), code};
	int r = nlsock_open(s, NETLINK_NETFILTER, n->rx, err);

	if (r < 0)
		return r;
	/* Ignores a failure, because without the filter the agent only reads more notifications. */
	(void)setsockopt(s->fd, SOL_SOCKET, SO_ATTACH_FILTER, &filter, sizeof(filter));
	/* Keeps the buffer of `details` small, because no size would hold a large transaction. */
	s->grown = details;
	return nlsock_join(s, NFNLGRP_NFTABLES, err);
}

int nft_watch_open(struct nft *n, struct err *err)
{
	const int r = listen_to(n, &n->details, true, err);

	return r < 0 ? r : listen_to(n, &n->watch, false, err);
}

int nft_watch_fd(const struct nft *n)
{
	return n->watch.fd;
}

/* Returns the process that has made a transaction. The process's systemd unit is looked up later,
 * and only for the last transaction. */
static struct culprit author(const struct nft_msg_gen *gen)
{
	struct culprit who = {.pid = gen->pid};

	text_copy(who.comm, sizeof(who.comm), gen->comm);
	return who;
}

static bool is_plugin(const struct nft_msg_gen *gen)
{
	return strcmp(gen->comm, HOSTPORT_PLUGIN) == 0;
}

static int on_detail(void *arg, const struct nl_msg *m)
{
	struct nft *n = arg;
	struct nft_table table;
	struct nft_msg msg;

	if (!nft_msg_decode(m, &msg) || msg.type == NFT_IS_OTHER)
		return 0;
	if (msg.type == NFT_IS_GEN) {
		n->generation = msg.gen.id;
		if (n->in_ours && !is_plugin(&msg.gen))
			n->news.who = author(&msg.gen);
		nft_hostports_end(&n->heard, &msg.gen);
		n->in_ours = false;
		return 0;
	}
	if (m->port == n->request.port)
		return 0;
	if (msg.type == NFT_IS_CHAIN && nft_chains_has(&msg.chain))
		nft_forget_chains(n);
	if (!nft_find_table(n, msg.family, msg.in_table, &table))
		return 0;
	if (msg.type == NFT_IS_ELEMENTS)
		nft_mirror_forget(n->mirrors, &(struct nft_set){table, msg.elements.set});
	if (table.role == NFT_ROLE_HOSTPORTS)
		nft_hostports_hear(&n->heard, &table, &msg);
	if (table.role == NFT_ROLE_POLICY && msg.type != NFT_IS_RULE && msg.type != NFT_IS_CHAIN)
		n->policy_doubt = NFT_DOUBT_CHANGED;
	n->in_ours = true;
	n->outdated |= 1u << table.role;
	n->news.kinds |=
		table.role == NFT_ROLE_OTHERS ? OBJECT_BIT(OBJECT_NFT_TABLE) : OBJECT_NFT_KINDS;
	return 0;
}

void nft_watch_details(struct nft *n)
{
	if (n->details.fd < 0 || nlsock_drain(&n->details, on_detail, n) == 0)
		return;
	nft_forget_chains(n);
	nft_mirror_doubt(n->mirrors);
	if (!n->policy_doubt)
		n->policy_doubt = NFT_DOUBT_LOST;
	n->generation = 0;
	n->in_ours = false;
	n->outdated = ~0u;
	n->heard.lost = true;
	n->heard.n = n->heard.n_ended;
	n->news.kinds = OBJECT_NFT_KINDS;
}

enum nft_doubt nft_take_policy_doubt(struct nft *n)
{
	const enum nft_doubt doubt = n->policy_doubt;

	n->policy_doubt = NFT_DOUBT_NONE;
	return doubt;
}

struct ends {
	uint32_t own_port;
	bool foreign, by_plugin;
	/* The program that made the transactions; all zero if there were several. */
	struct culprit only;
};

static int on_end(void *arg, const struct nl_msg *m)
{
	struct ends *e = arg;
	struct nft_msg msg;

	if (m->port == e->own_port || !nft_msg_decode(m, &msg) || msg.type != NFT_IS_GEN)
		return 0;
	e->by_plugin |= is_plugin(&msg.gen);
	if (is_plugin(&msg.gen))
		return 0;
	if (!e->foreign || strcmp(e->only.comm, msg.gen.comm) == 0)
		e->only = author(&msg.gen);
	else
		e->only = (struct culprit){0};
	e->foreign = true;
	return 0;
}

int nft_watch_read(struct nft *n, struct os_notice *ret)
{
	struct ends e = {.own_port = n->request.port};
	const int r = nlsock_drain(&n->watch, on_end, &e);
	struct culprit who;

	if (r < 0 && r != -ENOBUFS)
		return r;
	nft_watch_details(n);
	/* Waits until `details` has the end of the current transaction. `watch` may receive that
	 * end first, and no later notification would wake the agent. */
	if (n->heard.n > n->heard.n_ended)
		nft_hostports_ahead(n);
	who = n->news.kinds && n->news.who.comm[0] ? n->news.who : e.only;
	*ret = n->news;
	n->news = (struct os_notice){0};
	ret->hostports = nft_hostports_tell(&n->heard, e.by_plugin || r == -ENOBUFS);
	culprit_lookup(who.pid, who.comm, &ret->who);
	if (e.foreign)
		ret->kinds |= OBJECT_BIT(OBJECT_FW_CHAIN);
	if (r == -ENOBUFS) {
		ret->lost = true;
		ret->kinds = OBJECT_ALL;
	}
	return ret->kinds != 0;
}
