/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/forward_probe.h"

#include <setjmp.h>
#include <stdarg.h>

#include <cmocka.h>

#include "core/reach/reach.h"

#define LINK 7

static struct cidr cidr(const char *text)
{
	struct cidr c;

	assert_true(cidr_parse(text, &c));
	return c;
}

static struct ip ip(const char *text)
{
	struct ip a;

	assert_true(ip_parse(text, &a));
	return a;
}

/* What a node does with the packets. */
struct node {
	const char *own;	  /* NULL = 10.244.1.0/24 */
	bool drops[2];		  /* out, in */
	uint16_t but_port;	  /* that passes all the same */
	uint8_t first_pod;	  /* pods have the addresses from this last byte on; 0 = none */
	bool selects_pods;	  /* its firewall accepts the addresses of pods */
	bool queues, has_pods;	  /* it holds each packet for a moment; no ARP is needed */
	bool no_filter, no_entry; /* the kernel has refused the tc filter; it was deleted */
	bool refuses;		  /* nothing can be sent */
	struct reach_seen other;  /* is seen in each try, if it has a link */

	struct reach_seen held;
	bool used[2][256]; /* the last bytes of own addresses */
	size_t n_sent, n_waits;
};

static void carry(struct node *n, struct forward_probe_family *f, const struct reach_syn *syn)
{
	struct reach_seen s = {REACH_SEEN_SYN, *syn, LINK};

	assert_int_equal(f->is_inbound ? syn->from.b[15] : syn->to.b[15], 255);
	n->n_sent++;
	n->used[f->is_inbound][f->is_inbound ? syn->to.b[15] : syn->from.b[15]] = true;
	if (f->is_inbound && !n->no_entry)
		forward_probe_take_seen(f, &s);
	if (n->drops[f->is_inbound] && syn->port != n->but_port)
		return;
	s.leaves = true;
	if (f->is_inbound)
		s = (struct reach_seen){n->has_pods ? REACH_SEEN_SYN : REACH_SEEN_SOLICITATION,
					*syn, 9, true, true};
	if (n->queues)
		n->held = s;
	else
		forward_probe_take_seen(f, &s);
}

static enum reach_forward_probe probe(struct forward_probe *w, struct node *n)
{
	struct forward_probe_family *f = &w->of[IPV4];
	struct reach_syn syn;

	n->n_sent = n->n_waits = 0;
	forward_probe_begin(f,
			    &(struct forward_probe_route){cidr("10.244.0.0/16"),
							  cidr(n->own ? n->own : "10.244.1.0/24"),
							  cidr("10.244.2.0/24"), LINK});
	for (unsigned i = n->first_pod; i && i < 255; i++) {
		struct ip pod = cidr_last(&f->route.own);

		pod.b[15] = (uint8_t)i;
		forward_probe_avoid(f, &pod);
	}
	for (;; n->n_waits++) {
		if (n->selects_pods && forward_probe_is_failing(f))
			forward_probe_set_inconclusive(f);
		while (forward_probe_next(f, &syn)) {
			if (n->refuses || (f->is_inbound && n->no_filter))
				forward_probe_not_sent(f);
			else
				carry(n, f, &syn);
		}
		forward_probe_take_seen(f, &n->held);
		forward_probe_take_seen(f, &n->other);
		n->held = (struct reach_seen){0};
		if (!forward_probe_wait_ms(w))
			return f->state;
	}
}

