/* SPDX-License-Identifier: Apache-2.0 */
/* Turns on nftrace for the packets of a path, and reads the trace messages of nf_tables. */
/* This include must come before the kernel's headers. Those headers then skip the types that libc
 * has already defined. */
#include <netinet/in.h>

#include <errno.h>
#include <inttypes.h>
#include <linux/netfilter.h>
#include <linux/netfilter/ipset/ip_set.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <string.h>
#include <time.h>

#include "diag/os/why/impl.h"
#include "os/file.h"
#include "wire/nft/rule.h"
#include "wire/nl/link.h"

#define LIMIT_NFTRACE_LINKS 32 /* the most interfaces on which netdev chains are traced */

/* The receive buffer for trace messages. Packets that have waited for ARP all arrive at once, and
 * each packet causes about 50 messages of 8 kB. */
#define TRACE_ROOM_BYTES (32 << 20)

/* ---- marking ---- */

static int put_table(struct watch_place *p, struct trace_table *t)
{
	static uint8_t bytes[TRACE_TABLE_BYTES];
	struct nl_buf b = NL_BUF(bytes);
	struct nl_ack ack;

	if (!trace_put_table(&b, nlsock_seq(&p->nft), t))
		return -ENOBUFS;
	return nlsock_transact(&p->nft, &b, &ack, NULL);
}

struct others {
	bool has[FW__COUNT];
	const char *links[LIMIT_NFTRACE_LINKS];
	size_t n_links;
	struct nl_list chains;
};

static int on_table(void *arg, const struct nl_msg *m)
{
	struct others *o = arg;
	struct nft_msg msg;

	if (nft_msg_decode_any(m, &msg) && msg.type == NFT_IS_TABLE)
		o->has[msg.table.family] = true;
	return 0;
}

static int on_link(void *arg, const struct nl_msg *m)
{
	struct others *o = arg;
	struct nft_msg msg;
	struct nl_link l;

	for (size_t i = 0; i < o->chains.n && o->n_links < LIMIT_NFTRACE_LINKS; i++) {
		if (nl_link_decode(m, &l) == 0 && nft_msg_decode_any(&o->chains.v[i], &msg) &&
		    msg.type == NFT_IS_CHAIN && nft_msg_has_link(msg.chain.links, l.name)) {
			o->links[o->n_links++] = arena_strdup(o->chains.a, l.name);
			break;
		}
	}
	return 0;
}

/* Turns on tracing in the bridge and netdev families, if these have tables. Bridge and netdev
 * chains see a packet before the IP chains do. */
static void mark_earlier(struct watch_place *p, struct trace_table *t)
{
	struct others o = {.chains = {&p->watch->arena}};
	struct nl_buf b = NL_REQUEST;

	nft_msg_get_tables(&b, nlsock_seq(&p->nft));
	nlsock_dump(&p->nft, &b, on_table, &o, NULL);
	t->table.family = FW_BRIDGE;
	if (o.has[FW_BRIDGE])
		p->marked = put_table(p, t);
	if (!o.has[FW_NETDEV])
		return;
	b.len = 0;
	trace_get_link_chains(&b, nlsock_seq(&p->nft));
	nlsock_list(&p->nft, &b, &o.chains, NULL);
	b.len = 0;
	nl_link_dump(&b, nlsock_seq(&p->route));
	nlsock_dump(&p->route, &b, on_link, &o, NULL);
	t->table.family = FW_NETDEV;
	for (size_t i = 0; i < o.n_links && p->marked == 0; i++) {
		t->link = o.links[i];
		p->marked = put_table(p, t);
	}
}

