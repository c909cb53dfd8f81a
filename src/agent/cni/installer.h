/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CNI_INSTALLER_H
#define AGENT_CNI_INSTALLER_H
/* Installs the CNI plugins and the CNI configuration (agent/cni/files.h): once, as `loden
 * install-cni`, or for as long as the agent runs, with --install-cni. The agent also repairs these
 * files when they change.
 *
 * The agent installs the configuration only when the network is ready for the first time. Once that
 * file exists, kubelet reports the node as ready, and pods are started there. */

#include "agent/control/control.h"
#include "agent/options/opts.h"
#include "os/loop.h"

struct planner;
struct cni_installer;

/* Starts the installer. Returns NULL without --install-cni; the other functions accept NULL. Calls
 * control_changed() when the installer's conditions change. `control` and `planner` are
 * borrowed. */
struct cni_installer *cni_installer_new(struct loop *loop, const struct opts *o,
					struct control *control, const struct planner *planner);
void cni_installer_free(struct cni_installer *k);

/* Installs the configuration. Call it when the network is ready. */
void cni_installer_ready(struct cni_installer *k);

/* Adds the installer's conditions. If no pod can start, the node is not ready. */
void cni_installer_tell(const struct cni_installer *k, struct conditions *ret);

/* cni_installer_has_replaced() returns whether the installer has replaced foreign files.
 * cni_installer_roll_back() restores those files. The event loop must not run afterwards. */
bool cni_installer_has_replaced(const struct cni_installer *k);
void cni_installer_roll_back(struct cni_installer *k);

/* Prints whether one file was restored. Commands pass this function as their cni_restore_fn. */
void cni_installer_print_restored(const char *path, const char *problem);

/* The main functions of `loden install-cni`, and of flannel's program `install-conf SOURCE
 * TARGET`. */
int cni_installer_main(int argc, char *argv[]);
int cni_installer_conf_main(int argc, char *argv[]);

#endif