static void what_nodes_show(void **state _unused_)
{
	static const struct {
		struct node node;
		enum reach_forward_probe is;
		size_t n_first, n_later, n_waits; /* packets; waits in later rounds */
	} rows[] = {
		{{0}, REACH_FORWARD_PROBE_PASSES, 2, 2, 0},
		{{.has_pods = true}, REACH_FORWARD_PROBE_PASSES, 2, 2, 0},
		{{.queues = true}, REACH_FORWARD_PROBE_PASSES, 2, 2, 2},
		{{.drops = {true, true}}, REACH_FORWARD_PROBE_NO_PATH_OUT, 6, 6, 2},
		{{.drops = {false, true}}, REACH_FORWARD_PROBE_NO_PATH_IN, 7, 7, 2},
		{{.drops = {true, true}, .but_port = 80}, REACH_FORWARD_PROBE_PASSES, 8, 2, 0},
		{{.drops = {true, true}, .selects_pods = true},
		 REACH_FORWARD_PROBE_UNKNOWN,
		 12,
		 12,
		 5},
		{{.first_pod = 3}, REACH_FORWARD_PROBE_UNKNOWN, 0, 0, 0},
		{{.drops = {false, true}, .no_filter = true}, REACH_FORWARD_PROBE_PASSES, 1, 1, 0},
		{{.drops = {false, true}, .no_entry = true}, REACH_FORWARD_PROBE_PASSES, 2, 2, 1},
		{{.refuses = true}, REACH_FORWARD_PROBE_UNKNOWN, 0, 0, 0},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		struct node n = rows[i].node;
		struct forward_probe w = {0};

		print_message("row %zu\n", i);
		assert_int_equal(probe(&w, &n), rows[i].is);
		assert_int_equal(n.n_sent, rows[i].n_first);
		assert_int_equal(probe(&w, &n), rows[i].is);
		assert_int_equal(n.n_sent, rows[i].n_later);
		assert_int_equal(n.n_waits, rows[i].n_waits);
		assert_int_equal(probe(&w, &(struct node){0}), REACH_FORWARD_PROBE_PASSES);
	}
}

static void only_free_addresses_are_used(void **state _unused_)
{
	static const struct {
		const char *subnet;
		uint8_t first_pod;
		unsigned first, last; /* that are used */
	} cases[] = {{"10.244.1.0/24", 0, 247, 254}, {"10.244.1.0/24", 250, 242, 249},
		     {"10.244.1.0/24", 4, 2, 3},     {"10.244.4.0/22", 100, 92, 99},
		     {"10.244.1.0/29", 0, 3, 6},     {"10.244.1.0/30", 0, 1, 0},
		     {"10.244.1.0/31", 0, 1, 0},     {"fd00::/64", 254, 246, 253}};

	for (size_t c = 0; c < ARRAY_SIZE(cases); c++) {
		struct node n = {cases[c].subnet, .first_pod = cases[c].first_pod};
		struct forward_probe w = {0};

		print_message("case %zu\n", c);
		for (int round = 0; round < 10; round++)
			probe(&w, &n);
		for (unsigned i = 0; i < 256; i++)
			assert_int_equal(n.used[0][i] + n.used[1][i],
					 i >= cases[c].first && i <= cases[c].last);
	}
}

static void a_pod_that_gets_through_ends_the_alarm(void **state _unused_)
{
	static const struct {
		bool is_inbound;
		int kind;
		const char *from, *to;
		bool ends;
	} rows[] = {
		{false, REACH_SEEN_SYN, "10.244.1.2", "10.244.2.7", true},
		{false, REACH_SEEN_IPSEC, "192.168.0.1", "192.168.0.2", true},
		{false, REACH_SEEN_SYN, "10.244.1.1", "10.244.2.7", false},
		{false, REACH_SEEN_SYN, "192.168.0.1", "10.244.2.7", false},
		{false, REACH_SEEN_SOLICITATION, "::", "10.244.2.255", false},
		{true, REACH_SEEN_SYN, "10.244.9.2", "10.244.1.7", true},
		{true, REACH_SEEN_SYN, "10.244.1.1", "10.244.1.252", false},
		{true, REACH_SEEN_SYN, "198.51.100.1", "10.244.1.7", false},
		{true, REACH_SEEN_SOLICITATION, "::", "10.244.1.254", false},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const bool in = rows[i].is_inbound;
		struct node n = {.drops = {!in, in}};
		struct forward_probe w = {0};

		print_message("row %zu\n", i);
		assert_true(reach_is_cut_off(probe(&w, &n)));
		n.other = (struct reach_seen){
			rows[i].kind, {ip(rows[i].from), ip(rows[i].to), 80}, LINK + in, true, in};
		assert_int_equal(reach_is_cut_off(probe(&w, &n)), !rows[i].ends);
		n.other.link = n.other.leaves = 0; /* it is quiet now */
		assert_int_equal(reach_is_cut_off(probe(&w, &n)), !rows[i].ends);
	}
}

