/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/nl/ipset.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>
#include <linux/netfilter/ipset/ip_set.h>
#include <linux/netfilter/nfnetlink.h>

#include "attrs.h"

static void test_requests_name_the_set(void **state _unused_)
{
	struct nl_buf b = NL_REQUEST;

	assert_true(ipset_get_name(&b, 1, 258));
	assert_int_equal(nl_get_be16(ATTR(&b, nfgenmsg, IPSET_ATTR_INDEX)), 258);
	assert_true(ipset_get_type(&b, 2, "banned"));
	assert_string_equal((const char *)ATTR(&b, nfgenmsg, IPSET_ATTR_SETNAME)->value.p,
			    "banned");
}

static bool is_of_addresses(const char *type)
{
	struct nl_buf b = NL_REQUEST;
	struct ipset_header h;
	struct nl_msg m;

	nl_begin(&b, NFNL_SUBSYS_IPSET << 8 | IPSET_CMD_HEADER, 0, 0, &(struct nfgenmsg){0},
		 sizeof(struct nfgenmsg));
	nl_put_str(&b, IPSET_ATTR_SETNAME, "banned");
	if (type)
		nl_put_str(&b, IPSET_ATTR_TYPENAME, type);
	m = end_message(&b);
	assert_true(ipset_decode(&m, &h));
	assert_string_equal(h.name, "banned");

	m.body.n = sizeof(struct nfgenmsg) + 1;
	assert_false(ipset_decode(&m, &h));
	m.body.n = 1;
	assert_false(ipset_decode(&m, &h));
	m.type = NFNL_SUBSYS_NFTABLES << 8;
	assert_false(ipset_decode(&m, &h));
	return ipset_begins_with_address(&h);
}

static void test_the_type_tells_whether_elements_begin_with_an_address(void **state _unused_)
{
	assert_true(is_of_addresses("hash:ip,port"));
	assert_true(is_of_addresses("hash:net"));
	assert_true(is_of_addresses("bitmap:ip"));
	assert_false(is_of_addresses("bitmap:port"));
	assert_false(is_of_addresses("hash:mac"));
	assert_false(is_of_addresses("list:set"));
	assert_false(is_of_addresses(NULL));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_requests_name_the_set),
		cmocka_unit_test(test_the_type_tells_whether_elements_begin_with_an_address),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
