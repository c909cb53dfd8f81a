/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_CHECK_H
#define CLI_CHECK_H
/* `loden cluster check FACT… -- WORD…`, for `kubectl loden check`: reports whether Loden could
 * replace flannel, and what would differ.
 *
 * It runs in a pod with the ServiceAccount, variables and files of a flannel pod. The WORDs are the
 * flannel pod's command line. The agent's own code parses the WORDs, net-conf.json and the Nodes.
 * The FACTs are findings of the kubectl plugin that a pod cannot see, as NAME=VALUE:
 *
 *	flannel=IMAGE	beside=IMAGE	hook	entry-point	manager=Helm
 *	node=NAME	twice=NAME	other-cpu=NAME		other-os=NAME
 *	handover	on-delete
 *
 * The fact "admission" says that the plugin has looked for obstacles to the admission policies. It
 * passes each obstacle as no-admission=TEXT.
 *
 * In a cluster with another pod network there are no WORDs. The plugin then passes its own results,
 * which can repeat, and the chart values that it knows:
 *
 *	network=Cilium	kube-proxy	set=podCidr=10.244.0.0/16
 *	stops=TEXT	unknown=TEXT	differs=TEXT	ok=TEXT
 *
 * The fact "json" selects JSON output. The command changes nothing.
 * The exit code is 0 if Loden can be used, 1 if it cannot, and 3 if that is unknown. */

int check_main(int argc, char *argv[]);

#endif