void nftrace_begin(struct watch_place *p)
{
	struct watch *w = p->watch;
	struct packet_sign signs[2 * PACKET_SIGNS_MAX + PACKET_NEIGHBOUR_SIGNS];
	struct trace_table t = {
		.table = {FW_INET},

		.until_s = (uint64_t)time(NULL) + w->ask.ms / 1000 + 2,
		.signs = signs,
		.n_signs = packet_signs(&w->ask.path, !ip_is_v4(&w->ask.path.to), true, signs),
	};

	t.n_signs += packet_neighbour_signs(&w->ask.path, signs + t.n_signs);
	t.n_signs += packet_too_big_signs(&w->ask.path, signs + t.n_signs);
	text_copy(t.table.name, sizeof(t.table.name), w->table);
	p->marked = nlsock_open(&p->nft, NETLINK_NETFILTER, w->rx, NULL);
	if (p->marked == 0 && cleanup_has_queue())
		p->marked = -EBUSY;
	if (p->marked == 0)
		p->marked = nlsock_open(&p->trace, NETLINK_NETFILTER, w->trace_rx, NULL);
	if (p->marked == 0)
		p->marked = nlsock_join(&p->trace, NFNLGRP_NFTRACE, NULL);
	setsockopt(p->trace.fd, SOL_SOCKET, SO_RCVBUFFORCE, &(int){TRACE_ROOM_BYTES}, sizeof(int));
	if (p->marked == 0)
		p->marked = put_table(p, &t);
	if (p->marked == 0)
		mark_earlier(p, &t);
}

/* ---- the trace ---- */

static struct traced *find(struct watch_place *p, uint32_t id)
{
	for (size_t i = 0; i < MIN(p->n_traced, ARRAY_SIZE(p->traced)); i++) {
		if (p->traced[i].id == id)
			return &p->traced[i];
	}
	return NULL;
}

/* Returns the record of the probe packet that a trace message is about, or NULL. For an
 * encapsulated packet, the trace has only the outer headers. Such a packet counts as a probe if
 * Loden's trace rule has matched the packet. */
static struct traced *recognise(struct watch_place *p, const struct trace *t, bool own, int hook)
{
	const struct watch_ask *ask = &p->watch->ask;
	struct traced *known = find(p, t->id);
	struct packet packet;
	struct datagram d;

	if (!t->n_head)
		return known;
	if (neighbour_is_discovery(t->head, t->n_head, &d)) {
		packet = (struct packet){PACKET_NEIGHBOUR, .from = d.from, .to = d.to};
	} else if (!packet_read(&ask->path, t->head, t->n_head, &packet)) {
		if (packet.protocol != ask->path.wrap.protocol ||
		    (!(own && t->handle) && !(known && known->packet.wrapped)))
			return NULL;
		packet.wrapped = true;
		if (own && t->handle)
			packet.kind = (hook < NF_INET_LOCAL_OUT) == ask->receives ? PACKET_REQUEST
										  : PACKET_ANSWER;
		else
			packet.kind = known->packet.kind;
	} else if (!watch_takes(p->watch, &packet)) {
		/* The packet is late or from another run. Label it as a handshake, which the caller
		 * ignores. */
		packet.kind = PACKET_HANDSHAKE;
	}
	if (!known) {
		known = &p->traced[p->n_traced++ % ARRAY_SIZE(p->traced)];
		*known = (struct traced){.id = t->id, .hook = -1};
	}
	known->packet = packet;
	return known;
}

static int hook_of(const struct trace *t)
{
	for (int hook = 0; t->family == FW_INET && hook < TRACE_HOOKS; hook++) {
		if (text_begins(t->chain, trace_hooks[hook]))
			return hook;
	}
	return -1;
}

static struct trace *keep(struct watch_place *p, const struct trace *t)
{
	return memcpy(arena_new(&p->watch->arena, struct trace), t, sizeof(*t));
}

static void count_in_hook(struct watch_place *p, const struct trace *t, const struct packet *packet)
{
	char words[FACT_VALUE_SIZE];
	struct text out = TEXT(words);
	struct tally *tally;

	watch_describe(packet, &out);
	if (t->in)
		text_add(&out, " in %s", FACT_WORD(watch_link(p, t->in)->name));
	if (t->out)
		text_add(&out, " out %s", FACT_WORD(watch_link(p, t->out)->name));
	if (t->mark)
		text_add(&out, " mark %u", t->mark);
	tally = watch_count(p,
			    FACT_NAME("seen/%s/%s/%s%s", watch_is_reply(packet) ? "back" : "there",
				      p->name, packet->wrapped ? "wrapped-" : "", t->chain),
			    words, packet, !packet->wrapped);
	if (tally && !tally->hook && !text_ends(t->chain, "-end"))
		tally->hook = keep(p, t);
}

