/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FAST_PROGRAMS_H
#define OS_FAST_PROGRAMS_H
/* The programs of src/bpf and their maps, in the kernel. Nothing is pinned: the kernel frees each
 * with its last descriptor. */

#include "base/err.h"
#include "model/fast/fast.h"

enum programs_name {
	PROGRAMS_ENTER,
	PROGRAMS_ENTER_UPLINK,
	PROGRAMS_LEAVE_OVERLAY,
	PROGRAMS_LEAVE,
	PROGRAMS__COUNT,
};

struct programs {
	bool is_loaded;
	bool caches;		  /* the programs and the table include the flow cache */
	struct fast_table *table; /* NULL = it is not mapped */
	int fds[PROGRAMS__COUNT], maps[FAST_MAP__COUNT];
	uint32_t ids[PROGRAMS__COUNT];
	uint8_t *ring_tail, *ring_head; /* each is a page; the data follows the second */
};

/* Loads the programs and maps. Only this call needs CAP_BPF. An error's text includes the fix. */
int programs_load(bool caches, struct programs *ret, struct err *err);
/* Maps the table and the ring, unless they are already mapped. Until then they do not count as
 * memory of this process. */
int programs_map(struct programs *p, struct err *err);
/* Releases the programs and maps. Accepts a zeroed struct. */
void programs_close(struct programs *p);

/* Attaches a program, and returns a descriptor or -errno. Closing the descriptor detaches it. Both
 * operations wait some milliseconds for all CPUs, and block all interface changes meanwhile. */
int programs_attach(const struct programs *p, const struct fast_link *l, enum fast_side side);
/* Sets l->in_place, and sets l->programs if other programs are attached to the link. */
void programs_look(const struct programs *p, struct fast_link *l);

/* Takes the next busy flow, or returns false. maps[FAST_MAP_RING] is readable while one waits. */
bool programs_next_busy(struct programs *p, struct fast_tuple *ret);

#endif
