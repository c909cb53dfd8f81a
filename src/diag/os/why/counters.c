/* SPDX-License-Identifier: Apache-2.0 */
/* Reads counters for what nftrace cannot show: iptables-legacy rules, and the kernel's own drops.
 * The counters are read before and after the probes. Packets other than the probes increase the
 * counters, too. */
#include <inttypes.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "diag/os/why/impl.h"
#include "os/file.h"
#include "wire/nl/ct.h"
#include "wire/proc_net.h"

#define COUNTERS_SIZE (8u << 10)
#define DEPTH_MAX     16 /* the most nested jumps between iptables-legacy chains to follow */

/* ---- the kernel's drop counters ---- */

static const struct file {
	const char *path, *names;
} files[] = {
	{"/proc/net/snmp",
	 "InHdrErrors\nInAddrErrors\nOutNoRoutes\nFragFails\nReasmFails\nInCsumErrors\n"
	 "RcvbufErrors\nMemErrors\nNoPorts"},
	{"/proc/net/netstat",
	 "IPReversePathFilter\nInNoRoutes\nInTruncatedPkts\nListenOverflows\nTCPReqQFullDrop\n"
	 "TCPBacklogDrop\nTCPMinTTLDrop\nTCPMD5NotFound\nPFMemallocDrop"},
	{"/proc/net/stat/nf_conntrack", "drop\ninsert_failed"},
	{"/proc/net/stat/arp_cache", "table_fulls"},
	{"/proc/net/stat/ndisc_cache", "table_fulls"},
};

static const char *next_line(const char *s)
{
	return s + strcspn(s, "\n") + (strchr(s, '\n') != NULL);
}

static const char *next_word(const char *s)
{
	s += strcspn(s, " \n");
	return s + strspn(s, " ");
}

/* Parses a line of /proc/net/netfilter/nfnetlink_queue. Its columns are the queue number, the
 * program's netlink port, the waiting packets, two settings, two drop counters, and the id of the
 * last packet. */
static void add_queue(const struct watch_place *p, const char *line, struct text *all)
{
	uint64_t n[8];
	char *end;

	for (size_t i = 0; i < ARRAY_SIZE(n); i++, line = end)
		n[i] = strtoull(line, &end, 10);
	text_add(all, "counted/%s/queued/%" PRIu64 " %" PRIu64 "\n", p->name, n[0], n[5] + n[7]);
	text_add(all, "counted/%s/kept/%" PRIu64 " %" PRIu64 "\n", p->name, n[0],
		 n[2] + n[5] + n[6]);
}

/* Files that have a counter's name and value on each line. */
static const char *const lists[] = {"/proc/net/xfrm_stat", "/proc/net/snmp6"};

static void add_list(const struct watch_place *p, const char *text, struct text *all)
{
	for (const char *line = text; *line; line = next_line(line)) {
		const size_t n = strcspn(line, " \t\n");

		if (!text_begins(line, "Icmp6") || text_begins(line, "Icmp6InCsum"))
			text_add(all, "counted/%s/%.*s %" PRIu64 "\n", p->name, (int)n, line,
				 text_number(line + n + strspn(line + n, " \t")));
	}
}

/* Adds the sum of an interface's transmit errors and drops. A line of /proc/net/dev has eight
 * receive counters, and then the transmit bytes, packets, errors and drops. */
static void add_unsent(struct watch_place *p, uint32_t ifindex, const char *text, struct text *all)
{
	const char *name = watch_link(p, ifindex)->name;
	uint64_t n = 0;

	for (const char *at = text; *at; at = next_line(at)) {
		at += strspn(at, " ");
		if (!text_begins(at, FACT_NAME("%s:", name)))
			continue;
		for (int i = 1; i <= 12; i++) {
			at = next_word(at);
			n += i > 10 ? text_number(at) : 0;
		}
	}
	text_add(all, "counted/%s/unsent/%s %" PRIu64 "\n", p->name, FACT_PART(name), n);
}

static const char *read_counters(struct watch_place *p)
{
	static char text[64 << 10];
	struct text all = {arena_array(&p->watch->arena, char, COUNTERS_SIZE), COUNTERS_SIZE};

	for (const struct file *f = files; f < files + ARRAY_SIZE(files); f++) {
		if (file_read(f->path, text, sizeof(text), NULL) < 0)
			continue;
		for (const char *name = f->names; *name; name = next_line(name)) {
			const char *column = FACT_NAME("%.*s", (int)strcspn(name, "\n"), name);
			uint64_t n;

			if (proc_net_parse_counter(text, column, &n))
				text_add(&all, "counted/%s/%s %" PRIu64 "\n", p->name, column, n);
		}
	}
	for (size_t i = 0; i < ARRAY_SIZE(lists); i++) {
		if (file_read(lists[i], text, sizeof(text), NULL) >= 0)
			add_list(p, text, &all);
	}
	if (p->watch->ask.links[WATCH_LINK_ROUTE_TO] && p->fd < 0 &&
	    file_read("/proc/net/dev", text, sizeof(text), NULL) >= 0) {
		add_unsent(p, p->watch->ask.links[WATCH_LINK_ROUTE_TO], text, &all);
		add_unsent(p, p->watch->ask.links[WATCH_LINK_ROUTE_NODE], text, &all);
	}
	if (file_read(CLEANUP_QUEUES, text, sizeof(text), NULL) < 0)
		text[0] = '\0';
	for (const char *line = text; *line; line = next_line(line))
		add_queue(p, line, &all);
	return all.buf;
}

