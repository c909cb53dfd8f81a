/* SPDX-License-Identifier: Apache-2.0 */
#include "os/nft/fw_eval.h"

#include <errno.h>
#include <linux/netfilter.h>
#include <linux/netlink.h>
#include <net/if.h>
#include <string.h>
#include <sys/ioctl.h>

#include "os/kernel/culprit.h"
#include "os/kernel/legacy.h"
#include "os/nft/list.h"
#include "wire/nft/packet.h"
#include "wire/nft/rule.h"
#include "wire/nl/between.h"
#include "wire/nl/ipset.h"

/* syscalls: ioctl */

#define LIMIT_FW_EVAL_CHAINS 4096 /* the most chains that are read from one table */

/* Hook numbers for ingress and egress. With these values, all hooks sort in the order of a packet's
 * path. */
#define HOOK_INGRESS (-1)
#define HOOK_EGRESS  NF_INET_NUMHOOKS

struct chain {
	struct chain *next;
	const char *name;
	const struct fw_verdict_rule *first;
	bool unreadable;
};

/* Caches whether any element of a set has a limit expression. */
struct searched_set {
	struct searched_set *next;
	const char *name;
	bool has_limits;
};

/* Remembers for one ipset whether its first dimension is an IP address. */
struct fw_eval_ipset {
	struct fw_eval_ipset *next;
	uint16_t index;
	bool has_addresses;
};

struct fw_eval_table {
	struct fw_eval_table *next;
	struct fw_eval *fw_eval;
	enum fw_family family;
	const char *name, *owner; /* `owner` is NULL for plain iptables or nftables */
	bool dormant;
	const struct legacy_table *legacy; /* NULL = an nf_tables table */
	struct chain *chains;		   /* the chains read so far, the newest first */
	size_t n_chains;
	const struct fw_verdict_rule **end; /* where to append the next rule that is read */
	uint32_t n_read;
	struct searched_set *sets;
};

struct fw_eval_base {
	struct fw_eval_base *next;
	struct fw_eval_table *table;
	const char *name;
	int hook;
	int32_t priority;
	bool nat, policy_drop;
	uint64_t n_packets;
	struct nl_bytes links;
};

static struct nl_bytes keep(struct fw_eval *f, struct nl_bytes bytes)
{
	uint8_t *copy = arena_array(f->arena, uint8_t, bytes.n + 1);

	if (bytes.n)
		memcpy(copy, bytes.p, bytes.n);
	return (struct nl_bytes){copy, bytes.n};
}

/* ---- ipsets ---- */

static int on_ipset(void *header, const struct nl_msg *m)
{
	return ipset_decode(m, header) ? 0 : -EBADMSG;
}

/* Returns the header of the ipset with this index. Its type is "" if it cannot be read. */
static struct ipset_header read_ipset(struct nlsock *sock, uint16_t index)
{
	struct nl_buf by_index = NL_REQUEST, by_name = NL_REQUEST;
	struct ipset_header header = {0};
	struct nl_ack ack;

	ipset_get_name(&by_index, nlsock_seq(sock), index);
	if (nlsock_request(sock, &by_index, on_ipset, &header, &ack) < 0)
		return header;
	ipset_get_type(&by_name, nlsock_seq(sock), header.name);
	nlsock_request(sock, &by_name, on_ipset, &header, &ack);
	return header;
}

/* Returns whether an ipset's elements begin with an IP address. Each set is read once. Its
 * dimensions cannot change while a rule uses it, not even by `ipset swap`. */
static bool is_address_ipset(void *arg, uint16_t index)
{
	struct fw_eval *f = ((struct fw_eval_table *)arg)->fw_eval;
	struct ipset_header header;
	struct fw_eval_ipset *set;

	for (set = f->ipsets; set; set = set->next) {
		if (set->index == index)
			return set->has_addresses;
	}
	header = read_ipset(f->sock, index);
	set = arena_new(f->arena, struct fw_eval_ipset);
	*set = (struct fw_eval_ipset){f->ipsets, index, ipset_begins_with_address(&header)};
	f->ipsets = set;
	return set->has_addresses;
}

/* ---- tables and base chains ---- */

static struct fw_eval_table *add_table(struct fw_eval *f, enum fw_family family, const char *name)
{
	struct fw_eval_table *t = arena_new(f->arena, struct fw_eval_table);

	*t = (struct fw_eval_table){f->tables, f, family, arena_strdup(f->arena, name)};
	return f->tables = t;
}

