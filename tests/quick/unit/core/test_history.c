/* SPDX-License-Identifier: Apache-2.0 */
#include "core/status/history.h"

#include <setjmp.h>
#include <stdarg.h>
#include <stdio.h>
#include <string.h>

#include <cmocka.h>

#include "with_arena.h"

#define HEAD HISTORY_FIRST_LINE
#define T0   1797766200 /* 12:30:00 */

static void as_utc(int64_t at_s, struct history_time *ret)
{
	const int s = (int)((at_s - T0) + 12 * 3600 + 30 * 60);

	*ret = (struct history_time){2026,	  12,	  20 + s / 86400, s / 3600 % 24,
				     s / 60 % 60, s % 60, "UTC"};
}

static struct history read_all(const char *old, const char *file)
{
	struct history h = {0};

	history_read(arena_strdup(&arena, old), strlen(old), &h, &arena);
	history_read(arena_strdup(&arena, file), strlen(file), &h, &arena);
	history_explain(&h, &arena);
	return h;
}

static const char *report(const struct history *h)
{
	static char buf[20000];

	buf[0] = '\0';
	history_report(h, as_utc, &TEXT(buf));
	return buf;
}

static void a_night_is_told_in_a_few_lines(void **state _unused_)
{
	const struct history h = read_all(
		HEAD
		"1797766200 0000000 000001 - agent.start version=0.1.0 boot=aa\n"
		"1797766260 0000185 000012 - plan.repair ops=3 first=\"route.add 10.244.1.0/24 "
		"dev \"odd\" x\" pid=7 comm=\"ip\" unit=\"session-4.scope\"\n"
		"1797766270 0000000 000001 - plan.repair ops=1 first=\"link.set flannel.1\"\n"
		"1797766271 0000000 000001 - plan.repair ops=1 first=\"route.add x\"\n"
		"1797766272 0000000 000001 - plan.repair ops=1 first=\"route.add y\"\n",
		HEAD
		"1797767000 0000420 000001 - node.silent node=10.0.0.2 subnet=10.244.2.0/24 "
		"small=lost\n"
		"1797767100 0000000 000001 + node.silent node=10.0.0.3 subnet=10.244.3.0/24 "
		"small=answered\n"
		"1797767200 0000030 000001 - kube.down problem=\"refused \"so\" it=is\"\n"
		"1797767300 0000030 000002 - etcd.down problem=\"refused\"\n"
		"1797767400 0000060 000001 - agent.unready problem=\"configuration: no Network\"\n"
		"1797767500 0000000 000001 - hostports.restored n=2 by=\"77 iptables\"\n"
		"1797767501 0000000 000001 - hostports.restored n=2 by=\"0 \"\n"
		"1797767502 0000000 000001 - hostports.removed n=2 first=80\n"
		"1797767503 0000000 000001 - hostports.removed n=1 first=81\n"
		"1797767510 0000000 000001 - cni.installed file=/opt/cni/bin/x why=\"it was "
		"missing\"\n");

	assert_string_equal(
		report(&h),
		"2026-12-20 UTC\n"
		"12:30:00                     agent started, version 0.1.0\n"
		"12:31:00  12 times in 3 min  repaired: route.add 10.244.1.0/24 dev \"odd\" x and "
		"more; changed by ip (session-4.scope)\n"
		"12:31:10                     repaired: link.set flannel.1\n"
		"12:31:11  2 times in 1.0 s   repaired: route.add x\n"
		"12:43:20  7 min              node 10.0.0.2 (10.244.2.0/24) did not answer\n"
		"12:45:00  ongoing            node 10.0.0.3 (10.244.3.0/24) did not answer large "
		"packets\n"
		"12:46:40  30 s               the API server did not answer: refused \"so\n"
		"12:48:20  2 times in 30 s    etcd did not answer: refused\n"
		"12:50:00  60 s               NOT READY: configuration: no Network\n"
		"12:51:40  2 times in 1.0 s   repaired: host ports of pods; changed by iptables\n"
		"12:51:42                     removed host port 80 and more: its pod is gone\n"
		"12:51:43                     removed host port 81: its pod is gone\n"
		"12:51:50                     installed /opt/cni/bin/x: it was missing\n");
}

static const char *drop(const char *from, const char *to, const char *direction)
{
	return arena_printf(&arena, "from=%s to=%s port=80/tcp direction=%s policies=default-deny",
			    from, to, direction);
}

