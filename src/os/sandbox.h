/* SPDX-License-Identifier: Apache-2.0 */
#ifndef OS_SANDBOX_H
#define OS_SANDBOX_H
/* Takes privileges away from a process with one thread: capabilities, the right to gain new ones,
 * and all system calls that are not on a list (capabilities(7), seccomp(2)).
 *
 * A system call that is not on the list fails with ENOSYS. It is logged ("sandbox.refused") and
 * counted. The process is not killed: libraries can do without many calls, the list may lack a
 * call of a rare code path, and the network needs a running agent. For an attacker it makes no
 * difference: the call is not made either way.
 *
 * Three calls are limited: tgkill to this process, for abort(); clone to what fork() does, without
 * new namespaces (os/child.h); and bpf to attaching and listing programs.
 */

#include "base/err.h"

struct sandbox_call {
	int nr;
	const char *name;
	bool of_forwarder; /* only the forwarder needs it (os/kernel/tun.h) */
};

struct sandbox {
	uint64_t capabilities;		  /* to keep, if the process has them: bits 1ull << CAP_… */
	const struct sandbox_call *calls; /* to allow; NULL = all */
	size_t n_calls;			  /* at most SANDBOX_CALLS_MAX */
	bool attaches;			  /* bpf(2) may attach and list programs */
};

#define SANDBOX_CALLS_MAX 256

/* Enters the sandbox, which cannot be undone. Returns 0, or SANDBOX_PARTLY if the kernel does not
 * support a part of it. `err` then names that part, and the other parts are in force. */
#define SANDBOX_PARTLY 1
int sandbox_enter(const struct sandbox *s, struct err *err);

/* Returns whether this process has entered or inherited a sandbox that filters system calls. */
bool sandbox_is_entered(void);

/* Also forbids the forwarder's system calls, and the creation of TUN interfaces. Call it after
 * sandbox_enter(). */
int sandbox_refuse_forwarder(const struct sandbox *s, struct err *err);

/* Returns how many calls were refused, and the number of the last one in *ret_nr (unchanged if
 * there was none). */
unsigned sandbox_refused(int *ret_nr);

#endif
