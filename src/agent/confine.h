/* SPDX-License-Identifier: Apache-2.0 */
#ifndef AGENT_CONFINE_H
#define AGENT_CONFINE_H
/* Restricts what the agent's process may do (os/sandbox.h). The options decide its capabilities and
 * write access. The source files decide its system calls.
 *
 * Each file of src/os and src/agent that makes system calls lists them in a comment:
 *	syscalls: openat read close
 * os/sandbox.c lists those of the libraries. src/agent/calls.awk makes the filter from these
 * comments. Tests on real kernels fail if the agent makes a call that is not listed.
 */

#include "agent/options/opts.h"
#include "model/netconf.h"
#include "os/sandbox.h"

/* Returns the capabilities that the agent keeps:
 *	CAP_NET_ADMIN		always: links, routes, firewall rules, /proc/sys/net
 *	CAP_NET_BIND_SERVICE	for a --healthz-port below 1024
 *	CAP_DAC_READ_SEARCH	to read keys, passwords and kubeconfigs of other users
 *	CAP_DAC_OVERRIDE	for --install-cni, to write to directories of other users
 */
uint64_t confine_capabilities(const struct opts *o);

/* The system calls that the filter lets through, in no particular order. */
extern const struct sandbox_call confine_calls[];
extern const size_t confine_calls_n;

/* Restricts this process according to the options, and logs each restriction that fails. `attaches`
 * is true if the process has loaded the fast path's programs. */
void confine_agent(const struct opts *o, bool attaches);
/* With --install-cni, gives up write access to all files except the agent's own. This protects the
 * CNI files and the files that they are made from. Logs a failure. */
void confine_writes(const struct opts *o);
/* Forbids the system calls that only other backends need. Call it once the lease source has
 * reported the backend. */
void confine_to_backend(const struct netconf *net);

#endif
