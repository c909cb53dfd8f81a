/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/protections.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#include "backend/backend.h"

#define ENDED "a change of the settings has ended "

static struct protection_settings modes(enum netpol_mode mode, enum netpol_mode cluster_mode)
{
	struct protection_settings s = {0};

	protections_of_modes(mode, cluster_mode, &s);
	return s;
}

static struct protection_settings backend(uint8_t number, bool has_psk)
{
	const struct backend *b = backend_find(number);
	struct netconf net = netconf_defaults();
	struct protection_settings s = {0};

	backend_choose(&net, number);
	for (size_t i = 0; has_psk && i < b->n_keys; i++) {
		if (b->keys[i].type == NETCONF_SECRET)
			memset(net.backend_conf + b->keys[i].offset, 7, sizeof(struct wg_key));
	}
	protections_of_network(&net, &s);
	return s;
}

static void expect(const struct protections *p, const char *text)
{
	_cleanup_(conditions_clear) struct conditions list = {0};

	protections_conditions(p, &list);
	assert_string_equal(list.first ? list.first->text : "", text);
}

static void what_was_never_on_does_not_end(void **state _unused_)
{
	struct protections p = {0};

	assert_false(protections_update(&p, modes(NETPOL_AUDIT, NETPOL_ON), 1));
	assert_false(protections_update(&p, modes(NETPOL_OFF, NETPOL_OFF), 2));
	assert_false(protections_update(&p, backend(BACKEND_VXLAN, false), 3));
	expect(&p, "");
}

static void each_end_is_named_until_it_is_undone(void **state _unused_)
{
	struct protections p = {0};

	assert_true(protections_update(&p, modes(NETPOL_ON, NETPOL_ON), 1));
	assert_true(protections_update(&p, backend(BACKEND_WIREGUARD, true), 2));
	expect(&p, "");
	assert_true(protections_update(&p, modes(NETPOL_ON, NETPOL_AUDIT), 3));
	expect(&p, ENDED "the enforcement of ClusterNetworkPolicies");
	protections_update(&p, modes(NETPOL_ON, NETPOL_ON), 4);
	protections_update(&p, backend(BACKEND_WIREGUARD, false), 5);
	expect(&p, ENDED "the use of WireGuard's PSK");
	protections_update(&p, backend(BACKEND_VXLAN, false), 6);
	expect(&p, ENDED "the encryption of pod traffic and the use of WireGuard's PSK");
	protections_update(&p, backend(BACKEND_WIREGUARD, true), 7);
	protections_update(&p, modes(NETPOL_AUDIT, NETPOL_ON), 8);
	expect(&p, ENDED "the enforcement of NetworkPolicies and the enforcement of "
			 "ClusterNetworkPolicies");
}

static void an_end_is_reported_for_a_day(void **state _unused_)
{
	const struct protection_settings off = modes(NETPOL_OFF, NETPOL_OFF);
	const uint64_t ended_ms = 3 * PROTECTIONS_REPORTED_MS;
	struct protections p = {0};

	protections_update(&p, modes(NETPOL_ON, NETPOL_AUDIT), 1);
	protections_update(&p, off, ended_ms);
	assert_false(protections_update(&p, off, ended_ms + PROTECTIONS_REPORTED_MS - 1));
	expect(&p, ENDED "the enforcement of NetworkPolicies");
	assert_true(protections_update(&p, off, ended_ms + PROTECTIONS_REPORTED_MS));
	expect(&p, "");
}

static void the_record_survives_a_restart(void **state _unused_)
{
	const uint64_t now_ms = 2 * PROTECTIONS_REPORTED_MS;
	struct protections p = protections_parse("later ended\nencryption active\npsk ended\n"
						 "network-policy activ",
						 now_ms);
	char text[PROTECTIONS_TEXT_SIZE] = "";

	protections_format(&p, &TEXT(text));
	assert_string_equal(text, "encryption active\npsk ended\n");
	assert_false(protections_update(&p, backend(BACKEND_WIREGUARD, false), now_ms + 1));
	expect(&p, ENDED "the use of WireGuard's PSK");
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_was_never_on_does_not_end),
		cmocka_unit_test(each_end_is_named_until_it_is_undone),
		cmocka_unit_test(an_end_is_reported_for_a_day),
		cmocka_unit_test(the_record_survives_a_restart),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
