/* SPDX-License-Identifier: Apache-2.0 */
/* Removes the host ports that the reference portmap plugin has made for a pod. Pods that were
 * started before an upgrade to Loden's plugins have such ports.
 *
 *	iptables-nft	ip[6] nat: a chain CNI-DN-<hash>, and jumps to it in CNI-HOSTPORT-DNAT
 *	iptables-legacy	the same in tables that nf_tables does not have
 *	nftables	ip[6] cni_hostport: rules whose comment is the container's id
 *
 * A table of iptables-legacy can only be replaced as a whole, which the iptables program does under
 * a lock. So the plugin runs that program, but only if the pod has a chain in iptables-legacy. This
 * is the only place where the plugin runs another program.
 */
#include <errno.h>
#include <stdio.h>
#include <string.h>

#include "base/sha512.h"
#include "cni/chain/portmap.h"
#include "cni/nft.h"
#include "os/kernel/legacy.h"
#include "os/shell.h"

/* The number of hash digits in a chain's name. iptables limits the whole name to 28 characters. */
#define CHAIN_HEX 21

struct remains {
	enum fw_family family;
	const char *chain, *container_id;
};

static bool is(const char *text, const char *wanted)
{
	return text && strcmp(text, wanted) == 0;
}

static int remove_rules(struct nft_change *c, void *arg, struct err *err)
{
	const struct remains *x = arg;
	struct nft_chain nat = {{x->family, "nat", .role = NFT_ROLE_OTHERS},
				.name = "CNI-HOSTPORT-DNAT"};
	struct nft_chain own = {.table = {x->family, "cni_hostport", .role = NFT_ROLE_OTHERS}};
	struct nft_rules jumps = {0}, rules = {0};
	int r = list_rules(c->s, &nat.table, nat.name, c->a, &jumps, err);
	struct nft_batch *t;
	bool jumped = false;

	if (r == 0)
		r = list_rules(c->s, &own.table, NULL, c->a, &rules, err);
	t = nft_change_batch(c, false);
	for (size_t i = 0; i < jumps.n; i++) {
		if (!is(jumps.v[i].rule.chain, x->chain))
			continue;
		nft_put_del_rule(t, &nat, jumps.v[i].rule.handle);
		jumped = true;
	}
	nat.name = x->chain;
	if (jumped)
		nft_put_del_chain(t, &nat);
	for (size_t i = 0; i < rules.n; i++) {
		own.name = rules.v[i].chain;
		if (is(rules.v[i].rule.comment, x->container_id))
			nft_put_del_rule(t, &own, rules.v[i].rule.handle);
	}
	return r;
}

/* A shell script that removes the pod's chain with iptables-legacy, which old systems call just
 * iptables. Each command takes the xtables lock, so the commands run one after the other. */
static const char remove_legacy[] =
	"exec </dev/null >/dev/null 2>&1\n"
	"command -v $1-legacy && set -- $1-legacy $2\n"
	"jumps=$($1 -w 5 -t nat -S CNI-HOSTPORT-DNAT | sed -n \"s/^-A\\(.* -j $2\\)$/-D\\1/p\")\n"
	"printf '*nat\\n%s\\n-F %s\\n-X %s\\nCOMMIT\\n' \"$jumps\" $2 $2 | $1-restore -w 5 -n\n";

void portmap_remove_reference(const char *network, const char *container_id, struct arena *a)
{
	const char *key = arena_printf(a, "%s%s", network, container_id);
	char chain[32] = "CNI-DN-";
	uint8_t sum[SHA512_BYTES];

	sha512(key, strlen(key), sum);
	for (size_t i = 0; i < CHAIN_HEX; i++)
		snprintf(chain + strlen("CNI-DN-") + i, 2, "%x",
			 sum[i / 2] >> (i % 2 ? 0 : 4) & 15);
	for (int v6 = 0; v6 < 2; v6++) {
		nft_change(a, remove_rules,
			   &(struct remains){v6 ? FW_IP6 : FW_IP, chain, container_id}, NULL);
		if (legacy_find_chain("/proc", v6, "nat", chain))
			shell_run(remove_legacy, v6 ? "ip6tables" : "iptables", chain);
	}
}
