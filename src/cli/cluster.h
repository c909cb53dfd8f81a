/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_CLUSTER_H
#define CLI_CLUSTER_H
/* `loden cluster`: what `kubectl loden` (deploy/kubectl-loden) runs in a pod. It is not for people.
 *
 *	overview [FLAG]…	core/status/overview.h; --all, --json, --wait, --for=SETTINGS.
 *				Exit code 1: a node has a fault, or with --wait is not done
 *	order			"NAME ADDRESS ADDRESS6" of each Linux node, the worst first
 *	pods NAMESPACE LABELS	the API server's table of these pods, as JSON
 *	resolve NAMESPACE A B	diag/cmd/where.h
 *	merge [FLAG]…		cli/merge.h
 *	wait			keeps a short-lived pod running, for `kubectl exec`
 *	check FACT… -- WORD…	cli/check.h
 *
 * The first two read the plugin's facts from standard input, up to a line "end": some proxies lose
 * the end of a stream, or a part of it. They list the Nodes themselves, from the API server's
 * cache. So the agent need not keep names and conditions in its memory.
 *
 * "status" and "where" are the names that 0.3.0 has for "overview" and "resolve". An agent of that
 * release refuses the new names, so the plugin knows what it cannot do. */

#define CLUSTER_CANNOT 3 /* exit code: not known */

int cluster_main(int argc, char *argv[]);

#endif
