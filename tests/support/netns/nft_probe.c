/* SPDX-License-Identifier: Apache-2.0 */
/* os/nft/nft.h as commands, for the nft scripts here: what it reads, writes and reports.
 *
 *	nft_probe COMMAND…	run one after the other, over the same sockets
 *
 *	dump			objects with their rules, one a line; then again from the cache
 *	table NETWORK POD	makes our table as the agent does, with a small map; table-del
 *	network NETWORK POD	only chooses them, for fill
 *	fill FIRST N		the same again, with so many elements in the map; prints the ops
 *	accepts NETWORK		adds our accepts to ip filter FORWARD; accepts-del
 *	sh TEXT			runs a shell command
 *	meddle TEXT		runs it between the next dump and its plan
 *	notices			what the watch has reported since the last time
 *	lists			how often all chains and all elements were read since the last time
 *	churn			replaces the rules of our table until it is killed
 */

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "../sim/rules.h"
#include "core/reconcile/adopt.h"
#include "core/reconcile/diff.h"
#include "core/want/fw.h"
#include "os/kernel/nlsock.h"
#include "os/nft/nft.h"
#include "wire/nft/msg.h"

#define COMMENT "loden"

static struct os_names names = {.tables = {"loden"},
				.fw_comment = COMMENT,
				.dev = {[DEV_BRIDGE] = "v1", [DEV_OVERLAY] = "v2"}};

/* The linker puts these two in front of the real functions. */
static unsigned n_chain_lists, n_element_lists;
__typeof__(nft_msg_get_chains) real_chains __asm__("__real_nft_msg_get_chains"), count_chains
	__asm__("__wrap_nft_msg_get_chains");
__typeof__(nft_msg_get_elements) real_elements __asm__("__real_nft_msg_get_elements"),
	count_elements __asm__("__wrap_nft_msg_get_elements");

bool count_chains(struct nl_buf *b, uint32_t seq)
{
	n_chain_lists++;
	return real_chains(b, seq);
}

bool count_elements(struct nl_buf *b, uint32_t seq, enum fw_family family, const char *table,
		    const char *set)
{
	n_element_lists++;
	return real_elements(b, seq, family, table, set);
}

static struct cidr cidr(const char *s)
{
	struct cidr c;

	if (!s || !cidr_parse(s, &c)) {
		fprintf(stderr, "nft_probe: not a network: %s\n", s ? s : "");
		exit(2);
	}
	return c;
}

static void print_rule(const struct fw_rule *r)
{
	char buf[256];
	struct text t = TEXT(buf);

	fw_rule_format(r, &t);
	printf("\t\t%s%s%s%s\n", buf, r->counter ? " counter" : "", r->comment[0] ? " # " : "",
	       r->comment);
}

static void print_chain(const struct fw_chain *c)
{
	static const char *const owners[] = {"iptables", "native", "flannel", "legacy"};

	printf("chain %s %s %s %s priority %d policy %s%s%s%s%s n_before %u ours %u%s\n",
	       fw_family_names[c->family], c->table, c->chain, owners[c->owner], c->priority,
	       c->policy_drop ? "drop" : "accept", c->drops ? " drops" : "",
	       c->drops_before_ours ? " before_ours" : "", c->table_owned ? " owned by " : "",
	       c->owner_name, c->n_before, c->n_ours, c->ours_extra ? " ours_extra" : "");
	for (size_t i = 0; i < c->n_ours; i++)
		print_rule(&c->ours[i]);
}

static void print_object(void *arg, const struct object *o)
{
	char buf[4096] = "";
	struct text t = TEXT(buf);

	(void)arg;
	if (o->kind == OBJECT_FW_CHAIN) {
		print_chain(o->fw_chain);
		return;
	}
	object_format(o, NULL, &t);
	if (o->kind == OBJECT_NFT_TABLE)
		text_add(&t, "%s%s", o->nft_table->nats ? " nats" : "",
			 o->nft_table->filters ? " filters" : "");
	text_add(&t, "\n");
	if (o->kind == OBJECT_NFT_CHAIN)
		rules_format(o->nft_chain, &t);
	fputs(buf, stdout);
}

