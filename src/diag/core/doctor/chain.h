/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_DOCTOR_CHAIN_H
#define DIAG_CORE_DOCTOR_CHAIN_H
/* A base chain of a firewall, as commands name it. */

#include "model/facts.h"
#include "model/fw.h"

struct chain_place {
	/* As facts have them, unless they are plain. */
	char family[16], table[FACT_NAME_SIZE], chain[FACT_NAME_SIZE];
	bool plain;	      /* a command can have these names */
	const char *iptables; /* as from fw_fix_iptables() */
};

/* The base chain of a fact: "firewall/vxlan-in/inet/filter/input". The families "legacy" and
 * "legacy6" are those of iptables-legacy. */
struct chain_place chain_of(const struct fact *f);

#endif
