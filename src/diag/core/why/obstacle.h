/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_OBSTACLE_H
#define DIAG_CORE_WHY_OBSTACLE_H
/* Finds the programs, qdiscs and settings that can drop a packet after its last sighting and before
 * the next trace point. */

#include "diag/core/why/track.h"

struct obstacle_list {
	struct obstacle_item {
		const char *text, *fix;
		bool proven;  /* the obstacle is known to drop all packets */
		bool changes; /* `fix` changes the node, instead of only showing the obstacle */
		const char *summary; /* a short text for the headline; NULL = use `text` */
		enum fault suspect;  /* the fault by which doctor would explain the obstacle */
	} v[8];

	size_t n;
	const char *reason; /* the kernel's drop reasons; NULL = none */
	bool proven;	    /* the first item is proven to be the cause of the loss */
	bool at_socket;	    /* one item is a cgroup program */
};

/* The node and network namespace to search for obstacles. For ARP, `local` is the interface with
 * the requested address. */
struct obstacle_site {
	struct walk *node;
	enum netns_role netns;
	const char *local;
};

#define ON_NODE(node) ((struct obstacle_site){node, NETNS_NODE, ""})

/* Adds the obstacles at an attach point, or at a bridge port. A NULL `link` or `port` means any. */
void obstacle_add(struct walk *w, struct obstacle_site site, enum attach_point attach,
		  const char *link, struct obstacle_list *list);
void obstacle_add_bridge(struct walk *w, struct walk *node, const char *port,
			 struct obstacle_list *list);
void obstacle_add_counters(struct walk *w, struct obstacle_list *list); /* defined in counters.c */
/* Adds all obstacles that follow the packet's last sighting. */
void obstacle_find(struct walk *w, struct obstacle_list *list);

const char *obstacle_text(struct walk *w, const struct obstacle_list *list);
const char *obstacle_fix(struct walk *w, const struct obstacle_list *list);
enum hop_flow obstacle_report(struct walk *w, enum fault cause, struct obstacle_site site,
			      const char *seen, const struct obstacle_list *list);

/* Returns the bridge port of the pod with this address, or NULL if the port is unknown. */
const char *obstacle_port_of(const struct walk *node, const struct ip *ip);
/* Describes an eBPF program of the client's cgroup that the probes bypass. Returns NULL if there is
 * no such program. */
const char *obstacle_untested_program(struct walk *w);
/* Describes the XDP programs of `node`, or returns "" if it has none. XDP programs run before the
 * trace sees a packet. */
const char *obstacle_xdp(struct walk *w, struct walk *node);

#endif
