/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/why/trace.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nf_tables_compat.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>

#include "wire/nft/batch.h"

const char *const trace_hooks[] = {"prerouting", "input", "forward", "output", "postrouting"};

/* ---- the table ---- */

/* An nftables expression. `numbers` has its numeric attributes as type and value, and `data` has
 * its attributes of `data_bytes` bytes. Type 0 ends each list. */
struct expression {
	const char *name;
	uint32_t numbers[5][2];

	struct {
		uint16_t type;
		uint64_t value;
	} data[2];

	size_t data_bytes;
};

static void put_expression(struct nl_buf *b, struct expression e)
{
	const size_t element = nl_nest(b, NFTA_LIST_ELEM);
	uint8_t bytes[8];
	size_t data;

	nl_put_str(b, NFTA_EXPR_NAME, e.name);
	data = nl_nest(b, NFTA_EXPR_DATA);
	for (size_t i = 0; i < ARRAY_SIZE(e.numbers) && e.numbers[i][0]; i++)
		nl_put_be32(b, (uint16_t)e.numbers[i][0], e.numbers[i][1]);
	for (size_t i = 0; i < ARRAY_SIZE(e.data) && e.data[i].type; i++) {
		for (size_t k = 0; k < e.data_bytes; k++)
			bytes[k] = (uint8_t)(e.data[i].value >> 8 * (e.data_bytes - 1 - k));
		nft_batch_value(b, e.data[i].type, bytes, e.data_bytes);
	}
	nl_nest_end(b, data);
	nl_nest_end(b, element);
}

#define PUT(b, ...) put_expression(b, (struct expression){__VA_ARGS__})
#define REG	    NFT_REG_1

static void put_drop(struct nl_buf *b)
{
	size_t nests[4];

	nests[0] = nl_nest(b, NFTA_LIST_ELEM);
	nl_put_str(b, NFTA_EXPR_NAME, "immediate");
	nests[1] = nl_nest(b, NFTA_EXPR_DATA);
	nl_put_be32(b, NFTA_IMMEDIATE_DREG, NFT_REG_VERDICT);
	nests[2] = nl_nest(b, NFTA_IMMEDIATE_DATA);
	nests[3] = nl_nest(b, NFTA_DATA_VERDICT);
	nl_put_be32(b, NFTA_VERDICT_CODE, NF_DROP);
	for (size_t i = ARRAY_SIZE(nests); i-- > 0;)
		nl_nest_end(b, nests[i]);
}

static void put_rule(struct nft_batch *batch, const struct trace_table *t, const char *chain,
		     const struct packet_sign *s)
{
	struct nl_buf *b = batch->b;
	size_t list;

	nft_batch_in_table(batch, NFT_MSG_NEWRULE, NLM_F_CREATE | NLM_F_APPEND, &t->table);
	nl_put_str(b, NFTA_RULE_CHAIN, chain);
	list = nl_nest(b, NFTA_RULE_EXPRESSIONS);
	for (const struct packet_test *test = s->tests; test < s->tests + s->n; test++) {
		PUT(b, "payload",
		    {{NFTA_PAYLOAD_DREG, REG},
		     {NFTA_PAYLOAD_BASE, NFT_PAYLOAD_NETWORK_HEADER},
		     {NFTA_PAYLOAD_OFFSET, test->at},
		     {NFTA_PAYLOAD_LEN, 4}});
		PUT(b, "bitwise",
		    {{NFTA_BITWISE_SREG, REG}, {NFTA_BITWISE_DREG, REG}, {NFTA_BITWISE_LEN, 4}},
		    {{NFTA_BITWISE_MASK, test->mask}, {NFTA_BITWISE_XOR, 0}}, 4);
		PUT(b, "cmp", {{NFTA_CMP_SREG, REG}, {NFTA_CMP_OP, NFT_CMP_EQ}},
		    {{NFTA_CMP_DATA, test->value}}, 4);
	}
	PUT(b, "meta", {{NFTA_META_DREG, REG}, {NFTA_META_KEY, NFT_META_TIME_NS}});
	PUT(b, "byteorder",
	    {{NFTA_BYTEORDER_SREG, REG},
	     {NFTA_BYTEORDER_DREG, REG},
	     {NFTA_BYTEORDER_OP, NFT_BYTEORDER_HTON},
	     {NFTA_BYTEORDER_LEN, 8},
	     {NFTA_BYTEORDER_SIZE, 8}});
	PUT(b, "cmp", {{NFTA_CMP_SREG, REG}, {NFTA_CMP_OP, NFT_CMP_LT}},
	    {{NFTA_CMP_DATA, t->until_s * 1000000000}}, 8);
	PUT(b, "immediate", {{NFTA_IMMEDIATE_DREG, REG}}, {{NFTA_IMMEDIATE_DATA, 1}}, 1);
	PUT(b, "meta", {{NFTA_META_SREG, REG}, {NFTA_META_KEY, NFT_META_NFTRACE}});
	if (s->stops)
		put_drop(b);
	nl_nest_end(b, list);
	batch->fits &= nl_end(b);
}

