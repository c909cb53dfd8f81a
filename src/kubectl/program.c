/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/program.h"

#include <string.h>

#include "kubectl/complete.h"
#include "kubectl/usage.h"

#define COMPLETER	 "kubectl_complete"
#define COMPLETE_COMMAND "__complete" /* selects completion if a launcher cannot set argv[0] */
#define COMPLETE_S	 5

/* Returns whether the output may be laid out for a terminal. Users save or paste the output of
 * --facts, --fix and `bundle`, so those lines must not be wrapped. */
static bool is_for_terminal(const struct request *r)
{
	const bool is_bundle = r->command && strcmp(r->command->name, "bundle") == 0;

	return !is_bundle && !request_has(r, "--facts") && !request_has(r, "--fix");
}

static int run(struct session *s, struct words words)
{
	const struct request *r = &s->request;
	struct err err;
	const int parsed = request_parse(words, &s->lasting, &s->request, &err);

	output_init(&s->output, &(struct output_conf){.cluster_flags = r->cluster_flags,
						      .lays_out = is_for_terminal(r),
						      .shows_progress = !r->is_verbose});
	if (parsed < 0)
		return session_fail(s, "%s", err.text);
	if (r->command && !r->wants_help)
		return r->command->run(s);
	usage_print(r->command, r->wants_help ? &s->output.data : &s->output.notes);
	return r->wants_help ? 0 : SESSION_EXIT_CANNOT;
}

static void complete(struct session *s, struct words words)
{
	s->request.timeout_s = COMPLETE_S;
	output_init(&s->output, &(struct output_conf){.cluster_flags = ""});
	complete_print(s, words);
}

static bool is_completer(const char *path)
{
	const char *found = strstr(path, COMPLETER);

	return found && !strpbrk(found, "/\\");
}

int program_run(const char *name, struct words words)
{
	struct session s = {0};
	int code = 0;

	if (is_completer(name))
		complete(&s, words);
	else if (words.n && strcmp(words.v[0], COMPLETE_COMMAND) == 0)
		complete(&s, (struct words){words.v + 1, words.n - 1});
	else
		code = run(&s, words);
	session_check_interrupt(&s);
	if (code < 0)
		buffer_printf(&s.output.notes, "kubectl-loden: %s\n", s.failure);
	session_fini(&s);
	return code < 0 ? SESSION_EXIT_CANNOT : code;
}