static void count_rule(struct watch_place *p, const struct trace *t, const struct traced *known)
{
	const struct packet *packet = &known->packet;
	char words[FACT_VALUE_SIZE];
	struct text out = TEXT(words);
	struct tally *tally;

	text_add(&out, "probe %u place %s%s ", packet->probe, p->name,
		 packet->wrapped ? " wrapped" : "");
	if (known->hook >= 0 && t->family < FW_BRIDGE)
		text_add(&out, "hook %s ", trace_hooks[known->hook]);
	watch_describe(packet, &out);
	text_add(&out, " chain %s", FACT_WORD(t->chain));
	if (t->handle)
		text_add(&out, " handle %" PRIu64, t->handle);
	tally = watch_count(p,
			    FACT_NAME("met/%s/%s/%s/%s",
				      packet->kind == PACKET_NEIGHBOUR ? "neighbour"
				      : watch_is_reaction(p, packet)   ? "reaction"
				      : watch_is_reply(packet)	       ? "back"
								       : "there",
				      fw_family_names[t->family], FACT_PART(t->table),
				      FACT_PART(known->base)),
			    words, packet, !packet->wrapped);
	if (!tally || tally->rule)
		return;
	tally->rule = keep(p, t);
	tally->passed = arena_strdup(&p->watch->arena, known->passed);
}

static int on_trace(void *arg, const struct nl_msg *m)
{
	struct watch_place *p = arg;
	struct traced *known;
	struct trace t;
	bool own;

	if (!trace_decode(m, &t))
		return 0;
	own = strcmp(t.table, p->watch->table) == 0;
	known = recognise(p, &t, own, own ? hook_of(&t) : -1);
	if (!known ||
	    (known->packet.kind > PACKET_RESET && known->packet.kind != PACKET_NEIGHBOUR &&
	     !watch_is_reaction(p, &known->packet)))
		return 0;
	if (!known->base[0])
		text_copy(known->base, sizeof(known->base), t.chain);
	if (known->packet.kind == PACKET_NEIGHBOUR) {
		if (t.verdict == TRACE_DROPS)
			count_rule(p, &t, known);
	} else if (watch_is_reaction(p, &known->packet)) {
		if (t.family >= FW_BRIDGE && t.verdict == TRACE_DROPS)
			count_rule(p, &t, known);
	} else if (own && hook_of(&t) >= 0) {
		known->hook = hook_of(&t);
		if (!known->packet.probe && t.verdict == TRACE_ACCEPTS)
			count_in_hook(p, t.n_head ? &t : &known->first, &known->packet);
		else if (t.n_head)
			known->first = t;
	} else if (!own && (t.verdict > TRACE_ACCEPTS || (t.handle && !known->packet.probe))) {
		count_rule(p, &t, known);
	}
	if (t.handle)
		text_copy(known->hit, sizeof(known->hit), t.chain);
	else if (strcmp(known->hit, t.chain) != 0)
		text_copy(known->passed, sizeof(known->passed), t.chain);
	if (t.verdict != TRACE_GOES_ON)
		known->base[0] = known->passed[0] = '\0';
	return 0;
}

void nftrace_read(struct watch_place *p)
{
	if (p->trace.fd >= 0 && nlsock_drain(&p->trace, on_trace, p) < 0)
		p->lost = true;
}

/* ---- rules ---- */

struct rule {
	struct trace_rule said;
	struct fw_rule plain;
	struct fw_step step;
};

static int on_rule(void *arg, const struct nl_msg *m)
{
	struct rule *ret = arg;
	struct nft_msg msg;

	if (!nft_msg_decode_any(m, &msg) || msg.type != NFT_IS_RULE)
		return 0;
	trace_read_rule(&msg.rule, &ret->said);
	nft_rule_get(msg.family == FW_NETDEV ? FW_INET : msg.family, msg.rule.expressions,
		     (struct nl_bytes){0}, &ret->plain, &ret->step);
	return 0;
}

/* Appends the name of the ipset with this index. The name is queried with getsockopt(), as iptables
 * does. */
static void add_ipset(uint16_t index, struct text *words)
{
	_cleanup_(file_close) int fd = socket(AF_INET, SOCK_DGRAM | SOCK_CLOEXEC, 0);
	struct ip_set_req_get_set ask = {
		IP_SET_OP_GET_BYINDEX, IPSET_PROTOCOL_MIN, {.index = index}};

	if (getsockopt(fd, SOL_IP, SO_IP_SET, &ask, &(socklen_t){sizeof(ask)}) == 0 &&
	    ask.set.name[0])
		text_add(words, ",@%s", FACT_WORD(ask.set.name));
}

