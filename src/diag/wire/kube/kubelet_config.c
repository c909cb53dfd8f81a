/* SPDX-License-Identifier: Apache-2.0 */
#include "diag/wire/kube/kubelet_config.h"

#include <string.h>

#include "diag/wire/flags.h"
#include "wire/yaml_tree.h"

enum type {
	TYPE_TEXT,
	TYPE_BOOL,
	TYPE_LIST
};

static const struct row {
	const char *key, *flag, *usual;
	enum type type;
} rows[KUBELET_CONFIG__COUNT] = {
	[KUBELET_CONFIG_FAIL_SWAP_ON] = {"failSwapOn", "fail-swap-on", "true", TYPE_BOOL},
	[KUBELET_CONFIG_RESOLV_CONF] = {"resolvConf", "resolv-conf", "/etc/resolv.conf"},
	[KUBELET_CONFIG_HEALTHZ_ADDRESS] = {"healthzBindAddress", "healthz-bind-address", ""},
	[KUBELET_CONFIG_HEALTHZ_PORT] = {"healthzPort", "healthz-port", "10248"},
	[KUBELET_CONFIG_DNS] = {"clusterDNS", "cluster-dns", "", TYPE_LIST},
	[KUBELET_CONFIG_DOMAIN] = {"clusterDomain", "cluster-domain", ""},
	[KUBELET_CONFIG_RUNTIME] = {"containerRuntimeEndpoint", "container-runtime-endpoint", ""},
};

void kubelet_config_init(struct kubelet_config *ret)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++)
		ret->of[i] = (struct kubelet_config_value){.text = rows[i].usual};
}

void kubelet_config_forget(struct kubelet_config *c)
{
	*c = (struct kubelet_config){0};
}

/* ---- files ---- */

static const char *read_value(struct yaml_tree *t, const yaml_node_t *root, const struct row *row)
{
	const yaml_node_t *list;

	if (row->type == TYPE_BOOL)
		return yaml_tree_get_bool(t, root, row->key) ? "true" : "false";
	if (row->type == TYPE_TEXT)
		return yaml_tree_get_text(t, root, row->key, false);
	list = yaml_tree_get_list(t, root, row->key);
	return yaml_tree_n(list) ? yaml_tree_text(t, yaml_tree_at(t, list, 0), row->key, false)
				 : "";
}

int kubelet_config_file(struct kubelet_config *c, const char *text, const char *path,
			struct arena *a, struct err *err)
{
	struct yaml_tree t = {.path = path, .a = a, .err = err};
	const yaml_node_t *root = yaml_tree_load(&t, text, strlen(text));
	struct kubelet_config next = *c;
	int r;

	if (!t.failed && (!root || root->type != YAML_MAPPING_NODE))
		yaml_tree_bad(&t, NULL, "KubeletConfiguration", "must be a mapping", true);
	for (size_t i = 0; root && !t.failed && i < ARRAY_SIZE(rows); i++) {
		const yaml_node_t *node = yaml_tree_get(&t, root, rows[i].key);
		struct kubelet_config_value *v = &next.of[i];

		if (node)
			*v = (struct kubelet_config_value){read_value(&t, root, &rows[i])};
		if (!v->file)
			v->file = path;
	}
	r = yaml_tree_end(&t);
	if (r == 0)
		*c = next;
	return r;
}

/* ---- flags ---- */

static const char *read_flag(char *const args[], const struct row *row, struct arena *a)
{
	const char *list;

	if (row->type == TYPE_BOOL)
		return flags_bool(args, row->flag);
	if (row->type == TYPE_TEXT)
		return flags_value(args, row->flag);
	list = flags_next(&args, row->flag);
	return list ? arena_printf(a, "%.*s", (int)strcspn(list, ","), list) : NULL;
}

void kubelet_config_flags(struct kubelet_config *c, char *const args[], struct arena *a)
{
	for (size_t i = 0; i < ARRAY_SIZE(rows); i++) {
		const char *value = read_flag(args, &rows[i], a);

		if (value)
			c->of[i] = (struct kubelet_config_value){value, true};
	}
}