static void add_base(struct fw_eval *f, struct fw_eval_base base)
{
	struct fw_eval_base **at = &f->bases;

	while (*at && ((*at)->hook < base.hook ||
		       ((*at)->hook == base.hook && (*at)->priority <= base.priority)))
		at = &(*at)->next;
	base.next = *at;
	*at = arena_new(f->arena, struct fw_eval_base);
	**at = base;
}

static int on_table(void *arg, const struct nl_msg *m)
{
	struct fw_eval *f = arg;
	const struct nft_msg_table *table = &f->last.table;
	struct fw_eval_table *t;
	struct culprit owner;
	char name[sizeof(table->name)];

	if (f->on_arp_table && between_decode_arp_table(m, name, sizeof(name)))
		f->on_arp_table(f->arg, name);
	if (!nft_msg_decode_any(m, &f->last))
		return -EBADMSG;
	if (f->last.type != NFT_IS_TABLE)
		return 0;
	if (f->on_table)
		f->on_table(f->arg, table);
	t = add_table(f, table->family, table->name);
	t->dormant = table->dormant;
	if (strcmp(t->name, "firewalld") == 0) {
		t->owner = t->name;
	} else if (table->owned) {
		culprit_lookup(table->owner_port, NULL, &owner);
		t->owner = owner.comm[0] ? arena_strdup(f->arena, owner.comm) : "another-process";
	}
	return 0;
}

static bool is_ours(const struct fw_eval_table *t)
{
	return text_begins(t->name, "loden");
}

static int hook_of(const struct nft_msg_chain *c)
{
	if (c->family == FW_NETDEV)
		return c->hook_number == NF_NETDEV_INGRESS ? HOOK_INGRESS : HOOK_EGRESS;
	return c->hook_number < NF_INET_NUMHOOKS ? (int)c->hook_number : HOOK_INGRESS;
}

static int on_chain(void *arg, const struct nl_msg *m)
{
	struct fw_eval *f = arg;
	const struct nft_msg_chain *c = &f->last.chain;
	struct fw_eval_table *t = f->tables;

	if (!nft_msg_decode_any(m, &f->last))
		return -EBADMSG;
	if (f->last.type != NFT_IS_CHAIN)
		return 0;
	if (f->on_chain)
		f->on_chain(f->arg, c);
	while (t && (t->family != c->family || strcmp(t->name, c->table) != 0))
		t = t->next;
	if (!t || t->dormant)
		return 0;
	if (strcmp(t->name, "filter") == 0 &&
	    (text_begins(c->name, "ufw-") || text_begins(c->name, "ufw6-")))
		t->owner = "UFW";
	if (c->base)
		add_base(f, (struct fw_eval_base){
				    .next = NULL,
				    .table = t,
				    .name = arena_strdup(f->arena, c->name),
				    .hook = hook_of(c),
				    .priority = c->priority,
				    .nat = c->nat,
				    .policy_drop = c->policy_drop,
				    .n_packets = c->n_packets,
				    .links = keep(f, c->links),
			    });
	return 0;
}

static int list(struct fw_eval *f, bool (*get)(struct nl_buf *b, uint32_t seq), nlsock_msg_fn *fn,
		struct err *err)
{
	struct nl_buf b = NL_REQUEST;

	get(&b, nlsock_seq(f->sock));
	return nlsock_dump(f->sock, &b, fn, f, err);
}

int fw_eval_list(struct fw_eval *f, struct err *err)
{
	int r = NLSOCK_INTERRUPTED;

	for (int tries = 0; r == NLSOCK_INTERRUPTED && tries < LIMIT_DUMP_TRIES; tries++) {
		f->tables = NULL;
		f->bases = NULL;
		if (f->on_chain)
			f->on_chain(f->arg, NULL);
		r = list(f, nft_msg_get_tables, on_table, err);
		if (r == 0)
			r = list(f, nft_msg_get_chains, on_chain, err);
	}
	if (r == NLSOCK_INTERRUPTED)
		return err_set(err, -EAGAIN,
			       "nf_tables: the rules change faster than they can be read");
	if (r == -EPERM)
		return err_set(err, r, "nf_tables: not permitted (CAP_NET_ADMIN is missing)");
	/* Ignores EINVAL and EOPNOTSUPP, which mean that the kernel has nfnetlink, but no
	 * nf_tables. */
	return r == 0 || r == -EINVAL || r == -EOPNOTSUPP ? 0 : err_wrap(err, r, "nf_tables");
}

