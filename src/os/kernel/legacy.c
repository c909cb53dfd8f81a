/* SPDX-License-Identifier: Apache-2.0 */
#include "os/kernel/legacy.h"

/* Must come before the kernel's headers, which then leave out what it defines. */
#include <netinet/in.h>

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netfilter_ipv4/ip_tables.h>
#include <linux/netfilter_ipv6/ip6_tables.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "os/file.h"
#include "wire/nft/packet.h"

/* syscalls: socket getsockopt close */

#define LIMIT_LEGACY_BYTES (8 << 20) /* one table: some 40,000 rules */

/* IPv4 and IPv6 have the same calls, with structures of different sizes. */
struct family {
	enum fw_family family;
	const char *names; /* this file lists the tables that exist, one per line */
	int domain, level, get_info, get_entries;
};

static const struct family families[] = {
	{FW_IP, "net/ip_tables_names", AF_INET, IPPROTO_IP, IPT_SO_GET_INFO, IPT_SO_GET_ENTRIES},
	{FW_IP6, "net/ip6_tables_names", AF_INET6, IPPROTO_IPV6, IP6T_SO_GET_INFO,
	 IP6T_SO_GET_ENTRIES},
};

/* A chain begins with an entry whose target is XT_ERROR_TARGET and has the chain's name. NULL =
 * this is another entry. */
static const char *chain_name(const uint8_t *entry, size_t target, size_t next)
{
	const struct xt_error_target *t =
		(const struct xt_error_target *)(const void *)(entry + target);

	if (target + sizeof(*t) > next || strcmp(t->target.u.user.name, XT_ERROR_TARGET) != 0 ||
	    !memchr(t->errorname, '\0', sizeof(t->errorname)))
		return NULL;
	return t->errorname;
}

bool legacy_has_chain(const void *entries, size_t size_bytes, bool v6, const char *chain)
{
	size_t header = v6 ? sizeof(struct ip6t_entry) : sizeof(struct ipt_entry);
	const uint8_t *p = entries;

	while (size_bytes >= header) {
		const struct ipt_entry *e4 = (const struct ipt_entry *)(const void *)p;
		const struct ip6t_entry *e6 = (const struct ip6t_entry *)(const void *)p;
		size_t target = v6 ? e6->target_offset : e4->target_offset;
		size_t next = v6 ? e6->next_offset : e4->next_offset;
		const char *name;

		if (next < header || next > size_bytes || target < header)
			return false;
		name = chain_name(p, target, next);
		if (name && strcmp(name, chain) == 0)
			return true;
		p += next;
		size_bytes -= next;
	}
	return false;
}

/* ---- what FORWARD does ---- */

struct entry {
	size_t next;
	bool plain; /* matches by these addresses alone */
	struct cidr saddr, daddr;
	enum fw_verdict verdict; /* FW_CONTINUE = the packet goes on, or we do not know */
};

/* False if the mask is not a prefix. */
static bool to_cidr(const void *addr, const void *mask, size_t n, struct cidr *ret)
{
	const uint8_t *m = mask;
	unsigned bits = 0;

	while (bits < 8 * n && (m[bits / 8] & (0x80 >> bits % 8)))
		bits++;
	for (size_t i = bits; i < 8 * n; i++) {
		if (m[i / 8] & (0x80 >> i % 8))
			return false;
	}
	*ret = bits ? (struct cidr){ip_from_bytes(addr, n), (uint8_t)bits} : (struct cidr){0};
	return true;
}

static bool is_zero(const void *bytes, size_t n)
{
	for (size_t i = 0; i < n; i++) {
		if (((const uint8_t *)bytes)[i] != 0)
			return false;
	}
	return true;
}

static enum fw_verdict verdict_of(const uint8_t *target, size_t size_bytes)
{
	struct xt_standard_target t;

	if (size_bytes < sizeof(t.target))
		return FW_CONTINUE;
	memcpy(&t, target, MIN(size_bytes, sizeof(t)));
	if (strncmp(t.target.u.user.name, "REJECT", sizeof(t.target.u.user.name)) == 0)
		return FW_DROP;
	if (t.target.u.user.name[0] || size_bytes < sizeof(t))
		return FW_CONTINUE;
	if (t.verdict == -NF_ACCEPT - 1)
		return FW_ACCEPT;
	return t.verdict == -NF_DROP - 1 ? FW_DROP : FW_CONTINUE;
}

