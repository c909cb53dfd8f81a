/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/nodes.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

#include "agent/control/control.h"
#include "agent/options/opts.h"
#include "cli/commands.h"
#include "core/reach/survey.h"
#include "os/agent_socket.h"
#include "os/probe/ping.h"
#include "wire/status/nodes.h"

#define EVERY_MS 50 /* the pause between two probes: 20 packets a second */
#define LAST_MS	 500
#define NO_NODE	 "No other node is known yet."

struct tour {
	struct ping ping;
	struct survey_node *nodes; /* allocated with realloc() */
	size_t n, room;
	/* For each node, when its probe was sent, by ping_now_us(). Allocated with realloc(). */
	uint64_t *sent_us;
	uint16_t pass;
};

/* ---- packets ---- */

static void on_packet(void *arg, const struct ping_echo *e)
{
	struct tour *t = arg;

	for (size_t i = 0; i < t->n && !e->request && e->number == t->pass; i++) {
		struct survey_node *n = &t->nodes[i];

		if (!n->sent_bytes || !ip_eq(&n->to, &e->from))
			continue;
		n->answered = true;
		if (n->sent_bytes == REACH_SMALL_BYTES)
			n->took_us =
				e->at_us > t->sent_us[i] ? (uint32_t)(e->at_us - t->sent_us[i]) : 1;
		return;
	}
}

static void wait_ms(struct tour *t, unsigned ms)
{
	const struct timespec pause = {.tv_sec = ms / 1000, .tv_nsec = ms % 1000 * 1000000L};

	nanosleep(&pause, NULL);
	ping_read(&t->ping, on_packet, t);
}

/* Shows the progress on standard error, if that is a terminal. */
static void show_progress(const struct tour *t, size_t i)
{
	if (isatty(STDERR_FILENO))
		fprintf(stderr, i < t->n ? "\rpass %u: %zu of %zu nodes " : "\r\033[K", t->pass, i,
			t->n);
}

/* Pings each node that still needs a probe, and waits for the replies. Returns false if no node
 * needed one. */
static bool make_pass(struct tour *t)
{
	bool asks = false;

	t->pass++;
	for (size_t i = 0; i < t->n; i++) {
		const uint32_t size = survey_next_size(&t->nodes[i]);

		if (!size)
			continue;
		asks = true;
		show_progress(t, i);
		t->sent_us[i] = ping_now_us();
		ping_send(&t->ping, &t->nodes[i].to, t->pass, size);
		wait_ms(t, EVERY_MS);
	}
	/* Waits for the replies of the nodes that were probed last. The other replies have arrived
	 * by now. */
	for (unsigned ms = 0; asks && ms < LAST_MS; ms += EVERY_MS) {
		bool waits = false;

		for (size_t i = 0; i < t->n; i++)
			waits |= t->nodes[i].sent_bytes && !t->nodes[i].answered;
		if (!waits)
			break;
		wait_ms(t, EVERY_MS);
	}
	for (size_t i = 0; i < t->n; i++)
		survey_end_pass(&t->nodes[i]);
	return asks;
}

/* ---- the list ---- */

static void add(struct tour *t, const struct survey_node *n)
{
	if (t->n == t->room) {
		t->room = MAX(2 * t->room, (size_t)64);
		t->nodes = MUST(realloc(t->nodes, t->room * sizeof(*t->nodes)));
		t->sent_us = MUST(realloc(t->sent_us, t->room * sizeof(*t->sent_us)));
	}
	t->nodes[t->n++] = *n;
}

/* Reads the agent's list of peers. An older agent answers this request with an error message. */
static int list(struct tour *t, const char *run_dir, struct err *err)
{
	int code;
	FILE *answer = agent_socket_ask(run_dir, "peers\n", &code, err);
	struct survey_node n;
	char line[200];

	if (!answer)
		return -EPROTO;
	while (fgets(line, sizeof(line), answer)) {
		if (code == CONTROL_READY && survey_read(line, &n))
			add(t, &n);
		else if (code != CONTROL_READY)
			err_set(err, 0, "%.*s", (int)strcspn(line, "\n"), line);
	}
	if (agent_socket_close(answer, err) < 0)
		return -EPIPE;
	return code == CONTROL_READY ? 0 : -EPROTO;
}