static void add_legacy(struct fw_eval *f, struct legacy_table *legacy, const char *name,
		       int32_t priority)
{
	struct fw_eval_table *t = add_table(f, legacy->v6 ? FW_IP6 : FW_IP, name);
	const char *chain;

	for (size_t at = 0; f->on_legacy_chain && (chain = legacy_next_chain(legacy, &at));)
		f->on_legacy_chain(f->arg, legacy->v6, name, chain);
	legacy->sets = (struct nft_packet_sets){.arg = t, .is_address_ipset = is_address_ipset};
	t->legacy = legacy;
	t->owner = legacy_owner(legacy);
	for (int hook = 0; hook < NF_INET_NUMHOOKS; hook++) {
		struct fw_eval_base base = {
			.next = NULL,
			.table = t,
			.name = legacy_hooks[hook],
			.hook = hook,
			.priority = priority,
			.nat = strcmp(name, "nat") == 0,
		};

		if (legacy_policy(legacy, (unsigned)hook, &base.policy_drop, &base.n_packets))
			add_base(f, base);
	}
}

int fw_eval_list_legacy(struct fw_eval *f, struct err *err)
{
	static const struct {
		const char *name;
		int32_t priority; /* the table's hook priority, from linux/netfilter_ipv4.h */
	} tables[] = {
		{"raw", -300}, {"mangle", -150}, {"nat", -100}, {"filter", 0}, {"security", 50}};

	for (size_t i = 0; i < IPV__COUNT * ARRAY_SIZE(tables); i++) {
		const char *name = tables[i / IPV__COUNT].name;
		struct legacy_table *legacy = arena_new(f->arena, struct legacy_table);
		const int r =
			f->without_nat && strcmp(name, "nat") == 0
				? 0
				: legacy_read("/proc", i % IPV__COUNT, name, f->arena, legacy);

		if (r < 0)
			return err_set(err, r, "iptables-legacy, table %s: %s", name, strerror(-r));
		if (r > 0)
			add_legacy(f, legacy, name, tables[i / IPV__COUNT].priority);
	}
	return 0;
}

int fw_eval_open(struct fw_eval *f, uint8_t *rx, struct err *err)
{
	int r = nlsock_open(f->sock, NETLINK_NETFILTER, rx, err);

	if (r == 0)
		r = fw_eval_list(f, err);
	return r == 0 ? fw_eval_list_legacy(f, err) : r;
}

/* ---- rules ---- */

static void on_rule(void *arg, const struct nft_msg_rule *msg)
{
	struct fw_eval_table *t = arg;
	struct fw_verdict_rule *rule = arena_new(t->fw_eval->arena, struct fw_verdict_rule);

	*rule = (struct fw_verdict_rule){
		.next = NULL,
		.chain = t->chains->name,
		.handle = msg->handle,
		.bytes = keep(t->fw_eval, msg->expressions).p,
		.n = msg->expressions.n,
	};
	rule->line = ++t->n_read;
	if (!rule->chain[0])
		rule->chain = arena_strdup(t->fw_eval->arena, msg->chain);
	*t->end = rule;
	t->end = &rule->next;
}

static int read_rules(struct fw_eval_table *t, struct chain *c)
{
	struct nlsock *sock = t->fw_eval->sock;
	int r = NLSOCK_INTERRUPTED;

	for (int tries = 0; r == NLSOCK_INTERRUPTED && tries < LIMIT_DUMP_TRIES; tries++) {
		c->first = NULL;
		t->end = &c->first;
		t->n_read = 0;
		r = list_each_rule(sock,
				   (struct list_chain){
					   .family = t->family,
					   .table = t->name,
					   .chain = c->name[0] ? c->name : NULL,
					   .fn = on_rule,
					   .arg = t,
				   },
				   NULL);
	}
	return r;
}

static bool find_chain(void *arg, const char *name, const struct fw_verdict_rule **ret)
{
	struct fw_eval_table *t = arg;
	struct arena *a = t->fw_eval->arena;
	struct chain *c = t->chains;

	while (c && strcmp(c->name, name) != 0)
		c = c->next;
	if (!c && t->n_chains++ >= LIMIT_FW_EVAL_CHAINS)
		return false;
	if (!c) {
		c = arena_new(a, struct chain);
		*c = (struct chain){t->chains, arena_strdup(a, name)};
		t->chains = c;
		if (t->legacy)
			c->first = legacy_rules(t->legacy, c->name, a);
		else
			c->unreadable = read_rules(t, c) != 0;
	}
	*ret = c->first;
	return !c->unreadable;
}

