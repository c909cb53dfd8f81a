/* SPDX-License-Identifier: Apache-2.0 */
/* The changes of `loden edit` for the configuration of containerd, CRI-O and kubelet.
 *
 * To keep comments and layout, a change edits the text where the setting seems to be. Then it
 * parses the result, and accepts it only if it has the wanted values, and all other values are
 * unchanged. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "base/text.h"
#include "diag/cmd/edit.h"
#include "diag/wire/toml.h"
#include "wire/yaml_tree.h"

#define LIMIT_SETTINGS_BYTES (256 << 10)
#define LIMIT_TRIES	     32 /* the most occurrences of a value in the text that an edit tries */

#define CONTAINERD_CHECK "containerd --config \"$1\" config dump"
#define CRIO_CHECK	 "crio --config \"$1\" config"
#define CRI		 "io.containerd.grpc.v1.cri"

/* ---- TOML ---- */

struct values {
	struct arena *a;

	struct value {
		const char *path, *text;
	} *v;

	size_t n, room;
};

static void on_value(void *arg, const char *path, const char *text)
{
	struct values *all = arg;

	all->v = arena_room(all->a, all->v, all->n, &all->room, sizeof(*all->v));
	all->v[all->n++] = (struct value){arena_strdup(all->a, path), arena_strdup(all->a, text)};
}

static int read_values(struct edit *e, const char *text, struct values *ret)
{
	*ret = (struct values){.a = e->a};
	if (strlen(text) > LIMIT_SETTINGS_BYTES)
		return err_set(&e->err, -EINVAL, "it has more than %d bytes", LIMIT_SETTINGS_BYTES);
	return toml_read(text, strlen(text), on_value, ret, &e->err);
}

/* Returns the first value whose path equals `end`. If `end` begins with "/", the path only needs to
 * end with `end`. If `text` is not NULL, the value must equal `text`. Returns NULL if no value
 * matches. */
static const struct value *find(const struct values *all, const char *end, const char *text)
{
	for (size_t i = 0; i < all->n; i++) {
		const struct value *v = &all->v[i];
		const bool has_path =
			end[0] == '/' ? text_ends(v->path, end) : !strcmp(v->path, end);

		if (has_path && (!text || strcmp(v->text, text) == 0))
			return v;
	}
	return NULL;
}

/* Returns whether `text` has the same values as `old`, except for `new` in place of `v`. If `new`
 * is NULL, `v` must be absent. */
static bool differs_only(struct edit *e, const char *text, const struct values *old,
			 const struct value *v, const char *new)
{
	struct values got;
	size_t n = 0;

	if (read_values(e, text, &got) < 0 || got.n != old->n - !new)
		return false;
	for (const struct value *want = old->v; want < old->v + old->n; want++) {
		if (want == v && !new)
			continue;
		if (!got.v || strcmp(got.v[n].path, want->path) != 0 ||
		    strcmp(got.v[n].text, want == v && new ? new : want->text) != 0)
			return false;
		n++;
	}
	return true;
}

/* Returns the text without one item of an array. `at` and `n` give the item without its quotes. */
static const char *without_item(const struct edit *e, const char *at, size_t n)
{
	const char *from = at - 1, *end = at + n + 1, *comma = end + strspn(end, " \t\r\n");

	if (*comma == ',')
		end = comma + 1 + strspn(comma + 1, " \t\r\n");
	return edit_splice(e, from, (size_t)(end - from), "");
}

/* Replaces the value `v` by `new`. If `new` is NULL, `v` is removed from its array. */
static int change(struct edit *e, const struct values *all, const struct value *v, const char *new)
{
	const char *key = strrchr(v->path, '/'), *at = strstr(e->text, key ? key + 1 : v->path);
	const size_t n = strlen(v->text);

	for (int i = 0; i < LIMIT_TRIES && at && n && (at = strstr(at + 1, v->text)) && at[n];
	     i++) {
		const char *text = new ? edit_splice(e, at, n, new) : without_item(e, at, n);

		if (differs_only(e, text, all, v, new)) {
			e->text = text;
			return 0;
		}
	}
	return err_set(&e->err, -EINVAL, "it has %s in an unusual form", TEXT_VALUE(v->path));
}

