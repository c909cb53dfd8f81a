/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/report.h"

#include <errno.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

#include "agent/control/control.h"
#include "cli/cluster.h"
#include "cli/commands.h"
#include "cli/deniers.h"
#include "cli/flow_input.h"
#include "view/report_page.h"

#define EXIT_CANNOT 2
/* The sizes of static buffers. Only the pages that are actually written use memory. */
#define INPUT_SIZE  (4u << 20)
#define OUTPUT_SIZE (16u << 20)

static int read_nodes(struct node_records *all, struct report_input *ret, struct err *err)
{
	static char buf[INPUT_SIZE];
	struct text input = TEXT(buf);
	char line[1024];

	while (!input.cut && fgets(line, sizeof(line), stdin)) {
		if (strcmp(line, "@flows\n") == 0) {
			struct overview judged;

			report_input_read(buf, all);
			judged = overview(all, 0, &all->a);
			return report_input_select(&judged, &all->a, ret, err);
		}
		text_add(&input, "%s", line);
	}
	if (input.cut)
		return err_set(err, -E2BIG, "the nodes' status exceeds %u MiB", INPUT_SIZE >> 20);
	return err_set(err, -EPIPE, "the input is truncated. Try again");
}

static int print_page(int argc, char *argv[], struct arena *a, struct err *err)
{
	static char buf[OUTPUT_SIZE];
	_cleanup_(node_records_fini) struct node_records records = {0};
	struct text page = TEXT(buf);
	struct report_page p = {.now_s = time(NULL)};
	struct flow_query_flags flags = {.since = opts_take_value(&argc, argv, "since")};
	struct flow_query q;
	struct opts o;
	int r;

	p.cluster = opts_take_value(&argc, argv, "cluster");
	p.namespace = flags.namespace = opts_take_value(&argc, argv, "namespace");
	r = opts_parse_command(argc, argv, NULL, &o, err)
		    ?: flow_query_parse(&flags, (uint32_t)p.now_s, a, &q, err);
	if (r == 0)
		r = read_nodes(&records, &p.input, err);
	if (r == 0)
		r = flow_input_read(stdin, &(struct combine){a, q.since_s, &q.filter}, &p.history,
				    err);
	if (r != 0)
		return r;
	if (deniers_name(&p.history, &o, a, err) < 0)
		p.no_policies = arena_strdup(a, err->text);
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

int report_records(const struct opts *o)
{
	struct err err;

	puts("@status");
	if (commands_relay("status", "status json\n", o->run_dir) == CONTROL_NO_AGENT)
		return CLUSTER_CANNOT;
	puts("@nodes");
	commands_relay("nodes", "nodes json\n", o->run_dir);
	puts("@flows");
	if (flow_input_export(o, 0, &err) == 0)
		return 0;
	fprintf(stderr, "%s\n", err.text);
	return CLUSTER_CANNOT;
}
