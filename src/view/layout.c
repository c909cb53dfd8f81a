/* SPDX-License-Identifier: Apache-2.0 */
#include "view/layout.h"

#include <string.h>

#include "base/text.h"

#define COLUMNS_MIN 40 /* a narrower terminal has no room for an indent */
#define INDENT_MAX  32

/* The colour (an SGR escape code) for each list of labels. Each label is followed by '|'. */
static const struct {
	const char *sgr, *labels;
} colours[] = {
	{"1;31",
	 "BROKEN|CAUSE|FAULT|NOT READY|ENDS|FIRST|CUT OFF|NO AGENT|AGENT DOWN|fault|failing|"},
	{"1;33", "READY, BUT|RISK|NOT SURE|ONE WAY|UNKNOWN|NOT KNOWN|PROBLEM|HINT|note|?|"},
	{"1;32", "READY|OK|ok again|ok|"},
};

static const char programs[] = "loden|kubectl|ip|nft|iptables|ip6tables|ufw|firewall-cmd|sysctl|"
			       "modprobe|systemctl|journalctl|ethtool|etcdctl|sudo|";

static bool is_upper(char c)
{
	return c >= 'A' && c <= 'Z';
}

/* Returns the length of the word in `list` that `s` begins with, or 0 if there is no such word. */
static size_t match(const char *list, const char *s)
{
	for (size_t n; *list; list += n + 1) {
		n = strcspn(list, "|");
		if (strncmp(list, s, n) == 0 && (s[n] == ' ' || s[n] == ':'))
			return n;
	}
	return 0;
}

/* Returns the column at which the text begins, after all labels. */
static size_t find_indent(const struct layout *l, const char *line, size_t label)
{
	const size_t len = strlen(line);
	size_t indent = label ? label + strspn(line + label, ": ") : 0;

	for (size_t i = 2; i < MIN(len, (size_t)INDENT_MAX); i++) {
		if (text_begins(line + i - 2, "  ") && line[i] != ' ')
			indent = i;
	}
	/* A label that fills its column has only one space after it. */
	if (l->indent < len && indent + strcspn(line + indent, " ") + 1 == l->indent)
		return l->indent;
	return indent;
}

/* Returns whether a command begins at `at`. A program name directly after a label does not count,
 * because there the name begins a sentence, such as "iptables drops". */
static bool is_command(const char *line, const char *text, const char *at)
{
	const bool is_first = at == line + strspn(line, " ");
	const bool follows_colon = at >= text + 2 && at[-2] == ':';

	if (at >= text + 5 && strncasecmp(at - 5, "run: ", 5) == 0)
		return true;
	return (is_first || follows_colon) && (match(programs, at) || at[strcspn(at, " $")] == '$');
}

/* Returns the length of the text at `at` that must stay on one line. */
static size_t unbreakable(const char *line, const char *text, const char *at)
{
	const char *quote_end = *at == '`' ? strchr(at + 1, '`') : NULL;
	const char *last_word = quote_end ?: at;

	if (is_command(line, text, at))
		return strlen(at);
	return (size_t)(last_word - at) + strcspn(last_word, " ");
}

static void put_wrapped(const struct layout *l, const char *line, const char *text)
{
	const char *mark = *text == '#' ? "# " : text_begins(text, "- ") ? "  " : "";
	const size_t margin = l->indent + strlen(mark);
	size_t column = l->indent;

	for (const char *at = text; *at;) {
		size_t gap = strspn(at, " ");
		const size_t n = unbreakable(line, text, at + gap);

		if (n && column > margin && column + gap + n > l->columns) {
			buffer_printf(l->out, "\n%*s", (int)margin, mark);
			column = margin;
			at += gap;
			gap = 0;
		}
		buffer_add(l->out, at, gap + n);
		column += gap + n;
		at += gap + n;
	}
}

static bool may_wrap(struct layout *l, const char *line)
{
	const size_t blanks = strspn(line, " ");
	const bool for_programs = *line == '@' || text_begins(line, "story ") || strchr(line, '\t');

	if (!*line || is_upper(*line))
		l->in_yaml = false;
	l->in_yaml |= strcmp(line + blanks, "---") == 0;
	if (!blanks || blanks < l->indent)
		l->in_fix = match("do|next|FIRST|", line + blanks);
	if (l->columns < COLUMNS_MIN || l->in_yaml || for_programs)
		return false;
	return !l->in_fix || is_upper(*line) || line[l->indent] == '#';
}

void layout_line(struct layout *l, const char *line)
{
	size_t label = 0, n_written = 0;

	for (size_t i = 0; i < ARRAY_SIZE(colours) && !label; i++) {
		label = match(colours[i].labels, line);
		if (label && l->colour) {
			buffer_printf(l->out, "\033[%sm%.*s\033[0m", colours[i].sgr, (int)label,
				      line);
			n_written = label;
		}
	}
	l->indent = find_indent(l, line, label);
	buffer_add(l->out, line + n_written, l->indent - n_written);
	if (may_wrap(l, line))
		put_wrapped(l, line, line + l->indent);
	else
		buffer_add_text(l->out, line + l->indent);
	buffer_add_text(l->out, "\n");
}