int edit_enable_cri(struct edit *e)
{
	const char *old = e->text;
	const struct value *v;
	struct values all;
	int r = 0;

	e->wish = "remove \"cri\" and \"" CRI "\" from disabled_plugins";
	e->check = CONTAINERD_CHECK;
	for (int i = 0; i < LIMIT_TRIES && r == 0 && (r = read_values(e, e->text, &all)) == 0;
	     i++) {
		v = find(&all, "disabled_plugins", "cri");
		v = v ? v : find(&all, "disabled_plugins", CRI);
		if (!v)
			break;
		r = change(e, &all, v, NULL);
	}
	if (r == 0 && e->text == old && find(&all, "imports", NULL))
		return err_set(&e->err, -EINVAL, "it does not disable cri, but an import may");
	return r;
}

static bool has_below(const struct values *all, const char *part)
{
	for (size_t i = 0; i < all->n; i++) {
		if (strstr(all->v[i].path, part))
			return true;
	}
	return false;
}

/* Adds SystemdCgroup = true to the options of runc. In containerd 1, a TOML table for runc replaces
 * the default table, so a new table must set runtime_type as well. */
static int add_systemd_cgroup(struct edit *e, const struct values *all)
{
	const struct value *version = find(all, "version", NULL);
	const char *number = version ? version->text : has_below(all, "plugins/") ? "1" : "2";
	const char *runc = arena_printf(e->a, "plugins.\"%s\".containerd.runtimes.runc",
					strcmp(number, "2") ? "io.containerd.cri.v1.runtime" : CRI);
	const char *options = strstr(e->text, ".runtimes.runc.options]");

	if (strcmp(number, "1") == 0 ||
	    find(all, "/default_runtime_name", NULL) != find(all, "/default_runtime_name", "runc"))
		return err_set(&e->err, -EINVAL, "its place in this file is not certain");
	if (has_below(all, "/runtimes/runc/options/") && options)
		e->text = edit_splice(e, options + strcspn(options, "\r\n"), 0,
				      "\nSystemdCgroup = true");
	else
		e->text = arena_printf(
			e->a, "%s%s\n%s[%s.options]\n  SystemdCgroup = true\n",
			version ? "" : "version = 2\n", e->text,
			has_below(all, "/runtimes/runc/")
				? ""
				: arena_printf(e->a,
					       "[%s]\n  runtime_type = \"io.containerd.runc.v2\"\n",
					       runc),
			runc);
	return 0;
}

int edit_systemd_cgroup(struct edit *e)
{
	static const char key[] = "/runtimes/runc/options/SystemdCgroup";
	const struct value *v;
	struct values all;
	int r = read_values(e, e->text, &all);

	e->wish = "set SystemdCgroup = true in the options of the runtime runc";
	e->check = CONTAINERD_CHECK;
	if (r < 0)
		return r;
	v = find(&all, key, NULL);
	if (v)
		return strcmp(v->text, "true") == 0 ? 0 : change(e, &all, v, "true");
	if ((r = add_systemd_cgroup(e, &all)) < 0 || (r = read_values(e, e->text, &all)) < 0)
		return r;
	return find(&all, key, "true")
		       ? 0
		       : err_set(&e->err, -EINVAL, "its place in this file is not certain");
}

/* Returns whether `text` has exactly the values of `old`, plus `new` after the array item
 * `last`. */
static bool adds_only(struct edit *e, const char *text, const struct values *old,
		      const struct value *last, const char *new)
{
	const struct value *added;
	struct values got;

	if (read_values(e, text, &got) != 0 || !got.v || got.n != old->n + 1)
		return false;
	added = &got.v[last - old->v + 1];
	return strcmp(added->path, last->path) == 0 && strcmp(added->text, new) == 0 &&
	       differs_only(e, e->text, &got, added, NULL);
}

/* Appends `new` to the array that has `v`. The TOML reader gives no positions, so this tries each
 * occurrence of the last item's text, until the file parses as intended. */
static int append_to_array(struct edit *e, const struct values *all, const struct value *v,
			   const char *new)
{
	const char *at = e->text;

	if (find(all, v->path, new))
		return 0;
	while (v + 1 < all->v + all->n && strcmp(v[1].path, v->path) == 0)
		v++;
	for (int i = 0; i < LIMIT_TRIES && *v->text && (at = strstr(at + 1, v->text)); i++) {
		const char *quote = at + strlen(v->text);
		const char *item = arena_printf(e->a, "%c, %c%s", *quote, *quote, new);
		const char *text = edit_splice(e, quote, 0, item);

		if (adds_only(e, text, all, v, new)) {
			e->text = text;
			return 0;
		}
	}
	return err_set(&e->err, -EINVAL, "it has %s in an unusual form", TEXT_VALUE(v->path));
}

