/* SPDX-License-Identifier: Apache-2.0 */
#include "model/firewall/fw_walk.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#define CHAINS_MAX 6

/* A chain is written in words. "ours" is one of our accepts, and "wide" one like flannel's.
 * Others are an effect and its condition:
 *
 *	drop			on some condition
 *	drop!			always
 *	drop~			by interface
 *	drop~s=10.0.0.0/8	by source; s!= any other source; d= and d!= for the destination
 *	drop~i=eth0,o=cni0	by incoming and outgoing interface
 *	jump:NAME, goto:NAME	with any of these conditions
 */
struct chain {
	const char *name, *rules;
};

struct parsed {
	struct fw_rule rule;
	struct fw_step step;
};

static void parse_addresses(char *s, struct fw_rule *r)
{
	char *save = NULL;

	for (char *p = strtok_r(s, ",", &save); p; p = strtok_r(NULL, ",", &save)) {
		bool negated = p[1] == '!';

		if (*p == 'i' || *p == 'o') {
			text_copy(*p == 'i' ? r->iif : r->oif, LINK_NAME_SIZE, p + 2);
			continue;
		}
		if (!cidr_parse(p + 2 + negated, *p == 's' ? &r->saddr : &r->daddr))
			fail_msg("no address: %s", p);
		*(*p == 's' ? &r->saddr_not : &r->daddr_not) = negated;
	}
}

static struct parsed parse(const char *word)
{
	struct parsed p = {.step.scope = FW_SCOPE_SOME};
	char buf[96], *tail;

	snprintf(buf, sizeof(buf), "%s", word);
	if (strcmp(buf, "ours") == 0) {
		p.rule = (struct fw_rule){.comment = "ours"};
		p.step.effect = FW_EFFECT_ACCEPT;
		return p;
	}
	if (strcmp(buf, "wide") == 0) {
		p.rule = (struct fw_rule){.comment = "ours"};
		assert_true(cidr_parse("10.244.0.0/16", &p.rule.daddr));
		p.step.effect = FW_EFFECT_ACCEPT;
		return p;
	}
	tail = strchr(buf, '~');
	if (tail) {
		*tail = '\0';
		p.step.scope = FW_SCOPE_PLACE;
		parse_addresses(tail + 1, &p.rule);
	} else if (buf[strlen(buf) - 1] == '!') {
		buf[strlen(buf) - 1] = '\0';
		p.step.scope = FW_SCOPE_ALL;
	}
	tail = strchr(buf, ':');
	if (tail) {
		*tail = '\0';
		snprintf(p.step.chain, sizeof(p.step.chain), "%s", tail + 1);
	}
	for (size_t i = 0; i < FW_EFFECT__COUNT; i++) {
		if (strcmp(buf, i ? fw_effect_names[i] : "none") == 0) {
			p.step.effect = (enum fw_effect)i;
			return p;
		}
	}
	fail_msg("no effect: %s", word);
	return p;
}

/* Rules get the handles 1, 2, … in the first chain, and 101, 102, … in the second. */
static void each_rule(void *table, const char *name, fw_rule_fn *fn, void *arg)
{
	const struct chain *chains = table;
	char buf[256], *save = NULL;
	uint64_t handle = 0;

	for (; strcmp(chains->name, name) != 0; chains++)
		handle += 100;
	snprintf(buf, sizeof(buf), "%s", chains->rules);
	for (char *word = strtok_r(buf, " ", &save); word; word = strtok_r(NULL, " ", &save)) {
		struct parsed p = parse(word);

		p.step.handle = ++handle;
		fn(arg, &p.rule, &p.step);
	}
}

static const struct cidr none[2];

struct row {
	const char *what;
	bool policy_drop;
	struct chain chains[CHAINS_MAX]; /* the first is the base chain */
	bool drops;
	unsigned drop_handle; /* counted in the base chain, from 1 on */
	bool before;
	unsigned n_before;
};

static void assert_rows(const struct row *rows, size_t n)
{
	struct cidr networks[2];

	assert_true(cidr_parse("10.244.0.0/16", &networks[0]));
	assert_true(cidr_parse("fd00:10:244::/56", &networks[1]));
	for (size_t i = 0; i < n; i++) {
		const struct row *r = &rows[i];
		struct fw_chain w = {.policy_drop = r->policy_drop};
		struct fw_place at;

		fw_walk(
			&(struct fw_walk){
				{each_rule, (void *)r->chains}, r->chains->name, networks, "ours"},
			&w, &at);
		assert_int_equal(at.n_handles, w.n_ours);
		if (w.drops != r->drops || at.before != r->drop_handle ||
		    w.drops_before_ours != r->before || w.n_before != r->n_before)
			fail_msg("%s: drops %d at %u, before ours %d, n_before %u", r->what,
				 w.drops, (unsigned)at.before, w.drops_before_ours, w.n_before);
	}
}

