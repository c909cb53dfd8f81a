/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/spoof.h"

#include <errno.h>
#include <linux/netlink.h>

#include "cni/nft.h"
#include "cni/pod.h"
#include "os/nft/send.h"
#include "wire/nft/spoof.h"

#define LIMIT_STALE    16 /* an attachment has one rule; ADDs that were killed may have left more */
#define LIMIT_ATTEMPTS 5  /* another program may delete the same rules at the same time */

static uint8_t rx[NLSOCK_RX_BYTES];

struct found {
	const char *id;
	uint64_t handles[LIMIT_STALE];
	size_t n;
};

static int on_rule(void *arg, const struct nl_msg *m)
{
	struct found *f = arg;

	if (f->n < LIMIT_STALE && nft_spoof_decode(m, f->id, &f->handles[f->n]) == 0)
		f->n++;
	return 0;
}

static int find(struct nlsock *s, const char *id, struct found *ret, struct err *err)
{
	uint8_t bytes[512];
	struct nl_buf b = NL_BUF(bytes);
	int r;

	*ret = (struct found){.id = id};
	nft_spoof_get(&b, nlsock_seq(s));
	r = pod_dump(s, &b, on_rule, ret, &ret->n, err);
	return r == -ENOENT ? 0 : r;
}

/* Reads the rules, then changes them; begins again if they were changed meanwhile. */
static int apply(struct nft_spoof_change *c, struct err *err)
{
	struct nlsock s = NLSOCK_CLOSED;
	bool deleted = false;
	int r = nlsock_open(&s, NETLINK_NETFILTER, rx, err);

	if (r < 0)
		return r;
	for (int i = 0; i < LIMIT_ATTEMPTS; i++) {
		uint8_t bytes[8192];
		struct nl_buf b = NL_BUF(bytes);
		struct found found;

		r = find(&s, c->id, &found, err);
		if (r < 0)
			break;
		c->gone = found.handles;
		c->n_gone = found.n;
		r = nft_spoof_put(&b, nlsock_seq(&s), c)
			    ? nft_send(&s, &b, err)
			    : err_set(err, -EMSGSIZE, "the change is too large");
		deleted = r == 0 && found.n > 0;
		if (r == -ENOENT && found.n == 0 && !c->link)
			r = 0; /* there is no table */
		if (r != -ENOENT)
			break;
	}
	c->gone = NULL;
	c->n_gone = 0;
	nft_close(&s, deleted);
	return r;
}

/* False: the reference has no such rules, either, because nft refuses such a long comment. */
static bool make_id(const struct cni_plan_owner *o, char ret[NFT_SPOOF_ID_SIZE])
{
	struct text t = {.buf = ret, .size_bytes = NFT_SPOOF_ID_SIZE};

	text_add(&t, "%s-%s", o->container_id, o->ifname);
	return !t.cut;
}

int spoof_add(const struct cni_plan_owner *o, const char *link, const struct mac *mac,
	      struct err *err)
{
	char id[NFT_SPOOF_ID_SIZE];
	struct nft_spoof_change c = {.id = id, .link = link, .mac = *mac};
	int r = make_id(o, id) ? apply(&c, err)
			       : err_set(err, -EINVAL, "the container's id is too long");

	return r < 0 ? err_wrap(err, r, "failed to setup spoof-check") : 0;
}

int spoof_del(const struct cni_plan_owner *o, struct err *err)
{
	char id[NFT_SPOOF_ID_SIZE];
	struct nft_spoof_change c = {.id = id};
	int r = make_id(o, id) ? apply(&c, err) : 0;

	if (nft_is_unsupported(r))
		return 0;
	return r < 0 ? err_wrap(err, r, "failed to teardown spoof-check") : 0;
}
