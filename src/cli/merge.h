/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_MERGE_H
#define CLI_MERGE_H
/* `loden cluster merge`: joins the tagged output of several nodes (diag/cmd/tags.h).
 *
 *	--json			print each node's result as JSON; with --flows, also the flows
 *	--namespace=NAME	keep only the flows with an end in this namespace
 *	--common		print the text that nodes have in common once. The line above a
 *				node's flows is their title, and equal titles share a table */

int merge_main(int argc, char *argv[]);

#endif
