/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_BRIDGE_H
#define AGENT_CNI_BRIDGE_H
/* Finds out which bridge pods connect to. The bridge is named in the CNI configuration, which can
 * change while the agent runs.
 *
 * The container runtime uses the first file in --cni-conf-dir. In that file, the flannel plugin's
 * delegate names the bridge. If no file in the directory names a bridge, the bridge in
 * --cni-conf-file counts, because that file will be installed there. */

#include "agent/options/opts.h"
#include "model/link.h"
#include "os/loop.h"

struct cni_bridge_found {
	/* The bridge that the flannel plugin names. "" = none is named, or --bridge is given. */
	char name[LINK_NAME_SIZE];
	/* A plugin uses our bridge, which is the first that is set of --bridge, `name` and cni0. */
	bool used;
	bool isolates; /* at least one bridge plugin sets portIsolation */
};

/* Reads the CNI configuration files once. `ours` is the value of --bridge; "" = not given. */
void cni_bridge_read(const char *conf_dir, const char *conf_file, const char *ours,
		     struct cni_bridge_found *ret);

struct cni_bridge;
typedef void cni_bridge_fn(void *arg, const struct cni_bridge_found *found);

/* Calls `fn` at once, and whenever the result of cni_bridge_read() changes. */
struct cni_bridge *cni_bridge_new(struct loop *loop, const struct opts *o, cni_bridge_fn *fn,
				  void *arg);
void cni_bridge_free(struct cni_bridge *c);

#endif