static void test_base_chain(void **state)
{
	static const struct row rows[] = {
		{"empty, accepts", false, {{"base", ""}}, false, 0, false, 0},
		{"policy", true, {{"base", ""}}, true, 0, false, 0},
		{"ours before policy", true, {{"base", "none ours ours"}}, true, 0, false, 1},
		{"accept-all before policy", true, {{"base", "none! accept!"}}, false, 0, false, 2},
		{"some accepts before policy", true, {{"base", "accept"}}, true, 0, false, 1},
		{"return to the policy", true, {{"base", "accept return!"}}, true, 2, false, 2},
		{"return to an accepting one", false, {{"base", "return!"}}, false, 0, false, 1},
		{"drop behind ours", false, {{"base", "ours drop!"}}, true, 2, false, 0},
		{"drop before ours", false, {{"base", "none drop! ours"}}, true, 2, true, 2},
		{"drop between ours", false, {{"base", "ours drop! ours"}}, true, 2, true, 0},
		{"the first of two", false, {{"base", "ours drop! drop!"}}, true, 2, false, 0},
		{"unreachable", false, {{"base", "accept! drop! ours"}}, false, 0, false, 2},
		{"ours unreachable", true, {{"base", "return! ours"}}, true, 1, true, 1},
		{"who is picked out", false, {{"base", "drop drop ours"}}, false, 0, false, 2},
		{"picked out, policy", true, {{"base", "drop ours"}}, true, 0, false, 1},
		{"ours are no drop", false, {{"base", "ours ours"}}, false, 0, false, 0},
	};

	(void)state;
	assert_rows(rows, ARRAY_SIZE(rows));
}

static void test_place(void **state)
{
	static const struct row rows[] = {
		{"interface", false, {{"base", "drop~ ours"}}, true, 1, true, 1},
		{"all of it", false, {{"base", "drop~s=10.244.0.0/16"}}, true, 1, false, 1},
		{"more", false, {{"base", "drop~d=10.0.0.0/8"}}, true, 1, false, 1},
		{"any", false, {{"base", "drop~s=0.0.0.0/0"}}, true, 1, false, 1},
		{"one pod", false, {{"base", "drop~s=10.244.3.7/32"}}, false, 0, false, 1},
		{"one node", false, {{"base", "drop~d=10.244.3.0/24"}}, false, 0, false, 1},
		{"elsewhere", false, {{"base", "drop~d=192.168.0.0/16"}}, false, 0, false, 1},
		{"pods to elsewhere",
		 false,
		 {{"base", "drop~s=10.0.0.0/8,d=192.168.0.0/16"}},
		 false,
		 0,
		 false,
		 1},
		{"pods to pods",
		 false,
		 {{"base", "drop~s=10.0.0.0/8,d=10.244.0.0/16"}},
		 true,
		 1,
		 false,
		 1},
		{"all but pods", false, {{"base", "drop~s!=10.244.0.0/16"}}, false, 0, false, 1},
		{"all but some pods",
		 false,
		 {{"base", "drop~s!=10.244.1.0/24"}},
		 false,
		 0,
		 false,
		 1},
		{"all but others", false, {{"base", "drop~s!=10.96.0.0/12"}}, true, 1, false, 1},
		{"IPv6", false, {{"base", "drop~s=fd00::/8"}}, true, 1, false, 1},
		{"all but IPv6", false, {{"base", "drop~s!=fe80::/10"}}, true, 1, false, 1},
		{"IPv6 elsewhere", false, {{"base", "drop~s=fe80::/10"}}, false, 0, false, 1},
		{"accepts by place do not save", true, {{"base", "accept~"}}, true, 0, false, 1},
		{"the next drop counts",
		 false,
		 {{"base", "drop~s=10.244.3.7/32 drop ours drop~"}},
		 true,
		 4,
		 false,
		 2},
		{"jumps by place are policy",
		 false,
		 {{"base", "jump:a~ goto:a~s=10.0.0.0/8"}, {"a", "drop!"}},
		 false,
		 0,
		 false,
		 2},
		{"so are drops by place behind a jump",
		 false,
		 {{"base", "jump:a!"}, {"a", "drop~ drop~s=10.0.0.0/8"}},
		 false,
		 0,
		 false,
		 1},
	};
	struct chain base = {"base", "drop~s=10.0.0.0/8 drop~"};
	struct fw_place at;

	(void)state;
	assert_rows(rows, ARRAY_SIZE(rows));
	fw_walk(&(struct fw_walk){{each_rule, &base}, "base", none, "ours"}, &(struct fw_chain){0},
		&at);
	assert_int_equal(at.before, 2); /* without a network, no address can be an exception */
}