static void ignore_object(void *arg, const struct object *o)
{
	(void)arg;
	(void)o;
}

static int dump(struct nft *n, unsigned kinds, os_object_fn *fn, void *arg)
{
	struct err err = {""};
	int r = nft_dump_begin(n, false, &err);

	for (enum object_kind kind = 0; r == 0 && kind < OBJECT__COUNT; kind++) {
		if (kinds & OBJECT_BIT(kind))
			r = nft_dump(n, kind, fn, arg, &err);
	}
	if (r < 0)
		printf("dump: %d %s\n", r, err.text);
	return r;
}

static void apply(struct nft *n, struct plan plan)
{
	for (size_t done; plan.n; plan.ops += done, plan.n -= done) {
		char why[OP_WHY_SIZE] = "";
		const int r = nft_apply(n, &plan, &done, &TEXT(why));

		if (r < 0)
			printf("apply: %d %s\n", r, why);
	}
}

static void shell(const char *command)
{
	fflush(stdout);
	if (system(command) != 0)
		printf("sh: failed: %s\n", command);
}

static struct netconf net = {.enabled = {true}};
static struct lease own;
static const char *meddle;

static void feed(void *diff, const struct object *o)
{
	diff_feed(diff, o);
}

/* One pass of the planner. Returns the number of ops. */
static size_t converge(struct nft *n, const struct netstate *want)
{
	struct arena a = {0};
	struct op ops[512];
	size_t n_ops = 0;
	struct diff d;

	diff_begin(&d, want, OBJECT_NFT_KINDS, &(struct adopt){0}, &a);
	if (dump(n, OBJECT_NFT_KINDS, feed, &d) == 0) {
		if (meddle)
			shell(TAKE_PTR(meddle));
		for (size_t got; (got = diff_next(&d, ops, ARRAY_SIZE(ops))); n_ops += got)
			apply(n, (struct plan){ops, got});
	}
	arena_fini(&a);
	return n_ops;
}

/* Element i maps 10.0.0.0 + i to a port. Each thousandth has a comment. */
static size_t fill(struct nft *n, uint32_t first, size_t n_elements)
{
	static const struct nft_set map = {{FW_IP, "loden"}, "m", {NFT_TYPE_IP4}, {NFT_TYPE_PORT}};
	const struct planner_conf conf = {
		.masq = {true}, .masq_fully_random = true, .forward_rules = true};
	struct netstate want = {0};
	struct arena a = {0};
	struct nft_element *e = netstate_append(&want, OBJECT_NFT_ELEMENT, n_elements, &a);
	size_t n_ops;

	fw_want(&(struct want_input){.conf = &conf, .net = &net, .own = &own}, &a, &want);
	*(struct nft_set *)netstate_append(&want, OBJECT_NFT_SET, 1, &a) = map;
	for (uint32_t i = first; i < first + n_elements; i++) {
		const struct ip ip = ip_from_v4(0x0a000000 + i);
		const struct nft_value v[] = {nft_value_ip(&ip), nft_value_port(80)};

		*e++ = nft_element_make(&map, v, i % 1000 == 2 ? "pod" : "", &a);
	}
	n_ops = converge(n, &want);
	arena_fini(&a);
	return n_ops;
}

static void choose(const char *network, const char *pod)
{
	net.network[IPV4] = cidr(network);
	own.half[IPV4].subnet = cidr(pod);
}

static void table(struct nft *n, const char *network, const char *pod)
{
	choose(network, pod);
	fill(n, 1, 2);
}

static struct fw_chain accepts(const char *network)
{
	struct fw_chain c = {.family = FW_IP,
			     .table = "filter",
			     .chain = "FORWARD",
			     .owner = FW_OWNER_IPTABLES,
			     .n_ours = 4};

