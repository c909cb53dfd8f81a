/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_HOP_H
#define DIAG_CORE_WHY_HOP_H
/* Records the result of a step as a hop. A `fix` has a command or a comment on each line. It may
 * also be "", FIX_OF_FAULT or FIX_BY_AGENT. */

#include "diag/core/why/phrase.h"

enum hop_flow {
	CONTINUE,
	STOP,
};

/* hop_ok() records an observation, and hop_note() something that could not be observed. Both return
 * CONTINUE. */
#define hop_ok(w, stage, ...)	      hop_add_ok(w, stage, FMT(w, __VA_ARGS__))
#define hop_note(w, cause, fix, ...)  hop_add_note(w, cause, fix, FMT(w, __VA_ARGS__))
/* The other macros return STOP. hop_doubt() records that replies arrive, but that an application
 * may still fail. */
#define hop_doubt(w, cause, fix, ...) hop_add(w, HOP_UNKNOWN, cause, fix, FMT(w, __VA_ARGS__))
/* Records a fault that the configuration alone proves. */
#define hop_fault(w, cause, fix, ...) hop_add(w, HOP_ENDS, cause, fix, FMT(w, __VA_ARGS__))
/* Records the cause of an observed loss. It adds the loss rate and earlier NAT to the evidence. */
#define hop_loss(w, cause, fix, ...)  hop_add_loss(w, cause, fix, FMT(w, __VA_ARGS__))

enum hop_flow hop_add(struct walk *w, enum hop_result result, enum fault cause, const char *fix,
		      const char *text);
enum hop_flow hop_add_ok(struct walk *w, const char *stage, const char *text);
enum hop_flow hop_add_note(struct walk *w, enum fault cause, const char *fix, const char *text);
enum hop_flow hop_add_loss(struct walk *w, enum fault cause, const char *fix, const char *text);
/* Records a loss whose cause was not observed. The hop is marked `open`, unless the ruleset
 * explains the loss. It is defined in netfilter.c. */
enum hop_flow hop_open(struct walk *w, enum fault cause, const char *fix, const char *seen,
		       const char *unknown);

/* Sets the place of the next hop, and returns its fix for that place. `node` NULL = the other node,
 * which was not traced. */
const char *hop_at(struct walk *w, const struct walk *node, enum netns_role netns, const char *fix);
const char *hop_headline(struct walk *w, enum fault cause); /* headline.c */
struct hop *hop_last(struct walk *w);
/* Marks the last hop's cause as not proven. */
enum hop_flow hop_leave_open(struct walk *w, const char *unknown);
/* Requests doctor's findings for the last hop. Its cause is proven, but only doctor can find what
 * led to it. */
enum hop_flow hop_ask_doctor(struct walk *w, const char *unknown);
bool hop_lacks_handshake(const struct walk *w);

#endif
