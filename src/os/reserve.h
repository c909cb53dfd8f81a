/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_RESERVE_H
#define OS_RESERVE_H
/* Reserved addresses of pods: the directory of host-local, the reference CNI plugin.
 *
 *	<data dir>/<network>/
 *		lock			locked with flock() by all who read or write here
 *		10.244.1.2		"<container id>\r\n<interface>"; old versions wrote only
 *					"<container id>"; white space around it is ignored
 *		last_reserved_ip.0	the last address that was taken from range set 0
 *
 * Both programs can use the directory at the same time: names, content and lock are the same.
 *
 * An extended attribute, which the reference plugin does not see, tells the boot and the namespace
 * of the pod: "<boot id> <inode>". It ends with the file. If another program made the file, the
 * first call that sees it adds the attribute, without a namespace.
 *
 * A file may name no container: it is empty, or has only NUL bytes and white space. A power cut
 * leaves that, or a reference plugin that was killed between creating the file and writing it.
 * Files are written only under the lock, so a process that has the lock and finds such a file can
 * free the address.
 */

#include "base/arena.h"
#include "base/err.h"
#include "model/cni.h"
#include "model/ip.h"

struct reserve {
	int dir_fd, lock_fd;
	char boot[BOOT_ID_SIZE]; /* the id of this boot; "" = unknown */
};

#define RESERVE_CLOSED ((struct reserve){.dir_fd = -1, .lock_fd = -1})

/* Opens and locks the directory. Waits for the lock; a signal ends the wait (-EINTR). RESERVE_NONE
 * if there is no such directory and `create` is false. */
#define RESERVE_NONE 1
int reserve_open(const char *data_dir, const char *network, bool create, struct reserve *ret,
		 struct err *err);
/* Unlocks and closes the directory. Accepts RESERVE_CLOSED. */
void reserve_close(struct reserve *r);

struct reserve_owner {
	const char *container_id;
	const char *ifname; /* NULL = unknown, from an old version */
};

struct reserve_entry {
	const char *name; /* of the file: the address */
	struct reserve_owner owner;
	struct ipam_origin origin;
};

/* The content of the directory. */
struct reserve_view {
	struct ip *taken; /* sorted */
	struct reserve_entry *entries;
	size_t n_taken, n_entries;
};

/* Reads all reservations, and removes those that name no container. The address of an unreadable
 * file is in `taken`, but has no entry. */
int reserve_read(const struct reserve *r, struct arena *a, struct reserve_view *ret,
		 struct err *err);

/* Reserves an address for a pod with this namespace (0 = unknown). RESERVE_TAKEN if it is reserved
 * already. */
#define RESERVE_TAKEN 1
int reserve_take(const struct reserve *r, const struct ip *ip, const struct reserve_owner *owner,
		 uint64_t netns, struct err *err);
int reserve_release(const struct reserve *r, const char *name, struct err *err);

/* Returns whether the reservation has no origin from which to tell if its pod still exists. That is
 * the case if the reference plugin has made it during this boot. Changes nothing, and needs no
 * lock. */
bool reserve_is_untraced(int dir_fd, const char *name);

/* Returns the address that was last reserved from a range set; unset if unknown. */
struct ip reserve_last(const struct reserve *r, size_t set);
int reserve_set_last(const struct reserve *r, size_t set, const struct ip *ip, struct err *err);

#endif
