/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_MERGE_H
#define CLI_MERGE_H
/* `loden cluster merge`, for the plugin of 0.4.0: joins the tagged output of several nodes
 * (view/merge.h), which it reads up to a line "@end".
 *
 *	--json			print each node's result as JSON; with --flows, also the flows
 *	--namespace=NAME	keep only the flows with an end in this namespace
 *	--common		print the text that nodes have in common once
 *
 * The kubectl plugin adds these tags:
 *
 *	@node NAME		the following lines are from this node
 *	@faults RANK		show only findings up to this rank
 *	@exit CODE, @error TEXT	for --json: the node's exit code, and why it was not queried */

int merge_main(int argc, char *argv[]);

#endif
