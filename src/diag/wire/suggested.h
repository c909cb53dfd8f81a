/* SPDX-License-Identifier: Apache-2.0 */
#ifndef DIAG_WIRE_SUGGESTED_H
#define DIAG_WIRE_SUGGESTED_H
/* Writes suggested NetworkPolicies as a file for `kubectl apply`. */

#include "diag/model/suggestion.h"

/* Returns whether `existing` is a JSON list that begins with a NetworkPolicy. Only such a policy
 * can be extended. */
bool suggested_can_extend(const char *existing);
/* Returns whether the policy in `existing` has an owner, or whether a program other than kubectl
 * has written its spec. Such a program would undo the user's change, or fail with a conflict. */
bool suggested_is_managed(const char *existing);

/* Writes a YAML document for each policy. The output has no counts or times, so the same traffic
 * always gives the same bytes. */
void suggested_yaml(const struct suggestion *s, struct text *t);
/* Writes the policies as a JSON List, without comments. The List's field "notes" has the notes by
 * topic, and "closed_ports" has the closed ports. */
void suggested_json(const struct suggestion *s, struct text *t);
/* Writes the suggested policies that end the report of `why`. Everything from the first "---" on is
 * YAML. */
void suggested_advice(const struct suggestion_advice *advice, struct text *t);
/* Writes the notes for standard error, with the warnings last. */
void suggested_notes(const struct suggestion *s, struct text *t);

#endif
