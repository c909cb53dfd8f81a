/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_ETCD_WATCH_H
#define AGENT_ETCD_WATCH_H
/* Watches the changes in a range of keys, from a revision on.
 *
 * The watch remembers the last revision that it has passed on, and resumes from there after a lost
 * connection. From time to time etcd says that nothing has changed up to some revision (a progress
 * notification). So the watch can be continued even if nothing changes for long and etcd compacts
 * older revisions.
 *
 * These behaviours were seen with etcd 3.4.23:
 * - The message that cancels a watch after a compaction has revision 0 in its header.
 * - A watch from a future revision is accepted and stays silent, so the caller must check the
 *   header of `created`.
 * - A watch that is not permitted is `created` and `canceled` in one message. */

#include "agent/etcd/client.h"

struct etcd_watch;

/* All pointers are borrowed. */
struct etcd_watch_conf {
	struct etcd_client *client;
	/* The range of keys: from ≤ key < to. If `to` is NULL, only the key `from` is watched. */
	const char *from, *to;
	/* Called for each change. `broken` means that the entry is too long or is not protobuf. The
	 * event's key is empty if the key could not be read. */
	void (*event)(void *arg, const struct etcd_event *ev, bool broken);
	/* Called when the watch has begun. If `header` comes from a proxy, it may have no cluster
	 * id. */
	void (*up)(void *arg, const struct etcd_header *header);
	/* Called if etcd has compacted the revisions that the watch needs. No more events
	 * follow. */
	void (*compacted)(void *arg);
	/* Called if etcd refuses the watch. */
	void (*refused)(void *arg, const char *problem);
	void *arg;
};

/* Creates a watch, and never returns NULL. Sends nothing before etcd_watch_start(). */
struct etcd_watch *etcd_watch_new(const struct etcd_watch_conf *conf);
/* `w` may be NULL. */
void etcd_watch_free(struct etcd_watch *w);

/* Starts the watch. The client must be up. Replaces a watch that is under way. */
void etcd_watch_start(struct etcd_watch *w);
void etcd_watch_stop(struct etcd_watch *w);

/* Set and get the last revision that was passed on; 0 = none yet. */
void etcd_watch_set_revision(struct etcd_watch *w, int64_t revision);
int64_t etcd_watch_revision(const struct etcd_watch *w);

#endif
