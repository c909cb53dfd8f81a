/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/ptr_query.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static struct ip ip(const char *text)
{
	struct ip i = {0};

	assert_true(ip_parse(text, &i));
	return i;
}

static void test_ipv4(void **state)
{
	static const char wanted[] = "\x12\x34\1\0\0\1\0\0\0\0\0\0"
				     "\00210\0010\00296\00210\7in-addr\4arpa\0\0\14\0\1";
	const struct ip dns = ip("10.96.0.10");
	uint8_t query[PTR_QUERY_BYTES];

	(void)state;
	assert_int_equal(ptr_query_write(&dns, 0x1234, query), sizeof(wanted) - 1);
	assert_memory_equal(query, wanted, sizeof(wanted) - 1);
	assert_false(ptr_query_is_answer(query, 12, 0x1234));
	query[2] |= 0x80;
	assert_true(ptr_query_is_answer(query, 12, 0x1234));
	assert_false(ptr_query_is_answer(query, 11, 0x1234));
	assert_false(ptr_query_is_answer(query, 12, 0x1235));
}

static void test_ipv6(void **state)
{
	const struct ip dns = ip("fd00::ab");
	uint8_t query[PTR_QUERY_BYTES];

	(void)state;
	assert_int_equal(ptr_query_write(&dns, 1, query), 90);
	assert_memory_equal(query + 12, "\1b\1a\0010", 6);
	assert_memory_equal(query + 72, "\1d\1f\3ip6\4arpa\0\0\14\0\1", 18);
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(test_ipv4),
		cmocka_unit_test(test_ipv6),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