static void a_pod_that_gets_out_does_not_hide_a_closed_way_in(void **state _unused_)
{
	static const struct {
		int kind;
		bool drops_inbound;
		enum reach_forward_probe is;
	} rows[] = {
		{REACH_SEEN_SYN, true, REACH_FORWARD_PROBE_NO_PATH_IN},
		{REACH_SEEN_SYN, false, REACH_FORWARD_PROBE_UNKNOWN},
		{REACH_SEEN_IPSEC, true, REACH_FORWARD_PROBE_UNKNOWN},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const struct reach_syn syn = {ip("10.244.1.2"), ip("10.244.2.7"), 80};
		struct node n = {.drops = {true, rows[i].drops_inbound},
				 .other = {rows[i].kind, syn, LINK, true}};
		struct forward_probe w = {0};

		print_message("row %zu\n", i);
		assert_int_equal(probe(&w, &n), rows[i].is);
		n.other = (struct reach_seen){0};
		assert_int_equal(probe(&w, &n), rows[i].is);
		assert_int_equal(probe(&w, &(struct node){0}), REACH_FORWARD_PROBE_PASSES);
	}
}

static void each_second_round_has_a_probe(void **state _unused_)
{
	struct forward_probe w = {0};

	assert_true(forward_probe_is_due(&w, 0, 3000));
	assert_true(forward_probe_is_due(&w, 0, 6000)); /* nothing is known yet */
	probe(&w, &(struct node){0});
	assert_false(forward_probe_is_due(&w, 0, 26000));
	assert_true(forward_probe_is_due(&w, 0, 46000));
	assert_true(forward_probe_is_due(&w, 1, 66000)); /* another firewall */
	probe(&w, &(struct node){.drops = {true}});
	assert_true(forward_probe_is_due(&w, 1, 86000));
	forward_probe_begin(&w.of[IPV4], &(struct forward_probe_route){.link = LINK});
	assert_false(forward_probe_is_due(&w, 1, 186000));
	forward_probe_wait_for_link(&w);
	assert_int_equal(forward_probe_wait_ms(&w), FORWARD_PROBE_AGAIN_MS);
	forward_probe_wait_for_link(&w);
	assert_int_equal(forward_probe_wait_ms(&w), 0);
	assert_int_equal(w.of[IPV4].state, REACH_FORWARD_PROBE_NO_PATH_OUT);
	forward_probe_begin(&w.of[IPV4], &(struct forward_probe_route){.link = 0});
	assert_int_equal(w.of[IPV4].state, REACH_FORWARD_PROBE_UNKNOWN);
}

/* The fault begins right after a probe, and no note on the firewall changes. */
static void a_fault_shows_within_a_minute(void **state _unused_)
{
	for (int in = 0; in < 2; in++) {
		struct node n = {.drops = {!in, true}};
		uint64_t after_ms = 0;
		struct forward_probe w = {0};

		assert_true(forward_probe_is_due(&w, 0, 1000));
		probe(&w, &(struct node){0});
		while (after_ms < 600000 && !forward_probe_is_due(&w, 0, 1000 + after_ms))
			after_ms += REACH_EVERY_MS;
		assert_int_equal(probe(&w, &n), in ? REACH_FORWARD_PROBE_NO_PATH_IN
						   : REACH_FORWARD_PROBE_NO_PATH_OUT);
		assert_in_range(after_ms + n.n_waits * FORWARD_PROBE_AGAIN_MS, 1, 50000);
	}
}

static void a_plain_route_needs_a_peer_that_answers(void **state _unused_)
{
	const struct ip to = ip("10.244.2.0");
	const struct reach_peer peers[] = {{.to = to, .state = REACH_SILENT},
					   {.to = to},
					   {.to = to, .state = REACH_ANSWERS, .n_lost = 1},
					   {.to = to, .state = REACH_ANSWERS}};

	assert_ptr_equal(forward_probe_peer(peers, 4, false, true, 0), &peers[1]);
	assert_ptr_equal(forward_probe_peer(peers, 4, false, false, 0), &peers[3]);
	assert_null(forward_probe_peer(peers, 4, true, true, 0));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(what_nodes_show),
		cmocka_unit_test(only_free_addresses_are_used),
		cmocka_unit_test(a_pod_that_gets_through_ends_the_alarm),
		cmocka_unit_test(a_pod_that_gets_out_does_not_hide_a_closed_way_in),
		cmocka_unit_test(each_second_round_has_a_probe),
		cmocka_unit_test(a_fault_shows_within_a_minute),
		cmocka_unit_test(a_plain_route_needs_a_peer_that_answers),
	};

	return cmocka_run_group_tests(tests, NULL, NULL);
}
