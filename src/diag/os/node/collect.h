/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_NODE_COLLECT_H
#define DIAG_OS_NODE_COLLECT_H
/* Runs collectors of facts about this node (model/health/facts.h).
 *
 * Each collector runs in a process of its own, at the same time as the others. If a collector hangs
 * or crashes, only its own facts are lost. A collector waits for servers for about 2 s in total; a
 * slow node, disk or upstream DNS server needs up to COLLECT_MS. Collectors only read: they load no
 * module, write no file, and send packets only to this node, its nameservers and the cluster's own
 * machines. They start programs only to ask for a version or for defaults.
 */

#include "base/arena.h"
#include "model/health/facts.h"

#define COLLECT_MS	   10000
#define COLLECT_ROOM_BYTES (256u << 10) /* the buffer size for the facts of one collector */
#define COLLECT_AT_ONCE	   16

typedef void collect_fn(struct text *facts);

/* Changes the root directory to /host and returns true, if this process runs in a pod of `kubectl
 * debug node/NAME`. Such a pod has the node's files in /host. */
bool collect_enter_node(void);
/* These functions run collectors, and add the facts that are ready within `ms`. */
void collect_together(collect_fn *const fns[], size_t n, unsigned ms, struct text *all);
void collect_within(collect_fn *fn, unsigned ms, struct text *facts);
/* Returns whether this process sees the node's files. In an ordinary pod it does not, and facts
 * about those files are reported as unknown. */
bool collect_sees_node(void);

/* ---- for collectors ---- */

/* Adds a fact that is named after the path, and holds the file's first line. The fact's value is
 * "none" if the file does not exist. */
void collect_file(struct text *facts, const char *path);
void collect_files(struct text *facts, const char *const *paths, size_t n);

/* The collectors in this folder. */
collect_fn collect_firewall, collect_agent;

#endif
