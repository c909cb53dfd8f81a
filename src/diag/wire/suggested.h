/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_SUGGESTED_H
#define DIAG_WIRE_SUGGESTED_H
/* Suggested NetworkPolicies as a file for `kubectl apply`. */

#include "diag/model/suggestion.h"

/* Returns whether this is a JSON list with a NetworkPolicy, as a policy's `existing` must be. */
bool suggested_can_extend(const char *existing);
/* Returns whether that policy has an owner, or a program other than kubectl has written its spec.
 * Such a program would undo a change, or fail on it with a conflict. */
bool suggested_is_managed(const char *existing);

/* Writes a YAML document for each policy. It has no counts or times, so the same traffic gives the
 * same bytes. */
void suggested_yaml(const struct suggestion *s, struct text *t);
/* Writes a List. The notes are in its field "notes", by topic, and closed ports in "closed_ports".
 * It has no comments. */
void suggested_json(const struct suggestion *s, struct text *t);
/* Writes the end of the report of `why`. Everything from the first "---" on is YAML. */
void suggested_advice(const struct suggestion_advice *advice, struct text *t);
/* Writes the notes for standard error, with the warnings last. */
void suggested_notes(const struct suggestion *s, struct text *t);

#endif