/* Sets the first of `keys` that the file has to the directory e->words[0]. If the key is a list,
 * the directory is appended instead. `keys` ends with NULL. */
static int set_dir(struct edit *e, const char *const *keys)
{
	const struct value *v = NULL;
	const char *key;
	struct values all;
	int r = read_values(e, e->text, &all);

	e->wish = arena_printf(e->a, "set %s to \"%s\"", strrchr(keys[0], '/') + 1, e->words[0]);
	if (r < 0)
		return r;
	for (; *keys && !v; keys++)
		v = find(&all, *keys, NULL);
	if (!v)
		return err_set(&e->err, -EINVAL, "it does not set this directory");
	key = strrchr(v->path, '/') + 1;
	e->check = text_begins(v->path, "crio/") ? CRIO_CHECK : CONTAINERD_CHECK;
	if (strstr(key, "_dirs")) {
		e->wish = arena_printf(e->a, "add \"%s\" to %s", e->words[0], key);
		return append_to_array(e, &all, v, e->words[0]);
	}
	e->wish = arena_printf(e->a, "set %s to \"%s\"", key, e->words[0]);
	return strcmp(v->text, e->words[0]) == 0 ? 0 : change(e, &all, v, e->words[0]);
}

int edit_cni_conf_dir(struct edit *e)
{
	return set_dir(e, (const char *[]){"/cni/conf_dir", "crio/network/network_dir", NULL});
}

int edit_cni_bin_dir(struct edit *e)
{
	return set_dir(e, (const char *[]){"/cni/bin_dir", "/cni/bin_dirs",
					   "crio/network/plugin_dirs", NULL});
}

/* ---- kubelet's YAML or JSON configuration, which no command can validate ---- */

static json_t *read_yaml(struct edit *e, const char *text)
{
	struct yaml_tree t = {.path = "YAML", .a = e->a, .err = &e->err};
	const yaml_node_t *root = yaml_tree_load(&t, text, strlen(text));
	json_t *json = root ? yaml_tree_json(&t, root, "the file") : NULL;

	if (yaml_tree_end(&t) == 0 && json_is_object(json))
		return json;
	json_decref(json);
	return NULL;
}

/* Returns the text with `line` in place of the line that has this key. If no line has the key,
 * `line` is appended. */
static const char *with_line(struct edit *e, const char *key, const char *line)
{
	const char *newline = strstr(e->text, "\r\n") ? "\r\n" : "\n", *at = e->text;
	const size_t n = strlen(key);

	for (; *at; at += strcspn(at, "\n"), at += *at == '\n') {
		if (strncmp(at, key, n) == 0 && at[n + strspn(at + n, " \t")] == ':')
			return edit_splice(e, at, strcspn(at, "\r\n"), line);
	}
	return arena_printf(e->a, "%s%s%s%s", e->text, at[-1] == '\n' ? "" : newline, line,
			    newline);
}

static const char *as_json(struct edit *e, const json_t *json)
{
	char *dumped = json_dumps(json, JSON_INDENT(2));
	const char *text = arena_printf(e->a, "%s\n", dumped ? dumped : "");

	free(dumped);
	return text;
}

int edit_kubelet(struct edit *e)
{
	const char *key = e->words[0], *line = arena_printf(e->a, "%s: %s", key, e->words[1]);
	json_auto_t *setting = read_yaml(e, line), *want = read_yaml(e, e->text), *got = NULL;
	json_auto_t *plain = json_loads(e->text, 0, NULL);

	e->wish = arena_printf(e->a, "set %s", line);
	if (!want || !setting)
		return e->err.text[0] ? -EINVAL : err_set(&e->err, -EINVAL, "it has no settings");
	if (json_equal(json_object_get(want, key), json_object_get(setting, key)))
		return 0;
	json_object_update(want, setting);
	e->text = plain ? as_json(e, want) : with_line(e, key, line);
	got = read_yaml(e, e->text);
	return json_equal(got, want) ? 0 : err_set(&e->err, -EINVAL, "it has an unusual form");
}