static void add_risen(struct watch_place *p, struct text *facts)
{
	const char *before = p->counters, *now = read_counters(p);
	struct fact a, b;

	while (facts_next(&before, "counted/", &a) && facts_next(&now, "counted/", &b)) {
		if (strcmp(a.name, b.name) == 0 && text_number(b.value) > text_number(a.value))
			facts_add(facts, a.name, "%" PRIu64,
				  text_number(b.value) - text_number(a.value));
	}
}

/* ---- iptables-legacy ---- */

static const char *const tables[WATCH_LEGACY_TABLES] = {"raw", "mangle", "nat", "filter",
							"security"};

struct chase {
	struct watch_place *place;
	const struct tally *tally;
	const struct legacy_table *before, *now;
	const char *name; /* the name for the facts about this table and hook */
	unsigned hook;
	struct fw_packet packet;
	struct text *facts;
};

static void add_met(const struct chase *c, const char *verb, uint64_t n, const char *rule)
{
	char value[FACT_VALUE_SIZE];
	struct text t = TEXT(value);

	text_add(&t, "%s counted %" PRIu64 " probe 0 place %s%s hook %s ", verb, n, c->place->name,
		 c->tally->first.wrapped ? " wrapped" : "", trace_hooks[c->hook]);
	watch_describe(&c->tally->first, &t);
	text_add(&t, "%s", rule);
	watch_add(c->facts, c->name, value);
}

/* Follows the rules that can match the packet and whose counters have risen. Returns true if a rule
 * has certainly accepted or dropped the packet. */
static bool chase(struct chase *c, const char *chain,
		  unsigned depth) /* NOLINT(misc-no-recursion) */
{
	struct arena *a = &c->place->watch->arena;

	for (const struct fw_verdict_rule *r = legacy_rules(c->now, chain, a); r; r = r->next) {
		struct fw_verdict_rule old = *r;
		const char *verb, *target = legacy_target(c->now, r);
		struct fw_packet packet = c->packet;
		struct fw_act act;
		uint64_t n;

		old.bytes = c->before->entries + ((const uint8_t *)r->bytes - c->now->entries);
		n = legacy_packets(c->now, r) - legacy_packets(c->before, &old);
		if (!n)
			continue;
		legacy_run(c->now, r, &packet, &act);
		if (act.meets == FW_MEETS_NO)
			continue;
		verb = act.effect == FW_EFFECT_DROP ? "drops" : trace_verb(target);
		if (verb)
			add_met(c, verb, n,
				arena_printf(a, " chain %s rule %" PRIu64 "%s%s%s",
					     FACT_WORD(chain), r->handle,
					     legacy_is_selective(c->now, r) ? " selective" : "",
					     *target ? " uses " : "", FACT_WORD(target)));
		if ((act.effect == FW_EFFECT_JUMP || act.effect == FW_EFFECT_GOTO) &&
		    depth < DEPTH_MAX && chase(c, arena_strdup(a, act.chain), depth + 1) &&
		    act.meets == FW_MEETS_YES)
			return true;
		if (act.meets == FW_MEETS_YES && act.effect != FW_EFFECT_NONE &&
		    act.effect != FW_EFFECT_JUMP)
			return act.effect == FW_EFFECT_ACCEPT || act.effect == FW_EFFECT_DROP;
	}
	return false;
}

static struct fw_packet packet_of(struct watch_place *p, const struct tally *t, unsigned hook)
{
	const bool answer = watch_is_reply(&t->first) && !t->first.wrapped;
	const char *in = watch_link(p, t->hook->in)->name, *out = watch_link(p, t->hook->out)->name;
	struct fw_packet packet = {
		.hook = !t->hook->in ? FW_HOOK_OUTPUT
			: hook == 1  ? FW_HOOK_INPUT
				     : FW_HOOK_FORWARD,
		.later = answer || (packet_is_later(&t->first) && !t->first.wrapped),
		.answer = answer,
		.v6 = !ip_is_v4(&t->first.to),
		.saddr = t->first.from,
		.daddr = t->first.to,
		.protocol = t->first.protocol,
		.port = answer ? t->first.from_port : t->first.to_port,
		.notes = {{0, UINT32_MAX}, {0, UINT32_MAX}, {0, 1}},
	};

	text_copy(packet.iif, sizeof(packet.iif), t->hook->in ? in : "");
	text_copy(packet.oif, sizeof(packet.oif), t->hook->out ? out : "");
	return packet;
}

