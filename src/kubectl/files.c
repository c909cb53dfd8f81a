/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/files.h"

#include <stdlib.h>
#include <string.h>

#include "kubectl/messages.h"

#define DIRECTORY_DEPTH_MAX 32 /* symbolic links can form a loop */

void files_fini(struct files *f)
{
	buffer_fini(&f->stream);
}

/* ---- reading ---- */

static bool is_input(const char *path)
{
	return strcmp(path, "-") == 0;
}

static const char *name_of(const char *path)
{
	return is_input(path) ? "standard input" : path;
}

static int read_bytes(struct session *s, const char *path, struct buffer *bytes)
{
	FILE *file = is_input(path) ? stdin : system_open(path);
	char piece[BUFSIZ];
	bool has_failed = !file;

	for (size_t n; file && bytes->len <= LIMIT_MANIFESTS_BYTES &&
		       (n = fread(piece, 1, sizeof(piece), file));)
		buffer_add(bytes, piece, n);
	has_failed = has_failed || ferror(file);
	if (file && !is_input(path))
		fclose(file);
	if (has_failed)
		return session_fail(s, "cannot read the file %s", words_quote(&s->a, path));
	if (bytes->len > LIMIT_MANIFESTS_BYTES)
		return session_fail(s, "%s exceeds %u MiB", name_of(path),
				    LIMIT_MANIFESTS_BYTES >> 20);
	return 0;
}

int files_read(struct session *s, struct files *f, const char *path)
{
	f->name = name_of(path);
	return read_bytes(s, path, &f->stream);
}

/* ---- policies ---- */

static int add_bytes(struct session *s, struct files *f, const char *path,
		     const struct buffer *bytes)
{
	struct err err;

	if (manifests_add(&f->policies, name_of(path), bytes, &err) < 0)
		return session_fail(s, "%s", err.text);
	return 0;
}

static int add_file(struct session *s, struct files *f, const char *path)
{
	_cleanup_(buffer_fini) struct buffer bytes = {0};

	return read_bytes(s, path, &bytes) ?: add_bytes(s, f, path, &bytes);
}

/* Adds a file from a directory. A hidden file that cannot be read is skipped with a note, because
 * such a file may be an editor's lock file or macOS metadata. */
static int add_listed_file(struct session *s, struct files *f, const char *path, const char *name)
{
	const int r = add_file(s, f, path);

	if (r == 0 || *name != '.')
		return r;
	buffer_printf(&s->output.notes, "Skipping a hidden file: %s\n", s->failure);
	return 0;
}

struct listing {
	struct arena *a;
	const char **names;
	size_t n, room;
};

static void on_name(void *arg, const char *name)
{
	struct listing *l = arg;

	if (words_is_one_of(name, ".\n.."))
		return;
	l->names = arena_room(l->a, l->names, l->n, &l->room, sizeof(*l->names));
	l->names[l->n++] = arena_strdup(l->a, name);
}

static int by_name(const void *a, const void *b)
{
	return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static bool is_directory(const char *path)
{
	return system_list(path, NULL, NULL);
}

static bool is_manifest_name(const char *name)
{
	return text_ends(name, ".yaml") || text_ends(name, ".yml") || text_ends(name, ".json");
}

/* Adds the files that `kubectl apply -f` takes from a directory, in the same order. */
static int add_directory(struct session *s, struct files *f, const char *directory, unsigned depth)
{
	const char *slash = text_ends(directory, "/") ? "" : "/";
	struct listing l = {&s->a};
	int r = 0;

	if (depth > DIRECTORY_DEPTH_MAX)
		return session_fail(s, "%s has too many levels. Check its symbolic links",
				    words_quote(&s->a, directory));
	system_list(directory, on_name, &l);
	if (l.n)
		qsort(l.names, l.n, sizeof(*l.names), by_name);
	for (size_t i = 0; r == 0 && i < l.n; i++) {
		const char *name = l.names[i];
		const char *path = arena_printf(&s->a, "%s%s%s", directory, slash, name);

		if (!is_directory(path))
			r = is_manifest_name(name) ? add_listed_file(s, f, path, name) : 0;
		else if (request_has(&s->request, "--recursive"))
			r = add_directory(s, f, path, depth + 1);
		else if (*name != '.')
			buffer_printf(&s->output.notes, "Skipping the directory %s. -R reads it.\n",
				      words_quote(&s->a, path));
	}
	return r;
}

static bool is_url_or_pattern(const char *path)
{
	FILE *file = system_open(path);

	if (file)
		fclose(file);
	return !file && (strstr(path, "://") || strpbrk(path, "*?["));
}

/* Lets kubectl read a URL or a glob pattern, and adds the objects. The command is `kubectl annotate
 * --local`, which removes an unused annotation. That command prints each object and, unlike a dry
 * run, needs no CRDs. */
static int add_by_kubectl(struct session *s, struct files *f, const char *path)
{
	/* Quote a path with a comma, because kubectl reads the value of -f as CSV. */
	const char *field = strchr(path, ',') ? arena_printf(&s->a, "\"%s\"", path) : path;
	struct kubectl_call *c = call_start(
		s, (struct call_conf){.waits_for_user = true},
		WORDS("annotate", "--local", "-f", field, "unused-", "-o", "jsonpath={@}{\"\\n\"}",
		      request_has(&s->request, "--recursive") ? "--recursive" : NULL));

	if (!call_wait(s, c))
		return session_fail(s, "cannot read %s: %s", path, messages_reason(c, &s->a));
	buffer_printf(&s->output.notes,
		      "kubectl has read %s. It drops an object that no line --- separates from the "
		      "next one.\n",
		      words_quote(&s->a, path));
	return add_bytes(s, f, path, &c->out);
}

int files_add_policies(struct session *s, struct files *f, const char *path)
{
	if (!f->name)
		f->policies = (struct manifests){&s->a, &f->stream, &s->output.notes};
	f->name = f->name ? "the input" : name_of(path);
	if (!is_input(path) && is_directory(path))
		return add_directory(s, f, path, 0);
	return is_url_or_pattern(path) ? add_by_kubectl(s, f, path) : add_file(s, f, path);
}

/* ---- errors ---- */

/* Prints an agent's error with the name of the user's file or object. `rest` is what follows the
 * stream's name in the error, and may begin with ":LINE:COLUMN". */
static void print_error(const struct files *f, const char *rest, struct buffer *out)
{
	const char *place = manifests_place(&f->policies, *rest == ':' ? text_number(rest + 1) : 0);
	const char *message = strstr(rest, ": ");

	if (message && place)
		buffer_printf(out, "kubectl-loden: %s%s\n", place, message);
	else
		buffer_printf(out, "kubectl-loden: %s%s\n", f->name, rest);
}

bool files_were_refused(struct session *s, const struct files *f, const struct targets *t)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	_cleanup_(buffer_fini) struct buffer named = {0};
	const struct targets_node *n = t->v;
	const char *errors;
	bool is_refused = false;

	while (n->exit_code < 0 && n + 1 < t->v + t->n)
		n++;
	if (!f->name || n->exit_code != SESSION_EXIT_CANNOT)
		return false;
	errors = n->warnings;
	for (char *line; (line = buffer_next_line(&copy, &errors));) {
		const char *rest = messages_input_error(line);

		if (rest)
			print_error(f, rest, &named);
		else
			buffer_add_line(&named, line);
		is_refused |= rest != NULL;
	}
	if (is_refused)
		buffer_add_text(&s->output.notes, named.text);
	return is_refused;
}
