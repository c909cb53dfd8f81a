/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CORE_STATUS_PROTECTIONS_H
#define CORE_STATUS_PROTECTIONS_H
/* Notices when a setting that protects pods ends, so that it cannot end silently.
 *
 * A protection is active, has ended, or neither. It counts as ended until it is active again, or
 * until the agent has reported the end for PROTECTIONS_REPORTED_MS. The agent saves the record as
 * text, because a rollout often brings the new setting together with a new agent:
 *
 *	network-policy active
 *	psk ended
 */

#include "model/health/condition.h"
#include "model/netconf.h"
#include "model/netpol/netpol.h"

#define PROTECTIONS_REPORTED_MS (24ull * 60 * 60 * 1000)
#define PROTECTIONS_TEXT_SIZE	256

enum protection {
	PROTECTION_POLICIES,
	PROTECTION_CLUSTER_POLICIES,
	PROTECTION_ENCRYPTION,
	PROTECTION_PSK,
	PROTECTION__COUNT,
};

/* The settings that a node uses, as a bit for each enum protection. */
struct protection_settings {
	unsigned known; /* the protections that are known to be on or off */
	unsigned on;
};

/* A zeroed struct is the record of a new node. */
struct protections {
	unsigned active, ended; /* a bit for each enum protection */
	uint64_t ended_ms;	/* when this agent began to report the latest end */
};

/* These two functions add what the policy modes or a network configuration provide. */
void protections_of_modes(enum netpol_mode mode, enum netpol_mode cluster_mode,
			  struct protection_settings *s);
void protections_of_network(const struct netconf *net, struct protection_settings *s);

/* Updates the record. Returns whether it has changed. */
bool protections_update(struct protections *p, struct protection_settings s, uint64_t now_ms);
/* Writes the protections with these bits in words, such as "WireGuard's PSK". */
void protections_describe(unsigned bits, struct text *t);
void protections_conditions(const struct protections *p, struct conditions *ret);

/* Convert between a record and its saved text. Unknown lines are ignored. */
void protections_format(const struct protections *p, struct text *t);
struct protections protections_parse(const char *text, uint64_t now_ms);

#endif
