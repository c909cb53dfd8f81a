/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_OS_WHY_PROBE_H
#define DIAG_OS_WHY_PROBE_H
/* Sends probes and waits for their answers, all at the same time, normally for PROBE_MS at most:
 *
 *	probe/from pod
 *	connect/to answer 312 packets 24 which fffffe
 *	probe/pairs sent ff000000 which f3000000 reset 0 segment 1450 ping 1430 resent 1430
 *	probe/to error 113 No route to host by 192.168.0.254
 *	probe/overlay silent via eth0
 *	probe/node ? it has not left
 *
 * The number after "answer" or "refused" is the time in µs; "which" has a bit for each packet that
 * got an answer. An error comes from the kernel, or from a host on the path. The first probe's
 * answer must reach its sender. For the others it is enough that it reaches an interface of this
 * node; "outer-only" says that it was not decapsulated, and "via" names the interface by which the
 * probe has left.
 *
 * "probe/from" says where the probes for the sender's path come from: the "pod", a probe veth on
 * its bridge ("link"), or this "node". If the sender is "outside", a probe veth injects them. */

#include "diag/os/why/watch.h"

#define PROBE_MS	WATCH_ANSWERS_MS
#define PROBE_PAUSED_MS 3000 /* replaces PROBE_MS while a UDP server may be paused */

struct probe_sender {
	int pod_fd;	  /* its network namespace; -1 = it cannot be entered */
	uint32_t bridge;  /* without pod_fd: its bridge; 0 = this node sends all probes */
	uint32_t inlet;	  /* the ingress interface of a sender that is outside; else 0 */
	bool ptp;	  /* `bridge` is the pod's veth instead; probes are injected as its input */
	struct mac next;  /* the MAC address of the target pod, if on that bridge; else unset */
	bool other_ports; /* avoid the ports of a concurrent run to the same pod */
};

/* Sends the probes, and adds their facts. Returns false if answers to the first probe are missing,
 * or if the pod does not react to them. */
bool probe_run(struct watch *w, const struct probe_path *path, const struct probe *probes, size_t n,
	       const struct probe_sender *sender, struct text *facts);

#endif