static bool read_entry(const uint8_t *p, size_t left, bool v6, struct entry *ret)
{
	size_t header = v6 ? sizeof(struct ip6t_entry) : sizeof(struct ipt_entry), target;
	struct ipt_entry e4;
	struct ip6t_entry e6;
	bool plain;

	if (left < header)
		return false;
	memcpy(v6 ? (void *)&e6 : (void *)&e4, p, header);
	target = v6 ? e6.target_offset : e4.target_offset;
	*ret = (struct entry){.next = v6 ? e6.next_offset : e4.next_offset};
	if (target < header || ret->next < target || ret->next > left)
		return false;
	if (v6)
		plain = to_cidr(&e6.ipv6.src, &e6.ipv6.smsk, 16, &ret->saddr) &&
			to_cidr(&e6.ipv6.dst, &e6.ipv6.dmsk, 16, &ret->daddr) &&
			is_zero(e6.ipv6.iniface_mask, 2 * IFNAMSIZ) && !e6.ipv6.proto &&
			!e6.ipv6.invflags;
	else
		plain = to_cidr(&e4.ip.src, &e4.ip.smsk, 4, &ret->saddr) &&
			to_cidr(&e4.ip.dst, &e4.ip.dmsk, 4, &ret->daddr) &&
			is_zero(e4.ip.iniface_mask, 2 * IFNAMSIZ) && !e4.ip.proto &&
			!e4.ip.invflags;
	ret->plain = plain && target == header; /* no matches */
	ret->verdict = verdict_of(p + target, ret->next - target);
	return true;
}

bool legacy_read_forward(const void *entries, size_t size_bytes, struct legacy_span span,
			 struct fw_chain *ret)
{
	bool v6 = ret->family == FW_IP6;
	struct fw_chain c = *ret;
	struct entry e;

	for (size_t at = span.first; at <= span.policy && at < size_bytes; at += e.next) {
		if (!read_entry((const uint8_t *)entries + at, size_bytes - at, v6, &e) || !e.next)
			return false;
		if (!e.plain || e.verdict == FW_CONTINUE)
			continue;
		if (!cidr_is_set(&e.saddr) && !cidr_is_set(&e.daddr)) {
			c.drops = e.verdict == FW_DROP;
			c.policy_drop = c.drops && at == span.policy;
			*ret = c;
			return true;
		}
		if (e.verdict == FW_ACCEPT && c.n_ours < FW_RULES_MAX)
			c.ours[c.n_ours++] = (struct fw_rule){
				.saddr = e.saddr, .daddr = e.daddr, .verdict = FW_ACCEPT};
	}
	return false;
}

/* ---- reading from the kernel ---- */

static int read_table(const struct family *f, const char *table, struct arena *a,
		      struct legacy_table *ret)
{
	_cleanup_(file_close) int fd = socket(f->domain, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct ipt_getinfo info = {0}; /* those of IPv6 have the same layout */
	struct ipt_get_entries *get;
	socklen_t len = sizeof(info);

	static_assert(sizeof(info) == sizeof(struct ip6t_getinfo), "one length for both");
	static_assert(offsetof(struct ipt_get_entries, entrytable) ==
			      offsetof(struct ip6t_get_entries, entrytable),
		      "one layout for both");
	snprintf(info.name, sizeof(info.name), "%s", table);
	if (fd < 0 || getsockopt(fd, f->level, f->get_info, &info, &len) < 0)
		return -errno;
	if (info.size > LIMIT_LEGACY_BYTES)
		return -EFBIG;
	len = (socklen_t)(sizeof(*get) + info.size);
	get = arena_calloc(a, 1, len);
	snprintf(get->name, sizeof(get->name), "%s", table);
	get->size = info.size;
	if (getsockopt(fd, f->level, f->get_entries, get, &len) < 0)
		return -errno;
	*ret = (struct legacy_table){f->family == FW_IP6, (const uint8_t *)get->entrytable,
				     info.size, info.valid_hooks};
	for (size_t i = 0; i < LEGACY_HOOKS; i++)
		ret->bases[i] = (struct legacy_span){info.hook_entry[i], info.underflow[i]};
	return 1;
}

int legacy_read(const char *proc, bool v6, const char *table, struct arena *a,
		struct legacy_table *ret)
{
	char path[80], names[256];
	int r;