static int on_element(void *arg, const struct nl_msg *m)
{
	struct fw_eval *f = arg;

	if (!nft_msg_decode_any(m, &f->last))
		return -EBADMSG;
	f->last.elements.list = keep(f, f->last.elements.list);
	return 0;
}

static int get_element(struct fw_eval_table *t, const char *set, struct nl_bytes key)
{
	struct nl_buf b = NL_REQUEST;
	struct nl_ack ack;

	nft_msg_get_element(&b, nlsock_seq(t->fw_eval->sock), t->family, t->name, set, key);
	return nlsock_request(t->fw_eval->sock, &b, on_element, t->fw_eval, &ack);
}

static enum fw_meets look_up(void *arg, const char *set, struct nl_bytes key, struct nl_bytes *ret)
{
	struct fw_eval_table *t = arg;
	const int r = get_element(t, set, key);

	if (r < 0 && r != -ENOENT)
		return FW_MEETS_UNREAD;
	/* If the key is missing, tries the set's catch-all element. Linux before 5.13 has no such
	 * elements, and refuses the request. */
	if (r < 0 && get_element(t, set, (struct nl_bytes){0}) < 0)
		return FW_MEETS_NO;
	*ret = nft_msg_first_data(&t->fw_eval->last.elements);
	return FW_MEETS_YES;
}

static int on_elements(void *arg, const struct nl_msg *m)
{
	struct searched_set *set = arg;
	struct nft_msg msg;

	if (nft_msg_decode_any(m, &msg) && msg.type == NFT_IS_ELEMENTS)
		set->has_limits |= nft_msg_has_limits(&msg.elements);
	return 0;
}

/* Returns whether a set has elements with limits. Each set is read once, and an unreadable set is
 * assumed to have limits. */
static bool has_limits(void *arg, const char *name)
{
	struct fw_eval_table *t = arg;
	struct fw_eval *f = t->fw_eval;
	struct nl_buf b = NL_REQUEST;
	struct searched_set *set;

	for (set = t->sets; set; set = set->next) {
		if (strcmp(set->name, name) == 0)
			return set->has_limits;
	}
	set = arena_new(f->arena, struct searched_set);
	*set = (struct searched_set){t->sets, arena_strdup(f->arena, name)};
	t->sets = set;
	nft_msg_get_elements(&b, nlsock_seq(f->sock), t->family, t->name, name);
	if (nlsock_dump(f->sock, &b, on_elements, set, NULL) < 0)
		set->has_limits = true;
	return set->has_limits;
}

static void run(void *arg, const struct fw_verdict_rule *rule, struct fw_packet *p,
		struct fw_act *ret)
{
	struct fw_eval_table *t = arg;

	if (t->legacy)
		legacy_run(t->legacy, rule, p, ret);
	else
		nft_packet_run((struct nl_bytes){rule->bytes, rule->n}, p,
			       (struct nft_packet_sets){look_up, t, has_limits, is_address_ipset},
			       ret);
	/* Treats a rule that cannot be evaluated as not matching, if skips_unread is set. Jumps to
	 * the chains of macspoofchk never match either, because these chains drop only packets with
	 * a forged source. */
	if ((t->fw_eval->skips_unread && ret->meets == FW_MEETS_UNREAD) ||
	    text_begins(ret->chain, "cni-br-iface-"))
		ret->meets = FW_MEETS_NO;
}

/* ---- packets ---- */

static bool diverts(const struct fw_eval_base *b, const struct fw_packet *p)
{
	return b->nat && p->nat && (b->hook == NF_INET_PRE_ROUTING || b->hook == NF_INET_LOCAL_OUT);
}

