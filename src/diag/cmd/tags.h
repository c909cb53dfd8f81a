/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CMD_TAGS_H
#define DIAG_CMD_TAGS_H
/* Tagged lines for `kubectl loden`. docs/design/plugin.md lists them. */

#include <stdlib.h>

#define TAGS_VARIABLE "LODEN_TAGGED" /* --tagged=NODE sets it, too */

/* The order of merged items. The numbers are part of the protocol. */
enum tags_rank {
	TAGS_BROKEN = 1,
	TAGS_FAULT,
	TAGS_UNKNOWN,
	TAGS_RISK,
	TAGS_HINT,
	TAGS_SUMMARY
};

/* The name of this node; NULL = the output has no tags. */
static inline const char *tags_node(void)
{
	return getenv(TAGS_VARIABLE);
}

#endif
