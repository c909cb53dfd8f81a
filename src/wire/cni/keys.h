/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_CNI_KEYS_H
#define WIRE_CNI_KEYS_H
/* All keys that our CNI plugins read, for the man page loden-cni(8). A unit test searches the
 * decoders (wire/cni/conf.c, flannel.c, links.c) for keys that are missing here. */

#include "base/base.h"
#include "wire/cni/plugins.h"

#define CNI_KEYS_ID(id, symbol, name, always, since) CNI_KEYS_##id,

/* One value for each CNI plugin, such as CNI_KEYS_FLANNEL. */
enum cni_keys_plugin {
	CNI_PLUGINS(CNI_KEYS_ID) CNI_KEYS__COUNT
};

extern const char *const cni_keys_plugin_names[CNI_KEYS__COUNT];
/* A description of each plugin. The descriptions have no final full stop, nor do the help texts of
 * keys. */
extern const char *const cni_keys_plugin_help[CNI_KEYS__COUNT];

struct cni_key {
	enum cni_keys_plugin plugin;
	const char *key;      /* the JSON path of the key, such as "ipam.ranges" */
	const char *value;    /* the kind of value that the key takes, such as "path" */
	const char *fallback; /* the default value; NULL = none, or `help` describes the default */
	const char *help;
};

extern const struct cni_key cni_keys[];
extern const size_t cni_keys_n;

#endif
