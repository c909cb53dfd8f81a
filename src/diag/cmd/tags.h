/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_TAGS_H
#define DIAG_CMD_TAGS_H
/* Finds out whether a command must write tagged lines, which `kubectl loden` parses. */

#include <stdlib.h>

#include "diag/model/tags.h"

/* Returns the name of this node, or NULL if the output has no tags. */
static inline const char *tags_node(void)
{
	return getenv(TAGS_VARIABLE);
}

#endif
