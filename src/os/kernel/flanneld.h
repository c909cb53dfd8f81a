/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_FLANNELD_H
#define OS_KERNEL_FLANNELD_H
/* Detects whether flannel's own agent, flanneld, runs on this node.
 *
 * flanneld has no lock, port or socket that could be checked, so the processes are searched.
 * flanneld is any process with the name "flanneld" in our network namespace, perhaps in a container
 * with the host's network. Our own program may have this name as well and is not counted. If a
 * process with the name cannot be inspected, it is assumed to be flanneld.
 *
 * An agent in a pid namespace of its own does not see other processes. It then notices flanneld
 * only by flanneld's changes to our objects (core/reconcile/contest.h). */

#include "model/health/status.h"

struct flanneld {
	struct culprit who; /* the running flanneld; pid 0 = none */
	uint64_t looked_ms; /* when all processes were last searched; 0 = never */
};

/* The minimum time between two searches of all processes for flanneld. A search takes about 10 µs
 * per process. FLANNELD_SUSPECT_MS applies if a dump has found an object that flanneld may just
 * have created (the argument `suspect`). */
#define FLANNELD_LOOK_MS    5000
#define FLANNELD_SUSPECT_MS 200

/* Searches for a running flanneld, and stores the result in f->who. While a known flanneld runs,
 * only that process is checked. `proc` is "/proc", and `now_ms` is monotonic. */
void flanneld_look(struct flanneld *f, const char *proc, bool suspect, uint64_t now_ms);

#endif