static bool sees(const struct fw_eval_base *b, const struct fw_packet *p)
{
	if (b->table->family == (p->v6 ? FW_IP : FW_IP6) || (b->nat && p->later))
		return false;
	/* Skips iptables' table nat, which cannot drop packets, unless the caller asks about DNAT.
	 * iptables is recognized by its upper-case chain names. */
	if (b->nat && strcmp(b->table->name, "nat") == 0 && b->name[0] < 'a' && !diverts(b, p))
		return false;
	if (b->table->family == FW_BRIDGE) /* bridge hooks have the same numbers as IP hooks */
		return b->hook == NF_INET_FORWARD
			       ? p->in_port[0] && p->out_port[0] && strcmp(p->iif, p->oif) == 0
			       : (b->hook < NF_INET_FORWARD ? p->in_port : p->out_port)[0];
	switch (b->hook) {
	case HOOK_INGRESS:
		return nft_msg_has_link(b->links, p->iif);
	case NF_INET_PRE_ROUTING:
		return p->hook != FW_HOOK_OUTPUT;
	case NF_INET_LOCAL_IN:
		return p->hook == FW_HOOK_INPUT;
	case NF_INET_FORWARD:
		return p->hook == FW_HOOK_FORWARD;
	case NF_INET_LOCAL_OUT:
		return p->hook == FW_HOOK_OUTPUT;
	case NF_INET_POST_ROUTING:
		return p->hook != FW_HOOK_INPUT;
	default:
		return nft_msg_has_link(b->links, p->oif);
	}
}

/* Returns the interface's index, and stores its ARPHRD type. Returns 0 if the interface does not
 * exist. */
static uint32_t find_link(const struct fw_eval *f, const char *name, uint16_t *ret_type)
{
	struct ifreq link = {0};

	text_copy(link.ifr_name, sizeof(link.ifr_name), name);
	*ret_type = name[0] && ioctl(f->sock->fd, SIOCGIFHWADDR, &link) == 0
			    ? link.ifr_hwaddr.sa_family
			    : 0;
	return *ret_type ? if_nametoindex(name) : 0;
}

#define PRIORITY_CONNTRACK (-200) /* netfilter's hook priorities (linux/netfilter_ipv4.h) */
#define PRIORITY_DNAT	   (-100)

static bool is_before_conntrack(const struct fw_eval_base *b)
{
	const bool has_conntrack = b->hook == NF_INET_PRE_ROUTING || b->hook == NF_INET_LOCAL_OUT;

	return b->table->family != FW_BRIDGE && has_conntrack && b->priority < PRIORITY_CONNTRACK;
}

/* Returns the packet as it appears at this chain's hook. */
static struct fw_packet at_chain(const struct fw_eval_base *b, const struct fw_packet *packet)
{
	struct fw_packet p = *packet;

	if (b->table->family == FW_BRIDGE) {
		text_copy(p.iif, sizeof(p.iif), b->hook <= NF_INET_FORWARD ? p.in_port : "");
		text_copy(p.oif, sizeof(p.oif), b->hook >= NF_INET_FORWARD ? p.out_port : "");
	}
	if (b->hook <= NF_INET_PRE_ROUTING) /* before routing, the outgoing interface is unknown */
		p.oif[0] = '\0';
	p.before_conntrack = is_before_conntrack(b);
	p.iif_index = find_link(b->table->fw_eval, p.iif, &p.iif_type);
	p.oif_index = find_link(b->table->fw_eval, p.oif, &p.oif_type);
	return p;
}

static struct fw_verdict follow(const struct fw_eval_base *b, struct fw_packet *packet)
{
	struct fw_packet p = at_chain(b, packet);
	const struct fw_verdict verdict = fw_verdict(
		&(struct fw_ruleset){find_chain, run, b->table}, b->name, b->policy_drop, &p);

	memcpy(packet->notes, p.notes, sizeof(p.notes));
	return verdict;
}

static void describe(const struct fw_eval_base *b, struct fw_eval_answer *a)
{
	static const char *const hooks[] = {"ingress", "prerouting",  "input", "forward",
					    "output",  "postrouting", "egress"};
	const struct fw_eval_table *t = b->table;
	const struct fw_verdict_rule *rule = a->verdict.rule;
	const enum fw_family family = t->family == FW_NETDEV ? FW_INET : t->family;
	struct fw_step step = {0};

	a->legacy = t->legacy;
	a->before_conntrack = is_before_conntrack(b) || b->hook == HOOK_INGRESS;
	a->before_dnat = b->hook == HOOK_INGRESS ||
			 (b->hook == NF_INET_PRE_ROUTING && b->priority < PRIORITY_DNAT);
	a->family =
		t->legacy ? (family == FW_IP6 ? "legacy6" : "legacy") : fw_family_names[t->family];
	a->hook = hooks[b->hook - HOOK_INGRESS];
	a->owner = t->owner ? t->owner : "nftables";
	if (!t->owner && family != FW_INET && strcasecmp(b->name, a->hook) == 0 &&
	    b->name[0] < 'a' &&
	    text_has_line("filter\nmangle\nraw\nsecurity", t->name, strlen(t->name)))
		a->owner = "iptables";
	a->by_line = a->legacy || !strcmp(a->owner, "iptables") || !strcmp(a->owner, "UFW");
	if (rule && !t->legacy)
		nft_rule_get(family, (struct nl_bytes){rule->bytes, rule->n}, (struct nl_bytes){0},
			     &a->rule, &step);
	else
		a->rule.n_packets = rule ? legacy_packets(t->legacy, rule) : b->n_packets;
	a->rule.opaque = !step.exact || step.effect != FW_EFFECT_DROP;
	a->rule.verdict = FW_EFFECT_DROP;
	a->port = step.port;
}

