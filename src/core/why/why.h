/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_WHY_WHY_H
#define CORE_WHY_WHY_H
/* Why can two addresses not talk? Follows a packet from hop to hop, as the facts about this node
 * say (model/facts.h), until it arrives or something ends its way.
 *
 *	way/from 10.244.1.5		the packet; it begins on this node
 *	way/to 10.244.2.7
 *	way/port 8080			if it is about one TCP port
 *	holder/…, network/…, saved	os/doctor/pod_network.h
 *	pod/from, pod/to mtu 1450	of their links, as the pods have them
 *	route/…, neighbour/…, fdb/…	os/why/tables.h
 *	firewall/…			os/why/firewall.h
 *	probe/…				os/why/probe.h
 *	connect/to, tls/node		os/why/connect.h
 *	arp/node			os/why/arp.h
 *	masquerade true			FLANNEL_IPMASQ of subnet.env
 *	agent/problem			of this node, if the agent runs
 */

#include "base/arena.h"
#include "model/facts.h"

enum hop_result {
	HOP_OK,
	HOP_UNKNOWN, /* it could not be seen, or may be wrong */
	HOP_ENDS,
	HOP__COUNT,
};

struct hop {
	enum hop_result result;
	const char *what; /* one word: what decides here */
	const char *text;
	const char *remedy; /* commands, a line each; "" = none */
};

#define WHY_HOPS_MAX 24

struct why {
	const char *head; /* where the two addresses are */
	struct hop hops[WHY_HOPS_MAX];
	size_t n;
	enum hop_result result; /* HOP_OK: packets arrive */
	const char *one_way;	/* they do, but what comes from there does not; else NULL */
};

/* The texts are in `a`. */
void why(const char *facts, struct arena *a, struct why *ret);

/* As people read it. */
void why_report(const struct why *w, struct text *t);

#endif
