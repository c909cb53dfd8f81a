/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_STEP_H
#define DIAG_CORE_WHY_STEP_H
/* Declares the steps of the path analysis, grouped by source file. Each step checks for one class
 * of causes. analyse.c defines the order of the steps. */

#include "diag/core/why/hop.h"

typedef enum hop_flow step_fn(struct walk *w);

/* Runs the steps until one returns STOP. */
#define STEPS(w, ...) step_run(w, (step_fn *const[]){__VA_ARGS__, NULL})

static inline enum hop_flow step_run(struct walk *w, step_fn *const *steps)
{
	for (; *steps; steps++)
		if ((*steps)(w) == STOP)
			return STOP;
	return CONTINUE;
}

step_fn step_addressing, step_lease;					       /* address.c */
step_fn step_interfaces;						       /* interface.c */
step_fn step_route, step_neighbour, step_fdb, step_wireguard, step_peer_route; /* routing.c */
step_fn step_track;							       /* track.c */
step_fn step_rules, step_ndp_rules, step_inbound, step_reaction_rules, step_size_rules; /* drop.c */
step_fn step_dnat, step_snat, step_service_nat, step_reverse_nat, step_masquerade;	/* nat.c */
step_fn step_overlay_dnat;								/* nat.c */
step_fn step_duplicate_pod_ip, step_duplicate_host_ip, step_arp;			/* arp.c */
step_fn step_pod_routes, step_refusal;						  /* endpoint.c */
step_fn step_local_loss;							  /* loss.c */
step_fn step_loss_pattern, step_compare_nodes, step_next_hop, step_between_nodes; /* underlay.c */
step_fn step_later_loss, step_timeout;						  /* timeout.c */
step_fn step_reply;								  /* reply.c */
step_fn step_responder, step_application; /* application.c */

#endif
