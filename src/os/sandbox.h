/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_SANDBOX_H
#define OS_SANDBOX_H
/* Takes privileges away from a process with one thread: capabilities, the right to gain new ones,
 * and all system calls that are not on a list (capabilities(7), seccomp(2)).
 *
 * A system call that is not on the list fails with ENOSYS. The refusal is logged
 * ("sandbox.refused") and counted. The process is not killed: libraries can do without many calls,
 * the list may lack a call of a rare code path, and the network needs a running agent. An attacker
 * gains nothing from this, because the call is not executed in either case.
 *
 * Three calls are limited: tgkill to this process, for abort(); clone to what fork() does, without
 * new namespaces (os/child.h); and bpf to attaching, listing and running loaded programs. */

#include "base/err.h"

struct sandbox_call {
	int nr;
	const char *name;
	bool of_forwarder; /* only the forwarder (os/kernel/tun.h) needs this system call */
};

struct sandbox {
	/* The capabilities to keep if the process has them, as bits 1ull << CAP_…. */
	uint64_t capabilities;
	const struct sandbox_call *calls; /* the allowed system calls; NULL = all */
	size_t n_calls;			  /* at most SANDBOX_CALLS_MAX */
	bool attaches;			  /* bpf(2) may attach, list and run programs */
};

#define SANDBOX_CALLS_MAX 256

/* Enters the sandbox, which cannot be undone. Returns 0, or SANDBOX_PARTLY if the kernel does not
 * support a part of the sandbox. `err` then names that part, and the other parts are in force. */
#define SANDBOX_PARTLY 1
int sandbox_enter(const struct sandbox *s, struct err *err);

/* Returns whether this process has entered or inherited a sandbox that filters system calls. */
bool sandbox_is_entered(void);

/* Also forbids the forwarder's system calls, and the creation of TUN interfaces. Call it after
 * sandbox_enter(). */
int sandbox_refuse_forwarder(const struct sandbox *s, struct err *err);

/* Returns how many system calls the sandbox has refused. If there were any, it stores the number of
 * the last refused system call in *ret_nr. */
unsigned sandbox_refused(int *ret_nr);

#endif