static int on_passed(void *sets, const struct nl_msg *m)
{
	struct rule r = {0};

	on_rule(&r, m);
	if (r.said.has_ipset)
		add_ipset(r.said.ipset, sets);
	return 0;
}

/* Appends the ipsets of the kube-router policy chain that the packet passed without a match.
 * kube-router allows traffic by ipsets, in one chain for each NetworkPolicy, and rejects the
 * remaining traffic in another chain. */
static void add_passed(struct watch_place *p, const struct tally *of, struct text *words)
{
	struct trace chain = *of->rule;
	struct nl_buf b = NL_REQUEST;
	char sets[120] = "";

	chain.handle = 0;
	if (!text_begins(of->passed, "KUBE-NWPLCY-") ||
	    !text_copy(chain.chain, sizeof(chain.chain), of->passed) ||
	    !trace_get_rule(&b, nlsock_seq(&p->nft), &chain))
		return;
	nlsock_dump(&p->nft, &b, on_passed, &TEXT(sets), NULL);
	if (sets[0])
		text_add(words, " passed %s sets %s", FACT_WORD(of->passed), sets + 1);
}

struct line_search {
	uint64_t handle;
	unsigned n_rules, line;
};

static int on_line(void *arg, const struct nl_msg *m)
{
	struct line_search *s = arg;
	struct nft_msg msg;

	s->n_rules++;
	if (nft_msg_decode_any(m, &msg) && msg.type == NFT_IS_RULE && msg.rule.handle == s->handle)
		s->line = s->n_rules;
	return 0;
}

/* Appends the rule's position in its chain, by which iptables identifies a rule. kube-proxy's
 * chains are skipped, because listing them can take seconds. */
static void add_line(struct watch_place *p, const struct tally *of, struct text *words)
{
	struct line_search s = {of->rule->handle};
	struct trace chain = *of->rule;
	struct nl_buf b = NL_REQUEST;

	chain.handle = 0;
	if (!s.handle || text_begins(chain.chain, "KUBE-") ||
	    !text_has_line("filter\nnat\nmangle\nraw\nsecurity", chain.table, strlen(chain.table)))
		return;
	if (trace_get_rule(&b, nlsock_seq(&p->nft), &chain) &&
	    nlsock_dump(&p->nft, &b, on_line, &s, NULL) >= 0 && s.line)
		text_add(words, " rule %u", s.line);
}

const char *nftrace_describe(struct watch_place *p, const struct tally *of, struct text *words)
{
	const struct trace *t = of->rule;
	static const char *const verbs[] = {
		[TRACE_DROPS] = "drops", [TRACE_QUEUES] = "queues", [TRACE_TAKES] = "takes"};
	struct nl_buf b = NL_REQUEST;
	struct rule r = {0};
	struct nl_ack ack;

	if (t->handle && trace_get_rule(&b, nlsock_seq(&p->nft), t))
		nlsock_request(&p->nft, &b, on_rule, &r, &ack);
	if (t->verdict != TRACE_GOES_ON || trace_verb(r.said.uses))
		add_line(p, of, words);
	if (text_begins(of->passed, "ufw-") || text_begins(of->passed, "ufw6-"))
		text_add(words, " ufw");
	if (r.said.selective)
		text_add(words, " selective");
	if (r.said.uses[0])
		text_add(words, " uses %s", FACT_WORD(r.said.uses));
	if (r.said.has_ipset && p->fd < 0)
		add_ipset(r.said.ipset, words);
	if (t->verdict == TRACE_DROPS && p->fd < 0)
		add_passed(p, of, words);
	if (r.said.comment[0])
		text_add(words, " comment %s", FACT_WORD(r.said.comment));
	if (r.said.selective && r.step.exact && r.step.effect == FW_EFFECT_DROP) {
		text_add(words, r.step.port ? " text udp dport %u " : " text ", r.step.port);
		r.plain.opaque = false;
		r.plain.verdict = FW_EFFECT_DROP;
		fw_rule_format(&r.plain, words);
	}
	if (t->verdict == TRACE_ACCEPTS && strcmp(t->table, "nat") == 0 && !trace_verb(r.said.uses))
		return "spares";
	return verbs[t->verdict] ? verbs[t->verdict] : trace_verb(r.said.uses);
}
