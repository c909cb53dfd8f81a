/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/shaper.h"

#include <arpa/inet.h>
#include <errno.h>
#include <linux/if_ether.h>
#include <linux/if_link.h>
#include <linux/pkt_cls.h>
#include <linux/pkt_sched.h>
#include <linux/rtnetlink.h>
#include <linux/tc_act/tc_mirred.h>
#include <net/if.h>
#include <string.h>
#include <sys/socket.h>

#define KIND_SIZE	16	   /* IFNAMSIZ */
#define HANDLE_SHAPER	0x00010000 /* the tc handle 1:0 */
#define HANDLE_INGRESS	0xffff0000 /* the tc handle ffff:0 */
#define CLASS		0x00010001 /* the tc class 1:1 */
#define FILTER_PRIORITY 1

/* ---- links ---- */

static void begin_link(struct nl_buf *b, uint16_t type, uint16_t flags, bool up, uint32_t seq)
{
	const struct ifinfomsg head = {
		.ifi_family = AF_UNSPEC,
		.ifi_flags = up ? IFF_UP : 0,
		.ifi_change = up ? IFF_UP : 0,
	};

	nl_begin(b, type, NLM_F_REQUEST | flags, seq, &head, sizeof(head));
}

static void put_kind(struct nl_buf *b)
{
	size_t info = nl_nest(b, IFLA_LINKINFO);

	nl_put_str(b, IFLA_INFO_KIND, "ifb");
	nl_nest_end(b, info);
}

bool nl_shaper_add_ifb(struct nl_buf *b, const char *name, const struct mac *mac,
		       uint32_t mtu_bytes, uint32_t seq)
{
	begin_link(b, RTM_NEWLINK, NLM_F_CREATE | NLM_F_EXCL, true, seq);
	nl_put_str(b, IFLA_IFNAME, name);
	nl_put(b, IFLA_ADDRESS, mac->b, sizeof(mac->b));
	nl_put_u32(b, IFLA_MTU, mtu_bytes);
	nl_put_u32(b, IFLA_TXQLEN, 0);
	put_kind(b);
	return nl_end(b);
}

bool nl_shaper_set_alias(struct nl_buf *b, const char *name, const char *alias, uint32_t seq)
{
	begin_link(b, RTM_NEWLINK, 0, false, seq);
	nl_put_str(b, IFLA_IFNAME, name);
	nl_put(b, IFLA_IFALIAS, alias, strlen(alias));
	return nl_end(b);
}

bool nl_shaper_del_ifb(struct nl_buf *b, const char *name, uint32_t seq)
{
	begin_link(b, RTM_DELLINK, 0, false, seq);
	nl_put_str(b, IFLA_IFNAME, name);
	return nl_end(b);
}

bool nl_shaper_dump_ifbs(struct nl_buf *b, uint32_t seq)
{
	begin_link(b, RTM_GETLINK, NLM_F_DUMP, false, seq);
	put_kind(b);
	return nl_end(b);
}

/* ---- qdiscs and filters ---- */

static void begin(struct nl_buf *b, uint16_t type, uint16_t flags, const struct tcmsg *head,
		  uint32_t seq)
{
	nl_begin(b, type, NLM_F_REQUEST | flags, seq, head, sizeof(*head));
}

bool nl_shaper_add(struct nl_buf *b, uint32_t ifindex, const struct shaper *s, uint32_t seq)
{
	const struct tcmsg head = {
		.tcm_ifindex = (int)ifindex,
		.tcm_handle = HANDLE_SHAPER,
		.tcm_parent = TC_H_ROOT,
	};
	/* Set `linklayer`, because the kernel otherwise requires a rate table. */
	const struct tc_tbf_qopt opt = {
		.rate = {.rate = (uint32_t)MIN(s->rate_bytes, (uint64_t)UINT32_MAX),
			 .linklayer = TC_LINKLAYER_ETHERNET},
		.limit = s->queue_bytes,
	};
	size_t options;

	begin(b, RTM_NEWQDISC, NLM_F_CREATE | NLM_F_EXCL, &head, seq);
	nl_put_str(b, TCA_KIND, "tbf");
	options = nl_nest(b, TCA_OPTIONS);
	nl_put(b, TCA_TBF_PARMS, &opt, sizeof(opt));
	nl_put(b, TCA_TBF_RATE64, &s->rate_bytes, sizeof(s->rate_bytes));
	/* Give the burst in bytes. tc_tbf_qopt.buffer is a time, which overflows for a large
	 * burst. */
	nl_put_u32(b, TCA_TBF_BURST, s->burst_bytes);
	nl_nest_end(b, options);
	return nl_end(b);
}

static bool del(struct nl_buf *b, uint32_t ifindex, uint32_t parent, const char *kind, uint32_t seq)
{
	const struct tcmsg head = {.tcm_ifindex = (int)ifindex, .tcm_parent = parent};

	begin(b, RTM_DELQDISC, 0, &head, seq);
	nl_put_str(b, TCA_KIND, kind); /* so that a qdisc of another kind is not deleted */
	return nl_end(b);
}

bool nl_shaper_del(struct nl_buf *b, uint32_t ifindex, uint32_t seq)
{
	return del(b, ifindex, TC_H_ROOT, "tbf", seq);
}

