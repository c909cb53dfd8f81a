/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_CALL_H
#define KUBECTL_CALL_H
/* Runs kubectl. Calls run in parallel, and each has a time limit, because a dead node does not
 * answer. Calls beyond SYSTEM_CHILDREN_MAX wait in a queue, and start as others end. So a command
 * starts all its calls, and then waits for each in turn. Calls make progress only during a wait. */

#include "base/buffer.h"
#include "kubectl/system.h"
#include "kubectl/words.h"

#define CALL_NOT_STARTED 127 /* exit codes, as a shell has them */
#define CALL_KILLED	 137

#define LIMIT_CALL_OUTPUT_BYTES (64u << 20)
#define LIMIT_CALL_ERROR_BYTES	(1u << 20)

struct session;

struct call_conf {
	const struct buffer *input; /* borrowed until the call ends; NULL = none */
	bool awaits_input;	    /* call_send() provides the input later */
	unsigned limit_s;	    /* 0 = that of --timeout */
	bool waits_for_user;	    /* it inherits the standard input, and has no time limit */
	/* Each callback that is set receives its stream in place of the call's buffer. */
	void (*on_bytes[SYSTEM_STREAM__COUNT])(void *arg, const char *bytes, size_t n);
	void *arg;
};

/* One run of kubectl. It is in the arena of the session's round. */
struct kubectl_call {
	int code;		/* -1 = it has not ended */
	struct buffer out, err; /* without NUL bytes */
	uint64_t deadline_ms;	/* on the clock of system_now_ms(); the caller may change it */

	struct call_conf conf;
	struct words words;
	struct system_child *child;
	size_t n_sent;
	struct kubectl_call *next;
};

/* All zero = there are none. */
struct calls {
	struct kubectl_call *first, *last, *queued; /* one list, in the order of their starts */
	struct kubectl_call *running[SYSTEM_CHILDREN_MAX];
	size_t n_running;
};

/* Starts or queues a call. The strings of `words` are borrowed until it ends. */
struct kubectl_call *call_start(struct session *s, struct call_conf conf, struct words words);
/* Returns a call that has failed for this reason, without starting kubectl. */
struct kubectl_call *call_refuse(struct session *s, const char *reason);
/* Waits for the call, and returns whether it exits with 0. Ctrl-C during a wait ends the
 * program. */
bool call_wait(struct session *s, struct kubectl_call *c);
/* Starts a call, and waits for it. `input` may be NULL. */
struct kubectl_call *call_run(struct session *s, const struct buffer *input, struct words words);
/* Waits until the call has printed this line. Returns false if it ends without it. */
bool call_wait_for_line(struct session *s, struct kubectl_call *c, const char *line);
/* Provides the input of a call with `awaits_input`, and restarts its time limit at --timeout. */
void call_send(struct session *s, struct kubectl_call *c, const struct buffer *input);
void call_extend(struct kubectl_call *c, unsigned limit_s);
/* Releases the output of a call that has ended. */
void call_release(struct kubectl_call *c);

void calls_sleep(struct session *s, unsigned ms);
/* Kills the running calls, and releases all calls. */
void calls_fini(struct calls *all);

#endif
