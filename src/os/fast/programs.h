/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_FAST_PROGRAMS_H
#define OS_FAST_PROGRAMS_H
/* Loads the eBPF programs of src/bpf and their maps into the kernel. Nothing is pinned, so the
 * kernel frees a program or map when its last descriptor is closed. */

#include "base/err.h"
#include "model/fast/fast.h"

enum programs_name {
	PROGRAMS_ENTER,
	PROGRAMS_ENTER_UPLINK,
	PROGRAMS_LEAVE_OVERLAY,
	PROGRAMS_LEAVE,
	PROGRAMS_LOOK_AHEAD, /* only with the flow cache */
	PROGRAMS__COUNT,
};

/* The number of programs that are attached to hooks. They come first. */
#define PROGRAMS_OF_HOOKS PROGRAMS_LOOK_AHEAD

struct programs {
	bool is_loaded;
	bool caches;		  /* the loaded programs and their table include the flow cache */
	struct fast_table *table; /* NULL until programs_map() has mapped the table */
	int fds[PROGRAMS__COUNT], maps[FAST_MAP__COUNT];
	uint32_t ids[PROGRAMS__COUNT];
	/* The mapped pages with the ring buffer's consumer and producer positions. The ring's data
	 * follows the page at `ring_head`. */
	uint8_t *ring_tail, *ring_head;
};

/* Loads the programs and maps. Only this call needs CAP_BPF. An error message says how to fix the
 * cause. */
int programs_load(bool caches, struct programs *ret, struct err *err);
/* Maps the table and the ring buffer into this process, unless they are already mapped. Before this
 * call they do not count as memory of this process. */
int programs_map(struct programs *p, struct err *err);
/* Releases the programs and maps. Accepts a zeroed struct. */
void programs_close(struct programs *p);

/* Attaches a program, and returns a descriptor or -errno. Closing the descriptor detaches the
 * program. Attaching and detaching each wait some milliseconds for all CPUs, and block all
 * interface changes meanwhile. */
int programs_attach(const struct programs *p, const struct fast_link *l, enum fast_side side);
/* Checks which eBPF programs are attached to the link. Sets l->in_place for Loden's programs, and
 * l->programs if there are any others. */
void programs_look(const struct programs *p, struct fast_link *l);

/* Runs the program that sends lookahead ACKs (bpf/limits.h). Returns 0 or -errno. The table
 * shows how many have passed. */
int programs_look_ahead(const struct programs *p);

/* Reads the next report of a busy flow from the ring buffer. Returns false if there is none. The
 * descriptor maps[FAST_MAP_RING] is readable while a report is waiting. */
bool programs_next_busy(struct programs *p, struct fast_tuple *ret);

#endif
