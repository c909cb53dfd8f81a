/* SPDX-License-Identifier: Apache-2.0 */
/* The policy tables' chains, from the planner's order to the kernel's batches. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "core/netpol/tables.h"
#include "core/reconcile/diff.h"
#include "wire/nft/ops.h"

#define TABLES 4 /* IPv4, IPv6, the bridge, and ptp pods */

static void the_required_chains_of_a_table_share_one_batch(void **state _unused_)
{
	static uint8_t bytes[NFT_OPS_CHAINS_BYTES];
	static struct op ops[NFT_OPS_MAX];
	struct tables_conf conf = {
		.name = "loden_policy",
		.subnet = {{ip_from_v4(0x0af40100), 24}, {{{0xfd}}, 64}},
		.bridge_mac = {{2, 0, 0, 0, 0, 1}},
		.judges = true,
		.bridge = "cni0",
		.has_realms = true,
		.ptp = true,
	};
	struct netstate want = {0};
	struct arena a = {0};
	size_t n_batches = 0;
	struct tables tables;
	struct plan rest = {ops};
	struct diff d;

	tables_init(&tables, &conf, &a);
	tables_want(&tables, &conf, &a, &want);
	netstate_sort(&want, OBJECT_NFT_CHAIN);
	diff_begin(&d, &want, OBJECT_BIT(OBJECT_NFT_CHAIN), NULL, &a);
	rest.n = diff_next(&d, ops, ARRAY_SIZE(ops));
	while (rest.n) {
		const struct plan part = {rest.ops, nft_ops_alike(&rest)};
		struct nl_buf b = NL_BUF(bytes);
		struct nft_batch t = nft_batch_begin(&b, 1, 1);

		nft_ops_put(&t, &part);
		assert_true(nft_batch_end(&t));
		if (part.ops->object.nft_chain->optional)
			assert_int_equal(n_batches, 0);
		else
			n_batches++;
		rest = (struct plan){rest.ops + part.n, rest.n - part.n};
	}
	assert_int_equal(n_batches, TABLES);
	arena_fini(&a);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(the_required_chains_of_a_table_share_one_batch),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
