/* SPDX-License-Identifier: Apache-2.0 */
#ifndef WIRE_STATUS_STATUS_H
#define WIRE_STATUS_STATUS_H
/* Writes the agent's status: as JSON for programs, as text for people.
 *
 * Members of the JSON object may be added, but never renamed. Ages and remaining times are relative
 * to now, so that a reader does not need the agent's clock. Names that other processes can choose
 * are escaped.
 */

#include "base/text.h"
#include "model/health/status.h"

/* Returns one indented JSON object without a final newline, or NULL if memory is exhausted. Release
 * the result with free(3). */
char *status_encode(const struct status *s);

/* Writes the most important parts as text, problems first. `node` is this node's name if the user
 * reads the text on another machine, and otherwise NULL. */
void status_format(const struct status *s, const char *node, struct text *t);
/* Writes the line about unencrypted packets, without label and newline. Do not call this function
 * if the leak guard's state is STATUS_LEAK_GUARD_NONE. */
void status_format_leak_guard(const struct status *s, struct text *t);
/* Writes the status line about a backend change. A change must be in progress. */
void status_format_change(const struct status *s, struct text *t);
/* Writes the status line about NetworkPolicies. The policy mode must not be "off". */
void status_format_netpol(const struct netpol_status *p, struct text *t);
/* These two functions write the status lines about the shortcut and the flow cache. Call each
 * function only if the configuration enables its feature. Each line ends with a newline. */
#define STATUS_FAST_SIZE 3000
void status_format_shortcut(const struct fast_status *f, struct text *t);
void status_format_flow_cache(const struct fast_status *f, struct text *t);
/* Returns the number of policy drops for all reasons except multicast. */
unsigned long long status_denied(const struct netpol_status *p);

/* Adds an age, such as "3 min ago". */
void status_add_age(struct text *t, const struct status *s, uint64_t at_ms);

#endif
