/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/k3s.h"

#include <string.h>

#include "base/encoding.h"
#include "diag/wire/flags.h"
#include "wire/yaml_tree.h"

#define SETTING "disable-network-policy"

enum k3s_policies k3s_read_flags(char *const args[])
{
	const char *value = flags_bool(args, SETTING);

	if (!value)
		return K3S_POLICIES_UNSET;
	return strcmp(value, "true") == 0 ? K3S_POLICIES_DISABLED : K3S_POLICIES_ENABLED;
}

/* Interprets the YAML value of the setting. k3s turns each key into a flag (pkg/configfilearg), so
 * the string "true" and the number 1 also mean true. */
static enum k3s_policies read_value(const json_t *value, struct arena *a)
{
	if (json_is_string(value))
		return k3s_read_flags((char *[]){
			arena_printf(a, "--" SETTING "=%s", json_string_value(value)), NULL});
	return json_is_true(value) || json_integer_value(value) == 1 ? K3S_POLICIES_DISABLED
								     : K3S_POLICIES_ENABLED;
}

/* Returns whether the text has only comments. k3s accepts such a file, but yaml_tree_load() rejects
 * it. */
static bool is_empty(const char *text)
{
	for (;; text += strcspn(text, "\n")) {
		text += strspn(text, " \t\r\n");
		if (text_begins(text, "---"))
			text += strlen("---") + strspn(text + strlen("---"), " \t\r\n");
		if (*text != '#')
			return !*text;
	}
}

static int read_yaml(struct yaml_tree *t, const char *bytes, size_t n, enum k3s_policies *ret)
{
	const yaml_node_t *node = yaml_tree_get(t, yaml_tree_load(t, bytes, n), SETTING);
	json_auto_t *value = node ? yaml_tree_json(t, node, SETTING) : NULL;
	const int r = yaml_tree_end(t);

	if (r == 0)
		*ret = value ? read_value(value, t->a) : K3S_POLICIES_UNSET;
	return r;
}

int k3s_read_file(const char *bytes, size_t n, const char *path, struct arena *a,
		  enum k3s_policies *ret, struct err *err)
{
	int r;

	encoding_from_utf16(&bytes, &n, a);
	r = encoding_utf8(&bytes, &n, err);
	if (r < 0)
		return err_wrap(err, r, "%s", path);
	if (!is_empty(arena_printf(a, "%.*s", (int)n, bytes)))
		return read_yaml(&(struct yaml_tree){path, a, err}, bytes, n, ret);
	*ret = K3S_POLICIES_UNSET;
	return 0;
}

enum k3s_policies k3s_read_response(const char *response)
{
	const char *body = strstr(response, "\r\n\r\n");
	json_auto_t *config = body ? json_loads(body, 0, NULL) : NULL;
	const json_t *disabled = json_object_get(config, "DisableNPC");

	if (!json_is_boolean(disabled) || !text_begins(response + strcspn(response, " "), " 200 "))
		return K3S_POLICIES_UNSET;
	return json_is_true(disabled) ? K3S_POLICIES_DISABLED : K3S_POLICIES_ENABLED;
}