static void test_jumps(void **state)
{
	static const struct row rows[] = {
		{"harmless jump before ours",
		 true,
		 {{"base", "jump:a! ours"}, {"a", "none drop return!"}},
		 true,
		 0,
		 false,
		 1},
		{"dropping jump before ours",
		 false,
		 {{"base", "none jump:a! ours"}, {"a", "accept drop!"}},
		 true,
		 2,
		 true,
		 2},
		{"dropping jump behind ours",
		 false,
		 {{"base", "ours jump:a! drop!"}, {"a", "drop!"}},
		 true,
		 2,
		 false,
		 0},
		{"the second of two jumps",
		 false,
		 {{"base", "jump:a! ours jump:b! drop!"}, {"a", "none!"}, {"b", "drop!"}},
		 true,
		 3,
		 false,
		 1},
		{"on a condition", false, {{"base", "jump:a goto:a ours"}}, false, 0, false, 2},
		{"two levels",
		 false,
		 {{"base", "jump:a! ours"}, {"a", "none jump:b!"}, {"b", "accept drop!"}},
		 true,
		 1,
		 true,
		 1},
		{"cut off inside",
		 false,
		 {{"base", "jump:a! ours"}, {"a", "return! jump:b! drop!"}},
		 false,
		 0,
		 false,
		 1},
		{"accepted inside: the rest is never reached",
		 true,
		 {{"base", "jump:a! drop!"}, {"a", "accept! drop!"}},
		 false,
		 0,
		 false,
		 2},
		{"accepted two levels down",
		 true,
		 {{"base", "jump:a! drop!"}, {"a", "jump:b! drop!"}, {"b", "accept!"}},
		 false,
		 0,
		 false,
		 2},
		{"goto ends its chain",
		 false,
		 {{"base", "jump:a! ours"}, {"a", "goto:b! drop!"}, {"b", ""}},
		 false,
		 0,
		 false,
		 1},
		{"goto drops",
		 false,
		 {{"base", "jump:a! ours"}, {"a", "goto:b!"}, {"b", "drop!"}},
		 true,
		 1,
		 true,
		 1},
		{"goto leads to the policy",
		 true,
		 {{"base", "none goto:a! accept!"}, {"a", "none"}},
		 true,
		 2,
		 false,
		 3},
		{"same chain twice",
		 false,
		 {{"base", "jump:a! jump:b!"}, {"a", "jump:c!"}, {"b", "jump:c! drop!"}, {"c", ""}},
		 true,
		 2,
		 false,
		 2},
		{"loop",
		 true,
		 {{"base", "jump:a! ours"}, {"a", "jump:b!"}, {"b", "jump:a! none"}},
		 true,
		 0,
		 false,
		 1},
	};

	(void)state;
	assert_rows(rows, ARRAY_SIZE(rows));
}

/* Chains as found on real nodes: where must our accepts be? */
static void test_the_wild(void **state)
{
	static const struct row rows[] = {
		{"kube-router",
		 false,
		 {{"base", "jump:KUBE-ROUTER-FORWARD! accept"},
		  {"KUBE-ROUTER-FORWARD",
		   "jump:KUBE-POD-FW~d=10.244.3.7/32 jump:KUBE-POD-FW accept"}},
		 false,
		 0,
		 false,
		 2},
		{"Docker: policy",
		 true,
		 {{"base", "jump:DOCKER-USER! jump:DOCKER-FORWARD!"},
		  {"DOCKER-USER", "drop~s=10.244.3.7/32"},
		  {"DOCKER-FORWARD", "jump:DOCKER-CT! jump:DOCKER! accept~"},
		  {"DOCKER-CT", "accept"},
		  {"DOCKER", "drop~"}},
		 true,
		 0,
		 false,
		 2},
		{"ufw that rejects",
		 false,
		 {{"base", "jump:before! jump:reject!"},
		  {"before", "accept drop"},
		  {"reject", "drop!"}},
		 true,
		 2,
		 false,
		 2},
		{"firewalld on iptables",
		 false,
		 {{"base", "accept jump:FORWARD_IN_ZONES! drop drop!"},
		  {"FORWARD_IN_ZONES", "goto:FWDI_public~ goto:FWDI_public!"},
		  {"FWDI_public", "jump:FWDI_public_log! accept"},
		  {"FWDI_public_log", ""}},
		 true,
		 4,
		 false,
		 4},
	};

	(void)state;
	assert_rows(rows, ARRAY_SIZE(rows));
}