static void drops_of_different_namespaces_stay_apart(void **state _unused_)
{
	static const struct {
		const char *from, *to, *direction;
		bool is_same;
	} rows[] = {
		{"shop/other", "192.0.2.1", "egress", true},
		{"shop2/web", "data/db", "egress", false},
		{"10.244.1.9", "data/db", "egress", false},
		{"ops/web", "data/cache", "ingress", true},
		{"shop/web", "ops/db", "ingress", false},
	};

	for (size_t i = 0; i < 2 * ARRAY_SIZE(rows); i++) {
		const char *event = i % 2 ? "policy.dropped" : "policy.would_drop";
		const char *first = drop("shop/web", "data/db", rows[i / 2].direction);
		const char *second = drop(rows[i / 2].from, rows[i / 2].to, rows[i / 2].direction);
		const struct history h =
			read_all("", arena_printf(&arena,
						  HEAD "1797766200 0000000 000001 - %s %s\n"
						       "1797766201 0000000 000001 - %s %s\n",
						  event, first, event, second));

		assert_int_equal(history_is_same_subject(history_find(event), first, second),
				 rows[i / 2].is_same);
		assert_int_equal(h.n, rows[i / 2].is_same ? 1 : 2);
	}
}

static void each_start_has_its_reason(void **state _unused_)
{
	static const struct {
		const char *before, *start, *words;
	} rows[] = {
		{"", "version=2 boot=aa",
		 "agent started after it was killed or had crashed, version 2"},
		{"1797766300 0000000 000001 - agent.stop signal=SIGTERM sender_comm=\"systemd\"\n",
		 "version=2 boot=aa", "agent started, version 2"},
		{"1797766300 0000000 000001 - agent.cannot_start why=\"no nf_tables\"\n",
		 "version=3 boot=aa", "agent started, version 3 instead of 2"},
		{"1797766300 0000000 000001 - agent.stop signal=SIGTERM sender_comm=\"systemd\"\n",
		 "version=2 boot=bb", "agent started after a reboot, version 2"},
		{"", "version=2 boot=bb",
		 "agent started after this machine lost power, was reset or crashed, version 2"},
	};

	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		char file[600];
		struct history h;

		snprintf(file, sizeof(file),
			 HEAD "1797766200 0000000 000001 - agent.start version=2 boot=aa\n"
			      "%s1797766400 0000000 000001 - agent.start %s\n",
			 rows[i].before, rows[i].start);
		h = read_all("", file);
		assert_string_equal(h.v[h.n - 1].words, rows[i].words);
	}
}

static void a_restart_loop_is_one_line(void **state _unused_)
{
	char file[4000] = HEAD;
	struct text t = {.buf = file, .size_bytes = sizeof(file), .len = strlen(HEAD)};
	struct history h;

	for (int i = 0; i < 20; i++)
		text_add(&t,
			 "%d 0000000 000001 - agent.start version=2 boot=aa\n"
			 "%d 0000000 000001 + kube.down problem=\"x\"\n",
			 T0 + i * 300, T0 + i * 300 + 1);
	h = read_all("", file);
	assert_string_equal(
		report(&h),
		"2026-12-20 UTC\n"
		"12:30:00                     agent started, version 2\n"
		"12:30:01  ongoing            the API server did not answer: x\n"
		"12:35:00  19 times in 90 min agent started after it was killed or had crashed, "
		"version 2\n");
	/* Nobody knows when the server answered again after an agent had ended. */
	text_add(&t, "%d 0000000 000001 - agent.stop signal=SIGTERM sender_comm=\"x\"\n",
		 T0 + 9000);
	h = read_all("", file);
	assert_non_null(strstr(report(&h), "until restart      the API server"));
	assert_non_null(strstr(report(&h), "agent stopped by x (SIGTERM)\n"));
}

static void two_stops_in_one_second_are_two(void **state _unused_)
{
#define RUN                                                           \
	"1797766200 0000000 000001 - agent.start version=2 boot=aa\n" \
	"1797766200 0000000 000001 - agent.stop signal=SIGTERM at=2026-12-20T11:30:00Z\n"
	char file[] = HEAD RUN RUN;

	assert_int_equal(read_all("", file).n, 4);
}

static void what_cannot_be_read_is_left_out(void **state _unused_)
{
	static const char good[] = "1797766260 0000185 000012 - etcd.down problem=\"a\x1b[2J\"\n";
	char file[800] = HEAD;
	struct history h = {0};
	size_t n = strlen(HEAD);

	memcpy(file + n, "\0\0\0\0\0\xff\n\n", 8); /* after a power failure */
	n += 8;
	n += (size_t)snprintf(file + n, sizeof(file) - n,
			      "1797766260 0000185 000012 * etcd.down x\n"
			      "1797766260 0000185 000000 - etcd.down x\n"
			      "1797766260 00001\n"
			      "1797766260 0000185 00001x - etcd.down x\n"
			      "1797766260 0000185 000012 -\n"
			      "1797766260 0000185 000012 - etcd.down\n"
			      "%s"
			      "1797766260 0000185 000012 - not.known_yet x=1\n"
			      "1797766260 0000185 000012 - etcd.do",
			      good);
	history_read(file, n, &h, &arena);
	assert_int_equal(h.n_damaged, 8);
	assert_int_equal(h.n, 1);
	assert_false(h.newer);
	history_explain(&h, &arena);
	assert_string_equal(h.v[0].words, "etcd did not answer: a?[2J");
}

