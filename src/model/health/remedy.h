/* SPDX-License-Identifier: Apache-2.0 */
#ifndef MODEL_HEALTH_REMEDY_H
#define MODEL_HEALTH_REMEDY_H
/* Reads the fix of a finding, a hop or a condition as a list of steps.
 *
 * Fixes are lines, because they pass between processes and releases. A line is advice if it begins
 * with "#", and otherwise has commands for a shell. Only lines with commands are split into several
 * steps. */

#include "base/text.h"

#define REMEDY_STEP_SIZE 1024

enum remedy_kind {
	REMEDY_ADVICE,
	/* The heading "# in pod …" or "# in the pod:". The steps after it are for that pod. */
	REMEDY_IN_POD,
	REMEDY_REMOTE, /* a line with kubectl or talosctl, which needs no shell on the node */
	REMEDY_NODE,   /* one command for the node, up to the next ";" or "&&" */
};

struct remedy_step {
	enum remedy_kind kind;
	char text[REMEDY_STEP_SIZE];
};

/* Reads the step at *at, and moves *at past it. Returns false at the end. */
bool remedy_next(const char **at, struct remedy_step *ret);
/* Returns whether the fix has a command that must run on the node. */
bool remedy_needs_shell(const char *remedy);

#endif
