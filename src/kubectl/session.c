/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/session.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "kubectl/messages.h"

#define FAILURE_SIZE 2000

int session_fail(struct session *s, const char *fmt, ...)
{
	char text[FAILURE_SIZE];
	va_list ap;

	va_start(ap, fmt);
	vsnprintf(text, sizeof(text), fmt, ap);
	va_end(ap);
	s->failure = arena_strdup(&s->lasting, text);
	return -EIO;
}

struct buffer *session_remarks(struct session *s)
{
	return s->request.json || s->prints_document ? &s->output.notes : &s->output.text;
}

const char *session_new_name(struct session *s, const char *purpose)
{
	return arena_printf(&s->lasting, "loden-%s-%08x", purpose, (unsigned)system_random());
}

/* ---- temporary objects ---- */

void session_delete_later(struct session *s, struct words words, const char *warning)
{
	struct session_deletion *d = arena_new(&s->lasting, struct session_deletion);

	d->words = words_join(&s->lasting, words, WORDS("--wait=false"));
	d->warning = warning;
	d->earlier = s->deletions;
	s->deletions = d;
}

void session_delete_now(struct session *s, struct session_deletion *kept)
{
	_cleanup_(buffer_fini) struct buffer yes = {0};
	struct kubectl_call **calls = NULL;
	size_t n = 0, room = 0;

	/* Answer "y", because a kuberc can make `delete` interactive. Old versions of kubectl
	 * reject --interactive=false. */
	buffer_add_line(&yes, "y");
	for (const struct session_deletion *d = s->deletions; d != kept; d = d->earlier) {
		calls = arena_room(&s->a, calls, n, &room, sizeof(struct kubectl_call *));
		calls[n++] = call_start(s, (struct call_conf){.input = &yes}, d->words);
	}
	/* Remove a deletion from the list only after it has ended, so that the cleanup after an
	 * interrupt repeats unfinished deletions. */
	for (size_t i = 0; i < n; i++, s->deletions = s->deletions->earlier) {
		if (!call_wait(s, calls[i]) && s->deletions->warning)
			buffer_printf(&s->output.notes, "%s: %s\n", s->deletions->warning,
				      messages_reason(calls[i], &s->a));
	}
}

/* ---- the end ---- */

void session_end_round(struct session *s, int result, unsigned pause_ms)
{
	if (result < 0 && !s->is_retrying)
		buffer_printf(&s->output.notes, "Trying again after an error: %s\n", s->failure);
	s->is_retrying = result < 0;
	s->saw_outage = false;
	calls_fini(&s->calls);
	arena_reset(&s->a);
	calls_sleep(s, pause_ms);
}

static void clean_up(struct session *s)
{
	system_ignore_interrupts();
	s->is_ending = true;
	s->output.is_quiet = false;
	calls_fini(&s->calls);
	session_delete_now(s, NULL);
	calls_fini(&s->calls);
	if (s->context.relaxed)
		remove(s->context.relaxed);
	output_fini(&s->output);
}

void session_check_interrupt(struct session *s)
{
	const int error = output_flush(&s->output);
	const bool has_reader_left = error == EPIPE || error == EINVAL; /* Windows reports EINVAL */

	if (s->is_ending || (!error && !system_is_interrupted()))
		return;
	clean_up(s);
	if (!error || error == EINTR || has_reader_left)
		exit(SESSION_EXIT_INTERRUPTED);
	fprintf(stderr, "kubectl-loden: cannot write the output: %s\n", strerror(error));
	exit(SESSION_EXIT_CANNOT);
}

void session_fini(struct session *s)
{
	clean_up(s);
	arena_fini(&s->a);
	arena_fini(&s->lasting);
}
