/* SPDX-License-Identifier: Apache-2.0 */
#include "core/reach/survey.h"

#include <stdio.h>
#include <string.h>

#include "backend/node_of.h"

#define TRIES	    2
#define EXACT_BYTES 4		/* the precision at which the search ends */
#define NOT_LINUX   "not-linux" /* written in place of the version of a non-Linux node */

bool survey_write(const struct netconf *net, const struct peer *peer, bool v6, uint32_t mtu_bytes,
		  const char *version, struct text *ret)
{
	const struct lease_half *half = &peer->lease.half[v6];
	const struct ip to = node_of_gateway(&half->subnet, backend_transport(net).link[v6][0]);
	char subnet[CIDR_STRLEN], node[IP_STRLEN], gateway[IP_STRLEN];

	if (peer->state[v6] != PEER_OK)
		return false;
	if (!lease_is_of_linux(&peer->lease))
		version = NOT_LINUX;
	text_add(ret, "%s %s %s %u%s%s\n", cidr_format(&half->subnet, subnet),
		 ip_format(&half->public_ip, node), ip_format(&to, gateway), mtu_bytes,
		 version[0] ? " " : "", version);
	return true;
}

bool survey_read(const char *line, struct survey_node *ret)
{
	char words[3][CIDR_STRLEN];
	struct survey_node n = {.mtu_bytes = 0};

	for (size_t i = 0; i < ARRAY_SIZE(words); i++) {
		const size_t len = strcspn(line, " \n");

		snprintf(words[i], sizeof(words[i]), "%.*s", (int)len, line);
		line += len + (line[len] == ' ');
	}
	text_take_number(&line, UINT32_MAX, &n.mtu_bytes);
	line += *line == ' ';
	snprintf(n.version, sizeof(n.version), "%.*s", (int)strcspn(line, "\n"), line);
	n.not_linux = strcmp(n.version, NOT_LINUX) == 0;
	if (n.not_linux)
		n.version[0] = '\0';
	if (!cidr_parse(words[0], &n.subnet) || !ip_parse(words[1], &n.node) ||
	    !ip_parse(words[2], &n.to) || n.mtu_bytes <= REACH_SMALL_BYTES)
		return false;
	*ret = n;
	return true;
}

uint32_t survey_next_size(struct survey_node *n)
{
	n->answered = false;
	if (n->not_linux)
		return 0;
	if (!n->passed_bytes)
		n->sent_bytes = n->lost_bytes ? 0 : REACH_SMALL_BYTES;
	else if (!n->lost_bytes)
		n->sent_bytes = n->passed_bytes < n->mtu_bytes ? n->mtu_bytes : 0;
	else if (n->passed_bytes == REACH_SMALL_BYTES)
		n->sent_bytes = n->lost_bytes > REACH_MIN_MTU_BYTES ? REACH_MIN_MTU_BYTES : 0;
	else if (n->lost_bytes - n->passed_bytes > EXACT_BYTES)
		n->sent_bytes = (n->passed_bytes + n->lost_bytes) / 2;
	else
		n->sent_bytes = 0;
	return n->sent_bytes;
}

void survey_end_pass(struct survey_node *n)
{
	if (!n->sent_bytes || (!n->answered && ++n->n_tries < TRIES))
		return;
	n->n_tries = 0;
	if (n->answered)
		n->passed_bytes = n->sent_bytes;
	else
		n->lost_bytes = n->sent_bytes;
}

static enum reach_state judge(const struct survey_node *n)
{
	if (!n->passed_bytes)
		return REACH_UNKNOWN;
	return n->lost_bytes ? REACH_SMALL : REACH_ANSWERS;
}

void survey_results(const struct survey_node *nodes, size_t n, struct reach_peer *ret)
{
	for (int fine = 0; fine < 2; fine++) {
		for (size_t i = 0; i < n; i++) {
			const struct survey_node *node = &nodes[i];
			const enum reach_state state = judge(node);

			if ((state == REACH_ANSWERS) != fine)
				continue;
			*ret = (struct reach_peer){
				.subnet = node->subnet,
				.node = node->node,
				.to = node->to,
				.not_linux = node->not_linux,
				.state = state,
				.took_us = node->took_us,
			};
			if (node->passed_bytes > REACH_SMALL_BYTES)
				ret->fits_bytes = node->passed_bytes;
			text_copy(ret->version, sizeof(ret->version), node->version);
			ret++;
		}
	}
}
