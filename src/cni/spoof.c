/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/spoof.h"

#include <errno.h>
#include <string.h>

#include "cni/nft.h"

#define PRIORITY (-300) /* linux/netfilter_bridge.h: NF_BR_PRI_NAT_DST_BRIDGED */

struct spoof {
	const char *id, *comment;
	const char *link; /* the pod's bridge port; NULL = delete the rules, and add none */
	const struct mac *mac;
};

static int change(struct nft_change *c, void *arg, struct err *err)
{
	const struct spoof *x = arg;
	const struct nft_table table = {FW_BRIDGE, "nat", .role = NFT_ROLE_OTHERS};
	const struct nft_chain base = {
		.table = table,
		.name = "PREROUTING",
		.type = NFT_CHAIN_FILTER,
		.hook = FW_HOOK_PREROUTING,
		.priority = PRIORITY,
	};
	const struct nft_chain of_link = {table,
					  .name = arena_printf(c->a, "cni-br-iface-%s", x->id)};
	const struct nft_chain of_mac = {table, .name = arena_printf(c->a, "%s-mac", of_link.name)};
	struct nft_rules have = {0};
	const int r = list_rules(c->s, &table, NULL, c->a, &have, err);
	struct nft_batch *t = nft_change_batch(c, false);
	bool found = false;

	for (size_t i = 0; i < have.n; i++) {
		const struct nft_rule *rule = &have.v[i].rule;

		if (!rule->comment || strcmp(rule->comment, x->comment) != 0)
			continue;
		found = true;
		if (strcmp(have.v[i].chain, base.name) == 0)
			nft_put_del_rule(t, &base, rule->handle);
	}
	/* Creates each chain before deleting it, because deleting a missing chain would fail.
	 * `of_link` jumps to `of_mac`, so `of_link` is deleted first. */
	for (int i = 0; found && i < 2; i++) {
		nft_put_chain(t, i ? &of_mac : &of_link);
		nft_put_del_chain(t, i ? &of_mac : &of_link);
	}
	if (!x->link)
		return r;
	nft_put_table(t, &table);
	nft_put_chain(t, &base);
	nft_put_chain(t, &of_link);
	nft_put_chain(t, &of_mac);
	nft_put_rule(t, &base, NFT_PUT_LAST,
		     &(struct nft_rule){
			     NFT_MATCHES(nft_match_is(NFT_FIELD_IIF, nft_value_name(x->link))),
			     .action = NFT_DO_JUMP, .chain = of_link.name, .comment = x->comment});
	nft_put_rule(t, &of_link, NFT_PUT_LAST,
		     &(struct nft_rule){
			     .action = NFT_DO_JUMP, .chain = of_mac.name, .comment = x->comment});
	nft_put_rule(t, &of_mac, NFT_PUT_LAST,
		     &(struct nft_rule){
			     NFT_MATCHES(nft_match_is(NFT_FIELD_MAC_SADDR, nft_value_mac(x->mac))),
			     .action = NFT_DO_RETURN, .comment = x->comment});
	nft_put_rule(t, &of_mac, NFT_PUT_LAST,
		     &(struct nft_rule){.action = NFT_DO_DROP, .comment = x->comment});
	return r;
}

static int run(const struct cni_plan_owner *o, struct spoof *x, struct arena *a, struct err *err)
{
	x->id = arena_printf(a, "%s-%s", o->container_id, o->ifname);
	x->comment = arena_printf(a, "macspoofchk-%s", x->id);
	/* Rejects an ID whose rule comment would be too long. The reference plugin cannot have made
	 * rules for such an ID either, because nft refuses the comment. */
	if (strlen(x->comment) >= NFT_COMMENT_SIZE)
		return err_set(err, -EINVAL, "the container's id is too long");
	return nft_change(a, change, x, err);
}

int spoof_add(const struct cni_plan_owner *o, const char *link, const struct mac *mac,
	      struct arena *a, struct err *err)
{
	const int r = run(o, &(struct spoof){.link = link, .mac = mac}, a, err);

	return r < 0 ? err_wrap(err, r, "failed to setup spoof-check") : 0;
}

int spoof_del(const struct cni_plan_owner *o, struct arena *a, struct err *err)
{
	const int r = run(o, &(struct spoof){0}, a, err);

	if (nft_is_unsupported(r))
		return 0;
	return r < 0 ? err_wrap(err, r, "failed to teardown spoof-check") : 0;
}
