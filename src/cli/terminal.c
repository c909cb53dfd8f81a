/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/terminal.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/text.h"
#include "view/layout.h"

/* The stages of a command's output, which passes through these members from first to last. */
struct terminal {
	struct buffer written;
	struct layout layout;
	struct buffer laid_out;
	FILE *file;
};

static void print_line(void *file, const char *line)
{
	fprintf(file ?: stdout, "%s\n", line);
}

static void on_line(void *layout, const char *line)
{
	layout_line(layout, line);
}

static ssize_t on_write(void *arg, const char *bytes, size_t n)
{
	struct terminal *t = arg;

	buffer_add(&t->written, bytes, n);
	return fflush(t->file) == 0 ? (ssize_t)n : 0;
}

bool terminal_start(const char *forced, unsigned pipe_columns)
{
	static struct terminal t;
	const char *no_colour = getenv("NO_COLOR") ?: "", *type = getenv("TERM") ?: "";
	struct layout *l = &t.layout;
	struct winsize size;

	*l = (struct layout){.out = &t.laid_out, .columns = pipe_columns};
	if (forced) {
		if (!text_take_number(&forced, UINT16_MAX, &l->columns))
			return false;
		l->colour = strcmp(forced, ",color") == 0;
		if (*forced && !l->colour)
			return false;
	} else if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0) {
		l->columns = size.ws_col ?: pipe_columns;
		l->colour = !*no_colour && strcmp(type, "dumb") != 0;
	}
	if (!l->columns && !l->colour)
		return true;
	t.written.on_line = on_line;
	t.written.arg = l;
	t.laid_out.on_line = print_line;
	t.laid_out.arg = t.file = stdout;
	stdout = MUST(fopencookie(&t, "w", (cookie_io_functions_t){.write = on_write}));
	setlinebuf(stdout);
	return true;
}

struct buffer *terminal_stdout(void)
{
	static struct buffer out = {.on_line = print_line};

	return &out;
}
