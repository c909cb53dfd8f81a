/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/messages.h"

#include <string.h>

#include "base/text.h"

#define TERMINATED     "command terminated"
#define NO_COMMAND     "there is no command"
#define FIRST_OF_SHELL 126 /* the lowest exit code that means that the command has not run */

/* ---- kubectl ---- */

bool messages_is_log(const char *line)
{
	return *line && strchr("EWI", *line) && strspn(line + 1, "0123456789") == 4 &&
	       line[5] == ' ';
}

/* Returns the text from the first line that begins with `prefix`; NULL = there is none. */
static const char *find_line(const char *text, const char *prefix)
{
	while (text && !text_begins(text, prefix)) {
		text = strchr(text, '\n');
		text = text ? text + 1 : NULL;
	}
	return text;
}

static bool is_noise(const char *line)
{
	return !*line || text_begins(line, TERMINATED) || text_begins(line, "Warning:") ||
	       messages_is_log(line);
}

static const char *last_error_line(const char *errors)
{
	const char *last = errors;

	for (const char *at = errors; (at = strchr(at, '\n'));) {
		at += strspn(at, "\r\n");
		if (!is_noise(at))
			last = at;
	}
	return last;
}

/* Returns where the error of kubectl or loden begins. A wrapper or a login program may have printed
 * lines before that error. */
static const char *find_error(const char *errors)
{
	const char *marked = find_line(errors, "Error from server") ?: find_line(errors, "error: ")
						      ?: find_line(errors, "loden ");

	return marked ?: find_line(errors, TERMINATED) ? errors : last_error_line(errors);
}

/* Returns the line without "error: " or "Error from server (Forbidden): ", and without kubectl's
 * "error when creating FILE: ". */
static const char *without_prefix(const char *line)
{
	const bool has_prefix =
		text_begins(line, "error: ") || text_begins(line, "Error from server");
	const char *rest = has_prefix ? strstr(line, ": ") : NULL;

	if (!rest)
		return line;
	line = rest + strlen(": ");
	rest = text_begins(line, "error when creating \"") ? strstr(line, "\": ") : NULL;
	return rest ? rest + strlen("\": ") : line;
}

/* Returns what follows ` cannot VERB resource `; NULL = the text does not contain that phrase. */
static const char *forbidden_resource(const char *text)
{
	while ((text = strstr(text, " cannot "))) {
		text += strlen(" cannot ");
		text += strspn(text, "abcdefghijklmnopqrstuvwxyz");
		if (text_begins(text, " resource "))
			return text + strlen(" resource ");
	}
	return NULL;
}

const char *messages_reason(const struct kubectl_call *c, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	const char *errors = buffer_text(&c->err);

	if (strstr(errors, NO_COMMAND " \"cluster\""))
		return "this Loden is older than 0.3.0: upgrade it";
	errors = find_error(errors);
	for (char *line; (line = buffer_next_line(&copy, &errors));) {
		line[strcspn(line, "\r")] = '\0';
		if (is_noise(line))
			continue;
		return arena_printf(
			a, "%s%s", without_prefix(line),
			forbidden_resource(line)
				? ". docs/kubectl.md lists the required RBAC permissions"
				: "");
	}
	return "kubectl gave no reason";
}

bool messages_has_run(const struct kubectl_call *c)
{
	if (c->code == 0 || c->code >= FIRST_OF_SHELL)
		return c->code == 0;
	return find_line(buffer_text(&c->err), TERMINATED);
}

const char *messages_warnings(const struct kubectl_call *c, struct arena *a)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(buffer_fini) struct buffer kept = {0};
	const char *errors = buffer_text(&c->err);

	for (char *line; (line = buffer_next_line(&copy, &errors));) {
		if (!text_begins(line, TERMINATED) && !messages_is_log(line))
			buffer_add_line(&kept, line);
	}
	return kept.len ? arena_strdup(a, kept.text) : "";
}

bool messages_is_exec_forbidden(const struct kubectl_call *c)
{
	const char *errors = buffer_text(&c->err);
	const bool is_from_pod = c->code == 0 || strstr(errors, TERMINATED);

	return !is_from_pod && text_begins(forbidden_resource(errors) ?: "", "\"pods/exec\"");
}

bool messages_is_list_forbidden(const char *errors)
{
	return strstr(errors, " cannot list resource ");
}

bool messages_is_outage(const char *errors)
{
	if (strstr(errors, "getting credentials"))
		return false;
	return find_line(errors, "Unable to connect to the server") ||
	       find_line(errors, "The connection to the server") ||
	       strstr(errors, "(ServiceUnavailable)");
}

bool messages_is_not_found(const struct kubectl_call *c)
{
	return strstr(buffer_text(&c->err), "(NotFound)");
}

bool messages_lacks_resource(const struct kubectl_call *c)
{
	return strstr(buffer_text(&c->err), "doesn't have a resource type");
}

/* ---- loden ---- */

bool messages_lacks_command(const char *errors)
{
	return strstr(errors, NO_COMMAND) ||
	       strstr(find_line(errors, "loden cluster: ") ?: "", " kubectl loden");
}

bool messages_lacks_flag(const char *errors, const char *flag)
{
	const char *line = find_line(errors, "loden ") ?: "";
	/* The message may spell the flag with one dash. */
	const char *named = strstr(line, flag + 1);

	return messages_without_program(line) != line && named &&
	       named < line + strcspn(line, "\n");
}

const char *messages_without_program(const char *line)
{
	const char *end = line;

	if (!text_begins(line, "loden "))
		return line;
	end += strlen("loden ");
	end += strspn(end, "abcdefghijklmnopqrstuvwxyz-");
	return text_begins(end, ": ") ? end + strlen(": ") : line;
}

const char *messages_input_error(const char *line)
{
	const char *message = messages_without_program(line);

	if (message == line)
		return NULL;
	if (text_begins(message, "standard input"))
		return message + strlen("standard input");
	return *message == '-' && message[1] != '-' ? message + 1 : NULL;
}

/* Finds the next suggested command in the line, starting at `from`. A command is "loden " after a
 * colon and a blank, or after two blanks. */
static const char *next_advice(const char *line, const char *from)
{
	for (const char *at = from; (at = strstr(at, " loden ")); at++) {
		if (at > line && (at[-1] == ':' || at[-1] == ' '))
			return at + 1;
	}
	return NULL;
}

static bool is_address(const char *text)
{
	return strpbrk(text, ".:") && !text[strspn(text, "0123456789abcdef.:")];
}

static void adapt_line(const char *line, const char *node, struct buffer *out)
{
	for (const char *at = line; (at = next_advice(line, at));) {
		const char *command = at + strlen("loden ");
		const size_t n = strspn(command, "abcdefghijklmnopqrstuvwxyz-");
		const bool is_why =
			*node && text_begins(command, "why ") && is_address(command + n + 1);

		if (!is_why &&
		    !text_has_line("doctor\nhistory\nnodes\nrotate-key\nstatus", command, n))
			continue;
		buffer_printf(out, "%.*skubectl loden %.*s%s%s%s\n", (int)(at - line), line, (int)n,
			      command,
			      is_why  ? " node/"
			      : *node ? " "
				      : "",
			      node, command + n);
		return;
	}
	buffer_add_line(out, line);
}

void messages_adapt_advice(const char *text, const char *node, struct buffer *out)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};

	for (char *line; (line = buffer_next_line(&copy, &text));)
		adapt_line(line, node, out);
}