/* The base chain has `n_jumps` jumps to `n_chains` chains, one to "last", which drops, and a
 * drop. */
struct many {
	unsigned n_jumps, n_chains, n_read;
};

static void each_of_many(void *table, const char *name, fw_rule_fn *fn, void *arg)
{
	struct many *m = table;
	struct parsed p = {.step.effect = FW_EFFECT_JUMP};

	m->n_read++;
	for (unsigned i = 0; strcmp(name, "base") == 0 && i <= m->n_jumps; i++) {
		snprintf(p.step.chain, sizeof(p.step.chain), i < m->n_jumps ? "c%u" : "last",
			 i % m->n_chains);
		p.step.handle++;
		fn(arg, &p.rule, &p.step);
	}
	p.step.effect = FW_EFFECT_DROP;
	p.step.handle++;
	if (name[0] != 'c')
		fn(arg, &p.rule, &p.step);
}

static void test_too_much_is_not_seen(void **state)
{
	static const struct {
		struct many table;
		bool last_is_seen;
	} rows[] = {
		{{2 * LIMIT_FW_WALK_CHAINS, LIMIT_FW_WALK_CHAINS - 1}, true},
		{{2 * LIMIT_FW_WALK_CHAINS, LIMIT_FW_WALK_CHAINS}, false},
		{{LIMIT_FW_WALK_JUMPS - 1, 8}, true},
		{{LIMIT_FW_WALK_JUMPS, 8}, false},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct many m = rows[i].table;
		struct fw_place at;

		fw_walk(&(struct fw_walk){{each_of_many, &m}, "base", none, ""},
			&(struct fw_chain){0}, &at);
		assert_int_equal(m.n_read, 1 + m.n_chains + rows[i].last_is_seen);
		assert_int_equal(at.before, m.n_jumps + 2 - rows[i].last_is_seen);
	}
}

/* In iptables-legacy nothing is ours. Accepts of an administrator count, and jumps are found. */
static void test_without_a_comment(void **state)
{
	struct chain base[] = {
		{"base", "accept~s=10.0.0.0/8 accept jump:x drop! accept~d=10.0.0.0/8"}};
	const struct fw_table table = {each_rule, base};
	struct fw_chain c = {0};
	struct fw_place at;

	(void)state;
	fw_walk(&(struct fw_walk){table, "base", none}, &c, &at);
	assert_true(c.n_ours == 1 && c.drops && !c.drops_before_ours);
	fw_walk_jumps(&table, "base", "x", &at);
	assert_true(at.n_handles == 1 && at.handles[0] == 3);
}

static void test_only_a_drop_of_pod_paths_is_overridden(void **state _unused_)
{
	static const struct {
		const char *rules;
		unsigned before; /* the handle of the blanket drop */
		bool overrides;
	} rows[] = {
		{"drop~i=eth0,d=10.244.0.0/16"},
		{"drop~i=cni0,o=eth1 drop!", 2},
		{"drop~d=10.244.0.0/16", 1},
		{"drop~i=flannel.1", 1},
		{"accept~i=cni0 drop~d=10.244.0.0/16", 2},
		{"accept~i=cni0 accept~i=flannel.1 drop~d=10.244.0.0/16"},
		{"accept~s=10.244.0.0/16 drop!"},
		{"accept~s=10.244.1.0/24 drop!", 2},
		{"drop! accept~s=10.244.0.0/16", 1},
		{"wide drop~i=eth0", 0, true},
		{"wide jump:other!", 2, true},
		{"ours drop! wide", 2},
	};
	const struct fw_walk_links links = {"cni0", {"cni0", "flannel.1"}, 2};
	struct cidr networks[2] = {0};

	assert_true(cidr_parse("10.244.0.0/16", &networks[0]));
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct chain chains[] = {{"base", rows[i].rules}, {"other", "drop!"}};
		const struct fw_walk walk = {.table = {each_rule, chains},
					     .base = "base",
					     .networks = networks,
					     .comment = "ours",
					     .links = &links};
		struct fw_chain c = {0};
		struct fw_place at;

		fw_walk(&walk, &c, &at);
		if (at.before != rows[i].before || c.overrides_drop != rows[i].overrides ||
		    c.drops_before_ours)
			fail_msg("%s: drop at %u", rows[i].rules, (unsigned)at.before);
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_base_chain),
		cmocka_unit_test(test_place),
		cmocka_unit_test(test_only_a_drop_of_pod_paths_is_overridden),
		cmocka_unit_test(test_jumps),
		cmocka_unit_test(test_the_wild),
		cmocka_unit_test(test_without_a_comment),
		cmocka_unit_test(test_too_much_is_not_seen),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