	snprintf(path, sizeof(path), "%s/%s", proc, families[v6].names);
	r = file_read(path, names, sizeof(names), NULL);
	if (r < 0)
		return r == -ENOENT ? 0 : r;
	return text_has_line(names, table, strlen(table)) ? read_table(&families[v6], table, a, ret)
							  : 0;
}

static void dump_forward(const char *proc, bool v6, os_object_fn *fn, void *arg)
{
	struct fw_chain c = {.family = families[v6].family,
			     .owner = FW_OWNER_LEGACY,
			     .table = "filter",
			     .chain = "FORWARD"};
	_cleanup_(arena_fini) struct arena a = {0};
	struct legacy_table t = {0};

	if (legacy_read(proc, v6, "filter", &a, &t) > 0 &&
	    legacy_read_forward(t.entries, t.size_bytes, t.bases[NF_INET_FORWARD], &c))
		fn(arg, &(struct object){.kind = OBJECT_FW_CHAIN, .fw_chain = &c});
}

bool legacy_find_chain(const char *proc, bool v6, const char *table, const char *chain)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct legacy_table t = {0};

	return legacy_read(proc, v6, table, &a, &t) > 0 &&
	       legacy_has_chain(t.entries, t.size_bytes, v6, chain);
}

void legacy_dump(const char *proc, os_object_fn *fn, void *arg)
{
	for (size_t i = 0; i < ARRAY_SIZE(families) * FW_FLANNEL_CHAINS; i++) {
		const bool v6 = i / FW_FLANNEL_CHAINS;
		const struct fw_flannel_chain *flannel = &fw_flannel_chains[i % FW_FLANNEL_CHAINS];
		struct fw_chain c = {.family = families[v6].family, .owner = FW_OWNER_LEGACY};

		text_copy(c.table, sizeof(c.table), flannel->table);
		text_copy(c.chain, sizeof(c.chain), flannel->chain);
		if (legacy_find_chain(proc, v6, flannel->table, flannel->chain))
			fn(arg, &(struct object){.kind = OBJECT_FW_CHAIN, .fw_chain = &c});
	}
	for (int v6 = 0; v6 < IPV__COUNT; v6++)
		dump_forward(proc, v6, fn, arg);
}

/* ---- following a packet: net/ipv4/netfilter/ip_tables.c, ipt_do_table ---- */

const char *const legacy_hooks[] = {"PREROUTING", "INPUT", "FORWARD", "OUTPUT", "POSTROUTING"};

/* What the entries of both families have. */
struct head {
	const uint8_t *at;
	size_t size_bytes, target, next;
	const void *src, *src_mask, *dst, *dst_mask;
	const char *iif, *oif;
	const uint8_t *iif_mask, *oif_mask;
	uint16_t protocol;
	uint8_t inverted; /* IPT_INV_…; IPv6 has the same bits */
	bool is_goto, fragments;
	uint64_t n_packets;
};

#define HEAD(e, ip)                                                                                \
	(struct head)                                                                              \
	{                                                                                          \
		(const uint8_t *)(e), sizeof(*(e)), (e)->target_offset, (e)->next_offset,          \
			&(ip).src, &(ip).smsk, &(ip).dst, &(ip).dmsk, (ip).iniface, (ip).outiface, \
			(ip).iniface_mask, (ip).outiface_mask, (ip).proto, (ip).invflags, false,   \
			false, (e)->counters.pcnt                                                  \
	}

static struct head head_at(const struct legacy_table *t, size_t at)
{
	const struct ipt_entry *e4 = (const void *)(t->entries + at);
	const struct ip6t_entry *e6 = (const void *)(t->entries + at);
	struct head h = t->v6 ? HEAD(e6, e6->ipv6) : HEAD(e4, e4->ip);

	h.is_goto = t->v6 ? e6->ipv6.flags & IP6T_F_GOTO : e4->ip.flags & IPT_F_GOTO;
	h.fragments = !t->v6 && e4->ip.flags & IPT_F_FRAG;
	return h;
}

static enum fw_meets meets(bool yes, bool inverted)
{
	return yes != inverted ? FW_MEETS_YES : FW_MEETS_NO;
}

/* `have` NULL = it is open. */
static enum fw_meets meets_bytes(const void *have, const void *want, const void *mask, size_t n,
				 bool inverted)
{
	const uint8_t *a = have, *b = want, *m = mask;
	bool same = true;

	if (!have && !is_zero(mask, n))
		return FW_MEETS_MAYBE;
	for (size_t i = 0; have && i < n; i++)
		same &= ((a[i] ^ b[i]) & m[i]) == 0;
	return meets(same, inverted);
}

