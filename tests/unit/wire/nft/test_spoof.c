/* SPDX-License-Identifier: Apache-2.0 */
/* That the kernel understands these messages is shown by tests/cni/bridge.sh. */
#include "wire/nft/spoof.h"

#include <linux/netfilter.h>
#include <linux/netfilter/nf_tables.h>
#include <linux/netfilter/nfnetlink.h>
#include <linux/netlink.h>
#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

/* The types of a batch's messages, and how many of them are a rule of PREROUTING for `id`. */
static size_t read_batch(const struct nl_buf *b, const char *id, uint16_t *ret_types, size_t *ret_n)
{
	struct nl_bytes rest = {b->bytes, b->len};
	uint64_t handle;
	struct nl_msg m;
	size_t found = 0;

	for (*ret_n = 0; nl_msg_next(&rest, &m); (*ret_n)++) {
		ret_types[*ret_n] = m.type & 0xff;
		found += nft_spoof_decode(&m, id, &handle) == 0;
	}
	assert_int_equal(rest.n, 0);
	return found;
}

static void test_nl_spoof_batch(void **state)
{
	static const uint16_t del[] = {
		NFNL_MSG_BATCH_BEGIN, NFT_MSG_DELRULE,	NFT_MSG_NEWCHAIN,   NFT_MSG_DELCHAIN,
		NFT_MSG_NEWCHAIN,     NFT_MSG_DELCHAIN, NFNL_MSG_BATCH_END,
	};
	const uint64_t gone = 7;
	struct nft_spoof_change c = {.id = "c1-eth0", .gone = &gone, .n_gone = 1};
	uint8_t bytes[8192];
	struct nl_buf b = NL_BUF(bytes);
	uint16_t types[32];
	size_t n;

	(void)state;
	assert_true(nft_spoof_put(&b, 5, &c));
	assert_int_equal(read_batch(&b, c.id, types, &n), 0);
	assert_int_equal(n, ARRAY_SIZE(del));
	assert_memory_equal(types, del, sizeof(del));

	b = NL_BUF(bytes);
	c.link = "veth1";
	assert_true(nft_spoof_put(&b, 5, &c));
	assert_int_equal(read_batch(&b, c.id, types, &n), 1);
	assert_int_equal(n, ARRAY_SIZE(del) + 2 + 2 + 4);
	assert_int_equal(read_batch(&b, "c1-eth", types, &n), 0);
	b.size_bytes = 600;
	b.len = 0;
	assert_false(nft_spoof_put(&b, 5, &c));
	assert_int_equal(b.len, 0);
}

/* The longest id fits into all names and the buffer. */
static void test_nl_spoof_long(void **state)
{
	char id[NFT_SPOOF_ID_SIZE];
	const struct nft_spoof_change c = {.id = id, .link = "veth1"};
	uint8_t bytes[8192];
	struct nl_buf b = NL_BUF(bytes);
	uint16_t types[32];
	size_t n;

	(void)state;
	memset(id, 'x', sizeof(id));
	id[sizeof(id) - 1] = '\0';
	assert_true(nft_spoof_put(&b, 5, &c));
	assert_int_equal(read_batch(&b, id, types, &n), 1);
}

static void test_nl_spoof_get(void **state)
{
	uint8_t bytes[256];
	struct nl_buf b = NL_BUF(bytes);
	uint16_t type;
	size_t n;

	(void)state;
	assert_true(nft_spoof_get(&b, 5));
	assert_int_equal(read_batch(&b, "x", &type, &n), 0);
	assert_int_equal(type, NFT_MSG_GETRULE);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_nl_spoof_batch),
		cmocka_unit_test(test_nl_spoof_long),
		cmocka_unit_test(test_nl_spoof_get),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