static void put_chain(struct nft_batch *batch, const struct trace_table *t, const char *name,
		      uint32_t hook, bool last)
{
	struct nl_buf *b = batch->b;
	size_t nest;

	nft_batch_in_table(batch, NFT_MSG_NEWCHAIN, NLM_F_CREATE, &t->table);
	nl_put_str(b, NFTA_CHAIN_NAME, name);
	nl_put_str(b, NFTA_CHAIN_TYPE, "filter");
	nest = nl_nest(b, NFTA_CHAIN_HOOK);
	nl_put_be32(b, NFTA_HOOK_HOOKNUM, hook);
	/* Use almost the first or last priority. Conntrack and the bridge use the very first and
	 * last priorities, and must keep them. */
	nl_put_be32(b, NFTA_HOOK_PRIORITY, (uint32_t)(last ? INT32_MAX - 2 : INT32_MIN + 2));
	if (t->link)
		nl_put_str(b, NFTA_HOOK_DEV, t->link);
	nl_nest_end(b, nest);
	batch->fits &= nl_end(b);
	for (size_t i = 0; !last && i < t->n_signs; i++)
		if (t->signs[i].kind != PACKET_ERROR || hook == NF_INET_LOCAL_IN)
			put_rule(batch, t, name, &t->signs[i]);
}

bool trace_put_table(struct nl_buf *b, uint32_t seq, const struct trace_table *t)
{
	struct nft_batch batch = nft_batch_begin(b, seq, 0);
	char name[32];

	nft_batch_in_table(&batch, NFT_MSG_NEWTABLE, NLM_F_CREATE, &t->table);
	batch.fits &= nl_end(b);
	if (t->table.family != FW_INET)
		put_chain(&batch, t, t->link ? t->link : "first", 0, false);
	for (uint32_t hook = 0; t->table.family == FW_INET && hook < TRACE_HOOKS; hook++) {
		text_add(&TEXT(name), "%s-end", trace_hooks[hook]);
		put_chain(&batch, t, trace_hooks[hook], hook, false);
		put_chain(&batch, t, name, hook, true);
	}
	return nft_batch_end(&batch);
}

bool trace_get_link_chains(struct nl_buf *b, uint32_t seq)
{
	nft_batch_message(b, seq, NFT_MSG_GETCHAIN, NLM_F_DUMP, NFPROTO_NETDEV);
	return nl_end(b);
}

/* ---- the kernel's trace messages ---- */

struct raw {
	struct nl_bytes verdict, network, transport;
	uint32_t type, code;
};

static enum trace_verdict verdict_of(uint32_t code)
{
	if ((int32_t)code < 0) /* internal verdicts, such as jump and return, are negative */
		return TRACE_GOES_ON;
	switch (code & NF_VERDICT_MASK) {
	case NF_DROP:
		return TRACE_DROPS;
	case NF_QUEUE:
		return TRACE_QUEUES;
	case NF_STOLEN:
		return TRACE_TAKES;
	}
	return TRACE_ACCEPTS;
}

static void add_head(struct trace *t, struct nl_bytes part)
{
	const size_t n = MIN(part.n, sizeof(t->head) - t->n_head);

	if (n)
		memcpy(t->head + t->n_head, part.p, n);
	t->n_head += n;
}

