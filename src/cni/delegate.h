/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CNI_DELEGATE_H
#define CNI_DELEGATE_H
/* Calls another plugin with the configuration of this call.
 *
 * The plugin is the first regular file of its name in the directories of CNI_PATH. If the file is
 * this program or a copy of it, the plugin is called as a function. Any other file is executed as
 * the reference plugins do: same environment except for the verb, configuration on stdin, stderr
 * passed on, error object passed on unchanged.
 *
 * With call.builtin_plugins, bridge and host-local are always called as functions.
 */

#include "cni/call.h"

/* Calls the plugin `type` with ADD. 0, or < 0 and c->error. */
int delegate_add(struct call *c, const char *type, struct cni_result *ret);
/* The same for a verb without a result. */
int delegate_run(struct call *c, enum cni_verb verb, const char *type);
/* For CHECK and GC: calls only plugins of Loden, of any version, and returns 0 for a foreign one.
 * The CHECK of the reference's bridge plugin before 1.2 fails for all pods of flannel, and no
 * reference plugin supports GC. */
int delegate_ask_ours(struct call *c, enum cni_verb verb, const char *type);
/* GC for a plugin that gets its addresses from an IPAM plugin. */
int delegate_gc_ipam(struct call *c);

#endif
