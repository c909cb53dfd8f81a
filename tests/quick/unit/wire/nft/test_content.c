/* SPDX-License-Identifier: Apache-2.0 */
/* tests/root/firewall/nft-table.sh shows that the kernel and nft read these rules in the same
 * way. */
#include "wire/nft/content.h"

#include "scene.h"
#include "wire/nft/put.h"
#include <linux/netfilter/nf_tables.h>

static struct arena arena;
static struct nft_chain chain = {.table = {.family = FW_IP, .name = "t"}, .name = "c"};

static void add(const struct nft_rule *rule)
{
	nft_chain_add(&chain, &arena, rule);
}

/* No two of them are equal. */
static int make_rules(void **state)
{
	const struct cidr net = scene_cidr("10.244.3.7/20"), host = scene_cidr("10.244.3.7/32"),
			  net6 = scene_cidr("fd00::/56");
	struct nft_match ports = {.key = {NFT_FIELD_SPORT},
				  .test = NFT_TEST_RANGE,
				  .value = nft_value_port(80),
				  .other = nft_value_port(90)};
	struct nft_match map =
		NFT_MATCH_IN("m", NFT_FIELD_DADDR6, NFT_FIELD_PROTO, NFT_FIELD_DPORT);

	(void)state;
	map.test = NFT_TEST_MAP;
	for (enum nft_field f = NFT_FIELD_NONE + 1; f < NFT_FIELD__COUNT; f++) {
		if (f == NFT_FIELD_TTL) /* only one family has it */
			continue;
		if (f >= NFT_FIELD_SADDR4_HEAD && f <= NFT_FIELD_DADDR6_HEAD) {
			add(&(struct nft_rule){.action = NFT_DO_SET, .field = f, .value = {{7}}});
			continue;
		}
		add(&(struct nft_rule){NFT_MATCHES(nft_match_is(f, nft_value_byte(7)))});
		add(&(struct nft_rule){NFT_MATCHES(NFT_MATCH_IN("s", NFT_FIELD_IIF, f))});
	}
	for (enum nft_action a = NFT_DO_NOTHING; a < NFT_DO_SNAT; a++)
		add(&(struct nft_rule){.action = a,
				       .chain = a == NFT_DO_JUMP || a == NFT_DO_GOTO ? "x" : NULL});
	add(&(struct nft_rule){.action = NFT_DO_JUMP, .chain = "y"});
	add(&(struct nft_rule){.counter = true});
	add(&(struct nft_rule){.comment = "words"});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_saddr(&net))});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_saddr(&host))});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_not(nft_match_saddr(&net)))});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_saddr(&net6), nft_match_daddr(&net6))});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_bits(NFT_FIELD_MARK, 4, 4))});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_bits(NFT_FIELD_MARK, 4, 6))});
	add(&(struct nft_rule){NFT_MATCHES(ports)});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_not(ports))});
	add(&(struct nft_rule){NFT_MATCHES(NFT_MATCH_IN("s", NFT_FIELD_SADDR4))});
	add(&(struct nft_rule){NFT_MATCHES(NFT_MATCH_IN("t", NFT_FIELD_SADDR4))});
	add(&(struct nft_rule){NFT_MATCHES(nft_match_not(NFT_MATCH_IN("s", NFT_FIELD_SADDR4)))});
	add(&(struct nft_rule){NFT_MATCHES(map), .counter = true, .action = NFT_DO_DNAT});
	add(&(struct nft_rule){NFT_MATCHES({.test = NFT_TEST_XT_ESTABLISHED})});
	add(&(struct nft_rule){NFT_MATCHES({.test = NFT_TEST_XT_ESTABLISHED_OR_DNAT})});
	add(&(struct nft_rule){.action = NFT_DO_SET, .field = NFT_FIELD_PRIORITY});
	add(&(struct nft_rule){.action = NFT_DO_SET, .field = NFT_FIELD_PRIORITY, .value = {{1}}});
	add(&(struct nft_rule){.action = NFT_DO_SET, .field = NFT_FIELD_MAC_DADDR, .value = {{1}}});
	add(&(struct nft_rule){NFT_MATCHES(map), .action = NFT_DO_SET_FOUND,
			       .field = NFT_FIELD_PRIORITY});
	map.other = nft_value_port(31);
	add(&(struct nft_rule){NFT_MATCHES(map), .action = NFT_DO_SET_FOUND,
			       .field = NFT_FIELD_PRIORITY});
	add(&(struct nft_rule){
		NFT_MATCHES({.key = {NFT_FIELD_SADDR4}, .test = NFT_TEST_ADD, .set = "s"})});
	add(&(struct nft_rule){NFT_MATCHES({.test = NFT_TEST_RATE, .value = nft_value_number(9)})});
	add(&(struct nft_rule){
		NFT_MATCHES({.key = {NFT_FIELD_SADDR4}, .test = NFT_TEST_COUNT, .set = "s"})});
	add(&(struct nft_rule){NFT_MATCHES({.key = {NFT_FIELD_SADDR4},
					    .test = NFT_TEST_KEY_RATE,
					    .value = nft_value_number(9),
					    .set = "s"})});
	add(&(struct nft_rule){.action = NFT_DO_LOG});
	add(&(struct nft_rule){.action = NFT_DO_CLEAR, .field = NFT_FIELD_MARK, .value = {{4}}});
	/* The last one. Its field follows the table's family. */
	add(&(struct nft_rule){.action = NFT_DO_SNAT, .field = NFT_FIELD_SADDR4, .value = {{10}}});
	return 0;
}

static int forget_rules(void **state)
{
	(void)state;
	arena_fini(&arena);
	return 0;
}

