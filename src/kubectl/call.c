/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/call.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "kubectl/messages.h"
#include "kubectl/session.h"

#define TICK_MS	       50 /* the interval at which deadlines are checked */
#define PIECE_BYTES    (64u << 10)
#define LOGGED_COLUMNS 110

/* ---- one call ---- */

static void log_call(struct session *s, struct words words)
{
	char line[LOGGED_COLUMNS + 1] = "";
	struct text t = TEXT(line);

	for (size_t i = 0; i < words.n; i++)
		text_add(&t, "%s%s", i ? " " : "", words.v[i]);
	for (char *c = line; (c = strchr(c, '\n'));)
		*c = ' ';
	buffer_printf(&s->output.notes, "+ kubectl %s\n", line);
}

static void end(struct kubectl_call *c, int code)
{
	if (c->child)
		system_release(TAKE_PTR(c->child));
	c->code = code;
}

static struct system_child *start_program(const struct session *s, const struct kubectl_call *c,
					  const char *program)
{
	_cleanup_(arena_fini) struct arena a = {0};
	struct words first = words_join(&a, WORDS(program), s->request.connection);
	const bool has_input = c->conf.awaits_input || (c->conf.input && c->conf.input->len);

	if (has_input && s->context.relaxed)
		first = words_join(&a, first, WORDS("--kubeconfig", s->context.relaxed));
	return system_start(words_join(&a, first, c->words).v,
			    c->conf.waits_for_user || (s->context.needs_terminal && !has_input));
}

static void begin(struct session *s, struct kubectl_call *c)
{
	/* kubectl sets KUBECTL_PATH for its plugins. The PATH is tried first, because KUBECTL_PATH
	 * may point to a multi-call binary that acts as kubectl only when called "kubectl". */
	const char *caller = getenv("KUBECTL_PATH");

	if (s->request.is_verbose)
		log_call(s, c->words);
	c->child = start_program(s, c, "kubectl");
	if (!c->child && caller)
		c->child = start_program(s, c, caller);
	if (!c->child) {
		c->start_error = errno;
		buffer_printf(&c->err, "cannot start kubectl: %s\n", strerror(c->start_error));
		end(c, CALL_NOT_STARTED);
	}
	call_extend(c, c->conf.limit_s ?: s->request.timeout_s);
}

static void write_input(struct kubectl_call *c)
{
	const size_t n = c->conf.input ? c->conf.input->len : 0;

	if (c->n_sent < n)
		c->n_sent += system_write(c->child, c->conf.input->text + c->n_sent, n - c->n_sent);
	if (c->n_sent == n && !c->conf.awaits_input)
		system_close_input(c->child);
}

static void add_without_nul(struct buffer *b, const char *bytes, size_t n)
{
	for (const char *nul; (nul = memchr(bytes, '\0', n)); bytes = nul + 1) {
		buffer_add(b, bytes, (size_t)(nul - bytes));
		n -= (size_t)(nul + 1 - bytes);
	}
	buffer_add(b, bytes, n);
}

static bool has_printed_too_much(const struct kubectl_call *c)
{
	return c->out.len > LIMIT_CALL_OUTPUT_BYTES || c->err.len > LIMIT_CALL_ERROR_BYTES;
}

static bool is_late(const struct session *s, const struct kubectl_call *c)
{
	const uint64_t deadline_ms = MIN(c->deadline_ms, s->deadline_ms ?: UINT64_MAX);

	return !c->conf.waits_for_user && system_now_ms() > deadline_ms;
}

static void time_out(const struct session *s, struct kubectl_call *c)
{
	buffer_printf(&c->err, "\ntimed out; --timeout is %u s\n", s->request.timeout_s);
	end(c, CALL_KILLED);
}

/* Reads one chunk each from kubectl's standard output and standard error. Returns whether any bytes
 * were read. */
static bool read_output(struct kubectl_call *c)
{
	bool any = false;

	for (enum system_stream i = 0; i < SYSTEM_STREAM__COUNT; i++) {
		char piece[PIECE_BYTES];
		const size_t n = system_read(c->child, i, piece, sizeof(piece));

		if (n && c->conf.on_bytes[i])
			c->conf.on_bytes[i](c->conf.arg, piece, n);
		else if (n)
			add_without_nul(i == SYSTEM_OUT ? &c->out : &c->err, piece, n);
		any |= n > 0;
	}
	return any;
}

/* Reads and writes the call's pipes, and ends the call if kubectl has exited or exceeds a limit.
 * Does not wait for EOF, because a program that kubectl has started may keep the pipes open. */
