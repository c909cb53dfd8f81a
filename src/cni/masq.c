/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/masq.h"

#include <errno.h>
#include <linux/netlink.h>
#include <string.h>

#include "cni/nft.h"
#include "os/nft/send.h"
#include "wire/nft/masq.h"

#define LIMIT_STALE    64 /* rules that one request deletes */
#define BATCH_BYTES    16384
#define N_POSTROUTING  3 /* rules in the chain postrouting, see wire/nft/masq.h */
#define LIMIT_ATTEMPTS 5 /* another program may delete the same rules at the same time */

static uint8_t rx[NLSOCK_RX_BYTES];

struct found {
	const char *key;		/* or the part that stands for the network */
	const struct call_valid *valid; /* of the network's, these stay */
	uint64_t handles[LIMIT_STALE];
	size_t n, n_postrouting;
};

static bool is_valid(const struct call_valid *valid, const char *comment)
{
	for (size_t i = 0; valid && i < valid->n; i++) {
		if (cni_owner_has(valid->keys[i], comment))
			return true;
	}
	return false;
}

static int on_rule(void *arg, const struct nl_msg *m)
{
	struct found *f = arg;
	struct nft_comment_rule rule;

	if (nft_masq_decode(m, &rule) != 0)
		return 0;
	if (strcmp(rule.chain, NFT_MASQ_POSTROUTING) == 0)
		f->n_postrouting++;
	else if (cni_owner_has(f->key, rule.comment) && !is_valid(f->valid, rule.comment) &&
		 f->n < LIMIT_STALE)
		f->handles[f->n++] = rule.handle;
	return 0;
}

/* Finds the rules for ret->key. Returns 0 also if there is no table. */
static int find(struct nlsock *s, struct found *ret, struct err *err)
{
	int r = NLSOCK_INTERRUPTED;

	for (int i = 0; i < LIMIT_DUMP_TRIES && r == NLSOCK_INTERRUPTED; i++) {
		uint8_t bytes[512];
		struct nl_buf b = NL_BUF(bytes);

		ret->n = ret->n_postrouting = 0;
		nft_masq_get(&b, nlsock_seq(s));
		r = nlsock_dump(s, &b, on_rule, ret, err);
	}
	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -EAGAIN, "the rules changed each time while they were read");
	return r == -ENOENT ? 0 : r;
}

static int send_change(struct nlsock *s, const struct nft_masq_change *c, struct err *err)
{
	uint8_t bytes[BATCH_BYTES];
	struct nl_buf b = NL_BUF(bytes);

	if (!nft_masq_put(&b, nlsock_seq(s), c))
		return err_set(err, -EMSGSIZE, "too many addresses");
	return nft_send(s, &b, err);
}

/* Reads the rules, then changes them; begins again if they were changed meanwhile. */
static int apply(const char *key, const struct call_valid *valid, const struct nft_masq_change *c,
		 struct err *err)
{
	struct found found = {.key = key, .valid = valid};
	struct nlsock s = NLSOCK_CLOSED;
	struct nft_masq_change change = *c;
	bool deleted = false;
	int r;

	r = nlsock_open(&s, NETLINK_NETFILTER, rx, err);
	if (r < 0)
		return r;
	for (int n_failed = 0; n_failed < LIMIT_ATTEMPTS; n_failed += r < 0) {
		r = find(&s, &found, err);
		if (r < 0 || (found.n == 0 && c->n_addrs == 0))
			break;
		change.gone = found.handles;
		change.n_gone = found.n;
		change.with_table = c->n_addrs > 0 && found.n_postrouting != N_POSTROUTING;
		r = send_change(&s, &change, err);
		deleted |= r == 0 && found.n > 0;
		if (r < 0 ? r != -ENOENT : found.n < LIMIT_STALE)
			break;
	}
	nft_close(&s, deleted);
	return r;
}

int masq_add(const struct cni_plan_owner *o, const struct cni_result *r, struct arena *a,
	     struct err *err)
{
	struct cidr *addrs = arena_array(a, struct cidr, r->n_ips);
	char comment[CNI_OWNER_COMMENT_SIZE], key[CNI_OWNER_KEY_SIZE];
	struct nft_masq_change c = {.addrs = addrs, .n_addrs = r->n_ips, .comment = comment};
	int rc;

	cni_owner_key(o, key);
	cni_owner_comment(o, comment);
	for (size_t i = 0; i < r->n_ips; i++)
		addrs[i] = r->ips[i].address;
	rc = apply(key, NULL, &c, err);
	return rc < 0 ? err_wrap(err, rc, "ipMasq: cannot masquerade the pod by nf_tables") : 0;
}

static int delete_rules(const char *key, const struct call_valid *valid, struct err *err)
{
	const struct nft_masq_change c = {0};
	int rc = apply(key, valid, &c, err);

	if (nft_is_unsupported(rc))
		return 0;
	return rc < 0 ? err_wrap(err, rc, "ipMasq: cannot remove the rules of pods") : 0;
}

int masq_del(const struct cni_plan_owner *o, struct err *err)
{
	char key[CNI_OWNER_KEY_SIZE];

	cni_owner_key(o, key);
	return delete_rules(key, NULL, err);
}

int masq_gc(const char *network, const struct call_valid *valid, struct err *err)
{
	char key[CNI_OWNER_KEY_SIZE];

	cni_owner_network_key(network, key);
	return delete_rules(key, valid, err);
}
