/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_BETWEEN_H
#define DIAG_CORE_WHY_BETWEEN_H
/* What lies between the point where a packet was last seen and the next one. */

#include "diag/core/why/walk.h"

struct kube_objects {
	char said[600], remedy[600];
	char reason[200]; /* that the kernel gives */
	bool proven;	  /* the first of them is the cause */
	bool at_socket;	  /* one is a program of a control group */
};

/* Those on one side of a link in the place of `s`; NULL = of any link. */
void between_add_obstacles(struct walk *w, const struct sighting *s, const char *side,
			   const char *link, struct kube_objects *ret);
void between_add_bridge(struct walk *w, struct walk *node, const char *port,
			struct kube_objects *ret);
/* The link of a node that leads to the pod with this address; NULL = not known. */
const char *between_port_of(struct walk *w, struct walk *node, const char *address);
/* One of the sender's control group, which our packets do not meet; NULL = none. */
const char *between_unmet_program(struct walk *w);
/* Those behind the last sighting. */
void between_find_obstacles(struct walk *w, struct kube_objects *ret);
/* What gets packets before that node can see them; "" = nothing. */
const char *between_before_links(struct walk *w, struct walk *node);

/* Ends the way with them, in the place of `s`. Returns false. */
bool between_end(struct walk *w, const char *what, const struct sighting *s, const char *seen,
		 const struct kube_objects *found);

/* causes.c: what the kernel's counters and reasons prove about the last sighting */
void between_add_causes(struct walk *w, struct kube_objects *ret);

#endif
