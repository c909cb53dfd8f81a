/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/packet/syn.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "wire/packet/icmp.h"

static void round_trip(const char *from, const char *to, size_t header, size_t at_protocol)
{
	const size_t addresses = header == 20 ? 8 : 32;
	uint8_t buf[SYN_BYTES], pseudo[SYN_BYTES] = {0, 6, 0, 24};
	struct syn syn = {.to_port = 443};
	struct reach_seen read;

	assert_true(ip_parse(from, &syn.from) && ip_parse(to, &syn.to));
	assert_int_equal(syn_write(&syn, buf), header + 24);
	memcpy(pseudo + 4, buf + header - addresses, addresses + 24);
	assert_int_equal(icmp_checksum(pseudo, 4 + addresses + 24), 0);
	assert_true(header != 20 || icmp_checksum(buf, 20) == 0);
	assert_true(syn_read(buf, header + 20, &read));
	assert_true(ip_eq(&read.syn.from, &syn.from) && ip_eq(&read.syn.to, &syn.to) &&
		    read.syn.port == 443);
	for (size_t n = 0; n < header + 14; n++)
		assert_false(syn_read(buf, n, &read));
	buf[header + 13] |= 0x10; /* ACK */
	assert_false(syn_read(buf, header + 20, &read));
	buf[at_protocol] = 50;
	assert_true(syn_read(buf, header + 20, &read) && read.kind == REACH_SEEN_IPSEC);
	buf[at_protocol] = 17;
	assert_false(syn_read(buf, header + 20, &read));
}

static void what_is_written_is_read(void **state _unused_)
{
	round_trip("10.244.1.254", "10.244.2.255", 20, 9);
	round_trip("fd00:1::fe", "fd00:2::ffff:ffff:ffff:ffff", 40, 6);
}

static void asks_for(const uint8_t *packet, size_t n, const char *address)
{
	struct reach_seen read;
	char buf[IP_STRLEN];

	assert_true(syn_read(packet, n, &read) && read.kind == REACH_SEEN_SOLICITATION);
	assert_string_equal(ip_format(&read.syn.to, buf), address);
	while (n--)
		assert_false(syn_read(packet, n, &read));
}

static void questions_are_read(void **state _unused_)
{
	uint8_t arp[28] = {0, 1, 8, 0, 6, 4, 0, 1, [24] = 10, 244, 1, 252};
	uint8_t solicit[64] = {0x60, [6] = 58, [40] = 135, [48] = 0xfd, [63] = 0xfc};
	struct reach_seen read;

	asks_for(arp, sizeof(arp), "10.244.1.252");
	asks_for(solicit, sizeof(solicit), "fd00::fc");
	arp[7] = 2, solicit[40] = 136; /* answers */
	assert_false(syn_read(arp, sizeof(arp), &read) ||
		     syn_read(solicit, sizeof(solicit), &read));
}

int main(void)
{
	const struct CMUnitTest tests[] = {cmocka_unit_test(what_is_written_is_read),
					   cmocka_unit_test(questions_are_read)};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
