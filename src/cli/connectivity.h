/* SPDX-License-Identifier: Apache-2.0 */
#ifndef CLI_CONNECTIVITY_H
#define CLI_CONNECTIVITY_H
/* `loden connectivity`: the internal steps of `kubectl loden test`.
 *
 *	nodes		"NODE POD" of each node to test, and its client pod
 *	manifests	the test's objects (diag/wire/conntest/output.h), which the plugin of 0.4.0
 *			creates. Later plugins write their own, and only check here for a policy
 *	serve NAME	the process of each test pod
 *	declare IP…	in the agent's pod: declares the addresses of a client pod
 *	probe POD	in the client pod POD: runs its checks, and prints their results
 *	failures	"KEY A B" of each failure that `why A B` should explain
 *	report [--json]	exit code: 0 passed, 1 a check fails, 3 unknown
 *
 * All but serve and declare read what the plugin has collected (diag/wire/conntest/input.h) from
 * standard input, up to a line "end". Exit code 2: wrong usage or input. */

int connectivity_main(int argc, char *argv[]);

#endif
