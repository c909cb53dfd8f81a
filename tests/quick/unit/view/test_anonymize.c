/* SPDX-License-Identifier: Apache-2.0 */
#include "view/anonymize.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

static struct anonymize an;
static struct buffer out;

static int reset(void **state _unused_)
{
	anonymize_fini(&an);
	an = (struct anonymize){0};
	buffer_fini(&out);
	return 0;
}

static const char *replaced(enum anonymize_format format, const char *text)
{
	buffer_clear(&out);
	anonymize_learn(&an, format, text);
	anonymize_write(&an, format, text, &out);
	return buffer_text(&out);
}

static void own_words_and_numbers_stay(void **state _unused_)
{
	static const char text[] =
		"2027-01-09T22:10:05.123Z warn plan.repair --ip-masq=true mark 0x00004000\n"
		"\n"
		"link/eth0 up mtu 1500, enp3s0f1 flannel.1 flannel-v6.1 veth0a1b2c3d cni0\n"
		"Nodes: 0.25 ms, 32Mi, 80/tcp, v1.34.3\n"
		"net.ipv4.conf.eth0.rp_filter /var/lib/loden\n"
		"127.0.0.53 0.0.0.0/0 ::/0 ::1 255.255.255.0 169.254.20.10 ff:ff:ff:ff:ff:ff";

	assert_string_equal(replaced(ANONYMIZE_TEXT, text), text);
}

static void all_other_words_are_replaced(void **state _unused_)
{
	static const char *const rows[][2] = {
		{"pod acme-7f on acme-7f.", "pod name-1 on name-1."},
		{"/etc/cni/net.d/10-acme.conflist", "/etc/cni/net.d/name-1"},
		{"comment \"acme/till:https\"", "comment \"name-1/name-2:https\""},
		{"mail.node.test node-policy", "name-1 name-2"},
		{"ip-192-0-2-1 192-0-2-1 0xc0000201 c0000201", "name-1 name-2 name-3 name-4"},
		{"M\xc3\xbcller 7up eth0-acme vethacme node_acme",
		 "name-1 name-2 name-3 name-4 name-5"},
		{"Linux 6.1.0-18-acme", "Linux 6.1.0-name-1"},
		{"52:54:00:12:34:56 5254.0012.3456 52:54:00:12:34:57",
		 "02:00:00:00:00:01 02:00:00:00:00:01 02:00:00:00:00:02"},
	};
	char longest[300] = "";

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++, reset(NULL))
		assert_string_equal(replaced(ANONYMIZE_TEXT, rows[i][0]), rows[i][1]);
	memset(longest, '1', sizeof(longest) - 1);
	assert_string_equal(replaced(ANONYMIZE_TEXT, longest), "name-1");
}

static void a_name_may_be_one_of_our_words(void **state _unused_)
{
	assert_string_equal(replaced(ANONYMIZE_TEXT, "secret test admin master"),
			    "secret test admin master");
	anonymize_add_name(&an, "master");
	assert_string_equal(
		replaced(ANONYMIZE_TEXT, "secret master\nsecret/deploy/test default/admin 80/tcp"),
		"name-1 name-2\nname-1/deploy/name-3 default/name-4 80/tcp");
}

static void a_policy_keeps_only_its_schema(void **state _unused_)
{
	assert_string_equal(replaced(ANONYMIZE_POLICIES,
				     "- metadata:\n"
				     "    annotations:\n"
				     "      note: |\n"
				     "        from the node\n"
				     "\n"
				     "        to the pod\n"
				     "    creationTimestamp: \"2027-01-09T22:10:05Z\"\n"
				     "    name: test\n"
				     "    namespace: \"4711\"\n"
				     "  spec:\n"
				     "    matchLabels: {app: server, client: \"42\"}\n"
				     "    port: 42\n"
				     "    cidr: 192.168.7.0/24\n"),
			    "- metadata:\n"
			    "    creationTimestamp: \"2027-01-09T22:10:05Z\"\n"
			    "    name: name-1\n"
			    "    namespace: \"name-2\"\n"
			    "  spec:\n"
			    "    matchLabels: {app: name-3, name-4: \"name-5\"}\n"
			    "    port: 42\n"
			    "    cidr: 192.168.85.0/24\n");
	assert_string_equal(replaced(ANONYMIZE_TEXT, "test in 4711 of the server"),
			    "name-1 in name-2 of the server");
}

static void only_a_private_pod_network_stays(void **state _unused_)
{
	assert_string_equal(replaced(ANONYMIZE_TEXT,
				     "network/10.244.0.0/16 subnet 10.244.1.0/24\n"
				     "network/fd00:244::/56 fd00:244::7\n"
				     "192.168.7.1:80 192.168.7.2-192.168.7.1 192.168.7.1/24\n"),
			    "network/10.244.0.0/16 subnet 10.244.1.0/24\n"
			    "network/fd00:244::/56 fd00:244::7\n"
			    "192.168.85.85:80 192.168.85.87-192.168.85.85 192.168.85.85/24\n");
	reset(NULL);
	replaced(ANONYMIZE_TEXT, "network/10.0.0.0/8 10.1.2.3\nnetwork/2001:db8:7::/56\n"
				 "network/203.0.113.0/24 [2001:db8:7::1]:80 to:2001:db8:7::1.\n");
	assert_null(strstr(out.text, "10.1.2"));
	assert_null(strstr(out.text, "db8"));
	assert_null(strstr(out.text, "113"));
}

static unsigned common_bits(const struct ip *a, const struct ip *b)
{
	unsigned n = 0;

	while (n < 128 && !((a->b[n / 8] ^ b->b[n / 8]) & 0x80 >> n % 8))
		n++;
	return n;
}

static void addresses_keep_their_common_prefixes(void **state _unused_)
{
	static const char *const starts[] = {
		"10.244.0.0", "192.168.0.0", "203.0.113.0", "127.0.0.0",
		"2001:db8::", "fd00::",	     "fe80::",	    "::"};
	struct ip old[400], new[400];
	struct cidr pods;
	uint64_t seed = 1;

	cidr_parse("10.244.0.0/16", &pods);
	anonymize_ip_keep(&an.addresses, &pods);
	for (size_t i = 0; i < ARRAY_SIZE(old); i++) {
		ip_parse(starts[i % ARRAY_SIZE(starts)], &old[i]);
		for (int flips = 0; flips < 3; flips++) {
			const unsigned n_bytes = ip_is_v4(&old[i]) ? 4 : 16;

			seed = seed * 6364136223846793005u + 1442695040888963407u;
			old[i].b[15 - (seed >> 40) % n_bytes] ^= 1 << (seed >> 61);
		}
		new[i] = anonymize_ip_address(&an.addresses, &old[i]);
		assert_int_equal(cidr_contains(&pods, &old[i]), cidr_contains(&pods, &new[i]));
		assert_int_equal(ip_is_v4(&old[i]), ip_is_v4(&new[i]));
		for (size_t k = 0; k < i; k++)
			assert_int_equal(common_bits(&old[i], &old[k]),
					 common_bits(&new[i], &new[k]));
	}
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test_teardown(own_words_and_numbers_stay, reset),
		cmocka_unit_test_teardown(all_other_words_are_replaced, reset),
		cmocka_unit_test_teardown(a_name_may_be_one_of_our_words, reset),
		cmocka_unit_test_teardown(a_policy_keeps_only_its_schema, reset),
		cmocka_unit_test_teardown(only_a_private_pod_network_stays, reset),
		cmocka_unit_test_teardown(addresses_keep_their_common_prefixes, reset),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
