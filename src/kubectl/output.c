/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/output.h"

#include <errno.h>
#include <stdarg.h>
#include <stdlib.h>
#include <string.h>

#include "base/encoding.h"
#include "kubectl/system.h"

#define ERASE_LINE "\r\033[K"
#define PROGRAM	   "kubectl loden"

/* Returns the length in bytes of the character at `s`. Returns 0 for invalid UTF-8, and for a
 * control character that a terminal may act on. */
static size_t harmless_length(const unsigned char *s, size_t n)
{
	const bool is_c1_control = n > 1 && s[0] == 0xc2 && s[1] < 0xa0;

	if (*s < 0x80)
		return *s == '\t' || *s == '\n' || (*s >= ' ' && *s != 0x7f);
	return is_c1_control ? 0 : encoding_utf8_len(s, n);
}

void output_clean(const char *text, struct buffer *out)
{
	const char *end = text + strlen(text), *kept = text;

	while (text < end) {
		const size_t n = harmless_length((const unsigned char *)text, (size_t)(end - text));

		if (!n) {
			buffer_add(out, kept, (size_t)(text - kept));
			kept = text + 1;
		}
		text += n ?: 1;
	}
	buffer_add(out, kept, (size_t)(end - kept));
}

static const char *cleaned(struct output *o, const char *line)
{
	buffer_clear(&o->line);
	output_clean(line, &o->line);
	return buffer_text(&o->line);
}

static void note_write_error(struct output *o)
{
	if (!o->write_errno && ferror(stdout))
		o->write_errno = errno ?: EIO;
}

int output_flush(struct output *o)
{
	fflush(stdout);
	note_write_error(o);
	return o->write_errno;
}

static void end_progress(struct output *o)
{
	if (*o->progress)
		fputs(ERASE_LINE, stderr);
	*o->progress = '\0';
}

/* Prints a line, and inserts `flags` after the first "kubectl loden" in the line. */
static void print(struct output *o, FILE *stream, const char *line, const char *flags)
{
	const char *command = strstr(line, PROGRAM " ");
	const size_t n_before = command ? (size_t)(command - line) + strlen(PROGRAM) : 0;

	end_progress(o);
	if (stream == stderr)
		output_flush(o);
	fprintf(stream, "%.*s%s%s\n", (int)n_before, line, command ? flags : "", line + n_before);
	note_write_error(o);
}

static void on_text(void *arg, const char *line)
{
	struct output *o = arg;

	layout_line(&o->layout, cleaned(o, line));
}

static void on_laid_out(void *arg, const char *line)
{
	struct output *o = arg;

	print(o, stdout, line, o->conf.cluster_flags);
}

static void on_plain(void *o, const char *line)
{
	on_laid_out(o, cleaned(o, line));
}

static void on_data(void *o, const char *line)
{
	print(o, stdout, cleaned(o, line), "");
}

static void on_note(void *arg, const char *line)
{
	struct output *o = arg;

	if (!o->is_quiet)
		print(o, stderr, cleaned(o, line), o->conf.cluster_flags);
}

void output_init(struct output *o, const struct output_conf *conf)
{
	const bool is_dumb = strcmp(getenv("TERM") ?: "", "dumb") == 0;

	*o = (struct output){
		.text = {.on_line = on_text, .arg = o},
		.plain = {.on_line = on_plain, .arg = o},
		.data = {.on_line = on_data, .arg = o},
		.notes = {.on_line = on_note, .arg = o},
		.laid_out = {.on_line = on_laid_out, .arg = o},
		.layout = {.out = &o->laid_out},
		.conf = *conf,
		.began_ms = system_now_ms(),
	};
	o->conf.shows_progress &= system_is_terminal(stderr) && !is_dumb;
	if (conf->lays_out && system_is_terminal(stdout)) {
		o->layout.columns = system_columns();
		o->layout.colour = !is_dumb && !*(getenv("NO_COLOR") ?: "");
	}
}

void output_fini(struct output *o)
{
	struct buffer *const in_order[] = {&o->text,  &o->plain,    &o->data,
					   &o->notes, &o->laid_out, &o->line};

	for (size_t i = 0; i < ARRAY_SIZE(in_order); i++)
		buffer_fini(in_order[i]);
	end_progress(o);
}

void output_progress(struct output *o, const char *fmt, ...)
{
	va_list ap;

	if (!o->conf.shows_progress)
		return;
	va_start(ap, fmt);
	vsnprintf(o->progress, sizeof(o->progress), fmt, ap);
	va_end(ap);
	output_flush(o);
	fprintf(stderr, ERASE_LINE "%s ...", cleaned(o, o->progress));
	o->progress_ms = system_now_ms();
}

void output_tick(struct output *o)
{
	const uint64_t now_ms = system_now_ms();

	if (!*o->progress || now_ms - o->progress_ms < 1000)
		return;
	fprintf(stderr, ERASE_LINE "%s ... %u s", cleaned(o, o->progress),
		(unsigned)((now_ms - o->began_ms) / 1000));
	o->progress_ms = now_ms;
}
