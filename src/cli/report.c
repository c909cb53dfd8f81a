/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/report.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "agent/options/opts.h"
#include "cli/flow_input.h"
#include "diag/wire/report/report_page.h"

#define EXIT_CANNOT 2
/* Only the pages of these buffers that are written count as memory. */
#define INPUT_SIZE  (4u << 20)
#define OUTPUT_SIZE (16u << 20)

static int read_nodes(struct arena *a, struct report_input *ret, struct err *err)
{
	static char buf[INPUT_SIZE];
	struct text input = TEXT(buf);
	char line[1024];

	while (!input.cut && fgets(line, sizeof(line), stdin)) {
		if (strcmp(line, "@flows\n") == 0)
			return report_input_read(buf, a, ret, err);
		text_add(&input, "%s", line);
	}
	if (input.cut)
		return err_set(err, -E2BIG, "the nodes' status exceeds %u MiB", INPUT_SIZE >> 20);
	return err_set(err, -EPIPE, "the input is truncated. Try again");
}

static int print_page(int argc, char *argv[], struct arena *a, struct err *err)
{
	static char buf[OUTPUT_SIZE];
	struct text page = TEXT(buf);
	struct report_page p = {.now_s = time(NULL)};
	const char *since = opts_take_value(&argc, argv, "since");
	uint32_t since_s = 0;
	struct opts o;
	int r;

	p.cluster = opts_take_value(&argc, argv, "cluster");
	p.namespace = opts_take_value(&argc, argv, "namespace");
	r = opts_parse_command(argc, argv, NULL, &o, err) ?: flow_input_since(since, &since_s, err);
	if (r == 0)
		r = read_nodes(a, &p.input, err);
	if (r == 0)
		r = flow_input_read(stdin, since_s, a, &p.history, err);
	if (r != 0)
		return r;
	report_page_format(&p, a, &page);
	if (page.cut)
		return err_set(err, -E2BIG, "the page exceeds %u MiB. Choose one namespace with -n",
			       OUTPUT_SIZE >> 20);
	fputs(buf, stdout);
	return 0;
}

int report_main(int argc, char *argv[])
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct err err;

	if (print_page(argc, argv, &a, &err) == 0)
		return 0;
	fprintf(stderr, "%s\n", err.text);
	return EXIT_CANNOT;
}
