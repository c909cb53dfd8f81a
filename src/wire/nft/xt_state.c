/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/xt_state.h"

#include <linux/netfilter/nf_conntrack_common.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/xt_conntrack.h>
#include <string.h>

#define REVISION 3
#define ESTABLISHED \
	(XT_CONNTRACK_STATE_BIT(IP_CT_ESTABLISHED) | XT_CONNTRACK_STATE_BIT(IP_CT_RELATED))

static const union xt_state {
	struct xt_conntrack_mtinfo3 info;
	/* Pads the size as XT_ALIGN() does. */
	uint8_t aligned[(sizeof(struct xt_conntrack_mtinfo3) + 7) / 8 * 8];
} established = {{.match_flags = XT_CONNTRACK_STATE, .state_mask = ESTABLISHED}},
  or_dnat = {
	  {.match_flags = XT_CONNTRACK_STATE, .state_mask = ESTABLISHED | XT_CONNTRACK_STATE_DNAT}};

void xt_state_put(struct nl_buf *b, enum nft_test test)
{
	const union xt_state *state = test == NFT_TEST_XT_ESTABLISHED ? &established : &or_dnat;

	nl_put_str(b, NFTA_MATCH_NAME, "conntrack");
	nl_put_be32(b, NFTA_MATCH_REV, REVISION);
	nl_put(b, NFTA_MATCH_INFO, state, sizeof(*state));
}

static bool is_state(struct nl_bytes info, const union xt_state *state)
{
	return info.n == sizeof(*state) && memcmp(info.p, state->aligned, sizeof(*state)) == 0;
}

bool xt_state_get(struct nl_bytes info, enum nft_test *ret)
{
	if (is_state(info, &established))
		*ret = NFT_TEST_XT_ESTABLISHED;
	else if (is_state(info, &or_dnat))
		*ret = NFT_TEST_XT_ESTABLISHED_OR_DNAT;
	else
		return false;
	return true;
}
