/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_PLUGINS_H
#define CNI_PLUGINS_H
/* The functions of the plugins in wire/cni/plugins.h. Each plugin's file defines its struct. */

#include "cni/call.h"
#include "os/reserve.h"
#include "wire/cni/plugins.h"

/* One function for each verb. They return 0, or < 0 and c->error. The configuration has a name and
 * a version that Loden supports; prevResult is not decoded yet. */
struct cni_plugin {
	int (*add)(struct call *c, struct cni_result *ret);
	int (*del)(struct call *c);
	int (*check)(struct call *c);
	int (*status)(struct call *c); /* NULL = always ready */
	int (*gc)(struct call *c);     /* NULL = the plugin keeps no data */
};

#define CNI_PLUGINS_EXTERN(id, symbol, name, always, since) \
	extern const struct cni_plugin symbol##_plugin;
CNI_PLUGINS(CNI_PLUGINS_EXTERN)

/* Returns the plugin of this name, or NULL if this program has none. */
const struct cni_plugin *plugins_find(const char *name);
/* The oldest version that the plugin supports; the oldest of all for NULL. */
enum cni_version plugins_since(const struct cni_plugin *plugin);

/* In link/bridge_check.c. */
int bridge_check(struct call *c);

/* Runs host-local's GC. The flannel plugin calls it even if the installed host-local is foreign. */
int host_local_gc(struct call *c);
/* Reads all reservations of the network, and holds their lock. Without a directory there are none,
 * and *ret_store stays closed. */
int host_local_look_up(struct call *c, struct reserve *ret_store, struct reserve_view *ret,
		       struct err *err);
/* Stores whether the attachment has a reserved address. It needs only the name and the data
 * directory from the configuration. */
int host_local_holds(struct call *c, bool *ret);

#endif
