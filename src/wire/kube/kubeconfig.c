/* SPDX-License-Identifier: Apache-2.0 */
#include "wire/kube/kubeconfig.h"

#include <errno.h>
#include <string.h>

#include "base/base64.h"
#include "wire/gojson.h"
#include "wire/yaml_tree.h"

#define NAMES_SHOWN    5
#define EXEC_EXTENSION "client.authentication.k8s.io/exec"

const char *const kubeconfig_version_names[KUBECONFIG_EXEC__COUNT] = {
	[KUBECONFIG_EXEC_V1] = "client.authentication.k8s.io/v1",
	[KUBECONFIG_EXEC_V1BETA1] = "client.authentication.k8s.io/v1beta1",
};
static_assert(KUBECONFIG_EXEC__COUNT == 2, "name the new version");

/* ---- fields ---- */

enum field_type {
	FIELD_TEXT,
	FIELD_SECRET, /* a text that messages never show */
	FIELD_PATH,
	FIELD_DATA, /* base64, which messages never show */
	FIELD_BOOL,
	FIELD__COUNT,
};

struct field {
	const char *key;
	enum field_type type;
	size_t offset; /* in struct kubeconfig */
};

#define FIELD(key, type, member) {key, FIELD_##type, offsetof(struct kubeconfig, member)}

static const struct field cluster_fields[] = {
	FIELD("server", TEXT, server),
	FIELD("certificate-authority", PATH, ca_file),
	FIELD("certificate-authority-data", DATA, ca_data),
	FIELD("insecure-skip-tls-verify", BOOL, insecure),
	FIELD("tls-server-name", TEXT, tls_server_name),
	/* The proxy's URL is a secret, because it may contain a password. */
	FIELD("proxy-url", SECRET, proxy_url),
};

static const struct field user_fields[] = {
	FIELD("client-certificate", PATH, cert_file),
	FIELD("client-certificate-data", DATA, cert_data),
	FIELD("client-key", PATH, key_file),
	FIELD("client-key-data", DATA, key_data),
	FIELD("token", SECRET, token),
	FIELD("tokenFile", PATH, token_file),
	FIELD("username", TEXT, username),
	FIELD("password", SECRET, password),
};

static const struct field exec_fields[] = {
	FIELD("command", TEXT, exec.command),
	FIELD("installHint", TEXT, exec.install_hint),
	FIELD("interactiveMode", TEXT, exec.interactive_mode),
	FIELD("provideClusterInfo", BOOL, exec.with_cluster),
};

/* Keys that Loden does not support. Ignoring them would mean using another identity than the file
 * demands. */
static const char *const unsupported[] = {"auth-provider", "as", "as-uid", "as-groups",
					  "as-user-extra"};

static const char *absolute(struct yaml_tree *t, const char *path)
{
	const char *slash = strrchr(t->path, '/');

	if (!*path || *path == '/' || !slash)
		return path;
	return arena_printf(t->a, "%.*s/%s", (int)(slash - t->path), t->path, path);
}

static struct kubeconfig_data get_data(struct yaml_tree *t, const yaml_node_t *map, const char *key)
{
	const char *text = yaml_tree_get_text(t, map, key, true);
	uint8_t *bytes = arena_array(t->a, uint8_t, BASE64_DECODED_SIZE(strlen(text)));
	size_t n;

	if (!base64_decode(text, strlen(text), bytes, &n)) {
		yaml_tree_bad(t, yaml_tree_get(t, map, key), key, "is not base64", true);
		n = 0;
	}
	return (struct kubeconfig_data){n > 0 ? bytes : NULL, n};
}

static void get_field(struct yaml_tree *t, const yaml_node_t *map, const struct field *f,
		      struct kubeconfig *c)
{
	void *p = (char *)c + f->offset;

	switch (f->type) {
	case FIELD_TEXT:
	case FIELD_SECRET:
		*(const char **)p = yaml_tree_get_text(t, map, f->key, f->type == FIELD_SECRET);
		break;
	case FIELD_PATH:
		*(const char **)p = absolute(t, yaml_tree_get_text(t, map, f->key, false));
		break;
	case FIELD_DATA:
		*(struct kubeconfig_data *)p = get_data(t, map, f->key);
		break;
	case FIELD_BOOL:
		*(bool *)p = yaml_tree_get_bool(t, map, f->key);
		break;
	case FIELD__COUNT:
		break;
	}
}

/* Reads all `fields` from `map` into `c`. If `map` is NULL, the fields are still set, to empty
 * values. */
static void get_fields(struct yaml_tree *t, const yaml_node_t *map, const struct field *fields,
		       size_t n, struct kubeconfig *c)
{
	for (size_t i = 0; i < n; i++)
		get_field(t, map, &fields[i], c);
}

/* ---- exec ---- */

