/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_KERNEL_FLANNELD_H
#define OS_KERNEL_FLANNELD_H
/* Detects whether flannel's own agent, flanneld, runs on this node.
 *
 * flanneld has no lock, port or socket that could be checked, so the processes are searched. It is
 * a process with the name "flanneld" in our network namespace, perhaps in a container with the
 * host's network. Our own program may have this name as well and is not counted. If a process with
 * the name cannot be inspected, it is assumed to be flanneld.
 *
 * An agent in a pid namespace of its own does not see other processes. It then notices flanneld
 * only by flanneld's changes to our objects (core/reconcile/contest.h). */

#include "model/health/status.h"

struct flanneld {
	struct culprit who; /* pid 0 = none */
	uint64_t looked_ms; /* when all processes were last searched; 0 = never */
};

/* The minimum time between two searches of all processes, which take about 10 µs per process. The
 * shorter time applies with `suspect`: a dump has found an object that flanneld may just have
 * made. */
#define FLANNELD_LOOK_MS    5000
#define FLANNELD_SUSPECT_MS 200

/* Updates f->who. While a known flanneld runs, only that process is checked. `proc` is "/proc", and
 * `now_ms` is monotonic. */
void flanneld_look(struct flanneld *f, const char *proc, bool suspect, uint64_t now_ms);

#endif