static void a_rule_equals_what_was_written_and_nothing_else(void **state)
{
	(void)state;
	for (enum fw_family family = 0; family <= FW_BRIDGE; family++) {
		struct nft_batch t = scene_begin();

		chain.table.family = family;
		chain.rules[chain.n_rules - 1].field = NFT_FIELD_SADDR(family == FW_IP6);
		nft_put_rules(&t, &chain);
		scene_end(&t);
		assert_true(scene_next()->deleted);
		for (size_t i = 0; i < chain.n_rules; i++) {
			const struct nft_rule got = nft_content_get(&scene_next()->rule, &arena);

			for (size_t k = 0; k < chain.n_rules; k++)
				assert_int_equal(nft_rule_eq(&got, &chain.rules[k]), i == k);
		}
	}
}

static void the_ttl_is_no_part_of_an_ipv6_address(void **state _unused_)
{
	struct nft_rule rule = {NFT_MATCHES(nft_match_is(NFT_FIELD_TTL, nft_value_byte(254))),
				.action = NFT_DO_SET, .field = NFT_FIELD_TTL, .value = {{255}}};
	struct nft_batch t = scene_begin();
	struct nft_rule got;

	nft_put_rule(&t, &(struct nft_chain){{FW_IP, "t"}, "c"}, NFT_PUT_LAST, &rule);
	scene_end(&t);
	got = nft_content_get(&scene_next()->rule, &arena);
	assert_true(nft_rule_eq(&got, &rule));
}

/* Each bit of the expressions is turned over. The rule is then another one, unless the bit has no
 * meaning: padding, flags of attributes, or what the kernel checks itself. */
static void a_changed_bit_does_no_harm(void **state)
{
	size_t n_bits = 0, n_equal = 0;

	(void)state;
	for (size_t i = 0; i < chain.n_rules; i++) {
		struct nft_batch t = scene_begin();
		const struct nft_msg_rule *msg;

		nft_put_rule(&t, &chain, NFT_PUT_LAST, &chain.rules[i]);
		scene_end(&t);
		msg = &scene_next()->rule;
		for (size_t bit = 0; bit < 8 * msg->expressions.n; bit++, n_bits++) {
			uint8_t *byte = (uint8_t *)msg->expressions.p + bit / 8;
			struct arena a = {0};
			struct nft_rule got;

			*byte ^= (uint8_t)(1 << bit % 8);
			got = nft_content_get(msg, &a);
			n_equal += nft_rule_eq(&got, &chain.rules[i]);
			*byte ^= (uint8_t)(1 << bit % 8);
			arena_fini(&a);
		}
	}
	assert_in_range(n_equal, 1, n_bits / 3);
}

static void chains_have_their_heads(void **state)
{
	(void)state;
	for (enum fw_hook hook = 0; hook < FW_HOOK_OTHER; hook++) {
		const struct nft_chain c = {.table = {FW_BRIDGE, "t", .comment = "ours"},
					    .name = "c",
					    .type = hook % 2 ? NFT_CHAIN_NAT : NFT_CHAIN_FILTER,
					    .hook = hook,
					    .priority = -7,
					    .comment = "ours"};
		struct nft_batch t = scene_begin();
		const struct nft_msg *m;

		nft_put_table(&t, &c.table);
		nft_put_awake(&t, &c.table);
		nft_put_chain(&t, &c);
		nft_put_del_rule(&t, &c, 9);
		nft_put_del_chain(&t, &c);
		nft_put_del_table(&t, &c.table);
		scene_end(&t);
		assert_string_equal(scene_next()->table.name, "t");
		assert_int_equal(scene_next()->table.family, FW_BRIDGE);
		m = scene_next();
		assert_true(m->type == NFT_IS_CHAIN && m->chain.base && !m->deleted);
		assert_int_equal(m->chain.hook, hook);
		assert_int_equal(m->chain.nat, hook % 2);
		assert_int_equal(m->chain.priority, -7);
		assert_int_equal(scene_next()->rule.handle, 9);
		m = scene_next();
		assert_true(m->type == NFT_IS_CHAIN && m->deleted);
		m = scene_next();
		assert_true(m->type == NFT_IS_TABLE && m->deleted);
	}
}

static void a_source_nat_is_not_read_as_a_destination_nat(void **state _unused_)
{
	const struct nft_rule dnat = {NFT_MATCHES({{NFT_FIELD_DPORT}, NFT_TEST_MAP, .set = "m"}),
				      .action = NFT_DO_DNAT};
	struct nft_batch t = scene_begin();
	const struct nft_msg_rule *msg;
	struct nl_attr last = {0}, data, type;

	chain.table.family = FW_IP;
	nft_put_rule(&t, &chain, NFT_PUT_LAST, &dnat);
	scene_end(&t);
	msg = &scene_next()->rule;
	assert_false(nft_content_get(msg, &arena).opaque);
	for (struct nl_bytes rest = msg->expressions; rest.n;)
		assert_true(nl_attr_next(&rest, &last));
	assert_true(nl_attr_find(last.value, NFTA_EXPR_DATA, &data));
	assert_true(nl_attr_find(data.value, NFTA_NAT_TYPE, &type));
	((uint8_t *)type.value.p)[3] = NFT_NAT_SNAT;
	assert_true(nft_content_get(msg, &arena).opaque);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_rule_equals_what_was_written_and_nothing_else),
		cmocka_unit_test(the_ttl_is_no_part_of_an_ipv6_address),
		cmocka_unit_test(a_changed_bit_does_no_harm),
		cmocka_unit_test(chains_have_their_heads),
		cmocka_unit_test(a_source_nat_is_not_read_as_a_destination_nat),
	};

	return cmocka_run_group_tests(tests, make_rules, forget_rules);
}
