/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_CLUSTER_H
#define CLI_CLUSTER_H
/* `loden cluster`: the internal subcommands that `kubectl loden` (src/kubectl) runs in a pod.
 *
 *	pods NAMESPACE LABELS	the API server's table of these pods, as JSON
 *	nodes [NS/SERVICE]…	view/node_facts.h for each Node, "selector NS/SERVICE TERM" for
 *				each term of these Services, and a line "end"
 *	resolve NAMESPACE A B	diag/cmd/where.h; "where" is its name in 0.3.0
 *	records, deniers	cli/report.h, cli/deniers.h
 *	wait			keeps a temporary pod running, for `kubectl exec`
 *	check FACT… -- WORD…	cli/check.h
 *
 * Only the kubectl plugins of releases 0.3.0 and 0.4.0 run these:
 *
 *	overview [FLAG]…	view/overview.h; --all, --json, --wait, --for=SETTINGS.
 *				Exit code 1: a node has a fault, or with --wait is not done.
 *				"status" is its name in 0.3.0
 *	order			"NAME ADDRESS ADDRESS6" of each Linux node, the worst first
 *	merge [FLAG]…		cli/merge.h
 *
 * overview and order read the lines of view/node_facts.h and "now SECONDS" from standard input. A
 * line "end" must follow, because some proxies lose the end of a stream, or a part of it. Both
 * commands list the Nodes themselves. */

#define CLUSTER_CANNOT 3 /* the exit code if a command cannot determine its result */

int cluster_main(int argc, char *argv[]);

#endif
