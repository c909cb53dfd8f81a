/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nft/ops.h"

#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>

#include "scene.h"
#include "wire/nft/rule.h"

static const struct nft_table table = {FW_IP, "t"}, other = {FW_IP6, "t"};
static const struct nft_set set = {{FW_IP, "t"}, "s", {NFT_TYPE_PROTO}},
			    set2 = {{FW_IP, "t"}, "u", {NFT_TYPE_PROTO}};
static const struct nft_element one = {&set, (const uint8_t *)"1"},
				two = {&set, (const uint8_t *)"2"},
				elsewhere = {&set2, (const uint8_t *)"3"};
static struct nft_rule jump = {.action = NFT_DO_JUMP, .chain = "far"};
static const struct nft_chain chain = {{FW_IP, "t"}, "c", .rules = &jump, .n_rules = 1},
			      hooked = {{FW_IP, "t"}, "c", NFT_CHAIN_FILTER},
			      far = {{FW_IP, "t"}, "far"};

#define OP(verb, kind, value)              \
	{                                  \
		OP_##verb,                 \
		{                          \
			OBJECT_NFT_##kind, \
			{                  \
				&(value)   \
			}                  \
		}                          \
	}

/* A word for each request: + or -, the type, and for a rule or chain its name and handle. */
static const char *requests(struct nft_batch *t)
{
	static const char *const names[] = {"table",	  "chain", "rule",
					    "generation", "set",   "elements"};
	static char buf[400];
	struct text all = TEXT(buf);

	scene_end(t);
	for (const struct nft_msg *m; (m = scene_next())->type != NFT_IS_OTHER;) {
		text_add(&all, "%s%c%s", all.len ? " " : "", m->deleted ? '-' : '+',
			 names[m->type]);
		if (m->type == NFT_IS_CHAIN)
			text_add(&all, ":%s", m->chain.name);
		if (m->type == NFT_IS_RULE && m->rule.handle)
			text_add(&all, ":%s:%u", m->rule.chain, (unsigned)m->rule.handle);
	}
	return buf;
}

static void ops_become_requests(void **state)
{
	static struct {
		struct op ops[3];
		size_t n, n_alike;
		const char *want;
	} cases[] = {
		{{OP(ADD, TABLE, table), OP(ADD, TABLE, other)}, 2, 1, "+table"},
		{{OP(SET, TABLE, table), OP(ADD, SET, set)}, 2, 1, "+table"},
		{{OP(DEL, TABLE, table)}, 1, 1, "-table"},
		{{OP(ADD, SET, set), OP(SET, SET, set2)}, 2, 2, "+table +set -rule -set +set"},
		{{OP(DEL, SET, set), OP(ADD, SET, set2)}, 2, 1, "-set"},
		{{OP(ADD, ELEMENT, one), OP(ADD, ELEMENT, two), OP(ADD, ELEMENT, elsewhere)},
		 3,
		 2,
		 "+table +set +elements"},
		{{OP(SET, ELEMENT, one), OP(ADD, ELEMENT, two)},
		 2,
		 1,
		 "+table -elements +set +elements"},
		{{OP(DEL, ELEMENT, two), OP(DEL, ELEMENT, one)}, 2, 1, "-elements"},
		{{OP(ADD, CHAIN, chain)}, 1, 1, "+table +chain:c +chain:far -rule +rule"},
		{{{OP_SET, {OBJECT_NFT_CHAIN, {&far}}, {OBJECT_NFT_CHAIN, {&far}}}},
		 1,
		 1,
		 "+table -rule"},
		{{{OP_SET, {OBJECT_NFT_CHAIN, {&hooked}}, {OBJECT_NFT_CHAIN, {&chain}}}},
		 1,
		 1,
		 "+table -chain:c +chain:c -rule"},
		{{OP(DEL, CHAIN, far), OP(DEL, CHAIN, chain)},
		 2,
		 2,
		 "-rule -rule -chain:far -chain:c"},
	};

	(void)state;
	for (size_t i = 0; i < ARRAY_SIZE(cases); i++) {
		struct plan plan = {cases[i].ops, cases[i].n};
		struct nft_batch t = scene_begin();

		plan.n = nft_ops_alike(&plan);
		assert_int_equal(plan.n, cases[i].n_alike);
		nft_ops_put(&t, &plan);
		assert_string_equal(requests(&t), cases[i].want);
	}
}

static void an_optional_chain_has_a_batch_of_its_own(void **state)
{
	struct nft_chain first = chain, second = far;
	struct op ops[] = {OP(ADD, CHAIN, first), OP(ADD, CHAIN, second)};
	const struct plan plan = {ops, ARRAY_SIZE(ops)};

	(void)state;
	assert_int_equal(nft_ops_alike(&plan), 2);
	first.optional = true;
	assert_int_equal(nft_ops_alike(&plan), 1);
	first.optional = false;
	second.optional = true;
	assert_int_equal(nft_ops_alike(&plan), 1);
	first.optional = true;
	assert_int_equal(nft_ops_alike(&plan), 1);
	first.table.role = second.table.role = NFT_ROLE_FLOWS;
	assert_int_equal(nft_ops_alike(&plan), 2);
}

