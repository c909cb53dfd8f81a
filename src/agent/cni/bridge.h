/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_BRIDGE_H
#define AGENT_CNI_BRIDGE_H
/* Finds out which bridge pods connect to. It is set in the CNI configuration, which can change
 * while the agent runs.
 *
 * The container runtime uses the first file in --cni-conf-dir. The delegate of its flannel plugin
 * names the bridge. If no file there names one, --cni-conf-file is used, because it will be
 * installed there. */

#include "agent/options/opts.h"
#include "model/link.h"
#include "os/loop.h"

struct cni_bridge_found {
	char name[LINK_NAME_SIZE]; /* "" = no flannel plugin names a bridge, or `ours` is set */
	bool used;		   /* a plugin uses our bridge: `ours`, else `name`, else cni0 */
	bool isolates;		   /* any bridge plugin has portIsolation */
};

/* Reads the configurations once. `ours` is the bridge in --bridge; "" = not given. */
void cni_bridge_read(const char *conf_dir, const char *conf_file, const char *ours,
		     struct cni_bridge_found *ret);

struct cni_bridge;
typedef void cni_bridge_fn(void *arg, const struct cni_bridge_found *found);

/* Calls `fn` at once, and whenever the result of cni_bridge_read() changes. */
struct cni_bridge *cni_bridge_new(struct loop *loop, const struct opts *o, cni_bridge_fn *fn,
				  void *arg);
void cni_bridge_free(struct cni_bridge *c);

#endif
