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
 * answer must reach its sender. The answers to the other probes only need to reach an interface of
 * this node. "outer-only" means that an answer was not decapsulated. "via" names the interface by
 * which the probe has left.
 *
 * "probe/from" says where the probes for the sender's path come from: the "pod", a probe veth on
 * its bridge ("link"), or this "node". If the sender is "outside", a probe veth injects them. */

#include "diag/os/why/watch.h"

#define PROBE_MS	WATCH_ANSWERS_MS
/* The time limit instead of PROBE_MS if a UDP server seems to be paused. */
#define PROBE_PAUSED_MS 3000

struct probe_sender {
	int pod_fd; /* the sending pod's network namespace; -1 = the namespace cannot be entered */
	/* The pod's bridge, used if pod_fd is -1; 0 = this node sends all probes. */
	uint32_t bridge;
	/* The ingress interface of a sender outside the cluster; 0 for other senders. */
	uint32_t inlet;
	/* True for a pod of the ptp plugin. `bridge` then is the pod's veth, and probes are
	 * injected as if they arrived on that veth. */
	bool ptp;
	/* The target pod's MAC address if that pod is on `bridge`; otherwise unset. */
	struct mac next;
	/* Use other source ports than a concurrent run that probes the same pod. */
	bool other_ports;
};

/* Sends the probes, and adds their facts. Returns false if answers to the first probe are missing,
 * or if a probe veth has sent and the pod has not reacted to the answers. */
bool probe_run(struct watch *w, const struct probe_path *path, const struct probe *probes, size_t n,
	       const struct probe_sender *sender, struct text *facts);

#endif
