/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_CALL_H
#define KUBECTL_CALL_H
/* Runs kubectl. Calls run in parallel, and each has a time limit, because a dead node does not
 * answer. Calls beyond SYSTEM_CHILDREN_MAX wait in a queue, and start as others end. So a command
 * starts all its calls, and then waits for each in turn. Calls make progress only during a wait. */

#include "base/buffer.h"
#include "kubectl/system.h"
#include "kubectl/words.h"

#define CALL_NOT_STARTED 127 /* exit codes of a call, with the same meaning as in a shell */
#define CALL_KILLED	 137

#define LIMIT_CALL_OUTPUT_BYTES (64u << 20)
#define LIMIT_CALL_ERROR_BYTES	(1u << 20)

struct session;

struct call_conf {
	/* kubectl's standard input, borrowed until the call ends; NULL = none. */
	const struct buffer *input;
	bool awaits_input;   /* call_send() provides the input later */
	unsigned limit_s;    /* the call's time limit; 0 = use --timeout */
	bool waits_for_user; /* kubectl inherits the standard input, and has no time limit */
	/* Optional callbacks for kubectl's standard output and standard error. A stream with a
	 * callback is not stored in the call's buffer. */
	void (*on_bytes[SYSTEM_STREAM__COUNT])(void *arg, const char *bytes, size_t n);
	void *arg;
};

/* One run of kubectl. The struct is allocated in the session's arena `a`, and lasts for one
 * round. */
struct kubectl_call {
	int code;	 /* kubectl's exit code; -1 = the call has not ended */
	int start_error; /* the errno with which kubectl could not be started, or 0 */
	/* kubectl's standard output and standard error, without NUL bytes. */
	struct buffer out, err;
	/* When the call times out, on the clock of system_now_ms(). The caller may change the
	 * deadline once the call runs. */
	uint64_t deadline_ms;

	struct call_conf conf;
	struct words words;
	struct system_child *child;
	size_t n_sent;
	struct kubectl_call *next;
};

/* All calls of the current round. A zeroed struct has no calls. */
struct calls {
	/* A linked list of the calls, in the order of creation. `queued` points to the first call
	 * that has not started. */
	struct kubectl_call *first, *last, *queued;
	struct kubectl_call *running[SYSTEM_CHILDREN_MAX];
	size_t n_running;
};

/* Starts or queues a call. The strings of `words` are borrowed until the call ends. */
struct kubectl_call *call_start(struct session *s, struct call_conf conf, struct words words);
/* Returns a call that has failed for this reason, without starting kubectl. */
struct kubectl_call *call_refuse(struct session *s, const char *reason);
/* Waits for the call, and returns whether kubectl exited with 0. Ctrl-C during the wait ends the
 * plugin. */
bool call_wait(struct session *s, struct kubectl_call *c);
/* Starts a call, and waits for it. `input` may be NULL. */
struct kubectl_call *call_run(struct session *s, const struct buffer *input, struct words words);
/* Waits until the call has printed `line`. Returns false if the call ends without printing it. */
bool call_wait_for_line(struct session *s, struct kubectl_call *c, const char *line);
/* Provides the input of a call with `awaits_input`. The call's time limit restarts, with the length
 * of --timeout. */
void call_send(struct session *s, struct kubectl_call *c, const struct buffer *input);
void call_extend(struct kubectl_call *c, unsigned limit_s);
/* Releases the output of a call that has ended. */
void call_release(struct kubectl_call *c);

void calls_sleep(struct session *s, unsigned ms);
/* Kills the running calls, and releases all calls. */
void calls_fini(struct calls *all);

#endif
