/* SPDX-License-Identifier: Apache-2.0 */
/* The commands that need no cluster. */

#include <string.h>

#include "diag/core/explain/answer.h"
#include "kubectl/messages.h"
#include "kubectl/run.h"
#include "view/merge.h"

#define PIPE_COLUMNS 96 /* the line width without a terminal, the same as for `loden explain` */

int run_version(struct session *s)
{
	buffer_add_line(&s->output.data, s->request.json ? "{\"version\": \"" LODEN_VERSION "\"}"
							 : "kubectl-loden " LODEN_VERSION);
	return 0;
}

static size_t read_input(void *arg _unused_, char *buf, size_t size_bytes)
{
	return system_is_interrupted() ? 0 : fread(buf, 1, size_bytes, stdin);
}

static void on_line(void *layout, const char *line)
{
	layout_line(layout, line);
}

/* Prints the result as JSON, with the same members as the commands that run on nodes. */
static void print_json(struct session *s, int code, const char *text)
{
	_cleanup_(merge_fini) struct merge m = {.conf.out = &s->output.data};

	merge_result(&m, &(struct merge_result){"localhost", code, "", text});
	merge_print_json(&m, false, "");
}

int run_explain(struct session *s)
{
	_cleanup_(buffer_fini) struct buffer text = {0};
	struct layout layout = {&text,
				s->output.layout.columns && !s->request.json ? 0 : PIPE_COLUMNS};
	_cleanup_(buffer_fini) struct buffer out = {.on_line = on_line, .arg = &layout};
	const struct words words = words_join(&s->a, s->request.operands, (struct words){0});
	enum answer_exit code;

	if (words.n == 1 && strcmp(words.v[0], "-") == 0) {
		code = answer_log(read_input, NULL, &out);
		if (ferror(stdin))
			return session_fail(s, "cannot read the standard input");
	} else {
		code = answer_words((char *const *)words.v, &out, &text);
	}
	if (s->request.json)
		print_json(s, (int)code, buffer_text(&text));
	else
		messages_adapt_advice(buffer_text(&text), "", &s->output.text);
	return (int)code;
}
