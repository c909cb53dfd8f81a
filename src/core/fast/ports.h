/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_FAST_PORTS_H
#define CORE_FAST_PORTS_H
/* Decides which pods' veths are busy enough for the programs of the flow cache.
 *
 * The kernel waits for an RCU grace period whenever a program is attached or detached, also when a
 * veth is deleted or the agent exits. That takes about 15 ms, so only busy veths get programs. A
 * veth is busy if its pod sends enough packets in two intervals in a row. The probes of kubelet and
 * the scrapes of a metrics server fill only one. Packets to the pod do not count, because the
 * bridge floods broadcasts to every idle pod. */

#include "model/fast/fast.h"

#define FAST_PORTS_COUNT_MS  1000  /* between two reads of the counters */
#define FAST_PORTS_LINGER_MS 60000 /* a veth stays busy for this long */

/* Takes a new count of the packets that a pod has sent. `least` is the packets in a second that
 * make it busy. Returns whether `is_busy` has changed. */
bool fast_ports_count(struct fast_traffic *t, uint64_t n_packets, uint32_t least, uint64_t now_ms);

#endif
