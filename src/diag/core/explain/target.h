/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_TARGET_H
#define DIAG_CORE_EXPLAIN_TARGET_H
/* Finds the address that a program could not reach, in its error text. */

#include "model/ip.h"

#define TARGET_SIZE (IP_STRLEN + sizeof("'[]:65535/udp'"))

struct target {
	struct ip ip; /* unset = the line names none */
	/* The address as a shell word for `loden why`. It is "" if there is none, or for
	 * loopback. */
	char word[TARGET_SIZE];
};

/* Returns the destination that the line names. `line` must have no spaces, quotes or capitals. An
 * address counts only if the words before it show that it is the destination. */
struct target target_find(const char *line);

#endif