bool nl_shaper_add_ingress(struct nl_buf *b, uint32_t ifindex, uint32_t seq)
{
	const struct tcmsg head = {
		.tcm_ifindex = (int)ifindex,
		.tcm_handle = HANDLE_INGRESS,
		.tcm_parent = TC_H_INGRESS,
	};

	begin(b, RTM_NEWQDISC, NLM_F_CREATE | NLM_F_EXCL, &head, seq);
	nl_put_str(b, TCA_KIND, "ingress");
	return nl_end(b);
}

bool nl_shaper_del_ingress(struct nl_buf *b, uint32_t ifindex, uint32_t seq)
{
	return del(b, ifindex, TC_H_INGRESS, "ingress", seq);
}

static void put_redirect(struct nl_buf *b, uint32_t to, int how)
{
	const struct tc_mirred mirred = {
		.action = TC_ACT_STOLEN,
		.eaction = how,
		.ifindex = to,
	};
	size_t list = nl_nest(b, TCA_U32_ACT), action = nl_nest(b, 1), options;

	nl_put_str(b, TCA_ACT_KIND, "mirred");
	options = nl_nest(b, TCA_ACT_OPTIONS);
	nl_put(b, TCA_MIRRED_PARMS, &mirred, sizeof(mirred));
	nl_nest_end(b, options);
	nl_nest_end(b, action);
	nl_nest_end(b, list);
}

struct redirect {
	uint16_t priority, protocol;
	struct tc_u32_key key; /* a key with the mask 0 matches every packet */
	int how;
};

static bool redirect(struct nl_buf *b, uint32_t ifindex, uint32_t to, const struct redirect *r,
		     uint32_t seq)
{
	const struct tcmsg head = {
		.tcm_ifindex = (int)ifindex,
		.tcm_parent = HANDLE_INGRESS,
		.tcm_info = TC_H_MAKE((uint32_t)r->priority << 16, htons(r->protocol)),
	};
	const struct tc_u32_sel sel = {.flags = TC_U32_TERMINAL, .nkeys = 1};
	uint8_t all[sizeof(sel) + sizeof(r->key)];
	size_t options;

	memcpy(all, &sel, sizeof(sel));
	memcpy(all + sizeof(sel), &r->key, sizeof(r->key));
	begin(b, RTM_NEWTFILTER, NLM_F_CREATE | NLM_F_EXCL, &head, seq);
	nl_put_str(b, TCA_KIND, "u32");
	options = nl_nest(b, TCA_OPTIONS);
	nl_put_u32(b, TCA_U32_CLASSID, CLASS);
	nl_put(b, TCA_U32_SEL, all, sizeof(all));
	put_redirect(b, to, r->how);
	nl_nest_end(b, options);
	return nl_end(b);
}

bool nl_shaper_redirect(struct nl_buf *b, uint32_t ifindex, uint32_t to, uint32_t seq)
{
	const struct redirect all = {FILTER_PRIORITY, ETH_P_ALL, .how = TCA_EGRESS_REDIR};

	return redirect(b, ifindex, to, &all, seq);
}

bool nl_shaper_hand_over(struct nl_buf *b, uint32_t ifindex, uint32_t to, bool v6, uint16_t port,
			 uint32_t seq)
{
	const struct redirect some = {
		FILTER_PRIORITY + v6,
		v6 ? ETH_P_IPV6 : ETH_P_IP,
		{.mask = port ? htonl(0xffff0000) : 0,
		 .val = htonl((uint32_t)port << 16),
		 .off = v6 ? 40 : 20},
		TCA_INGRESS_REDIR,
	};

	return redirect(b, ifindex, to, &some, seq);
}

bool nl_shaper_dump(struct nl_buf *b, uint32_t seq)
{
	const struct tcmsg head = {.tcm_family = AF_UNSPEC};

	begin(b, RTM_GETQDISC, NLM_F_DUMP, &head, seq);
	return nl_end(b);
}

struct raw_qdisc {
	char kind[KIND_SIZE];
	struct nl_bytes options;
};

static const struct nl_field qdisc_fields[] = {
	NL_FIELD(TCA_KIND, NL_STR, raw_qdisc, kind),
	NL_FIELD(TCA_OPTIONS, NL_NEST, raw_qdisc, options),
};

int nl_shaper_decode(const struct nl_msg *m, struct nl_shaper *ret)
{
	struct raw_qdisc raw = {0};
	struct tc_tbf_qopt opt;
	struct nl_bytes attrs;
	struct nl_attr a;
	struct tcmsg head;

	if (m->type != RTM_NEWQDISC)
		return NL_SHAPER_OTHER;
	if (!nl_header(m, &head, sizeof(head), &attrs) ||
	    !nl_read(qdisc_fields, ARRAY_SIZE(qdisc_fields), attrs, &raw))
		return -EBADMSG;
	if (head.tcm_parent != TC_H_ROOT || strcmp(raw.kind, "tbf") != 0)
		return NL_SHAPER_OTHER;
	if (!nl_attr_find(raw.options, TCA_TBF_PARMS, &a) || a.value.n < sizeof(opt))
		return -EBADMSG;
	memcpy(&opt, a.value.p, sizeof(opt));
	*ret = (struct nl_shaper){
		.ifindex = (uint32_t)head.tcm_ifindex,
		.shaper = {.rate_bytes = opt.rate.rate, .queue_bytes = opt.limit},
		.burst_ticks = opt.buffer,
	};
	/* The kernel sends this attribute only if the rate exceeds 32 bits. */
	if (nl_attr_find(raw.options, TCA_TBF_RATE64, &a) && a.value.n == sizeof(uint64_t))
		memcpy(&ret->shaper.rate_bytes, a.value.p, sizeof(uint64_t));
	return 0;
}
