/* SPDX-License-Identifier: Apache-2.0 */
#include "kubectl/files.h"

#include <string.h>

#include "kubectl/messages.h"
#include "view/json_writer.h"

#define LIMIT_STREAM_BYTES (64u << 20)
#define OBJECT_LINES	   2 /* in the stream: "---", and its JSON */

void files_fini(struct files *f)
{
	buffer_fini(&f->stream);
}

/* ---- reading ---- */

static const char *name_of(const char *path)
{
	return strcmp(path, "-") == 0 ? "standard input" : path;
}

int files_read(struct session *s, struct files *f, const char *path)
{
	const bool is_input = strcmp(path, "-") == 0;
	FILE *file = is_input ? stdin : system_open(path);
	char piece[BUFSIZ];
	bool has_failed = !file;

	f->name = name_of(path);
	for (size_t n; file && f->stream.len <= LIMIT_STREAM_BYTES &&
		       (n = fread(piece, 1, sizeof(piece), file));)
		buffer_add(&f->stream, piece, n);
	has_failed = has_failed || ferror(file);
	if (file && !is_input)
		fclose(file);
	if (has_failed)
		return session_fail(s, "cannot read the file %s", words_quote(&s->a, path));
	if (f->stream.len > LIMIT_STREAM_BYTES)
		return session_fail(s, "%s exceeds %u MiB", f->name, LIMIT_STREAM_BYTES >> 20);
	return 0;
}

/* ---- policies ---- */

/* Returns whether agents use this kind, or explain why they cannot (wire/kube/netpol_yaml.c). */
static bool is_for_agents(const char *kind)
{
	static const char *const kinds[] = {"Namespace", "NetworkPolicy", "ClusterNetworkPolicy",
					    "AdminNetworkPolicy", "BaselineAdminNetworkPolicy"};

	for (size_t i = 0; i < ARRAY_SIZE(kinds); i++) {
		if (strcasecmp(kind, kinds[i]) == 0)
			return true;
	}
	return false;
}

/* Removes the values that agents do not read: without a "---", a policy has the data of the Secret
 * before it. The keys stay, so that agents report misspelled ones. */
static void strip(json_t *o)
{
	json_t *names = json_pack("{s:O*, s:O*}", "name", listings_at(o, "metadata.name"),
				  "namespace", listings_at(o, "metadata.namespace"));
	const char *key;
	json_t *value;

	json_object_foreach(o, key, value)
	{
		if (!words_is_one_of(key, "apiVersion\nkind\nspec"))
			json_object_set_new(o, key, json_null());
	}
	json_object_set_new(o, "metadata", names);
}

static void add_object(struct session *s, struct files *f, const char *file, json_t *o)
{
	strip(o);
	buffer_add_line(&f->stream, "---");
	json_writer_value(&f->stream, json_incref(o));
	buffer_add_text(&f->stream, "\n");
	f->objects = arena_room(&s->a, f->objects, f->n_objects, &f->room, sizeof(*f->objects));
	f->objects[f->n_objects++] =
		arena_printf(&s->a, "%s: %s %s", file, listings_text_at(o, "kind"),
			     listings_text_at(o, "metadata.name"));
}

int files_add_policies(struct session *s, struct files *f, const char *path)
{
	_cleanup_(buffer_fini) struct buffer copy = {0};
	/* kubectl reads the value of -f as CSV. */
	const char *field = strchr(path, ',') ? arena_printf(&s->a, "\"%s\"", path) : path;
	/* Removing an annotation prints each object. Unlike a dry run, it needs no CRDs. */
	struct kubectl_call *c = call_start(
		s, (struct call_conf){.waits_for_user = true},
		WORDS("annotate", "--local", "-f", field, "unused-", "-o", "jsonpath={@}{\"\\n\"}",
		      request_has(&s->request, "--recursive") ? "--recursive" : NULL));
	const char *name = name_of(path), *lines;

	if (!call_wait(s, c))
		return session_fail(s, "cannot read %s: %s", name, messages_reason(c, &s->a));
	f->name = f->name ? "the input" : name;
	lines = buffer_text(&c->out);
	for (char *line; (line = buffer_next_line(&copy, &lines));) {
		json_auto_t *o = json_loads(line, JSON_ALLOW_NUL, NULL);

		/* A CRD may have integers beyond 64 bits. */
		o = o ?: json_loads(line, JSON_ALLOW_NUL | JSON_DECODE_INT_AS_REAL, NULL);
		if (!o)
			return session_fail(s, "cannot read %s: kubectl prints invalid JSON", name);
		if (is_for_agents(listings_text_at(o, "kind")))
			add_object(s, f, name, o);
	}
	call_release(c);
	return 0;
}

/* ---- errors ---- */

/* Prints an agent's error with the name of the user's file or object. `rest` is what follows the
 * stream's name in the error, and may begin with ":LINE:COLUMN". */
static void print_error(const struct files *f, const char *rest, struct buffer *out)
{
	const uint64_t line = *rest == ':' ? text_number(rest + 1) : 0;
	const char *message = strstr(rest, ": ");

	if (message && line && line <= f->n_objects * OBJECT_LINES)
		buffer_printf(out, "kubectl-loden: %s%s\n", f->objects[(line - 1) / OBJECT_LINES],
			      message);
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
