/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_KEEP_H
#define AGENT_CNI_KEEP_H
/* Installs the CNI plugins and the CNI configuration (agent/cni/files.h): once, as `loden
 * install-cni`, or for as long as the agent runs, with --install-cni. Then it also repairs them
 * when they change.
 *
 * The agent installs the configuration only when the network is ready for the first time: with it,
 * kubelet reports the node as ready, and pods are started there.
 */

#include "agent/front.h"
#include "agent/opts.h"
#include "os/loop.h"

struct brain;
struct cni_keep;

/* Returns NULL without --install-cni; the other functions accept that. Calls front_changed() when
 * cni_keep_tell() has something new to say. `front` and `brain` are borrowed. */
struct cni_keep *cni_keep_new(struct loop *loop, const struct opts *o, struct front *front,
			      const struct brain *brain);
void cni_keep_free(struct cni_keep *k);

/* The network is ready: install the configuration. */
void cni_keep_ready(struct cni_keep *k);

/* Adds what is wrong. If no pod can start, the node is not ready. */
void cni_keep_tell(const struct cni_keep *k, struct conditions *ret);

/* The command install-cni, and flannel's program install-conf SOURCE TARGET. */
int cni_keep_main(int argc, char *argv[]);
int cni_keep_conf_main(int argc, char *argv[]);

#endif
