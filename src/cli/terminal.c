/* SPDX-License-Identifier: Apache-2.0 */
#include "cli/terminal.h"

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

#include "base/text.h"

#define COLUMNS_MIN 40 /* a narrower terminal has no room for an indent */
#define INDENT_MAX  32

/* Lists of words, each followed by '|'. */
static const struct {
	const char *sgr, *labels;
} colours[] = {
	{"1;31", "BROKEN|FAULT|NOT READY|ENDS|FIRST|CUT OFF|NO AGENT|AGENT DOWN|fault|failing|"},
	{"1;33", "READY, BUT|RISK|NOT SURE|ONE WAY|UNKNOWN|NOT KNOWN|PROBLEM|HINT|note|?|"},
	{"1;32", "READY|OK|ok again|ok|"},
};

static const char programs[] = "loden|kubectl|ip|nft|iptables|ip6tables|ufw|firewall-cmd|sysctl|"
			       "modprobe|systemctl|journalctl|ethtool|etcdctl|sudo|";

struct terminal {
	FILE *out;
	uint32_t columns;
	bool colour;
	bool in_yaml, in_fix; /* the previous line was */
	size_t indent;	      /* of the previous line */
	char *line;	      /* the incomplete line; owned */
	size_t len;
};

/* The length of the word of `list` with which `s` begins; 0 = none. */
static size_t match(const char *list, const char *s)
{
	for (size_t n; *list; list += n + 1) {
		n = strcspn(list, "|");
		if (strncmp(list, s, n) == 0 && (s[n] == ' ' || s[n] == ':'))
			return n;
	}
	return 0;
}

/* The column at which the text begins, after all labels. */
static size_t find_indent(const struct terminal *t, const char *line, size_t label)
{
	const size_t len = strlen(line);
	size_t indent = label ? label + strspn(line + label, ": ") : 0;

	for (size_t i = 2; i < MIN(len, (size_t)INDENT_MAX); i++) {
		if (text_begins(line + i - 2, "  ") && line[i] != ' ')
			indent = i;
	}
	/* A label that fills its column has only one space after it. */
	if (t->indent < len && indent + strcspn(line + indent, " ") + 1 == t->indent)
		return t->indent;
	return indent;
}

/* After a label, "iptables drops" begins a sentence. Without one, it would be a command. */
static bool is_command(const char *line, const char *text, const char *at)
{
	const bool is_first = at == line + strspn(line, " ");
	const bool follows_colon = at >= text + 2 && at[-2] == ':';

	if (at >= text + 5 && strncasecmp(at - 5, "run: ", 5) == 0)
		return true;
	return (is_first || follows_colon) && (match(programs, at) || at[strcspn(at, " $")] == '$');
}

/* The length of what must stay on one line. */
static size_t unbreakable(const char *line, const char *text, const char *at)
{
	const char *quote_end = *at == '`' ? strchr(at + 1, '`') : NULL;
	const char *last_word = quote_end ?: at;

	if (is_command(line, text, at))
		return strlen(at);
	return (size_t)(last_word - at) + strcspn(last_word, " ");
}

static void put_wrapped(const struct terminal *t, const char *text)
{
	const char *mark = *text == '#' ? "# " : text_begins(text, "- ") ? "  " : "";
	const size_t margin = t->indent + strlen(mark);
	size_t column = t->indent;

	for (const char *at = text; *at;) {
		size_t gap = strspn(at, " ");
		const size_t n = unbreakable(t->line, text, at + gap);

		if (n && column > margin && column + gap + n > t->columns) {
			fprintf(t->out, "\n%*s", (int)margin, mark);
			column = margin;
			at += gap;
			gap = 0;
		}
		fwrite(at, 1, gap + n, t->out);
		column += gap + n;
		at += gap + n;
	}
}

static bool may_wrap(struct terminal *t, const char *line)
{
	const size_t blanks = strspn(line, " ");
	const bool for_programs = *line == '@' || text_begins(line, "story ") || strchr(line, '\t');

	if (!*line || isupper((unsigned char)*line))
		t->in_yaml = false;
	t->in_yaml |= strcmp(line + blanks, "---") == 0;
	if (!blanks || blanks < t->indent)
		t->in_fix = match("do|next|FIRST|", line + blanks);
	if (t->columns < COLUMNS_MIN || t->in_yaml || for_programs)
		return false;
	return !t->in_fix || isupper((unsigned char)*line) || line[t->indent] == '#';
}

static void put_line(struct terminal *t, const char *line)
{
	size_t label = 0, n_written = 0;

	for (size_t i = 0; i < ARRAY_SIZE(colours) && !label; i++) {
		label = match(colours[i].labels, line);
		if (label && t->colour) {
			fprintf(t->out, "\033[%sm%.*s\033[0m", colours[i].sgr, (int)label, line);
			n_written = label;
		}
	}
	t->indent = find_indent(t, line, label);
	fwrite(line + n_written, 1, t->indent - n_written, t->out);
	if (may_wrap(t, line))
		put_wrapped(t, line + t->indent);
	else
		fputs(line + t->indent, t->out);
	fputc('\n', t->out);
}

static ssize_t on_write(void *arg, const char *bytes, size_t n)
{
	struct terminal *t = arg;

	t->line = MUST(realloc(t->line, t->len + n + 1));
	for (size_t i = 0; i < n; i++) {
		if (bytes[i] != '\n') {
			t->line[t->len++] = bytes[i];
			continue;
		}
		t->line[t->len] = '\0';
		t->len = 0;
		put_line(t, t->line);
	}
	return fflush(t->out) == 0 ? (ssize_t)n : 0;
}

bool terminal_start(const char *forced, unsigned pipe_columns)
{
	static struct terminal t;
	const char *no_colour = getenv("NO_COLOR") ?: "", *type = getenv("TERM") ?: "";
	struct winsize size;

	t = (struct terminal){.out = stdout, .columns = pipe_columns};
	if (forced) {
		if (!text_take_number(&forced, UINT16_MAX, &t.columns))
			return false;
		t.colour = strcmp(forced, ",color") == 0;
		if (*forced && !t.colour)
			return false;
	} else if (ioctl(STDOUT_FILENO, TIOCGWINSZ, &size) == 0) {
		t.columns = size.ws_col ?: pipe_columns;
		t.colour = !*no_colour && strcmp(type, "dumb") != 0;
	}
	if (t.columns || t.colour) {
		stdout = MUST(fopencookie(&t, "w", (cookie_io_functions_t){.write = on_write}));
		setlinebuf(stdout);
	}
	return true;
}
