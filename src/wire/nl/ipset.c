/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/ipset.h"

#include <linux/netfilter/ipset/ip_set.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include "base/text.h"

static void begin(struct nl_buf *b, uint32_t seq, enum ipset_cmd command)
{
	nl_begin(b, NFNL_SUBSYS_IPSET << 8 | command, NLM_F_REQUEST, seq, &(struct nfgenmsg){0},
		 sizeof(struct nfgenmsg));
	nl_put_u8(b, IPSET_ATTR_PROTOCOL, IPSET_PROTOCOL);
}

bool ipset_get_name(struct nl_buf *b, uint32_t seq, uint16_t index)
{
	begin(b, seq, IPSET_CMD_GET_BYINDEX);
	nl_put_be16(b, IPSET_ATTR_INDEX | NLA_F_NET_BYTEORDER, index);
	return nl_end(b);
}

bool ipset_get_type(struct nl_buf *b, uint32_t seq, const char *name)
{
	begin(b, seq, IPSET_CMD_HEADER);
	nl_put_str(b, IPSET_ATTR_SETNAME, name);
	return nl_end(b);
}

bool ipset_decode(const struct nl_msg *m, struct ipset_header *ret)
{
	static const struct nl_field fields[] = {
		NL_FIELD(IPSET_ATTR_SETNAME, NL_STR, ipset_header, name),
		NL_FIELD(IPSET_ATTR_TYPENAME, NL_STR, ipset_header, type),
	};
	struct ipset_header header = {0};
	struct nl_bytes attrs;
	struct nfgenmsg h;

	if (NFNL_SUBSYS_ID(m->type) != NFNL_SUBSYS_IPSET || !nl_header(m, &h, sizeof(h), &attrs) ||
	    !nl_read(fields, ARRAY_SIZE(fields), attrs, &header))
		return false;
	*ret = header;
	return true;
}

bool ipset_begins_with_address(const struct ipset_header *h)
{
	return text_begins(h->type, "hash:ip") || text_begins(h->type, "hash:net") ||
	       text_begins(h->type, "bitmap:ip");
}
