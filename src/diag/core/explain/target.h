/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_EXPLAIN_TARGET_H
#define DIAG_CORE_EXPLAIN_TARGET_H
/* Finds the address that a program could not reach, in its error text. */

#include "model/ip.h"

#define TARGET_SIZE (IP_STRLEN + sizeof("'[]:65535/udp'"))

struct target {
	struct ip ip;		/* unset = the line names none */
	char word[TARGET_SIZE]; /* for `loden why`, in a shell; "" = none, or this machine itself */
};

/* `line` has no blanks, quotes or capitals. An address counts only where the words in front of it
 * say that it is the destination. */
struct target target_find(const char *line);

#endif
