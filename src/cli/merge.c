/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/merge.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/options/opts.h"
#include "cli/cluster.h"
#include "cli/terminal.h"
#include "view/merge.h"

struct reader {
	struct merge merge;
	bool json;
	/* The name, errors and output of the node that is being read. */
	struct buffer node, errors, text;
	int exit_code;
	struct buffer before; /* for --json: the text before the first node */
};

static void end_node(struct reader *r)
{
	const struct merge_result result = {
		.node = buffer_text(&r->node),
		.exit_code = r->exit_code,
		.errors = buffer_text(&r->errors),
		.text = buffer_text(&r->text),
	};

	if (!r->json && r->node.len)
		merge_node(&r->merge, result.node);
	if (!r->json)
		merge_text(&r->merge, result.text);
	else if (r->node.len)
		merge_result(&r->merge, &result);
	else
		buffer_add_text(&r->before, result.text);
	buffer_fini(&r->node);
	buffer_fini(&r->errors);
	buffer_fini(&r->text);
	r->exit_code = -1;
}

static void read_line(struct reader *r, const char *line)
{
	const char *value = line + strcspn(line, " ") + !!strchr(line, ' ');

	if (text_begins(line, "@node ")) {
		end_node(r);
		buffer_add_text(&r->node, value);
	} else if (text_begins(line, "@faults ")) {
		r->merge.conf.last_rank = MIN(text_number(value), (uint64_t)TAGS_SUMMARY);
	} else if (text_begins(line, "@exit ")) {
		r->exit_code = (int)MIN(text_number(value), (uint64_t)UINT8_MAX);
	} else if (text_begins(line, "@error ")) {
		buffer_add_line(&r->errors, value);
	} else {
		buffer_add_line(&r->text, line);
	}
}

int merge_main(int argc, char *argv[])
{
	struct reader r = {.json = opts_take(&argc, argv, "json"), .exit_code = -1};
	const bool with_flows = opts_take(&argc, argv, "flows");
	bool complete = false;
	char *line = NULL;

	r.merge.conf.out = terminal_stdout();
	r.merge.conf.joins_text = opts_take(&argc, argv, "common");
	r.merge.conf.namespace = opts_take_value(&argc, argv, "namespace");
	for (size_t size = 0; !complete && getline(&line, &size, stdin) > 0;) {
		line[strcspn(line, "\n")] = '\0';
		complete = strcmp(line, "@end") == 0;
		if (!complete)
			read_line(&r, line);
	}
	end_node(&r);
	if (r.json)
		merge_print_json(&r.merge, with_flows, buffer_text(&r.before));
	else
		merge_print(&r.merge);
	free(line);
	buffer_fini(&r.before);
	merge_fini(&r.merge);
	return complete ? 0 : CLUSTER_CANNOT;
}