static enum fw_meets meets_ip(const struct fw_packet *p, const struct ip *ip, const void *want,
			      const void *mask, bool inverted)
{
	size_t n;

	return meets_bytes(ip_is_set(ip) ? ip_bytes(ip, &n) : NULL, want, mask, p->v6 ? 16 : 4,
			   inverted);
}

static enum fw_meets meets_link(const char *link, const char *want, const uint8_t *mask,
				bool inverted)
{
	char whole[IFNAMSIZ] = "";

	text_copy(whole, sizeof(whole), link);
	return meets_bytes(whole, want, mask, IFNAMSIZ, inverted);
}

static void meet_entry(const struct head *h, const struct fw_packet *p, struct fw_act *act)
{
	const enum fw_meets parts[] = {
		meets_ip(p, &p->saddr, h->src, h->src_mask, h->inverted & IPT_INV_SRCIP),
		meets_ip(p, &p->daddr, h->dst, h->dst_mask, h->inverted & IPT_INV_DSTIP),
		meets_link(p->iif, h->iif, h->iif_mask, h->inverted & IPT_INV_VIA_IN),
		meets_link(p->oif, h->oif, h->oif_mask, h->inverted & IPT_INV_VIA_OUT),
		meets(!h->protocol || h->protocol == p->protocol, h->inverted & IPT_INV_PROTO),
		meets(!h->fragments, h->fragments && h->inverted & IPT_INV_FRAG),
	};

	for (size_t i = 0; i < ARRAY_SIZE(parts); i++)
		fw_act_condition(act, parts[i], "");
	for (size_t at = h->size_bytes; at < h->target && act->meets != FW_MEETS_NO;) {
		const struct xt_entry_match *m = (const void *)(h->at + at);
		const struct nl_bytes info = {m->data, m->u.match_size - sizeof(*m)};

		nft_packet_xt_match(p, m->u.user.name, m->u.user.revision, info, act);
		at += m->u.match_size;
	}
}

/* A jump leads to the entry behind that with the chain's name. */
static size_t name_bytes(const struct legacy_table *t)
{
	return head_at(t, 0).size_bytes + XT_ALIGN(sizeof(struct xt_error_target));
}

static const char *name_at(const struct legacy_table *t, size_t at)
{
	const struct head h = head_at(t, at);

	return chain_name(h.at, h.target, h.next);
}

static void run_target(const struct legacy_table *t, size_t at, struct fw_packet *p,
		       struct fw_act *act)
{
	const struct head h = head_at(t, at);
	const struct xt_standard_target *standard = (const void *)(h.at + h.target);
	const struct xt_entry_target *target = &standard->target;
	const int verdict = target->u.user.name[0] ? 0 : standard->verdict;
	const char *chain;

	if (target->u.user.name[0]) {
		nft_packet_xt_target(
			p, target->u.user.name, target->u.user.revision,
			(struct nl_bytes){target->data, target->u.target_size - sizeof(*target)},
			act);
	} else if (verdict == -NF_DROP - 1) {
		act->effect = FW_EFFECT_DROP;
	} else if (verdict == -NF_ACCEPT - 1) {
		act->effect = FW_EFFECT_ACCEPT;
	} else if (verdict == XT_RETURN) {
		act->effect = FW_EFFECT_RETURN;
	} else if (verdict < 0) {
		fw_act_hand_over(act, "QUEUE");
	} else if ((size_t)verdict != at + h.next) { /* else it has no target */
		chain = (size_t)verdict < name_bytes(t)
				? NULL
				: name_at(t, (size_t)verdict - name_bytes(t));
		act->effect = h.is_goto ? FW_EFFECT_GOTO : FW_EFFECT_JUMP;
		text_copy(act->chain, sizeof(act->chain), chain ? chain : "");
	}
}

static size_t offset_of(const struct legacy_table *t, const struct fw_fate_rule *rule)
{
	return (size_t)((const uint8_t *)rule->bytes - t->entries);
}

void legacy_run(const struct legacy_table *t, const struct fw_fate_rule *rule, struct fw_packet *p,
		struct fw_act *ret)
{
	const struct head h = head_at(t, offset_of(t, rule));

	*ret = (struct fw_act){.meets = FW_MEETS_YES};
	meet_entry(&h, p, ret);
	if (ret->meets != FW_MEETS_NO)
		run_target(t, offset_of(t, rule), p, ret);
}

uint64_t legacy_packets(const struct legacy_table *t, const struct fw_fate_rule *rule)
{
	return head_at(t, offset_of(t, rule)).n_packets;
}

