/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_CORE_WHY_HOP_H
#define DIAG_CORE_WHY_HOP_H
/* Records the result of an analysis step as a hop, which is one entry in the report. A `fix` has a
 * command or a comment on each line, or is "", FIX_OF_FAULT or FIX_BY_AGENT. */

#include "diag/core/why/phrase.h"

enum hop_flow {
	CONTINUE,
	STOP,
};

/* hop_ok() records an observation, and hop_note() something that could not be observed. Both return
 * CONTINUE. */
#define hop_ok(w, stage, ...)	      hop_add_ok(w, stage, FMT(w, __VA_ARGS__))
#define hop_note(w, cause, fix, ...)  hop_add_note(w, cause, fix, FMT(w, __VA_ARGS__))
/* hop_doubt() records that replies arrive, but that an application may still fail. Like hop_fault()
 * and hop_loss(), it returns STOP. */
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
/* Records a loss whose cause was not observed. The hop is marked `open`, unless the firewall rules
 * explain the loss. This function is defined in netfilter.c. */
enum hop_flow hop_open(struct walk *w, enum fault cause, const char *fix, const char *seen,
		       const char *unknown);

/* Sets the node and network namespace that the next hop is about. Returns `fix`, adapted to run
 * there. A NULL `node` means the other node, which was not traced. */
const char *hop_at(struct walk *w, const struct walk *node, enum netns_role netns, const char *fix);
const char *hop_headline(struct walk *w, enum fault cause); /* defined in headline.c */
struct hop *hop_last(struct walk *w);
/* Marks the last hop's cause as not proven. */
enum hop_flow hop_leave_open(struct walk *w, const char *unknown);
/* Requests doctor's findings for the last hop. Use it if the hop's cause is proven, but only doctor
 * can find the root cause. */
enum hop_flow hop_ask_doctor(struct walk *w, const char *unknown);
bool hop_lacks_handshake(const struct walk *w);

#endif