/* Adds the time of each peer's last WireGuard handshake. Returns false if the backend has no
 * handshakes. Call it after the probes, because probes cause handshakes. */
static bool add_handshakes(const char *run_dir, struct reach_peer *peers, size_t n)
{
	int code;
	FILE *answer = agent_socket_ask(run_dir, "handshakes\n", &code, NULL);
	struct reach_handshakes all = {0};
	struct arena arena = {0};
	struct err err;
	char line[200];

	while (answer && code == CONTROL_READY && fgets(line, sizeof(line), answer)) {
		char *rest, *word = strtok_r(line, " ", &rest);
		const long long age_s = word ? strtoll(rest, NULL, 10) : -1;
		const struct reach_handshake last = {
			age_s < 0 ? REACH_HANDSHAKE_NEVER : REACH_HANDSHAKE_MADE,
			word && strstr(rest, "relay"), (uint32_t)MAX(age_s, 0)};
		struct cidr subnet;

		if (word && cidr_parse(word, &subnet))
			reach_handshakes_add(&all, &subnet, last, &arena);
	}
	if (agent_socket_close(answer, &err) < 0)
		fprintf(stderr, "Warning: some handshakes are unknown: %s\n", err.text);
	reach_handshakes_give(&all, peers, n);
	arena_fini(&arena);
	return all.n > 0;
}

static void print(const struct tour *t, const char *run_dir, bool json)
{
	struct reach_peer *found = MUST(calloc(t->n + 1, sizeof(*found)));
	char line[400], *text;
	unsigned flags;

	survey_results(t->nodes, t->n, found);
	flags = add_handshakes(run_dir, found, t->n) ? REACH_WITH_HANDSHAKE : 0;
	if (json) {
		text = nodes_json(found, t->n, 0, t->n ? "" : NO_NODE);
		puts(text);
		free(text);
	} else if (!t->n) {
		puts(NO_NODE);
	} else {
		reach_format_head(0, flags, &TEXT(line));
		fputs(line, stdout);
	}
	for (size_t i = 0; i < t->n && !json; i++) {
		reach_format(&found[i], 0, flags, &TEXT(line));
		fputs(line, stdout);
	}
	free(found);
}

static int measure_all(const char *run_dir, bool json)
{
	struct tour t = {.n = 0};
	struct err err = {""};

	if (list(&t, run_dir, &err) < 0 || ping_open(&t.ping, &err) < 0) {
		fprintf(stderr, "loden nodes: %s\n", err.text);
		free(t.nodes);
		free(t.sent_us);
		return CONTROL_NO_AGENT;
	}
	while (make_pass(&t))
		;
	show_progress(&t, t.n);
	print(&t, run_dir, json);
	ping_close(&t.ping);
	free(t.nodes);
	free(t.sent_us);
	return 0;
}

int nodes_main(int argc, char *argv[])
{
	const bool all = opts_take(&argc, argv, "all"), json = opts_take(&argc, argv, "json");
	struct opts o;
	struct err err;

	if (opts_parse_command(argc, argv, NULL, &o, &err) < 0) {
		fprintf(stderr, "loden nodes: %s\nSee: loden nodes --help\n", err.text);
		return CONTROL_NO_AGENT;
	}
	if (o.help) {
		puts("Usage: loden nodes [--all] [--json] [--run-dir DIR]\n"
		     "Shows connectivity to the few other nodes that this one probes.\n"
		     "  --all   probe all nodes now, at 20 packets a second\n"
		     "  --json  print the results as JSON\n"
		     "Exit code: 0 success, 2 no agent answers.");
		return 0;
	}
	return all ? measure_all(o.run_dir, json)
		   : commands_relay("nodes", json ? "nodes json\n" : "nodes\n", o.run_dir);
}