static const struct fw_place two_rules = {2, {5, 8}};

/* Rules that are added before a foreign rule keep their order. */
static void accepts_replace_ours(void **state)
{
	struct fw_chain c = {
		.table = "filter",
		.chain = "FORWARD",
		.n_ours = 2,
		.ours = {{.saddr = scene_cidr("10.244.0.0/16"),
			  .verdict = FW_EFFECT_ACCEPT,
			  .iif = "cni0",
			  .established_or_dnat = true,
			  .comment = "a"},
			 {.daddr = scene_cidr("10.244.0.0/16"),
			  .verdict = FW_EFFECT_ACCEPT,
			  .counter = true}},
	};
	struct op op = {OP_SET, {OBJECT_FW_CHAIN, {&c}}};
	struct nft_batch t;

	(void)state;
	for (uint64_t before = 0; before < 10; before += 9) {
		c.ours[0].at_end = c.ours[1].at_end = !before;
		t = scene_begin();
		nft_ops_put_foreign(&t, &op,
				    &(struct fw_place){.before = before, .policy_drop = true});
		scene_end(&t);
		for (size_t i = 0; i < c.n_ours; i++) {
			struct nl_bytes peek = scene_rest, attrs = {0};
			const struct nft_msg_rule *msg = &scene_next()->rule;
			struct fw_rule rule;
			struct fw_step step;
			struct nl_attr position = {0};
			struct nfgenmsg h;
			struct nl_msg m;

			nft_rule_get(FW_IP, msg->expressions, msg->userdata, &rule, &step);
			assert_true(fw_rule_eq(&rule, &c.ours[i]));
			assert_true(nl_msg_next(&peek, &m) && nl_header(&m, &h, sizeof(h), &attrs));
			assert_int_equal((m.flags & NLM_F_APPEND) != 0, before == 0);
			assert_int_equal((m.flags & NLM_F_ACK) != 0, i == 0);
			nl_attr_find(attrs, NFTA_RULE_POSITION, &position);
			assert_int_equal(nl_get_be64(&position), before);
		}
	}
	op.verb = OP_DEL;
	t = scene_begin();
	nft_ops_put_foreign(&t, &op, &two_rules);
	assert_string_equal(requests(&t), "-rule:FORWARD:5 -rule:FORWARD:8");
}

static void a_chain_of_flannel_goes_after_its_jumps(void **state)
{
	const struct fw_chain c = {
		.table = "nat", .chain = "FLANNEL-POSTRTG", .owner = FW_OWNER_FLANNEL};
	struct nft_batch t = scene_begin();

	(void)state;
	nft_ops_put_foreign(&t, &(struct op){OP_DEL, {OBJECT_FW_CHAIN, {&c}}}, &two_rules);
	assert_string_equal(requests(&t),
			    "-rule:POSTROUTING:5 -rule:POSTROUTING:8 -rule -chain:FLANNEL-POSTRTG");
}

static void a_batch_that_does_not_fit_leaves_nothing(void **state)
{
	struct op op = OP(ADD, CHAIN, chain);
	bool fits = false;

	(void)state;
	for (size_t size = 0; !fits; size++) {
		struct nl_buf b = {.bytes = scene_bytes, .size_bytes = size};
		struct nft_batch t = nft_batch_begin(&b, 1, 77);

		nft_ops_put(&t, &(struct plan){&op, 1});
		fits = nft_batch_end(&t);
		assert_int_equal(b.len, fits ? size : 0);
	}
}

static void a_plan_is_divided_by_set(void **state _unused_)
{
	const struct nft_element x = {&(struct nft_set){.name = "x"}},
				 y = {&(struct nft_set){.name = "y"}};
	const struct op to_x = {OP_ADD, {OBJECT_NFT_ELEMENT, {&x}}};
	struct plan rest = {(struct op[]){to_x, to_x, {OP_ADD, {OBJECT_NFT_ELEMENT, {&y}}}}, 3};

	assert_int_equal(nft_ops_next_set(&rest).n, 2);
	assert_int_equal(nft_ops_next_set(&rest).n, 1);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(ops_become_requests),
		cmocka_unit_test(an_optional_chain_has_a_batch_of_its_own),
		cmocka_unit_test(accepts_replace_ours),
		cmocka_unit_test(a_chain_of_flannel_goes_after_its_jumps),
		cmocka_unit_test(a_batch_that_does_not_fit_leaves_nothing),
		cmocka_unit_test(a_plan_is_divided_by_set),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
