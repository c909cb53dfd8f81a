/* SPDX-License-Identifier: Apache-2.0 */
/* Removes the host ports that the reference's portmap has made for a pod: after an upgrade to
 * Loden's plugins, the pods that run have such ones.
 *
 *	iptables-nft	ip[6] nat: a chain CNI-DN-<hash>, and jumps to it in CNI-HOSTPORT-DNAT
 *	iptables-legacy	the same in tables that nf_tables does not have
 *	nftables	ip[6] cni_hostport: rules whose comment is the container's id
 *
 * A table of iptables-legacy can only be replaced as a whole, which its own program does under a
 * lock. Only here the plugin runs programs, and only if the pod has such a chain.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "base/sha512.h"
#include "cni/chain/portmap.h"
#include "os/kernel/legacy.h"
#include "wire/nft/batch.h"
#include "wire/nft/comment.h"
#include "wire/nft/msg.h"

#define TABLE	    "cni_hostport" /* of the backend nftables */
#define LIMIT_RULES 256		   /* of one pod, in one chain */
#define BATCH_BYTES 16384
#define CHAIN_HEX   21 /* digits of the hash: iptables allows 28 characters */

struct rules {
	struct nft_msg msg;
	enum fw_family family;
	const char *wanted; /* the comment of the rules, or the chain to which they jump */
	uint64_t handles[LIMIT_RULES];
	size_t n;
};

static void keep(struct rules *r, uint64_t handle)
{
	if (r->n < LIMIT_RULES)
		r->handles[r->n++] = handle;
}

static int on_jump(void *arg, const struct nl_msg *m)
{
	struct rules *r = arg;
	const struct nft_msg_rule *rule = &r->msg.rule;

	if (nft_msg_decode(m, &r->msg) && r->msg.type == NFT_IS_RULE &&
	    strcmp(rule->step.chain, r->wanted) == 0)
		keep(r, rule->handle);
	return 0;
}

static int on_comment(void *arg, const struct nl_msg *m)
{
	struct nft_comment_rule rule;
	struct rules *r = arg;

	if (nft_comment_decode(m, nft_batch_proto(r->family), TABLE, &rule) == 0 &&
	    strcmp(rule.comment, r->wanted) == 0)
		keep(r, rule.handle);
	return 0;
}

static int find(struct nlsock *s, const char *table, const char *chain, nlsock_msg_fn *fn,
		struct rules *ret)
{
	uint8_t bytes[512];
	struct nl_buf b = NL_BUF(bytes);

	ret->n = 0;
	nft_msg_get_rules(&b, nlsock_seq(s), ret->family, table, chain);
	return nlsock_dump(s, &b, fn, ret, NULL);
}

static void remove_chain(struct nlsock *s, const char *chain, struct rules *x)
{
	struct nft_msg_removal removal = {
		.family = x->family, .table = "nat", .chain = chain, .base = "CNI-HOSTPORT-DNAT"};
	uint8_t bytes[BATCH_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;

	x->wanted = chain;
	if (find(s, removal.table, removal.base, on_jump, x) != 0 || !x->n)
		return;
	removal.handles = x->handles;
	removal.n_handles = x->n;
	if (nft_msg_del_chain(&b, nlsock_seq(s), &removal))
		nlsock_transact(s, &b, &ack, NULL);
}

static void remove_rules(struct nlsock *s, const char *container_id, struct rules *x)
{
	static const char *const chains[] = {"hostports", "hostip_hostports", "masquerading"};

	x->wanted = container_id;
	for (size_t i = 0; i < ARRAY_SIZE(chains); i++) {
		struct nft_msg_splice splice = {
			.family = x->family, .table = TABLE, .chain = chains[i]};
		uint8_t bytes[BATCH_BYTES];
		struct nl_buf b = NL_BUF(bytes);
		struct nl_ack ack;

		if (find(s, splice.table, splice.chain, on_comment, x) != 0 || !x->n)
			continue;
		splice.handles = x->handles;
		splice.n_handles = x->n;
		if (nft_msg_put_splice(&b, nlsock_seq(s), &splice))
			nlsock_transact(s, &b, &ack, NULL);
	}
}

/* Old systems have iptables-legacy under the name iptables alone. Each program takes the lock, so
 * they run one after the other. */
static const char remove_legacy[] =
	"exec </dev/null >/dev/null 2>&1\n"
	"command -v $1-legacy && set -- $1-legacy $2\n"
	"jumps=$($1 -w 5 -t nat -S CNI-HOSTPORT-DNAT | sed -n \"s/^-A\\(.* -j $2\\)$/-D\\1/p\")\n"
	"printf '*nat\\n%s\\n-F %s\\n-X %s\\nCOMMIT\\n' \"$jumps\" $2 $2 | $1-restore -w 5 -n\n";

static void remove_legacy_chain(const char *chain, bool v6)
{
	pid_t pid;

	if (!legacy_find_chain("/proc", v6, "nat", chain))
		return;
	pid = fork();
	if (pid == 0) {
		execl("/bin/sh", "sh", "-c", remove_legacy, "sh", v6 ? "ip6tables" : "iptables",
		      chain, NULL);
		_exit(127);
	}
	while (pid > 0 && waitpid(pid, NULL, 0) < 0 && errno == EINTR)
		;
}

void portmap_remove_reference(struct nlsock *s, const char *network, const char *container_id,
			      struct arena *a)
{
	const char *key = arena_printf(a, "%s%s", network, container_id);
	struct rules *x = arena_new(a, struct rules);
	char chain[32] = "CNI-DN-";
	uint8_t sum[SHA512_BYTES];

	sha512(key, strlen(key), sum);
	for (size_t i = 0; i < CHAIN_HEX; i++)
		snprintf(chain + strlen("CNI-DN-") + i, 2, "%x",
			 sum[i / 2] >> (i % 2 ? 0 : 4) & 15);
	for (int v6 = 0; v6 < 2; v6++) {
		x->family = v6 ? FW_IP6 : FW_IP;
		remove_chain(s, chain, x);
		remove_legacy_chain(chain, v6);
		remove_rules(s, container_id, x);
	}
}
