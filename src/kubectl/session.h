/* SPDX-License-Identifier: Apache-2.0 */
#ifndef KUBECTL_SESSION_H
#define KUBECTL_SESSION_H
/* The state of one run of the plugin.
 *
 * Functions that take a session and return int follow one rule: a negative number means that the
 * command cannot go on, and session_fail() has the message. Commands otherwise return their exit
 * code. */

#include "kubectl/agents.h"
#include "kubectl/call.h"
#include "kubectl/context.h"
#include "kubectl/output.h"
#include "kubectl/request.h"

#define SESSION_EXIT_CANNOT	 2 /* wrong usage, or the cluster or a node was not queried */
#define SESSION_EXIT_UNKNOWN	 3 /* the result of `why`, `test`, `policy` or `check` is unknown */
#define SESSION_EXIT_INTERRUPTED 130

/* An object that the plugin has created, and deletes when it ends, even after an error or
 * Ctrl-C. */
struct session_deletion {
	struct words words; /* the arguments for kubectl, from "delete" on */
	/* If the deletion fails, this text is printed before the reason; may be NULL. */
	const char *warning;
	struct session_deletion *earlier;
};

struct session {
	struct request request;
	struct output output;
	struct arena lasting;
	/* The arena that is reset after each round of --wait or --watch. Most commands have only
	 * one round. */
	struct arena a;
	struct calls calls;
	struct kubectl_context context;
	struct daemon_sets sets;
	struct agents agents;
	struct session_deletion *deletions; /* the objects to delete, newest first */
	const char *failure;
	bool prints_document; /* standard output is a document, so remarks go to standard error */
	uint64_t deadline_ms; /* the time at which all calls time out; 0 = no deadline */
	bool saw_outage;      /* a call of this round timed out, or found the API server down */
	bool is_retrying, is_ending;
};

/* Stores the error message in s->failure, and returns a negative number. */
int session_fail(struct session *s, const char *fmt, ...) _printf_(2, 3);
/* Returns the stream for remarks: standard output, or standard error if standard output carries
 * JSON or another document. */
struct buffer *session_remarks(struct session *s);
/* Returns a random name for temporary objects, which begins with "loden-PURPOSE-". */
const char *session_new_name(struct session *s, const char *purpose);

/* Registers a `kubectl delete` for the end of the session. The strings must stay valid until the
 * session ends. */
void session_delete_later(struct session *s, struct words words, const char *warning);
/* Deletes the temporary objects that were registered after `kept`. With NULL, deletes all. */
void session_delete_now(struct session *s, struct session_deletion *kept);

/* Ends a round of --wait or --watch: releases the round's calls, resets s->a, and pauses. A
 * negative `result` prints a warning, unless the previous round has also failed. */
void session_end_round(struct session *s, int result, unsigned pause_ms);
/* Ends the program if the user has pressed Ctrl-C, or if standard output cannot be written. */
void session_check_interrupt(struct session *s);
/* Deletes the temporary objects, and releases everything. */
void session_fini(struct session *s);

#endif