static void a_newer_file_is_not_read(void **state _unused_)
{
	static const char *const files[] = {"loden history 2\nx\n", "loden history 10\nx\n"};

	for (size_t i = 0; i < ARRAY_SIZE(files); i++) {
		const struct history h = read_all("", files[i]);

		assert_true(h.newer);
		assert_int_equal(h.n_damaged, 0);
	}
}

static void since_drops_what_is_over(void **state _unused_)
{
	static const char file[] =
		HEAD "1797766200 0000000 000001 - agent.start version=2 boot=aa\n"
		     "1797766300 0000600 000001 - node.silent node=1 subnet=x small=lost\n"
		     "1797766310 0000000 000001 - plan.repair ops=1 first=\"x\"\n";
	struct history h = read_all("", file);

	assert_int_equal(history_since(&h, T0 + 600, T0 + 3600), 2);
	assert_string_equal(h.v[0].event, "node.silent");
	assert_int_equal(history_since(&h, T0 + 3000, T0 + 3600), 1);
	assert_int_equal(h.n, 0);
	assert_string_equal(report(&h), "");

	/* A clock that was years ahead: its entries are over, too. */
	h = read_all("1999999999 0000000 000001 - plan.repair ops=1 first=\"x\"\n", file);
	assert_non_null(strstr(report(&h), "(the clock was set back)\n2026-12-20 UTC\n12:30:00"));
	assert_int_equal(history_since(&h, T0, T0 + 3600), 1);
}

static void waiting_entries_come_in_their_order(void **state _unused_)
{
	const struct history h =
		read_all("", HEAD "1797766200 0000000 000001 - agent.start version=2 boot=aa\n"
				  "1797766230 0000000 000001 - plan.repair ops=1 first=\"x\"\n"
				  "1797766210 0000060 000001 - agent.unready problem=\"y\"\n");

	assert_string_equal(h.v[1].event, "agent.unready");
	assert_string_equal(h.v[2].event, "plan.repair");
}

static void a_line_is_read_as_it_was_written(void **state _unused_)
{
	const struct history_entry e = {.at_s = T0,
					.lasted_s = 4000000000u,
					.times = 4000000000u,
					.open = true,
					.event = "kube.down",
					.text = "problem=\"x\""};
	char line[HISTORY_LINE_SIZE] = "";
	struct history h = {0};
	struct text t = TEXT(line);

	history_format(&e, &t);
	assert_string_equal(line, "1797766200 9999999 999999 + kube.down problem=\"x\"\n");
	assert_string_equal(line + HISTORY_HEAD_BYTES, "kube.down problem=\"x\"\n");
	history_read(line, t.len, &h, &arena);
	assert_int_equal(h.n, 1);
	assert_true(h.v[0].open);
	assert_string_equal(h.v[0].text, e.text);
}

static void by_month(int64_t month, struct history_time *ret)
{
	*ret = (struct history_time){1970 + (int)month / 12, 1 + (int)month % 12, 1, .zone = "UTC"};
}

static void the_same_day_of_another_month_or_year_gets_a_heading(void **state _unused_)
{
	struct history_entry entries[] = {{0, .words = "a"}, {1, .words = "b"}, {13, .words = "c"}};
	char text[400];

	history_report(&(struct history){entries, 3}, by_month, &TEXT(text));
	assert_non_null(strstr(text, "1970-02-01"));
	assert_non_null(strstr(text, "1971-02-01"));
}

int main(void)
{
	const struct CMUnitTest tests[] = {
		cmocka_unit_test(a_night_is_told_in_a_few_lines),
		cmocka_unit_test(drops_of_different_namespaces_stay_apart),
		cmocka_unit_test(each_start_has_its_reason),
		cmocka_unit_test(a_restart_loop_is_one_line),
		cmocka_unit_test(two_stops_in_one_second_are_two),
		cmocka_unit_test(what_cannot_be_read_is_left_out),
		cmocka_unit_test(a_newer_file_is_not_read),
		cmocka_unit_test(since_drops_what_is_over),
		cmocka_unit_test(waiting_entries_come_in_their_order),
		cmocka_unit_test(a_line_is_read_as_it_was_written),
		cmocka_unit_test(the_same_day_of_another_month_or_year_gets_a_heading),
	};

	return cmocka_run_group_tests(tests, setup, teardown);
}
