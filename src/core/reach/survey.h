/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_REACH_SURVEY_H
#define CORE_REACH_SURVEY_H
/* Measures the paths to all other nodes once, for `loden nodes --all`. The agent itself probes only
 * a few nodes (core/reach/reach.h).
 *
 * In each pass, a node gets at most one echo request. The first is small, and the second has the
 * full MTU. If that one is lost, a binary search finds the largest size that arrives. A size counts
 * as lost after two tries.
 */

#include "core/reach/reach.h"

struct survey_node {
	struct cidr subnet;
	struct ip node; /* its public address */
	struct ip to;	/* the address that answers through the pod network */
	char version[REACH_VERSION_SIZE];
	uint32_t mtu_bytes;    /* the pod MTU, derived from the interfaces */
	uint32_t took_us;      /* the round trip of the small packet; 0 = no answer */
	uint32_t passed_bytes; /* the largest packet that was answered */
	uint32_t lost_bytes;   /* the smallest packet that was not answered; 0 = none */
	uint32_t sent_bytes;   /* the size of this pass's echo request; 0 = none is sent */
	uint8_t n_tries;       /* unanswered requests of the current size */
	bool not_linux;	       /* the node does not run Linux, and is not probed */
	bool answered;	       /* the node has answered in this pass */
};

/* Write and parse the line that describes one IP family of a node. The agent writes these lines,
 * and the command reads them. They have the subnet, the node address, the address to probe and the
 * MTU. The last word is the node's version of Loden if that is known, or "not-linux":
 *
 *     10.244.2.0/24 192.168.0.2 10.244.2.0 1450 0.2.0
 *
 * survey_write() returns false if the node has no usable lease in this family, and survey_read() if
 * the line is malformed.
 */
bool survey_write(const struct netconf *net, const struct peer *peer, bool v6, uint32_t mtu_bytes,
		  const char *version, struct text *ret);
bool survey_read(const char *line, struct survey_node *ret);

/* Returns the size of the node's echo request in this pass; 0 = its measurement is complete. */
uint32_t survey_next_size(struct survey_node *n);
/* Ends a pass, and records whether the node has answered. */
void survey_end_pass(struct survey_node *n);

/* Writes the results of all `n` nodes to `ret`, those with a problem first. */
void survey_results(const struct survey_node *nodes, size_t n, struct reach_peer *ret);

#endif
