/* SPDX-License-Identifier: Apache-2.0 */
#include "view/log_error.h"

#include <string.h>

#include "base/buffer.h"
#include "base/text.h"

#define GAP		 " [...] "
#define KUBERNETES_ERROR "[ERROR] plugin/kubernetes: "
#define KUBERNETES_INFO	 "[INFO] plugin/kubernetes: "
#define UPSTREAM_ERROR	 "[ERROR] plugin/errors: "

/* A part of the log. */
struct log_span {
	const char *begin, *end; /* NULL = none */
};

const char *log_error_quote(const char *text, struct arena *a)
{
	const int half = (LIMIT_LOG_ERROR_BYTES - (int)strlen(GAP)) / 2;
	char *line = arena_array(a, char, strlen(text) + 1);
	size_t n = 0;

	for (const char *c = text; *c; c++) {
		if (!strchr(" \t\r\n", *c))
			line[n++] = *c > ' ' && *c < 0x7f ? *c : '?';
		else if (n && line[n - 1] != ' ')
			line[n++] = ' ';
	}
	n -= n && line[n - 1] == ' ';
	line[n] = '\0';
	if (n <= LIMIT_LOG_ERROR_BYTES)
		return line;
	return arena_printf(a, "%.*s" GAP "%s", half, line, line + n - half);
}

/* Returns whether the line begins like "E0104 ", with one of the letters in `levels` as its log
 * level. */
static bool is_klog(const char *line, const char *levels)
{
	return *line && strchr(levels, *line) && strspn(line + 1, "0123456789") == 4 &&
	       line[5] == ' ';
}

static bool is_error(const char *line)
{
	static const char *const prefixes[] = {"[ERROR] ", "[FATAL] ", "panic: ", "fatal error: "};

	for (size_t i = 0; i < ARRAY_SIZE(prefixes); i++) {
		if (text_begins(line, prefixes[i]))
			return true;
	}
	/* With --logging-format=json, a line has no level. */
	return is_klog(line, "EF") || (*line == '{' && strstr(line, "\"err\":"));
}

/* Returns whether kube-proxy could not collect a metric. That error affects no Service, and
 * kube-proxy logs it again for every request for metrics, including the agent's. */
static bool is_about_metrics(const char *line)
{
	return strstr(line, "\"failed to collect nfacct counter\"");
}

static bool has_level(const char *line)
{
	return *line == '[' || *line == '{' || is_klog(line, "IWEF");
}

/* Returns the end of the entry whose first line ends at `at`. klog indents further lines. */
static const char *skip_indented(const char *at)
{
	while (*at == '\t' || *at == ' ') {
		at += strcspn(at, "\n");
		at += *at == '\n';
	}
	return at;
}

/* Returns whether the error lacks its reason, which CoreDNS 1.12 logs in the line before. */
static bool continues(const char *line, const char *line_before)
{
	return text_begins(line, KUBERNETES_ERROR) && text_begins(line_before, KUBERNETES_INFO) &&
	       !strchr(line + strlen(KUBERNETES_ERROR), ':');
}

const char *log_error_find(const char *log, struct log_error_conf conf, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	struct log_span preferred = {0}, other = {0}, last = {"", NULL}, found;
	bool is_last_plain = false;
	const char *at = log;

	for (char *line; (line = buffer_next_line(&copy, &at)); log = at) {
		const char *before = last.begin;

		at = skip_indented(at);
		if (!*line)
			continue;
		last = (struct log_span){log, at};
		is_last_plain = !has_level(line);
		/* Go's flag package prints its error without a level, and then the usage. */
		if (text_begins(line, "Usage of ") && *before)
			other = (struct log_span){before, log};
		if (!is_error(line) || is_about_metrics(line))
			continue;
		found = (struct log_span){continues(line, before) ? before : log, at};
		if (text_begins(line, UPSTREAM_ERROR) == conf.is_about_upstream)
			preferred = found;
		else
			other = found;
	}
	found = preferred.begin ? preferred : other;
	if (conf.has_given_up && is_last_plain)
		found = last;
	if (!found.begin)
		return NULL;
	return log_error_quote(arena_printf(a, "%.*s", (int)(found.end - found.begin), found.begin),
			       a);
}