void fw_eval_follow(struct fw_eval *f, const struct fw_packet *packet, fw_eval_fn *fn, void *arg)
{
	struct fw_packet p = *packet;

	for (const struct fw_eval_base *b = f->bases; b; b = b->next) {
		struct fw_eval_answer a = {
			.table = b->table->name, .chain = b->name, .diverts = diverts(b, &p)};

		if (sees(b, &p))
			a.verdict = follow(b, &p);
		if (a.verdict.result == FW_PASSES)
			continue;
		describe(b, &a);
		fn(arg, &a);
	}
}

enum fw_result fw_eval_result(struct fw_eval *f, const struct fw_packet *packet)
{
	struct fw_packet p = *packet;
	enum fw_result worst = FW_PASSES;

	for (const struct fw_eval_base *b = f->bases; b; b = b->next) {
		if (sees(b, &p) && (!p.nat || diverts(b, &p))) {
			const enum fw_result result = follow(b, &p).result;

			worst = MAX(worst, result);
		}
	}
	return worst;
}

int fw_eval_find_watcher(struct fw_eval *f, const struct fw_packet *packet,
			 struct fw_eval_answer *ret)
{
	for (const struct fw_eval_base *b = f->bases; b; b = b->next) {
		const bool of_links = b->table->family == FW_BRIDGE || b->hook == HOOK_INGRESS ||
				      b->hook == HOOK_EGRESS;
		struct fw_eval_answer a = {.table = b->table->name, .chain = b->name};
		struct fw_packet p;

		if (b->nat || is_ours(b->table) || !sees(b, packet) ||
		    (packet->in_port[0] && !of_links))
			continue;
		p = at_chain(b, packet);
		/* Marks an address as unknown at the hooks where NAT may change it: the destination
		 * may be a Service, and the source may be masqueraded. */
		if (p.hook == FW_HOOK_FORWARD && b->hook <= NF_INET_PRE_ROUTING)
			p.daddr = (struct ip){{0}};
		else if (p.hook == FW_HOOK_FORWARD && b->hook >= NF_INET_POST_ROUTING)
			p.saddr = (struct ip){{0}};
		a.verdict = fw_verdict_watcher(&(struct fw_ruleset){find_chain, run, b->table},
					       b->name, &p);
		if (a.verdict.result == FW_PASSES)
			continue;
		describe(b, &a);
		*ret = a;
		return a.verdict.result == FW_DROPS ? 1 : -EAGAIN;
	}
	return 0;
}

struct fw_verdict fw_eval_chain_drops(struct nlsock *sock, const char *table, const char *chain,
				      const struct fw_chain *c, const struct fw_packet *packet)
{
	_cleanup_(arena_fini) struct arena arena;
	struct fw_eval f = {sock, &arena, .skips_unread = true};
	struct fw_eval_table t = {NULL, &f, c->family, table};
	const struct fw_eval_base b = {
		.next = NULL,
		.table = &t,
		.name = chain,
		.hook = packet->hook == FW_HOOK_INPUT ? NF_INET_LOCAL_IN : NF_INET_FORWARD,
		.policy_drop = c->policy_drop,
	};
	struct fw_packet p = *packet;
	struct fw_verdict verdict = {FW_PASSES};

	arena_init(&arena, 0);
	if (sees(&b, &p))
		verdict = follow(&b, &p);
	if (verdict.result == FW_NOT_KNOWN && !c->policy_drop)
		verdict.result = FW_PASSES;
	verdict.rule = NULL; /* the rules are in the arena, which is freed on return */
	verdict.n_all = 0;
	return verdict;
}
