/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_SURVEY_H
#define CORE_REACH_SURVEY_H
/* Measures the ways to all other nodes once, for `loden nodes --all`; the agent watches only a few
 * (core/reach/reach.h).
 *
 * In each pass, a node gets one echo request or none. A small one comes first, then one of the full
 * size. Where that gets lost, a few more find the largest that arrives. Each size is tried
 * twice. */

#include "core/reach/reach.h"

struct survey_node {
	struct cidr subnet;
	struct ip node; /* its public address */
	struct ip to;	/* the address that answers through the pods' network */
	char version[REACH_VERSION_SIZE];
	uint32_t mtu_bytes;    /* of pods, as the links say */
	uint32_t took_us;      /* the round trip of the small packet; 0 = no answer */
	uint32_t passed_bytes; /* the largest packet that was answered */
	uint32_t lost_bytes;   /* the smallest that was not; 0 = none */
	uint32_t sent_bytes;   /* in this pass; 0 = nothing */
	uint8_t n_tries;       /* of this size */
	bool not_linux;	       /* it gets no packets */
	bool answered;	       /* in this pass */
};

/* The agent writes a line for each family of each node, the command reads it. The last word is the
 * version of Loden there if it is known, or "not-linux":
 *
 *	10.244.2.0/24 192.168.0.2 10.244.2.0 1450 0.2.0
 *
 * False: it cannot be measured, or is no such line. */
bool survey_write(const struct netconf *net, const struct peer *peer, bool v6, uint32_t mtu_bytes,
		  const char *version, struct text *ret);
bool survey_read(const char *line, struct survey_node *ret);

/* The size of the packet to send in this pass; 0 = all is known. */
uint32_t survey_next_size(struct survey_node *n);
/* The time for answers to this pass is over. */
void survey_end_pass(struct survey_node *n);

/* What was found about each of the `n` nodes, those with a fault first. */
void survey_results(const struct survey_node *nodes, size_t n, struct reach_peer *ret);

#endif
