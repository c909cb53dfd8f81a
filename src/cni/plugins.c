/* SPDX-License-Identifier: Apache-2.0 */
#include "cni/plugins.h"

#include <string.h>

#define ROW(id, symbol, name, always, since) {name, &symbol##_plugin, since},

static const struct {
	const char *name;
	const struct cni_plugin *plugin;
	enum cni_version since;
} plugins[] = {CNI_PLUGINS(ROW)};

const struct cni_plugin *plugins_find(const char *name)
{
	for (size_t i = 0; i < ARRAY_SIZE(plugins); i++) {
		if (strcmp(plugins[i].name, name) == 0)
			return plugins[i].plugin;
	}
	return NULL;
}

enum cni_version plugins_since(const struct cni_plugin *plugin)
{
	for (size_t i = 0; i < ARRAY_SIZE(plugins); i++) {
		if (plugins[i].plugin == plugin)
			return plugins[i].since;
	}
	return CNI_0_1_0;
}