/* The offset of its first rule; that of the end, if there is no such chain. */
static size_t find_chain(const struct legacy_table *t, const char *chain)
{
	size_t at = 0;

	for (bool found = false; at < t->size_bytes && !found; at += head_at(t, at).next)
		found = name_at(t, at) && strcmp(name_at(t, at), chain) == 0;
	return at;
}

const struct fw_fate_rule *legacy_rules(const struct legacy_table *t, const char *chain,
					struct arena *a)
{
	const struct fw_fate_rule *first = NULL, **end = &first;
	size_t at = SIZE_MAX, policy = SIZE_MAX;

	for (size_t i = 0; i < LEGACY_HOOKS; i++) {
		if (t->hooks & 1U << i && strcmp(chain, legacy_hooks[i]) == 0) {
			at = t->bases[i].first;
			policy = t->bases[i].policy;
		}
	}
	if (at == SIZE_MAX)
		at = find_chain(t, chain);
	/* The last entry of a chain is its policy, or a RETURN that nobody wrote. */
	for (uint64_t n = 1; at < t->size_bytes && at != policy; n++) {
		const size_t size = head_at(t, at).next;
		struct fw_fate_rule *rule;

		if (at + size >= t->size_bytes || name_at(t, at + size))
			break;
		rule = arena_new(a, struct fw_fate_rule);
		*rule = (struct fw_fate_rule){NULL, chain, n, t->entries + at, size};
		*end = rule;
		end = &rule->next;
		at += size;
	}
	return first;
}

const char *legacy_owner(const struct legacy_table *t)
{
	if (find_chain(t, t->v6 ? "ufw6-before-input" : "ufw-before-input") < t->size_bytes)
		return "UFW";
	return find_chain(t, "INPUT_direct") < t->size_bytes ? "firewalld" : "iptables-legacy";
}

bool legacy_policy(const struct legacy_table *t, unsigned hook, bool *ret_drops,
		   uint64_t *ret_n_packets)
{
	struct fw_act act = {0};

	if (!(t->hooks & 1U << hook))
		return false;
	run_target(t, t->bases[hook].policy, &(struct fw_packet){0}, &act);
	*ret_drops = act.effect == FW_EFFECT_DROP;
	*ret_n_packets = head_at(t, t->bases[hook].policy).n_packets;
	return true;
}

/* ---- rules that exempt pods from masquerading ---- */

static struct fw_rule read_conditions(const struct head *h, size_t n)
{
	struct fw_rule rule = {.saddr_not = h->inverted & IPT_INV_SRCIP,
			       .daddr_not = h->inverted & IPT_INV_DSTIP};

	(void)to_cidr(h->src, h->src_mask, n, &rule.saddr);
	(void)to_cidr(h->dst, h->dst_mask, n, &rule.daddr);
	if (!(h->inverted & IPT_INV_VIA_OUT))
		text_add(&TEXT(rule.oif), "%.*s", IFNAMSIZ, h->oif);
	for (size_t at = h->size_bytes; at < h->target;) {
		const struct xt_entry_match *m = (const void *)(h->at + at);

		if (strcmp(m->u.user.name, "comment") == 0)
			text_add(&TEXT(rule.comment), "%.*s", FW_COMMENT_SIZE,
				 (const char *)m->data);
		at += m->u.match_size;
	}
	return rule;
}

static void exempt_rule(const struct legacy_table *t, size_t at, struct fw_exempt *w)
{
	const struct head h = head_at(t, at);
	const struct fw_rule rule = read_conditions(&h, t->v6 ? 16 : 4);
	struct fw_act act = {0};
	struct fw_step step;

	run_target(t, at, &(struct fw_packet){0}, &act);
	step = (struct fw_step){.effect = act.effect};
	memcpy(step.chain, act.chain, sizeof(step.chain));
	fw_exempt_rule(w, &rule, &step);
}

void legacy_exemptions(const char *proc, const struct cidr *pods, struct fw_exemptions *found)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct legacy_table t = {0};
	struct fw_exempt w;

	if (!cidr_is_set(pods) || legacy_read(proc, !ip_is_v4(&pods->ip), "nat", &a, &t) < 0 ||
	    !t.entries)
		return;
	fw_exempt_begin(&w, pods, true, found);
	for (const char *chain; (chain = fw_exempt_next(&w));) {
		for (const struct fw_fate_rule *r = legacy_rules(&t, chain, &a); r; r = r->next)
			exempt_rule(&t, offset_of(&t, r), &w);
	}
}