static void get_args(struct yaml_tree *t, const yaml_node_t *map, struct kubeconfig_exec *ret)
{
	const yaml_node_t *list = yaml_tree_get_list(t, map, "args");
	const size_t n = yaml_tree_n(list);
	const char **args = arena_array(t->a, const char *, n);

	for (size_t i = 0; i < n; i++)
		args[i] = yaml_tree_text(t, yaml_tree_at(t, list, i), "args", true);
	ret->args = args;
	ret->n_args = n;
}

static void get_env(struct yaml_tree *t, const yaml_node_t *map, struct kubeconfig_exec *ret)
{
	const yaml_node_t *list = yaml_tree_get_list(t, map, "env");
	const size_t n = yaml_tree_n(list);
	struct kubeconfig_env *env = arena_array(t->a, struct kubeconfig_env, n);

	for (size_t i = 0; i < n; i++) {
		const yaml_node_t *item = yaml_tree_at(t, list, i);

		env[i].name = yaml_tree_get_text(t, item, "name", false);
		env[i].value = yaml_tree_get_text(t, item, "value", true);
		if (!*env[i].name || strchr(env[i].name, '='))
			yaml_tree_bad(t, item, "env", "a variable has no valid name", true);
	}
	ret->env = env;
	ret->n_env = n;
}

static void get_version(struct yaml_tree *t, const yaml_node_t *map, enum kubeconfig_version *ret)
{
	const yaml_node_t *node = yaml_tree_get(t, map, "apiVersion");

	for (*ret = 0; node && *ret < KUBECONFIG_EXEC__COUNT; (*ret)++)
		if (yaml_tree_is(node, kubeconfig_version_names[*ret]))
			return;
	yaml_tree_bad(t, node ? node : map, "apiVersion",
		      "must be client.authentication.k8s.io/v1 or v1beta1", false);
}

static void get_exec(struct yaml_tree *t, const yaml_node_t *user, struct kubeconfig *c)
{
	const yaml_node_t *map = yaml_tree_get_map(t, user, "exec");
	const size_t where = strlen(t->where);

	text_copy(t->where + where, sizeof(t->where) - where, "exec: ");
	if (map)
		get_version(t, map, &c->exec.version);
	get_fields(t, map, exec_fields, ARRAY_SIZE(exec_fields), c);
	if (map && !*c->exec.command)
		yaml_tree_bad(t, map, "command", "is missing", true);
	if (strchr(c->exec.command, '/'))
		c->exec.command = absolute(t, c->exec.command);
	get_args(t, map, &c->exec);
	get_env(t, map, &c->exec);
}

/* Returns the cluster's configuration for credential plugins, as JSON. Extensions are a list of
 * {name, extension: anything}. */
static const char *get_cluster_config(struct yaml_tree *t, const yaml_node_t *cluster)
{
	const yaml_node_t *list = yaml_tree_get_list(t, cluster, "extensions");
	const char *text = "";

	for (size_t i = 0; i < yaml_tree_n(list); i++) {
		const yaml_node_t *item = yaml_tree_at(t, list, i);
		const yaml_node_t *name = yaml_tree_get(t, item, "name");
		const yaml_node_t *config = yaml_tree_get(t, item, "extension");
		json_t *o;

		if (!name || !config || !yaml_tree_is(name, EXEC_EXTENSION))
			continue;
		o = yaml_tree_json(t, config, "extension");
		if (o)
			text = gojson_print(o, GOJSON_COMPACT, t->a, NULL);
		json_decref(o);
	}
	return text;
}

/* ---- by name ---- */

/* Contexts, clusters and users are lists of {name, KEY: {…}}. */
struct kind {
	const char *list, *key;
	const char *by; /* the key that refers to an item, such as "current-context" */
};

static const struct kind a_context = {"contexts", "context", "current-context"};
static const struct kind a_cluster = {"clusters", "cluster", "cluster"};
static const struct kind a_user = {"users", "user", "user"};

static const yaml_node_t *name_of(struct yaml_tree *t, const yaml_node_t *item)
{
	const yaml_node_t *name = yaml_tree_get(t, item, "name");

	return name && name->type == YAML_SCALAR_NODE ? name : NULL;
}

/* Appends the names of the list's items to an error message, as in `; there are: "a", "b" and 3
 * more`. */
static void add_names(struct yaml_tree *t, const yaml_node_t *list, struct text *to)
{
	size_t n = 0;

	text_add(to, "; there are: ");
	for (size_t i = 0; i < yaml_tree_n(list); i++) {
		const yaml_node_t *name = name_of(t, yaml_tree_at(t, list, i));

		if (!name || ++n > NAMES_SHOWN)
			continue;
		text_add(to, n > 1 ? ", " : "");
		yaml_tree_show(name, to);
	}
	if (n > NAMES_SHOWN)
		text_add(to, " and %zu more", n - NAMES_SHOWN);
	else if (n == 0)
		text_add(to, "none");
}

