/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_TARGET_H
#define DIAG_CORE_EXPLAIN_TARGET_H
/* Extracts from a program's error message the address that the program could not reach. */

#include "model/ip.h"

#define TARGET_SIZE (IP_STRLEN + sizeof("'[]:65535/udp'"))

struct target {
	struct ip ip; /* unset if the message names no destination */
	/* The address as a shell argument for `loden why`. It is "" if the message has no address
	 * or a loopback address. */
	char word[TARGET_SIZE];
};

/* Returns the destination that the line names. `line` must have no spaces, quotes or capitals. An
 * address counts only if the words before it show that it is the destination. */
struct target target_find(const char *line);

#endif