	for (size_t i = 0; i < c.n_ours; i++)
		c.ours[i] = (struct fw_rule){
			.counter = true, .verdict = FW_EFFECT_ACCEPT, .comment = COMMENT};
	/* The first two rules stand for the pod paths. */
	c.ours[0].saddr = c.ours[0].daddr = c.ours[1].daddr = cidr(network);
	c.ours[1].established_or_dnat = true;
	c.ours[2].saddr = c.ours[3].daddr = cidr(network);
	c.ours[2].at_end = c.ours[3].at_end = true;
	return c;
}

static void notices(struct nft *n)
{
	struct os_notice w;
	int r = nft_watch_read(n, &w);

	if (r != 1)
		printf("notices: %d\n", r);
	else
		printf("notice: %s%s by %s\n", w.kinds & OBJECT_NFT_KINDS ? "ours" : "foreign",
		       w.lost ? " lost" : "", w.who.comm);
}

/* Runs a command; returns how many arguments it used. */
static int run(struct nft *n, char **argv)
{
	const unsigned all = OBJECT_NFT_KINDS | OBJECT_BIT(OBJECT_FW_CHAIN);
	struct fw_chain c;
	struct op op = {OP_SET, {OBJECT_FW_CHAIN, {&c}}};

	if (strcmp(argv[0], "dump") == 0) {
		if (dump(n, all, ignore_object, NULL) == 0)
			dump(n, all, print_object, NULL);
	} else if (strcmp(argv[0], "notices") == 0) {
		notices(n);
	} else if (strcmp(argv[0], "lists") == 0) {
		printf("lists: chains %u elements %u\n", n_chain_lists, n_element_lists);
		n_chain_lists = n_element_lists = 0;
	} else if (strcmp(argv[0], "table-del") == 0) {
		converge(n, &(struct netstate){0});
	} else if (strcmp(argv[0], "accepts-del") == 0) {
		c = accepts("10.244.0.0/16");
		op.verb = OP_DEL;
		apply(n, (struct plan){&op, 1});
	} else if (strcmp(argv[0], "table") == 0 && argv[1]) {
		table(n, argv[1], argv[2]);
		return 3;
	} else if (strcmp(argv[0], "network") == 0 && argv[1]) {
		choose(argv[1], argv[2]);
		return 3;
	} else if (strcmp(argv[0], "fill") == 0 && argv[1] && argv[2]) {
		dump(n, all & ~OBJECT_NFT_KINDS, ignore_object, NULL);
		printf("ops: %zu\n", fill(n, (uint32_t)text_number(argv[1]), text_number(argv[2])));
		return 3;
	} else if (strcmp(argv[0], "accepts") == 0) {
		c = accepts(argv[1]);
		apply(n, (struct plan){&op, 1});
		return 2;
	} else if (strcmp(argv[0], "churn") == 0) {
		for (bool other = false;; other = !other)
			table(n, "10.244.0.0/16", other ? "10.244.4.0/24" : "10.244.3.0/24");
	} else if (strcmp(argv[0], "meddle") == 0 && argv[1]) {
		meddle = argv[1];
		return 2;
	} else if (strcmp(argv[0], "sh") == 0 && argv[1]) {
		shell(argv[1]);
		return 2;
	} else {
		fprintf(stderr, "nft_probe: what is \"%s\"?\n", argv[0]);
		exit(2);
	}
	return 1;
}

int main(int argc, char **argv)
{
	static uint8_t rx[NLSOCK_RX_BYTES];
	struct err err = {""};
	struct nft *n;
	int r = nft_open(rx, &names, &n, &err);

	(void)argc;
	names.networks[0] = cidr("10.244.0.0/16");
	if (r < 0) {
		printf("open: %d %s\n", r, err.text);
		return 1;
	}
	for (argv++; *argv;) {
		argv += run(n, argv);
		fflush(stdout);
	}
	nft_close(n);
	return 0;
}
