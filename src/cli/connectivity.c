/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/connectivity.h"

#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#include "diag/cmd/target.h"
#include "diag/core/conntest/plan.h"
#include "diag/core/conntest/report.h"
#include "diag/os/conntest/probe.h"
#include "diag/os/conntest/serve.h"
#include "diag/os/node/client.h"
#include "diag/os/node/declare.h"
#include "diag/wire/conntest/input.h"
#include "diag/wire/conntest/output.h"

#define EXIT_USAGE   2
#define EXIT_UNKNOWN 3
#define SETTLE_MS    8000
/* The size of the text buffer. The input for 5,000 nodes, with the test's objects, needs about 1
 * MiB. */
#define TEXT_SIZE    (4u << 20)

static char buffer[TEXT_SIZE];

static int read_input(struct arena *a, struct conntest_input *ret, struct err *err)
{
	char *line = buffer;

	while (fgets(line, (int)(buffer + sizeof(buffer) - line), stdin)) {
		if (strcmp(line, "end\n") == 0)
			return conntest_input_read(buffer, a, ret, err);
		line += strlen(line);
		if (line == buffer + sizeof(buffer) - 1)
			return err_set(err, -E2BIG, "the input exceeds %u MiB", TEXT_SIZE >> 20);
	}
	return err_set(err, -EPIPE, "the input is truncated. Try again");
}

/* Runs this pod's checks, each in its own process, so that their timeouts overlap. A check that
 * prints no result counts as unknown. */
static void probe(const struct conntest *test, const char *space, const char *pod)
{
	const unsigned settle_ms = client_patience(SETTLE_MS);

	for (const struct conntest_check *c = test->checks; c < test->checks + test->n_checks;
	     c++) {
		char line[1024];

		if (!c->runnable || strcmp(c->client, pod) != 0 || fork() != 0)
			continue;
		conntest_probe(c, space, settle_ms, &TEXT(line));
		_exit(write(STDOUT_FILENO, line, strlen(line)) < 0);
	}
	while (wait(NULL) > 0)
		;
}

static int report(const struct conntest *test, bool json, struct arena *a)
{
	char *text = json ? conntest_output_json(test) : NULL;

	if (!json)
		conntest_report(test, a, &TEXT(buffer));
	printf(json ? "%s\n" : "%s", text ?: buffer);
	free(text);
	return test->result == CONNTEST_UNKNOWN ? EXIT_UNKNOWN : test->result == CONNTEST_BROKEN;
}

/* Declares the addresses of a test's client pod to the agent. This step runs in the agent's pod. */
static int declare(char *addresses[])
{
	struct opts o;
	struct ip ip;

	opts_parse(1, (char *[]){(char[]){"loden"}, NULL}, &o, NULL);
	target_choose(&o);
	for (; *addresses && ip_parse(*addresses, &ip); addresses++)
		declare_test_pod(&ip);
	if (*addresses)
		fprintf(stderr, "\"%s\" is no IP address\n", TEXT_ESCAPED(*addresses));
	return *addresses ? EXIT_USAGE : 0;
}

int connectivity_main(int argc, char *argv[])
{
	const char *step = argc > 1 ? argv[1] : "", *word = argc > 2 ? argv[2] : "";
	_cleanup_(arena_fini) struct arena a = {0};
	struct conntest_input in = {0};
	struct conntest test;
	struct err err = {"this command is for the plugin. Run: kubectl loden test"};

	if (strcmp(step, "declare") == 0)
		return declare(argv + 2);
	if (strcmp(step, "serve") == 0)
		conntest_serve(word, &err);
	if (!text_has_line("nodes\nmanifests\nprobe\nfailures\nreport", step, strlen(step)) ||
	    read_input(&a, &in, &err) < 0) {
		fprintf(stderr, "%s\n", err.text);
		return EXIT_USAGE;
	}
	conntest_plan(&in, &a, &test);
	if (strcmp(step, "report") == 0)
		return report(&test, strcmp(word, "--json") == 0, &a);
	if (strcmp(step, "probe") == 0)
		probe(&test, in.space, word);
	if (strcmp(step, "manifests") == 0) {
		conntest_output_manifests(&in, &test, &TEXT(buffer));
		fputs(buffer, stdout);
	}
	for (size_t i = 0; strcmp(step, "nodes") == 0 && i < test.n_nodes; i++)
		printf("%s client-%zu\n", test.nodes[i], i);
	for (size_t i = 0; strcmp(step, "failures") == 0 && i < test.n_checks; i++) {
		const struct conntest_check *c = &test.checks[i];

		if (c->needs_why)
			printf("%s pod/%s/%s %s\n", c->key, in.space, c->client, c->destination);
	}
	return 0;
}
