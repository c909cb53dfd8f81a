/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_PROBE_H
#define MODEL_PROBE_H
/* A packet that asks for an answer: core/why says which ones to send, os/why sends them. */

#include "model/ip.h"

struct probe {
	const char *name; /* of the fact about it: "probe/node" */
	struct ip to;
	struct ip from;	     /* unset = the kernel chooses it */
	uint16_t port;	     /* UDP; 0 = an ICMP echo request */
	uint32_t size_bytes; /* of the whole packet, which may not be cut; 0 = a small one */
	bool inside;	     /* from the pod, if its namespace is known */
};

#endif