bool trace_decode(const struct nl_msg *m, struct trace *ret)
{
	static const struct nl_field fields[] = {
		NL_FIELD(NFTA_TRACE_ID, NL_U32, trace, id),
		NL_FIELD(NFTA_TRACE_TABLE, NL_STR, trace, table),
		NL_FIELD(NFTA_TRACE_CHAIN, NL_STR, trace, chain),
		NL_FIELD(NFTA_TRACE_RULE_HANDLE, NL_BE64, trace, handle),
		NL_FIELD(NFTA_TRACE_IIF, NL_BE32, trace, in),
		NL_FIELD(NFTA_TRACE_OIF, NL_BE32, trace, out),
		NL_FIELD(NFTA_TRACE_MARK, NL_BE32, trace, mark),
	};
	static const struct nl_field parts[] = {
		NL_FIELD(NFTA_TRACE_TYPE, NL_BE32, raw, type),
		NL_FIELD(NFTA_TRACE_POLICY, NL_BE32, raw, code),
		NL_FIELD(NFTA_TRACE_VERDICT, NL_NEST, raw, verdict),
		NL_FIELD(NFTA_TRACE_NETWORK_HEADER, NL_NEST, raw, network),
		NL_FIELD(NFTA_TRACE_TRANSPORT_HEADER, NL_NEST, raw, transport),
	};
	static const struct nl_field code = NL_FIELD(NFTA_VERDICT_CODE, NL_BE32, raw, code);
	struct raw r = {.code = (uint32_t)NFT_CONTINUE};
	struct trace t = {0};
	struct nl_bytes attrs;
	struct nfgenmsg h;

	if (m->type != (NFNL_SUBSYS_NFTABLES << 8 | NFT_MSG_TRACE) ||
	    !nl_header(m, &h, sizeof(h), &attrs) ||
	    !nl_read(fields, ARRAY_SIZE(fields), attrs, &t) ||
	    !nl_read(parts, ARRAY_SIZE(parts), attrs, &r) || !nl_read(&code, 1, r.verdict, &r))
		return false;
	while (t.family < FW__COUNT && nft_batch_proto(t.family) != h.nfgen_family)
		t.family++;
	if (t.family == FW__COUNT)
		return false;
	t.verdict = verdict_of(r.code);
	if (r.type != NFT_TRACETYPE_RULE)
		t.handle = 0;
	add_head(&t, r.network);
	add_head(&t, r.transport);
	*ret = t;
	return true;
}

/* ---- a rule ---- */

bool trace_get_rule(struct nl_buf *b, uint32_t seq, const struct trace *t)
{
	nft_batch_message(b, seq, NFT_MSG_GETRULE, t->handle ? 0 : NLM_F_DUMP,
			  nft_batch_proto(t->family));
	nl_put_str(b, NFTA_RULE_TABLE, t->table);
	nl_put_str(b, NFTA_RULE_CHAIN, t->chain);
	if (t->handle)
		nl_put_be64(b, NFTA_RULE_HANDLE, t->handle);
	return nl_end(b);
}

static bool is_in(const char *lines, const char *word)
{
	return text_has_line(lines, word, strlen(word));
}

static void read_expression(struct nl_bytes element, struct trace_rule *ret)
{
	struct text uses = TEXT_MORE(ret->uses);
	struct nl_attr a = {0}, data = {0};
	char kind[32], name[64] = "";

	nl_attr_find(element, NFTA_EXPR_NAME, &a);
	nl_get_str(&a, kind, sizeof(kind));
	nl_attr_find(element, NFTA_EXPR_DATA, &data);
	static_assert(NFTA_LOOKUP_SET == 1 && NFTA_MATCH_NAME == 1 && NFTA_TARGET_NAME == 1, "one");
	if (is_in("lookup\nmatch\ntarget", kind) && nl_attr_find(data.value, 1, &a))
		nl_get_str(&a, name, sizeof(name));
	if (strcmp(kind, "match") == 0 && strcmp(name, "comment") == 0) {
		if (nl_attr_find(data.value, NFTA_MATCH_INFO, &a))
			text_add(&TEXT(ret->comment), "%.*s", (int)a.value.n,
				 (const char *)a.value.p);
		return;
	}
	if (strcmp(name, "set") == 0 && nl_attr_find(data.value, NFTA_MATCH_INFO, &a) &&
	    a.value.n >= sizeof(ret->ipset)) {
		memcpy(&ret->ipset, a.value.p, sizeof(ret->ipset));
		ret->has_ipset = true;
	}
	ret->selective |= is_in("cmp\nrange\nlookup\nmatch\nlimit\nquota\nconnlimit", kind);
	if (!kind[0] || text_begins(name, "__") || /* skip anonymous sets */
	    is_in("payload\nmeta\ncmp\nrange\nbitwise\nbyteorder\nimmediate\ncounter", kind))
		return;
	text_add(&uses, "%s%s%s", uses.len ? "," : "", strcmp(kind, "lookup") == 0 ? "@" : "",
		 name[0] ? name : kind);
}

void trace_read_rule(const struct nft_msg_rule *msg, struct trace_rule *ret)
{
	struct nl_bytes rest = msg->expressions;
	struct nl_attr element;

	*ret = (struct trace_rule){0};
	nft_batch_read_comment(msg->userdata, ret->comment);
	while (nl_attr_next(&rest, &element))
		read_expression(element.value, ret);
}

const char *trace_verb(const char *uses)
{
	const char *last = strrchr(uses, ',') ? strrchr(uses, ',') + 1 : uses;

	if (is_in("nat\nredir\nDNAT\nREDIRECT\nNETMAP\nSNAT\nMASQUERADE\nmasq", last))
		return "translates";
	if (is_in("notrack\nNOTRACK\nCT", last))
		return "untracks";
	return is_in("NFQUEUE", last) ? "queues" : NULL;
}
