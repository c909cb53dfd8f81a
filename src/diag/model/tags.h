/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_MODEL_TAGS_H
#define DIAG_MODEL_TAGS_H
/* Tagged lines, by which commands pass records to `kubectl loden` (docs/design/plugin.md). */

/* The environment variable that turns on tagged output. Its value is the node's name, which
 * --tagged=NODE can set instead. */
#define TAGS_VARIABLE "LODEN_TAGGED"

/* The order in which the kubectl plugin lists the findings of all nodes. The numbers are part of
 * the protocol between the plugin and the nodes. */
enum tags_rank {
	TAGS_BROKEN = 1,
	TAGS_FAULT,
	TAGS_UNKNOWN,
	TAGS_RISK,
	TAGS_HINT,
	TAGS_SUMMARY
};

#endif