static void add_legacy(struct watch_place *p, size_t i, struct text *facts)
{
	struct legacy_table now;
	struct chase c = {p, .before = &p->legacy[i], .now = &now, .facts = facts};

	if (!c.before->entries ||
	    legacy_read("/proc", c.before->v6, tables[i], &p->watch->arena, &now) <= 0 ||
	    now.size_bytes != c.before->size_bytes)
		return;
	for (c.tally = p->tallies; c.tally; c.tally = c.tally->next) {
		uint64_t n, n_before;
		bool drops;

		for (c.hook = 0; c.tally->hook && c.hook < TRACE_HOOKS; c.hook++) {
			if (strcmp(c.tally->hook->chain, trace_hooks[c.hook]) != 0 ||
			    !legacy_policy(c.before, c.hook, &drops, &n_before) ||
			    !legacy_policy(&now, c.hook, &drops, &n))
				continue;
			c.packet = packet_of(p, c.tally, c.hook);
			c.name = arena_printf(&p->watch->arena, "met/%s/%s/%s/%s",
					      watch_is_reply(&c.tally->first) ? "back" : "there",
					      now.v6 ? "legacy6" : "legacy", tables[i],
					      legacy_hooks[c.hook]);
			if (!chase(&c, legacy_hooks[c.hook], 0) && drops && n > n_before)
				add_met(&c, "drops", n - n_before, "");
		}
	}
}

/* ---- conntrack ---- */

struct entry {
	const struct packet *of;
	struct nl_ct found;
};

static int on_entry(void *arg, const struct nl_msg *m)
{
	struct entry *e = arg;
	struct nl_ct ct;

	if (nl_ct_decode(m, &ct) == 0 && ct.from_port == e->of->from_port &&
	    ip_eq(&ct.from, &e->of->from) && ip_eq(&ct.connection.to, &e->of->to))
		e->found = ct;
	return 0;
}

/* Adds the conntrack entry of the first probe packet that was seen as a fact. The fact holds the
 * address and port from which the kernel expects the reply. */
static void add_entry(struct watch_place *p, struct text *facts)
{
	const char *name = FACT_NAME("conntrack/%s", p->name);
	const struct tally *t = p->tallies;
	struct nl_buf b = NL_REQUEST;
	struct entry e = {0};
	char buf[IP_STRLEN];

	while (t && (t->first.wrapped || t->first.probe || watch_is_reply(&t->first)))
		t = t->next;
	if (!t || !t->first.to_port || p->fd >= 0)
		return;
	e.of = &t->first;
	nl_ct_get(&b, nlsock_seq(&p->nft), !ip_is_v4(&e.of->to), e.of->protocol, e.of->to_port);
	if (nlsock_dump(&p->nft, &b, on_entry, &e, NULL) < 0)
		return;
	if (e.found.from_port)
		facts_add(facts, name, "to %s port %u", ip_format(&e.found.connection.answers, buf),
			  e.found.connection.answers_port);
	else
		facts_add(facts, name, "none");
}

struct flows {
	const struct probe_path *path;
	struct text *facts;
};

static int on_flow(void *arg, const struct nl_msg *m)
{
	const struct flows *f = arg;
	char buf[IP_STRLEN];
	struct fact known;
	struct nl_ct ct;

	if (nl_ct_decode(m, &ct) != 0 || ct.is_own || ct.from_port >= PROBE_PORT_MIN)
		return 0;
	if (ct.connection.proto == f->path->protocol && ct.connection.to_port == f->path->port &&
	    ip_eq(&ct.from, &f->path->from) && ip_eq(&ct.connection.to, &f->path->to)) {
		const char *name = FACT_NAME("flows/%s", ip_format(&ct.connection.answers, buf));

		if (!facts_find(f->facts->buf, name, &known))
			facts_add(f->facts, name, "%u", ct.from_port);
	}
	return 0;
}

void counters_add_flows(struct watch_place *p, struct text *facts)
{
	struct flows f = {&p->watch->ask.path, facts};
	struct nl_buf b = NL_REQUEST;

	nl_ct_get(&b, nlsock_seq(&p->nft), !ip_is_v4(&f.path->to), f.path->protocol, f.path->port);
	nlsock_dump(&p->nft, &b, on_flow, &f, NULL);
}

/* ---- all counters ---- */

void counters_begin(struct watch_place *p)
{
	p->counters = read_counters(p);
	for (size_t i = 0; i < WATCH_LEGACY_TABLES; i++)
		legacy_read("/proc", !ip_is_v4(&p->watch->ask.path.to), tables[i], &p->watch->arena,
			    &p->legacy[i]);
}

void counters_end(struct watch_place *p, struct text *facts)
{
	add_risen(p, facts);
	for (size_t i = 0; i < WATCH_LEGACY_TABLES; i++)
		add_legacy(p, i, facts);
	add_entry(p, facts);
}
