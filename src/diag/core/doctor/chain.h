/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_CHAIN_H
#define DIAG_CORE_DOCTOR_CHAIN_H
/* Identifies a base chain of a firewall, by the names that commands need. */

#include "model/firewall/fw.h"
#include "model/health/facts.h"

struct chain_place {
	/* Unless `plain` is set, names may keep the escapes that they have in facts. */
	char family[16], table[FACT_NAME_SIZE], chain[FACT_NAME_SIZE];
	bool plain;	      /* the family, table and chain names are safe to use in a command */
	const char *iptables; /* the iptables command for this chain, from fw_fix_iptables() */
};

/* Returns the base chain of a fact such as "firewall/vxlan-in/inet/filter/input". The families
 * "legacy" and "legacy6" are those of iptables-legacy. */
struct chain_place chain_of(const struct fact *f);

#endif
