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
#define SESSION_EXIT_UNKNOWN	 3 /* of why, test, policy and check */
#define SESSION_EXIT_INTERRUPTED 130

/* An object that the plugin has created. It is deleted however the plugin ends. */
struct session_deletion {
	struct words words;  /* for kubectl */
	const char *warning; /* printed before the reason if the deletion fails; may be NULL */
	struct session_deletion *earlier;
};

struct session {
	struct request request;
	struct output output;
	struct arena lasting;
	struct arena a; /* for one round of a wait or watch; most commands have only one round */
	struct calls calls;
	struct kubectl_context context;
	struct daemon_sets sets;
	struct agents agents;
	struct session_deletion *deletions; /* the latest first */
	const char *failure;
	bool prints_document; /* standard output is a document, so remarks go to standard error */
	uint64_t deadline_ms; /* at which all calls time out; 0 = none */
	bool saw_outage;      /* a call of this round timed out, or found the API server down */
	bool is_retrying, is_ending;
};

/* Stores the message, and returns a negative number. */
int session_fail(struct session *s, const char *fmt, ...) _printf_(2, 3);
/* Returns the stream for remarks: standard output, unless that has JSON or another document. */
struct buffer *session_remarks(struct session *s);
/* Returns a random name for temporary objects, which begins with "loden-PURPOSE-". */
const char *session_new_name(struct session *s, const char *purpose);

/* Registers a `kubectl delete` for the end of the session. The strings must stay valid until
 * then. */
void session_delete_later(struct session *s, struct words words, const char *warning);
/* Deletes the objects that were added after `kept`; NULL = all. */
void session_delete_now(struct session *s, struct session_deletion *kept);

/* Ends a round of a wait or a watch: releases its calls and its arena, and pauses. If `result` is
 * negative, it warns once for each series of such rounds. */
void session_end_round(struct session *s, int result, unsigned pause_ms);
/* Ends the program after Ctrl-C, or if its output cannot be written. */
void session_check_interrupt(struct session *s);
/* Deletes the temporary objects, and releases everything. */
void session_fini(struct session *s);

#endif