/* Returns the list item that `from` refers to. Returns NULL if `from` refers to no item. If the
 * item is missing from the list, reports a problem and returns NULL. */
static const yaml_node_t *find_named(struct yaml_tree *t, const yaml_node_t *root,
				     const yaml_node_t *from, const struct kind *kind,
				     const char **ret_name)
{
	const yaml_node_t *said = yaml_tree_get(t, from, kind->by), *list, *found = NULL;
	char buf[sizeof(t->err->text)];
	struct text what = TEXT(buf);

	*ret_name = yaml_tree_get_text(t, from, kind->by, false);
	if (!**ret_name)
		return NULL;
	list = yaml_tree_get_list(t, root, kind->list);
	for (size_t i = 0; i < yaml_tree_n(list); i++) {
		const yaml_node_t *item = yaml_tree_at(t, list, i), *name = name_of(t, item);

		if (!name || !yaml_tree_is(name, *ret_name))
			continue;
		if (found)
			yaml_tree_bad(t, name, kind->list, "two entries have this name", false);
		found = item;
	}
	if (!found) {
		text_add(&what, "no %s is called ", kind->key);
		yaml_tree_show(said, &what);
		add_names(t, list, &what);
		yaml_tree_bad(t, said, kind->by, buf, true);
	}
	return found;
}

/* Returns the content of an item, and makes later error messages name that item. */
static const yaml_node_t *enter(struct yaml_tree *t, const yaml_node_t *item,
				const struct kind *kind)
{
	const yaml_node_t *name = name_of(t, item);
	struct text where = TEXT(t->where);

	if (!name) /* there is no item, or the limit of key comparisons is reached */
		return NULL;
	text_add(&where, "%s ", kind->key);
	yaml_tree_show(name, &where);
	text_add(&where, ": ");
	return yaml_tree_get_map(t, item, kind->key);
}

/* ---- the file ---- */

static const yaml_node_t *get_context(struct yaml_tree *t, const yaml_node_t *root,
				      struct kubeconfig *c)
{
	const yaml_node_t *item = find_named(t, root, root, &a_context, &c->context);
	const yaml_node_t *context, *cluster;
	char buf[sizeof(t->err->text)] = "no current-context";
	struct text what = TEXT_MORE(buf);

	if (!*c->context) {
		add_names(t, yaml_tree_get_list(t, root, a_context.list), &what);
		yaml_tree_bad(t, NULL, "", buf, true);
	}
	context = enter(t, item, &a_context);
	cluster = yaml_tree_get(t, context, a_cluster.by);
	if (!cluster || yaml_tree_is(cluster, ""))
		yaml_tree_bad(t, context ? context : item, a_cluster.by, "is missing", true);
	return context;
}

static void get_all(struct yaml_tree *t, const yaml_node_t *root, struct kubeconfig *c)
{
	const yaml_node_t *kind = yaml_tree_get(t, root, "kind"), *context, *cluster, *user;

	if (root->type != YAML_MAPPING_NODE)
		yaml_tree_bad(t, root, "", "must be a mapping with clusters, contexts and users",
			      true);
	if (kind && !yaml_tree_is(kind, "Config"))
		yaml_tree_bad(t, kind, "kind", "not a kubeconfig: must be Config", false);
	context = get_context(t, root, c);
	cluster = find_named(t, root, context, &a_cluster, &c->cluster);
	user = find_named(t, root, context, &a_user, &c->user);
	cluster = enter(t, cluster, &a_cluster);
	get_fields(t, cluster, cluster_fields, ARRAY_SIZE(cluster_fields), c);
	c->exec.cluster_config = get_cluster_config(t, cluster);
	user = enter(t, user, &a_user);
	get_fields(t, user, user_fields, ARRAY_SIZE(user_fields), c);
	for (size_t i = 0; i < ARRAY_SIZE(unsupported) && !*c->unsupported; i++)
		if (yaml_tree_get(t, user, unsupported[i]))
			c->unsupported = unsupported[i];
	get_exec(t, user, c);
}

int kubeconfig_decode(const char *bytes, size_t n, const char *path, struct arena *a,
		      struct kubeconfig *ret, struct err *err)
{
	struct yaml_tree t = {.path = path, .a = a, .err = err};
	struct kubeconfig c = {.unsupported = ""};
	const yaml_node_t *root;
	int r;

	if (n > LIMIT_KUBECONFIG_BYTES)
		return err_set(err, -EINVAL, "%s: longer than %d bytes: %zu", path,
			       LIMIT_KUBECONFIG_BYTES, n);
	root = yaml_tree_load(&t, bytes, n);
	if (root)
		get_all(&t, root, &c);
	r = yaml_tree_end(&t);
	if (r == 0)
		*ret = c;
	return r;
}