static void advance(const struct session *s, struct kubectl_call *c)
{
	const int code = system_exit_code(c->child);
	const bool has_read = read_output(c);

	write_input(c);
	if (has_printed_too_much(c)) {
		call_release(c);
		buffer_printf(&c->err, "it has printed more than %u MiB, or %u MiB of errors\n",
			      LIMIT_CALL_OUTPUT_BYTES >> 20, LIMIT_CALL_ERROR_BYTES >> 20);
		end(c, CALL_KILLED);
	} else if (code >= 0 && !has_read) {
		end(c, code);
	} else if (code < 0 && is_late(s, c)) {
		time_out(s, c);
	}
}

/* ---- all calls ---- */

static void begin_queued(struct session *s)
{
	struct calls *all = &s->calls;

	for (; all->queued && all->n_running < SYSTEM_CHILDREN_MAX;
	     all->queued = all->queued->next) {
		struct kubectl_call *c = all->queued;

		if (c->code < 0 && s->deadline_ms && system_now_ms() > s->deadline_ms)
			time_out(s, c);
		if (c->code < 0)
			begin(s, c);
		if (c->child)
			all->running[all->n_running++] = c;
	}
}

static void step(struct session *s, unsigned most_ms)
{
	struct system_child *children[SYSTEM_CHILDREN_MAX];
	struct calls *all = &s->calls;
	size_t n = 0;

	for (size_t i = 0; i < all->n_running; i++) {
		children[i] = all->running[i]->child;
		write_input(all->running[i]);
	}
	session_check_interrupt(s);
	output_tick(&s->output);
	system_wait(children, all->n_running, MIN(most_ms, (unsigned)TICK_MS));
	session_check_interrupt(s);
	for (size_t i = 0; i < all->n_running; i++) {
		advance(s, all->running[i]);
		if (all->running[i]->child)
			all->running[n++] = all->running[i];
	}
	all->n_running = n;
	begin_queued(s);
}

static struct kubectl_call *add_call(struct session *s)
{
	struct kubectl_call *c = arena_new(&s->a, struct kubectl_call);
	struct calls *all = &s->calls;

	*(all->last ? &all->last->next : &all->first) = c;
	all->last = c;
	all->queued = all->queued ?: c;
	return c;
}

struct kubectl_call *call_start(struct session *s, struct call_conf conf, struct words words)
{
	struct kubectl_call *c = add_call(s);

	c->code = -1;
	c->conf = conf;
	c->words = words_join(&s->a, words, (struct words){0});
	begin_queued(s);
	return c;
}

struct kubectl_call *call_refuse(struct session *s, const char *reason)
{
	struct kubectl_call *c = add_call(s);

	c->code = 1;
	buffer_add_line(&c->err, reason);
	return c;
}

bool call_wait(struct session *s, struct kubectl_call *c)
{
	while (c->code < 0)
		step(s, TICK_MS);
	s->saw_outage |= c->code == CALL_KILLED || messages_is_outage(buffer_text(&c->err));
	return c->code == 0;
}

struct kubectl_call *call_run(struct session *s, const struct buffer *input, struct words words)
{
	struct kubectl_call *c = call_start(s, (struct call_conf){.input = input}, words);

	call_wait(s, c);
	return c;
}

bool call_wait_for_line(struct session *s, struct kubectl_call *c, const char *line)
{
	while (!text_has_line(buffer_text(&c->out), line, strlen(line))) {
		if (c->code >= 0)
			return false;
		step(s, TICK_MS);
	}
	return true;
}

void call_send(struct session *s, struct kubectl_call *c, const struct buffer *input)
{
	c->conf.input = input;
	c->conf.awaits_input = false;
	call_extend(c, s->request.timeout_s);
}

void call_extend(struct kubectl_call *c, unsigned limit_s)
{
	c->deadline_ms = system_now_ms() + limit_s * 1000ull;
}

void call_release(struct kubectl_call *c)
{
	buffer_fini(&c->out);
	buffer_fini(&c->err);
}

void calls_sleep(struct session *s, unsigned ms)
{
	const uint64_t end_ms = system_now_ms() + ms;

	for (uint64_t now_ms; (now_ms = system_now_ms()) < end_ms;)
		step(s, (unsigned)(end_ms - now_ms));
}

void calls_fini(struct calls *all)
{
	for (struct kubectl_call *c = all->first; c; c = c->next) {
		end(c, CALL_KILLED);
		call_release(c);
	}
	*all = (struct calls){0};
}
